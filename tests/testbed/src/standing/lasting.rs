//! Drawn lasting faults in worlds that are no delivery sites: a dead charger, a machine that has a spare, a household's
//! appliance. Each world is built so that it is known without a planner which missions remain possible.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_standing::{MissionStatus, State};

use super::invariants::{Invariant, Totals, Violation};
use crate::rng::Rng;
use crate::written::worlds::{ColdStore, assay, lab};
use crate::written::{Conduct, Setup, VirtualTeam};

/// A team that has begun no step for so long has stopped. It is longer than any rest of a robot.
const REST_MS: u64 = 35_000;
/// No drawn case needs half as many.
const MOST_STEPS: usize = 1_500;
/// Once only impossible missions are left, the team is watched for so long, and may spend so much on them.
const WATCH_MS: u64 = 10_000;
const MOST_IDLE_EFFORT: Duration = Duration::from_secs(1);

/// Runs the case with this number.
pub(super) fn run(number: u64, totals: &mut Totals, verbose: bool) -> Result<(), Violation> {
    let case = [dead_charger, machine_with_spare, hung_appliance][(number % 3) as usize];
    let (mut team, verdict) = case(&mut Rng::new(number));
    let verdict = verdict.and_then(|()| stays_calm(&mut team));
    if verbose {
        println!("{}", team.story());
    }
    let has_struck =
        team.steps.iter().any(|step| matches!(step.conduct, Some(Conduct::Hangs | Conduct::Fails)));
    totals.lasting_faults += usize::from(has_struck);
    totals.missions += team.missions().count();
    totals.steps += team.steps.len();
    verdict.map_err(|how| (Invariant::Finishes, how))
}

fn up(setup: Setup, rng: &mut Rng) -> VirtualTeam {
    VirtualTeam::up(Setup { seed: rng.range(0, u64::MAX), ..setup })
}

/// The fault shows before the first order, while every shuttle can still reach the other socket.
fn dead_charger(rng: &mut Rng) -> (VirtualTeam, Result<(), String>) {
    let sockets = rng.shuffled(["a0", "f0"].into_iter());
    let cells =
        rng.shuffled(["a2", "a3", "b2", "b3", "c2", "c3", "d2", "d3", "e2", "e3", "f2", "f3"].into_iter());
    let count = rng.range(2, 4) as usize;
    let mut shuttles = Vec::from_iter(cells[1..count].iter().map(|cell| (*cell, rng.range(0, 50))));
    // The idle rule sends this one to the dead socket.
    shuttles.push((if sockets[0] == "a0" { "a1" } else { "f1" }, rng.range(61, 68)));
    let pallets = rng.shuffled(["a5", "b5", "c5", "d5", "e5", "f5"].into_iter());
    let store = ColdStore {
        shuttles: &shuttles,
        pallets: &pallets,
        turn_energy: rng.range(0, 5),
        has_idle_rule: true,
    };
    let mut team = up(store.setup(), rng);
    team.set_fault(&format!("plug {}", sockets[0]), Conduct::Fails);
    team.wait(rng.range(2_000, 8_000));
    for (n, cell) in (1..=pallets.len()).zip(&cells[count..]) {
        team.submit(&format!("pallet{n}"), &format!("(stored pallet{n} {cell})"));
    }
    let mut flat = BTreeSet::new();
    let verdict = serves(&mut team, |team| flat.extend(store.flat_shuttles(team.state(), &sockets[1..])));
    (team, if flat.is_empty() { verdict } else { Err(format!("{flat:?} cannot reach a socket that works")) })
}

fn machine_with_spare(rng: &mut Rng) -> (VirtualTeam, Result<(), String>) {
    let plates = rng.range(3, 7);
    let mut team = up(lab(plates), rng);
    team.submit("plate1", &assay(1));
    let verdict = serves(&mut team, |_| {}).and_then(|()| {
        // The machine that the team prefers is the one to break.
        let action = if rng.chance(0.5) { "spin" } else { "measure" };
        let used = team
            .steps
            .iter()
            .find(|step| step.action == action)
            .ok_or("the first plate has missed a machine")?;
        let conduct = if rng.chance(0.7) { Conduct::Hangs } else { Conduct::Fails };
        let words = format!("{action} {}", used.args[1]);
        team.set_fault(&words, conduct);
        for n in 2..=plates {
            team.submit(&format!("plate{n}"), &assay(n));
            team.wait(rng.range(0, 600));
        }
        serves(&mut team, |_| {})
    });
    (team, verdict)
}

fn hung_appliance(rng: &mut Rng) -> (VirtualTeam, Result<(), String>) {
    let stuck = [
        ("SwitchOn", "Microwave_1", "Heat the potato in the microwave"),
        ("OpenObject", "Fridge_1", "Put the tomato in the fridge"),
        ("OpenObject", "Fridge_1", "Put the tomato in the fridge without opening the microwave"),
    ];
    let others = ["Switch off the light", "Throw away the sponge", "Slice the bread"];
    let (action, appliance, instruction) = stuck[rng.range(0, stuck.len() as u64) as usize];
    let robots = &["robot1", "robot2", "robot3"][..rng.range(2, 4) as usize];
    let mut team = up(Setup::of_household("FloorPlan6", robots), rng);
    team.set_fault(&format!("{action} {appliance}"), Conduct::Hangs);
    team.submit(appliance, instruction);
    team.wait(rng.range(0, 3_000));
    for other in &rng.shuffled(others.into_iter())[..2] {
        team.submit(other, other);
    }
    let verdict = serves(&mut team, |_| {});
    (team, verdict)
}

/// Waits until all missions are done but those whose id is an object of a hung step.
fn serves(team: &mut VirtualTeam, mut watch: impl FnMut(&VirtualTeam)) -> Result<(), String> {
    let began = team.now();
    loop {
        team.wait(50);
        watch(team);
        let is_excused = |id: &str| team.hung().any(|step| step.has(id));
        let Some(open) = team.missions().find(|it| it.state != State::Done && !is_excused(&it.submission.id))
        else {
            return Ok(());
        };
        let last = team.steps.last().map_or(began, |step| step.began.max(began));
        if team.now() > last.after_ms(REST_MS) || team.steps.len() > MOST_STEPS {
            let (id, steps) = (&open.submission.id, team.steps.len());
            return Err(format!(
                "{id} is possible, but {} after {steps} steps: {:?}",
                open.state, open.reason
            ));
        }
    }
}

fn stays_calm(team: &mut VirtualTeam) -> Result<(), String> {
    let before = team.effort;
    team.wait(WATCH_MS);
    let is_silent =
        |it: &&MissionStatus| it.state != State::Done && (it.state.is_final() || it.reason.is_none());
    if let Some(mission) = team.missions().find(is_silent) {
        return Err(format!(
            "{} is {}, and does not say what it waits for",
            mission.submission.id, mission.state
        ));
    }
    match team.effort - before {
        spent if spent > MOST_IDLE_EFFORT => Err(format!("an effort of {spent:?} while nothing can be done")),
        _ => Ok(()),
    }
}

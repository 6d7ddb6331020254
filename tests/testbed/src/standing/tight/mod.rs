//! A shift on a *tight site*, whose batteries last for a few jobs, judged from the true charges.
//!
//! Every order is possible by construction. A tug is *stranded* if its charge, at the real drain, reaches no charger that
//! works without falling below a rule's bound. That is *excused* only on a site whose battery cannot cover the allowances.

mod charging;
mod driving;
mod episodes;
mod floor_plan;
mod site;

use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::Tick;
use lamma_protocol::record::Entry;
use lamma_standing::{Request, RuleText, State};

use super::invariants::{Invariant, Totals, Violation};
use crate::rng::Rng;
use crate::written::{Conduct, Setup, Step, VirtualTeam};
use charging::{Charging, Night, Refill};
use driving::Driving;
use episodes::FILL;
use floor_plan::{name, number};
use site::{Fault, Site};

/// A team that has begun no step for so long has stopped. It is longer than any pause before a retry.
const REST_MS: u64 = 35_000;
/// No drawn shift needs half as many.
const MOST_STEPS: usize = 5_000;
/// A step that has no effect may be tried so often in a shift.
const MOST_FUTILE_STEPS: usize = 30;
/// A team whose tugs have not moved for so long has come to rest.
const CALM_MS: u64 = 5_000;
/// While all chargers are dead, a team at rest may spend so much effort in [`REST_MS`], in which it tries each charger again.
const MOST_IDLE_EFFORT: Duration = Duration::from_secs(1);
/// It has so long to get there. Searches for hard orders run to their time limit, and are repeated a few times.
const SETTLING_MS: u64 = 180_000;

type Verdict = Result<(), Violation>;

struct Shift {
    site: Rc<Site>,
    team: VirtualTeam,
    /// The fault that is in force.
    fault: Fault,
    /// The bound of the rule, once that is in force.
    floor: Option<f64>,
    excused: BTreeSet<String>,
    driving: Driving,
    /// How many entries of the event log have been judged.
    judged: usize,
    is_night: bool,
    /// When the tugs that stand last reported their charges.
    reported_at: Tick,
    /// The tug that the shift itself has stranded.
    flat_tug: Option<String>,
}

/// How much is drawn beside the floor plan, the tugs, the orders and the fault.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) enum Variety {
    Plain,
    /// Orders in English, and further tugs on the chargers.
    Crowded,
    /// Also the way of charging, standby drain and the episodes.
    Full,
}

/// Runs the shift with this number.
pub(super) fn run(number: u64, variety: Variety, totals: &mut Totals, verbose: bool) -> Verdict {
    let mut rng = Rng::new(number);
    let charging =
        if variety == Variety::Full { Charging::draw(&mut Rng::new(!number)) } else { Charging::default() };
    let mut site = Site::draw(&mut rng, charging);
    if variety >= Variety::Crowded {
        site.draw_extras(&mut rng);
    }
    let site = Rc::new(site);
    let mut shift = Shift {
        site: site.clone(),
        team: VirtualTeam::up(Setup { seed: number, ..site.setup() }),
        fault: Fault::None,
        floor: None,
        excused: BTreeSet::new(),
        driving: Driving::default(),
        judged: 0,
        is_night: false,
        reported_at: Tick(0),
        flat_tug: None,
    };
    shift.set_fault(Fault::None);
    let mut verdict = shift.work();
    shift.driving.end_trips();
    if verbose {
        let Site { capacity, drain, tugs, rule, fault, plan, has_idle_rule, is_spoken, .. } = &*site;
        println!("{}", shift.team.story());
        println!(
            "{fault:?}, drain {drain}, capacity {capacity}, rule {rule:?}, idle rule {has_idle_rule}, tugs {tugs:?}"
        );
        println!("spoken {is_spoken}, chargers {:?}, lanes {:?}", plan.chargers, plan.lanes);
        println!("{:?}, {:?}, exclusive {}", site.charging, site.execution, site.is_exclusive);
        println!("at the end: {:?}", shift.tugs());
    }
    if !shift.excused.is_empty() && matches!(verdict, Err((Invariant::Finishes, _))) {
        totals.undecided_missions += shift.team.missions().filter(|it| it.state != State::Done).count();
        verdict = Ok(());
    }
    totals.sites += 1;
    totals.lasting_faults += usize::from(site.fault != Fault::None);
    totals.rules += usize::from(shift.floor.is_some());
    totals.excused_robots += shift.excused.len();
    totals.judged_missions += shift.team.missions().count();
    totals.steps += shift.team.steps.len();
    totals.trips += shift.driving.trips;
    totals.wandering_trips += shift.driving.wandering_trips;
    let Charging { docking, refill, has_heavy_carts, .. } = site.charging;
    let way = format!("docking {docking:?}, refill {refill:?}, heavy carts {has_heavy_carts}");
    verdict.map_err(|(broken, how)| {
        (broken, format!("{how} ({:?}, bound {:?}, {way})", site.fault, shift.floor))
    })
}

fn charge(state: &WorldState, tug: &str) -> f64 {
    state.values[&GroundAtom::new("charge", [tug])]
}

/// What a tug's move really takes, as a multiple of its lane's energy.
fn drain(site: &Site, state: &WorldState, tug: &str) -> f64 {
    let is_towing = !state.facts.contains(&GroundAtom::new("unhitched", [tug]));
    site.drain * if is_towing { site.charging.towing() } else { 1.0 }
}

fn is_struck(site: &Site, fault: Fault, step: &Step) -> bool {
    match fault {
        Fault::None => false,
        Fault::DeadCharger { place, .. } => step.has(&format!("recharge {}", name(place))),
        Fault::AllChargersDead => step.has("recharge"),
        Fault::FutileMove(cell) => {
            step.action == "drive" && step.args == [cell, (cell + 1) % site.plan.ring].map(name)
        }
    }
}

/// What the executor reports with a step that it calls done.
fn observations(site: &Site, fault: Fault, step: &Step, state: &WorldState) -> Vec<String> {
    let tug = &step.robot;
    let level = |used: f64| format!("(= (charge {tug}) {})", charge(state, tug) - used);
    match &step.args[..] {
        _ if step.action == "recharge" && is_struck(site, fault, step) => vec![level(0.0)],
        _ if step.action == "recharge" && site.charging.ceiling.is_some() => {
            let after = site.charging.after_refill(charge(state, tug), site.needed);
            vec![format!("(= (charge {tug}) {})", after.min(site.top()))]
        }
        [from, to] if is_struck(site, fault, step) => {
            let room = site.is_exclusive.then(|| format!("(and (free {to}) (not (free {from})))"));
            [format!("(tug-at {tug} {from})"), level(0.0)].into_iter().chain(room).collect()
        }
        [from, to] if step.action == "drive" => {
            vec![level(drain(site, state, tug) * state.values[&GroundAtom::new("energy", [from, to])])]
        }
        _ => Vec::new(),
    }
}

impl Shift {
    fn work(&mut self) -> Verdict {
        let site = self.site.clone();
        if site.charging.night == Some(Night::BeforeWork) {
            self.pass_night()?;
        }
        for (n, order) in site.orders.iter().enumerate() {
            match order.after_ms {
                Some(ms) => self.wait(ms)?,
                None if self.fault == Fault::AllChargersDead => self.come_to_rest()?,
                None => self.serve()?,
            }
            if n == site.fault_at {
                self.set_fault(site.fault);
            }
            if let Some((bound, _)) = site.rule.filter(|(_, first)| n >= *first && self.floor.is_none()) {
                self.add_rule(bound);
            }
            let text = if site.is_spoken { order.sentence(n) } else { order.goal(n) };
            self.team.submit(&format!("cart{n}"), &text);
        }
        if self.fault == Fault::AllChargersDead {
            self.stay_calm()?;
        } else {
            self.serve()?;
        }
        let mut has_night = site.charging.night == Some(Night::AfterWork);
        if matches!(self.fault, Fault::DeadCharger { .. }) && std::mem::take(&mut has_night) {
            self.pass_night()?;
        }
        self.set_fault(Fault::None);
        self.serve()?;
        if site.charging.strands_a_tug {
            self.strand_a_tug()?;
        }
        if site.charging.ceiling.is_some()
            && matches!(site.charging.refill, Refill::Full | Refill::Continuous)
        {
            self.ask_for_full_battery()?;
        }
        if has_night {
            if site.fault == Fault::AllChargersDead {
                // The tugs may have nothing to spare, and the team's own next try may be half a battery life away.
                self.team.ask(Request::Join { robot: "tug0".into() }).expect("the tug exists");
                self.come_to_rest()?;
            }
            self.pass_night()?;
        }
        // A tug that cannot leave, or is shut in, shows only when it is needed.
        for tug in 0..site.tugs.len() {
            let room = name(site.orders[tug % site.orders.len()].target);
            self.team.submit(&format!("trip{tug}"), &format!("(tug-at tug{tug} {room})"));
            self.serve()?;
        }
        Ok(())
    }

    fn set_fault(&mut self, fault: Fault) {
        self.fault = fault;
        let fails = matches!(fault, Fault::AllChargersDead | Fault::DeadCharger { is_silent: false, .. });
        let site = self.site.clone();
        self.team.set_conduct(move |step| {
            if fails && is_struck(&site, fault, step) { Conduct::Fails } else { Conduct::Succeeds }
        });
        let site = self.site.clone();
        self.team.set_observer(move |step, state| observations(&site, fault, step, state));
    }

    /// A careful operator waits with the rule while it would take a tug's allowances.
    fn add_rule(&mut self, bound: f64) {
        let (tugs, is_first) = (self.tugs(), self.team.missions().next().is_none());
        let has_room =
            |(_, place, charge): &(String, usize, f64)| charge - bound > self.site.allowances(*place);
        // A night has brought the tugs to levels that know nothing of the rule.
        let is_first = is_first && self.site.charging.night != Some(Night::BeforeWork);
        if is_first || tugs.len() == self.site.tugs.len() && tugs.iter().all(has_room) {
            let text = RuleText::Constraint(format!("(always (forall (?r - tug) (> (charge ?r) {bound})))"));
            self.team.ask(Request::AddRule { id: "bound".into(), text }).expect("the rule holds so far");
            self.floor = Some(bound);
        }
    }

    /// The name, place and charge of each tug that is not between two places.
    fn tugs(&self) -> Vec<(String, usize, f64)> {
        let state = self.team.state();
        let positions = state.facts.iter().filter(|fact| fact.predicate == "tug-at");
        let tug = |fact: &GroundAtom| {
            (fact.args[0].to_string(), number(fact.args[1].as_str()), charge(state, fact.args[0].as_str()))
        };
        positions.map(tug).collect()
    }

    fn wait(&mut self, ms: u64) -> Verdict {
        for _ in 0..ms.div_ceil(20) {
            self.team.wait(20);
            self.drain_standing_tugs();
            self.judge_charges()?;
            self.judge_record()?;
        }
        let futile = self
            .team
            .steps
            .iter()
            .filter(|step| step.action == "drive" && is_struck(&self.site, self.fault, step));
        if self.fault != Fault::None && futile.skip(MOST_FUTILE_STEPS).count() > 0 {
            return Err((Invariant::Finishes, "a move that has no effect is sent again and again".into()));
        }
        if self.team.steps.len() > MOST_STEPS {
            return Err((Invariant::Finishes, format!("the team has taken over {MOST_STEPS} steps")));
        }
        Ok(())
    }

    fn judge_record(&mut self) -> Verdict {
        let new = std::mem::replace(&mut self.judged, self.team.record.len())..;
        for (_, entry) in &self.team.record[new] {
            self.judge_blame(entry)?;
            if let Entry::Applied(step) = entry {
                self.driving.follow(step, self.is_night)?;
            }
        }
        Ok(())
    }

    fn judge_charges(&mut self) -> Verdict {
        let site = &self.site;
        let works =
            |charger: &usize| !matches!(self.fault, Fault::DeadCharger { place, .. } if place == *charger);
        for (tug, place, charge) in self.tugs() {
            let way = drain(site, self.team.state(), &tug)
                * site.plan.to_nearest(place, site.plan.chargers.iter().copied().filter(works));
            let is_spared = self.flat_tug.as_ref() == Some(&tug);
            if is_spared || self.floor.map_or(charge >= way, |bound| charge - way > bound) {
                continue;
            }
            if site.covers_allowances {
                let how = format!(
                    "{tug} is stranded at {} with {charge}, and needs {way} more than its bound",
                    name(place)
                );
                return Err((Invariant::CanRecharge, how));
            }
            self.excused.insert(tug);
        }
        Ok(())
    }

    /// Waits until all missions are done.
    fn serve(&mut self) -> Verdict {
        let mut progress = (self.team.now(), self.driving.steps);
        loop {
            self.wait(100)?;
            let open = self.team.missions().find(|it| it.state != State::Done && it.submission.id != FILL);
            let Some(open) = open else {
                self.driving.end_trips();
                return Ok(());
            };
            let (id, how) = (&open.submission.id, format!("{}: {:?}", open.state, open.reason));
            if open.state.is_final() || self.team.now() > progress.0.after_ms(REST_MS) {
                return Err((Invariant::Finishes, format!("{id} is possible, but {how}")));
            }
            if self.driving.steps != progress.1 {
                progress = (self.team.now(), self.driving.steps);
            }
        }
    }

    fn moves(&self) -> usize {
        self.team.steps.iter().filter(|step| step.action == "drive").count().max(self.driving.moves)
    }

    /// Waits until no tug has moved for a while.
    fn come_to_rest(&mut self) -> Verdict {
        loop {
            let before = self.moves();
            self.wait(CALM_MS)?;
            if self.moves() == before {
                return Ok(());
            }
        }
    }

    /// Without a charger, the team must stop driving and searching, and say why.
    fn stay_calm(&mut self) -> Verdict {
        let until = self.team.now().after_ms(SETTLING_MS);
        loop {
            self.come_to_rest()?;
            let (effort, moves) = (self.team.effort, self.moves());
            self.wait(REST_MS)?;
            let spent = self.team.effort - effort;
            let how = match self.unexplained_mission() {
                Some(how) => how,
                None if self.moves() != moves => "the tugs keep driving without a charger".into(),
                None if spent > MOST_IDLE_EFFORT => format!("an effort of {spent:?} without a charger"),
                None => return Ok(()),
            };
            if self.team.now() >= until {
                return Err((Invariant::Finishes, how));
            }
        }
    }

    /// Describes a mission that is not done, and does not say that it waits for a charger.
    fn unexplained_mission(&self) -> Option<String> {
        let open = self.team.missions().filter(|it| it.state != State::Done).find(|it| {
            it.state.is_final() || it.reason.as_ref().is_none_or(|why| !why.contains("recharge"))
        })?;
        Some(format!("{} is {} and names no charger: {:?}", open.submission.id, open.state, open.reason))
    }
}

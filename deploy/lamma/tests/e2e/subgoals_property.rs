//! Random missions with ordered and intermediate goals, for teams with different skills and speeds. The steps that the
//! arbiter has applied are replayed from the event log, without any code of the coordinator.

use std::collections::BTreeSet;

use lamma_domains::seed::Seed;
use lamma_pddl::ast::{Condition, Term};
use lamma_pddl::{Name, parse_condition, substitute};
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::Value;

use crate::subgoals::{FARM, MONDAY, Steps, events, world};
use crate::tools::{Folder, json, output};

type Facts = BTreeSet<String>;

fn pick<'a>(seed: &mut Seed, options: &[&'a str]) -> &'a str {
    options[seed.below(options.len())]
}

fn holds(goal: &Condition, facts: &Facts, objects: &BTreeSet<Name>) -> bool {
    match goal {
        Condition::And(parts) => parts.iter().all(|part| holds(part, facts, objects)),
        Condition::Or(parts) => parts.iter().any(|part| holds(part, facts, objects)),
        Condition::Not(inner) => !holds(inner, facts, objects),
        Condition::Atom(_) => facts.contains(&goal.to_string().to_lowercase()),
        Condition::Equal(Term::Constant(one), Term::Constant(other)) => one == other,
        Condition::Exists(variables, body) => match variables.split_first() {
            None => holds(body, facts, objects),
            Some((first, rest)) => objects.iter().any(|object| {
                let body = substitute(body, &first.name, object);
                holds(&Condition::Exists(rest.to_vec(), Box::new(body)), facts, objects)
            }),
        },
        other => panic!("the drawn missions have no goal like {other}"),
    }
}

/// The first sub-goal of the run in the folder that did not hold in its turn or, if it is lasting, at the end.
fn missed(folder: &Folder) -> Option<Value> {
    let mission = std::fs::read_to_string(folder.0.join("run/mission.json")).unwrap();
    let mission: Value = serde_json::from_str(&mission).unwrap();
    let subgoals = mission["subgoals"].as_array().unwrap();
    let goals =
        Vec::from_iter(subgoals.iter().map(|it| parse_condition(it["goal"].as_str().unwrap()).unwrap()));
    let listed = |entry: &Value, key: &str| {
        Facts::from_iter(
            entry[key].as_array().into_iter().flatten().map(|it| it.as_str().unwrap().to_lowercase()),
        )
    };
    let (mut facts, mut objects, mut reached) = (Facts::new(), BTreeSet::new(), vec![false; goals.len()]);
    for entry in events(folder).iter().filter(|entry| entry["kind"] == "world" || entry["kind"] == "applied")
    {
        let new = &listed(entry, "facts") | &listed(entry, "added");
        objects
            .extend(new.iter().flat_map(|fact| fact.trim_end_matches(')').split(' ').skip(1)).map(Name::new));
        facts = &(&facts - &listed(entry, "deleted")) | &new;
        for (at, subgoal) in subgoals.iter().enumerate() {
            let mut earlier = subgoal["after"].as_array().unwrap().iter();
            let is_due = earlier.all(|earlier| reached[earlier.as_u64().unwrap() as usize]);
            reached[at] = reached[at] || is_due && holds(&goals[at], &facts, &objects);
        }
    }
    let is_met =
        |at: usize| reached[at] && (subgoals[at]["lasting"] == false || holds(&goals[at], &facts, &objects));
    (0..goals.len()).find(|&at| !is_met(at)).map(|at| subgoals[at].clone())
}

/// Runs an instruction with one or two slow robots. `spare` is a robot that the team can lose.
fn run(
    seed: &mut Seed,
    folder: &Folder,
    task: &[&str],
    robots: &[&str],
    spare: Option<&str>,
) -> Result<(), String> {
    let mut args = Vec::from_iter(
        [&["run", "--run-dir=run", "--format=json", "--effort=quick"], task]
            .concat()
            .into_iter()
            .map(String::from),
    );
    for _ in 0..=seed.below(2) {
        args.push(format!(
            "--fault=slow {} at time {} by {}",
            pick(seed, robots),
            seed.below(4),
            2 + seed.below(8)
        ));
    }
    if let Some(robot) = spare.filter(|_| seed.below(2) == 0) {
        args.push(format!("--fault=kill {robot} at time {}", 1 + seed.below(8)));
    }
    let (code, result) = json(&output(folder, &Vec::from_iter(args.iter().map(String::as_str))));
    if code != 0 {
        return Err(format!("{args:?}: {} ({})", result["outcome"], result["reason"]));
    }
    match missed(folder) {
        Some(subgoal) => Err(format!("{args:?}: success without {}", subgoal["goal"])),
        None => Ok(()),
    }
}

fn assert_all_pass(seeds: u64, case: impl Fn(&mut Seed) -> Result<(), String>) {
    let failures = (0..seeds).filter_map(|seed| {
        Some(format!("seed {seed}: {}", case(&mut Seed::new(seed, &["subgoals"])).err()?))
    });
    let failures = Vec::from_iter(failures);
    assert!(failures.is_empty(), "{} of {seeds} runs:\n{}", failures.len(), failures.join("\n"));
}

in_both_tiers!(every_subgoal_in_the_household_holds_in_its_turn);
fn every_subgoal_in_the_household_holds_in_its_turn(tier: Tier) {
    assert_all_pass(tier.pick(1, 12), |seed| {
        let food = pick(seed, &["apple", "tomato", "potato"]);
        let instruction = match seed.below(5) {
            0 => format!("Rinse the {food} and put it in the fridge"),
            1 => "Boil the potato".to_owned(),
            2 => format!("Rinse the {food}, then throw it away, then switch off the light"),
            3 => format!(
                "Put the {food} in the sink, then in the fridge. Turn the toaster on, then turn it off"
            ),
            _ => "Heat some water in the pot".to_owned(),
        };
        // robot23 opens, robot24 switches, robot25 carries, and the others can do everything.
        let teams = ["robot23,robot24,robot25", "robot1,robot24", "robot2,robot25", "robot1,robot2,robot24"];
        let team = pick(seed, &teams);
        let spare = team.ends_with("robot24").then_some("robot24");
        let task =
            [instruction.as_str(), "--scene", pick(seed, &["FloorPlan6", "FloorPlan27"]), "--team", team];
        run(seed, &Folder::new("subgoals"), &task, &Vec::from_iter(team.split(',')), spare)
    });
}

in_both_tiers!(every_subgoal_on_a_farm_holds_in_its_turn);
fn every_subgoal_on_a_farm_holds_in_its_turn(tier: Tier) {
    const PLACES: [&str; 6] = ["shed", "well", "gate", "east-field", "west-field", "hill"];
    assert_all_pass(tier.pick(2, 24), |seed| {
        let first = seed.below(PLACES.len());
        let [a, b, c] =
            [0, 1 + seed.below(2), 3 + seed.below(3)].map(|it| PLACES[(first + it) % PLACES.len()]);
        let starts = MONDAY.replace("(at hawk hill)", &format!("(at hawk {})", pick(seed, &PLACES)));
        let folder =
            world(FARM, &starts.replace("(at husky shed)", &format!("(at husky {})", pick(seed, &PLACES))));
        let (kind, washer) = (seed.below(4), pick(seed, &["husky", "jackal"]));
        let instruction = match kind {
            0 => format!(
                "Goal 1: make `(and (crate-at crate1 {a}) (at scout {a}) (at spot {b}))` hold, in passing. \
                 Goal 2, after goal 1: bring crate1 to {c}. Goal 3, after goal 1: photograph {b} with scout. \
                 Goal 4, after goal 1: repair inverter1"
            ),
            1 => format!("Bring crate 2 to {a}, then to {b}, then photograph {b}, then bring crate 2 to {c}"),
            2 => format!("Mow {a}, then go to {b}, then return to {c}"),
            _ => format!("Wash panel 3 with {washer}, then send spot to {a}, then to {b}"),
        };
        let robots = ["scout", "hawk", "husky", "jackal", "spot"];
        run(seed, &folder, &[&instruction, "--world=w"], &robots, Some("hawk"))?;
        let steps = Steps::applied(&folder);
        let is_right = match kind {
            2 => steps.robots("mow").iter().all(|robot| steps.end_of(robot) == Some(c)),
            3 => steps.robots("wash") == [washer],
            _ => true,
        };
        if is_right { Ok(()) } else { Err(format!("{instruction}: success with the wrong robot")) }
    });
}

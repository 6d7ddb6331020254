//! Over generated temporal and numeric team tasks: what a run carried out is a valid plan, and nothing that `plan`
//! solves is called infeasible.
//!
//! `LAMMA_TASKS=FROM..TO` chooses the seeds. `LAMMA_VALIDATOR="kairos validate"` adds an outside validator, which is
//! called with domain, problem and plan.

use std::collections::BTreeMap;
use std::process::{Command, Stdio};

use lamma_testbed::rng::Rng;
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::Value;

use crate::timed_teams::{alone, entries, team};
use crate::tools::{Folder, HANG, finish};

/// Conditions or effects, each with its time specifier.
type Parts = Vec<(&'static str, String)>;

const START: &str = "at start";
const END: &str = "at end";
const ALL: &str = "over all";

/// Robots on batteries do jobs at sites. The seed draws the sizes and the language features.
struct Generator {
    rng: Rng,
    temporal: bool,
    actions: String,
    init: String,
}

impl Generator {
    fn temporal_feature(&mut self, chance: f64) -> bool {
        self.rng.chance(chance) && self.temporal
    }

    fn action(&mut self, name: &str, parameters: &str, duration: &str, conditions: Parts, effects: Parts) {
        let part = |(at, text): (&str, String)| {
            if self.temporal && !at.is_empty() { format!("({at} {text})") } else { text }
        };
        let [conditions, effects] =
            [conditions, effects].map(|parts| parts.into_iter().map(part).collect::<String>());
        let (kind, condition) = match self.temporal {
            true => ("durative-action", format!(":duration {duration} :condition")),
            false => ("action", ":precondition".into()),
        };
        self.actions += &format!(
            "(:{kind} {name} :parameters (?r - robot {parameters}) {condition} (and {conditions}) :effect (and {effects}))\n"
        );
    }

    fn driving(&mut self) {
        let (enough, drain) = match self.temporal_feature(0.3) {
            true => ((ALL, "(>= (charge ?r) 0)".into()), ("", "(decrease (charge ?r) (* #t 1))".into())),
            false => (
                (START, "(>= (charge ?r) (way ?a ?b))".into()),
                (END, "(decrease (charge ?r) (way ?a ?b))".into()),
            ),
        };
        let conditions = vec![(START, "(in ?r ?a)".into()), (START, "(road ?a ?b)".into()), enough];
        let effects = vec![(START, "(not (in ?r ?a))".into()), (END, "(in ?r ?b)".into()), drain];
        self.action("drive", "?a ?b - site", "(= ?duration (way ?a ?b))", conditions, effects);
    }

    fn charging(&mut self) {
        let (duration, effect) = match self.temporal_feature(0.4) {
            true => ("(and (>= ?duration 1) (<= ?duration 12))", "(increase (charge ?r) (* 2 ?duration))"),
            false => ("(= ?duration 4)", "(assign (charge ?r) 20)"),
        };
        let conditions = vec![(ALL, "(in ?r ?a)".into()), (START, "(spare ?a)".into())];
        self.action(
            "recharge",
            "?a - site",
            duration,
            conditions,
            vec![(START, "(not (spare ?a))".into()), (END, effect.into())],
        );
    }

    fn working(&mut self) {
        let cost = self.rng.range(1, 6);
        let mut conditions = vec![
            (ALL, "(in ?r ?a)".into()),
            (START, "(due ?j ?a)".into()),
            (START, format!("(>= (charge ?r) {cost})")),
        ];
        let mut effects = vec![
            (START, "(not (due ?j ?a))".into()),
            (START, format!("(decrease (charge ?r) {cost})")),
            (END, "(done ?j)".into()),
            (END, "(increase (output) 1)".into()),
        ];
        if self.temporal_feature(0.3) {
            self.init += "(tool)";
            conditions.push((START, "(tool)".into()));
            effects.extend([(START, "(not (tool))".into()), (END, "(tool)".into())]);
        }
        if self.temporal_feature(0.4) {
            let opens = self.rng.range(1, 8);
            self.init +=
                &format!("(at {opens} (shift)) (at {} (not (shift)))", opens + self.rng.range(3, 30));
            conditions.push(([START, ALL, END][self.rng.range(0, 3) as usize], "(shift)".into()));
        }
        if self.temporal_feature(0.25) {
            // Required concurrency: work is possible only while somebody holds the lamp.
            self.init += "(lamp)";
            conditions.push((ALL, "(lit)".into()));
            let light = [(START, "(not (lamp))"), (START, "(lit)"), (END, "(not (lit))"), (END, "(lamp)")];
            self.action(
                "light",
                "",
                "(= ?duration 7)",
                vec![(START, "(lamp)".into())],
                light.map(|(at, e)| (at, e.into())).into(),
            );
        }
        let duration = format!("(= ?duration {})", self.rng.range(2, 20) as f64 / 4.0);
        self.action("work", "?j - job ?a - site", &duration, conditions, effects);
    }

    fn problem(self) -> String {
        let Generator { mut rng, mut init, .. } = self;
        let (robots, sites, jobs) = (rng.range(2, 4), rng.range(2, 4), rng.range(1, 4));
        for robot in 0..robots {
            init +=
                &format!("(in r{robot} s{}) (= (charge r{robot}) {})", rng.range(0, sites), rng.range(0, 16));
        }
        for (a, b) in (1..sites).flat_map(|site| [(site - 1, site), (site, site - 1)]) {
            init += &format!("(road s{a} s{b}) (= (way s{a} s{b}) {})", rng.range(2, 12) as f64 / 2.0);
        }
        init.extend((0..jobs).map(|job| format!("(due j{job} s{})", rng.range(0, sites))));
        let goal: String = match rng.chance(0.25) {
            true => format!("(>= (output) {})", rng.range(1, jobs + 1)),
            false => (0..jobs).map(|job| format!("(done j{job})")).collect(),
        };
        let objects = [("robot", robots), ("site", sites), ("job", jobs)].map(|(kind, count)| {
            (0..count).map(|n| format!("{}{n} - {kind} ", &kind[..1])).collect::<String>()
        });
        format!(
            "(define (problem drawn) (:domain jobs) (:objects {})\n(:init (= (output) 0) (spare s0) {init})\n(:goal (and {goal})))",
            objects.concat()
        )
    }
}

/// The domain and problem of a seed.
fn generate(seed: u64) -> (String, String) {
    let mut generator = Generator {
        rng: Rng::new(seed),
        temporal: !seed.is_multiple_of(5),
        actions: String::new(),
        init: String::new(),
    };
    generator.driving();
    generator.charging();
    generator.working();
    let time = ":durative-actions :duration-inequalities :continuous-effects :timed-initial-literals";
    let domain = format!(
        "(define (domain jobs) (:requirements :typing :numeric-fluents {}) (:types robot site job)
         (:predicates (in ?r - robot ?a - site) (road ?a ?b - site) (spare ?a - site) (due ?j - job ?a - site)
           (done ?j - job) (tool) (shift) (lamp) (lit))
         (:functions (charge ?r - robot) (way ?a ?b - site) (output))\n{})",
        if generator.temporal { time } else { "" },
        generator.actions
    );
    (domain, generator.problem())
}

/// The steps that the arbiter applied, as a plan file.
pub fn carried_out(folder: &Folder, result: &Value) -> String {
    let temporal = !entries(folder, result, "begun").is_empty();
    let line = |step: &Value| {
        let words = [&step["action"], &step["robot"]].into_iter().chain(step["args"].as_array().unwrap());
        let act = words.map(|word| word.as_str().unwrap()).collect::<Vec<_>>().join(" ");
        let (start, end) = (step["start"].as_f64().unwrap(), step["end"].as_f64().unwrap());
        if temporal { format!("{start:.3}: ({act}) [{:.3}]\n", end - start) } else { format!("({act})\n") }
    };
    entries(folder, result, "applied").iter().map(line).collect()
}

/// Checks one task, and gives its outcome.
fn check(seed: u64) -> Result<&'static str, String> {
    let (folder, (domain, problem)) = (Folder::new("timed-property"), generate(seed));
    folder.file("domain.pddl", &domain);
    folder.file("problem.pddl", &problem);
    let (code, result) =
        team(&folder, "run", &["--agent-type", "robot", "--bus", "inproc", "--time-limit", "4"]);
    let plan = carried_out(&folder, &result);
    let wrong =
        |why: &str| Err(format!("seed {seed}: {why}\n{domain}\n{problem}\n{plan}{}", result["reason"]));
    if let Some(refused) = entries(&folder, &result, "refused").iter().find(|r| r["cause"] == "precondition")
    {
        return wrong(&refused.to_string());
    }
    if code != 0 {
        return match (code, alone(&folder, "plan", &["--time-limit", "2"]).0) {
            (10, 10 | 11) => Ok("infeasible"),
            (11, 10 | 11) => Ok("gave up"),
            (11, 0) => Ok("gave up, though `plan` solves it"),
            (_, planned) => wrong(&format!("`run` exits with {code} and `plan` with {planned}")),
        };
    }
    folder.file("run.plan", &plan);
    if let (1.., message) = alone(&folder, "validate", &["run.plan"]) {
        return wrong(&message);
    }
    if let Ok(validator) = std::env::var("LAMMA_VALIDATOR") {
        let mut command = Command::new("sh");
        command.arg("-c").arg(validator + " domain.pddl problem.pddl run.plan 2>&1").current_dir(&folder.0);
        let verdict = finish(command.stdout(Stdio::piped()).spawn().unwrap(), HANG);
        if !verdict.status.success() {
            return wrong(&String::from_utf8_lossy(&verdict.stdout));
        }
    }
    Ok("valid")
}

in_both_tiers!(what_a_run_carries_out_is_a_valid_plan);
fn what_a_run_carries_out_is_a_valid_plan(tier: Tier) {
    let seeds = std::env::var("LAMMA_TASKS").unwrap_or(tier.pick("0..2", "0..40").into());
    let (from, to) = seeds.split_once("..").expect("LAMMA_TASKS is FROM..TO");
    let mut outcomes: BTreeMap<&str, usize> = BTreeMap::new();
    for seed in from.parse().unwrap()..to.parse().unwrap() {
        *outcomes.entry(check(seed).inspect_err(|why| println!("{why}")).unwrap_or("wrong")).or_default() +=
            1;
    }
    println!("{outcomes:?}");
    assert!(!outcomes.contains_key("wrong"));
    assert!(2 * outcomes["valid"] > outcomes.values().sum(), "most generated tasks are solvable");
}

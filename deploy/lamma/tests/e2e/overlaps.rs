//! A robot does one thing at a time, unless one step needs the other or its world says otherwise.

use serde_json::Value;

use crate::tools::{Folder, json, output};
use crate::worlds::in_world;

/// A site as release 0.1.9 generated it: nothing in the actions keeps a robot from washing all panels at once.
const DOMAIN: &str = "(define (domain site)
  (:requirements :typing :durative-actions :fluents :timed-initial-literals) (:types place robot target)
  (:predicates (robot-at ?r - robot ?p - place) (may-wash ?x - target) (washed ?x - target) (held ?x - target)
    (sealed ?x - target) (dug ?x - target))
  (:functions (fuel ?r - robot))
  (:durative-action drive :parameters (?r - robot ?from ?to - place) :duration (= ?duration 16)
    :condition (at start (robot-at ?r ?from))
    :effect (and (at start (not (robot-at ?r ?from))) (at end (robot-at ?r ?to))))
  (:durative-action wash :parameters (?r - robot ?x - target ?p - place) :duration (= ?duration 60)
    :condition (and (over all (robot-at ?r ?p)) (over all (may-wash ?x))) :effect (at end (washed ?x)))";
const HOLD_AND_SEAL: &str = "
  (:durative-action hold :parameters (?r - robot ?x - target) :duration (= ?duration 5)
    :effect (and (at start (held ?x)) (at end (not (held ?x)))))
  (:durative-action seal :parameters (?r - robot ?x - target) :duration (= ?duration 3)
    :condition (over all (held ?x)) :effect (at end (sealed ?x)))";
const DIG_AND_REFUEL: &str = "
  (:durative-action dig :parameters (?r - robot ?x - target) :duration (= ?duration 10)
    :condition (over all (>= (fuel ?r) 0)) :effect (and (decrease (fuel ?r) (* #t 1)) (at end (dug ?x))))
  (:durative-action refuel :parameters (?r - robot) :duration (= ?duration 2)
    :condition (at start (< (fuel ?r) 5)) :effect (at end (increase (fuel ?r) 5)))";
const BOTH_WASHED: &str = "(and (washed panel1) (washed panel2))";
const AT_ONCE: &str = "0: (wash husky panel1 shed) [60]\n0: (wash husky panel2 shed) [60]\n";

/// One robot, and two panels that may be washed until the deadline.
fn world(actions: &str, goal: &str, deadline: u32, settings: &str) -> Folder {
    let folder = Folder::new("overlaps");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/domain.pddl", &format!("{DOMAIN}{actions})"));
    folder.file(
        "w/problem.pddl",
        &format!(
            "(define (problem p) (:domain site) (:objects shed - place husky - robot panel1 panel2 - target)
               (:init (robot-at husky shed) (= (fuel husky) 6) (may-wash panel1) (may-wash panel2)
                 (at {deadline} (not (may-wash panel1))) (at {deadline} (not (may-wash panel2))))
               (:goal {goal}))"
        ),
    );
    folder.file("w/world.toml", &format!("agent_types = [\"robot\"]\n{settings}"));
    folder
}

fn run(folder: &Folder, more: &[&str]) -> (i32, Value) {
    in_world(folder, "run", &[&["--bus", "inproc", "--effort", "quick"], more].concat())
}

/// The exit code and the message of a run of this plan.
fn execute(folder: &Folder, plan: &str) -> (Option<i32>, String) {
    folder.file("plan", plan);
    let out = output(folder, &["run", "--world", "w", "--bus", "inproc", "--execute-plan", "plan"]);
    (out.status.code(), String::from_utf8_lossy(&out.stderr).into_owned())
}

/// The pairs of actions whose steps overlap.
fn overlaps(result: &Value) -> Vec<String> {
    let steps = result["plan"]["actions"].as_array().unwrap();
    let number = |step: &Value, key: &str| step[key].as_f64().unwrap();
    let mut pairs = Vec::new();
    for (at, first) in steps.iter().enumerate() {
        for second in &steps[at + 1..] {
            if number(second, "start") < number(first, "start") + number(first, "duration") {
                pairs.push(format!("{} {}", first["action"], second["action"]).replace('"', ""));
            }
        }
    }
    pairs
}

#[test]
fn a_deadline_is_no_reason_to_overlap() {
    let folder = world("", BOTH_WASHED, 100, "");
    let (code, result) = run(&folder, &[]);
    let reason = result["reason"].as_str().unwrap_or_default();
    assert!(code == 11 && reason.contains("`overlapping_steps = true`"), "{result}");
    let (_, result) = run(&folder, &["--best-effort"]);
    assert_eq!(result["plan"]["actions"].as_array().unwrap().len(), 1, "{result}");
}

#[test]
fn a_given_plan_keeps_the_rule_too() {
    let folder = world("", BOTH_WASHED, 300, "");
    let (code, message) = execute(&folder, AT_ONCE);
    assert!(code == Some(20) && message.contains("plan:2: step 2"), "{message}");
    assert!(message.contains("husky does one step at a time"), "{message}");
    assert_eq!(execute(&folder, &AT_ONCE.replace("\n0:", "\n60:")).0, Some(0));
}

#[test]
fn a_world_may_allow_overlaps() {
    let folder = world("", BOTH_WASHED, 100, "overlapping_steps = true");
    let (code, result) = run(&folder, &[]);
    assert_eq!((code, overlaps(&result)), (0, vec!["wash wash".to_owned()]), "{result}");
    assert_eq!(execute(&folder, AT_ONCE).0, Some(0));
}

#[test]
#[ignore = "long"]
fn only_steps_that_need_each_other_overlap() {
    let goal = "(and (washed panel1) (washed panel2) (sealed panel1) (sealed panel2))";
    let (code, result) = run(&world(HOLD_AND_SEAL, goal, 300, ""), &[]);
    assert_eq!((code, overlaps(&result)), (0, vec!["hold seal".to_owned(); 2]), "{result}");
}

#[test]
fn a_step_may_refill_what_a_running_one_uses_up() {
    let folder = world(DIG_AND_REFUEL, "(dug panel1)", 300, "");
    let (code, message) = execute(&folder, "0: (dig husky panel1) [10]\n2: (refuel husky) [2]\n");
    assert_eq!(code, Some(0), "{message}");
}

/// Washing uses a little of the fuel that filling adds.
const FUEL: &str = "
  (:durative-action wash :parameters (?r - robot ?x - target) :duration (= ?duration 60)
    :condition (and (over all (may ?x)) (over all (>= (fuel ?r) 0)))
    :effect (and (at start (decrease (fuel ?r) 1)) (at end (washed ?x))))
  (:durative-action fill :parameters (?r - robot ?x - target) :duration (= ?duration 60)
    :condition (over all (may ?x)) :effect (and (at end (increase (fuel ?r) 5)) (at end (done ?x))))";
const TORCH: &str = "
  (:durative-action wash :parameters (?r - robot ?x - target) :duration (= ?duration 60)
    :condition (and (over all (may ?x)) (over all (lit ?x))) :effect (at end (washed ?x)))
  (:durative-action shine :parameters (?r - robot ?x - target) :duration (= ?duration 70)
    :condition (over all (may ?x))
    :effect (and (at start (lit ?x)) (at end (not (lit ?x))) (at end (done ?x))))";
const WASH: &str = "
  (:durative-action wash :parameters (?r - robot ?x - target) :duration (= ?duration 60)
    :condition (over all (may ?x)) :effect (at end (washed ?x)))";
/// One match burns for less than two washes.
const MATCH: &str = "
  (:durative-action burn :parameters (?r - robot) :duration (= ?duration 100)
    :condition (at start (fresh ?r))
    :effect (and (at start (not (fresh ?r))) (at start (lit ?r)) (at end (not (lit ?r)))))
  (:durative-action wash :parameters (?r - robot ?x - target) :duration (= ?duration 60)
    :condition (over all (lit ?r)) :effect (at end (washed ?x)))";
const DUE: &str = "(at 100 (not (may a))) (at 100 (not (may b)))";
const ADVICE: &str = "pass --world with a folder whose world.toml has `overlapping_steps = true`";

/// A world without places. `goal` is the rest of the problem.
fn yard(actions: &str, robots: &str, init: &str, goal: &str) -> Folder {
    let folder = world("", "(and)", 0, "");
    folder.file(
        "w/domain.pddl",
        &format!(
            "(define (domain yard)
               (:requirements :typing :durative-actions :fluents :timed-initial-literals :preferences)
               (:types robot target) (:predicates (may ?x) (washed ?x) (done ?x) (lit ?x) (fresh ?x))
               (:functions (fuel ?r - robot)) {actions})"
        ),
    );
    folder.file(
        "w/problem.pddl",
        &format!(
            "(define (problem p) (:domain yard) (:objects {robots} - robot a b - target)
               (:init (= (fuel husky) 50) (may a) (may b) {init}) {goal})"
        ),
    );
    folder
}

fn allow_overlaps(folder: &Folder) {
    folder.file("w/world.toml", "agent_types = [\"robot\"]\noverlapping_steps = true");
}

fn assert_advised((code, result): (i32, Value)) {
    assert!(code == 11 && result["reason"].as_str().unwrap().contains(ADVICE), "{result}");
}

#[test]
#[ignore = "long"]
fn steps_do_not_overlap_because_their_actions_could_need_each_other() {
    for (actions, other) in [(FUEL, "(fill husky b) [60]"), (TORCH, "(shine husky b) [70]")] {
        let folder = yard(actions, "husky", &format!("(lit a) {DUE}"), "(:goal (and (washed a) (done b)))");
        assert_advised(run(&folder, &[]));
        let (code, message) = execute(&folder, &format!("0: (wash husky a) [60]\n1: {other}\n"));
        assert!(code == Some(20) && message.contains("husky does one step at a time"), "{message}");
    }
}

#[test]
#[ignore = "long"]
fn neither_another_robots_step_nor_a_single_use_is_a_reason_to_overlap() {
    let lamp = "(:durative-action burn :parameters (?r - robot ?x - target) :duration (= ?duration 100)
      :condition (at start (fresh ?r))
      :effect (and (at start (not (fresh ?r))) (at start (lit ?x)) (at end (not (lit ?x)))))";
    let actions = FUEL.replace("(may ?x)", "(lit ?x)") + lamp;
    let folder = yard(&actions, "husky ivy", "(fresh ivy)", "(:goal (and (washed a) (done a)))");
    let lit = execute(&folder, "0: (burn ivy a) [100]\n1: (wash husky a) [60]\n2: (fill husky a) [60]\n");

    let once = "(:durative-action wash :parameters (?r - robot ?x - target) :duration (= ?duration 60)
      :condition (at start (fresh ?r)) :effect (and (at end (not (fresh ?r))) (at end (washed ?x))))";
    let folder = yard(once, "husky", "(fresh husky)", "(:goal (and (washed a) (washed b)))");
    let spent = execute(&folder, "0: (wash husky a) [60]\n1: (wash husky b) [60]\n");
    for (code, message) in [lit, spent] {
        assert!(code == Some(20) && message.contains("husky does one step at a time"), "{message}");
    }
}

#[test]
#[ignore = "long"]
fn a_necessary_overlap_brings_no_other_with_it() {
    let folder = yard(TORCH, "husky", "(lit a)", "(:goal (and (washed a) (washed b)))");
    let (code, result) = run(&folder, &[]);
    assert_eq!((code, overlaps(&result).len()), (0, 1), "{result}");
    let folder = yard(TORCH, "husky", DUE, "(:goal (washed b))");
    assert_eq!(execute(&folder, "0: (shine husky b) [70]\n1: (wash husky b) [60]\n").0, Some(0));
}

#[test]
#[ignore = "long"]
fn steps_overlap_if_the_end_of_each_rules_out_the_other() {
    let mut actions = String::new();
    for (action, result) in [("wash", "washed"), ("saw", "done")] {
        actions += &format!(
            "(:durative-action {action} :parameters (?r - robot ?x - target) :duration (= ?duration 6)
               :condition (at start (fresh ?x)) :effect (and (at end (not (fresh ?x))) (at end ({result} ?x))))"
        );
    }
    let folder =
        yard(&actions, "husky", "(fresh a) (fresh b)", "(:goal (and (washed a) (done a) (washed b)))");
    let (code, result) = run(&folder, &[]);
    assert_eq!((code, overlaps(&result).len()), (0, 1), "{result}");
}

#[test]
#[ignore = "long"]
fn the_setting_is_named_without_a_deadline_and_without_a_world() {
    let folder = yard(MATCH, "husky", "(fresh husky)", "(:goal (and (washed a) (washed b)))");
    assert_advised(run(&folder, &[]));
    let domain = std::fs::read_to_string(folder.0.join("w/domain.pddl")).unwrap();
    let domain = domain.replace(":parameters (?r - robot", ":agent ?r - robot :parameters (");
    folder.file("w/domain.pddl", &domain.replace(":typing", ":typing :multi-agent"));
    let files = ["run", "--pddl", "w/domain.pddl", "w/problem.pddl", "--bus", "inproc", "--format", "json"];
    assert_advised(json(&output(&folder, &files)));
    allow_overlaps(&folder);
    assert_eq!(run(&folder, &[]).0, 0);
}

#[test]
#[ignore = "long"]
fn only_preferences_that_fit_are_kept() {
    let goal = "(:goal (and (washed a) (preference pb (washed b)))) (:metric minimize (is-violated pb))";
    let folder = yard(WASH, "husky", DUE, goal);
    let says = |line: &str| {
        let out = output(&folder, &["run", "--world", "w", "--bus", "inproc", "--effort", "quick"]);
        let text = String::from_utf8_lossy(&[out.stdout, out.stderr].concat()).into_owned();
        assert!(out.status.success() && text.contains(line), "{text}");
    };
    says("skipped: wash b");
    allow_overlaps(&folder);
    says("preference pb, kept");
    says("2 of 2 jobs, reward 1 of 1");
}

#[test]
#[ignore = "long"]
fn steps_overlap_for_a_reward_in_a_team_of_any_size() {
    let goal = "(:goal (and (washed a) (preference pb (washed b)))) (:metric minimize (is-violated pb))";
    let only_husky = WASH.replace("(over all (may ?x))", "(and (over all (may ?x)) (at start (fresh ?r)))");
    let folder = yard(&only_husky, "husky ivy jay kit lee", &format!("(fresh husky) {DUE}"), goal);
    allow_overlaps(&folder);
    let (code, result) = run(&folder, &[]);
    assert_eq!((code, overlaps(&result)), (0, vec!["wash wash".to_owned()]), "{result}");
}

#[test]
#[ignore = "long"]
fn the_fault_judge_keeps_the_rule() {
    let folder = yard(WASH, "husky ivy", DUE, "(:goal (and (washed a) (washed b)))");
    let (_, result) = in_world(&folder, "fault", &["--fault", "kill ivy at time 0"]);
    let text = result.to_string();
    assert!(text.contains(r#""verdict":"undecided""#) && !text.contains("still available"), "{text}");
}

fn site(deadline: u32) -> Folder {
    let folder = Folder::new("overlaps-site");
    let mut site = String::from(
        r#"places = { shed = [0, 0], north = [30, 40] }
           kinds.washer = { skills = ["wash"], speed = 5 }
           robots.husky = { kind = "washer", at = "shed" }
           work.wash = { takes = 60 }
           [jobs]"#,
    );
    for panel in 1..=3 {
        site += &format!("\n\"wash panel{panel}\" = {{ at = \"north\", deadline = {deadline} }}");
    }
    folder.file("site.toml", &site);
    assert!(output(&folder, &["new", "--world", "w", "--site", "site.toml"]).status.success());
    folder
}

#[test]
#[ignore = "long"]
fn a_sites_robot_does_only_the_jobs_that_fit() {
    let folder = site(100);
    let (code, result) = run(&folder, &[]);
    assert!(code == 10 || code == 11, "{result}");
    let (_, result) = run(&folder, &["--best-effort"]);
    assert_eq!(result["plan"]["actions"].as_array().unwrap().len(), 2, "{result}");
}

#[test]
fn being_busy_is_no_result_of_a_verb() {
    let folder = site(300);
    let shown = output(&folder, &["show", "--world", "w"]);
    assert!(!String::from_utf8_lossy(&shown.stdout).contains("robot-free"), "{shown:?}");
    assert_ne!(in_world(&folder, "solve", &["Wash husky"]).0, 0);
}

#[test]
fn a_sites_pddl_states_the_rule_for_other_planners() {
    let folder = site(300);
    for (gap, code) in [(0, 1), (61, 0)] {
        let mut plan = String::from("0: (drive husky shed north) [10]\n");
        for panel in 1..=3 {
            plan += &format!("{}: (wash husky panel{panel} north) [60]\n", 11 + panel + gap * (panel - 1));
        }
        folder.file("plan", &plan);
        let verdict = output(&folder, &["validate", "w/domain.pddl", "w/problem.pddl", "plan"]);
        assert_eq!(verdict.status.code(), Some(code), "{verdict:?}");
    }
}

//! Constraints are judged on states: by the validator, the planner, a team and a standing team.

use serde_json::{Value, json};

use crate::team::Team;
use crate::tools::{Folder, json, output};

/// A folder with the files of one case in `tests/constraints`.
fn case(name: &str, test: &str) -> Folder {
    let folder = Folder::new(test);
    for file in std::fs::read_dir(format!("{}/tests/constraints/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    {
        let file = file.unwrap();
        std::fs::copy(file.path(), folder.0.join(file.file_name())).unwrap();
    }
    folder
}

fn edit(folder: &Folder, name: &str, old: &str, new: &str) {
    let text = std::fs::read_to_string(folder.0.join(name)).unwrap();
    assert!(text.contains(old), "{text}");
    folder.file(name, &text.replace(old, new));
}

fn answer(folder: &Folder, args: &[&str]) -> (i32, Value) {
    json(&output(folder, &[args, &["--format", "json"]].concat()))
}

fn validate(folder: &Folder, problem: &str, plan: &str) -> (i32, Value) {
    answer(folder, &["validate", "domain.pddl", problem, plan])
}

/// Runs `plan`, `solve` or `run`. A plan that comes of it must be valid.
fn attempt(folder: &Folder, command: &str, problem: &str, more: &[&str]) -> (i32, Value) {
    let task = match command {
        "plan" => vec!["domain.pddl", problem],
        _ => vec!["--pddl", "domain.pddl", problem, "--agent-type", "robot", "--bus", "inproc"],
    };
    let (code, result) = answer(folder, &[&[command, "--plan-file", "found"], &task[..], more].concat());
    if code == 0 {
        let (code, judged) = validate(folder, problem, "found");
        assert_eq!(code, 0, "{judged:#}");
    }
    (code, result)
}

#[test]
#[ignore = "long"]
fn steps_that_coincide_are_judged_on_the_state_after_them() {
    let folder = case("false-conflict", "coincide");
    assert_eq!(validate(&folder, "problem.pddl", "valid.plan").1["makespan"], 7.01);
    let folder = case("together", "together");
    let (code, judged) = validate(&folder, "problem.pddl", "together.plan");
    assert_eq!((code, &judged["cost"], &judged["violated"]), (0, &json!(5.0), &json!([])));
    for problem in ["level.pddl", "deadline.pddl"] {
        assert_eq!(validate(&folder, problem, "together.plan").0, 0);
        assert_eq!(attempt(&folder, "plan", problem, &[]).0, 0);
        let (code, result) = attempt(&folder, "solve", problem, &[]);
        assert!(code == 0 || code == 11, "{result:#}");
    }
}

#[test]
#[ignore = "long"]
fn a_deadline_is_exact_and_no_function_is_taken_for_its_clock() {
    let folder = case("together", "exact-deadline");
    folder.file("late", "0.000: (check r1 hall) [5.000]\n0.001: (check r2 cellar) [5.000]");
    let reason = "the constraint (within 5 (and (checked hall) (checked cellar))) is violated at time 5";
    assert_eq!(validate(&folder, "deadline.pddl", "late").1["reason"], reason);
    let folder = case("clock-name-taken", "clock-name");
    assert_eq!(validate(&folder, "problem.pddl", "four.plan").0, 1);
    assert_eq!(attempt(&folder, "plan", "problem.pddl", &[]).0, 10);
}

#[test]
fn a_breach_names_the_step_the_constraint_the_time_and_the_objects() {
    let folder = case("false-conflict", "breach");
    edit(&folder, "problem.pddl", "(door w2-0 w2-1)", "(door w2-0 w1-1)");
    folder.file("plan", "0: (roll r1 w1-0 w1-1) [5]\n2: (roll r2 w2-0 w1-1) [5]");
    let (code, judged) = validate(&folder, "problem.pddl", "plan");
    let reason = judged["reason"].as_str().unwrap();
    assert!(
        code == 1 && reason.starts_with("step 2 (roll r2 w2-0 w1-1): the constraint (always (forall"),
        "{reason}"
    );
    assert!(reason.ends_with("is violated at time 7, with ?a = r1, ?b = r2, ?x = w1-1"), "{reason}");
}

#[test]
#[ignore = "long"]
fn robots_in_separate_wings_do_not_wait_for_each_other() {
    let (code, result) = attempt(&case("serialises-team", "wings"), "run", "problem.pddl", &[]);
    assert!(code == 0 && result["plan"]["makespan"].as_f64().unwrap() < 17.1, "{result:#}");
}

/// Robots unload one after the other at two docks. With `free`, the domain says so itself.
fn docks(robots: usize, free: bool) -> Folder {
    let folder = Folder::new(&format!("docks-{robots}-{free}"));
    let (needs, does) = match free {
        true => (
            "(imply (dock ?b) (free ?b))",
            "(at start (when (dock ?b) (not (free ?b)))) (at start (when (dock ?a) (free ?a)))",
        ),
        false => ("", ""),
    };
    let domain = format!(
        "(define (domain d) (:requirements :adl :durative-actions :constraints) (:types robot place)
          (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (dock ?p - place) (free ?p - place) (unloaded ?r - robot))
          (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration 3)
            :condition (at start (and (at ?r ?a) (lane ?a ?b) {needs}))
            :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b)) {does}))
          (:durative-action unload :parameters (?r - robot ?p - place) :duration (= ?duration 6)
            :condition (and (at start (dock ?p)) (over all (at ?r ?p))) :effect (at end (unloaded ?r))))"
    );
    let each = |text: &str| String::from_iter((0..robots).map(|robot| text.replace('#', &robot.to_string())));
    let rule = "(:constraints (forall (?a ?b - robot ?p - place)
        (always (imply (and (dock ?p) (at ?a ?p) (at ?b ?p)) (= ?a ?b)))))";
    let problem = format!(
        "(define (problem p) (:domain d) (:objects {} - robot hall d1 d2 - place)
          (:init {} (dock d1) (dock d2) (free d1) (free d2) (lane hall d1) (lane d1 hall) (lane hall d2) (lane d2 hall))
          (:goal (and {})) {})",
        each("r# "),
        each("(at r# hall)"),
        each("(unloaded r#)"),
        if free { "" } else { rule }
    );
    folder.file("domain.pddl", &domain);
    folder.file("problem.pddl", &problem);
    folder
}

#[test]
#[ignore = "long"]
fn one_robot_at_a_dock_costs_no_more_than_a_free_predicate() {
    for robots in [10, 40] {
        let [with_rule, with_free] = [false, true].map(|free| {
            let (code, result) =
                attempt(&docks(robots, free), "solve", "problem.pddl", &["--effort", "quick"]);
            assert_eq!(code, 0, "{result:#}");
            result["plan"]["makespan"].as_f64().unwrap()
        });
        assert!(with_rule <= 1.1 * with_free, "{robots} robots: {with_rule} against {with_free}");
    }
}

#[test]
#[ignore = "long"]
fn many_constraints_and_long_sums_are_validated() {
    let folder = case("sum", "sum");
    assert_eq!(
        (validate(&folder, "problem.pddl", "one.plan").0, attempt(&folder, "plan", "problem.pddl", &[]).0),
        (0, 0)
    );
    let each =
        |count: usize, text: &str| String::from_iter((0..count).map(|at| text.replace('#', &at.to_string())));
    let sum = format!("(always (<= (+ {}) 50))", each(2_000, "(draw r#)"));
    for (robots, constraint, last) in
        [(2_000, &*sum, 1), (40_000, "(forall (?r - robot) (at-most-once (on ?r)))", 0)]
    {
        let (objects, init) = (each(robots, "r# "), each(robots, "(= (draw r#) 0)"));
        let problem = format!(
            "(define (problem p) (:domain floor) (:objects {objects} - robot) (:init {init}) (:goal (on r1))
              (:constraints {constraint}))"
        );
        folder.file("large.pddl", &problem);
        for (steps, code) in [(10, 0), (11, last)] {
            folder.file("plan", &each(steps, "(switch-on r#)\n"));
            assert_eq!(validate(&folder, "large.pddl", "plan").0, code);
        }
    }
}

#[test]
#[ignore = "long"]
fn the_choice_of_preferences_keeps_its_best_plan() {
    let folder = case("preferences-time-limit", "choice");
    let (code, result) = attempt(&folder, "plan", "problem.pddl", &["--time-limit", "5"]);
    assert!(code == 0 && result["plan"]["cost"].as_f64().unwrap() < 100.0, "{result:#}");
    let (code, result) = attempt(&folder, "solve", "problem.pddl", &["--time-limit", "10"]);
    assert_eq!((code, &result["plan"]["cost"]), (0, &validate(&folder, "problem.pddl", "found").1["cost"]));
}

#[test]
fn objects_come_and_go_under_a_constraint() {
    let folder = case("added", "added");
    edit(&folder, "problem.pddl", "(:objects r1", "(:objects r1 r3");
    edit(&folder, "problem.pddl", "(in r1 hall)", "(in r1 hall) (in r3 hall)");
    let team = Team::up(&folder, &["--world", "."]);
    team.ok(&["add", "r2", "robot", "(in r2 hall)"]);
    let mission = team.achieve("(in r2 theatre)");
    let reason = mission["reason"].as_str().unwrap_or_default();
    assert!(
        mission["state"] == "blocked" && reason.contains("(not (in ?r theatre)) holds at all times"),
        "{mission:#}"
    );
    team.ok(&["remove", "r3"]);
    assert!(team.refused(&["remove", "theatre"]).contains("the constraint (forall"));
}

#[test]
fn observations_satisfy_and_use_up_constraints() {
    let folder = case("observed", "observed");
    edit(&folder, "problem.pddl", "(:constraints", "(:constraints (at-most-once (in r1 theatre))");
    let team = Team::up(&folder, &["--world", "."]);
    assert_eq!(team.achieve("(in r1 theatre)")["state"], "blocked");
    team.ok(&["observe", "(cleared theatre)"]);
    team.ok(&["observe", "(not (cleared theatre))"]);
    assert_eq!(team.achieve("(in r1 theatre)")["state"], "done");
    team.ok(&["observe", "(not (in r1 theatre))", "(in r1 hall)"]);
    assert_eq!(team.achieve("(in r1 theatre)")["state"], "blocked");
}

#[test]
#[ignore = "long"]
fn the_planner_and_a_team_keep_the_timed_operators_and_derived_and_timed_facts() {
    let folder = case("false-conflict", "operators");
    edit(&folder, "domain.pddl", "(mopped ?x - room))", "(mopped ?x - room) (used ?x - room) (lit ?x - room))
        (:derived (used ?x - room) (exists (?r - robot) (in ?r ?x))) (:constraints (always (forall (?x - room) (imply (mopped ?x) (narrow ?x)))))");
    // Without a constraint, the plan ends at 7.
    for (constraint, latest) in [
        ("(hold-during 0 10 (not (used b)))", 12.0),
        ("(hold-after 9 (in r1 a))", 7.0),
        ("(always-within 3 (in r1 b) (mopped b))", 7.0),
        ("(always (imply (used b) (lit b)))", 22.0),
        ("(sometime-before (mopped b) (lit b))", 22.0),
    ] {
        let (start, doors) =
            if constraint.contains("hold-after") { ("b", "(door b a)") } else { ("a", "(door a b)") };
        let problem = format!(
            "(define (problem p) (:domain ward) (:objects r1 - robot a b - room)
              (:init (in r1 {start}) {doors} (narrow b) (at 20 (lit b))) (:goal (mopped b)) (:constraints {constraint}))"
        );
        folder.file("p.pddl", &problem);
        for command in ["plan", "run"] {
            let (code, result) = attempt(&folder, command, "p.pddl", &[]);
            let makespan = result["plan"]["makespan"].as_f64().unwrap_or_default();
            assert!(code == 0 && makespan < latest + 0.1, "{command} {constraint}: {result:#}");
        }
    }
}

#[test]
#[ignore = "long"]
fn a_preference_in_a_precondition_counts_for_each_step() {
    let folder = case("preferences-time-limit", "in-action");
    edit(
        &folder,
        "domain.pddl",
        ":precondition (in ?r ?a)",
        ":precondition (and (in ?r ?a) (preference tidy (seen ?a)))",
    );
    edit(&folder, "problem.pddl", "(forall (?p - room) (preference each (seen ?p)))", "");
    edit(&folder, "problem.pddl", "each", "tidy");
    folder.file("plan", "(go r1 p1 p4)\n(go r1 p4 p3)\n(look r1 p3)");
    let judged = validate(&folder, "problem.pddl", "plan").1;
    assert_eq!((&judged["cost"], &judged["violated"]), (&json!(15.0), &json!(["tidy", "tidy"])));
    assert_eq!(attempt(&folder, "plan", "problem.pddl", &[]).1["plan"]["cost"], 4.0);
    let (code, result) = attempt(&folder, "solve", "problem.pddl", &[]);
    assert_eq!((code, &result["plan"]["cost"]), (0, &validate(&folder, "problem.pddl", "found").1["cost"]));
}

#[test]
fn what_a_temporal_constraint_has_used_up_is_a_proof_beside_constraints_that_give_none() {
    let folder = case("false-conflict", "used-up");
    edit(&folder, "problem.pddl", "(door w1-0 w1-1)", "(door w1-0 w1-1) (door w1-1 w1-0)");
    edit(&folder, "problem.pddl", "(:goal (and", "(:goal (and (in r1 w1-0)");
    edit(&folder, "problem.pddl", "(:constraints", "(:constraints (at-most-once (in r1 w1-0))");
    edit(&folder, "problem.pddl", "(mopped w1-1)", "(mopped w1-0)");
    assert_eq!(attempt(&folder, "solve", "problem.pddl", &[]).0, 0);
    let team = Team::up(&folder, &["--world", "."]);
    assert_eq!(team.achieve("(in r1 w1-1)")["state"], "done");
    let mission = team.achieve("(in r1 w1-0)");
    assert_eq!(mission["state"], "blocked", "{mission:#}");
}

#[test]
fn a_team_plans_for_the_preferences_that_there_was_no_time_to_try() {
    let folder = case("preferences-time-limit", "untried");
    let args = ["solve", "--pddl", "domain.pddl", "problem.pddl", "--agent-type", "robot", "--bus", "inproc"];
    let done = output(&folder, &[&args[..], &["--time-limit", "0.001"]].concat());
    let told = String::from_utf8_lossy(&done.stderr);
    assert!(told.contains("try to satisfy those preferences too") && !told.contains("left out"), "{told}");
}

//! Constraints and preferences of PDDL 3, for a team, the planner and the validator.

use serde_json::{Value, json};

use crate::tools::{Folder, json, output};

const DOMAIN: &str = "(define (domain rounds) (:requirements :typing :action-costs :constraints :preferences) (:types robot room)
  (:predicates (in ?r - robot ?x - room) (door ?a ?b - room) (checked ?x - room)) (:functions (total-cost))
  (:action enter :parameters (?r - robot ?a ?b - room) :precondition (and (in ?r ?a) (door ?a ?b))
    :effect (and (not (in ?r ?a)) (in ?r ?b) (increase (total-cost) 1)))
  (:action check :parameters (?r - robot ?x - room) :precondition (in ?r ?x) :effect (and (checked ?x) (increase (total-cost) 1))))";
const TIMED: &str = "(define (domain rounds) (:requirements :typing :durative-actions :constraints) (:types robot room)
  (:predicates (in ?r - robot ?x - room) (door ?a ?b - room) (checked ?x - room)) (:functions (total-cost))
  (:durative-action enter :parameters (?r - robot ?a ?b - room) :duration (= ?duration 10)
    :condition (at start (and (in ?r ?a) (door ?a ?b))) :effect (and (at start (not (in ?r ?a))) (at end (in ?r ?b))))
  (:durative-action check :parameters (?r - robot ?x - room) :duration (= ?duration 2)
    :condition (over all (in ?r ?x)) :effect (at end (checked ?x))))";

fn task(name: &str, domain: &str, rest: &str) -> Folder {
    let folder = Folder::new(name);
    folder.file("d.pddl", domain);
    let problem = format!(
        "(define (problem night) (:domain rounds) (:objects r1 r2 - robot lobby theatre hall annex store cellar - room)
          (:init (in r1 lobby) (in r2 lobby) (door lobby theatre) (door theatre store) (door lobby hall) (door hall lobby)
            (door hall annex) (door annex store) (door lobby cellar) (= (total-cost) 0)) {rest})"
    );
    folder.file("p.pddl", &problem);
    folder
}

fn validate(folder: &Folder, plan: &str) -> (i32, Value) {
    json(&output(folder, &["validate", "d.pddl", "p.pddl", plan, "--format", "json"]))
}

/// Runs the team, and validates what it did.
fn run(folder: &Folder) -> (Value, String) {
    let done = output(
        folder,
        &[
            "run",
            "--pddl",
            "d.pddl",
            "p.pddl",
            "--agent-type",
            "auto",
            "--plan-file",
            "team",
            "--format",
            "json",
        ],
    );
    let (code, result) = json(&done);
    assert_eq!((code, validate(folder, "team").0), (0, 0), "{result:#}");
    (result, String::from_utf8_lossy(&done.stderr).into_owned())
}

#[test]
#[ignore = "long"]
fn a_team_keeps_out_of_a_room_with_and_without_durations() {
    for domain in [DOMAIN, TIMED] {
        let rest = "(:goal (and (checked store) (checked cellar)))
            (:constraints (and (always (and (not (in r1 theatre)) (not (in r2 theatre)))) (within 40 (checked store))))";
        let (result, told) = run(&task("keep-out", domain, rest));
        assert!(
            result["plan"]["length"] == 6 && !result["plan"].to_string().contains("theatre"),
            "{result:#}"
        );
        assert!(told.contains("constraint: (checked store) holds by time 40"), "{told}");
    }
}

#[test]
fn the_validator_judges_each_kind_of_constraint() {
    let plan = "(enter r1 lobby hall) (check r1 hall) (enter r1 hall lobby) (enter r1 lobby cellar) (check r1 cellar)";
    for (kept, broken) in [
        ("(always (not (in r2 hall)))", "(always (not (exists (?r - robot) (in ?r hall))))"),
        ("(sometime (in r1 hall))", "(sometime (in r1 annex))"),
        ("(at end (in r1 cellar))", "(at end (in r1 hall))"),
        ("(within 2 (checked hall))", "(within 1 (checked hall))"),
        ("(at-most-once (in r1 hall))", "(forall (?r - robot) (at-most-once (in ?r lobby)))"),
        (
            "(sometime-before (checked cellar) (checked hall))",
            "(sometime-before (checked hall) (checked cellar))",
        ),
        ("(sometime-after (in r1 hall) (in r1 lobby))", "(sometime-after (in r1 cellar) (in r1 lobby))"),
    ] {
        for (constraint, code) in [(kept, 0), (broken, 1)] {
            let folder =
                task("kinds", DOMAIN, &format!("(:goal (checked cellar)) (:constraints {constraint})"));
            folder.file("plan", &plan.replace(") ", ")\n"));
            assert_eq!(validate(&folder, "plan").0, code, "{constraint}");
        }
    }
}

#[test]
fn a_preferred_goal_is_reached_if_it_pays() {
    let rest =
        "(:goal (and (checked cellar) (preference near (checked hall)) (preference far (checked store))))
        (:metric minimize (+ (total-cost) (* 5 (is-violated near)) (* 1 (is-violated far))))";
    let folder = task("preferences", DOMAIN, rest);
    let (_, told) = run(&folder);
    assert!(told.contains("preference near, kept") && told.contains("preference far, left out"), "{told}");
    let planned =
        json(&output(&folder, &["plan", "d.pddl", "p.pddl", "--plan-file", "plan", "--format", "json"])).1;
    assert_eq!(planned["plan"]["cost"], 5.0, "{planned:#}");
    for plan in ["team", "plan"] {
        let judged = validate(&folder, plan).1;
        assert_eq!((&judged["cost"], &judged["violated"]), (&json!(5.0), &json!(["far"])), "{judged:#}");
    }
}

#[test]
#[ignore = "long"]
fn a_preference_that_a_fault_rules_out_is_given_up_and_stays_one_in_the_export() {
    let preferences = [
        "(:goal (and (checked cellar) (preference soft (in r1 hall))))",
        "(:goal (checked cellar)) (:constraints (preference soft (always (not (in r2 cellar)))))",
    ];
    for preference in preferences {
        let metric = "(:metric minimize (+ (total-cost) (* 50 (is-violated soft))))";
        let folder = task("given-up", DOMAIN, &format!("{preference} {metric}"));
        let run = [
            "run",
            "--pddl",
            "d.pddl",
            "p.pddl",
            "--agent-type",
            "robot",
            "--bus",
            "inproc",
            "--format",
            "json",
        ];
        let (code, result) = json(&output(
            &folder,
            &[&run[..], &["--fault", "kill r1 at time 0", "--plan-file", "team"]].concat(),
        ));
        assert!(
            code == 0 && result["understood"]["assumptions"].to_string().contains("given up: soft"),
            "{result:#}"
        );
        assert!(output(&folder, &["export", "--to", "mapddl", "--out", "x"]).status.success());
        for task in [["d.pddl", "p.pddl"], ["x/domain.pddl", "x/problem.pddl"]] {
            let (code, judged) =
                json(&output(&folder, &["validate", task[0], task[1], "team", "--format", "json"]));
            assert_eq!((code, &judged["violated"]), (0, &json!(["soft"])), "{judged:#}");
        }
    }
}

#[test]
fn the_rest_of_pddl_3_is_refused_with_a_reason() {
    for (rest, why) in [
        ("(:constraints (always (sometime (checked hall))))", "cannot be nested"),
        ("(:constraints (always (chekced hall)))", "did you mean `checked`"),
        (
            "(:constraints (preference a (sometime (checked hall)))) (:metric minimize (is-violated b))",
            "no preference has that name",
        ),
        (
            "(:constraints (preference a (sometime (checked hall)))) (:metric minimize (* (total-cost) (is-violated a)))",
            "not linear",
        ),
        (
            "(:constraints (preference a (sometime (checked hall)))) (:metric maximize (is-violated a))",
            "rewards",
        ),
    ] {
        let folder = task("refused", DOMAIN, &format!("(:goal (checked cellar)) {rest}"));
        let done = output(&folder, &["plan", "d.pddl", "p.pddl"]);
        let told = String::from_utf8_lossy(&done.stderr);
        assert!(done.status.code() == Some(20) && told.contains(why), "{rest}: {told}");
    }
}

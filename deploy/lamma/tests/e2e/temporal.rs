//! `lamma plan` and `lamma validate` on the temporal tasks in `tests/cases/teams`.

use serde_json::Value;

use crate::timed_teams::{alone, team};
use crate::tools::{Folder, json, output};

fn file(case: &str, name: &str) -> String {
    format!("{}/tests/cases/teams/{case}/{name}", env!("CARGO_MANIFEST_DIR"))
}

fn answer(folder: &Folder, command: &str, case: &str, more: &[&str]) -> (i32, Value) {
    let (domain, problem) = (file(case, "domain.pddl"), file(case, "problem.pddl"));
    json(&output(folder, &[&[command, &domain, &problem, "--format", "json"], more].concat()))
}

#[test]
fn plans_are_valid_and_have_the_shortest_makespan() {
    let folder = Folder::new("temporal-plans");
    let plan = folder.file("found.plan", "");
    for (case, makespan) in [
        ("continuous-drain", 8.0),
        ("duration-range", 30.001),
        ("durative-not-spread", 20.001),
        ("run-missing-distance", 17.001),
        ("run-needs-overlap", 8.0),
        ("timed-literals", 10.0),
    ] {
        let (code, found) = answer(&folder, "plan", case, &["--time-limit", "60", "--plan-file", &plan]);
        assert_eq!((code, found["plan"]["makespan"].as_f64()), (0, Some(makespan)), "{case}: {found}");
        let (code, verdict) = answer(&folder, "validate", case, &[&plan]);
        assert_eq!((code, verdict["makespan"].as_f64()), (0, Some(makespan)), "{case}: {verdict}");
    }
}

#[test]
fn an_action_that_breaks_its_own_invariant_is_in_no_plan() {
    let (folder, case) = (Folder::new("temporal-invariant"), "run-breaks-over-all");
    assert_eq!(answer(&folder, "plan", case, &["--time-limit", "60"]).0, 10);
    let (code, verdict) = answer(&folder, "validate", case, &[&file(case, "untimed.plan")]);
    assert_eq!(code, 1);
    assert!(verdict["reason"].to_string().contains("(clamped q) does not hold"), "{verdict}");
}

#[test]
fn close_steps_need_a_smaller_tolerance() {
    let (folder, case) = (Folder::new("temporal-tolerance"), "validate-fine-spacing");
    let plan = file(case, "fine.plan");
    let (code, verdict) = answer(&folder, "validate", case, &[&plan]);
    let reason = verdict["reason"].to_string();
    assert!(code == 1 && reason.contains("too close") && reason.contains("--tolerance"), "{verdict}");
    assert_eq!(answer(&folder, "validate", case, &[&plan, "--tolerance", "0.0001"]).0, 0);
}

#[test]
fn a_step_may_end_exactly_at_its_bound_or_take_no_time() {
    let folder = Folder::new("temporal-bounds");
    folder.file(
        "problem.pddl",
        "(define (problem p) (:domain d) (:objects r - robot) (:init (= (x) 0)) (:goal (done)))",
    );
    for (duration, invariant, rate, planned) in [
        ("5", "(< (x) 10)", 2, "[5.000]"),
        ("5", "(not (<= (x) 0))", 2, "[5.000]"),
        ("(/ 10 3)", "(<= (x) 10)", 3, "[3.333]"),
        ("(x)", "(<= (x) 10)", 3, "[0.000]"),
    ] {
        let domain = format!(
            "(define (domain d) (:types robot) (:predicates (done)) (:functions (x))
              (:durative-action charge :parameters (?r - robot) :duration (= ?duration {duration})
                :condition (over all {invariant}) :effect (and (increase (x) (* #t {rate})) (at end (done)))))"
        );
        folder.file("domain.pddl", &domain);
        let (code, said) = alone(&folder, "plan", &[]);
        assert!(code == 0 && said.contains(planned), "{invariant}: {said}");
        // A team's arbiter wants an invariant to hold as soon as the step has begun.
        if invariant.starts_with("(not") {
            continue;
        }
        let (code, result) = team(&folder, "run", &["--agent-type", "robot", "--bus", "inproc"]);
        assert_eq!(code, 0, "{invariant}: {result}");
    }
}

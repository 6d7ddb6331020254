//! Worlds as data: robots bid and plan in their own processes, at any team size.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::timed_teams::{case, entries, team};
use crate::tools::{Folder, json, output, run_args};

/// A folder with a shipped world in `w`.
pub fn shipped(test: &str, example: &str, robots: usize, goals: usize) -> Folder {
    let folder = Folder::new(&format!("{test}-{example}-{robots}"));
    let sizes = [format!("--robots={robots}"), format!("--goals={goals}")];
    let made = output(&folder, &["new", "--world", "w", "--example", example, &sizes[0], &sizes[1]]);
    assert!(made.status.success(), "{made:?}");
    folder
}

/// A command on that world.
pub fn in_world(folder: &Folder, command: &str, more: &[&str]) -> (i32, Value) {
    json(&output(folder, &[&[command, "--world", "w", "--format", "json"], more].concat()))
}

fn texts<'a>(values: impl IntoIterator<Item = &'a Value>, key: &str) -> BTreeSet<&'a str> {
    values.into_iter().map(|value| value[key].as_str().unwrap()).collect()
}

fn actions(result: &Value) -> &[Value] {
    result["plan"]["actions"].as_array().unwrap()
}

#[test]
#[ignore = "long"]
fn robots_plan_in_every_shipped_world_and_the_plan_is_valid() {
    for example in ["warehouse", "hospital", "assembly"] {
        let folder = shipped("valid", example, 20, 24);
        let (code, result) = in_world(&folder, "run", &["--plan-file", "plan"]);
        assert_eq!((code, &result["plan"]["origin"]), (0, &"robots".into()), "{example}: {result}");
        let planned = entries(&folder, &result, "planned");
        let (planners, actors) = (texts(&planned, "by"), texts(actions(&result), "robot"));
        assert!(actors.len() >= 8 && actors.is_subset(&planners), "{example}: {actors:?}, {planners:?}");
        let domain = output(&folder, &["show", "--world", "w", "--domain"]).stdout;
        folder.file("union.pddl", &String::from_utf8(domain).unwrap());
        let verdict = output(&folder, &["validate", "union.pddl", "w/problem.pddl", "plan"]);
        assert!(verdict.status.success(), "{example}: {verdict:?}");
    }
}

#[test]
#[ignore = "long"]
fn the_plan_does_not_depend_on_who_answers_first() {
    let folder = shipped("same-plan", "warehouse", 12, 24);
    let ways: [&[&str]; 4] = [&[], &["--bus", "inproc"], &["--workers", "2"], &["--fault", "delay 5ms"]];
    let plans = ways.map(|more| in_world(&folder, "solve", more).1["plan"].clone());
    assert!(
        plans[0]["length"].as_u64() > Some(48) && plans.iter().all(|plan| *plan == plans[0]),
        "{plans:?}"
    );
}

#[test]
#[ignore = "long"]
fn ordinary_pddl_is_a_team_with_an_agent_type_and_gets_a_hint_without() {
    let folder = case("plain-pddl-is-solo", "agent-type");
    let (code, result) = team(&folder, "run", &["--agent-type", "auto"]);
    assert_eq!((code, result["plan"]["makespan"].as_f64()), (0, Some(1.0)), "{result}");
    let (code, result) = team(&folder, "fault", &["--agent-type", "auto"]);
    assert!(code == 0 && result["runs"] == 2 && result["verdicts"]["recovered"] == 2, "{result}");
    let alone = output(&folder, &["run", "--pddl", "domain.pddl", "problem.pddl"]);
    assert!(String::from_utf8_lossy(&alone.stderr).contains("--agent-type"), "{alone:?}");
}

#[test]
#[ignore = "long"]
fn show_names_the_goals_that_nobody_can_reach() {
    let folder = shipped("show", "warehouse", 4, 4);
    let (code, world) = in_world(&folder, "show", &["--goal", "(and (tote-at tote1 bay2) (strong r2))"]);
    assert_eq!((code, &world["unreachable"]), (0, &serde_json::json!(["(strong r2)"])), "{world}");
    assert_eq!(in_world(&folder, "run", &["--goal", "(strong r2)"]).0, 10);
    let (code, result) = in_world(&folder, "run", &["--goal", "(tote-at tote1 bey2)"]);
    assert!(code == 20 && result["reason"].as_str().unwrap().contains("bay2"), "{result}");
}

#[test]
fn domains_that_disagree_are_both_pointed_at() {
    let folder = shipped("disagree", "warehouse", 4, 4);
    let own = "(define (domain warehouse) (:types robot) (:predicates (tote-at ?r - robot))
        (:action beep :parameters (?r - robot) :effect (tote-at ?r)))";
    folder.file("w/robots/r1.pddl", own);
    let (code, result) = in_world(&folder, "run", &[]);
    let reason = result["reason"].as_str().unwrap();
    assert!(code == 20 && reason.contains("r1.pddl:1:") && reason.contains("domain.pddl:9:"), "{reason}");
}

#[test]
#[ignore = "long"]
fn the_explanation_follows_the_final_plan() {
    let folder = Folder::new("explanation");
    let task = "Put the tomato in the fridge, then switch off the light, then put the apple in the sink";
    for more in [&[][..], &["--no-improve"]] {
        let (code, result) = json(&output(&folder, &run_args(task, "robot1,robot2,robot24", more)));
        assert!(code == 0 && (more.is_empty() || result["plan"]["origin"] == "robots"), "{result}");
        let (awards, plans) = (entries(&folder, &result, "awarded"), entries(&folder, &result, "plan"));
        for subtask in result["understood"]["subtasks"].as_array().unwrap() {
            let serves =
                |step: &&Value| step["subtasks"].as_array().is_some_and(|ids| ids.contains(&subtask["id"]));
            let acting = texts(plans[0]["steps"].as_array().unwrap().iter().filter(serves), "robot");
            assert!(!acting.is_empty());
            assert_eq!(
                texts(awards.iter().filter(|award| award["subtask"] == subtask["id"]), "winner"),
                acting
            );
            let works = |award: &&Value| {
                award["subtask"] == subtask["id"]
                    && award["why"] != "it restores what was changed during the work"
            };
            let working = texts(awards.iter().filter(works), "winner");
            assert_eq!(subtask["robots"], serde_json::json!(working), "{result}");
        }
    }
}

#[test]
#[ignore = "long"]
fn nothing_is_moved_for_nothing_and_a_prohibition_is_planned_around() {
    let folder = Folder::new("needless");
    let task = "robot2, slice the tomato and put it in the fridge";
    let (code, result) = json(&output(&folder, &run_args(task, "robot1,robot2", &[])));
    assert!(code == 0 && !result["plan"]["actions"].to_string().contains("Bowl"), "{result}");
    let (code, result) =
        json(&output(&folder, &run_args("Heat the potato, do not use the stove", "robot23,robot13", &[])));
    assert!(code == 0 && !result["plan"]["actions"].to_string().contains("StoveKnob"), "{result}");
}

#[test]
#[ignore = "long"]
fn scale_measures_the_real_coordinator_on_a_world() {
    let folder = shipped("scale", "warehouse", 6, 12);
    let (code, result) = in_world(&folder, "scale", &["--agents", "2,6", "--repeats", "2"]);
    let makespan = |level: usize| result["levels"][level]["makespan"]["mean"].as_f64().unwrap();
    assert!(code == 0 && makespan(0) > 2.0 * makespan(1), "{result}");
    assert!(result["levels"][1]["messages"]["mean"].as_f64() > Some(0.0), "{result}");
    let (code, result) = in_world(&folder, "scale", &["--agents", "7"]);
    assert!(code == 20 && result["reason"].as_str().unwrap().contains("6 robots"), "{result}");
    let (code, result) =
        json(&output(&folder, &["scale", "--example=assembly", "--agents=4", "--format=json"]));
    assert_eq!((code, &result["levels"][0]["succeeded"]), (0, &3.into()), "{result}");
}

//! Planning needs at most half of a thread's stack, also in an unoptimised build.

use std::process::Stdio;

use serde_json::Value;

use crate::team::Team;
use crate::tools::{Folder, HANG, finish, json, lamma, output};

/// The command's threads have Rust's default of 2 MiB, which this variable replaces in all processes of a team.
const HALF_THE_STACK: (&str, &str) = ("RUST_MIN_STACK", "1048576");

fn with_half_the_stack(folder: &Folder, args: &[&str]) -> (i32, Value) {
    let mut command = lamma(folder, &[args, &["--format", "json"]].concat());
    command.envs([HALF_THE_STACK]).stdout(Stdio::piped()).stderr(Stdio::piped());
    json(&finish(command.spawn().unwrap(), HANG))
}

/// Each layer of the auction is at work: to explain a refusal, a second auction runs within the first, and it has hidden
/// state and a constraint.
#[test]
fn an_auction_within_an_auction_fits() {
    let folder = Folder::new("stack-nested");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file(
        "w/domain.pddl",
        "(define (domain vault) (:requirements :typing :constraints) (:types robot place)
           (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (lit ?p - place) (forced ?p - place)
             (emptied ?p - place))
           (:action go :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b) (lit ?a))
             :effect (and (not (at ?r ?a)) (at ?r ?b)))
           (:action force :parameters (?r - robot ?p - place) :precondition (at ?r ?p) :effect (forced ?p))
           (:action empty :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (forced ?p))
             :effect (emptied ?p)))",
    );
    folder.file(
        "w/problem.pddl",
        "(define (problem p) (:domain vault) (:objects r1 r2 - robot a b c d - place)
           (:init (at r1 a) (at r2 a) (lane a b) (lane b c) (lane a d) (lit a) (lit b))
           (:goal (emptied c)) (:constraints (at-most-once (at r1 b))))",
    );
    folder.file(
        "w/world.toml",
        r#"agent_types = ["robot"]
           [on_request]
           "(force * ?p)" = ["(forced ?p)"]
           [hidden.lit]
           assume = true
           seen_when = "(at ?r ?p)""#,
    );
    let (code, result) = with_half_the_stack(&folder, &["solve", "--world", "w"]);
    let reason = result["reason"].as_str().unwrap_or_default();
    assert!(code == 10 && reason.contains("without a step such as force"), "{result}");
}

#[test]
fn a_standing_teams_search_under_a_rule_fits() {
    let folder = Folder::new("stack-rule");
    assert!(output(&folder, &["new", "--world", "warehouse"]).status.success());
    let team = Team::at(&folder, "run");
    let (code, up) = with_half_the_stack(&folder, &["up", "--world", "warehouse", "--run-dir", "run"]);
    assert_eq!(code, 0, "{up}");
    team.ok(&["rule", "add", "nobody enter bay 6"]);
    assert_eq!(team.achieve("(tote-at tote2 bay6)")["state"], "blocked");
    assert_eq!(team.achieve("(tote-at tote2 bay3)")["state"], "done");
}

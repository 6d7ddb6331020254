//! Every step of a sequence is kept, in the order given. The sentences are model-written.

use serde_json::{Value, json};

use crate::household_plans::Solved;
use crate::team::Team;
use crate::tools::{Folder, json, output};
use crate::worlds::in_world;

#[test]
#[ignore = "long"]
fn an_object_goes_to_each_place_and_through_each_state() {
    for (instruction, steps) in [
        (
            "Take the mug to the microwave, then to the fridge",
            &["PutObject Mug_1 Microwave_1", "PutObject Mug_1 Fridge_1"][..],
        ),
        (
            "Take the cup to the sink, then to the fridge, then back to the sink",
            &["PutObject Cup_1 Sink", "PutObject Cup_1 Fridge_1", "PutObject Cup_1 Sink"],
        ),
        ("Heat the potato and put it on a plate", &["SwitchOn", "PutObject Potato_1 Plate_1"]),
        (
            "Put the bread in the fridge, then throw it away",
            &["PutObject Bread_1 Fridge_1", "PutObject Bread_1 Garbage"],
        ),
        ("Heat some water in the pot", &["PutObject Pot_1 Sink", "PutObject Pot_1 StoveBurner"]),
        ("Open and close the fridge", &["OpenObject Fridge_1", "CloseObject Fridge_1"]),
        ("Turn the toaster on and off again", &["SwitchOn Toaster_1", "SwitchOff Toaster_1"]),
        (
            "Chill the apple, then warm it up",
            &["PutObject Apple_1 Fridge_1", "PickupObject Apple_1 Fridge_1"],
        ),
        ("Open a drawer, look inside and close it again", &["OpenObject Drawer_1", "CloseObject Drawer_1"]),
        ("Slice the potato and fry it", &["SliceObject Potato_1", "PutObject Potato_1 Pan_1"]),
        (
            "Slice the tomato and put it in the fridge",
            &["SliceObject Tomato_1", "PutObject Tomato_1 Fridge_1"],
        ),
    ] {
        Solved::in_kitchen(instruction).has(steps);
    }
}

#[test]
fn a_hint_that_changes_nothing_is_asked_about() {
    let solved = Solved::in_kitchen("Clean up the kitchen");
    assert!(solved.code == 12 && solved.reason().contains("already the case"), "{}", solved.result);
    let solved = Solved::in_kitchen("Close the fridge");
    assert_eq!((solved.code, solved.steps.len()), (0, 0));
}

#[test]
#[ignore = "long"]
fn a_later_step_that_nobody_has_the_skill_for_is_refused() {
    for (instruction, team, skill) in [
        ("Fill the cup with water, then pour it out", "robot24,robot25", "EmptyObject"),
        ("Switch the light off, then switch it on again", "robot23", "SwitchOff"),
    ] {
        let solved = Solved::new("FloorPlan6", team, instruction);
        assert!(solved.code == 10 && solved.reason().contains(skill), "{}", solved.result);
    }
}

/// A cart in the store. The theatre lies on the way to the washer.
fn clinic(test: &str) -> Folder {
    let folder = Folder::new(test);
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/world.toml", "agent_types = ['tug']");
    folder.file(
        "w/domain.pddl",
        "(define (domain clinic) (:requirements :typing) (:types tug cart place)
          (:predicates (tug-at ?r - tug ?p - place) (cart-at ?c - cart ?p - place) (tows ?r - tug ?c - cart)
            (unhitched ?r - tug) (lane ?a ?b - place) (washer ?p - place) (sterile ?c - cart))
          (:action drive :parameters (?r - tug ?a ?b - place) :precondition (and (tug-at ?r ?a) (lane ?a ?b))
            :effect (and (not (tug-at ?r ?a)) (tug-at ?r ?b)))
          (:action hitch :parameters (?r - tug ?c - cart ?p - place)
            :precondition (and (tug-at ?r ?p) (cart-at ?c ?p) (unhitched ?r))
            :effect (and (not (cart-at ?c ?p)) (not (unhitched ?r)) (tows ?r ?c)))
          (:action unhitch :parameters (?r - tug ?c - cart ?p - place) :precondition (and (tug-at ?r ?p) (tows ?r ?c))
            :effect (and (not (tows ?r ?c)) (cart-at ?c ?p) (unhitched ?r)))
          (:action sterilise :parameters (?r - tug ?c - cart ?p - place)
            :precondition (and (tug-at ?r ?p) (washer ?p) (tows ?r ?c)) :effect (sterile ?c)))",
    );
    folder.file(
        "w/problem.pddl",
        "(define (problem floor) (:domain clinic) (:objects tug1 - tug cart1 cart2 - cart store theatre washroom - place)
          (:init (tug-at tug1 store) (unhitched tug1) (cart-at cart1 store) (cart-at cart2 store) (washer washroom)
            (lane store theatre) (lane theatre store) (lane theatre washroom) (lane washroom theatre)))",
    );
    folder
}

#[test]
fn commands_about_one_object_are_ordered_in_any_world() {
    let folder = clinic("one-object");
    for (instruction, after) in [
        ("Sterilise cart1 and bring it to the theatre", json!(["s1"])),
        ("Sterilise cart1. Bring cart1 to the theatre.", json!(["s1"])),
        ("Sterilise cart1 and bring cart2 to the theatre", json!([])),
        ("Sterilise cart1 and bring it to the theatre, in any order", json!([])),
        ("cart1 must be in the theatre and cart1 must be sterile", json!([])),
    ] {
        let (code, result) = in_world(&folder, "solve", &[instruction, "--bus=inproc", "--no-improve"]);
        assert_eq!(
            (code, &result["understood"]["subtasks"][1]["after"]),
            (0, &after),
            "{instruction}: {result:#}"
        );
    }
}

#[test]
fn a_standing_team_delivers_a_cart_only_when_it_is_sterile() {
    let folder = clinic("sterile");
    let team = Team::up(&folder, &["--world", "w"]);
    let mission = team.ok(&["submit", "Sterilise cart1 and bring it to the theatre", "--wait"]);
    assert!(mission["read_back"].as_str().unwrap().contains("Then"), "{mission}");
    drop(team);
    let log = std::fs::read_to_string(folder.0.join("run/record.jsonl")).unwrap();
    let entries = log.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let steps = Vec::from_iter(entries.filter(|entry| entry["kind"] == "applied"));
    let treated = steps.iter().position(|step| step["action"] == "sterilise").unwrap();
    let is_delivery = |step: &Value| step["action"] == "unhitch" && step["args"][1] == "theatre";
    assert!(
        !steps[..treated].iter().any(is_delivery) && steps[treated..].iter().any(is_delivery),
        "{steps:?}"
    );
}

#[test]
fn a_goal_without_an_order_is_read_back_without_one() {
    let folder = clinic("unordered");
    let goal = "(and (sterile cart1) (cart-at cart1 theatre))";
    let solve = |task: &[&str]| {
        let args = ["solve", "--world=w", "--bus=inproc", "--no-improve", "--format=json"];
        json(&output(&folder, &[&args[..], task].concat())).1["understood"].take()
    };
    let given = solve(&["--goal", goal]);
    let read_back = given["read_back"].as_str().unwrap();
    assert!(read_back.contains("Meanwhile"), "{read_back}");
    assert_eq!(solve(&[read_back])["subtasks"][1]["after"], json!([]));
}

//! Descriptions are resolved against the room. The sentences are model-written.

use serde_json::json;

use crate::household_plans::Solved;
use crate::tools::{Folder, json, output};

fn solve(scene: &str, instruction: &str) -> Solved {
    Solved::with_options(scene, "robot1", instruction, &["--no-improve"])
}

/// The items that are picked up, sorted.
fn taken(solved: &Solved) -> Vec<&str> {
    let steps = solved.has(&[]).steps.iter();
    let mut items =
        Vec::from_iter(steps.filter_map(|step| step.strip_prefix("PickupObject ")?.split(' ').next()));
    items.sort_unstable();
    items.dedup();
    items
}

#[test]
fn the_dishes_in_the_sink_are_those_that_lie_there() {
    let solved = solve("FloorPlan8", "Take the dishes out of the sink and put them away in the cupboards");
    assert_eq!(taken(&solved), ["Knife_1", "Mug_1", "Plate_1"]);
}

#[test]
#[ignore = "long"]
fn a_description_selects_what_is_there_or_is_asked_about() {
    for (scene, instruction, items) in [
        ("FloorPlan15", "Put the fruit on the dining table in the fridge", &["Apple_1"][..]),
        ("FloorPlan15", "Put the knife that's in the sink into a drawer", &["ButterKnife_1"]),
        (
            "FloorPlan209",
            "Take everything off the coffee table and put it on the sofa",
            &["Book_1", "KeyChain_1", "RemoteControl_1"],
        ),
        (
            "FloorPlan203",
            "Take the plate off the coffee table and put the newspaper there",
            &["Newspaper_1", "Plate_1"],
        ),
    ] {
        assert_eq!(taken(&solve(scene, instruction)), items, "{instruction}");
    }
    solve("FloorPlan15", "Take the apple out of the fridge and slice it")
        .asks("the apple is at DiningTable_1");
    solve("FloorPlan8", "Take the vegetables out of the fridge and slice them")
        .asks("nothing in the room fits");
}

#[test]
#[ignore = "long"]
fn a_chat_models_answer_is_held_to_the_room() {
    let chat =
        |scene, instruction, goals| Solved::by_chat_model(scene, instruction, goals, &["--no-improve"]);
    let vase = chat("FloorPlan209", "Put the vase from the dresser on the sofa", json!(["Vase at Sofa"]));
    assert_eq!(taken(&vase), ["Vase_4"]);
    // The built-in model does not resolve a description with an unknown adjective, and guesses other dishes.
    let instruction = "Take the wet dishes out of the sink and put them away in the cupboards";
    assert_eq!(
        taken(&chat("FloorPlan8", instruction, json!(["Mug at Cabinet", "Plate at Cabinet"]))),
        ["Mug_1", "Plate_1"]
    );
    assert_eq!(chat("FloorPlan8", instruction, json!(["Cup at Cabinet"])).code, 12);
}

#[test]
fn a_named_place_is_allowed_with_a_note() {
    let folder = Folder::new("placement");
    let run = [
        "run",
        "Put the watch on the sofa",
        "--scene=FloorPlan203",
        "--team=robot1",
        "--bus=inproc",
        "--format=json",
    ];
    let (code, result) = json(&output(&folder, &run));
    assert_eq!(code, 0, "{result}");
    assert!(result["understood"]["assumptions"].to_string().contains("placement table"), "{result}");
    let export = output(&folder, &["export", "--to=ai2thor"]);
    assert!(
        !export.status.success() && String::from_utf8_lossy(&export.stderr).contains("placement table"),
        "{export:?}"
    );
}

#[test]
#[ignore = "long"]
fn a_benchmark_keeps_the_placement_table() {
    let folder = Folder::new("strict-placement");
    let task = json!({"id": "watch", "suite": "s", "category": "c", "scene": "FloorPlan203", "team": ["robot1"],
        "instruction": "Put the watch on the sofa", "goal": [{"object": "Sofa", "contains": ["Watch"]}]});
    let out = output(
        &folder,
        &["bench", "--tasks", &folder.file("tasks.jsonl", &task.to_string()), "--bus=inproc"],
    );
    let printed = String::from_utf8_lossy(&[out.stdout, out.stderr].concat()).to_lowercase();
    assert!(printed.contains("does not take a watch"), "{printed}");
}

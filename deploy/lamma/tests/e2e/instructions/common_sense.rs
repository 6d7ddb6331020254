//! Common sense holds for the answer of every reader. The sentences are model-written.

use serde_json::json;

use crate::household_plans::Solved;
use crate::tools::Folder;

const QUICK: &[&str] = &["--no-improve"];

#[test]
fn a_situation_of_the_users_lexicon_succeeds_if_it_holds_already() {
    let situation = "[[situation]]\nname = \"cinema\"\nwhen = [\"matinee\"]\n\
                     goal = [{ each = [\"Blinds\"], is = { isOpen = false } }]\n";
    let folder = Folder::new("situation");
    let lexicon = folder.file("words.toml", situation);
    let solved =
        Solved::with_options("FloorPlan303", "robot1", "Time for a matinee", &["--lexicon", &lexicon]);
    assert!(solved.has(&[]).steps.is_empty(), "{:?}", solved.steps);
}

#[test]
#[ignore = "long"]
fn the_cookware_that_a_chat_model_names_is_used() {
    for (instruction, cookware) in [("Fry the potato", "Pan"), ("Cook the potato", "Pot")] {
        let goals = json!([{"goal": "Potato cooked", "using": cookware}]);
        let solved = Solved::by_chat_model("FloorPlan27", instruction, goals, QUICK);
        solved.has(&[&format!("PutObject Potato_1 {cookware}_1")]);
        assert!(!solved.objects("SwitchOn").contains(&"Microwave_1"), "{:#?}", solved.steps);
    }
}

#[test]
#[ignore = "long"]
fn a_chat_models_answer_gets_its_appliance_and_its_water() {
    for (instruction, goals, vessel) in [
        ("Boil the potato", json!(["Potato cooked"]), "Pot_1"),
        ("Boil some water", json!(["Kettle full of water", "Kettle hot"]), "Kettle_1"),
    ] {
        Solved::by_chat_model("FloorPlan8", instruction, goals, QUICK).has(&[
            &format!("PutObject {vessel} SinkBasin_1"),
            &format!("PutObject {vessel} StoveBurner"),
            "SwitchOff StoveKnob",
        ]);
    }
}

#[test]
fn the_kettle_is_filled_before_it_is_put_on_and_the_burner_is_switched_off() {
    Solved::with_options("FloorPlan8", "robot1", "Put the kettle on", QUICK).has(&[
        "SwitchOn Faucet",
        "SwitchOn StoveKnob",
        "SwitchOff StoveKnob",
    ]);
}

#[test]
fn a_chat_model_breaks_nothing_that_nobody_named() {
    let goals = json!(["Tomato at Fridge", "Plate broken"]);
    Solved::by_chat_model("FloorPlan27", "Put the tomato in the fridge", goals, QUICK)
        .asks("break the plate");
}

#[test]
#[ignore = "long"]
fn other_harm_needs_words_or_a_confirmation_too() {
    for (instruction, goals, harm) in [
        ("Throw the egg away", json!(["Egg at GarbageCan", "Mug at GarbageCan"]), "throw the mug away"),
        ("Put the pot on the stove", json!(["Pot at StoveBurner", "StoveKnob on"]), "leave a burner on"),
        ("Put the mug in the sink", json!(["Mug at SinkBasin", "Faucet on"]), "leave the tap running"),
    ] {
        Solved::by_chat_model("FloorPlan6", instruction, goals.clone(), QUICK).asks(harm);
        let assumed = Solved::by_chat_model("FloorPlan6", instruction, goals, &["--assume", "--no-improve"]);
        assert!(assumed.has(&[]).result["understood"]["assumptions"].to_string().contains(harm));
    }
    Solved::new("FloorPlan8", "robot1", "The soap bottle can go in with the cleaning spray")
        .asks("throw the soap");
}

#[test]
#[ignore = "long"]
fn an_appliance_runs_while_its_load_is_inside() {
    let said =
        "Put the potato in the microwave, turn it on, then turn it off and put the potato on the plate";
    Solved::new("FloorPlan15", "robot1,robot2", said).has(&[
        "PutObject Potato_1 Microwave_1",
        "SwitchOn Microwave_1",
        "SwitchOff Microwave_1",
        "PutObject Potato_1 Plate_1",
    ]);
}

#[test]
#[ignore = "long"]
fn a_door_is_closed_only_after_its_use() {
    let said = "Have robot2 open drawer 3, then robot1 should put the keys in it and robot2 close it";
    let solved = Solved::new("FloorPlan209", "robot1,robot2", said);
    solved.has(&["OpenObject Drawer_3", "PutObject KeyChain_1 Drawer_3", "CloseObject Drawer_3"]);
    assert_eq!(solved.result["understood"]["subtasks"][2]["after"], json!(["s1", "s2"]));
}

#[test]
#[ignore = "long"]
fn a_verb_with_only_a_pronoun_is_not_acted_on() {
    Solved::with_options("FloorPlan6", "robot1", "Frobnicate it", QUICK).asks("which object");
}

//! The household uses the appliance that an instruction names or implies. The sentences are model-written.

use std::collections::BTreeSet;

use crate::household_plans::Solved;
use crate::tools::{Folder, output};

#[test]
#[ignore = "long"]
fn a_verb_implies_its_appliance() {
    for (instruction, steps) in [
        (
            "Make toast and put it on a plate",
            &["PutObject Bread_1 Toaster_1", "PutObject Bread_1 Plate_1"][..],
        ),
        ("Fry an egg", &["PutObject Egg_1 Pan_1"]),
        ("Boil a potato", &["PutObject Pot_1 SinkBasin_1", "PutObject Pot_1 StoveBurner"]),
        ("Boil some water", &["PutObject Kettle_1 SinkBasin_1", "PutObject Kettle_1 StoveBurner"]),
        ("Make coffee", &["PutObject Mug_1 CoffeeMachine_1"]),
        ("Heat up the mug", &["PutObject Mug_1 Microwave_1", "SwitchOn Microwave_1"]),
        ("Fry the potato in the microwave", &["SwitchOn Microwave_1"]),
    ] {
        Solved::in_kitchen(instruction).has(steps);
    }
}

#[test]
fn an_instrument_is_read_back_by_its_name() {
    let args =
        ["solve", "Heat the potato in the microwave", "--scene=FloorPlan6", "--team=robot1", "--bus=inproc"];
    let out = output(&Folder::new("instrument"), &[&args[..], &["--no-improve"]].concat());
    let printed = String::from_utf8_lossy(&[out.stdout, out.stderr].concat()).into_owned();
    assert!(printed.contains("Make sure that Potato is hot, using the microwave.\n"), "{printed}");
    assert!(!printed.contains("robot may"), "{printed}");
}

#[test]
#[ignore = "long"]
fn a_stated_prohibition_is_read_back_beside_an_instrument() {
    let solved = Solved::in_kitchen("Fry the potato without opening the fridge");
    let expected =
        "Make sure that Potato is cooked, using the pan on the stove. No robot may OpenObject (Fridge_1).";
    assert_eq!(solved.read_back(), expected);
}

#[test]
#[ignore = "long"]
fn the_burner_that_has_the_pot_is_lit() {
    let burner_of = |knob| match knob {
        "StoveKnob_1" => "StoveBurner_4",
        "StoveKnob_2" => "StoveBurner_2",
        "StoveKnob_3" => "StoveBurner_1",
        _ => "StoveBurner_3",
    };
    let solved = [
        "Put the pot on the stove and turn it on",
        "Put the pot on burner 3 and turn on the stove",
        "Put the pot on the stove and turn on knob 3",
        "Put the pot on the stove, turn it on, and turn it off afterwards",
        "Put the pot and the pan on the stove and turn it on",
    ]
    .map(Solved::in_kitchen);
    for (solved, pots) in solved.iter().zip([1, 1, 1, 1, 2]) {
        solved.has(&["PutObject Pot_1 StoveBurner", "SwitchOn StoveKnob"]);
        let lit = BTreeSet::from_iter(solved.objects("SwitchOn").into_iter().map(burner_of));
        let used = BTreeSet::from_iter(solved.objects("PutObject"));
        assert!(lit == used && lit.len() == pots, "{:#?}", solved.steps);
    }
}

#[test]
#[ignore = "long"]
fn the_tap_of_the_named_basin_is_turned_on() {
    let tap = |instruction| {
        Solved::new("FloorPlan404", "robot1", instruction).has(&[]).objects("SwitchOn").concat()
    };
    let of_sink = tap("Put the cloth in the sink and turn on the tap");
    let of_bathtub = tap("Put the cloth in the bathtub and turn on the tap");
    assert_ne!(of_sink, of_bathtub);
    assert_eq!(tap("Turn on the bathtub faucet"), of_bathtub);
}

#[test]
fn an_appliance_is_switched_on_only_when_its_load_is_there() {
    let coffee = Solved::new("FloorPlan2", "robot1", "Make me a cup of coffee in the mug");
    coffee.has(&["PutObject Mug_1 CoffeeMachine_1", "SwitchOn CoffeeMachine_1", "SwitchOff CoffeeMachine_1"]);
}

#[test]
#[ignore = "long"]
fn a_tap_runs_only_while_something_is_under_it() {
    let water = Solved::new("FloorPlan13", "robot1", "Fill the cup with water and put it on the counter");
    water.has(&[
        "PutObject Cup_1 SinkBasin_1",
        "SwitchOn Faucet_1",
        "SwitchOff Faucet_1",
        "PickupObject Cup_1",
    ]);
    let rinsed = Solved::new("FloorPlan3", "robot1", "Rinse the potato, then slice it");
    rinsed.has(&["PutObject Potato_1 SinkBasin_1", "SwitchOn Faucet_1", "SwitchOff Faucet_1", "SliceObject"]);
}

#[test]
#[ignore = "long"]
fn nothing_is_sliced_cracked_lit_or_served_behind_a_door() {
    for (scene, instruction, steps) in [
        ("FloorPlan23", "Slice the tomato", ["PutObject Tomato_1 CounterTop", "SliceObject Tomato_1"]),
        ("FloorPlan11", "Fry an egg", ["PutObject Egg_1 CounterTop", "BreakObject Egg_1"]),
        ("FloorPlan414", "Light the candle", ["PutObject Candle_1 CounterTop", "SwitchOn Candle_1"]),
        (
            "FloorPlan2",
            "Slice the apple and put it in the bowl",
            ["PutObject Bowl_1 CounterTop", "PutObject Apple_1 Bowl_1"],
        ),
    ] {
        Solved::new(scene, "robot1,robot2", instruction).has(&steps);
    }
}

#[test]
#[ignore = "long"]
fn a_class_of_objects_is_taken_only_from_the_place_that_is_named() {
    let said = "Clear the plate and all the cutlery off the dining table and into the sink";
    let cleared = Solved::new("FloorPlan23", "robot1", said);
    assert_eq!(cleared.objects("PickupObject"), ["DiningTable_1"; 4]);
    // Each move names what the robot then works on.
    for pair in cleared.steps.chunks(2) {
        assert!(pair[1].contains(pair[0].trim_start_matches("GoToObject ")), "{:#?}", cleared.steps);
    }
}

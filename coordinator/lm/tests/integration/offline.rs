//! The embedded default: how an instruction is divided, and what must not change it.

use std::time::Duration;

use lamma_lm::{Answer, Clarification, Decomposition, ObjectView, Offline, Request, RobotView};
use lamma_tiers::{Tier, in_both_tiers};
use proptest::prelude::*;

fn room(scene: &str) -> Vec<ObjectView> {
    let world = lamma_domains::world::setup(scene, &[], None, 0).expect("the scene is built in");
    lamma_domains::view::views(&world, world.facts())
}

fn read(instruction: &str, objects: Vec<ObjectView>) -> Answer {
    answer(instruction, objects, false)
}

fn answer(instruction: &str, objects: Vec<ObjectView>, assume: bool) -> Answer {
    let robot = |n| RobotView { name: format!("robot{n}"), ..RobotView::default() };
    Offline::new().expect("what was learned is built in").read(&Request {
        instruction: instruction.to_owned(),
        objects,
        robots: (1..=3).map(robot).collect(),
        assume,
        deadline: Duration::from_secs(5),
    })
}

#[track_caller]
fn understood(instruction: &str) -> Decomposition {
    match read(instruction, room("FloorPlan6")) {
        Answer::Understood(decomposition) => decomposition,
        Answer::Clarify(clarification) => panic!("{instruction:?} is not understood: {clarification:?}"),
    }
}

#[track_caller]
fn asked(instruction: &str, scene: &str) -> Clarification {
    match read(instruction, room(scene)) {
        Answer::Clarify(clarification) => clarification,
        Answer::Understood(decomposition) => panic!("{instruction:?} is taken as {decomposition:?}"),
    }
}

/// Each sub-task's first object, and what it comes after.
fn order(decomposition: &Decomposition) -> Vec<(&str, Vec<&str>)> {
    let told = |s: &'_ lamma_lm::Subtask| s.after.len();
    assert!(decomposition.subtasks.iter().all(|s| told(s) < decomposition.subtasks.len()));
    let after = |s: &lamma_lm::Subtask| -> Vec<String> { s.after.clone() };
    decomposition
        .subtasks
        .iter()
        .map(|s| {
            let before = after(s);
            let names = decomposition.subtasks.iter().filter(|other| before.contains(&other.id));
            (s.goal[0].object.as_str(), names.map(|other| other.goal[0].object.as_str()).collect())
        })
        .collect()
}

#[test]
fn order_words_order_and_others_do_not() {
    assert_eq!(
        order(&understood("Slice the tomato, then close the fridge.")),
        [("Tomato", vec![]), ("Fridge", vec!["Tomato"])]
    );
    assert_eq!(
        order(&understood("Before you slice the tomato, close the fridge.")),
        [("Fridge", vec![]), ("Tomato", vec!["Fridge"])]
    );
    let free = understood("Slice the tomato and close the fridge.");
    assert!(free.subtasks.iter().all(|subtask| subtask.after.is_empty()), "{free:?}");
}

#[test]
fn who_is_named_for_something_is_told() {
    let told = understood("robot1 should close the fridge and robot 2 must slice the egg");
    let robots: Vec<_> =
        told.subtasks.iter().map(|s| (s.goal[0].object.as_str(), s.robots.join(" "))).collect();
    assert_eq!(robots, [("Fridge", "robot1".to_owned()), ("Egg", "robot2".to_owned())]);
    let said = "robot9, switch off the light";
    assert!(asked(said, "FloorPlan6").question.contains("there is no robot9"));
    let Answer::Understood(absent) = answer(said, room("FloorPlan6"), true) else { panic!("{said}") };
    assert!(absent.assumptions.iter().any(|a| a.to_string().contains("there is no robot9")), "{absent:?}");
    assert!(absent.subtasks[0].robots.is_empty());
}

#[test]
fn off_and_on_again_is_two_things_one_after_the_other() {
    let told = understood("turn the light off and on again");
    let lasting: Vec<_> = told.subtasks.iter().map(|s| (s.lasting, s.after.len())).collect();
    assert_eq!(lasting, [(false, 0), (true, 1)]);
}

#[test]
fn what_must_not_happen_is_banned_and_no_goal() {
    let told = understood("Put the apple on the plate without opening the microwave.");
    assert!(told.bans.iter().any(|ban| ban.skill == "OpenObject" && ban.object == "Microwave"), "{told:?}");
    assert!(told.subtasks.iter().flat_map(|s| &s.goal).all(|entry| entry.object != "Microwave"), "{told:?}");
}

#[test]
fn of_several_those_are_meant_that_are_not_so_yet() {
    let told = understood("open two drawers");
    let names: Vec<_> = told.subtasks[0].goal.iter().map(|entry| entry.object.as_str()).collect();
    assert_eq!(names, ["Drawer_1", "Drawer_2"]);
    for (said, count) in
        [("open five cabinets", 5), ("open 4 of the cabinets", 4), ("robot2, cabinet open", 1)]
    {
        assert_eq!(understood(said).subtasks[0].goal.len(), count, "{said}");
    }
    let more = answer("open 99 cabinets", room("FloorPlan6"), false);
    assert!(matches!(&more, Answer::Clarify(asked) if asked.question.contains("99 requested")), "{more:?}");
    let all = understood("close all the cabinets");
    assert!(all.subtasks[0].goal[0].all, "{all:?}");
}

#[test]
fn everything_in_a_place_is_what_lies_there() {
    let goals = |said: &str| match answer(said, room("FloorPlan3"), true) {
        Answer::Understood(told) => format!("{:?}", told.subtasks),
        Answer::Clarify(asked) => panic!("{said}: {asked:?}"),
    };
    for said in [
        "Move everything on the side table to the counter",
        "Put whatever's on the side table in the fridge",
        "Take all the things from the side table and put them in the fridge",
    ] {
        let told = goals(said);
        assert!(["Bowl", "Lettuce", "WineBottle"].iter().all(|thing| told.contains(thing)), "{said}: {told}");
    }
    let told = goals("Wash the fork and the spoon and put everything on the side table");
    assert!(told.contains("SideTable") && !told.contains("Lettuce"), "{told}");
}

#[test]
fn the_drawer_that_is_filled_is_the_one_that_is_closed() {
    let told = understood("Put the fork in a drawer, then close the drawer.");
    let marks: Vec<_> = told.subtasks.iter().map(|subtask| subtask.goal[0].same.as_deref()).collect();
    assert_eq!(marks, [Some("drawer-1"); 2], "{told:?}");
}

#[test]
fn what_is_passed_over_is_said_though_it_has_a_short_name() {
    let told = understood("Slice the tomato near the sponge.");
    assert!(told.assumptions.iter().any(|said| said.to_string().contains("dish sponge")), "{told:?}");
}

#[test]
fn words_of_ones_own_are_read() {
    let mut offline = Offline::new().expect("what was learned is built in");
    let lexicon = r#"
        [types]
        Spatula = ["flipper"]
        [classes]
        "wet things" = ["DishSponge", "SoapBottle"]
        [[verb]]
        words = ["zhuzh", "zhuzh up"]
        act = "set"
        set = { isDirty = false }
        [[situation]]
        name = "siesta"
        when = ["siesta", "want/need nap !cat"]
        goal = [{ each = ["LightSwitch"], is = { isToggled = false } }]
    "#;
    offline.extend("mine.toml", lexicon).expect("it is a lexicon");
    for (said, wanted) in [
        ("put the flipper in the sink", "Spatula"),
        ("zhuzh up the bowl", "isDirty"),
        ("wet things into the sink, please", "DishSponge"),
        ("I need a nap", "LightSwitch"),
    ] {
        let request = Request {
            instruction: said.to_owned(),
            objects: room("FloorPlan6"),
            robots: Vec::new(),
            assume: false,
            deadline: Duration::from_secs(5),
        };
        let answer = offline.read(&request);
        let Answer::Understood(told) = &answer else { panic!("{said}: {answer:?}") };
        let goals = serde_json::to_string(&told.subtasks).expect("it is plain data");
        assert!(goals.contains(wanted), "{said}: {goals}");
    }
    let error = offline.extend("bad.toml", "[tipes]").expect_err("there is no such table").to_string();
    assert!(error.contains("bad.toml") && error.contains("tipes"), "{error}");
}

#[test]
#[ignore = "long"]
fn the_last_of_many_orders_is_understood() {
    let things =
        ["knife", "fork", "spoon", "spatula", "butter knife", "apple", "egg", "potato", "bread", "lettuce"];
    let mut said: String = things.iter().map(|thing| format!("Put the {thing} in the sink. ")).collect();
    said.push_str("Wash the plate. Wash the bowl. Wash the mug. Close the fridge. Slice the tomato. Open the microwave. ");
    let long = format!(
        "{}{said}Switch off the light.",
        "We have had a wonderful evening here, all of us. ".repeat(12)
    );
    // Of so many parts one may be doubtful; none is left out.
    let Answer::Understood(told) = answer(&long, room("FloorPlan6"), true) else { panic!("{long}") };
    let goals = serde_json::to_string(&told.subtasks).expect("it is plain data");
    for wanted in ["Knife", "Lettuce", "Plate", "Tomato", "Microwave", "LightSwitch"] {
        assert!(goals.contains(&format!("\"{wanted}\"")), "{wanted}: {goals}");
    }
}

#[test]
fn what_is_longer_than_is_read_is_refused_as_a_whole() {
    let question = asked(&"put the tomato in the fridge and ".repeat(5000), "FloorPlan6").question;
    assert!(question.contains("too long"), "{question}");
}

#[test]
fn what_is_not_here_is_asked_about() {
    for (said, scene, expected) in [
        ("put the apple in the fridge", "FloorPlan401", "there is no"),
        ("the weather in Paris was awful last June", "FloorPlan6", "?"),
        ("", "FloorPlan6", "?"),
    ] {
        let question = asked(said, scene).question;
        assert!(question.contains(expected), "{said:?}: {question}");
    }
}

#[test]
fn an_unknown_place_is_not_guessed() {
    for said in [
        "put the plate on the whatsit",
        "put the plate on whatsit",
        "Take the apple and put it in the doodad, please",
        "Slice the bread, then move the mug to a thingamajig",
    ] {
        let asked = asked(said, "FloorPlan6");
        let goals = asked.readings.iter().flat_map(|reading| &reading.subtasks).flat_map(|it| &it.goal);
        assert!(goals.into_iter().all(|entry| entry.contains.is_empty()), "{said}: {asked:?}");
    }
}

#[test]
fn other_languages_are_asked_for_in_english() {
    for line in include_str!("../data/foreign.txt").lines() {
        let (language, said) = line.split_once(" | ").expect("a language and a sentence");
        let question = asked(said, "FloorPlan6").question;
        assert!(question.contains(language), "{said}: {question}");
    }
}

in_both_tiers!(any_text_is_survived);
/// Whatever is said, only what is there is named, and the same is read again.
fn any_text_is_survived(tier: Tier) {
    let rng_seed = proptest::test_runner::RngSeed::Fixed(20_251);
    proptest!(ProptestConfig { rng_seed, ..ProptestConfig::with_cases(tier.pick(2, 60)) }, |(text in "[ -~\u{e9}\u{4e00}\n]{0,200}")| {
        let objects = room("FloorPlan301");
        let answer = read(&text, objects.clone());
        prop_assert_eq!(&answer, &read(&text, objects.clone()));
        if let Answer::Understood(told) = answer {
            let there = |name: &str| objects.iter().any(|object| object.kind == name || object.name == name);
            prop_assert!(told.subtasks.iter().flat_map(|s| &s.goal).all(|entry| there(&entry.object)));
        }
    });
}

#[test]
fn a_destination_is_not_taken_for_a_source() {
    let said = "Wash the fork and the spoon and put everything on the side table to dry";
    let told = format!("{:?}", answer(said, room("FloorPlan3"), true));
    assert!(told.contains("SideTable") && !told.contains("Lettuce"), "{told}");
}

#[test]
fn a_plain_command_keeps_its_meaning_among_other_words() {
    for (scene, said, wanted) in [
        ("FloorPlan6", "Could you get the bowl dirty for a test?", r#""isDirty":true"#),
        ("FloorPlan6", "Toggle on the light switch and stash the egg in the fridge", r#""isToggled":true"#),
        (
            "FloorPlan306",
            "Close the laptop, shelve the book and click the desk lamp off.",
            r#""isToggled":false"#,
        ),
        ("FloorPlan303", "Prepare the desk for work by placing the laptop and the pen on it", "Laptop"),
    ] {
        let Answer::Understood(told) = read(said, room(scene)) else { panic!("{said}") };
        let goals = Vec::from_iter(told.subtasks.iter().map(|subtask| &subtask.goal));
        let goals = serde_json::to_string(&goals).expect("it is plain data");
        assert!(goals.contains(wanted), "{said}: {goals}");
    }
}

#[test]
fn a_comparison_a_preposition_or_a_robot_that_leads_to_no_goal_is_asked_about() {
    for (said, reason) in [
        ("Slice the larger of the potato and the bread", "cannot be compared"),
        ("Put the mug under the sink", "in or on another"),
        ("Open the cabinet above the microwave", "no positions"),
        ("Have both robot1 and robot2 slice the bread", "one robot would do that alone"),
    ] {
        let question = asked(said, "FloorPlan6").question;
        assert!(question.contains(reason), "{said}: {question}");
    }
    understood("Rinse the mug under the tap");
}

#[test]
fn a_landmark_is_no_goal_and_what_is_absent_is_not_replaced() {
    let Answer::Understood(placed) =
        read("put the cup in the sink nearest to the fridge", room("FloorPlan1"))
    else {
        panic!("it is a plain command")
    };
    let goals = format!("{:?}", Vec::from_iter(placed.subtasks.iter().map(|subtask| &subtask.goal)));
    assert!(goals.contains("Sink") && !goals.contains("Cold") && !goals.contains("Fridge"), "{goals}");
    assert!(asked("carry the mug to the kitchen", "FloorPlan301").question.contains("kitchen"));
    assert!(asked("turn the oven on", "FloorPlan1").question.contains("oven"));
}

#[test]
#[ignore = "long"]
fn an_amount_or_a_duration_that_is_not_kept_is_asked_about() {
    for (said, lost) in [
        ("Put three pieces of bread on the plate", "three pieces of bread"),
        ("Toast two thin slices of bread", "two thin slices of bread"),
        ("Put two tomato slices on the plate", "two tomato slices"),
        ("Cut the tomato into four pieces", "into four pieces"),
        ("Slice the apple into six", "into six"),
        ("Put half the apple in the bowl", "half the apple"),
        ("I'd like you to pop three eggs into the pan", "three eggs"),
        ("Put both tomatoes in the bowl", "both tomatoes"),
        ("Put the apple on two plates", "two plates"),
        ("Open a few cabinets", "few cabinets"),
        ("Open forty cabinets", "forty cabinets"),
        ("Give the potato five minutes in the microwave", "five minutes"),
        ("Briefly open the fridge", "Briefly"),
        ("Run the faucet until the pot is full", "until the pot is full"),
    ] {
        let question = asked(said, "FloorPlan6").question;
        assert!(question.contains(&format!("\"{lost}\"")), "{said}: {question}");
    }
    for said in [
        "Cut the tomato in half",
        "Put a slice of bread on the plate",
        "Open one of the three drawers",
        "Robot 2 open the drawers",
        "Slice the bread, we eat in five minutes",
        "Put two vegetables in the bowl",
    ] {
        understood(said);
    }
    let cabinets = understood("Open eleven cabinets").subtasks.iter().flat_map(|it| &it.goal).count();
    assert_eq!(cabinets, 11);
}

//! Which readings of the built-in model have to be confirmed.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::{Answer, Constraints, HouseholdRequest, LanguageModel, Offline, Request, RobotView};

const MISREAD: &str = "Prepare the salad vegetables so that one can eat them with a fork.";

/// The reasons for which the coordinator would ask about the model's reading.
fn doubts(instruction: &str, assume: bool) -> Vec<String> {
    let world = lamma_domains::world::setup("FloorPlan6", &[], None, 0).expect("the scene is built in");
    let request = Request {
        instruction: instruction.to_owned(),
        objects: lamma_domains::view::views(&world, world.facts()),
        robots: vec![RobotView { name: "robot1".to_owned(), ..RobotView::default() }],
        assume,
        deadline: Duration::from_secs(5),
    };
    let constraints = Constraints::of(&request);
    let asked = HouseholdRequest::new(&request, &constraints);
    let mut model = Offline::new().expect("what was learned is built in");
    match model.decompose(&asked, &AtomicBool::new(false)) {
        Ok(Answer::Understood(reading)) => lamma_lm::doubts(&asked, &reading, true),
        other => panic!("{instruction:?} has no reading: {other:?}"),
    }
}

#[test]
fn a_doubtful_reading_is_offered_for_confirmation() {
    assert_eq!(doubts(MISREAD, false), ["I took the instruction to mean \"Lettuce sliced\""]);
}

#[test]
fn assuming_accepts_a_doubtful_reading() {
    assert_eq!(doubts(MISREAD, true), [""; 0]);
}

#[test]
fn a_sure_reading_needs_no_question() {
    for said in [
        "Slice the apple and switch off the light",
        "Boil some water",
        "Make coffee",
        "Put the apple in the fridge and leave the door open",
    ] {
        assert_eq!(doubts(said, false), [""; 0], "{said}");
    }
}

//! Whom the person has named for something does it, however the work is cut; where they cannot, others do and the
//! reason is told.

use crate::request;
use std::sync::atomic::AtomicBool;

use lamma_domains::tasks::Task;
use lamma_machine::household::decompose::given;
use lamma_planning::auction::plan_alone;
use lamma_planning::plan::allocation::{Allocation, Cut};
use lamma_planning::plan::request::Request;
use serde_json::json;

/// The apple into the fridge and the light out, the first meant for some of the team.
fn allocated(meant_for: &[&str], available: &[usize], cut: Cut) -> Allocation {
    let task: Task = serde_json::from_value(json!({
        "id": "named", "scene": "FloorPlan6", "instruction": "-", "team": ["robot1", "robot2", "robot24"],
        "goal": [{"object": "Fridge", "contains": ["Apple"]}, {"object": "LightSwitch", "is": {"isToggled": false}}]
    }))
    .unwrap();
    let (world, _) = task.world(0).unwrap();
    let mut understanding = given(&world, &task.goal).unwrap();
    understanding.subgoals[0].meant_for = meant_for.iter().map(ToString::to_string).collect();
    let request = Request { cut, available: available.to_vec(), ..request(&world, &understanding) };
    plan_alone(request, &AtomicBool::new(false)).unwrap().allocation
}

#[test]
#[ignore = "long"]
fn those_who_are_named_get_it_however_the_work_is_cut() {
    for cut in [Cut::Parts, Cut::Whole, Cut::Team] {
        for (name, member) in [("robot1", 0), ("robot2", 1)] {
            let allocation = allocated(&[name], &[0, 1, 2], cut);
            assert_eq!(allocation.members_of(0), [member], "{cut:?}");
            assert_eq!(allocation.notes, [""; 0], "{cut:?}");
        }
    }
}

#[test]
#[ignore = "long"]
fn others_take_over_what_those_cannot_do_and_it_is_told() {
    for cut in [Cut::Parts, Cut::Whole, Cut::Team] {
        let unable = allocated(&["robot24"], &[0, 1, 2], cut);
        assert!(!unable.members_of(0).contains(&2), "{cut:?}: robot24 cannot carry");
        assert!(unable.notes[0].contains("robot24, who cannot do "), "{cut:?}: {:?}", unable.notes);
        let gone = allocated(&["robot2"], &[0, 2], cut);
        assert_eq!(gone.members_of(0), [0], "{cut:?}");
        assert!(gone.notes[0].contains("robot2 (no longer in the team)"), "{cut:?}: {:?}", gone.notes);
    }
}

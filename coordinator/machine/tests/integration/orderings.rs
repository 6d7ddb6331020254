//! Steps from any source must keep the order of the sub-goals.

use std::sync::Arc;

use lamma_domains::tasks;
use serde_json::json;

use lamma_pddl::Name;
use lamma_planner::{GroundAct, WorldState};
use lamma_planning::plan::allocation::Cut;
use lamma_planning::plan::lots::lots;
use lamma_planning::plan::model::Model;
use lamma_planning::plan::request::Request;
use lamma_planning::plan::task::DecomposedTask;

#[test]
fn steps_that_reach_the_later_goal_first_are_refused() {
    let given: tasks::Task = serde_json::from_value(json!({
            "id": "ordered", "scene": "FloorPlan6", "instruction": "-", "team": ["robot1"],
            "goal": [{"object": "Fridge", "is": {"isOpen": true}}, {"object": "LightSwitch", "is": {"isToggled": false}}]
        }))
        .unwrap();
    let (world, _) = given.world(0).unwrap();
    let state = WorldState { facts: world.facts().cloned().collect(), ..WorldState::default() };
    let mut request = Request::new(Arc::new(lamma_machine::household::team::team(&world)), state);
    request.subgoals = lamma_machine::household::decompose::given(&world, &given.goal).unwrap().subgoals;
    let model = Model::new(&request).unwrap();
    let cancel = false.into();
    let lots = lots(&model, &request.subgoals, Cut::Parts).unwrap();
    let act = |action, object| GroundAct {
        action: Name::new(action),
        args: ["robot1", object].map(Name::new).into(),
    };
    let acts = [
        act("GoToObject", "Fridge_1"),
        act("OpenObject", "Fridge_1"),
        act("GoToObject", "LightSwitch_1"),
        act("SwitchOff", "LightSwitch_1"),
    ];
    let is_accepted = |earlier: usize, later: usize| {
        let mut request = request.clone();
        request.subgoals[later].after = vec![earlier];
        DecomposedTask::new(&request, &model, lots.clone(), &cancel).orderings(&acts).is_ok()
    };
    assert!(is_accepted(0, 1));
    assert!(!is_accepted(1, 0));
}

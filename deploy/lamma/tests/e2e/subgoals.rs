//! An instruction succeeds only if it was carried out: each sub-goal in its turn, and by the right robot. The sentences are
//! model-written.

use serde_json::{Value, json};

use crate::endpoint::model;
use crate::household_plans::Solved;
use crate::team::Team;
use crate::tools::Folder;
use crate::worlds::in_world;

pub const FARM: &str = include_str!("../cases/farm/domain.pddl");
pub const MONDAY: &str = include_str!("../cases/farm/problem.pddl");

/// A folder with the world `w`.
pub fn world(domain: &str, problem: &str) -> Folder {
    let folder = Folder::new("subgoals");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/domain.pddl", domain);
    folder.file("w/problem.pddl", problem);
    folder
}

/// The event log in the folder `run`.
pub fn events(folder: &Folder) -> Vec<Value> {
    let log = std::fs::read_to_string(folder.0.join("run/record.jsonl")).unwrap();
    log.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// Steps on the farm, in their order.
pub struct Steps(Vec<Value>);

impl Steps {
    pub fn applied(folder: &Folder) -> Steps {
        Steps(events(folder).into_iter().filter(|entry| entry["kind"] == "applied").collect())
    }

    #[track_caller]
    fn planned(instruction: &str, more: &[&str]) -> (Steps, Value) {
        let (code, result) =
            in_world(&world(FARM, MONDAY), "solve", &[&[instruction, "--bus=inproc"], more].concat());
        assert_eq!(code, 0, "{instruction}: {result:#}");
        (Steps(result["plan"]["actions"].as_array().unwrap().clone()), result)
    }

    /// The robot of each step with this action.
    pub fn robots(&self, action: &str) -> Vec<&str> {
        let steps = self.0.iter().filter(|step| step["action"] == action);
        steps.map(|step| step["robot"].as_str().unwrap()).collect()
    }

    /// The place of a robot's last step. Every action has it as its last argument.
    pub fn end_of(&self, robot: &str) -> Option<&str> {
        self.0.iter().rfind(|step| step["robot"] == robot)?["args"].as_array()?.last()?.as_str()
    }

    #[track_caller]
    fn assert_all_end_at(&self, action: &str, place: &str) {
        let ends = Vec::from_iter(self.robots(action).into_iter().map(|robot| self.end_of(robot)));
        assert!(
            !ends.is_empty() && ends.iter().all(|end| *end == Some(place)),
            "{action}: {}",
            json!(self.0)
        );
    }
}

#[test]
fn the_tap_runs_while_the_apple_is_in_the_sink() {
    Solved::new("FloorPlan6", "robot1", "Rinse the apple and put it in the fridge").has(&[
        "PutObject Apple_1 Sink",
        "SwitchOn Faucet_1",
        "PickupObject Apple_1 Sink",
        "PutObject Apple_1 Fridge_1",
    ]);
}

#[test]
#[ignore = "long"]
fn the_pot_is_filled_when_one_robot_switches_and_another_carries() {
    let solved = Solved::new("FloorPlan27", "robot24,robot25", "Boil the potato");
    solved
        .has(&["PutObject Pot_1 Sink", "SwitchOff Faucet_1"])
        .has(&["SwitchOn Faucet_1", "PickupObject Pot_1 Sink"]);
}

#[test]
fn the_robot_that_has_done_the_work_returns() {
    let (steps, result) = Steps::planned("Inspect panel 3, then fly back to the shed", &[]);
    steps.assert_all_end_at("inspect", "shed");
    // The allocator chooses the drone.
    assert_eq!(result["understood"]["read_back"], "Inspect panel3. Then fly to shed.");
}

#[test]
#[ignore = "long"]
fn a_clause_that_only_says_where_to_go_is_about_the_last_worker() {
    for (instruction, action, place) in [
        ("Bring crate 1 to the hill and return to the shed", "unload", "shed"),
        ("Wash the panels in the west field, then go to the well", "wash", "well"),
        ("Inspect panel 1, wash it, and then fly back to the shed", "inspect", "shed"),
        ("Have a drone photograph the gate and then return to the hill", "photograph", "hill"),
        ("Mow the hill, then send the same robot to the well", "mow", "well"),
        ("Repair inverter 2 and come back", "repair", "shed"),
    ] {
        let (steps, result) = Steps::planned(instruction, &[]);
        steps.assert_all_end_at(action, place);
        let (again, _) = Steps::planned(result["understood"]["read_back"].as_str().unwrap(), &[]);
        again.assert_all_end_at(action, place);
    }
    let (steps, _) = Steps::planned("Mow the hill, then send a robot to the shed", &[]);
    steps.assert_all_end_at("mow", "hill");
}

#[test]
fn a_verb_selects_the_robots_that_have_its_action() {
    // A drone stands on the hill already.
    Steps::planned("Drive to the hill", &[]).0.assert_all_end_at("drive", "hill");
}

#[test]
fn a_named_robot_does_its_step_after_others_have_prepared() {
    let (steps, result) = Steps::planned("Have husky wash panel 1", &[]);
    assert_eq!((steps.robots("wash"), steps.robots("inspect").len()), (vec!["husky"], 1));
    assert_eq!(result["understood"]["assumptions"], json!([]));
}

#[test]
fn a_verb_does_not_ask_for_what_its_action_uses_up() {
    let (code, result) = in_world(&world(FARM, MONDAY), "solve", &["repair fuse2", "--bus=inproc"]);
    assert_eq!(code, 12, "{result:#}");
}

#[test]
#[ignore = "long"]
fn in_the_household_the_right_robot_does_the_work() {
    let team = "robot23,robot25,robot1";
    let last = |solved: &Solved, start: &str| {
        let steps = solved.result["plan"]["actions"].as_array().unwrap();
        steps.iter().rfind(|step| step["action"] == start).unwrap()["robot"].clone()
    };
    let solved = Solved::new("FloorPlan6", team, "Put the apple in the fridge, then go to the sink");
    let steps = solved.has(&["PutObject Apple_1 Fridge_1"]).result["plan"]["actions"].as_array().unwrap();
    let end = steps.iter().rfind(|step| step["robot"] == last(&solved, "PutObject")).unwrap();
    assert!(end["args"][0].as_str().unwrap().starts_with("Sink"), "{:#?}", solved.steps);
    // robot25 cannot open the fridge.
    let solved = Solved::new("FloorPlan6", team, "robot25, put the apple in the fridge");
    assert_eq!(last(solved.has(&["PutObject Apple_1 Fridge_1"]), "PutObject"), "robot25");
}

#[test]
#[ignore = "long"]
fn the_same_robot_returns_when_a_chat_model_sends_any() {
    let answer = json!({"steps": ["mow hill", "then", "send any washer to shed"]});
    let url = model(move |_, _| answer.to_string());
    let (steps, result) =
        Steps::planned("Mow the hill, then return to the shed", &["--lm-url", &url, "--lm-model", "tiny"]);
    steps.assert_all_end_at("mow", "shed");
    assert_eq!(result["deviations"], json!([]), "{result:#}");
}

#[test]
#[ignore = "long"]
fn after_a_repair_the_robot_that_has_taken_over_returns() {
    let folder = world(FARM, MONDAY);
    let instruction = "Mow the west field, then return to the well";
    let (code, result) =
        in_world(&folder, "run", &[instruction, "--run-dir=run", "--fault=kill jackal at time 1"]);
    assert_eq!(code, 0, "{result:#}");
    let steps = Steps::applied(&folder);
    assert_eq!((steps.robots("mow"), steps.end_of("husky")), (vec!["husky"], Some("well")));
}

#[test]
#[ignore = "long"]
fn a_run_fails_if_the_robot_that_was_to_return_is_lost() {
    let instruction = "Mow the west field, then return to the shed";
    let (code, result) =
        in_world(&world(FARM, MONDAY), "run", &[instruction, "--fault=kill jackal at time 4"]);
    assert!(code != 0 && result["reason"].as_str().unwrap().contains("jackal"), "{result:#}");
}

#[test]
#[ignore = "long"]
fn a_subgoal_that_a_disturbance_has_spoiled_is_made_up_for_or_fails_the_run() {
    let instruction = "Goal 1: make `(and (mowed shed) (photographed well) (inspected panel2))` hold, in passing. \
        Goal 2, after goal 1: mow hill";
    // Every step of the plan stays possible, and the final goal would hold.
    let args = [instruction, "--run-dir=run", "--fault=disturb scout at time 1 set (not (inspected panel2))"];
    let folder = world(FARM, MONDAY);
    let (code, result) = in_world(&folder, "run", &args);
    // Simulated robots may finish before the coordinator has heard of the disturbance.
    let is_made_up_for = code == 0 && Steps::applied(&folder).robots("inspect").len() == 1;
    let is_reported = code == 1 && result["reason"].as_str().unwrap().contains("never held");
    assert!(is_made_up_for || is_reported, "{result:#}");
}

#[test]
#[ignore = "long"]
fn a_restarted_coordinator_still_knows_what_was_reached_and_by_whom() {
    let folder = world(FARM, MONDAY);
    let instruction = "Bring crate 1 to the hill, then to the well, then return to the shed";
    let (code, result) = in_world(
        &folder,
        "run",
        &[instruction, "--run-dir=run", "--fault=kill coordinator before 2 back 300ms"],
    );
    assert_eq!(code, 0, "{result:#}");
    let steps = Steps::applied(&folder);
    let carriers = steps.robots("unload");
    assert_eq!((carriers.len(), steps.end_of(carriers[1])), (2, Some("shed")));
}

#[test]
#[ignore = "long"]
fn a_standing_team_uses_the_right_robots() {
    let folder = world(FARM, MONDAY);
    let team = Team::up(&folder, &["--world", "w"]);
    for instruction in
        ["Have husky wash panel 1", "Photograph the gate, then go to the well, then return to the shed"]
    {
        let mission = team.ok(&["submit", instruction, "--wait"]);
        assert_eq!(mission["state"], "done", "{mission:#}");
    }
    drop(team);
    let steps = Steps::applied(&folder);
    assert_eq!(steps.robots("wash"), ["husky"]);
    steps.assert_all_end_at("photograph", "shed");
}

#[test]
fn a_tool_is_put_back_whichever_argument_the_load_is() {
    let folder = world(
        "(define (domain yard) (:requirements :typing) (:types robot bay item)
          (:predicates (at ?r - robot ?b - bay) (stores ?b - bay ?i - item) (holds ?r - robot ?i - item) (swept ?b - bay))
          (:action go :parameters (?r - robot ?a ?b - bay) :precondition (at ?r ?a) :effect (and (not (at ?r ?a)) (at ?r ?b)))
          (:action take :parameters (?r - robot ?i - item ?b - bay) :precondition (and (at ?r ?b) (stores ?b ?i))
            :effect (and (not (stores ?b ?i)) (holds ?r ?i)))
          (:action put :parameters (?r - robot ?i - item ?b - bay) :precondition (and (at ?r ?b) (holds ?r ?i))
            :effect (and (stores ?b ?i) (not (holds ?r ?i))))
          (:action sweep :parameters (?r - robot ?i - item ?b - bay) :precondition (and (at ?r ?b) (holds ?r ?i))
            :effect (swept ?b)))",
        "(define (problem p) (:domain yard) (:objects r1 - robot bay1 bay2 bay3 - bay broom1 - item)
          (:init (at r1 bay2) (stores bay1 broom1)) (:goal (and (swept bay1) (swept bay3))))",
    );
    folder.file("w/world.toml", "[restore]\n\"(stores ?b ?i)\" = true\n");
    let (code, result) = in_world(&folder, "run", &["--bus=inproc"]);
    assert_eq!((code, &result["tidy"]["restored"]), (0, &json!(["(stores bay1 broom1)"])), "{result:#}");
}

//! A robot that could just stand by does not make the plan worse.

use crate::tools::{Folder, json, output};

/// robot26 can pick up and slice, but cannot put the knife down.
#[test]
#[ignore = "long"]
fn an_award_that_makes_another_job_impossible_is_taken_back() {
    let folder = Folder::new("extra-robot");
    let goal =
        "(and (sliced Tomato_1) (in Knife_1 Drawer_1) (in ButterKnife_1 Drawer_1) (in Apple_1 CounterTop_2)
        (in Spoon_1 SinkBasin_1) (in Fork_1 SinkBasin_1) (in Bowl_1 CounterTop_3) (in Cup_1 CounterTop_4)
        (in Spatula_1 CounterTop_1) (in Kettle_1 CounterTop_2))";
    let plan = |team: &str| {
        let args =
            ["solve", "--scene=FloorPlan6", "--team", team, "--goal", goal, "--no-improve", "--format=json"];
        json(&output(&folder, &args)).1["plan"].take()
    };
    let team = "robot1,robot2,robot3,robot4,robot9,robot17,robot18";
    let (smaller, larger) = (plan(team), plan(&format!("{team},robot26")));
    assert_eq!(larger["allocator"], "sequential", "{larger}");
    assert!(larger["makespan"].as_f64().unwrap() <= 1.2 * smaller["makespan"].as_f64().unwrap(), "{larger}");
}

#[test]
#[ignore = "long"]
fn the_only_robot_that_can_do_a_job_keeps_it() {
    let goal = "(and (sliced Tomato_1) (in Knife_1 Drawer_1))";
    let args = ["solve", "--scene=FloorPlan6", "--team=robot17,robot26", "--goal", goal, "--format=json"];
    let (code, result) = json(&output(&Folder::new("only-robot"), &args));
    assert_eq!(code, 0, "{result}");
}

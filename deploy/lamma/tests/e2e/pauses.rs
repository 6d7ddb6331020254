//! A robot that nobody can replace is paused.

use crate::tools::*;

/// Only robot17 can open the fridge.
fn paused(name: &str, more: &[&str]) -> (i32, serde_json::Value) {
    // The launcher is to notice the pause, before the coordinator misses a step.
    let more = [more, &["--stall-limit", "60"]].concat();
    json(&output(&Folder::new(name), &run_args("Put the tomato in the fridge", "robot17,robot24", &more)))
}

#[test]
#[ignore = "long"]
fn an_irreplaceable_robot_is_waited_for() {
    let (code, result) = paused("paused-back", &["--fault", "pause robot17 before 3 for 6s"]);
    assert_eq!(code, 0, "{result}");
    assert!(result["recoveries"].to_string().contains("robot17 is back"), "{result}");
}

#[test]
#[ignore = "long"]
fn but_no_longer_than_the_return_limit() {
    let more = ["--fault", "pause robot17 before 2 for 60s", "--return-limit", "0.2"];
    let (code, result) = paused("paused-gone", &more);
    assert_eq!(code, 10, "{result}");
    assert!(result["reason"].as_str().unwrap().contains("robot17 is paused"), "{result}");
}

//! Round numbers fit, whatever cannot be done costs only itself, and plans allow for noise and for waits.

use serde_json::{Map, Value, json};

use crate::jobs::{reason, row, rows, run, site};

fn done(result: &Value) -> usize {
    rows(result).iter().filter(|row| row["state"] == "done").count()
}

fn time(result: &Value, job: &str, key: &str) -> f64 {
    row(result, job)[key].as_f64().unwrap_or_else(|| panic!("{job} has no {key} in {result}"))
}

fn steps<'a>(result: &'a Value, robot: &'a str) -> impl Iterator<Item = &'a Value> {
    result["plan"]["actions"].as_array().into_iter().flatten().filter(move |step| step["robot"] == robot)
}

/// One medic, whose row has these further keys, with a ward 30 m away and a lab at an odd distance.
fn clinic(robot: &Value, jobs: &Value) -> Value {
    let mut ada = json!({"kind": "medic", "at": "hall"});
    ada.as_object_mut().unwrap().extend(robot.as_object().unwrap().clone());
    json!({
        "places": {"hall": [0, 0], "ward": [30, 0], "lab": [7, 41]},
        "kinds": {"medic": {"skills": ["treat"]}},
        "robots": {"ada": ada},
        "work": {"treat": {"takes": 30}},
        "jobs": jobs,
    })
}

#[test]
fn windows_without_any_slack_are_met_at_any_time() {
    let day_60 = 60 * 86_400;
    let jobs = json!({
        "treat first": {"at": "ward", "deadline": 60, "reward": 1},
        "treat second": {"at": "ward", "earliest": 100, "deadline": 130, "reward": 1},
        "treat third": {"at": "lab", "earliest": day_60, "deadline": day_60 + 30, "reward": 1},
    });
    let result = run(&site(&clinic(&json!({}), &jobs)), &[]);
    assert_eq!(done(&result), 3, "{result}");
    assert_eq!(
        (time(&result, "treat second", "start"), time(&result, "treat second", "deadline")),
        (100.0, 130.0)
    );
}

#[test]
fn jobs_fill_a_shift_exactly_and_no_further() {
    for (count, takes, fitting) in [(8, 3_600.0, 8), (4, 7_200.0, 4), (32, 900.0, 32), (8, 3_600.01, 7)] {
        let job = |number| (format!("treat case{number}"), json!({"at": "hall", "takes": takes}));
        let jobs = Value::Object(Map::from_iter((0..count).map(job)));
        let result = run(&site(&clinic(&json!({"shift": [28_800, 57_600]}), &jobs)), &["--best-effort"]);
        assert_eq!(done(&result), fitting, "{count} jobs of {takes} s: {result}");
    }
}

#[test]
#[ignore = "long"]
fn the_detours_of_a_large_site_prove_nothing() {
    let place =
        |number: u64| (format!("p{number}"), json!([number * 617 % 1_000, number * number * 31 % 997]));
    let mut data = clinic(&json!({}), &json!({"treat cut": {"at": "far", "takes": 1, "deadline": 1_222}}));
    data["places"]
        .as_object_mut()
        .unwrap()
        .extend((1..120).map(place).chain([("far".into(), json!([1_000, 700]))]));
    assert_eq!(run(&site(&data), &[])["outcome"], "success");

    let job = |number| (format!("treat case{number}"), json!({"at": format!("p{number}"), "reward": 1}));
    data["jobs"].as_object_mut().unwrap().extend((1..120).map(job));
    assert_eq!(run(&site(&data), &[])["outcome"], "success");
    data["jobs"]["treat cut"]["deadline"] = json!(1_200);
    assert_eq!(run(&site(&data), &[])["outcome"], "gave_up");
}

#[test]
fn a_robot_that_cannot_get_home_goes_as_far_as_it_can_and_costs_no_other_job() {
    let job = |at: &str| json!({"at": at, "reward": 5});
    let folder = site(&json!({
        "places": {"home": [0, 0], "porch": [10, 0], "stairs": [40, 0], "ward": [100, 0], "hall": [0, 30]},
        "kinds": {"nurse": {"skills": ["treat"]}, "cleaner": {"skills": ["mop"]}},
        "robots": {
            "nina": {"kind": "nurse", "at": "ward", "end": "home", "shift": [0, 120]},
            "carl": {"kind": "cleaner", "at": "home"},
        },
        "work": {"mop": {"takes": 20}, "treat": {"takes": 10}},
        "jobs": {"treat cut": {"at": "ward"}, "mop floor1": job("hall"), "mop floor2": job("home"), "mop floor3": job("ward")},
    }));
    let result = run(&folder, &["--fault", "pause nina at time 5 for 30"]);
    assert_eq!(done(&result), 4, "{result}");
    assert!(result["reason"].as_str().unwrap().contains("nina to its final place home"), "{result}");
    assert_eq!(steps(&result, "nina").last().unwrap()["args"].as_array().unwrap().last().unwrap(), "stairs");
}

#[test]
fn a_reward_does_not_rule_out_a_hand_over() {
    for rewarded in ["carry crate1", "wash floor1"] {
        let mut data = json!({
            "places": {"shed": [0, 0], "gate": [30, 0], "barn": [100, 0]},
            "kinds": {"cart": {"payload": 1}, "mopper": {"skills": ["wash"]}},
            "robots": {
                "early": {"kind": "cart", "at": "shed", "shift": [0, 60]},
                "late": {"kind": "cart", "at": "gate", "shift": [60, 150]},
                "cleaner": {"kind": "mopper", "at": "shed"},
            },
            "jobs": {
                "carry crate1": {"from": "shed", "to": "barn"},
                "wash floor1": {"at": "shed", "takes": 20},
                "wash floor2": {"at": "barn", "takes": 20, "deadline": 50, "reward": 1},
            },
        });
        data["jobs"][rewarded]["reward"] = json!(5);
        let result = run(&site(&data), &[]);
        assert_eq!((&result["outcome"], done(&result)), (&json!("success"), 2), "{result}");
        assert!(reason(&result, "wash floor2").contains("deadline is 50 s"), "{result}");
    }
}

#[test]
fn under_noise_a_final_place_gets_its_margin_before_an_optional_job() {
    let jobs = json!({"treat cut": {"at": "ward", "reward": 1}, "treat near": {"at": "hall", "takes": 4, "reward": 1}});
    let folder = site(&clinic(&json!({"end": "hall", "shift": [0, 100]}), &jobs));
    assert_eq!(done(&run(&folder, &[])), 2);
    let noisy = run(&folder, &["--fault", "vary each by 30%"]);
    assert_eq!((&noisy["outcome"], &row(&noisy, "treat near")["state"]), (&json!("success"), &json!("done")));
    assert_eq!(row(&noisy, "treat cut")["state"], "skipped");
}

#[test]
fn a_robot_that_ends_early_takes_a_job_that_was_left_out() {
    let jobs = json!({
        "treat long": {"at": "hall", "takes": 100, "deadline": 110},
        "treat short": {"at": "hall", "takes": 20, "deadline": 110, "reward": 3},
    });
    let folder = site(&clinic(&json!({}), &jobs));
    let noisy = |seed: u32| run(&folder, &["--seed", &seed.to_string(), "--fault", "vary each by 30%"]);
    let is_early = |result: &Value| row(result, "treat long")["end"].as_f64().is_some_and(|end| end < 85.0);
    let result = (0..40).map(noisy).find(is_early).unwrap();
    assert!(
        result["account"]["end"].as_f64().unwrap() > time(&result, "treat long", "end") + 1.0,
        "{result}"
    );
}

/// Five walls in a row for one painter.
fn walls() -> Value {
    let job = |number| (format!("paint wall{number}"), json!({"at": format!("spot{number}")}));
    json!({
        "places": Map::from_iter((0..=5).map(|number| (format!("spot{number}"), json!([5 * number, 0])))),
        "kinds": {"painter": {"skills": ["prime", "paint"]}},
        "robots": {"pia": {"kind": "painter", "at": "spot0"}},
        "work": {"prime": {"takes": 60}, "paint": {"takes": 90, "after": "prime", "wait": "5 min"}},
        "jobs": Map::from_iter((1..=5).map(job)),
    })
}

fn span(result: &Value, action: &str, object: &str) -> (f64, f64) {
    let is_it =
        |step: &&Value| step["action"] == action && step["args"].as_array().unwrap().contains(&json!(object));
    let mut all = result["plan"]["actions"].as_array().unwrap().iter();
    let step = all.rfind(is_it).unwrap_or_else(|| panic!("no {action} {object} in {result}"));
    let start = step["start"].as_f64().unwrap();
    (start, start + step["duration"].as_f64().unwrap())
}

#[test]
fn a_robot_does_other_work_while_a_job_waits() {
    let result = run(&site(&walls()), &[]);
    assert!(result["plan"]["makespan"].as_f64().unwrap() < 840.0, "{result}");
    for wall in (1..=5).map(|number| format!("wall{number}")) {
        assert!(span(&result, "paint", &wall).0 >= span(&result, "prime", &wall).1 + 300.0, "{result}");
        assert_eq!(row(&result, &format!("paint {wall}"))["robots"], json!(["pia"]));
    }
}

#[test]
#[ignore = "long"]
fn a_wait_holds_for_crews_and_loads_under_faults() {
    let mut data = walls();
    data["kinds"]["painter"]["payload"] = json!(1);
    for name in ["pat", "pim"] {
        data["robots"][name] = json!({"kind": "painter", "at": "spot5"});
    }
    data["work"]["hang"] = json!({"takes": 20, "crew": ["paint", "paint"]});
    data["jobs"]["carry frame"] = json!({"from": "spot0", "to": "spot3", "after": "paint wall3", "wait": 40});
    data["jobs"]["hang picture"] =
        json!({"at": "spot3", "after": ["carry frame", "paint wall2"], "wait": 70});
    let folder = site(&data);
    for fault in
        ["kill pat at time 100", "kill pia at time 430", "vary each by 40%", "pause pim at time 200 for 300"]
    {
        let result = run(&folder, &["--fault", fault]);
        assert_eq!(result["outcome"], "success", "{fault}: {result}");
        let (start, end) = (|job| time(&result, job, "start"), |job| time(&result, job, "end"));
        assert!(start("carry frame") >= end("paint wall3") + 39.999, "{fault}: {result}");
        let before = end("carry frame").max(end("paint wall2"));
        assert!(start("hang picture") >= before + 69.999, "{fault}: {result}");
    }
}

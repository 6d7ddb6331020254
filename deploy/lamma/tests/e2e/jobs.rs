//! The result's rows: one for each job however the goal is written, with who did it, or the true reason why nobody did.

use lamma_testbed::rng::Rng;
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::{Value, json};

use crate::sites::WORKSHOP;
use crate::tools::{self, Folder, output};
use crate::worlds::in_world;

pub fn site(site: &Value) -> Folder {
    let folder = Folder::new("jobs");
    folder.file("site.json", &site.to_string());
    create(folder, &["--site", "site.json"])
}

fn create(folder: Folder, source: &[&str]) -> Folder {
    let created = output(&folder, &[&["new", "--world", "w"], source].concat());
    assert!(created.status.success(), "{created:?}");
    folder
}

pub fn shipped(name: &str) -> Folder {
    let folder = Folder::new("jobs");
    assert!(output(&folder, &["new", "--world", name]).status.success());
    std::fs::rename(folder.0.join(name), folder.0.join("w")).unwrap();
    folder
}

pub fn run(folder: &Folder, more: &[&str]) -> Value {
    let options = ["--bus", "inproc", "--effort", "quick", "--time-limit", "600"];
    in_world(folder, "run", &[more, &options].concat()).1
}

pub fn rows(result: &Value) -> &[Value] {
    result["jobs"].as_array().unwrap_or_else(|| panic!("{result}"))
}

pub fn row<'a>(result: &'a Value, name: &str) -> &'a Value {
    rows(result).iter().find(|row| row["name"] == name).unwrap_or_else(|| panic!("no {name} in {result}"))
}

pub fn reason<'a>(result: &'a Value, name: &str) -> &'a str {
    row(result, name)["reason"].as_str().unwrap_or_else(|| panic!("{name} has no reason in {result}"))
}

fn medics(count: u64, places: &Value, jobs: &Value) -> Folder {
    let robots = (1..=count).map(|number| (format!("medic{number}"), json!({"kind": "medic", "at": "camp"})));
    site(&json!({
        "places": places,
        "kinds": {"medic": {"skills": ["treat"]}},
        "robots": serde_json::Map::from_iter(robots),
        "work": {"treat": {"takes": 60}},
        "jobs": jobs,
    }))
}

const EVERY_VICTIM: &str = "(forall (?v - victim) (treated ?v))";

#[test]
fn a_forall_has_a_row_for_each_job() {
    let folder = medics(
        1,
        &json!({"camp": [0, 0], "mill": [100, 0], "barn": [-100, 0]}),
        &json!({
            "treat victim1": {"at": "mill", "deadline": 200},
            "treat victim2": {"at": "barn", "deadline": 200},
            "treat victim3": {"at": "camp"},
        }),
    );
    let result = run(&folder, &["--best-effort", "--goal", EVERY_VICTIM]);
    let missed = Vec::from_iter(rows(&result).iter().filter(|row| row["state"] != "done"));
    assert_eq!((rows(&result).len(), missed.len()), (3, 1), "{result}");
    assert!(missed[0]["reason"].as_str().unwrap().contains("its deadline of 3 min 20 s"), "{result}");
    assert_eq!(result["measures"]["jobs_done"], 2);
}

in_both_tiers!(a_list_a_forall_and_an_instruction_give_the_same_rows);
fn a_list_a_forall_and_an_instruction_give_the_same_rows(tier: Tier) {
    for seed in 0..tier.pick(1, 6) {
        let mut rng = Rng::new(seed);
        let (mut places, mut jobs, mut facts) = (json!({"camp": [0, 0]}), json!({}), String::new());
        for number in 1..=rng.range(2, 5) {
            places[format!("house{number}")] = json!([rng.range(1, 200), rng.range(1, 200)]);
            let mut job = json!({"at": format!("house{number}")});
            // The first job can always be done.
            if number > 1 && rng.chance(0.5) {
                job["deadline"] = json!(rng.range(100, 400));
            }
            jobs[format!("treat victim{number}")] = job;
            facts += &format!(" (treated victim{number})");
        }
        let folder = medics(rng.range(1, 2), &places, &jobs);
        let listed = run(&folder, &["--best-effort", "--goal", &format!("(and{facts})")]);
        assert_eq!(rows(&listed).len(), jobs.as_object().unwrap().len());
        for task in [&["--goal", EVERY_VICTIM][..], &["Treat every victim"]] {
            let result = run(&folder, &[task, &["--best-effort"]].concat());
            assert_eq!(result["jobs"], listed["jobs"], "seed {seed}, {task:?}");
        }
    }
}

#[test]
fn switching_off_has_a_robot_and_times() {
    let args =
        ["run", "Switch off the light", "--scene", "FloorPlan6", "--team", "robot1", "--bus", "inproc"];
    let folder = Folder::new("jobs");
    let more = ["--format", "json", "--run-dir", "run"];
    let (_, result) = tools::json(&output(&folder, &[&args[..], &more].concat()));
    let events = crate::report::record(&folder.0.join("run"));
    assert_eq!(events.iter().find(|it| it["kind"] == "room").unwrap()["moves"], json!(["GoToObject"]));
    let [job] = rows(&result) else { panic!("{result}") };
    assert_eq!((&job["robots"], job["end"].as_f64()), (&json!(["robot1"]), Some(2.0)), "{job}");
}

#[test]
fn a_dropped_load_is_delivered_when_its_robot_is_lost() {
    let folder = site(&json!({
        "places": {"shed": [0, 0], "barn": [30, 0], "yard": [0, 40]},
        "kinds": {"cart": {"payload": 1}},
        "robots": {"c1": {"kind": "cart", "at": "shed"}, "c2": {"kind": "cart", "at": "yard"}},
        "jobs": {"carry crate1": {"from": "shed", "to": "barn", "takes": 600}},
    }));
    let result = run(&folder, &["--fault", "kill c1 at time 640"]);
    let end = row(&result, "carry crate1")["end"].as_f64().unwrap();
    assert!(640.0 <= end && end <= result["measures"]["makespan"].as_f64().unwrap(), "{result}");
}

#[test]
#[ignore = "long"]
fn a_missed_final_place_is_explained_by_the_shift() {
    let robot = json!({"kind": "scout", "at": "depot", "end": "depot", "shift": [0, 1200]});
    let (mut places, mut jobs) = (json!({"depot": [0, 0]}), json!({}));
    for number in 0..4 {
        places[format!("row{number}")] = json!([40 * (number + 1), -60]);
        jobs[format!("scan plant{number}")] = json!({"at": format!("row{number}")});
    }
    let folder = site(&json!({
        "places": places,
        "kinds": {"scout": {"skills": ["scan"]}},
        "robots": {"r1": robot, "r2": robot},
        "work": {"scan": {"takes": 30}},
        "jobs": jobs,
    }));
    let result = run(&folder, &["--fault", "slow r1 at time 100 by 12"]);
    let why = result["reason"].as_str().unwrap();
    assert!(why.contains("final place depot") && why.contains("shift") && !why.contains('('), "{why}");
}

#[test]
#[ignore = "long"]
fn a_reason_names_the_fault_and_not_the_last_repair() {
    let folder = Folder::new("jobs");
    folder.file("site.toml", WORKSHOP);
    let result = run(&create(folder, &["--site", "site.toml"]), &["--fault", "pause ox at time 10 for 200"]);
    let why = reason(&result, "polish beam1");
    assert!(why.contains("ox was lost") && why.contains("deadline of 2 min 30 s"), "{why}");

    let result = run(&shipped("rescue"), &["--fault", "kill medics at time 100"]);
    let why = reason(&result, "treat victim1");
    assert!(why.contains("medic1 and medic2 were lost"), "{why}");
}

#[test]
#[ignore = "long"]
fn an_undiscovered_job_has_not_arrived() {
    let result = run(&shipped("rescue"), &["--fault", "kill drones at time 50"]);
    let hidden = Vec::from_iter(rows(&result).iter().filter(|row| row["state"] == "undiscovered"));
    assert!(!hidden.is_empty() && hidden.iter().all(|row| row["arrived"].is_null()), "{result}");
}

#[test]
fn a_step_belongs_to_the_sub_task_that_needs_it() {
    let folder = shipped("solar");
    run(&folder, &["--run-dir", "run"]);
    let events = crate::report::record(&folder.0.join("run"));
    let event = |kind: &str| events.iter().find(|event| event["kind"] == kind).unwrap();
    let subtasks = event("understood")["subtasks"].as_array().unwrap();
    let washing = subtasks.iter().find(|subtask| subtask["goal"] == "(washed panel1)").unwrap();
    let steps = event("plan")["steps"].as_array().unwrap();
    let inspection = steps.iter().find(|it| it["action"] == "inspect" && it["args"][0] == "panel1").unwrap();
    assert_eq!(inspection["subtasks"], json!([washing["id"]]));
}

#[test]
fn a_site_offers_only_the_kinds_that_its_author_wrote() {
    let refused = output(&shipped("solar"), &["run", "--world", "w", "--fault", "kill nobody at time 1"]);
    let message = String::from_utf8_lossy(&refused.stderr);
    assert!(message.contains("drones") && !message.contains("aerials"), "{message}");
}

//! Worlds that are generated from site files run as their sites describe.

mod drafts;
mod objects;
mod staleness;

use serde_json::Value;

use crate::tools::{Folder, json, output};

/// Has a crew, a tool, stations, a load and windows, and names that PDDL cannot spell.
pub const WORKSHOP: &str = r#"
[places]
store = [0, 0]
"Café <b>\"1\"</b>" = [20, 0]
bay2 = [20, 15]
bench1 = [0, 10]
bench2 = [5, 15]

[kinds]
lifter = { skills = ["lift"], payload = 50 }
fitter = { speed = 2, skills = ["weld", "polish", "test"] }

[robots]
ox = { kind = "lifter", at = "store" }
"Adá" = { kind = "fitter", at = "store" }
bo = { kind = "fitter", at = "bay2" }

[tools]
buffer = { at = "store", takes = 10 }

[work]
install = { takes = 40, crew = ["lift", "weld"] }
polish = { takes = 25, tool = "buffer", after = "install" }
test = { takes = 30, stations = ["bench1", "bench2"] }

[jobs]
"polish beam1" = { at = "Café <b>\"1\"</b>", deadline = 150 }
"polish beam2" = { at = "bay2" }
"test sample1" = { after = "install beam1" }
"carry crate1" = { from = "bay2", to = "store", weight = 30, earliest = 140 }
"#;

fn create(folder: &Folder, args: &[&str]) {
    let created = output(folder, args);
    assert!(created.status.success(), "{}", String::from_utf8_lossy(&created.stderr));
    let (code, shown) = json(&output(folder, &["show", "--world", args[2], "--format", "json"]));
    assert_eq!((code, &shown["warnings"]), (0, &serde_json::json!([])));
}

fn steps(folder: &Folder, args: &[&str]) -> Vec<Value> {
    let (code, result) = json(&output(folder, &[args, &["--format", "json", "--effort", "quick"]].concat()));
    assert_eq!(code, 0, "{result}");
    result["plan"]["actions"].as_array().unwrap().clone()
}

/// The step of this action that names the object, with its start and its end.
fn step<'a>(steps: &'a [Value], action: &str, object: &str) -> (&'a Value, f64, f64) {
    let names = |step: &Value| step["args"].as_array().unwrap().contains(&object.into());
    let step = steps.iter().find(|step| step["action"] == action && names(step));
    let step = step.unwrap_or_else(|| panic!("no {action} {object} in {steps:?}"));
    let start = step["start"].as_f64().unwrap();
    (step, start, start + step["duration"].as_f64().unwrap())
}

#[test]
fn the_solar_farm_keeps_its_skills_and_its_order() {
    let folder = Folder::new("site-solar");
    create(&folder, &["new", "--world", "solar"]);
    let site = std::fs::read_to_string(folder.0.join("solar/site.toml")).unwrap();
    folder.file("solar/site.toml", &site.replace("range = 200", "range = 170"));
    create(&folder, &["new", "--world", "solar", "--site", "solar/site.toml"]);
    let steps = steps(&folder, &["run", "--world", "solar"]);
    let (repair, start, _) = step(&steps, "repair", "panel4");
    assert_eq!(repair["robot"], "spot");
    assert!(step(&steps, "inspect", "panel4").2 <= start && step(&steps, "put-down", "fuse1").2 <= start);
    // The drone's round is longer than its range.
    assert_eq!(step(&steps, "recharge", "shed").0["robot"], "crazyflie");
    let last_flight = steps.iter().rfind(|step| step["action"] == "fly").unwrap();
    assert_eq!(last_flight["args"][1], "shed");
}

#[test]
fn an_instruction_reaches_every_object_of_a_type() {
    let folder = Folder::new("site-instruction");
    create(&folder, &["new", "--world", "solar"]);
    let steps = steps(&folder, &["solve", "Wash every panel", "--world", "solar"]);
    assert_eq!(steps.iter().filter(|step| step["action"] == "wash").count(), 4);
}

#[test]
fn crews_tools_stations_and_windows_are_respected() {
    let folder = Folder::new("site-workshop");
    folder.file("site.toml", WORKSHOP);
    create(&folder, &["new", "--world", "shop", "--site", "site.toml"]);
    let steps = steps(&folder, &["run", "--world", "shop"]);
    let (install, _, installed) = step(&steps, "install", "beam1");
    let (polish, start, end) = step(&steps, "polish", "beam1");
    assert_eq!(install["robots"], serde_json::json!([install["robot"], install["args"][0]]));
    assert!(installed <= start && end <= 150.0 && installed <= step(&steps, "test", "sample1").1);
    assert!(steps.iter().any(|step| step["action"] == "change-tool" && step["robot"] == polish["robot"]));
    assert_eq!(polish["args"][1], "cafe-b-1-b");
    assert!(step(&steps, "pick-up", "crate1").1 >= 140.0);
}

#[test]
fn a_refused_site_exits_with_20_and_writes_nothing() {
    let folder = Folder::new("site-refused");
    folder.file("site.toml", &WORKSHOP.replace("tool = \"buffer\"", "tool = \"bufer\""));
    let refused = output(&folder, &["new", "--world", "shop", "--site", "site.toml"]);
    let message = String::from_utf8_lossy(&refused.stderr);
    assert_eq!(refused.status.code(), Some(20));
    assert!(
        message.contains("site.toml: line 23: ") && message.contains("did you mean `buffer`?"),
        "{message}"
    );
    assert!(!folder.0.join("shop").exists());
}

fn makespan(folder: &Folder, site: &str) -> f64 {
    let (code, result) =
        json(&output(folder, &["run", "--world", site, "--bus", "inproc", "--format", "json"]));
    assert_eq!(code, 0, "{result}");
    result["plan"]["makespan"].as_f64().unwrap()
}

#[test]
fn places_that_differ_in_a_sign_stay_apart() {
    let folder = Folder::new("site-signs");
    folder.file(
        "ways.csv",
        "from,to,distance\nLobby,Level 1,20\nLobby,Garage,200\nGarage,Level -1,300\nLevel -1,Archive,10\n",
    );
    let site = "distances = 'ways.csv'\nkinds.cart.payload = 5\nrobots.r1 = { kind = 'cart', at = 'Lobby' }\n\
                jobs.'carry box' = { from = 'Lobby', to = 'Archive' }";
    folder.file("site.toml", site);
    assert_eq!(makespan(&folder, "site.toml").round(), 520.0);
    let steps =
        steps(&folder, &["solve", "Carry the box to Level -1", "--world", "site.toml", "--bus", "inproc"]);
    assert_eq!(step(&steps, "put-down", "box").0["args"][1], "level-minus-1");
}

#[test]
fn a_one_way_ring_is_driven_forwards() {
    let folder = Folder::new("site-one-way");
    let site = r#"{"distances": {"dock": {"mill": 10, "kiln": null}, "mill": {"kiln": 10, "dock": null}, "kiln": {"dock": 10, "mill": null}},
        "kinds": {"cart": {"skills": ["check"]}}, "robots": {"r1": {"kind": "cart", "at": "dock", "end": "dock"}},
        "jobs": {"check belt1": {"at": "mill", "takes": 1}}}"#;
    folder.file("site.json", site);
    assert_eq!(makespan(&folder, "site.json").round(), 31.0);
}

#[test]
fn a_job_may_take_no_time() {
    let folder = Folder::new("site-instant");
    let site = "places = { a = [0, 0], b = [10, 0] }\nkinds.van = { skills = 'visit', payload = 1 }\n\
                robots.r1 = { kind = 'van', at = 'a' }\nwork = { visit.takes = 0, carry.takes = 0 }\n\
                jobs.'visit client' = { at = 'b', earliest = 30, deadline = 30 }\n\
                jobs.'carry box' = { from = 'b', to = 'a', after = 'visit client' }";
    folder.file("site.toml", site);
    assert_eq!(makespan(&folder, "site.toml").round(), 40.0);
}

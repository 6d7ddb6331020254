//! The released task files: every line is read or reported.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::path::PathBuf;

use lamma_domains::matthor::{Import, RobotIds, import};

fn folder(name: &str) -> PathBuf {
    let beside = || PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../../shared/data");
    let root = std::env::var_os("LAMMA_SHARED").map_or_else(beside, PathBuf::from).join(name);
    assert!(root.is_dir(), "{} is missing", root.display());
    root
}

fn read_all(name: &str) -> Vec<(String, Import)> {
    let root = folder(name);
    let robots = RobotIds::from_json(&std::fs::read_to_string(root.join("robots.json")).unwrap()).unwrap();
    let mut files: Vec<PathBuf> =
        std::fs::read_dir(root.join("tasks")).unwrap().map(|f| f.unwrap().path()).collect();
    files.sort();
    let read = |path: &PathBuf| {
        let file = path.file_name().unwrap().to_string_lossy().into_owned();
        let text = std::fs::read_to_string(path).unwrap();
        (file.clone(), import(&file, &text, name, &robots))
    };
    files.iter().map(read).collect()
}

#[test]
#[ignore = "needs third-party data"]
fn every_line_of_mat_thor_is_read_or_reported() {
    let files = read_all("mat-thor");
    let mut count = [0; 6];
    for (file, import) in &files {
        for task in &import.tasks {
            println!("{} [{}] {}", task.task.id, task.task.category, task.task.instruction);
            println!("    goal {}", serde_json::to_string(&task.task.goal).unwrap());
            task.repairs.iter().for_each(|r| println!("    repaired: {r}"));
            task.impossible.iter().for_each(|r| println!("    impossible: {r}"));
            task.agreement.reasons.iter().for_each(|r| println!("    disagrees: {r}"));
            count[0] += 1;
            count[1] += usize::from(task.impossible.is_some());
            count[2] += usize::from(task.agreement.agrees);
            count[3] += usize::from(task.impossible.is_none() && task.agreement.agrees);
            count[4] += usize::from(!task.repairs.is_empty());
            if task.impossible.is_none() {
                task.task.world(0).unwrap_or_else(|e| panic!("{}: {e}", task.task.id));
            }
        }
        for unread in &import.unread {
            println!("{file}:{}: not read: {}", unread.line, unread.what);
            count[5] += 1;
        }
    }
    println!("read, impossible, agreeing, agreeing and possible, repaired, not read: {count:?}");
    assert_eq!(count[0] + count[5], 51, "lines of the release of June 2025");
    assert_eq!(count[5], 0, "all of them can be read");
}

#[test]
#[ignore = "needs third-party data"]
fn every_line_of_smart_llm_is_read_or_reported() {
    let files = read_all("smart-llm");
    let mut read = 0;
    for (file, import) in &files {
        for task in &import.tasks {
            let id = &task.task.id;
            println!("{id} {} {:?} {:?}", task.task.instruction, task.impossible, task.agreement);
        }
        assert!(import.unread.is_empty(), "{file}: {:?}", import.unread);
        read += import.tasks.len();
    }
    assert_eq!(read, 36);
}

#[test]
fn files_in_small_letters_are_read() {
    let line = r#"{"task": "slice the apple and turn off the light", "robots": [1], "object_states": [
        {"Name": "apple", "contains": [], "state": "sliced"}, {"name": "light switch", "contains": [], "state": "off"},
        {"name": "fridge", "contains": ["tomato"], "state": null}], "trans": 0, "max_trans": 1}"#;
    for (file, category) in [
        ("floorplan6.json", "compound"),
        ("FLOORPLAN6PDDL.JSON", "complex"),
        ("floorplan_6_vague.jsonl", "vague"),
    ] {
        let found = import(file, &line.replace('\n', " "), "mine", &RobotIds::default());
        let [task] = &found.tasks[..] else { panic!("{file}: {found:?}") };
        assert_eq!((task.impossible.as_deref(), task.task.category.as_str()), (None, category), "{file}");
        assert_eq!(task.task.scene, "FloorPlan6");
        let goal = r#"[{"object":"Apple","is":{"isSliced":true}},{"object":"LightSwitch","is":{"isToggled":false}},{"object":"Fridge","contains":["Tomato"]}]"#;
        assert_eq!(serde_json::to_string(&task.task.goal).unwrap(), goal);
        assert!(
            task.agreement.reasons.len() == 2,
            "only the tomato and its fridge are not said: {:?}",
            task.agreement
        );
    }
}

#[test]
fn robots_are_read_as_they_are_written_down() {
    let robot = r#"{"skills": ["gotoobject", "Switch On"], "mass": "2"}"#;
    let lists = [
        format!("[{robot}, {robot},]"),
        format!("{{\"robots\": [{robot}, {robot}]}}"),
        format!("# mine\n{robot}\n{robot}\n"),
    ];
    let read =
        lists.each_ref().map(|text| RobotIds::from_json(text).unwrap_or_else(|e| panic!("{text}: {e}")));
    assert!(read[0] == read[1] && read[1] == read[2]);
    for (text, wanted) in [("", "is empty"), (&robot.replace("mass", "mas"), "missing key `mass_capacity`")] {
        let error = RobotIds::from_json(text).unwrap_err().to_string();
        assert!(error.contains(wanted), "{error}");
    }
}

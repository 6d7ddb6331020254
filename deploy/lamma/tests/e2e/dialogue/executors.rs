//! Executors get no step for a reading that is a guess, until it is confirmed.

use serde_json::{Value, json};

use super::{KITCHEN, answer, chat, run, say, worlds};
use crate::team::Team;
use crate::tools::Folder;

const EXECUTOR: [&str; 2] = ["--executor", "sh executor.sh ok"];
/// The grammar leaves out the second clause, and says so.
const HALF_READ: &str = "Bring tote1 to bay3 and mop the floor";

fn with_executor(name: &str) -> Folder {
    let folder = worlds(name, 2);
    folder.file("executor.sh", include_str!("../../cases/executor.sh"));
    folder
}

/// Whether any executor has received a step since the last call.
fn has_acted(folder: &Folder) -> bool {
    let mut has_acted = false;
    for robot in ["robot1", "r1", "r2", "r3", "r4", "k1", "k2"] {
        has_acted |= std::fs::remove_file(folder.0.join(format!("{robot}.log"))).is_ok();
    }
    has_acted
}

fn is_asked(mission: &Value) -> bool {
    let reason = mission["reason"].as_str().unwrap_or_default();
    mission["state"] == "needs_clarification" && reason.contains("--no-confirm")
}

#[test]
#[ignore = "long"]
fn a_run_asks_before_executors_act_on_a_guess() {
    let folder = with_executor("guess-run");
    let in_kitchen = |text: &str, more: &[&str]| {
        let (code, result) = run(&folder, &[&["run", text][..], &KITCHEN, &EXECUTOR, more].concat());
        assert_eq!(has_acted(&folder), code == 0, "{text}: {result}");
        code
    };
    let misread = "Throw away whichever is smaller, the egg or the bread";
    assert_eq!(in_kitchen(misread, &[]), 12);
    assert_eq!(in_kitchen("Slice the larger of the potato and the bread", &["--assume"]), 12);
    assert_eq!(in_kitchen(misread, &["--no-confirm", "--assume"]), 0);
    assert_eq!(in_kitchen(misread, &["--reading", "1"]), 0);
    assert_eq!(in_kitchen("Slice the tomato, then switch off the light", &[]), 0);

    let (url, _) = chat(|_| answer("(stands crate2 berth2)", &json!([])));
    let by_chat = ["the second one over yonder", "--world=quay", "--lm-url", &url, "--lm-model=tiny"];
    for (command, task, expected) in [
        ("run", &["Bring tote1 to bay3", "--world=warehouse", "--assume"][..], 0),
        ("run", &[HALF_READ, "--world=warehouse", "--assume"], 12),
        ("run", &[HALF_READ, "--world=warehouse", "--assume", "--reading=1"], 0),
        ("run", &by_chat, 12),
        ("solve", &by_chat, 0),
    ] {
        let (code, result) = run(&folder, &[&[command], task, &EXECUTOR].concat());
        assert_eq!((code, has_acted(&folder)), (expected, expected == 0 && command == "run"), "{result}");
    }
}

#[test]
#[ignore = "long"]
fn a_standing_team_asks_before_executors_act_on_a_guess() {
    let folder = with_executor("guess-team");
    let team = Team::up(&folder, &[&["--world", "warehouse"][..], &EXECUTOR].concat());
    let asked = say(&folder, &["submit", HALF_READ, "--id=guess", "--assume", "--wait"]);
    assert!(is_asked(&asked) && !has_acted(&folder), "{asked}");
    assert_eq!(team.ok(&["answer", "guess", "yes", "--wait"])["state"], "done");
    for words in [
        &["Bring tote2 to bay4"][..],
        &["Same for tote3"],
        &["From now on nobody enter bay 7"],
        &["Bring tote1 to bay2 and mop the floor", "--assume", "--no-confirm"],
    ] {
        assert_eq!(team.ok(&[&["submit", "--wait"], words].concat())["state"], "done");
    }
}

#[test]
#[ignore = "long"]
fn a_series_is_confirmed_once_and_keeps_that_reading() {
    let folder = with_executor("guess-series");
    let (url, questions) = chat(|_| answer("(stands crate2 berth2)", &json!([])));
    let options = [&["--world=quay", "--lm-url", &url, "--lm-model=tiny"][..], &EXECUTOR].concat();
    let team = Team::up(&folder, &options);
    for (id, series) in [("period", &["--every=0.1", "--times=3"][..]), ("count", &["--times=3"])] {
        let asked =
            say(&folder, &[&["submit", "the second one over yonder", "--id", id, "--wait"], series].concat());
        assert!(is_asked(&asked), "{asked}");
    }
    assert!(!has_acted(&folder));
    drop(team);
    let team = Team::resume(&folder, "run");
    let before = questions.lock().unwrap().len();
    for id in ["period", "count"] {
        let done = team.ok(&["answer", id, "yes", "--wait"]);
        assert_eq!((&done["state"], &done["turns"]), (&json!("done"), &json!(3)), "{done}");
    }
    assert_eq!(questions.lock().unwrap().len(), before);
}

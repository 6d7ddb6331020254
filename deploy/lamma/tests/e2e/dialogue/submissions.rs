//! Readings that wait for a confirmation, work that was finished earlier, and ids that are used twice.

use serde_json::json;

use super::{KITCHEN, holds, run, say, squashed, worlds};
use crate::team::Team;
use crate::tools::Folder;

#[test]
#[ignore = "long"]
fn a_run_with_confirm_offers_its_reading_and_does_nothing() {
    let folder = worlds("confirm-run", 2);
    for task in
        [&[&["slice the tomato"][..], &KITCHEN].concat(), &vec!["move crate 1 to berth 2", "--world", "quay"]]
    {
        let args = [&["run", "--confirm"][..], task].concat();
        let (code, asked) = run(&folder, &args);
        let offers = asked["understood"]["readings"].as_array().unwrap();
        assert_eq!((code, offers.len(), &asked["plan"]["length"]), (12, 1, &json!(0)), "{asked}");
        let (code, done) = run(&folder, &[&args[..], &["--reading", "1"]].concat());
        assert_eq!((code, &done["understood"]["read_back"]), (0, &offers[0]["text"]), "{done}");
    }
    assert_eq!(
        run(&folder, &["run", "--confirm", "--world", "quay", "--goal", "(stands crate1 berth2)"]).0,
        0
    );
}

#[test]
#[ignore = "long"]
fn a_submission_with_confirm_waits_for_its_answer_through_a_restart() {
    let folder = worlds("confirm-submit", 2);
    let team = Team::up(&folder, &["--world", "warehouse"]);
    let orders = [
        ("move", "Bring tote1 to bay3"),
        ("rule", "From now on nobody enter bay 6"),
        ("vague", "take it to bay 3"),
    ];
    for (id, text) in orders {
        let asked = say(&folder, &["submit", "--id", id, text, "--confirm", "--wait"]);
        assert_eq!(
            (&asked["state"], &asked["robots"]),
            (&json!("needs_clarification"), &json!([])),
            "{asked}"
        );
    }
    drop(team);
    let team = Team::resume(&folder, "run");
    assert_eq!(team.ok(&["rule", "list"])["rules"], json!([]));
    assert_eq!(team.ok(&["answer", "rule", "no"])["state"], "cancelled");
    let again = say(&folder, &["answer", "vague", "tote 2", "--wait"]);
    assert!(
        again["state"] == "needs_clarification" && squashed(&again["readings"][0]["text"]).contains("tote2"),
        "{again}"
    );
    assert_eq!(team.ok(&["answer", "move", "yes", "--wait"])["state"], "done");
    assert!(holds(&team, "(tote-at tote1 bay3)"));
}

#[test]
#[ignore = "long"]
fn an_instruction_whose_work_was_finished_earlier_leads_to_a_question() {
    let folder = Folder::new("finished-work");
    let garden = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/patterns/recurring");
    let team = Team::up(&folder, &["--world", garden]);
    let water = |id: &str, more: &[&str]| {
        say(&folder, &[&["submit", "Water the cucumbers", "--id", id, "--wait"], more].concat())
    };
    assert_eq!(water("first", &[])["state"], "done");
    for (id, answer) in [("second", "yes"), ("third", "again")] {
        let asked = water(id, &["--assume", "--no-confirm"]);
        assert_eq!((&asked["state"], &asked["steps"]), (&json!("needs_clarification"), &json!(0)), "{asked}");
        assert!(asked["reason"].as_str().unwrap().contains("--again"), "{asked}");
        let done = team.ok(&["answer", id, answer, "--wait"]);
        assert_eq!((&done["state"], &done["steps"]), (&json!("done"), &json!(1)), "{done}");
    }
    water("declined", &[]);
    assert_eq!(team.ok(&["answer", "declined", "no"])["state"], "cancelled");
    assert_eq!(water("asked-for", &["--again"])["steps"], 1);
    assert!(holds(&team, "(watered cucumbers)"));

    let partly = team.ok(&["submit", "Water the cucumbers and the beans", "--wait"]);
    assert_eq!(partly["steps"], 2, "one drive, and only the beans: {partly}");
    assert!(partly["assumptions"].to_string().contains("(watered cucumbers)"), "{partly}");
    let with_a_trip =
        say(&folder, &["submit", "Water the beans, then send r1 to the shed", "--id=trip", "--wait"]);
    assert_eq!(with_a_trip["readings"].as_array().map(Vec::len), Some(2), "{with_a_trip}");
    assert_eq!(team.ok(&["answer", "trip", "2", "--wait"])["steps"], 1);
    assert_eq!(
        team.ok(&["submit", "Send r1 to the shed", "--wait"])["steps"],
        0,
        "nothing would be done anew"
    );
}

#[test]
fn another_text_under_a_used_id_is_refused() {
    let folder = worlds("reused-id", 2);
    let team = Team::up(&folder, &["--world", "quay"]);
    let goal = "(stands crate1 berth2)";
    assert_eq!(team.ok(&["submit", "--id", "done", "--goal", goal, "--wait"])["state"], "done");
    team.ok(&["submit", "--id", "open", "--goal", goal, "--after", "3600"]);
    for (id, state) in [("done", "done"), ("open", "queued")] {
        for other in [&["--goal", "(stands crate1 berth3)"][..], &["move crate 1 to berth 2"]] {
            assert!(
                team.refused(&[&["submit", "--id", id, "--wait"][..], other].concat())
                    .contains("use another id")
            );
        }
        assert_eq!(team.ok(&["submit", "--id", id, "--goal", "(STANDS  crate1 berth2 )"])["state"], state);
    }
}

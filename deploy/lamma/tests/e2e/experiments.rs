//! Experiments with faults, as a researcher types them.

mod draws;

use serde_json::Value;

use crate::tools::{Folder, json, output};

const TASK: &str = "Put the tomato in the fridge and switch off the light";

fn fault(folder: &Folder, team: &str, more: &[&str]) -> (i32, Value) {
    let mut args = vec!["fault", TASK, "--scene", "FloorPlan6", "--team", team, "--format", "json"];
    args.extend(more);
    json(&output(folder, &args))
}

/// Fault, verdict and evidence of each case.
fn cases(result: &Value) -> Vec<(&str, &str, &str)> {
    let list = result["cases"].as_array().unwrap_or_else(|| panic!("{result:#}"));
    list.iter()
        .map(|case| {
            let key = |key: &str| case[key].as_str().unwrap();
            (key("fault"), key("verdict"), key("evidence"))
        })
        .collect()
}

#[test]
#[ignore = "long"]
fn every_single_death_is_tried_and_has_a_verdict_with_evidence() {
    let folder = Folder::new("every-death");
    let (code, result) = fault(&folder, "robot1,robot24", &[]);
    assert_eq!(code, 0, "{result:#}");
    let cases = cases(&result);
    let clean = &result["summary"][0];
    assert_eq!(
        (result["runs"].as_u64(), clean["every_case"].as_bool()),
        (Some(cases.len() as u64), Some(true))
    );
    assert!(cases.len() >= 7, "{cases:?}");
    for (fault, verdict, evidence) in cases {
        // robot24 can only switch: without robot1 nobody carries, until the tomato is in its place.
        let expected: &[&str] =
            if fault.contains("robot24") { &["unharmed", "recovered"] } else { &["impossible"] };
        assert!(expected.contains(&verdict), "{fault}: {verdict}");
        assert!(evidence.contains("was killed") && evidence.contains("(SIGKILL)"), "{fault}: {evidence}");
    }
}

#[test]
#[ignore = "long"]
fn a_fault_that_cannot_land_is_refused_or_not_counted() {
    let folder = Folder::new("no-landing");
    let (code, result) = fault(&folder, "robot1,robot24", &["--fault", "kill robot9 before 1"]);
    assert_eq!(code, 20);
    assert!(result["reason"].as_str().unwrap().contains("no member named `robot9`"), "{result:#}");
    assert!(
        !folder
            .0
            .join(".lamma/runs")
            .read_dir()
            .is_ok_and(|mut runs| runs.any(|run| { run.unwrap().path().join("clean-1").exists() })),
        "nothing has started"
    );

    let (code, result) = fault(&folder, "robot1,robot24", &["--fault", "kill robot24 before 99"]);
    assert_eq!(
        (code, &result["verdicts"]["not_landed"], &result["summary"][0]["possible"]),
        (0, &1.into(), &0.into())
    );
}

#[test]
#[ignore = "long"]
fn a_campaign_is_the_same_again_and_each_run_of_it_can_be_repeated() {
    let folder = Folder::new("campaign");
    // One robot alone: how far others have come by then is a race on a host that is busy with something else.
    let campaign = r#"
        instruction = "Put the tomato in the fridge and switch off the light"
        scene = "FloorPlan6"
        team = ["robot1"]
        faults = ["fail robot1 at [1, 2]", ["unable robot1 PutObject before 1", "lm nonsense"], "kill any before random"]
        [expect]
        lost = 0
        not_landed = 0
    "#;
    let file = folder.file("campaign.toml", campaign);
    let results = ["a", "b"].map(|name| {
        let (code, result) =
            json(&output(&folder, &["fault", "run", &file, "--out", name, "--format", "json"]));
        assert_eq!((code, result["runs"].as_u64()), (0, Some(4)), "{result:#}");
        std::fs::read_to_string(folder.0.join(name).join("results.json"))
            .unwrap()
            .replace("--out b", "--out a")
    });
    assert_eq!(results[0], results[1]);
    for name in
        ["results.json", "faults.jsonl", "tables.txt", "tables.md", "tables.tex", "makespan.svg", "times.svg"]
    {
        let text = std::fs::read_to_string(folder.0.join("a").join(name)).unwrap();
        assert!(text.contains(env!("CARGO_PKG_VERSION")) && text.contains("fault run"), "{name}: {text}");
    }
    let (code, again) = json(&output(&folder, &["fault", "replay", "a", "2", "--format", "json"]));
    assert_eq!((code, cases(&again)[0].0), (0, "fail robot1 at 2"), "{again:#}");
}

#[test]
fn a_mistake_in_a_campaign_is_shown_with_its_line() {
    let folder = Folder::new("bad-campaign");
    for (text, says) in [
        (
            "scene = \"FloorPlan6\"\nteam = [\"robot1\"]\ninstruction = \"x\"\nfaults = [\"kil each before every\"]",
            "did you mean `kill`?",
        ),
        ("instruction = \"x\"\nfaults = [\"kill [ before 1\"]", "line 2"),
        ("instructions = \"x\"\nfaults = []", "instructions"),
        ("faults = [\"lm timeout\"]", "specify the task with"),
    ] {
        let file = folder.file("bad.toml", text);
        let out = output(&folder, &["fault", "run", &file, "--dry-run"]);
        let errors = String::from_utf8_lossy(&out.stderr);
        assert_eq!(out.status.code(), Some(20), "{text}: {errors}");
        assert!(errors.contains(says), "{text}: {errors}");
    }
}

#[test]
fn a_run_that_is_refused_shows_its_refusal() {
    let folder = Folder::new("fault-refused");
    for (world, option, cure) in
        [("hospital", "--executor=cat", "time_unit"), ("warehouse", "--executor=nobody=cat", "nobody")]
    {
        assert!(output(&folder, &["new", "--world", world, "--example", world]).status.success());
        let [run, fault] =
            ["run", "fault"].map(|command| output(&folder, &[command, "--world", world, option]));
        for out in [run, fault] {
            let is_explained = String::from_utf8_lossy(&out.stderr).contains(cure);
            assert!(out.status.code() == Some(20) && is_explained, "{out:?}");
        }
    }
}

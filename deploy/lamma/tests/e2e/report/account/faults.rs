//! What each fault has caused and cost, in a run's result, in its page and in the scores of `lamma fault`.

use serde_json::{Value, json};

use super::{assert_has, browser, example, run};
use crate::report::map::{seek, succeed};
use crate::report::report;
use crate::tools::{Folder, json, output};

/// A site whose `robots` start at the camp. The mill is 40 s from there, and any work takes 100 s.
fn site(test: &str, robots: &[&str], jobs: &str) -> Folder {
    let robots = robots.iter().map(|name| format!("{name} = {{ kind = \"fitter\", at = \"camp\" }}\n"));
    let site = format!(
        "[places]\ncamp = [0, 0]\nmill = [40, 0]\n[kinds]\nfitter = {{ skills = [\"wash\", \"paint\", \"sand\"] }}\n\
         [robots]\n{}[work]\nwash = {{ takes = 100 }}\npaint = {{ takes = 100 }}\nsand = {{ takes = 100 }}\n[jobs]\n{jobs}",
        String::from_iter(robots)
    );
    let folder = Folder::new(test);
    folder.file("site.toml", &site);
    succeed(&folder, &["new", "--world", "w", "--site", "site.toml"]);
    folder
}

/// Three jobs on one panel, which are one sub-task.
const PANEL: &str = r#"
"wash panel1" = { at = "mill" }
"paint panel1" = { at = "mill" }
"sand panel1" = { at = "mill" }
"#;

/// Each robot has time for one of these.
const URGENT: &str = r#"
"wash panel1" = { at = "mill", deadline = 150, reward = 3 }
"paint panel2" = { at = "mill", deadline = 150, reward = 8 }
"#;

fn result(folder: &Folder, name: &str, faults: &[&str]) -> Value {
    let options =
        Vec::from_iter(faults.iter().flat_map(|fault| ["--fault", fault]).chain(["--format", "json"]));
    serde_json::from_str(&run(folder, name, &options)).unwrap()
}

/// The cases of an experiment with these faults, and the text of its tables.
fn experiment(folder: &Folder, faults: &[&str]) -> (Value, String) {
    let mut args = vec!["fault", "--world=w", "--bus=inproc", "--effort=quick", "--out=out", "--format=json"];
    args.extend(faults.iter().flat_map(|fault| ["--fault", fault]));
    let (code, result) = json(&output(folder, &args));
    assert_eq!(code, 0, "{result}");
    (result["cases"].clone(), std::fs::read_to_string(folder.0.join("out/tables.txt")).unwrap())
}

fn handovers(result: &Value, fault: usize) -> &[Value] {
    result["account"]["faults"][fault]["handovers"].as_array().unwrap()
}

#[test]
fn an_experiment_counts_the_handovers_of_the_run_and_has_one_detection_time() {
    let folder = site("faults-scores", &["ada", "bo"], PANEL);
    let faults = ["kill bo at time 35", "slow ada at time 0 by 20"];
    let (cases, _) = experiment(&folder, &faults);
    for (index, fault) in faults.iter().enumerate() {
        let moved = handovers(&result(&folder, &format!("run{index}"), &[fault]), 0).len();
        assert!(moved > 0 && cases[index]["reassigned"] == moved, "{moved}: {}", cases[index]);
    }
    let timings: Value =
        serde_json::from_slice(&std::fs::read(folder.0.join("out/timings.json")).unwrap()).unwrap();
    for run in timings["runs"].as_array().unwrap() {
        assert!(run["useful_ms"].is_number() && run["notice_ms"] == run["detect_ms"], "{run}");
    }
}

#[test]
fn a_robot_that_drives_where_another_has_driven_repeats_nothing() {
    let folder = site("faults-repeated", &["ada", "bo"], r#""wash panel1" = { at = "mill" }"#);
    let (cases, _) = experiment(&folder, &["kill ada at time 50"]);
    let scores = ["extra_steps", "reassigned", "repeated"].map(|key| cases[0][key].clone());
    assert_eq!(scores, [1, 1, 0], "{cases}");
}

#[test]
fn two_kills_at_one_time_each_have_their_own_handovers() {
    let folder = site("faults-own", &["ada", "bo", "cy"], PANEL);
    let result = result(&folder, "run", &["kill ada at time 50", "kill bo at time 50"]);
    for (fault, robot) in ["ada", "bo"].into_iter().enumerate() {
        let robots = Vec::from_iter(handovers(&result, fault).iter().map(|it| json!([it["from"], it["to"]])));
        assert_eq!(robots, [json!([[robot], ["cy"]])]);
    }
}

#[test]
fn a_failure_at_a_time_is_not_taken_for_an_earlier_one_of_a_rate() {
    let folder = site("faults-rate", &["ada"], PANEL);
    let result = result(&folder, "run", &["fail ada at time 300", "fail each at rate 0.02"]);
    let faults = result["account"]["faults"].as_array().unwrap();
    let noticed = |fault: &str| {
        let own = faults.iter().find(|it| it["fault"] == fault).unwrap();
        own["strikes"][0]["noticed"].as_f64().unwrap()
    };
    assert!(
        noticed("fail each at rate 0.02") < 300.0 && noticed("fail ada at time 300") >= 300.0,
        "{faults:?}"
    );
}

#[test]
fn where_jobs_have_rewards_a_fault_costs_reward() {
    let folder = site("faults-reward", &["ada", "bo"], URGENT);
    let both = result(&folder, "both", &["kill ada at time 50", "kill bo at time 50"]);
    let mut losses = [0, 1].map(|fault| both["account"]["faults"][fault]["lost_reward"].as_f64().unwrap());
    losses.sort_by(f64::total_cmp);
    assert_eq!(losses, [3.0, 8.0]);

    // The survivor has not begun its job, and takes the better one.
    let text = run(&folder, "one", &["--fault", "kill bo at time 0.5"]);
    assert!(text.contains("a reward of 3 was lost") && !text.contains("in the first plan"), "{text}");
    let (cases, tables) = experiment(&folder, &["kill bo at time 0.5"]);
    assert_eq!(cases[0]["lost_reward"], 3.0);
    assert_has(&tables, &["lost reward", "3.0 / 3.0"]);
}

#[test]
fn a_pause_that_decides_the_makespan_is_the_bottleneck() {
    let folder = example("solar");
    run(&folder, "run", &["--fault", "pause spot at time 50 for 100"]);
    let page = std::fs::read_to_string(report(&folder, "run")).unwrap();
    let bottleneck = page.split(r#""bottleneck":""#).nth(1).and_then(|rest| rest.split('"').next());
    assert_eq!(bottleneck, Some("spot is silent, and holds up the critical path, for 30 % of the time"));
}

#[test]
#[ignore = "needs Chromium"]
fn a_robot_drives_until_it_pauses_and_is_put_back_when_it_is_lost() {
    let folder = site("faults-aborted", &["ada"], r#""wash panel1" = { at = "mill" }"#);
    run(&folder, "run", &["--fault", "pause ada at time 10 for 100", "--detection-delay", "20"]);
    let mut browser = browser(&folder, "run");
    let [camp, paused, still, lost, mill] = [0.0, 10.0, 29.0, 31.0, 200.0].map(|time| {
        seek(&mut browser, time);
        browser.ask("views.map.dots[0].point[0]").as_f64().unwrap()
    });
    let share = (paused - camp) / (mill - camp);
    assert!((share - 0.25).abs() < 0.02 && still == paused && lost == camp, "{share} {still} {lost}");
}

#[test]
#[ignore = "needs Chromium"]
fn a_card_gives_the_lost_reward_and_no_makespan_of_other_work() {
    let folder = site("faults-card", &["ada", "bo"], URGENT);
    run(&folder, "run", &["--fault", "kill bo at time 0.5"]);
    assert_eq!(
        browser(&folder, "run").text(".mended"),
        "The team replanned: a team member was lost. A reward of 3 was lost with the jobs that left the plan. \
         The run collected a reward of 8 of 11."
    );
}

//! A chat model is asked again after a fault, an arrival or a discovery: as the allocator, and as a baseline's planner.

use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use serde_json::{Map, Value, json};

use crate::endpoint::{last_said, model};
use crate::jobs::{reason, row, rows, run, shipped, site};
use crate::methods::TASK;
use crate::team::Team;
use crate::tools::{self, Folder, eventually, finish, output, pid_of, signal, start};

const SOON: Duration = Duration::from_secs(120);

/// The requests that a server has got, each with the name of its schema.
#[derive(Clone, Default)]
pub struct Heard(Arc<Mutex<Vec<(String, Value)>>>);

impl Heard {
    /// The last message of each request of one kind.
    pub fn said(&self, kind: &str) -> Vec<String> {
        let all = self.0.lock().unwrap();
        all.iter().filter(|(name, _)| name == kind).map(|(_, body)| last_said(body).to_owned()).collect()
    }

    pub fn first(&self) -> String {
        self.0.lock().unwrap()[0].1.to_string()
    }
}

/// A server that chooses each job's first crew and lets each plan wait for the one before, unless `other` has an answer.
pub fn sensible(other: impl Fn(&str, &Value) -> Option<Value> + Send + Sync + 'static) -> (String, Heard) {
    let heard = Heard::default();
    let log = heard.clone();
    let url = model(move |asked, body| {
        log.0.lock().unwrap().push((asked.to_owned(), body.clone()));
        let parts = || body["response_format"]["json_schema"]["schema"]["properties"].as_object().unwrap();
        let answer = |(number, part): (&String, &Value)| match (asked, number.parse::<usize>().unwrap()) {
            ("order", 1) => (number.clone(), json!([])),
            ("order", plan) => (number.clone(), json!([(plan - 1).to_string()])),
            _ => (number.clone(), json!([part["items"]["enum"][0]])),
        };
        other(asked, body).unwrap_or_else(|| Map::from_iter(parts().iter().map(answer)).into()).to_string()
    });
    (url, heard)
}

pub fn asking(url: &str) -> [&str; 6] {
    ["--lm-url", url, "--lm-model", "tiny", "--allocator", "lm"]
}

/// Three washers, each beside a panel.
fn farm() -> Folder {
    let washer = |at| json!({"kind": "washer", "at": at});
    site(&json!({
        "places": {"west": [0, 0], "mid": [100, 0], "east": [300, 0]},
        "kinds": {"washer": {"skills": ["wash"]}},
        "robots": {"ada": washer("west"), "bo": washer("mid"), "cy": washer("east")},
        "work": {"wash": {"takes": 60}},
        "jobs": {"wash panel1": {"at": "west"}, "wash panel2": {"at": "mid"}, "wash panel3": {"at": "east"}},
    }))
}

fn codes(result: &Value) -> Vec<&str> {
    result["deviations"].as_array().into_iter().flatten().filter_map(|it| it["code"].as_str()).collect()
}

#[test]
fn the_model_allocates_a_site_and_is_asked_as_the_recovery_policy_says() {
    let folder = farm();
    let kill = ["--fault", "kill ada at time 3"];
    for (recovery, questions, outcome) in
        [("repair", 2, "success"), ("replan", 2, "success"), ("none", 1, "goal_not_reached")]
    {
        let (url, heard) = sensible(|_, _| None);
        let result = run(&folder, &[&asking(&url)[..], &kill, &["--recovery", recovery]].concat());
        let said = heard.said("robots");
        assert_eq!(
            (said.len(), result["outcome"].as_str()),
            (questions, Some(outcome)),
            "{recovery}: {result}"
        );
        assert_eq!(result["model"]["questions"], questions);
        if let Some(again) = said.get(1) {
            assert!(again.contains("ada was lost at time 3") && !again.contains("ada 1"), "{again}");
            assert_eq!(row(&result, "wash panel1")["robots"], json!(["bo"]));
        }
    }
}

#[test]
fn a_standing_team_asks_the_model_about_the_rows_of_a_site() {
    let folder = farm();
    let (url, heard) = sensible(|_, _| Some(json!({"1": ["cy"], "2": ["cy"], "3": ["cy"]})));
    let team = Team::up(&folder, &[&["--world", "w"], &asking(&url)[..]].concat());
    let jobs = team.ok(&["submit", "--jobs", "--wait"])["jobs"].take();
    let robots = Vec::from_iter(jobs.as_array().unwrap().iter().map(|job| &job["robots"]));
    assert_eq!((robots, heard.said("robots").len()), (vec![&json!(["cy"]); 3], 1));
}

#[test]
fn a_repair_asks_only_about_the_lost_robots_jobs_and_a_failed_step_costs_no_question() {
    let folder = farm();
    let (url, heard) = sensible(|_, _| None);
    let late = ["--fault", "kill cy at time 1", "--fault", "kill ada at time 400", "--fault", "fail bo at 1"];
    let result = run(&folder, &[&asking(&url)[..], &late, &["--run-dir", "run"]].concat());
    let said = heard.said("robots");
    assert_eq!((said.len(), result["outcome"].as_str()), (2, Some("success")), "{said:?}");
    assert!(said[1].contains("wash panel3") && !said[1].contains("wash panel2"), "{}", said[1]);
    let modules = std::fs::read_dir(folder.0.join("run/modules")).unwrap().flatten();
    let mut texts = modules.map(|file| std::fs::read_to_string(file.path()).unwrap());
    assert!(texts.any(|text| text.contains("result: accepted; asked because cy was lost at time 1")));
}

#[test]
fn a_named_robot_keeps_its_job_while_it_lives() {
    let folder = farm();
    let reading = |asked: &str, _: &Value| {
        (asked == "goals").then(|| json!({"steps": ["wash panel1", "by cy"], "unused": []}))
    };
    for (fault, robot, questions) in [("kill bo at time 3", "cy", 0), ("kill cy at time 3", "ada", 1)] {
        let (url, heard) = sensible(reading);
        let result = run(&folder, &[&asking(&url)[..], &["cy, wash panel1", "--fault", fault]].concat());
        assert_eq!(row(&result, "wash panel1")["robots"], json!([robot]), "{result}");
        assert_eq!(heard.said("robots").len(), questions);
    }
}

#[test]
fn the_auction_replaces_a_model_that_fails_but_not_in_an_experiment() {
    let folder = farm();
    let (url, heard) = sensible(|_, body| last_said(body).contains("lost").then(|| json!({"1": ["nobody"]})));
    let broken = sensible(|_, _| Some(json!({"1": ["dee"]}))).0;
    let result = run(&folder, &[&asking(&broken)[..], &["--fault", "kill ada at time 3"]].concat());
    assert!(result["outcome"] == "success" && codes(&result).contains(&"model-replaced"), "{result}");

    let experiment = |url| {
        let line =
            ["fault", "--world", "w", "--bus", "inproc", "--fault", "kill ada at time 3", "--format", "json"];
        String::from_utf8(output(&folder, &[&line[..], &asking(url)].concat()).stdout).unwrap()
    };
    // Its first answer about the lost robot's job is sent back, and its second is right.
    assert!(experiment(&url).contains("\"recovered\"") && heard.said("robots").len() >= 3);
    assert!(experiment(&broken).contains("did not allocate the jobs"));
}

#[test]
fn your_own_allocator_is_told_why() {
    let folder = farm();
    let script = r#"while read -r line; do echo "$line" >> requests; echo '{"type": "assignment", "robots": {"bo": ['$(echo "$line" | grep -o '"j[0-9]*"' | paste -sd,)']}}'; done"#;
    folder.file("all.sh", script);
    run(
        &folder,
        &["--allocator", "command:sh all.sh", "--arrivals", "at 0 0 20", "--fault", "kill ada at time 3"],
    );
    let requests = std::fs::read_to_string(folder.0.join("requests")).unwrap();
    let why = Vec::from_iter(
        requests.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()["why"].clone()),
    );
    assert_eq!(why, ["the run has begun", "ada was lost at time 3", "wash panel3 arrived at time 20"]);
}

const CHORES: &str = "Switch on the toaster, then open the fridge";

fn read_chores(asked: &str, _: &Value) -> Option<Value> {
    let part = |text, then| json!({"text": text, "then": then, "after": []});
    match asked {
        "parts" => {
            Some(json!({"parts": [part("Switch on the toaster", false), part("open the fridge", true)]}))
        }
        "facts" => Some(json!({"1": ["Toaster on"], "2": ["Fridge open"], "unused": []})),
        _ => None,
    }
}

fn chores<'a>(more: &[&'a str]) -> Vec<&'a str> {
    let line = ["run", CHORES, "--scene", "FloorPlan6", "--team", "robot1,robot2,robot3", "--format", "json"];
    let method = ["--allocator", "lm", "--combiner", "lm", "--recovery", "replan", "--time-limit", "600"];
    [&line[..], &method, &["--fault", "kill robot1 before 1"], more].concat()
}

#[test]
fn ordered_sub_tasks_cost_one_question_and_the_model_orders_the_repair() {
    let (url, heard) = sensible(read_chores);
    let (code, result) =
        tools::json(&output(&Folder::new("chores"), &chores(&["--bus", "inproc", "--lm-url", &url])));
    let said = heard.said("robots");
    assert_eq!((code, said.len(), heard.said("order").len()), (0, 2, 2), "{result} {said:?}");
    assert!(said[1].contains("robot1 was lost") && said[1].contains("after part 1"), "{}", said[1]);
    assert!(!codes(&result).contains(&"model-replaced"), "{result}");
}

/// The coordinator dies while the model is asked about the repair's robots, and again while it is asked about their order.
#[test]
#[ignore = "long"]
fn a_killed_coordinator_neither_loses_nor_repeats_a_question_and_its_run_is_replayed() {
    let folder = Folder::new("asked-again");
    let ((asked, is_asked), counts) = (mpsc::channel(), Mutex::new(Vec::new()));
    let (url, heard) = sensible(move |kind, body| {
        let mut counts = counts.lock().unwrap();
        counts.push(kind.to_owned());
        let is_second = counts.iter().filter(|it| *it == kind).count() == 2;
        drop(counts);
        if is_second {
            let (killed, is_killed) = mpsc::channel::<()>();
            asked.send(killed).unwrap();
            let _ = is_killed.recv();
        }
        read_chores(kind, body)
    });
    let child =
        start(&folder, &chores(&["--lm", "record:cassette.jsonl", "--lm-url", &url, "--run-dir", "run"]));
    for _ in 0..2 {
        let waiting = is_asked.recv_timeout(SOON).unwrap();
        let pid = eventually(SOON, "the coordinator", || pid_of(&folder, "coordinator", None));
        signal(pid, "KILL");
        eventually(SOON, "its end", || (pid_of(&folder, "coordinator", None) != Some(pid)).then_some(()));
        drop(waiting);
    }
    let (code, result) = tools::json(&finish(child, SOON));
    assert_eq!(code, 0, "{result}");
    // Only the two questions that were never answered are sent a second time.
    assert_eq!(["parts", "robots", "order"].map(|kind| heard.said(kind).len()), [1, 3, 3]);
    assert_eq!(result["model"]["by_question"]["robots"]["questions"], 2, "{result}");
    for bus in ["iceoryx2", "zenoh"].into_iter().filter(|bus| *bus != "zenoh" || cfg!(feature = "zenoh")) {
        let (_, replayed) =
            tools::json(&output(&folder, &chores(&["--lm", "replay:cassette.jsonl", "--bus", bus])));
        assert_eq!(replayed["plan"]["actions"], result["plan"]["actions"], "{bus}: {replayed}");
        assert!(
            !codes(&replayed).iter().any(|code| ["prompt-changed", "model-replaced"].contains(code)),
            "{replayed}"
        );
    }
}

#[test]
fn a_baseline_is_asked_again_only_with_the_policy_replan() {
    let steps = |robot: &str, actions: &[(&str, &[&str])]| {
        let step = |(at, (action, args))| json!({"at": at, "robot": robot, "action": action, "args": args});
        json!({"outline": "…", "steps": Vec::from_iter(actions.iter().copied().enumerate().map(step))})
    };
    let write = move |_: &str, body: &Value| {
        let (tomato, fridge): (&[&str], &[&str]) = (&["Tomato_1"], &["Fridge_1"]);
        let mut plan =
            vec![("GoToObject", tomato), ("PickupObject", &["Tomato_1", "Sink_1"]), ("GoToObject", fridge)];
        plan.push(("PutObject", &["Tomato_1", "Fridge_1"]));
        Some(match last_said(body).contains("Fridge_1 has isOpen") {
            true => steps("robot2", &plan),
            false => {
                steps("robot1", &[&[("GoToObject", fridge), ("OpenObject", fridge)], &plan[..]].concat())
            }
        })
    };
    let folder = Folder::new("rewritten");
    folder.file("tasks.jsonl", &TASK.replace('\n', " "));
    for (recovery, is_recovered) in [("replan", true), ("repair", false)] {
        let (url, heard) = sensible(write);
        let options = format!(
            "['--method=cot', '--recovery={recovery}', '--lm-url={url}', '--lm-model=tiny', '--bus=inproc']"
        );
        folder.file(
            "c.toml",
            &format!("tasks = 'tasks.jsonl'\noptions = {options}\nfaults = ['kill robot1 before 3']"),
        );
        let shown = output(&folder, &["fault", "run", "c.toml", "--out", recovery, "--format", "json"]);
        let (text, said) = (String::from_utf8_lossy(&shown.stdout), heard.said("plan"));
        assert_eq!(text.contains("\"outcome\":\"success\""), is_recovered, "{shown:?}");
        assert_eq!(said.iter().any(|it| it.contains("robot1 was lost at time 2")), is_recovered, "{said:?}");
    }
}

fn rescue() -> Folder {
    shipped("rescue")
}

#[test]
fn an_instruction_selects_the_jobs_that_turn_up_later() {
    let folder = rescue();
    let (plain, all) = (run(&folder, &[]), run(&folder, &["Do the jobs"]));
    assert_eq!(all["plan"]["actions"], plain["plan"]["actions"], "{all}");
    assert_eq!(
        (&all["outcome"], &all["measures"]["reward"]),
        (&json!("success"), &plain["measures"]["reward"])
    );
    assert!(
        all["understood"]["read_back"].as_str().unwrap().contains("optional unless you name them"),
        "{all}"
    );

    let treated = run(&folder, &["Survey the districts, then treat every victim"]);
    let count = |verb: &str| {
        rows(&treated).iter().filter(|row| row["name"].as_str().unwrap().starts_with(verb)).count()
    };
    assert_eq!([count("survey"), count("treat"), count("rescue")], [6, 7, 0], "{treated}");
    assert_eq!(treated["outcome"], "success");

    let medics = ["--fault", "kill medic1 at time 1", "--fault", "kill medic2 at time 1"];
    for (instruction, state) in [("Treat victim3", "missed"), ("Treat every victim", "skipped")] {
        let result = run(&folder, &[&[instruction][..], &medics].concat());
        assert_eq!(row(&result, "treat victim3")["state"], state, "{result}");
    }
}

#[test]
fn no_prompt_names_an_undiscovered_victim() {
    let reading = json!({"steps": ["treat undiscovered-victim"], "unused": []});
    let (url, heard) = sensible(move |asked, _| (asked == "goals").then(|| reading.clone()));
    let result = run(&rescue(), &[&asking(&url)[..], &["Treat every victim"]].concat());
    assert!(result["outcome"] == "success" && codes(&result).is_empty(), "{result}");
    assert!(!heard.first().contains("victim1") && !heard.first().contains("victim9"), "{}", heard.first());
    let mut asked = 0;
    for said in heard.said("robots") {
        let time: f64 =
            said.split("The time is ").nth(1).unwrap().split(".\n").next().unwrap().parse().unwrap();
        for row in rows(&result).iter().filter(|row| said.contains(row["name"].as_str().unwrap())) {
            assert!(row["arrived"].as_f64().unwrap() <= time + 0.1, "{row} in {said}");
            asked += 1;
        }
    }
    assert!(asked >= 13, "{asked}");
}

#[test]
fn without_recovery_a_discovery_is_still_allocated_but_a_lost_job_is_not() {
    let (folder, none) = (rescue(), ["--recovery", "none"]);
    let plain = run(&folder, &none);
    assert_eq!(plain["plan"]["actions"], run(&folder, &[])["plan"]["actions"]);
    let done = |row: &&Value| row["name"].as_str().unwrap().starts_with("treat") && row["state"] == "done";
    let first = rows(&plain)
        .iter()
        .filter(done)
        .min_by(|a, b| a["end"].as_f64().unwrap().total_cmp(&b["end"].as_f64().unwrap()));
    let (name, medic) =
        first.map(|row| (row["name"].as_str().unwrap(), row["robots"][0].as_str().unwrap())).unwrap();
    let time = row(&plain, name)["arrived"].as_f64().unwrap() + 1.0;
    let result = run(&folder, &[&none[..], &["--fault", &format!("kill {medic} at time {time}")]].concat());
    assert!(reason(&result, name).contains("recovery"), "{result}");
    assert!(rows(&result).iter().filter(done).any(|row| row["arrived"].as_f64().unwrap() > time), "{result}");
}

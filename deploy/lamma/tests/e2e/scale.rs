//! Teams of many robots: one process each, many in one process, and some that stand still.

use std::time::Duration;

use crate::tools::{
    Folder, HANG, README, eventually, finish, json, output, processes_of, run_args, shared_memory_of, signal,
    start, tag_of,
};

/// Every robot plans, acts and meets all others, and nothing is left.
fn check_scale(folder: &Folder, more: &[&str], processes: u64) {
    let mut args = vec!["scale", "--agents", "2,32", "--rounds", "5", "--format", "json"];
    args.extend(more);
    let (code, result) = json(&output(folder, &args));
    assert_eq!(code, 0, "{result:#}");
    let levels = result["levels"].as_array().unwrap();
    let agents: Vec<u64> = levels.iter().map(|l| l["agents"].as_u64().unwrap()).collect();
    assert_eq!(agents, [2, 32]);
    let large = &levels[1];
    assert_eq!(large["processes"], processes, "{large:#}");
    assert!(large["actions"].as_u64().unwrap() >= 32 * (5 + 1), "everybody has acted: {large:#}");
    assert_eq!(large["barriers"], 4, "between five entries of the lead lie four meetings");
    assert_eq!((&large["processes_left"], &large["files_left"]), (&0.into(), &0.into()));
    assert!(large["private_kib"]["p50"].as_f64().unwrap() > 0.0);
    let plot = std::fs::read_to_string(result["plot"].as_str().unwrap()).unwrap();
    assert!(plot.starts_with("<svg") && plot.ends_with("</svg>\n"));
    assert_eq!(processes_of(folder), []);
}

#[test]
#[ignore = "long"]
fn teams_of_processes_plan_act_meet_and_leave_nothing() {
    check_scale(&Folder::new("scale"), &[], 32);
}

#[test]
#[ignore = "long"]
fn workers_host_many_robots_each() {
    check_scale(&Folder::new("scale-workers"), &["--workers", "3"], 3);
}

/// Such a team repeats its messages less often, and its robots keep no frame.
#[test]
#[ignore = "long"]
fn a_large_team_in_workers_has_its_costs_for_each_robot_measured() {
    let folder = Folder::new("scale-large");
    let sizes = ["--agents=120", "--goals-per-robot=1", "--workers=2", "--repeats=1"];
    let args =
        [&["scale", "--example=warehouse", "--format=json"], &sizes[..], &["--", "--effort=quick"]].concat();
    let (code, result) = json(&output(&folder, &args));
    assert_eq!(code, 0, "{result:#}");
    let mean = |key: &str| result["levels"][0][key]["mean"].as_f64().unwrap();
    assert!((mean("cpu_ms_per_robot") * 120.0 - mean("cpu_s") * 1e3).abs() < 1.0, "{result:#}");
    assert!(mean("kib_per_robot") * 120.0 > mean("coordinator_mib") * 1024.0, "{result:#}");
}

/// The drone alone succeeds sooner than the two, since it treats nobody.
#[test]
fn a_team_that_does_less_work_is_shown_to_collect_less() {
    let folder = Folder::new("scale-rewards");
    folder.file(
        "site.toml",
        r#"places = { base = [0, 0], hill = [10, 0] }
        kinds = { drone.skills = ["survey"], medic.skills = ["treat"] }
        [robots]
        drone1 = { at = "base", kind = "drone" }
        medic1 = { at = "base", kind = "medic" }
        [jobs]
        "survey slope" = { at = "hill", takes = 1, reward = 1 }
        "treat victim" = { at = "hill", takes = 60, reward = 3 }"#,
    );
    let made = output(&folder, &["new", "--world=w", "--site=site.toml"]);
    assert!(made.status.success(), "{made:?}");
    let out = output(&folder, &["scale", "--world=w", "--agents=1,2", "--repeats=1", "--out=out"]);
    let printed = String::from_utf8_lossy(&out.stdout);
    assert!(printed.contains("share of reward") && printed.contains("left jobs out"), "{out:?}");
    assert!(output(&folder, &["report", "out"]).status.success());
    let read = |file: &str| std::fs::read_to_string(folder.0.join("out").join(file)).unwrap();
    assert!(read("scale.svg").contains("share of reward") && read("report.html").contains("Share of reward"));
    for file in ["results.csv", "runs.csv"] {
        let last_four = |line: &str| Vec::from_iter(line.rsplit(',').take(4).map(|it| it.parse().unwrap()));
        let work: Vec<Vec<f64>> = read(file).lines().skip(1).map(last_four).collect();
        assert_eq!(work, [[0.25, 1.0, 0.5, 1.0], [1.0, 4.0, 1.0, 2.0]], "{file}");
    }
}

/// The same household run with all robots in two processes: the same plan, whoever hosts the robots.
#[test]
#[ignore = "long"]
fn a_run_with_workers_makes_the_same_plan() {
    let folder = Folder::new("workers");
    let team = "robot1,robot17,robot24";
    let (_, apart) = json(&output(&folder, &run_args(README, team, &[])));
    let (code, hosted) = json(&output(&folder, &run_args(README, team, &["--workers", "2"])));
    assert_eq!((code, &hosted["outcome"]), (0, &"success".into()), "{hosted:#}");
    assert_eq!(hosted["plan"], apart["plan"]);
    let robots = hosted["processes"].as_array().unwrap().iter().filter(|p| p["role"] == "robot");
    let pids: std::collections::BTreeSet<u64> = robots.map(|p| p["pid"].as_u64().unwrap()).collect();
    assert_eq!(pids.len(), 2, "two processes host three robots");
}

#[test]
fn a_fault_among_workers_hits_only_its_robot() {
    let folder = Folder::new("workers-fault");
    assert!(output(&folder, &["new", "--world=w", "--robots=40", "--goals=40"]).status.success());
    let run =
        ["run", "--world=w", "--no-improve", "--format=json", "--workers=auto", "--fault=kill r3 at time 1"];
    let (code, result) = json(&output(&folder, &run));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    let robots =
        Vec::from_iter(result["processes"].as_array().unwrap().iter().filter(|p| p["role"] == "robot"));
    let mates = |name: &str| {
        let own = robots.iter().find(|robot| robot["name"] == name).unwrap();
        robots.iter().filter(|robot| robot["pid"] == own["pid"]).count()
    };
    assert!(mates("r3") == 1 && mates("r1") > 1 && mates("r40") > 1, "{robots:#?}");
    let lost = result["faults"]
        .as_array()
        .unwrap()
        .iter()
        .filter(|it| it["text"].as_str().unwrap().contains("offline"));
    assert_eq!(lost.count(), 1, "{:#}", result["faults"]);
}

#[test]
fn workers_are_refused_where_there_are_no_processes() {
    let folder = Folder::new("workers-inproc");
    let (code, result) =
        json(&output(&folder, &run_args(README, "robot1", &["--bus", "inproc", "--workers", "2"])));
    assert_eq!(code, 20, "{result:#}");
    assert!(result["reason"].as_str().unwrap().contains("--workers"), "{result:#}");
}

/// A third of the team stands still for a while: the others wait where they must, nothing that was said to the
/// stopped meanwhile is lost, and the team comes to its end.
#[test]
#[ignore = "long"]
fn robots_that_stood_still_catch_up() {
    let folder = Folder::new("scale-stop");
    let run_dir = folder.0.join("run").display().to_string();
    let args = ["scale", "--agents", "16", "--rounds", "200", "--format", "json", "--run-dir", &run_dir];
    let child = start(&folder, &args);
    let limit = Duration::from_secs(30);
    let all = eventually(limit, "the team starts", || {
        let robots = processes_of(&folder).into_iter().filter(|(_, line)| line.contains("--role robots"));
        let robots: Vec<u32> = robots.map(|(pid, _)| pid).collect();
        (robots.len() == 16).then_some(robots)
    });
    let tag = tag_of(&folder).unwrap();
    let stopped = &all[3..9];
    stopped.iter().for_each(|pid| signal(*pid, "STOP"));
    std::thread::sleep(Duration::from_millis(1500));
    stopped.iter().for_each(|pid| signal(*pid, "CONT"));
    let (code, result) = json(&finish(child, HANG));
    assert_eq!(code, 0, "{result:#}");
    assert_eq!(result["levels"][0]["barriers"], 199);
    assert_eq!(processes_of(&folder), []);
    assert_eq!(shared_memory_of(&tag), Vec::<std::path::PathBuf>::new());
}

//! Runs over Zenoh: all on one host, and started by hand as if on several.

use std::io::{BufRead, BufReader};
use std::path::PathBuf;
use std::process::{Child, Stdio};

use crate::comebacks::{after_steps, no_action_twice};
use crate::tools::{
    Folder, LONGEST_STEP, LargeTask, README, SLOW_STEP, SOON, clean_until, eventually, finish, json, lamma,
    large_task, output, pid_of, processes_of, run_args, signal, start,
};

const TEAM: &str = "robot1,robot17,robot24";

/// The folder of the socket that the processes of a run meet at.
fn socket_folder(folder: &Folder) -> Option<PathBuf> {
    processes_of(folder).into_iter().find_map(|(_, line)| {
        let path = line.split("unixsock-stream/").nth(1)?.split(' ').next()?;
        Some(PathBuf::from(path).parent()?.to_path_buf())
    })
}

fn slow_run(folder: &Folder, step_ms: &str) -> Child {
    let run_dir = folder.0.join("run").display().to_string();
    let more = ["--bus", "zenoh", "--step-ms", step_ms, "--run-dir", &run_dir];
    let child = start(folder, &run_args(README, TEAM, &more));
    eventually(SOON, "the team starts", || pid_of(folder, "robot", Some(0)));
    child
}

#[test]
#[ignore = "long"]
fn the_readme_command_is_carried_out_over_zenoh_and_leaves_nothing() {
    let folder = Folder::new("zenoh");
    let run_dir = folder.0.join("run").display().to_string();
    let (code, result) =
        json(&output(&folder, &run_args(README, TEAM, &["--bus", "zenoh", "--run-dir", &run_dir])));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!((&result["bus"], result["processes"].as_array().unwrap().len()), (&"zenoh".into(), 5));
    let (_, shared) = json(&output(&folder, &run_args(README, TEAM, &[])));
    assert_eq!(result["plan"], shared["plan"], "the same plan as over shared memory");
    assert_eq!(processes_of(&folder), []);
}

#[test]
#[ignore = "long"]
fn a_killed_robot_is_replaced_over_zenoh_too() {
    let folder = Folder::new("zenoh-kill");
    let child = slow_run(&folder, SLOW_STEP);
    let socket = socket_folder(&folder).unwrap();
    assert!(socket.is_dir(), "{}", socket.display());
    after_steps(&folder, 1);
    signal(pid_of(&folder, "robot", Some(1)).unwrap(), "KILL");
    let (code, result) = json(&finish(child, SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    let faults = result["faults"].as_array().unwrap();
    assert!(
        faults.iter().any(|f| f["text"].as_str().unwrap().contains("robot17 went offline")),
        "{faults:?}"
    );
    assert_eq!(processes_of(&folder), []);
    assert!(!socket.exists(), "{} is left", socket.display());
}

#[test]
fn what_a_killed_launcher_leaves_of_its_router_is_cleaned() {
    let folder = Folder::new("zenoh-launcher");
    let child = slow_run(&folder, LONGEST_STEP);
    let socket = socket_folder(&folder).unwrap();
    signal(child.id(), "KILL");
    let _ = finish(child, SOON);
    eventually(SOON, "the children end", || processes_of(&folder).is_empty().then_some(()));
    clean_until(&folder, || !socket.exists());
}

#[test]
#[ignore = "long"]
fn a_run_gets_through_a_bad_network() {
    let folder = Folder::new("bad-network");
    let faults = "loss=0.1,dup=0.1,reorder=0.1,corrupt=0.02,delay=5ms";
    for bus in ["inproc", "iceoryx2", "zenoh"] {
        let more = ["--bus", bus, "--fault-bus", faults, "--seed", "3"];
        let (code, result) = json(&output(&folder, &run_args(README, TEAM, &more)));
        assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{bus}: {result:#}");
    }
    let out = output(&folder, &run_args(README, TEAM, &["--fault-bus", "los=0.1"]));
    assert_eq!(out.status.code(), Some(20));
    assert!(String::from_utf8_lossy(&out.stderr).contains("no such fault"));
}

/// Processes started by hand, ended with the test.
pub struct Hosts<'a> {
    folder: &'a Folder,
    run: String,
    pub connect: String,
    identity: Vec<String>,
    children: Vec<(String, Child)>,
}

impl<'a> Hosts<'a> {
    /// For the README's run.
    fn new(folder: &'a Folder, secure: bool) -> Hosts<'a> {
        Hosts::of(folder, &run_args(README, TEAM, &["--step-ms", "100"])[1..], secure)
    }

    /// Prepares a run and starts a router for it.
    pub fn of(folder: &'a Folder, task: &[&str], secure: bool) -> Hosts<'a> {
        let prepare = [&["prepare", "--run-dir", "run"], task].concat();
        assert!(output(folder, &prepare).status.success());
        Hosts::with_router(folder, secure)
    }

    /// For the run in the folder `run`.
    fn with_router(folder: &'a Folder, secure: bool) -> Hosts<'a> {
        let run = folder.0.join("run").display().to_string();
        let mut hosts =
            Hosts { folder, run, connect: String::new(), identity: Vec::new(), children: Vec::new() };
        let mut listen = vec!["router".to_owned(), "--listen".into(), "tcp/127.0.0.1:0".into()];
        if secure {
            let identity = folder.0.join("identity").display().to_string();
            let made = output(folder, &["new", "--secure", &identity, "--agents", "3"]);
            assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
            hosts.identity = vec!["--identity".into(), identity];
            listen[2] = "tls/127.0.0.1:0".into();
            listen.extend(hosts.identity.clone());
        }
        let args: Vec<&str> = listen.iter().map(String::as_str).collect();
        let mut router = lamma(folder, &args).stdout(Stdio::piped()).spawn().unwrap();
        let mut line = String::new();
        BufReader::new(router.stdout.take().unwrap()).read_line(&mut line).unwrap();
        hosts.connect = line.trim().rsplit(' ').next().unwrap().to_owned();
        hosts.children.push(("router".into(), router));
        hosts
    }

    fn arguments(&self, role: &str, agent: u16) -> Vec<String> {
        let agent = agent.to_string();
        let args = [role, "--run-dir", &self.run, "--bus", "zenoh", "--connect", &self.connect];
        let mut args: Vec<String> = args.map(String::from).into();
        if role == "robot" {
            args.extend(["--agent".into(), agent]);
        }
        args
    }

    fn spawn(&self, args: &[String]) -> Child {
        let args: Vec<&str> = args.iter().map(String::as_str).collect();
        lamma(self.folder, &args).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    pub fn start(&mut self, role: &str, agent: u16) {
        let mut args = self.arguments(role, agent);
        args.extend(self.identity.clone());
        let child = self.spawn(&args);
        self.children.push((format!("{role} {agent}"), child));
    }

    /// The coordinator's result, when all but the router have ended.
    pub fn finish(&mut self) -> (i32, serde_json::Value) {
        let mut args = self.arguments("coordinator", 0);
        args.extend(self.identity.clone());
        args.extend(["--format".into(), "json".into()]);
        let result = json(&finish(self.spawn(&args), SOON));
        for (name, child) in &mut self.children[1..] {
            eventually(SOON, &format!("{name} ends"), || child.try_wait().unwrap());
        }
        result
    }
}

impl Drop for Hosts<'_> {
    fn drop(&mut self) {
        for (_, child) in &mut self.children {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

#[test]
#[ignore = "long"]
fn processes_started_by_hand_meet_at_a_router() {
    let folder = Folder::new("by-hand");
    let mut hosts = Hosts::new(&folder, false);
    hosts.start("simulator", 0);
    (0..3).for_each(|agent| hosts.start("robot", agent));
    let (code, result) = hosts.finish();
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
}

/// Must show: what a service manager starts again after a crash is heard, and the run goes on.
#[test]
#[ignore = "long"]
fn processes_started_again_by_hand_go_on() {
    let folder = Folder::new("by-hand-again");
    let task = run_args(README, TEAM, &["--step-ms", SLOW_STEP, "--stall-limit", "60"]);
    let mut hosts = Hosts::of(&folder, &task[1..], false);
    hosts.start("simulator", 0);
    (0..3).for_each(|agent| hosts.start("robot", agent));
    let coordinator = |hosts: &Hosts<'_>| {
        let args = [hosts.arguments("coordinator", 0), vec!["--format".into(), "json".into()]].concat();
        hosts.spawn(&args)
    };
    let mut first = coordinator(&hosts);
    for (steps, name) in [(1, "robot 0"), (3, "simulator 0")] {
        after_steps(&folder, steps);
        let at = hosts.children.iter().position(|(of, _)| of == name).unwrap();
        let (_, mut child) = hosts.children.remove(at);
        child.kill().unwrap();
        child.wait().unwrap();
        let (role, agent) = name.split_once(' ').unwrap();
        hosts.start(role, agent.parse().unwrap());
    }
    after_steps(&folder, 5);
    first.kill().unwrap();
    first.wait().unwrap();
    let (code, result) = json(&finish(coordinator(&hosts), SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!(result["faults"].as_array().unwrap().len(), 0, "nobody was given up: {result:#}");
    no_action_twice(&result);
}

/// Must show: a robot with another robot's certificate, or none, is refused, and the run is not disturbed.
#[test]
#[ignore = "long"]
fn who_is_not_who_it_says_is_refused_and_the_run_goes_on() {
    let folder = Folder::new("secure");
    let mut hosts = Hosts::new(&folder, true);
    let identity = hosts.identity.clone();
    let impostor = |more: &[String]| {
        let mut args = hosts.arguments("robot", 1);
        args.extend(more.iter().cloned());
        hosts.spawn(&args)
    };
    let other = [identity.clone(), vec!["--identity-name".into(), "robot-2".into()]].concat();
    let strange = folder.0.join("strange").display().to_string();
    assert!(output(&folder, &["new", "--secure", &strange, "--agents", "3"]).status.success());
    let intruders = [
        ("another robot's certificate", impostor(&other)),
        ("no certificate", impostor(&["--connect-limit=2".into()])),
        (
            "another authority's certificate",
            impostor(&["--connect-limit=2".into(), "--identity".into(), strange]),
        ),
    ];
    hosts.start("simulator", 0);
    (0..3).for_each(|agent| hosts.start("robot", agent));
    let (code, result) = hosts.finish();
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!(result["faults"].as_array().unwrap().len(), 0, "{result:#}");
    for (what, child) in intruders {
        let out = finish(child, SOON);
        let errors = String::from_utf8_lossy(&out.stderr);
        // With a certificate of the team a session stands, but not as somebody else's.
        let why =
            if what == "another robot's certificate" { "not accept this session" } else { "cannot join" };
        assert_eq!(out.status.code(), Some(30), "{what}: {errors}");
        assert!(errors.contains(why), "{what}: {errors}");
    }
}

/// Two hosts' parts of one run, each with shared memory of its own, and a bridge between them.
#[test]
fn a_team_spread_over_two_hosts_is_bridged() {
    let folder = Folder::new("two-hosts");
    let run = folder.0.join("run").display().to_string();
    let mut prepare = run_args(README, TEAM, &["--run-dir", &run, "--away", "west=robot17+robot24"]);
    prepare.extend(["--stall-limit", "20"]);
    prepare[0] = "prepare";
    let prepared = output(&folder, &prepare);
    assert!(prepared.status.success(), "{}", String::from_utf8_lossy(&prepared.stderr));
    // A port that was free a moment ago: the two parts must be told the same one.
    let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    let at = format!("tcp/127.0.0.1:{port}");
    let west = start(&folder, &["host", "west", "--run-dir", &run, "--connect", &at]);
    let hub = start(&folder, &["host", "hub", "--run-dir", &run, "--listen", &at, "--format", "json"]);
    let (code, result) = json(&finish(hub, SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    let acting = result["plan"]["actions"].as_array().unwrap().iter().map(|a| a["robot"].as_str().unwrap());
    let acting: std::collections::BTreeSet<&str> = acting.collect();
    assert!(acting.contains("robot1") && acting.len() > 1, "robots of both hosts act: {acting:?}");
    let out = finish(west, SOON);
    assert!(out.status.success(), "{}", String::from_utf8_lossy(&out.stderr));
    assert_eq!(processes_of(&folder), []);
}

/// Its facts, steps and result each exceed a link's queue.
const LIKE_10_000_STEPS: LargeTask = LargeTask { robots: 1, steps: 30, step_kb: 50, facts_kb: 1_200 };

#[test]
#[ignore = "long"]
fn messages_of_megabytes_cross_a_tls_router() {
    let folder = Folder::new("large-messages");
    let mut hosts = Hosts::of(&folder, &large_task(&folder, LIKE_10_000_STEPS), true);
    hosts.start("simulator", 0);
    hosts.start("robot", 0);
    let (code, result) = hosts.finish();
    assert_eq!((code, &result["plan"]["length"]), (0, &30.into()), "{}", result["reason"]);
    assert!(folder.0.join("run/result.json").metadata().unwrap().len() > 1 << 20);
}

#[test]
#[ignore = "long"]
fn messages_of_megabytes_cross_a_tls_bridge() {
    let folder = Folder::new("large-bridged");
    let prepare =
        [&["prepare", "--run-dir=run", "--away=west=r0"][..], &large_task(&folder, LIKE_10_000_STEPS)]
            .concat();
    for args in [&prepare[..], &["new", "--secure=identity"]] {
        assert!(output(&folder, args).status.success(), "{args:?}");
    }
    let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    let at = format!("tls/127.0.0.1:{port}");
    let host = |name, flag| {
        start(&folder, &["host", name, flag, &at, "--run-dir=run", "--identity=identity", "--format=json"])
    };
    let west = host("west", "--connect");
    let (code, result) = json(&finish(host("hub", "--listen"), SOON));
    assert_eq!((code, &result["plan"]["length"]), (0, &30.into()), "{}", result["reason"]);
    assert!(finish(west, SOON).status.success());
}

/// The units promise restarts without limit, also while the router is away.
#[test]
fn systemd_restarts_a_process_that_finds_no_router() {
    let folder = Folder::new("units");
    let prepare = [&["prepare", "--run-dir=run"], &run_args(README, TEAM, &[])[1..]].concat();
    assert!(output(&folder, &prepare).status.success());
    let nobody = format!("unixsock-stream/{}", folder.0.join("absent").display());
    for (role, unit) in [("coordinator", "coordinator"), ("simulator", "simulator"), ("robot", "robot@")] {
        let args = [role, "--run-dir=run", "--bus=zenoh", "--connect", &nobody, "--connect-limit=0.1"];
        assert_eq!(output(&folder, &args).status.code(), Some(30), "{role}");
        let unit = format!("{}/../zenoh/lamma-{unit}.service", env!("CARGO_MANIFEST_DIR"));
        let unit = std::fs::read_to_string(unit).unwrap();
        let value = |key: &str| unit.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix('='));
        assert_eq!(
            (value("Restart"), value("StartLimitIntervalSec")),
            (Some("on-failure"), Some("0")),
            "{role}"
        );
        assert!(!value("RestartPreventExitStatus").is_some_and(|codes| codes.contains("30")), "{role}");
    }
}

#[test]
fn down_ends_a_standing_team_that_was_started_by_hand() {
    let folder = Folder::new("standing-by-hand");
    assert!(output(&folder, &["new", "--world=w", "--robots=1"]).status.success());
    achieve_by_hand(&folder, "(tote-at tote1 bay1)");
}

#[test]
fn a_standing_team_that_is_started_by_hand_has_its_equipment() {
    achieve_by_hand(&crate::equipment::lamps(), "(lit l1)");
}

/// Starts a team of the world `w`, which has one robot, by hand, and takes it down once it has reached the goal.
fn achieve_by_hand(folder: &Folder, goal: &str) {
    for args in [&["up", "--world=w", "--run-dir=run"][..], &["down"]] {
        assert!(output(folder, args).status.success(), "{args:?}");
    }
    let mut hosts = Hosts::with_router(folder, false);
    for role in ["simulator", "robot", "coordinator"] {
        hosts.start(role, 0);
    }
    eventually(SOON, "the team is up", || output(folder, &["status"]).status.success().then_some(()));
    for args in [&["submit", "--goal", goal, "--wait"][..], &["down"]] {
        assert!(finish(start(folder, args), SOON).status.success(), "{args:?}");
    }
    for (name, child) in &mut hosts.children[1..] {
        assert!(eventually(SOON, &format!("{name} ends"), || child.try_wait().unwrap()).success(), "{name}");
    }
}

/// Takes a standing team down, however its test ends.
struct Standing<'a>(&'a Folder);

impl Drop for Standing<'_> {
    fn drop(&mut self) {
        output(self.0, &["down", "--run", "run"]);
    }
}

#[test]
#[ignore = "long"]
fn a_standing_team_has_a_robot_on_a_host_that_restarts() {
    let folder = Folder::new("standing-hosts");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file(
        "w/domain.pddl",
        "(define (domain d) (:types robot lamp) (:predicates (near ?r - robot ?l - lamp) (lit ?l - lamp))
          (:action light :parameters (?r - robot ?l - lamp) :precondition (near ?r ?l) :effect (lit ?l)))",
    );
    folder.file(
        "w/problem.pddl",
        "(define (problem p) (:domain d) (:objects here far - robot a b c - lamp)
          (:init (near far a) (near far b) (near far c)))",
    );
    let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    let at = format!("tcp/127.0.0.1:{port}");
    let succeeds = |args: &[&str]| {
        let out = finish(start(&folder, args), SOON);
        assert!(out.status.success(), "{args:?}: {out:?}");
    };
    let light = |lamp: &str| succeeds(&["submit", "--run=run", "--goal", &format!("(lit {lamp})"), "--wait"]);
    let _team = Standing(&folder);
    succeeds(&["up", "--world=w", "--run-dir=run", "--away=west=far", "--listen", &at, "--join-limit=5"]);
    let copy = std::process::Command::new("cp").args(["-r", "run", "copy"]).current_dir(&folder.0).status();
    assert!(copy.unwrap().success());
    let copy = folder.0.join("copy").display().to_string();
    let start_west = || start(&folder, &["host", "west", "--run-dir", &copy, "--connect", &at]);

    let west = start_west();
    light("a");
    signal(pid_of(&folder, "robot", Some(1)).unwrap(), "KILL");
    light("b");
    signal(west.id(), "TERM");
    finish(west, SOON);
    let west = start_west();
    light("c");
    succeeds(&["down", "--run=run"]);
    assert!(finish(west, SOON).status.success());
    eventually(SOON, "all processes end", || processes_of(&folder).is_empty().then_some(()));
}

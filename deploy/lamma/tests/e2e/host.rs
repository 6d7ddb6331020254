//! What a host does to a run: it takes the terminal away, and it has little shared memory.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use crate::tools::{
    Folder, README, SOON, eventually, finish, json, lamma, output, pid_of, processes_of, run_args, signal,
};

/// As `nohup` starts it: the logout that follows is not for this run. SIGTERM still is.
#[test]
#[ignore = "long"]
fn a_signal_that_was_ignored_at_the_start_stays_ignored() {
    let folder = Folder::new("nohup");
    let run_dir = folder.0.join("run").display().to_string();
    let args = run_args(README, "robot1,robot24", &["--step-ms", "200", "--run-dir", &run_dir]);
    let product = lamma(&folder, &args);
    let mut command = Command::new("nohup");
    command.arg(product.get_program()).args(product.get_args()).current_dir(&folder.0);
    let child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    eventually(SOON, "the team starts", || pid_of(&folder, "robot", Some(0)));
    signal(child.id(), "HUP");
    let (code, result) = json(&finish(child, SOON));
    assert_eq!((code, &result["outcome"]), (0, &"success".into()), "{result:#}");
    assert_eq!(processes_of(&folder), []);
}

/// The command under a /dev/shm of its own of this size.
fn in_memory(folder: &Folder, size: &str, args: &[&str]) -> Command {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/small-shm.sh");
    let product = lamma(folder, args);
    let mut command = Command::new(script);
    command.arg(size).arg(product.get_program()).args(args).current_dir(&folder.0).stdin(Stdio::null());
    command
}

/// It has ended well, or with one clear line; and nothing is left.
fn check_end(what: &str, out: &Output) -> bool {
    let (text, errors) = (String::from_utf8_lossy(&out.stdout), String::from_utf8_lossy(&out.stderr));
    assert!(text.trim_end().ends_with("files left: 0"), "{what}: {text}\n{errors}");
    if out.status.success() {
        return true;
    }
    assert_eq!(out.status.code(), Some(30), "{what}: {text}\n{errors}");
    let lines: Vec<&str> = errors.lines().collect();
    assert!(
        matches!(lines[..], [one] if one.starts_with("error: ") && one.contains("/dev/shm")),
        "{what}: {errors}"
    );
    false
}

/// Must show: teams of 2, 16 and 64 robots in 1, 16 and 64 MiB of shared memory.
#[test]
#[ignore = "needs namespaces"]
fn a_team_runs_or_is_refused_whatever_the_shared_memory() {
    let folder = Folder::new("small-memory");
    let teams = ["2", "16", "64"];
    for (size, fits) in [("1M", [true, false, false]), ("16M", [true; 3]), ("64M", [true; 3])] {
        for (agents, fits) in teams.into_iter().zip(fits) {
            let args = ["scale", "--agents", agents, "--rounds", "20", "--run-dir", agents];
            let mut command = in_memory(&folder, size, &args);
            let what = format!("{agents} robots in {size}");
            assert_eq!(check_end(&what, &command.output().unwrap()), fits, "{what}");
        }
    }
    let mut command =
        in_memory(&folder, "1M", &["run", README, "--scene", "FloorPlan6", "--team", "robot1,robot24"]);
    assert!(check_end("a household in 1M", &command.output().unwrap()));
}

/// Others may fill the memory at any time. Whoever notices first, the run ends with one line.
#[test]
#[ignore = "needs namespaces"]
fn shared_memory_that_is_filled_during_a_run_ends_it() {
    let folder = Folder::new("filled-memory");
    let program = env!("CARGO_BIN_EXE_lamma");
    // What is free is taken again and again, while the run begins and while it goes on.
    let script = format!(
        "{program} run '{README}' --scene FloorPlan6 --team robot1,robot17,robot24 --step-ms 300 --run-dir run$1 >out & \
         run=$!; sleep $1; \
         while kill -0 $run 2>/dev/null; do cat /dev/zero >>/dev/shm/filler 2>/dev/null; sleep 0.01; done; \
         rm /dev/shm/filler; wait $run"
    );
    for after in ["0.02", "0.05", "0.1", "0.3", "1"] {
        let script_args = ["-c", &script, "sh", after];
        let mut command = in_memory(&folder, "4M", &[]);
        // The same namespace, with a shell in it.
        let mut shell = Command::new(command.get_program());
        shell.args(["4M", "sh"]).args(script_args).current_dir(&folder.0).stdin(Stdio::null());
        command = shell;
        check_end(&format!("filled after {after} s"), &command.output().unwrap());
        assert_eq!(processes_of(&folder), []);
    }
}

/// An endpoint that has these models, on this host alone.
fn endpoint(answer: &'static str) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/v1", listener.local_addr().unwrap());
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let mut lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let first = lines.next().unwrap_or_default();
            lines.take_while(|line| !line.is_empty()).for_each(drop);
            let status = if first.starts_with("GET /v1/models ") { "200 OK" } else { "404 Not Found" };
            let length = answer.len();
            let _ = write!(
                &stream,
                "HTTP/1.1 {status}\r\nContent-Length: {length}\r\nConnection: close\r\n\r\n{answer}"
            );
        }
    });
    url
}

#[test]
#[ignore = "needs namespaces"]
fn the_doctor_says_what_is_there_and_what_to_do() {
    let folder = Folder::new("doctor");
    let url = endpoint(r#"{"data": [{"id": "small"}, {"id": "large"}]}"#);
    let with_password = url.replace("http://", "http://me:secret@");
    let mut command = lamma(&folder, &["doctor", "--format", "json", "--lm", &with_password]);
    let out = command.env("OPENAI_API_KEY", "sk-secret").output().unwrap();
    let (code, found) = json(&out);
    let checks = found["checks"].as_array().unwrap();
    // That one depends on how the tests were started.
    let names: Vec<&str> =
        checks.iter().map(|check| check["name"].as_str().unwrap()).filter(|name| *name != "logout").collect();
    assert_eq!(
        names,
        ["shared memory", "open files", "processes", "largest team", "dead runs", "clock", "language model"]
    );
    assert_eq!((code, &found["ok"]), (0, &true.into()), "{found:#}");
    let model = checks.last().unwrap();
    assert!(model["found"].as_str().unwrap().contains("small, large"), "{model}");
    assert!(!String::from_utf8_lossy(&out.stdout).contains("secret"), "{found:#}");

    // What must be mended is said with its cure.
    let nobody = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let out = output(&folder, &["doctor", "--lm", &format!("http://{nobody}/v1")]);
    let text = String::from_utf8_lossy(&out.stdout);
    assert_eq!((out.status.code(), text.lines().count()), (Some(1), 7), "{text}");
    let last = text.lines().last().unwrap();
    assert!(last.starts_with("problem") && last.contains("server is running"), "{text}");
    let mut command = in_memory(&folder, "256K", &["doctor"]);
    let out = command.output().unwrap();
    let text = String::from_utf8_lossy(&out.stdout);
    assert_eq!(out.status.code(), Some(1), "{text}");
    assert!(text.starts_with("problem  shared memory") && text.contains("--shm-size"), "{text}");
}

/// What a killed launcher leaves is counted, and the command that removes it named.
#[test]
#[ignore = "needs namespaces"]
fn the_doctor_finds_what_dead_runs_have_left() {
    let folder = Folder::new("dead-runs");
    let program = env!("CARGO_BIN_EXE_lamma");
    let script = format!(
        "{program} run '{README}' --scene FloorPlan6 --team robot1,robot24 --step-ms 500 --run-dir run >out & \
         until ls /dev/shm | grep -q owner; do sleep 0.1; done; kill -9 $!; wait $!; \
         while cat /proc/[0-9]*/cmdline 2>&1 | tr '\\0' ' ' | grep -q \"$PWD/[r]un\"; do sleep 0.1; done; \
         {program} doctor; {program} clean; {program} doctor"
    );
    let command = in_memory(&folder, "16M", &[]);
    let mut shell = Command::new(command.get_program());
    let out = shell.args(["16M", "sh", "-c", &script]).current_dir(&folder.0).output().unwrap();
    let text = String::from_utf8_lossy(&out.stdout);
    let runs: Vec<&str> = text.lines().filter(|line| line.contains("dead runs")).collect();
    assert!(runs[0].starts_with("warning") && runs[0].contains("`lamma clean`"), "{text}");
    assert!(runs[1].starts_with("ok") && text.trim_end().ends_with("files left: 0"), "{text}");
}

/// systemd stops trying after five quick failures unless it is told not to.
#[test]
fn the_units_try_again_for_as_long_as_it_takes() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../zenoh");
    let mut again = 0;
    let units = std::fs::read_dir(folder).unwrap().flatten();
    for entry in units.filter(|entry| entry.path().extension().is_some_and(|e| e == "service")) {
        let text = std::fs::read_to_string(entry.path()).unwrap();
        if text.contains("\nRestart=on-failure") || text.contains("\nRestart=always") {
            assert!(text.contains("\nStartLimitIntervalSec=0\n"), "{}", entry.path().display());
            again += 1;
        }
    }
    assert_eq!(again, 4, "router, simulator, coordinator and robots");
}

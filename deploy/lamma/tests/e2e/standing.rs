//! A standing team, the Python package and its examples. The tests are in `deploy/python/tests`; the examples need
//! `target/readers/bin/pip install -r deploy/python/tests/requirements.txt`.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::tools::{HANG, finish, missing};

/// Only loopback, and a `/dev/shm` that takes the files of killed ROS nodes with it.
const ISOLATED: &[&str] = &[
    "LAMMA_ISOLATED=1",
    "unshare",
    "-rnm",
    "sh",
    "-ec",
    r#"ip link set lo up; mount -t tmpfs tmpfs /dev/shm; exec "$@""#,
    "sh",
];

/// Runs `python -m ARGS` inside `wrapper`, if the package `needed` is installed.
pub fn python(wrapper: &[&str], needed: &str, args: &[&str]) {
    let package = Path::new(env!("CARGO_MANIFEST_DIR")).join("../python");
    let own = package.join("../../target/readers/bin/python");
    let run = |flag: &str, args: &[&str]| {
        let mut command = Command::new("env");
        command
            .args(wrapper)
            .arg(if own.exists() { &own } else { Path::new("python3") })
            .arg(flag)
            .args(args);
        command.env("PYTHONPATH", &package).env("LAMMA", env!("CARGO_BIN_EXE_lamma"));
        command.env("PYTHONDONTWRITEBYTECODE", "1").env("ROS_AUTOMATIC_DISCOVERY_RANGE", "LOCALHOST");
        command.current_dir(package.join("tests")).stdout(Stdio::piped()).stderr(Stdio::piped());
        let output = finish(command.spawn().unwrap(), HANG);
        (
            output.status.success(),
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
        )
    };
    if let (false, why) = run("-c", &[&format!("import {needed}")]) {
        return missing(&format!("Python with {needed}: {why}"));
    }
    let (passed, text) = run("-m", args);
    println!("{text}");
    assert!(passed, "{args:?}");
}

#[test]
fn the_tutorial_the_commands_and_the_control_socket() {
    python(&[], "sqlite3", &["unittest", "-b", "test_standing.Commands"]);
}

#[test]
fn missions_observations_and_crashes_during_a_step() {
    python(&[], "sqlite3", &["unittest", "-b", "test_standing.MidStep"]);
}

#[test]
fn a_full_disk_harms_no_accepted_mission() {
    python(ISOLATED, "sqlite3", &["unittest", "-b", "test_standing.FullDisk"]);
}

#[test]
fn the_benchmark_loses_no_mission_to_kills() {
    python(&[], "sqlite3", &["benchmark", "--robots=4", "--missions=60", "--kills=5", "--probes=3"]);
}

#[test]
fn pyrobosim_confirms_every_finished_mission() {
    python(&[], "pyrobosim", &["unittest", "test_pyrobosim"]);
}

#[test]
fn the_ros2_adapter_drives_real_action_servers() {
    python(ISOLATED, "rclpy", &["unittest", "test_ros2"]);
}

#[test]
fn stored_state_is_never_lost_in_silence() {
    python(&[], "sqlite3", &["unittest", "-b", "test_service.StoredState"]);
}

#[test]
fn objects_robots_and_files_change() {
    python(&[], "sqlite3", &["unittest", "-b", "test_service.ChangingWorld"]);
}

#[test]
fn robots_come_and_go_for_ever() {
    python(&[], "sqlite3", &["unittest", "-b", "test_hosts.ComingAndGoing"]);
}

#[test]
fn a_team_outlives_its_shared_memory() {
    python(ISOLATED, "sqlite3", &["unittest", "-b", "test_hosts.SharedMemory"]);
}

#[test]
fn three_hosts_with_tls_survive_a_cut_link_and_restarts() {
    python(ISOLATED, "sqlite3", &["unittest", "-b", "test_hosts.ThreeHosts"]);
}

#[test]
fn nothing_stops_the_whole_fleet_and_failures_pass() {
    python(
        &[],
        "sqlite3",
        &["unittest", "-b", "test_service.NobodyWaits", "test_service.Failures", "test_service.LateExecutor"],
    );
}

#[test]
fn orders_are_chosen_well_and_urgency_is_kept() {
    python(&[], "sqlite3", &["unittest", "-b", "test_dispatching.Choice", "test_dispatching.Urgency"]);
}

#[test]
fn trouble_stays_local() {
    python(&[], "sqlite3", &["unittest", "-b", "test_dispatching.LocalTrouble"]);
}

#[test]
fn batteries_deadlines_and_the_wall_clock() {
    python(
        &[],
        "sqlite3",
        &["unittest", "-b", "test_service.BatteriesAndTime", "test_service.AmongExclusiveCells"],
    );
}

#[test]
fn an_executor_reports_only_what_it_knows() {
    python(ISOLATED, "numpy", &["unittest", "-b", "test_executor"]);
}

#[test]
fn pauses_timed_missions_and_events() {
    python(&[], "sqlite3", &["unittest", "-b", "test_operating"]);
}

#[test]
fn look_ahead_availability_and_robots_moved_by_hand() {
    python(&[], "sqlite3", &["unittest", "-b", "test_look_ahead"]);
}

#[test]
fn vehicles_that_brake_never_share_a_place() {
    python(&[], "sqlite3", &["braking", "--only=safety", "--speed=200", "--robots=3", "--kills=3"]);
}

#[test]
fn rules_and_constraints_bind_a_team_that_changes() {
    python(&[], "sqlite3", &["unittest", "-b", "test_rules"]);
}

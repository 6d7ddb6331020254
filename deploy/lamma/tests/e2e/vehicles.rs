//! `--executor vda5050:…` with Mosquitto and virtual vehicles. The scripts are in `tests/vehicles`, and `.ci/vehicles`
//! installs what they need.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use crate::tools::{HANG, finish, workspace_data};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// What a script prints. It has to succeed.
fn script(args: &[&str]) -> String {
    let mut command = Command::new("python3");
    command.args(args).current_dir(root().join("tests/vehicles")).env("LAMMA", env!("CARGO_BIN_EXE_lamma"));
    let out = finish(command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap(), HANG);
    let printed = String::from_utf8_lossy(&[out.stdout, out.stderr].concat()).into_owned();
    assert!(out.status.success(), "{printed}");
    printed
}

fn completes(missions: &str, args: &[&str]) {
    let printed = script(&[&["missions.py", "--missions", missions], args].concat());
    assert!(printed.contains(&format!("missions done: {missions}\n")), "{printed}");
}

#[test]
#[ignore = "needs vehicles, third-party data"]
fn four_vehicles_complete_twenty_missions_on_the_demo_layout_of_opentcs() {
    let data = workspace_data();
    let map = data.join("layouts/Demo-01.xml");
    completes("20", &["--map", map.to_str().unwrap(), "--vehicles", "4", "--time-lapse", "200"]);
}

#[test]
#[ignore = "needs vehicles"]
fn missions_survive_kills_of_the_team_the_broker_and_a_vehicle() {
    completes("8", &["--map", "hall.lif.json", "--vehicles", "3", "--kills", "3"]);
}

#[test]
#[ignore = "needs vehicles, third-party data"]
fn all_fleets_of_the_hotel_use_its_doors_and_lifts_through_kills() {
    let data = workspace_data();
    let map = data.join("layouts/hotel.building.yaml");
    let short = ["--missions", "6", "--kills", "2", "--time-lapse", "200"];
    let printed = script(&[&["hotel.py", "--map", map.to_str().unwrap()], &short[..]].concat());
    assert!(printed.contains("missions done: 6\n"), "{printed}");
    assert!(printed.contains(r#"kills: {"the equipment's program": 1, "lamma": 1}"#), "{printed}");
}

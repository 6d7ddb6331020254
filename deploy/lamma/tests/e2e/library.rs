//! A team started from a Rust program.

use std::path::Path;
use std::process::{Command, Stdio};

use lamma_team::{Error, OutcomeKind, Team, Transport};

use crate::tools::{Folder, HANG, README, finish};

/// The program in docs/libraries.md.
mod example {
    include!("library/example.rs");

    pub fn run() {
        main().unwrap();
    }
}

#[test]
#[ignore = "long"]
fn the_example_of_the_manual_runs() {
    const AS_PROGRAM: &str = "LAMMA_TEST_RUNS_EXAMPLE";
    if std::env::var_os(AS_PROGRAM).is_some() {
        return example::run();
    }
    // The example needs a current folder and a PATH of its own, so this test starts itself again.
    let folder = Folder::new("library-example");
    let mut program = Command::new(std::env::current_exe().unwrap());
    program.args(["library::the_example_of_the_manual_runs", "--exact", "--ignored", "--nocapture"]);
    program.env(AS_PROGRAM, "1").env("PATH", Path::new(env!("CARGO_BIN_EXE_lamma")).parent().unwrap());
    let out = finish(program.current_dir(&folder.0).stdout(Stdio::piped()).spawn().unwrap(), HANG);
    let printed = String::from_utf8_lossy(&out.stdout);
    assert!(out.status.success() && printed.contains("Success, makespan "), "{printed}");
}

#[test]
#[ignore = "long"]
fn a_program_starts_robot_processes_and_gets_a_result_or_a_typed_error() {
    let folder = Folder::new("library");
    let team = Team::household("FloorPlan6", &["robot1", "robot17", "robot24"]).unwrap();
    let team = team.run_dir(folder.0.join("run")).executable(env!("CARGO_BIN_EXE_lamma"));
    assert!(matches!(team.clone().run(), Err(Error::NoTask)));
    let team = team.instruction(README);
    assert!(matches!(team.clone().executable("no-such-lamma").run(), Err(Error::ExecutableNotFound(_))));
    assert!(matches!(team.clone().fault("kill nobody before 1").run(), Err(Error::Input(_))));

    let mut events = 0;
    let run = team.clone().fault("kill robot24 before 1").run_with(|_| events += 1).unwrap();
    assert_eq!(run.result.outcome, OutcomeKind::Success);
    assert!(events > 0 && run.injected[0].landed && run.folder.join("result.json").is_file());
    assert_eq!(run.processes.iter().filter(|process| process.pid != std::process::id()).count(), 5);
    assert!(matches!(team.run(), Err(Error::RunDirInUse(_))));
}

#[test]
fn a_program_runs_a_world_of_its_own() {
    let folder = Folder::new("library-world");
    let world = folder.0.join("world");
    lamma_world::Shipped::Warehouse.write(&world, 3, 2, 0).unwrap();
    let team = Team::world(world).unwrap().transport(Transport::Inproc).run_dir(folder.0.join("run"));
    assert!(matches!(team.clone().goal("(no-such-predicate)").run(), Err(Error::Input(_))));
    let result = team.run().unwrap().result;
    assert_eq!((result.outcome, result.goal.reached), (OutcomeKind::Success, 2));
}

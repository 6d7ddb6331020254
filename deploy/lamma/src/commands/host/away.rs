//! A host of robots, with a bridge to the hub.

use std::ffi::OsString;
use std::sync::mpsc::RecvTimeoutError;
use std::time::Duration;

use lamma_bus::iceoryx::Run;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::folder::log_file;
use lamma_team::run::spec::RunSpec;
use lamma_team::secure::hosts;
use lamma_team::standing::TeamDir;
use lamma_team::team::comeback::Comebacks;
use lamma_team::team::processes::{REMOVED, member, replace_last_memory};
use lamma_team::team::supervise::{Ending, Event, Grace, Supervisor};

use crate::cli::HostArgs;

const BRIDGE: &str = "bridge";
/// Starts of a bridge that fails again and again, unless the team is a standing one: its hub may be away for any time.
const TRIES: u32 = 5;
/// How often the host looks for robots that are due to be restarted.
const PULSE: Duration = Duration::from_millis(200);

/// Why the processes of the host have ended.
enum End {
    Over,
    /// None can be restarted in this memory.
    MemoryRemoved,
}

/// Runs the host's robots until the run is over or the process is interrupted.
pub fn serve(args: &HostArgs, spec: &RunSpec) -> Result<u8, Failure> {
    let connect = args.connect.as_ref().ok_or_else(|| Failure::bad_input("--connect ENDPOINT is missing"))?;
    hosts::identity(spec, &args.name, connect, args.identity.as_deref())?;
    if let Some(team) = TeamDir::at(&args.run_dir) {
        team.make_private();
    }
    let logs = args.run_dir.join("logs");
    std::fs::create_dir_all(&logs).map_err(|e| Failure::io("create", &logs, &e))?;
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    let to_hub = hosts::arguments("--connect", connect, args.identity.as_deref());
    loop {
        let run = Run::create(spec.team_size()).map_err(Failure::fault)?;
        replace_last_memory(&args.run_dir, run.scope());
        let end = supervise(args, spec, &run, &to_hub)?;
        run.end().map_err(Failure::fault)?;
        match end {
            End::Over => return Ok(exit::SUCCESS),
            End::MemoryRemoved => tracing::warn!("{REMOVED}"),
        }
    }
}

fn supervise(args: &HostArgs, spec: &RunSpec, run: &Run, to_hub: &[OsString]) -> Result<End, Failure> {
    let (supervisor, events) = Supervisor::start(None).map_err(Failure::fault)?;
    let join = vec!["--scope".into(), run.scope().to_string().into()];
    let place = [&join, &["--host".into(), (&args.name).into()][..], to_hub].concat();
    let bridge = member(BRIDGE, BRIDGE, &args.run_dir, place, None);
    supervisor.spawn(bridge.clone()).map_err(Failure::fault)?;
    let standing = TeamDir::at(&args.run_dir).is_some();
    let back = spec.back_ms.filter(|_| standing).map(Duration::from_millis);
    let mut comebacks = Comebacks::default();
    comebacks.standing = standing;
    let mut living = 0;
    for (agent, name) in spec.agents() {
        if spec.away.get(&args.name).is_some_and(|here| here.contains(&agent.0)) {
            let robot = member("robot", name, &args.run_dir, join.clone(), Some(agent));
            let pid = supervisor.spawn(robot.clone()).map_err(Failure::fault)?;
            comebacks.started(robot, pid, back);
            living += 1;
        }
    }
    let (mut tries, mut told, mut grace) = (0, String::new(), Grace::default());
    while living > 0 {
        for due in comebacks.due() {
            supervisor.spawn(due.spec).map_err(Failure::fault)?;
        }
        run.poll_cleanup();
        let event = match events.recv_timeout(PULSE) {
            Err(RecvTimeoutError::Timeout) => continue,
            received => received.map_err(Failure::fault)?,
        };
        if matches!(event, Event::Ended { how, .. } if how != Ending::Exited(0)) {
            run.note_deaths(1);
        }
        match event {
            Event::Interrupted { .. } => {
                // Nobody has asked the processes to leave.
                grace.ask = Duration::ZERO;
                break;
            }
            // It has heard that the run is over.
            Event::Ended { name, how: Ending::Exited(0), .. } if name == BRIDGE && standing => break,
            Event::Ended { name, how: Ending::Exited(0), .. } => living -= usize::from(name != BRIDGE),
            Event::Ended { .. } if standing && run.scope().is_removed() => return Ok(End::MemoryRemoved),
            Event::Ended { name, how, .. } if name == BRIDGE => {
                tries += u32::from(!standing);
                let why = format!("the bridge {how}{}", last_error(args, how));
                if tries >= TRIES {
                    return Err(Failure::fault(why));
                }
                if std::mem::replace(&mut told, why.clone()) != why {
                    tracing::warn!("{why}; restarting it");
                }
                std::thread::sleep(PULSE);
                supervisor.spawn(bridge.clone()).map_err(Failure::fault)?;
            }
            Event::Ended { name, how, .. } => {
                tracing::warn!("{name} {how}");
                living -= usize::from(!comebacks.ended(&name, how));
                if standing && living == 0 {
                    let log = log_file(&args.run_dir, &name);
                    return Err(Failure::fault(format!(
                        "none of this host's robots could start; see {}",
                        log.display()
                    )));
                }
            }
        }
    }
    supervisor.end(grace);
    Ok(End::Over)
}

/// What a bridge that has exited gave as the reason.
fn last_error(args: &HostArgs, how: Ending) -> String {
    let log = std::fs::read_to_string(log_file(&args.run_dir, BRIDGE)).unwrap_or_default();
    let error = log.lines().next_back().and_then(|line| line.strip_prefix("error: "));
    error.filter(|_| matches!(how, Ending::Exited(_))).map(|error| format!(": {error}")).unwrap_or_default()
}

//! The launcher of a standing team: the process of `lamma up` that starts the other processes, restarts them, and
//! rotates the event log. `start` puts it into the background.

use std::fs::OpenOptions;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use lamma_standing::{Answer, Request, RobotState};

use super::client::{Client, ClientError, RETRY};
use super::folder::TeamDir;
use super::permissions;
use super::resume::{Resumption, prepare_locked};
use super::rotation::rotate;
use crate::error::Failure;
use crate::launch;
use crate::permissions::Permissions;
use crate::record::Chronicle;
use crate::run::folder::log_file;
use crate::run::spec::RunSpec;
use crate::team::host::Host;
use crate::team::processes::{ProcessHost, verbosity};
#[cfg(feature = "zenoh")]
use crate::team::{join::Member, journals::Kept, remote::RemoteHost};
use crate::watch::Silent;

/// The least size at which the record is rotated.
const RECORD_BYTES: u64 = 8 << 20;
/// The least that a launcher gets to open its socket, however short `--join-limit` is. A map of 100,000 places takes
/// most of a minute on a busy host.
const LEAST_START_LIMIT: Duration = Duration::from_secs(180);

/// Runs the team from this process until it is taken down or the process is interrupted. Changes the current
/// directory to the one in which the team was created. The `service`, such as the HTTP server, is started before the
/// team's processes and dropped before the team counts as down.
pub fn supervise<S>(team: &TeamDir, service: impl FnOnce() -> Result<S, Failure>) -> Result<(), Failure> {
    let _lock = team.lock()?;
    for note in prepare_locked(team, Resumption::default())? {
        tracing::info!("{note}");
    }
    team.make_private();
    permissions::settle(team)?;
    let _service = service()?;
    start_and_watch(team)
}

fn start_and_watch(team: &TeamDir) -> Result<(), Failure> {
    let (folder, manifest) = (team.path(), team.manifest()?);
    if let Err(error) = std::env::set_current_dir(&manifest.directory) {
        tracing::warn!("cannot change to the folder {}: {error}", manifest.directory.display());
    }
    let (spec, bus) = (RunSpec::read(folder)?, manifest.transport());
    team.register(&spec.id);
    let chronicle = Chronicle::begin(&spec, &spec.world()?, bus.name(), folder);
    let host = Box::new(match &manifest.hub {
        #[cfg(feature = "zenoh")]
        Some(hub) => {
            let arguments = crate::secure::hosts::arguments("--listen", &hub.listen, hub.identity.as_deref());
            ProcessHost::start_hub(&spec, folder, arguments)?
        }
        _ if spec.away.is_empty() => ProcessHost::start(&spec, bus, folder)?,
        _ => return Err(Failure::bad_input("this team has robots on other hosts: pass --listen ENDPOINT")),
    });
    watch(team, host, &chronicle)
}

/// Runs the coordinator of a team whose processes are started by hand, and ends the others when it is taken down.
#[cfg(feature = "zenoh")]
pub fn coordinate_by_hand(team: &TeamDir, member: &Member, lost_after: Duration) -> Result<(), Failure> {
    let _lock = team.lock()?;
    team.make_private();
    permissions::recall_permissions(team)?;
    let spec = RunSpec::read(team.path())?;
    let kept = Kept::open(&spec, team.path(), "coordinator")?;
    let chronicle = Chronicle::begin(&spec, &spec.world()?, member.bus.name(), team.path());
    let (own_team, own_spec) = (team.clone(), spec.clone());
    let host = RemoteHost::beside(member, lost_after, &spec, kept.journal.start(), move |bus, settings| {
        super::coordinator::coordinate(own_team, &own_spec, kept, bus, settings)
    })?;
    if spec.channels().next().is_some() {
        start_equipment(member.clone())?;
    }
    watch(team, Box::new(host), &chronicle)
}

/// Drives the equipment in this process, since whoever starts a team by hand starts only its robots.
#[cfg(feature = "zenoh")]
fn start_equipment(mut member: Member) -> Result<(), Failure> {
    // Each channel has the certificate of its own node.
    member.network.identity_name = None;
    let drive = move || {
        let birth = lamma_bus::driver::birth_by_clock();
        if let Err(failure) = crate::executor::EquipmentChannel::drive_all(&member, birth) {
            eprintln!("warning: the equipment has stopped: {failure}");
        }
    };
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    std::thread::Builder::new().name("equipment".into()).spawn(drive).map(drop).map_err(Failure::fault)
}

fn watch(team: &TeamDir, host: Box<dyn Host>, chronicle: &Chronicle) -> Result<(), Failure> {
    let folder = team.path();
    std::thread::scope(|scope| {
        let (_running, ended) = channel::<()>();
        scope.spawn(move || {
            let mut limit = RECORD_BYTES;
            while ended.recv_timeout(Duration::from_secs(1)) == Err(RecvTimeoutError::Timeout) {
                match rotate(folder, limit) {
                    // A large map or many open missions alone may fill a file, which would be rotated every second.
                    Ok(Some(opening)) => limit = RECORD_BYTES.max(2 * opening),
                    Ok(None) => {}
                    Err(error) => tracing::debug!("cannot rotate the event log: {error}"),
                }
            }
        });
        launch::supervise(host, Duration::MAX, &mut Silent, chronicle)
    })?;
    // There is no socket if the team was interrupted while it started.
    let _ = std::fs::remove_file(team.socket());
    Ok(())
}

/// Starts the team's supervisor in the background unless it is up, and returns its status once the robots have joined or
/// their time to join has passed. `lamma` is the executable.
pub fn start(team: &TeamDir, lamma: &Path) -> Result<Answer, Failure> {
    if team.is_up() {
        permissions::check_unchanged(team)?;
    } else {
        permissions::check_secrets(team)?;
    }
    let join = Duration::from_millis(RunSpec::read(team.path())?.patience.join_ms);
    let (mut client, began) = (Client::new(team.clone()), Instant::now());
    let mut supervisor = None;
    loop {
        match (client.call(&Request::Status { id: None }), &mut supervisor) {
            (Ok(status), _) => {
                if began.elapsed() > join
                    || status.robots.iter().all(|robot| robot.state != RobotState::Joining)
                {
                    return Ok(status);
                }
            }
            (Err(ClientError::Down(_)), None) => {
                let log = log_file(team.path(), "launcher");
                let file = OpenOptions::new().create(true).append(true).open(&log);
                let mut command = Command::new(lamma);
                command.args(["up", "--foreground", "--run-dir"]).arg(team.path()).args(verbosity());
                command.args(Permissions::current().arguments());
                command.stdin(Stdio::null()).stdout(Stdio::null()).process_group(0);
                command.stderr(file.map_err(|e| Failure::io("write", &log, &e))?);
                supervisor = Some(command.spawn().map_err(|e| Failure::io("start", lamma, &e))?);
            }
            // The launcher holds the folder before its coordinator listens.
            (Err(ClientError::Down(_) | ClientError::Unreachable(..)), Some(child)) => {
                if !matches!(child.try_wait(), Ok(None))
                    || began.elapsed() > (2 * join).max(LEAST_START_LIMIT)
                {
                    return Err(not_started(team.path()));
                }
            }
            (Err(error), _) => return Err(error.failure()),
        }
        std::thread::sleep(RETRY);
    }
}

/// The last error in the log of each central process.
fn not_started(folder: &Path) -> Failure {
    let last_error = |name: &str| {
        let log = std::fs::read_to_string(log_file(folder, name)).ok()?;
        Some(format!("\n  {name}: {}", log.lines().rev().find_map(|line| line.strip_prefix("error: "))?))
    };
    let errors: String =
        ["launcher", "simulator", "coordinator"].into_iter().filter_map(last_error).collect();
    Failure::fault(format!("the team failed to start; see {}{errors}", folder.join("logs").display()))
}

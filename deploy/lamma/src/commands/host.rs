//! `lamma host NAME`: one host's part of a team that is spread over several.

mod away;

use std::path::Path;
use std::sync::Arc;

use lamma_protocol::shell_word;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::permissions::Permissions;
use lamma_team::run::spec::{HUB, RunSpec};
use lamma_team::secure::hosts;
use lamma_team::standing::{Hub, TeamDir, hub, keep_hosts, recall_permissions, transport};
use lamma_team::team::host::Host;
use lamma_team::team::processes::ProcessHost;

use super::by_hand::see_through;
use super::prepare::away;
use crate::cli::{HostArgs, UpArgs};

/// Puts the robots of `up --away` on their hosts.
pub fn place_robots(args: &UpArgs, mut spec: RunSpec) -> Result<RunSpec, Failure> {
    spec.away = away(&args.away, &spec)?;
    if let Some(listen) = args.listen.as_ref().filter(|_| !spec.away.is_empty()) {
        check_bridged(&spec, args.run.common.bus)?;
        hosts::identity(&spec, HUB, listen, args.identity.as_deref())?;
    }
    Ok(spec)
}

fn check_bridged(spec: &RunSpec, bus: Transport) -> Result<(), Failure> {
    if bus != Transport::Iceoryx2 || spec.workers.is_some() {
        return Err(Failure::bad_input(
            "--away uses shared memory on each host and a bridge between the hosts, so it cannot be used \
             with --bus or --workers",
        ));
    }
    Ok(())
}

/// Before a standing team with robots on other hosts starts: keeps where they are and where it listens, and says what to
/// start there.
pub fn open_hub(team: &TeamDir, args: &UpArgs) -> Result<(), Failure> {
    let mut spec = RunSpec::clone(&*RunSpec::read(team.path())?);
    if !args.away.is_empty() {
        check_bridged(&spec, transport(team)?)?;
        spec.away = away(&args.away, &spec)?;
    }
    let hub = match (&args.listen, hub(team)?) {
        (None, _) if spec.away.is_empty() => return Ok(()),
        (Some(_), _) if spec.away.is_empty() => {
            return Err(Failure::bad_input("--listen requires a team that was started with --away"));
        }
        (Some(listen), kept) => {
            let kept = kept.and_then(|hub| hub.identity).filter(|_| listen.starts_with("tls/"));
            let given = args.identity.as_deref().map(absolute).transpose()?;
            Hub { listen: listen.clone(), identity: given.or(kept) }
        }
        (None, Some(kept)) => kept,
        (None, None) => {
            return Err(Failure::bad_input("this team has robots on other hosts: pass --listen ENDPOINT"));
        }
    };
    recall_permissions(team)?;
    // The bridge could say this only in its log.
    drop(hosts::router(&spec, team.path(), &hub.listen, hub.identity.as_deref())?);
    keep_hosts(team, hub.clone(), spec.away.clone())?;
    let connect = shell_word(hub.listen.replace("0.0.0.0", "HUB").replace("[::]", "HUB"));
    eprintln!(
        "copy {} to the other hosts, then run the matching command \
        on each host:",
        team.path().display()
    );
    let permitted =
        String::from_iter(Permissions::current().arguments().iter().map(|word| format!(" {word}")));
    for host in spec.away.keys() {
        let name = hosts::names(&spec, host).into_iter().next().filter(|_| hub.identity.is_some());
        let identity =
            name.map(|name| format!(" --identity DIR    # with ca.pem, {name}.pem and {name}-key.pem"));
        let host = shell_word(host);
        eprintln!(
            "  lamma host {host} --connect {connect} --run-dir COPY{permitted}{}",
            identity.unwrap_or_default()
        );
    }
    Ok(())
}

fn absolute(path: &Path) -> Result<std::path::PathBuf, Failure> {
    std::path::absolute(path).map_err(|e| Failure::unreadable(path, &e))
}

/// Starts this host's processes and sees them to their end. The hub's prints the outcome.
pub fn host(args: &HostArgs) -> Result<u8, Failure> {
    let spec = RunSpec::read(&args.run_dir)?;
    let known = spec.away.keys().map(String::as_str).chain([HUB]);
    if !known.clone().any(|name| name == args.name) {
        let known: Vec<&str> = known.collect();
        let text = format!(
            "this run has no host named {:?}; the available \
            hosts are {}",
            args.name,
            known.join(", ")
        );
        return Err(Failure::bad_input(text));
    }
    match args.name == HUB {
        true if TeamDir::at(&args.run_dir).is_some() => {
            Err(Failure::bad_input("use `lamma up --run-dir` to start the hub of a standing team"))
        }
        true => run_hub(args, &spec),
        false => away::serve(args, &spec),
    }
}

/// The coordinator's, the simulator's and the supervisor's host.
fn run_hub(args: &HostArgs, spec: &Arc<RunSpec>) -> Result<u8, Failure> {
    let listen = args.listen.as_ref().ok_or_else(|| Failure::bad_input("the hub needs --listen ENDPOINT"))?;
    hosts::identity(spec, HUB, listen, args.identity.as_deref())?;
    let bridge = hosts::arguments("--listen", listen, args.identity.as_deref());
    let start = || -> Result<Box<dyn Host>, Failure> {
        Ok(Box::new(ProcessHost::start_hub(spec, &args.run_dir, bridge)?))
    };
    see_through(start, spec, Transport::Iceoryx2, &args.run_dir, args.format)
}

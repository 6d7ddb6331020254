//! `lamma prepare`: the folder of a run that is started by hand, on several hosts.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_protocol::{is_channel, shell_word};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::permissions::Permissions;
use lamma_team::run::spec::{HUB, RunSpec};

use crate::cli::PrepareArgs;
use crate::out::say;
use crate::request::run::{new_folder, spec_of};

/// Writes the folder and says what to start where.
pub fn prepare(args: &PrepareArgs) -> Result<u8, Failure> {
    if args.run.arrivals.is_some() {
        return Err(Failure::bad_input(
            "--arrivals requires all processes to run on one host: use `lamma \
            run` instead",
        ));
    }
    let mut spec = spec_of(&args.run)?;
    spec.away = away(&args.away, &spec)?;
    if spec.away.is_empty() && !spec.executors.has_equipment() {
        // Scripts that start each process by hand start none for equipment that they have not asked for.
        spec = spec.without_equipment();
    }
    let world = spec.world()?;
    spec.faults()?;
    let folder = new_folder(&args.run.common)?;
    spec.id = folder.id().to_string();
    spec.write(folder.path(), &world)?;
    advise(&spec, folder.path());
    Ok(exit::SUCCESS)
}

/// Prints the commands that start the run. They use TLS unless the user has waived it.
fn advise(spec: &RunSpec, folder: &Path) {
    let (at, permissions) = (shell_word(folder.display()), Permissions::current());
    say(format_args!("run {} is in {at}: copy that folder to every host", spec.id));
    let (protocol, protection) =
        if permissions.insecure { ("tcp", "--insecure") } else { ("tls", "--identity identity") };
    if !permissions.insecure {
        say("create the certificates once, where HUB is the hub's name or address:");
        say(format_args!("  lamma new --secure identity --agents {} --host HUB", spec.team_size()));
        say("give each host ca.pem and the files of its own processes, and keep ca-key.pem offline");
    }
    say("then run these commands:");
    let listen = format!("--listen {protocol}/0.0.0.0:7447 {protection}");
    let connect = format!("--connect {protocol}/HUB:7447 {protection}");
    let mut run = format!("--run-dir {at}");
    for name in &permissions.pass_env {
        run += " --pass-env ";
        run += name;
    }
    if !spec.away.is_empty() {
        say(format_args!("  lamma host {HUB} {listen} {run}    # prints the outcome"));
        for name in spec.away.keys().map(shell_word) {
            say(format_args!("  lamma host {name} {connect} {run}"));
        }
        return;
    }
    let run = format!("--bus zenoh {connect} {run}");
    say(format_args!("  lamma router {listen}    # on the host HUB"));
    say(format_args!("  lamma simulator {run}"));
    for (agent, name) in spec.source.robot_names().into_iter().enumerate() {
        say(format_args!("  lamma robot {run} --agent {agent}    # {name}"));
    }
    if let Some((_, first)) = spec.channels().next() {
        say(format_args!("  lamma robot {run} --name {first}    # the equipment"));
    }
    say(format_args!("  lamma coordinator {run}    # prints the outcome and stops the other processes"));
}

/// Who lives where: `west=robot17+robot24`.
pub(super) fn away(given: &[String], spec: &RunSpec) -> Result<BTreeMap<String, Vec<u16>>, Failure> {
    let mut away: BTreeMap<String, Vec<u16>> = BTreeMap::new();
    for text in given {
        let fail =
            |why: String| Failure::bad_input(format!("--away {text}: {why}; expected HOST=ROBOT+ROBOT"));
        let (host, robots) = text.split_once('=').ok_or_else(|| fail("`=` is missing".into()))?;
        let fits = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
        if host.is_empty() || host == HUB || !host.chars().all(fits) {
            return Err(fail(format!("{host:?} is not a valid name for a remote host")));
        }
        for robot in robots.split('+') {
            let agent = spec
                .source
                .names()
                .into_iter()
                .position(|name| name == robot && !name.is_empty() && !is_channel(name));
            let agent = agent.ok_or_else(|| fail(format!("the team has no robot named {robot:?}")))? as u16;
            if away.values().flatten().any(|a| *a == agent) {
                return Err(fail(format!("{robot} is already assigned to another host")));
            }
            away.entry(host.into()).or_default().push(agent);
        }
    }
    Ok(away)
}

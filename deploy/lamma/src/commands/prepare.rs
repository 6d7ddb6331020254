//! `lamma prepare`: the folder of a run that is started by hand, on several hosts.

use std::collections::BTreeMap;

use lamma_protocol::internal::{is_channel, shell_word};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::spec::{HUB, RunSpec};
use lamma_team::run::world::World;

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
    if let World::Household(setup) = &world {
        lamma_team::run::events::resolve(&spec.events, setup)?;
    }
    let folder = new_folder(&args.run.common)?;
    spec.id = folder.id().to_string();
    spec.write(folder.path(), &world)?;
    if !spec.away.is_empty() {
        let at = shell_word(folder.path().display());
        say(format_args!(
            "run {} is in {at}: copy that folder to every host, then run these commands:",
            spec.id
        ));
        say(format_args!(
            "  lamma host {HUB} --listen tcp/0.0.0.0:7447 --run-dir {at}    # prints the outcome"
        ));
        for name in spec.away.keys().map(shell_word) {
            say(format_args!("  lamma host {name} --connect tcp/HUB:7447 --run-dir {at}"));
        }
        return Ok(exit::SUCCESS);
    }
    let run = format!("--bus zenoh --connect tcp/HUB:7447 --run-dir {}", shell_word(folder.path().display()));
    say(format_args!(
        "run {} is in {}: copy that folder to every host, then run these commands:",
        spec.id,
        folder.path().display()
    ));
    say("  lamma router --listen tcp/0.0.0.0:7447          on the host HUB");
    say(format_args!("  lamma simulator {run}"));
    for (agent, name) in spec.source.robot_names().into_iter().enumerate() {
        say(format_args!("  lamma robot {run} --agent {agent}    # {name}"));
    }
    if let Some((_, first)) = spec.channels().next() {
        say(format_args!("  lamma robot {run} --name {first}    # the equipment"));
    }
    say(format_args!("  lamma coordinator {run}    # prints the outcome and stops the other processes"));
    Ok(exit::SUCCESS)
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

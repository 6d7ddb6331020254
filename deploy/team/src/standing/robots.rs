//! The files that the process of an added robot needs, and the roster by which the supervisor starts it.

use std::path::Path;

use lamma_planning::team::Team;
use lamma_protocol::AgentId;

use super::folder::{replace_file, write_spec};
use crate::error::Failure;
use crate::run::spec::{RunSpec, domain_file};
use crate::run::world::WorldSource;
use crate::team::roster::{self, Roster};

pub(super) fn roster_of(team: &Team, robots: &[AgentId]) -> Roster {
    robots.iter().map(|agent| (agent.0, team.members[agent.index()].name.to_string())).collect()
}

/// The roster comes last, so that no process starts before its files are there.
pub(super) fn publish(folder: &Path, team: &Team, present: &Roster) -> Result<(), Failure> {
    let mut spec = RunSpec::read_as_written(folder)?;
    let declared = roster::declared(&spec);
    let WorldSource::Pddl(files) = &mut spec.source else { return Ok(()) };
    let known = roster::read(folder).unwrap_or_else(|| declared.clone());
    if known == *present {
        return Ok(());
    }
    for (&slot, name) in present.iter().filter(|(slot, name)| known.get(slot) != Some(name)) {
        let domain = &team.members[usize::from(slot)].domain;
        replace_file(&domain_file(folder, name), domain.to_string().as_bytes())?;
    }
    // A coordinator that restarts needs every slot of its plan.
    if files.agents.len() < team.members.len() {
        files.agents.resize(team.members.len(), String::new());
        write_spec(folder, &spec)?;
    }
    write_roster(folder, present)?;
    let is_needed = |name: &String| present.values().chain(declared.values()).any(|other| other == name);
    for name in known.values().filter(|name| !is_needed(name)) {
        // One that stays only takes space.
        let _ = std::fs::remove_file(domain_file(folder, name));
    }
    Ok(())
}

pub(super) fn write_roster(folder: &Path, robots: &Roster) -> Result<(), Failure> {
    replace_file(&roster::path(folder), &serde_json::to_vec(robots).map_err(Failure::fault)?)
}

/// Makes a robot on this host try at once to start an executor that has failed to.
pub(super) fn retry_executor(folder: &Path, robot: &str) {
    // Without the folder no executor has run here.
    let _ = std::fs::write(folder.join("ledgers").join(format!("{robot}.retry")), "");
}

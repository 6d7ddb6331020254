//! The files that the process of an added robot needs, and the roster by which the supervisor starts it.

use std::path::Path;

use lamma_coordinator::Team;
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
    let WorldSource::Pddl(files) = &mut spec.source else { return Ok(()) };
    // Without a roster, the supervisor has started every robot of the spec.
    let known = roster::read(folder).unwrap_or_else(|| (0..).zip(files.agents.iter().cloned()).collect());
    if known == *present {
        return Ok(());
    }
    for (&place, name) in present.iter().filter(|(place, _)| !known.contains_key(place)) {
        let domain = &team.members[usize::from(place)].domain;
        replace_file(&domain_file(folder, name), domain.to_string().as_bytes())?;
    }
    files.agents = team.members.iter().map(|member| member.name.to_string()).collect();
    let roster = serde_json::to_vec(present).map_err(Failure::fault)?;
    if roster::read(folder).is_none() {
        // A crash between the spec and the roster must not hide that the new robots have no process.
        replace_file(&roster::path(folder), &serde_json::to_vec(&known).map_err(Failure::fault)?)?;
    }
    write_spec(folder, &spec)?;
    replace_file(&roster::path(folder), &roster)
}

/// Makes a robot on this host try at once to start an executor that has failed to.
pub(super) fn retry_executor(folder: &Path, robot: &str) {
    // Without the folder no executor has run here.
    let _ = std::fs::write(folder.join("ledgers").join(format!("{robot}.retry")), "");
}

//! What a team with robots on other hosts keeps about them.

use std::collections::BTreeMap;

use super::folder::{Hub, TeamDir, write_spec};
use crate::error::Failure;
use crate::run::spec::RunSpec;

/// How the team was last reached.
pub fn hub(team: &TeamDir) -> Result<Option<Hub>, Failure> {
    Ok(team.manifest()?.hub)
}

/// Keeps how a team that is down is to be reached, and the slots of the robots on each other host.
pub fn keep_hosts(team: &TeamDir, hub: Hub, away: BTreeMap<String, Vec<u16>>) -> Result<(), Failure> {
    let _lock = team.lock()?;
    let (mut manifest, spec) = (team.manifest()?, RunSpec::read_as_written(team.path())?);
    if manifest.hub.as_ref() != Some(&hub) {
        manifest.hub = Some(hub);
        team.write_manifest(&manifest)?;
    }
    if spec.away != away {
        write_spec(team.path(), &RunSpec { away, ..spec })?;
    }
    Ok(())
}

/// The transport between the team's processes on one host.
pub fn transport(team: &TeamDir) -> Result<crate::Transport, Failure> {
    Ok(team.manifest()?.transport())
}

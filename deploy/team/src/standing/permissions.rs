//! A standing team keeps the permissions that `lamma up` was given, so that it resumes as it ran.

use lamma_vda5050::{EnvironmentError, Login};

use super::folder::TeamDir;
use crate::error::Failure;
use crate::executor::Endpoint;
use crate::permissions::Permissions;
use crate::run::spec::RunSpec;

/// Those of this process, completed by those that the team has kept.
fn completed(kept: &Permissions) -> Permissions {
    let mut permissions = Permissions::current();
    permissions.insecure |= kept.insecure;
    if permissions.pass_env.is_empty() {
        permissions.pass_env.clone_from(&kept.pass_env);
    }
    permissions
}

/// Gives this process the team's permissions.
pub fn recall_permissions(team: &TeamDir) -> Result<(), Failure> {
    completed(&team.manifest()?.permissions).install();
    Ok(())
}

/// As [`recall_permissions`], and keeps the result for the next start. The caller holds the team's lock.
pub(super) fn settle(team: &TeamDir) -> Result<(), Failure> {
    check_secrets(team)?;
    recall_permissions(team)?;
    let mut manifest = team.manifest()?;
    if manifest.permissions == Permissions::current() {
        return Ok(());
    }
    manifest.permissions = Permissions::current();
    team.write_manifest(&manifest)
}

/// Refuses a start after which the team's processes would have to withhold a secret. They could say so only in their logs.
pub(super) fn check_secrets(team: &TeamDir) -> Result<(), Failure> {
    if completed(&team.manifest()?.permissions).insecure {
        return Ok(());
    }
    let spec = RunSpec::read(team.path())?;
    if spec.lm.is_served() {
        let options = lamma_lm::Options { base_url: spec.lm.url.clone(), ..Default::default() };
        options.check_exposure().map_err(Failure::bad_input)?;
    }
    let endpoints = spec.endpoints()?;
    for (agent, robot) in spec.agents() {
        if let Some(Endpoint::Vehicle { url, directory }) = endpoints.get(robot)
            && !spec.away.values().any(|robots| robots.contains(&agent.0))
            && let Ok(broker) = url.parse()
            && let Err(error @ EnvironmentError::Exposed(_)) =
                Login::from_environment(&broker, directory, false)
        {
            return Err(Failure::bad_input(error));
        }
    }
    Ok(())
}

/// Refuses other permissions than those with which the team's processes are running.
pub(super) fn check_unchanged(team: &TeamDir) -> Result<(), Failure> {
    if Permissions::current().is_empty() {
        return Ok(());
    }
    let kept = team.manifest()?.permissions;
    if completed(&kept) == kept {
        return Ok(());
    }
    Err(Failure::bad_input(format!(
        "the team in {} is already up: to change --insecure or --pass-env, run `lamma down` first",
        team.path().display()
    )))
}

//! What a team keeps about its HTTP interface.

use super::folder::{HttpSettings, TeamDir};
use crate::error::Failure;

/// Where the team serves HTTP while it is up, if it does.
pub fn http_settings(team: &TeamDir) -> Result<Option<HttpSettings>, Failure> {
    Ok(team.manifest()?.http)
}

/// Keeps where a team that is down is to serve HTTP.
pub fn keep_http_settings(team: &TeamDir, settings: Option<HttpSettings>) -> Result<(), Failure> {
    let _lock = team.lock()?;
    let mut manifest = team.manifest()?;
    if manifest.http == settings {
        return Ok(());
    }
    manifest.http = settings;
    team.write_manifest(&manifest)
}

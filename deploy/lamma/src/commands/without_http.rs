//! What `lamma up` does about `--http` in a build without that feature.

use lamma_team::error::Failure;
use lamma_team::standing::{TeamDir, http_settings, keep_http_settings};

use crate::cli::HttpArgs;
use crate::features::missing;

pub struct HttpChange {
    is_off: bool,
}

impl HttpChange {
    pub fn of(args: &HttpArgs) -> Result<HttpChange, Failure> {
        if args.http.is_some() { Err(missing("http")) } else { Ok(HttpChange { is_off: args.no_http }) }
    }

    /// A team that serves HTTP must not resume without it unnoticed.
    pub fn check(&self, team: Option<&TeamDir>) -> Result<(), Failure> {
        match team {
            Some(team) if http_settings(team)?.is_some() && (!self.is_off || team.is_up()) => {
                Err(missing("http"))
            }
            _ => Ok(()),
        }
    }

    pub fn apply(self, team: &TeamDir) -> Result<(), Failure> {
        if self.is_off { keep_http_settings(team, None) } else { Ok(()) }
    }
}

pub fn url(_: &TeamDir) -> Result<Option<String>, Failure> {
    Ok(None)
}

pub fn start(_: &TeamDir) -> Result<(), Failure> {
    Ok(())
}

pub fn where_to_connect(_: &TeamDir) -> Result<Option<String>, Failure> {
    Ok(None)
}

//! What `lamma up` does about `--http`.

use std::path::Path;

use lamma_http::{AccessFile, Server, check_port, check_tls};
use lamma_team::error::Failure;
use lamma_team::standing::{HttpSettings, TeamDir, TlsFiles, http_settings, keep_http_settings};

use crate::cli::HttpArgs;

/// What the arguments say about HTTP.
pub enum HttpChange {
    /// As the team last had it.
    Keep,
    Serve(HttpSettings),
    Off,
}

impl HttpChange {
    /// Refuses an open address without TLS, and unusable certificates.
    pub fn of(args: &HttpArgs) -> Result<HttpChange, Failure> {
        let Some(listen) = args.http else {
            return Ok(if args.no_http { HttpChange::Off } else { HttpChange::Keep });
        };
        let absolute =
            |path: &Path| std::path::absolute(path).map_err(|error| Failure::unreadable(path, &error));
        let tls = match (&args.http_cert, &args.http_key) {
            (Some(certificate), Some(key)) => {
                Some(TlsFiles { certificate: absolute(certificate)?, key: absolute(key)? })
            }
            _ => None,
        };
        let settings = HttpSettings { listen, tls };
        check_tls(&settings)?;
        Ok(HttpChange::Serve(settings))
    }

    /// Refuses what cannot be had, before a team is created or changed.
    pub fn check(&self, team: Option<&TeamDir>) -> Result<(), Failure> {
        let wanted = match self {
            HttpChange::Keep => return Ok(()),
            HttpChange::Serve(settings) => Some(settings),
            HttpChange::Off => None,
        };
        match team.filter(|team| team.is_up()) {
            Some(team) if http_settings(team)?.as_ref() == wanted => Ok(()),
            Some(_) => Err(Failure::bad_input(
                "the team is already running with different HTTP settings: run `lamma down`, then repeat this command",
            )),
            None => wanted.map_or(Ok(()), check_port),
        }
    }

    /// Stores it with a team that is down.
    pub fn apply(self, team: &TeamDir) -> Result<(), Failure> {
        match self {
            // Its port may have been taken since, or its certificate removed.
            HttpChange::Keep => {
                http_settings(team)?.map_or(Ok(()), |kept| check_tls(&kept).and_then(|()| check_port(&kept)))
            }
            HttpChange::Serve(settings) => keep_http_settings(team, Some(settings)),
            HttpChange::Off => AccessFile::of(team).remove().and_then(|()| keep_http_settings(team, None)),
        }
    }
}

/// The URL of a team that is up, if it serves HTTP.
pub fn url(team: &TeamDir) -> Result<Option<String>, Failure> {
    Ok(http_settings(team)?.and_then(|_| AccessFile::of(team).url()))
}

/// Serves a team's interface, if it has one.
pub fn start(team: &TeamDir) -> Result<Option<Server>, Failure> {
    let server = Server::start(team)?;
    if let Some(advice) = where_to_connect(team)? {
        eprintln!("{advice}");
    }
    Ok(server)
}

pub fn where_to_connect(team: &TeamDir) -> Result<Option<String>, Failure> {
    let access = AccessFile::of(team);
    Ok(url(team)?
        .map(|url| format!("serving HTTP at {url} (access tokens are in {})", access.path().display())))
}

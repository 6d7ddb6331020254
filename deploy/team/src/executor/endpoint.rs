//! The values of `--executor`: which robot's steps go where.

use std::collections::BTreeMap;
use std::os::unix::net::SocketAddr;
use std::path::PathBuf;

use lamma_protocol::is_channel;
use lamma_vda5050::{Broker, UrlError};
use serde::{Deserialize, Serialize};
use thiserror::Error;

/// Where a robot's executor is, on the robot's host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Endpoint {
    /// A shell command, started as a child of the robot's process.
    Command {
        /// The command line.
        line: String,
        /// Its working directory, where that exists.
        directory: PathBuf,
    },
    /// A Unix socket on which a program listens.
    Socket(PathBuf),
    /// A vehicle that speaks VDA 5050.
    Vehicle {
        /// Its MQTT broker.
        url: String,
        /// What the paths of certificates are relative to.
        directory: PathBuf,
    },
}

/// A value of `--executor` that cannot be used.
#[derive(Debug, Error)]
pub enum EndpointError {
    /// Nothing follows the robots.
    #[error("--executor needs a command, unix:PATH or vda5050:URL")]
    Empty,
    /// The name is not on the team.
    #[error(
        "--executor: there is no robot `{0}`; the robots are \
         {1}. To set an environment variable, write `env {0}=… COMMAND`"
    )]
    UnknownRobot(String, String),
    /// Two values apply equally.
    #[error("--executor is specified twice for {0}; write ROBOT=COMMAND once for each robot")]
    Twice(String),
    /// The path is unusable.
    #[error("--executor {0}: {1}")]
    Path(String, std::io::Error),
    /// The broker's URL is unusable.
    #[error("--executor: {0}")]
    Broker(UrlError),
    /// The equipment's executor is none that equipment can have.
    #[error("--equipment needs a command, or unix:PATH with a path of at most 107 bytes")]
    Equipment,
}

/// The two sides of `ROBOT[,ROBOT]=REST`, if a value has that form.
pub(crate) fn split_robots(value: &str) -> Option<(&str, &str)> {
    let is_name = |name: &str| name.trim().chars().all(|c| c.is_alphanumeric() || c == '-' || c == '_');
    value.split_once('=').filter(|(robots, _)| robots.split(',').all(is_name))
}

/// The values of `--executor`, with the directory in which they were given.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Executors {
    values: Vec<String>,
    /// The value of `--equipment`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    equipment: Option<String>,
    directory: PathBuf,
}

impl Executors {
    /// Each value is `COMMAND`, `unix:PATH` or `vda5050:URL`, optionally after `ROBOT[,ROBOT]=`. Paths are relative to the
    /// current directory.
    pub fn new(values: Vec<String>) -> Self {
        Executors { values, equipment: None, directory: std::env::current_dir().unwrap_or_default() }
    }

    /// With the executor of the actions without a robot: `COMMAND` or `unix:PATH`.
    #[must_use]
    pub fn with_equipment(self, equipment: Option<String>) -> Self {
        Executors { equipment, ..self }
    }

    /// Whether the equipment has an executor.
    pub fn has_equipment(&self) -> bool {
        self.equipment.is_some()
    }

    pub(crate) fn equipment(&self) -> Result<Option<Endpoint>, EndpointError> {
        match self.equipment.as_deref().map(|value| self.endpoint(value)) {
            Some(Ok(Endpoint::Vehicle { .. }) | Err(_)) => Err(EndpointError::Equipment),
            other => other.transpose(),
        }
    }

    /// Whether all steps are simulated.
    pub fn is_empty(&self) -> bool {
        self.values.is_empty() && !self.has_equipment()
    }

    /// The endpoint of each robot that has one. `ROBOT[,ROBOT]=…` takes precedence over a value for all robots.
    pub(crate) fn assign(&self, team: &[&str]) -> Result<BTreeMap<String, Endpoint>, EndpointError> {
        let (channels, team): (Vec<&str>, Vec<&str>) = team.iter().partition(|name| is_channel(name));
        let equipment = self.equipment()?;
        let channels = channels.into_iter().filter_map(|name| Some((name.to_owned(), equipment.clone()?)));
        let (mut named, mut default) = (BTreeMap::from_iter(channels), None);
        for value in &self.values {
            let Some((robots, rest)) = split_robots(value) else {
                if default.replace(self.endpoint(value)?).is_some() {
                    return Err(EndpointError::Twice("all robots".into()));
                }
                continue;
            };
            for robot in robots.split(',').map(str::trim) {
                let member = team.iter().find(|member| member.eq_ignore_ascii_case(robot));
                let member =
                    member.ok_or_else(|| EndpointError::UnknownRobot(robot.into(), team.join(", ")))?;
                if named.insert(member.to_string(), self.endpoint(rest)?).is_some() {
                    return Err(EndpointError::Twice(robot.into()));
                }
            }
        }
        let defaults = team.iter().filter_map(|member| Some((member.to_string(), default.clone()?)));
        Ok(defaults.chain(named).collect())
    }

    fn endpoint(&self, text: &str) -> Result<Endpoint, EndpointError> {
        let text = text.trim();
        let (scheme, url) = text.split_once(':').unwrap_or_default();
        match scheme.to_ascii_lowercase().as_str() {
            "vda5050" => {
                url.parse::<Broker>().map_err(EndpointError::Broker)?;
                return Ok(Endpoint::Vehicle { url: url.into(), directory: self.directory.clone() });
            }
            "mqtt" | "mqtts" => return Err(EndpointError::Broker(UrlError::Form)),
            _ => {}
        }
        let unusable = |error| EndpointError::Path(text.into(), error);
        match text.strip_prefix("unix:") {
            Some(path) => {
                let path = self.directory.join(path);
                SocketAddr::from_pathname(&path).map_err(unusable)?;
                Ok(Endpoint::Socket(path))
            }
            None if text.is_empty() => Err(EndpointError::Empty),
            None => Ok(Endpoint::Command { line: text.into(), directory: self.directory.clone() }),
        }
    }
}

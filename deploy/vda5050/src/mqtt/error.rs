//! Why there can be no login to a broker.

use std::path::PathBuf;

use thiserror::Error;

use super::broker::Broker;

pub(super) const PASSWORD: &str = "LAMMA_MQTT_PASSWORD";
pub(super) const AUTHORITY: &str = "LAMMA_MQTT_CA";

/// Variables, or a build, that cannot be used.
#[derive(Debug, Error)]
pub enum EnvironmentError {
    #[error("{0} is set, so {1} must be set too")]
    Incomplete(&'static str, &'static str),
    #[error("{0} is set, but the broker's URL does not use TLS: write mqtts://")]
    WithoutTls(&'static str),
    #[error(
        "{PASSWORD} would be sent to {0} unencrypted: write mqtts://, or pass --insecure if you trust the network"
    )]
    Exposed(Broker),
    #[error("{}: cannot read {}: {}", .0, .1.display(), .2)]
    Unreadable(&'static str, PathBuf, std::io::Error),
    #[error(
        "the system's certificates cannot be used ({0}); specify the broker's certificate authority in \
        {AUTHORITY}"
    )]
    SystemRoots(String),
    #[error(
        "this build cannot connect to vehicles: build `lamma` with its default features, or add `--features mqtt`"
    )]
    WithoutMqtt,
}

//! What the user allows lamma to do with this host's secrets and control: `--insecure` and `--pass-env`.
//!
//! Like the secrets in its environment, the permissions belong to a process, and its lamma children inherit them. They
//! are not part of a run's settings, so a study, a campaign or a run folder from elsewhere cannot grant them.

use std::process::Command;
use std::sync::{PoisonError, RwLock};

use lamma_lm::has_secret;
use serde::{Deserialize, Serialize};

/// The variables from which lamma takes keys and logins.
const SECRETS: [&str; 5] =
    ["OPENAI_API_KEY", "LAMMA_TOKEN", "LAMMA_MQTT_USERNAME", "LAMMA_MQTT_PASSWORD", "LAMMA_MQTT_KEY"];

/// The variables from which it takes URLs. They are secret only if the URL has a login or a key.
const URLS: [&str; 7] =
    ["OPENAI_BASE_URL", "http_proxy", "https_proxy", "all_proxy", "HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"];

static CURRENT: RwLock<Permissions> = RwLock::new(Permissions { insecure: false, pass_env: Vec::new() });

/// By default, nothing is allowed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Permissions {
    /// Connections to other hosts may do without TLS, although they carry a secret or control the team.
    pub insecure: bool,
    /// The secret variables that the user's programs inherit.
    pub pass_env: Vec<String>,
}

impl Permissions {
    /// Those of this process.
    pub fn current() -> Permissions {
        CURRENT.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes them those of this process.
    pub fn install(self) {
        *CURRENT.write().unwrap_or_else(PoisonError::into_inner) = self;
    }

    /// Whether nothing is allowed.
    pub fn is_empty(&self) -> bool {
        *self == Permissions::default()
    }

    /// The arguments that give them to another lamma process.
    pub fn arguments(&self) -> Vec<String> {
        let mut arguments = Vec::from_iter(self.insecure.then(|| "--insecure".to_owned()));
        for name in &self.pass_env {
            arguments.push(format!("--pass-env={name}"));
        }
        arguments
    }

    /// Removes the secrets that were not asked for from the environment of a user's program.
    pub(crate) fn withhold_secrets(&self, command: &mut Command) {
        let holds_secret =
            |name: &&str| std::env::var_os(name).is_some_and(|url| has_secret(url.to_string_lossy().trim()));
        for name in SECRETS.into_iter().chain(URLS.into_iter().filter(holds_secret)) {
            if !self.pass_env.iter().any(|passed| passed == name) {
                command.env_remove(name);
            }
        }
    }
}

//! Credentials and certificates, which come from the environment and are never written anywhere.

use std::path::Path;

use rumqttc::{MqttOptions, TlsConfiguration, Transport};

use super::broker::Broker;
use super::error::{AUTHORITY, EnvironmentError, PASSWORD};

const USERNAME: &str = "LAMMA_MQTT_USERNAME";
const CERTIFICATE: &str = "LAMMA_MQTT_CERT";
const KEY: &str = "LAMMA_MQTT_KEY";

const KEEP_ALIVE_S: u16 = 5;
/// Factsheets with outlines are far larger than the client's default.
const MOST_PACKET_BYTES: usize = 4 << 20;

/// All that is needed to connect to a broker. It has no `Debug`, so that it cannot reach a log.
#[derive(Clone)]
pub struct Login {
    pub(super) broker: Broker,
    credentials: Option<(String, String)>,
    transport: Transport,
}

impl Login {
    /// Files are relative to `directory`. With `insecure`, the password may travel to another host unencrypted.
    pub fn from_environment(
        broker: &Broker,
        directory: &Path,
        insecure: bool,
    ) -> Result<Login, EnvironmentError> {
        let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
        for (name, needed) in [(PASSWORD, USERNAME), (CERTIFICATE, KEY), (KEY, CERTIFICATE), (KEY, AUTHORITY)]
        {
            if variable(name).is_some() && variable(needed).is_none() {
                return Err(EnvironmentError::Incomplete(name, needed));
            }
        }
        if variable(PASSWORD).is_some() && broker.is_exposed() && !insecure {
            return Err(EnvironmentError::Exposed(broker.clone()));
        }
        let file = |name| {
            let Some(path) = variable(name).map(|path| directory.join(path)) else { return Ok(None) };
            std::fs::read(&path).map(Some).map_err(|error| EnvironmentError::Unreadable(name, path, error))
        };
        let transport = match (broker.is_tls, file(AUTHORITY)?) {
            (false, None) => Transport::tcp(),
            (false, Some(_)) => return Err(EnvironmentError::WithoutTls(AUTHORITY)),
            (true, Some(authority)) => Transport::tls(authority, file(CERTIFICATE)?.zip(file(KEY)?), None),
            (true, None) => Transport::tls_with_config(
                TlsConfiguration::try_default_rustls()
                    .map_err(|error| EnvironmentError::SystemRoots(error.to_string()))?,
            ),
        };
        let credentials = variable(USERNAME).map(|name| (name, variable(PASSWORD).unwrap_or_default()));
        Ok(Login { broker: broker.clone(), credentials, transport })
    }

    pub(super) fn options(&self, client_id: &str) -> MqttOptions {
        let mut options = MqttOptions::new(client_id, (self.broker.host.as_str(), self.broker.port));
        options.set_transport(self.transport.clone());
        options.set_keep_alive(KEEP_ALIVE_S).set_max_packet_size(MOST_PACKET_BYTES, MOST_PACKET_BYTES);
        if let Some((username, password)) = self.credentials.clone() {
            options.set_credentials(username, password);
        }
        options
    }
}

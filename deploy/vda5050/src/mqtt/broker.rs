//! A broker's URL: `mqtt[s]://HOST[:PORT][/INTERFACE][?ahead=N]`.

use std::fmt;
use std::str::FromStr;

use thiserror::Error;

/// Two open steps cover the braking distance on edges of 2 m.
const DEFAULT_AHEAD: u8 = 2;
const MOST_AHEAD: u8 = 16;

/// Where the vehicles are.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Broker {
    pub(super) is_tls: bool,
    pub(super) host: String,
    pub(super) port: u16,
    /// The levels of a topic before the version.
    pub(super) interface: Option<String>,
    ahead: u8,
}

/// A URL that cannot be used. No message repeats it, since it may hold a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum UrlError {
    #[error("write the broker as vda5050:mqtt://HOST:PORT or vda5050:mqtts://HOST:PORT")]
    Form,
    #[error(
        "the broker's URL is stored and logged, so it must not contain credentials: put them \
         in LAMMA_MQTT_USERNAME and LAMMA_MQTT_PASSWORD"
    )]
    Credentials,
    #[error("the broker's port must be a number from 1 to 65535")]
    Port,
    #[error(
        "the path in the broker's URL must be the vehicles' topic prefix (the part before the version, such as \
         /uagv) and must not contain + or #"
    )]
    Interface,
    #[error("the broker's URL only accepts the option ?ahead=N, with N from 1 to {MOST_AHEAD}")]
    Option,
}

impl Broker {
    /// How many open steps a vehicle is given.
    pub fn ahead(&self) -> u8 {
        self.ahead
    }

    /// Whether the network can read what is sent to it.
    pub(super) fn is_exposed(&self) -> bool {
        let is_this_host = match self.host.trim_matches(['[', ']']).parse::<std::net::IpAddr>() {
            Ok(address) => address.is_loopback(),
            Err(_) => self.host.eq_ignore_ascii_case("localhost"),
        };
        !self.is_tls && !is_this_host
    }
}

impl FromStr for Broker {
    type Err = UrlError;

    fn from_str(url: &str) -> Result<Broker, UrlError> {
        if url.contains('@') {
            return Err(UrlError::Credentials);
        }
        let (scheme, rest) = url.trim().split_once("://").ok_or(UrlError::Form)?;
        let (is_tls, default_port) = match scheme.to_ascii_lowercase().as_str() {
            "mqtt" => (false, 1883),
            "mqtts" => (true, 8883),
            _ => return Err(UrlError::Form),
        };
        let (rest, ahead) = match rest.split_once('?') {
            Some((rest, option)) => (rest, option.strip_prefix("ahead=").and_then(|it| it.parse().ok())),
            None => (rest, Some(DEFAULT_AHEAD)),
        };
        let ahead = ahead.filter(|ahead| (1..=MOST_AHEAD).contains(ahead)).ok_or(UrlError::Option)?;
        let (authority, path) = rest.split_once('/').unwrap_or((rest, ""));
        let interface = Some(path.trim_end_matches('/')).filter(|path| !path.is_empty());
        let has_version = path.split('/').skip(1).any(|level| matches!(level, "v2" | "v3"));
        if has_version || path.contains(['+', '#']) || path.contains(char::is_control) {
            return Err(UrlError::Interface);
        }
        let (host, port) = match authority.rsplit_once(':').filter(|_| !authority.ends_with(']')) {
            Some((host, port)) => (host, port.parse().ok().filter(|port| *port > 0).ok_or(UrlError::Port)?),
            None => (authority, default_port),
        };
        let is_name = |host: &str| host.chars().all(|c| c.is_ascii_alphanumeric() || ".-_".contains(c));
        let address = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
        let is_valid = match address {
            Some(address) => address.parse::<std::net::Ipv6Addr>().is_ok(),
            None => !host.is_empty() && is_name(host),
        };
        if !is_valid {
            return Err(UrlError::Form);
        }
        Ok(Broker { is_tls, host: host.into(), port, interface: interface.map(String::from), ahead })
    }
}

impl fmt::Display for Broker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}://{}:{}", if self.is_tls { "mqtts" } else { "mqtt" }, self.host, self.port)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_has_defaults_and_options() {
        let read = |url: &str| {
            let broker: Broker = url.parse().unwrap();
            (broker.to_string(), broker.interface, broker.ahead)
        };
        assert_eq!(read("mqtt://localhost"), ("mqtt://localhost:1883".into(), None, 2));
        assert_eq!(read("MQTTS://[::1]/"), ("mqtts://[::1]:8883".into(), None, 2));
        assert_eq!(read("mqtt://[::1]:7/a/b?ahead=4"), ("mqtt://[::1]:7".into(), Some("a/b".into()), 4));
    }

    #[test]
    fn only_tls_and_this_host_hide_a_password() {
        let is_exposed = |url: &str| url.parse::<Broker>().unwrap().is_exposed();
        assert!(["mqtt://192.0.2.7", "mqtt://localhost.invalid"].into_iter().all(is_exposed));
        assert!(!["mqtts://192.0.2.7", "mqtt://LocalHost", "mqtt://[::1]:7"].into_iter().any(is_exposed));
    }

    #[test]
    fn mistakes_are_told_apart() {
        for (url, error) in [
            ("localhost:1883", UrlError::Form),
            ("http://localhost", UrlError::Form),
            ("mqtt://", UrlError::Form),
            ("mqtt://::1", UrlError::Form),
            ("mqtt://user:secret@localhost", UrlError::Credentials),
            ("mqtt://localhost:65536", UrlError::Port),
            ("mqtt://localhost/#", UrlError::Interface),
            ("mqtt://localhost/uagv/v2", UrlError::Interface),
            ("mqtt://localhost?ahead=0", UrlError::Option),
            ("mqtt://localhost?password=secret", UrlError::Option),
        ] {
            assert_eq!(url.parse::<Broker>(), Err(error), "{url}");
        }
    }
}

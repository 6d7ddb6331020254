//! Which Zenoh endpoints may be used without `--insecure`. Whoever reaches an open one can command the robots.

use std::net::SocketAddr;

use crate::error::Failure;
use crate::permissions::Permissions;

/// The settings with which an endpoint's own text, after `#`, can switch off the check of the other side.
const OVERRIDES: [&str; 3] = ["enable_mtls", "verify_name_on_connect", "close_link_on_expiration"];

/// Refuses to listen on, or to connect to, an endpoint that leaves this host without TLS and certificates on both sides.
pub fn check(endpoint: &str, has_identity: bool) -> Result<(), Failure> {
    if is_protected(endpoint, has_identity) || Permissions::current().insecure {
        return Ok(());
    }
    Err(Failure::bad_input(format!(
        "{endpoint} is not authenticated, so anyone on the network could control the team: use tls/{} with \
         --identity DIR (`lamma new --secure DIR` creates one), or pass --insecure if you trust the network",
        parts(endpoint).1
    )))
}

/// The protocol and the address of `PROTOCOL/ADDRESS[?METADATA][#SETTINGS]`.
fn parts(endpoint: &str) -> (&str, &str) {
    let locator = endpoint.split(['?', '#']).next().unwrap_or_default();
    locator.split_once('/').unwrap_or(("", locator))
}

fn is_protected(endpoint: &str, has_identity: bool) -> bool {
    match parts(endpoint) {
        ("unixsock-stream", _) => true,
        ("tls", _) if has_identity && !OVERRIDES.iter().any(|setting| endpoint.contains(setting)) => true,
        (_, address) => match address.parse::<SocketAddr>() {
            Ok(address) => address.ip().to_canonical().is_loopback(),
            // What another name resolves to may change after this check.
            Err(_) => address.split(':').next().is_some_and(|host| host.eq_ignore_ascii_case("localhost")),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endpoint_is_on_this_host_or_has_tls_with_certificates() {
        for local in
            ["tcp/127.0.0.1:0", "tcp/[::1]:7447#iface=lo", "tcp/LocalHost:1", "unixsock-stream//tmp/z"]
        {
            assert!(is_protected(local, false), "{local}");
        }
        for open in [
            "tcp/0.0.0.0:7447",
            "tcp/[::]:7447",
            "tcp/[::ffff:192.0.2.1]:7447",
            "tcp/localhost.invalid:7447",
            "tcp/hub:7447?a=tls/127.0.0.1:1",
            "tls/0.0.0.0:7447#enable_mtls=false",
            "tls/0.0.0.0:7447#close_link_on_expiration=false",
            "hub:7447",
        ] {
            assert!(!is_protected(open, true), "{open}");
        }
        assert!(is_protected("tls/0.0.0.0:7447", true) && !is_protected("tls/0.0.0.0:7447", false));
    }
}

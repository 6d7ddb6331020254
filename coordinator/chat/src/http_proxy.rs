//! Which proxy a request goes through, by the environment's variables as curl reads them. Loopback needs none.

use std::net::IpAddr;

use ipnet::IpNet;
use ureq::http::Uri;
use ureq::{Proxy, ProxyProtocol};

/// The proxy for a URL. `variable` looks up the environment.
pub(crate) fn for_url(url: &str, variable: &dyn Fn(&str) -> Option<String>) -> Option<Proxy> {
    let setting = |name: &str| {
        let mut values =
            [name.to_owned(), name.to_uppercase()].into_iter().filter_map(|name| variable(&name));
        values.find(|value| !value.trim().is_empty())
    };
    let uri: Uri = url.parse().ok()?;
    let host = bare_host(uri.host()?);
    let exceptions = setting("no_proxy").unwrap_or_default();
    let is_local = is_this_host(&host) || covers("localhost", &host);
    if is_local || exceptions.split([',', ' ', '\t']).any(|entry| covers(entry, &host)) {
        return None;
    }
    let address = setting(&format!("{}_proxy", uri.scheme_str()?)).or_else(|| setting("all_proxy"))?;
    // ureq is built without SOCKS, and panics if it is given such a proxy.
    let is_http = |proxy: &Proxy| matches!(proxy.protocol(), ProxyProtocol::Http | ProxyProtocol::Https);
    Proxy::new(address.trim()).ok().filter(is_http)
}

/// In lower case, without the brackets of an IPv6 address and without outer dots.
fn bare_host(host: &str) -> String {
    host.trim_matches(['[', ']', '.']).to_lowercase()
}

/// Names below `localhost` do not count, since some resolvers ask the network for them.
pub(crate) fn is_this_host(host: &str) -> bool {
    match host.trim_matches(['[', ']']).parse::<IpAddr>() {
        // Servers print 0.0.0.0 as their address, and a connection to it stays on this host.
        Ok(address) => address.is_loopback() || address.is_unspecified(),
        Err(_) => host.eq_ignore_ascii_case("localhost"),
    }
}

/// Whether an entry of `no_proxy` is the host, one of its domains, or its network.
fn covers(entry: &str, host: &str) -> bool {
    let Ok(address) = host.parse::<IpAddr>() else {
        let domain = bare_host(entry.trim_start_matches('*'));
        return entry == "*"
            || !domain.is_empty() && (host == domain || host.ends_with(&format!(".{domain}")));
    };
    let entry = entry.replace(['[', ']'], "");
    entry == "*"
        || entry.parse() == Ok(address)
        || entry.parse::<IpNet>().is_ok_and(|it| it.contains(&address))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nothing is sent: only the choice is looked at.
    fn chosen(url: &str, variables: &[(&str, &str)]) -> Option<String> {
        let variable =
            |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, it)| (*it).into());
        for_url(url, &variable).map(|proxy| proxy.host().to_owned())
    }

    #[test]
    fn a_url_takes_the_proxy_of_its_scheme_and_loopback_takes_none() {
        let both = [("HTTPS_PROXY", "http://secure.invalid"), ("http_proxy", "plain.invalid:3128")];
        assert_eq!(chosen("https://model.invalid/v1", &both).as_deref(), Some("secure.invalid"));
        assert_eq!(chosen("http://model.invalid/v1", &both).as_deref(), Some("plain.invalid"));
        assert_eq!(chosen("http://model.invalid/v1", &both[..1]), None);
        assert!(chosen("http://model.invalid", &[("ALL_PROXY", "any.invalid")]).is_some());
        assert_eq!(chosen("http://model.invalid", &[("all_proxy", "socks5://any.invalid")]), None);
        for host in ["127.0.0.1:8080", "127.1.2.3", "LocalHost", "[::1]:80", "0.0.0.0"] {
            assert_eq!(chosen(&format!("http://{host}/v1"), &both), None, "{host}");
        }
    }

    #[test]
    fn exceptions_are_hosts_domains_and_networks() {
        for (exceptions, host, is_direct) in [
            ("other.invalid, Model.invalid", "model.invalid", true),
            (".lab.invalid", "gpu.lab.invalid", true),
            ("*.lab.invalid", "gpu.lab.invalid", true),
            ("lab.invalid", "biolab.invalid", false),
            ("192.0.2.0/25", "192.0.2.127", true),
            ("192.0.2.0/25", "192.0.2.128", false),
            ("192.0.2.7", "192.0.2.7", true),
            ("192.0.2.7,", "192.0.2.6", false),
            ("2001:db8::/32", "[2001:db8::5]", true),
            ("[2001:db8::5]", "[2001:db8::5]", true),
            ("192.0.2.9/24", "192.0.2.7", true),
            ("::/0", "192.0.2.7", false),
            ("*", "192.0.2.7", true),
            (",", "model.invalid", false),
        ] {
            let variables = [("http_proxy", "proxy.invalid"), ("no_proxy", exceptions)];
            assert_eq!(
                chosen(&format!("http://{host}"), &variables).is_none(),
                is_direct,
                "{exceptions} {host}"
            );
        }
    }
}

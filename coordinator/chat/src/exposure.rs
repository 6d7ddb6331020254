//! Whether a request would show a key or a password to the network.

use ureq::ProxyProtocol;
use ureq::http::Uri;

use crate::http_proxy::{self, is_this_host};
use crate::secret::{has_secret, without_secrets};

/// Refuses an endpoint to which a secret would travel unencrypted, unless it is on this host. The key is taken from
/// `key_variable`. The error says what to do.
pub fn check(base_url: &str, key_variable: &str) -> Result<(), String> {
    check_with(base_url, key_variable, &|name| std::env::var(name).ok())
}

fn check_with(
    url: &str,
    key_variable: &str,
    variable: &dyn Fn(&str) -> Option<String>,
) -> Result<(), String> {
    const WAIVER: &str = "or pass --insecure if you trust the network";
    // No request can be sent to a malformed URL.
    let Ok(uri) = url.parse::<Uri>() else { return Ok(()) };
    if uri.scheme_str() != Some("https") && !is_this_host(uri.host().unwrap_or_default()) {
        let shown = without_secrets(url);
        if has_secret(url) {
            return Err(format!(
                "the password or key in the URL of {shown} would be sent unencrypted: use https://, {WAIVER}"
            ));
        }
        if variable(key_variable).is_some_and(|key| !key.trim().is_empty()) {
            return Err(format!(
                "{key_variable} would be sent to {shown} unencrypted: unset it if that server needs no key, use \
                 https://, {WAIVER}"
            ));
        }
    }
    // The proxy's own login is sent before the tunnel to the server is opened.
    if let Some(proxy) = http_proxy::for_url(url, variable)
        && proxy.username().is_some()
        && proxy.protocol() != ProxyProtocol::Https
        && !is_this_host(proxy.host())
    {
        return Err(format!(
            "the login of the proxy {} would be sent unencrypted: use an https:// proxy, list the model's host in \
             no_proxy, {WAIVER}",
            proxy.host()
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Nothing is sent: only the decision is looked at.
    fn refusal(url: &str, variables: &[(&str, &str)]) -> Option<String> {
        let variable =
            |name: &str| variables.iter().find(|(known, _)| *known == name).map(|(_, it)| (*it).into());
        check_with(url, "KEY", &variable).err()
    }

    #[test]
    fn a_secret_goes_only_to_this_host_or_through_tls() {
        let key = [("KEY", "hidden")];
        for url in
            ["https://me:hidden@model.invalid", "http://127.0.0.1:80/v1", "http://[::1]", "http://LocalHost"]
        {
            assert_eq!(refusal(url, &key), None, "{url}");
        }
        assert_eq!(refusal("http://model.invalid/v1", &[("KEY", " ")]), None);
        for (url, variables) in [
            ("http://model.invalid/v1", &key[..]),
            ("http://localhost.invalid/v1", &key),
            ("http://localhost:hidden@model.invalid/v1", &[]),
            ("http://192.0.2.7/v1?api_key=hidden", &[]),
        ] {
            let why = refusal(url, variables).unwrap_or_default();
            assert!(why.contains("--insecure") && !why.contains("hidden"), "{url}: {why}");
        }
    }

    #[test]
    fn so_does_the_login_of_a_proxy() {
        let through =
            |proxy| refusal("https://model.invalid/v1", &[("https_proxy", proxy), ("KEY", "hidden")]);
        for proxy in ["http://proxy.invalid", "https://me:hidden@proxy.invalid", "me:hidden@127.0.0.1:3128"] {
            assert_eq!(through(proxy), None, "{proxy}");
        }
        let why = through("me:hidden@proxy.invalid:3128").unwrap_or_default();
        assert!(why.contains("proxy.invalid") && !why.contains("hidden"), "{why}");
    }
}

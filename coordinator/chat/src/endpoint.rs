//! How a chat-completions service is addressed: URL, credentials, proxy and trusted certificates.

use std::sync::Arc;

use ureq::config::ConfigBuilder;
use ureq::tls::{PemItem, RootCerts, TlsConfig, parse_pem};
use ureq::typestate::AgentScope;

use crate::http_proxy;

/// Appends a path to a base URL, before its query (Azure's `?api-version=…`).
pub fn url(base: &str, path: &str) -> String {
    let (base, query) = base.split_at(base.find('?').unwrap_or(base.len()));
    format!("{}/{path}{query}", base.trim_end_matches('/'))
}

/// The headers that carry the key. Azure reads API keys from `api-key` and tokens from `authorization`.
pub fn credentials(url: &str, key: &str) -> Vec<(&'static str, String)> {
    let is_azure = ["api-version=", ".azure.com/"].iter().any(|mark| url.contains(mark));
    [("authorization", format!("Bearer {key}"))]
        .into_iter()
        .chain(is_azure.then(|| ("api-key", key.to_owned())))
        .collect()
}

/// A response without the key, which some services repeat in their errors. Errors are printed and stored.
pub fn without_key(response: &[u8], key: Option<&str>) -> String {
    // Local servers are given a word such as "anything", which an answer may have too.
    let is_secret = |key: &&str| key.len() >= 16 || key.len() >= 8 && !key.chars().all(char::is_alphabetic);
    let text = String::from_utf8_lossy(response);
    match key.filter(is_secret) {
        Some(key) => text.replace(key, "[key]"),
        None => text.into_owned(),
    }
}

/// Follows no redirects. Trusts the certificates in `SSL_CERT_FILE` if it has any, else the built-in roots.
pub fn config(url: &str) -> ConfigBuilder<AgentScope> {
    let pem = std::env::var_os("SSL_CERT_FILE").and_then(|file| std::fs::read(file).ok()).unwrap_or_default();
    let certificate =
        |item| if let PemItem::Certificate(certificate) = item { Some(certificate) } else { None };
    let own: Vec<_> = parse_pem(&pem).map_while(Result::ok).filter_map(certificate).collect();
    let roots = if own.is_empty() { RootCerts::WebPki } else { RootCerts::new_with_certs(&own) };
    #[expect(deprecated, reason = "Zenoh and MQTT use ring too, and aws-lc would add a second, long C build")]
    let ring = Arc::new(rustls::crypto::ring::default_provider());
    let tls = TlsConfig::builder().root_certs(roots).unversioned_rustls_crypto_provider(ring).build();
    let proxy = http_proxy::for_url(url, &|name| std::env::var(name).ok());
    ureq::Agent::config_builder().http_status_as_error(false).max_redirects(0).tls_config(tls).proxy(proxy)
}

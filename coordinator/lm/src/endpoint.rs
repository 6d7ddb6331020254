//! How a chat-completions service is addressed: URL, credentials and trusted certificates.

use ureq::config::ConfigBuilder;
use ureq::tls::{PemItem, RootCerts, TlsConfig, parse_pem};
use ureq::typestate::AgentScope;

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

/// Follows no redirects. Trusts the certificates in `SSL_CERT_FILE` if it has any, else the built-in roots.
pub fn config() -> ConfigBuilder<AgentScope> {
    let pem = std::env::var_os("SSL_CERT_FILE").and_then(|file| std::fs::read(file).ok()).unwrap_or_default();
    let certificate =
        |item| if let PemItem::Certificate(certificate) = item { Some(certificate) } else { None };
    let own: Vec<_> = parse_pem(&pem).map_while(Result::ok).filter_map(certificate).collect();
    let roots = if own.is_empty() { RootCerts::WebPki } else { RootCerts::new_with_certs(&own) };
    let tls = TlsConfig::builder().root_certs(roots).build();
    ureq::Agent::config_builder().http_status_as_error(false).max_redirects(0).tls_config(tls)
}

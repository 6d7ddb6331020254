//! The server of a team. It runs on a thread of the supervisor, so it outlives the coordinator and the simulator.

use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::thread::JoinHandle;

use lamma_team::error::Failure;
use lamma_team::standing::{HttpSettings, TeamDir, TlsFiles, http_settings};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::pki_types::pem::{self, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ServerConfig, crypto};
use tokio_util::sync::CancellationToken;

use crate::access::AccessFile;
use crate::api::router;
use crate::connections::{Clients, Service};
use crate::limits::MAX_CONNECTIONS;

/// Serves until it is dropped.
pub struct Server {
    stop: CancellationToken,
    thread: Option<JoinHandle<()>>,
}

impl Server {
    /// Listens as the team's settings say, and writes `http.json`. `None` for a team without HTTP.
    pub fn start(team: &TeamDir) -> Result<Option<Server>, Failure> {
        let Some(settings) = http_settings(team)? else { return Ok(None) };
        let (tls, file) = (acceptor(&settings)?, AccessFile::of(team));
        let listener = bind(settings.listen, file.port())?;
        file.publish(url(listener.local_addr().map_err(Failure::fault)?, tls.is_some()))?;

        let stop = CancellationToken::new();
        let clients = Clients { most: MAX_CONNECTIONS, lifetime: None };
        let service = Service { router: router(team, stop.clone()), tls, clients, stop: stop.clone() };
        let spawn = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            listener.set_nonblocking(true)?;
            let listener = runtime.block_on(async { tokio::net::TcpListener::from_std(listener) })?;
            std::thread::Builder::new().name("http".into()).spawn(move || {
                runtime.block_on(service.serve(listener));
                // Calls to the team end only once it counts as down, which waits for this thread.
                runtime.shutdown_background();
            })
        };
        Ok(Some(Server { stop, thread: Some(spawn().map_err(Failure::fault)?) }))
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop.cancel();
        // A panic has been printed already.
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

/// Refuses an address off loopback without TLS, and files that TLS cannot use. It listens nowhere.
pub fn check_tls(settings: &HttpSettings) -> Result<(), Failure> {
    acceptor(settings).map(drop)
}

/// Refuses an address at which the server could not listen now.
pub fn check_port(settings: &HttpSettings) -> Result<(), Failure> {
    bind(settings.listen, None).map(drop)
}

fn bind(address: SocketAddr, last_port: Option<u16>) -> Result<TcpListener, Failure> {
    if let Some(port) = last_port.filter(|_| address.port() == 0) {
        match TcpListener::bind((address.ip(), port)) {
            Ok(listener) => return Ok(listener),
            Err(error) => tracing::warn!("cannot use port {port} for HTTP, trying another port: {error}"),
        }
    }
    TcpListener::bind(address).map_err(|error| {
        Failure::bad_input(format!(
            "cannot listen on {address} ({error}): pass a different address or port to --http"
        ))
    })
}

fn url(address: SocketAddr, has_tls: bool) -> String {
    let scheme = if has_tls { "https" } else { "http" };
    if !address.ip().is_unspecified() {
        return format!("{scheme}://{address}");
    }
    // No client can connect to "all addresses".
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_else(|_| "localhost".into());
    format!("{scheme}://{}:{}", host.trim(), address.port())
}

fn acceptor(settings: &HttpSettings) -> Result<Option<TlsAcceptor>, Failure> {
    match &settings.tls {
        Some(files) => Ok(Some(Arc::new(tls_config(files)?).into())),
        None if settings.listen.ip().to_canonical().is_loopback() => Ok(None),
        None => Err(Failure::bad_input(format!(
            "{} is not a loopback address, so HTTP needs TLS: pass --http-cert and --http-key",
            settings.listen
        ))),
    }
}

fn tls_config(TlsFiles { certificate, key }: &TlsFiles) -> Result<ServerConfig, Failure> {
    let unusable = |path: &Path, what: &str, error: pem::Error| match error {
        pem::Error::Io(error) => Failure::unreadable(path, &error),
        // The error may quote a line of the key.
        _ => Failure::bad_input(format!("{} contains no {what} in PEM format", path.display())),
    };
    let chain = CertificateDer::pem_file_iter(certificate).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let chain =
        chain.and_then(|chain| if chain.is_empty() { Err(pem::Error::NoItemsFound) } else { Ok(chain) });
    let chain = chain.map_err(|error| unusable(certificate, "certificate", error))?;
    let secret = PrivateKeyDer::from_pem_file(key);
    let secret = secret.map_err(|error| unusable(key, "unencrypted private key", error))?;
    #[expect(deprecated, reason = "Zenoh and MQTT use ring too, and aws-lc would add a second, long C build")]
    let builder = ServerConfig::builder_with_provider(Arc::new(crypto::ring::default_provider()));
    let builder = builder.with_safe_default_protocol_versions().map_err(Failure::fault)?;
    builder.with_no_client_auth().with_single_cert(chain, secret).map_err(|error| {
        let (key, certificate) = (key.display(), certificate.display());
        Failure::bad_input(format!(
            "{key} cannot be used with {certificate} ({error}): specify a certificate and its matching key"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_does_without_tls() {
        let is_allowed =
            |address: &str| check_tls(&HttpSettings { listen: address.parse().unwrap(), tls: None }).is_ok();
        assert!(
            ["127.0.0.1:0", "127.8.0.1:80", "[::1]:0", "[::ffff:127.0.0.1]:0"].into_iter().all(is_allowed)
        );
        assert!(!["0.0.0.0:0", "[::]:0", "192.0.2.1:80", "[::ffff:192.0.2.1]:0"].into_iter().any(is_allowed));
    }

    #[test]
    fn the_url_names_a_host_that_a_client_can_reach() {
        assert_eq!(url("[::1]:80".parse().unwrap(), false), "http://[::1]:80");
        let url = url("0.0.0.0:8443".parse().unwrap(), true);
        assert!(url.starts_with("https://") && url.ends_with(":8443") && !url.contains("0.0.0.0"), "{url}");
    }
}

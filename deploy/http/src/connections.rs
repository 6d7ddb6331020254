//! Accepting and serving connections. `axum::serve` has neither a limit on them nor timeouts.

use std::io;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;

use crate::limits::{MAX_HEAD_BYTES, READ_TIMEOUT, WRITE_TIMEOUT};
use crate::refusal::Kind;

/// Clients too many that are told so at once. Further ones are only disconnected.
const MAX_REFUSED: usize = 32;
/// The time to tell one of them, to let a client see its last answer, and for all to end when the server does.
const GRACE: Duration = Duration::from_secs(1);

/// How clients are served.
#[derive(Clone, Copy, Debug)]
pub struct Clients {
    /// Connections at once. More get status 503.
    pub most: usize,
    /// If set, a connection carries one request and is closed after this time at the latest.
    pub lifetime: Option<Duration>,
}

#[derive(Clone)]
pub(crate) struct Service {
    pub router: Router,
    pub tls: Option<TlsAcceptor>,
    pub clients: Clients,
    pub stop: CancellationToken,
}

trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// Serves without TLS until the future is dropped.
pub async fn serve_plain(listener: TcpListener, router: Router, clients: Clients) {
    Service { router, tls: None, clients, stop: CancellationToken::new() }.serve(listener).await;
}

impl Service {
    /// Serves until `stop` is cancelled and the last answers are sent.
    pub(crate) async fn serve(self, listener: TcpListener) {
        let most = self.clients.most;
        let busy = Kind::Unavailable.because(format!(
            "the limit of {most} open connections has been reached: \
                close some, or try again"
        ));
        let refusing = Service {
            router: Router::new().fallback(async move || busy.clone()),
            clients: Clients { most: MAX_REFUSED, lifetime: Some(GRACE) },
            ..self.clone()
        };
        let services =
            [&self, &refusing].map(|service| (service, Arc::new(Semaphore::new(service.clients.most))));
        while let Some(accepted) = self.stop.run_until_cancelled(listener.accept()).await {
            let Ok((stream, _)) = accepted else {
                // Out of file descriptors, as a rule.
                sleep(Duration::from_millis(100)).await;
                continue;
            };
            let free = |(service, slots): &(&Service, Arc<Semaphore>)| {
                slots.clone().try_acquire_owned().ok().map(|slot| (slot, (*service).clone()))
            };
            if let Some((slot, service)) = services.iter().find_map(free) {
                tokio::spawn(async move {
                    service.connection(stream).await;
                    drop(slot);
                });
            }
        }
        drop(listener);
        let _ = timeout(GRACE, services[0].1.acquire_many(most as u32)).await;
    }

    async fn connection(&self, mut stream: TcpStream) {
        let lifetime = self.clients.lifetime.unwrap_or(Duration::MAX);
        if let Ok(Err(error)) = timeout(lifetime, self.converse(&mut stream)).await {
            tracing::debug!("an HTTP client is disconnected: {error}");
        }
        // Closing with a part of the request unread would reset the connection and lose the answer.
        let drain = async {
            stream.shutdown().await?;
            tokio::io::copy(&mut stream, &mut tokio::io::sink()).await
        };
        let _ = self.stop.run_until_cancelled(timeout(GRACE, drain)).await;
    }

    async fn converse(&self, stream: &mut TcpStream) -> io::Result<()> {
        stream.set_nodelay(true)?;
        // The kernel ends a connection whose client does not read or is gone.
        SockRef::from(&*stream).set_tcp_user_timeout(Some(WRITE_TIMEOUT))?;
        let stream: Box<dyn Stream + '_> = match &self.tls {
            Some(tls) => Box::new(timeout(READ_TIMEOUT, tls.accept(stream)).await??),
            None => Box::new(stream),
        };
        let mut http = http1::Builder::new();
        http.timer(TokioTimer::new()).header_read_timeout(READ_TIMEOUT).max_buf_size(MAX_HEAD_BYTES);
        http.keep_alive(self.clients.lifetime.is_none());
        let service = TowerToHyperService::new(self.router.clone());
        let mut connection = pin!(http.serve_connection(TokioIo::new(stream), service));
        if let Some(ended) = self.stop.run_until_cancelled(connection.as_mut()).await {
            return ended.map_err(io::Error::other);
        }
        connection.as_mut().graceful_shutdown();
        connection.await.map_err(io::Error::other)
    }
}

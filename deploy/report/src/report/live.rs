//! The page of a run, served on loopback while its event log grows. The server only reads the run's folder, so
//! nothing that a browser does reaches the team.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use axum::Router;
use axum::body::Bytes;
use axum::extract::{Path as UrlPath, Request, State};
use axum::http::uri::Authority;
use axum::http::{HeaderValue, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use lamma_team::error::Failure;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;

use super::data::Data;
use super::html::Page;
use crate::replay::Replay;

/// Connections that are served at once. Each carries one request.
const MOST_CLIENTS: usize = 32;
/// A connection that takes longer is closed, which frees its slot.
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(10);
const LOG_POLL: Duration = Duration::from_millis(100);

/// The page's data at one moment.
#[derive(Clone)]
struct Snapshot {
    version: u64,
    json: Bytes,
}

type Latest = watch::Receiver<Snapshot>;

/// A server that has its port and has not begun to answer.
pub struct LiveReport {
    replay: Replay,
    listener: TcpListener,
    address: SocketAddr,
}

impl LiveReport {
    /// Reads the run and takes the port; 0 takes any free one.
    pub fn bind(folder: &Path, port: u16) -> Result<LiveReport, Failure> {
        let replay = Replay::open(folder)?;
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(|e| {
            Failure::bad_input(format!(
                "cannot listen on port {port} ({e}): choose another, or leave out --port"
            ))
        })?;
        listener.set_nonblocking(true).map_err(Failure::fault)?;
        let address = listener.local_addr().map_err(Failure::fault)?;
        Ok(LiveReport { replay, listener, address })
    }

    /// Where a browser finds the page.
    pub fn url(&self) -> String {
        format!("http://{}/", self.address)
    }

    /// Serves until the process ends, or the log cannot be read any more.
    pub fn serve(self) -> Result<(), Failure> {
        let LiveReport { replay, listener, .. } = self;
        // A page that outlives its server must not take the next server's data for what it has.
        let version =
            SystemTime::now().duration_since(UNIX_EPOCH).map_or(1, |since| since.as_millis() as u64);
        let (sender, latest) = watch::channel(snapshot(&replay, version)?);
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(Failure::fault)?;
        runtime.block_on(async {
            let listener = tokio::net::TcpListener::from_std(listener).map_err(Failure::fault)?;
            tokio::spawn(accept(listener, router(latest)));
            tokio::task::spawn_blocking(move || follow(replay, &sender)).await.map_err(Failure::fault)?
        })
    }
}

fn snapshot(replay: &Replay, version: u64) -> Result<Snapshot, Failure> {
    let json = serde_json::to_vec(&Data::of(replay, Some(version))).map_err(Failure::fault)?;
    Ok(Snapshot { version, json: json.into() })
}

fn follow(mut replay: Replay, sender: &watch::Sender<Snapshot>) -> Result<(), Failure> {
    let mut was_running = true;
    loop {
        let started = Instant::now();
        let has_news = replay.catch_up()?;
        let is_running = replay.is_running();
        if has_news || is_running != was_running {
            let version = sender.borrow().version + 1;
            sender.send_replace(snapshot(&replay, version)?);
        }
        was_running = is_running;
        // A large run takes at most half of a core from its team.
        std::thread::sleep(LOG_POLL.max(started.elapsed()));
    }
}

fn router(latest: Latest) -> Router {
    let routes = Router::new().route("/", get(page)).route("/data/{known}", get(data));
    routes.layer(middleware::from_fn(guard)).with_state(latest)
}

async fn page(State(latest): State<Latest>) -> Html<String> {
    let json = latest.borrow().json.clone();
    Html(Page::LiveRun.of_json(&String::from_utf8_lossy(&json)))
}

async fn data(State(latest): State<Latest>, UrlPath(known): UrlPath<u64>) -> Response {
    let Snapshot { version, json } = latest.borrow().clone();
    if version == known {
        return StatusCode::NO_CONTENT.into_response();
    }
    ([(header::CONTENT_TYPE, "application/json")], json).into_response()
}

/// Another site's page can reach this port under that site's own name (DNS rebinding), so the name is checked. The
/// port is not: a tunnel may have another.
async fn guard(request: Request, next: Next) -> Response {
    let host = request.headers().get(header::HOST).and_then(|host| Authority::try_from(host.as_bytes()).ok());
    let is_local =
        |host: Authority| ["127.0.0.1", "localhost", "[::1]"].contains(&&*host.host().to_lowercase());
    if !host.is_some_and(is_local) {
        return (StatusCode::FORBIDDEN, "open this page as 127.0.0.1 or localhost\n").into_response();
    }
    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

/// `axum::serve` has neither a limit on connections nor a timeout.
async fn accept(listener: tokio::net::TcpListener, router: Router) {
    let slots = Arc::new(Semaphore::new(MOST_CLIENTS));
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            // Out of file descriptors, as a rule.
            tokio::time::sleep(LOG_POLL).await;
            continue;
        };
        let Ok(slot) = slots.clone().try_acquire_owned() else {
            let _ = timeout(LOG_POLL, refuse(stream)).await;
            continue;
        };
        let service = TowerToHyperService::new(router.clone());
        let connection =
            http1::Builder::new().keep_alive(false).serve_connection(TokioIo::new(stream), service);
        tokio::spawn(async move {
            // A browser that has gone is no error.
            let _ = timeout(CONNECTION_TIMEOUT, connection).await;
            drop(slot);
        });
    }
}

async fn refuse(mut stream: TcpStream) -> std::io::Result<()> {
    // Closing with the request unread would reset the connection and lose the answer.
    let _request = stream.read(&mut [0; 4096]).await?;
    let head = "HTTP/1.1 503 Service Unavailable\r\nconnection: close\r\nretry-after: 1\r\n";
    let answer = format!("{head}\r\nat most {MOST_CLIENTS} connections are served at once\n");
    stream.write_all(answer.as_bytes()).await
}

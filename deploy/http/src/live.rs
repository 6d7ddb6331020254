//! The page of a run, served on loopback while its event log grows. Every user of the host can reach that port, so
//! all paths begin with a random token. The page only reads the run's folder. Its controls are routes of the team's HTTP
//! interface, and need that interface's token too.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use axum::Router;
use axum::body::Bytes;
use axum::extract::{Path as UrlPath, Request, State};
use axum::http::uri::Authority;
use axum::http::{HeaderValue, StatusCode, Uri, header};
use axum::middleware::{self, Next};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use lamma_report::Replay;
use lamma_report::report::{Page, live_data};
use lamma_team::error::Failure;
use lamma_team::standing::{TeamDir, replace_file_with_mode};
use tokio::sync::watch;

use crate::access::{is_token, new_token};
use crate::api::page_controls;
use crate::connections::{Clients, serve_plain};

const CLIENTS: Clients = Clients { most: 32, lifetime: Some(Duration::from_secs(10)) };
const LINK: &str = "lamma-live.html";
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
    token: String,
}

impl LiveReport {
    /// Reads the run and takes the port; 0 takes any free one.
    pub fn bind(folder: &Path, port: u16) -> Result<LiveReport, Failure> {
        let replay = Replay::open(folder)?;
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(|e| {
            Failure::bad_input(format!(
                "cannot listen on port {port} ({e}): choose another port, or omit --port"
            ))
        })?;
        listener.set_nonblocking(true).map_err(Failure::fault)?;
        let address = listener.local_addr().map_err(Failure::fault)?;
        Ok(LiveReport { replay, listener, address, token: new_token()? })
    }

    /// Where a browser finds the page.
    pub fn url(&self) -> String {
        format!("http://{}/{}/", self.address, self.token)
    }

    /// Writes a private file that leads a browser to the page. Other users could read the URL in a browser's arguments.
    pub fn write_link(&self) -> Result<PathBuf, Failure> {
        let file = self.replay.folder.join(LINK);
        let page = format!(r#"<!doctype html><meta http-equiv="refresh" content="0; url={}">"#, self.url());
        replace_file_with_mode(&file, page.as_bytes(), 0o600).map(|()| file)
    }

    /// Serves until the process ends, or the log cannot be read any more.
    pub fn serve(self) -> Result<(), Failure> {
        let LiveReport { replay, listener, token, .. } = self;
        // A page that outlives its server must not take the next server's data for what it has.
        let version =
            SystemTime::now().duration_since(UNIX_EPOCH).map_or(1, |since| since.as_millis() as u64);
        let (sender, latest) = watch::channel(snapshot(&replay, version)?);
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(Failure::fault)?;
        runtime.block_on(async {
            let listener = tokio::net::TcpListener::from_std(listener).map_err(Failure::fault)?;
            let controls = TeamDir::at(&replay.folder).and_then(|team| page_controls(&team));
            tokio::spawn(serve_plain(listener, router(latest, controls, token), CLIENTS));
            tokio::task::spawn_blocking(move || follow(replay, &sender)).await.map_err(Failure::fault)?
        })
    }
}

fn snapshot(replay: &Replay, version: u64) -> Result<Snapshot, Failure> {
    let json = live_data(replay, version)?;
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

fn router(latest: Latest, controls: Option<Router>, token: String) -> Router {
    let kind = if controls.is_some() { Page::ControlledRun } else { Page::LiveRun };
    let page = async move |State(latest): State<Latest>| {
        let json = latest.borrow().json.clone();
        Html(kind.of_json(&String::from_utf8_lossy(&json)))
    };
    let routes = Router::new().route("/", get(page)).route("/data/{known}", get(data)).with_state(latest);
    // The outer router has no routes, so that `admit` can shorten the path before one is chosen.
    Router::new()
        .fallback_service(routes.merge(controls.unwrap_or_default()))
        .layer(middleware::from_fn_with_state(token, admit))
        .layer(middleware::from_fn(guard))
}

/// Passes on a request whose path begins with the token, without that part.
async fn admit(State(token): State<String>, mut request: Request, next: Next) -> Response {
    let Some(rest) = behind_token(request.uri(), &token) else {
        return (StatusCode::FORBIDDEN, "open the whole URL that `lamma report --live` printed\n")
            .into_response();
    };
    *request.uri_mut() = rest;
    next.run(request).await
}

fn behind_token(uri: &Uri, token: &str) -> Option<Uri> {
    let (given, rest) = uri.path_and_query()?.as_str().strip_prefix('/')?.split_once('/')?;
    if is_token(token, given) { format!("/{rest}").parse().ok() } else { None }
}

async fn data(State(latest): State<Latest>, UrlPath(known): UrlPath<u64>) -> Response {
    let Snapshot { version, json } = latest.borrow().clone();
    if version == known {
        return StatusCode::NO_CONTENT.into_response();
    }
    ([(header::CONTENT_TYPE, "application/json")], json).into_response()
}

/// Another site's page can reach this port under that site's own name (DNS rebinding), so the name is checked. The
/// port is not: a tunnel may have another. Such a page may neither send a request here nor show this one in a frame.
async fn guard(request: Request, next: Next) -> Response {
    let host = request.headers().get(header::HOST).and_then(|host| Authority::try_from(host.as_bytes()).ok());
    let is_local =
        |host: &Authority| ["127.0.0.1", "localhost", "[::1]"].contains(&&*host.host().to_lowercase());
    let Some(host) = host.filter(is_local) else {
        return (StatusCode::FORBIDDEN, "open this page via 127.0.0.1 or localhost\n").into_response();
    };
    if request.headers().get(header::ORIGIN).is_some_and(|origin| *origin != format!("http://{host}")) {
        return (StatusCode::FORBIDDEN, "cross-origin requests are not allowed\n").into_response();
    }
    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(header::REFERRER_POLICY, HeaderValue::from_static("same-origin"));
    headers.insert(header::X_FRAME_OPTIONS, HeaderValue::from_static("DENY"));
    response
}

//! The HTTP router of a standing team. It checks a request's token and quota, passes the request on to the team's
//! control socket, and returns the part of the answer that the route's `View` selects.

use std::sync::Arc;
use std::time::Instant;

use axum::Router;
use axum::body::Bytes;
use axum::extract::Request as HttpRequest;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodFilter, get, on};
use lamma_team::standing::{Answer, Request, TeamDir, may_wait_for_model};
use serde_json::json;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use crate::access::{Access, AccessFile};
use crate::events::Feed;
use crate::limits::{MAX_STREAMS, MODEL_TIMEOUT, REQUESTS_PER_SECOND, RateLimit, TEAM_TIMEOUT};
use crate::link::{Link, Listing};
use crate::refusal::{Kind, Refusal, encode, json_response};
use crate::routes::{Route, View, routes};
use crate::{input, openapi};

/// The routes that the live page uses.
const OF_THE_PAGE: [&str; 6] = ["status", "submit", "answer", "cancel", "pause", "resume"];

/// The limits of one token. The read-only token and the full token each have their own.
struct Quota {
    rate: RateLimit,
    streams: Arc<Semaphore>,
}

impl Quota {
    fn new() -> Quota {
        Quota { rate: RateLimit::default(), streams: Arc::new(Semaphore::new(MAX_STREAMS)) }
    }
}

struct Api {
    tokens: AccessFile,
    readers: Quota,
    writers: Quota,
    link: Arc<Link>,
    feed: Arc<Feed>,
    status: Listing,
    missions: Listing,
    jobs: Listing,
    stop: CancellationToken,
}

/// The whole interface. Once `stop` is cancelled, streams end and requests that wait are refused.
pub(crate) fn router(team: &TeamDir, stop: CancellationToken) -> Router {
    let (api, routes) = (Api::new(team, stop), routes());
    let document = encode(&openapi::document(&routes));
    let refuse = |kind: Kind, why: &'static str| {
        let api = api.clone();
        async move |headers: HeaderMap| api.admit(&headers).err().unwrap_or_else(|| kind.because(why))
    };
    let no_route = "there is no such route: see /openapi.json for the list of routes. A `/` within an id must be \
         encoded as %2F";
    let no_method = "this path does not support that method: the Allow header lists the supported methods";
    mount(&api, routes)
        .route("/openapi.json", get(async move || json_response(document.clone())))
        .fallback(refuse(Kind::NotFound, no_route))
        .method_not_allowed_fallback(refuse(Kind::WrongMethod, no_method))
}

/// The routes for the controls of the live page, with the same tokens; `None` if the team has none.
pub fn page_controls(team: &TeamDir) -> Option<Router> {
    let api = Api::new(team, CancellationToken::new());
    let mut routes = routes();
    routes.retain(|route| OF_THE_PAGE.contains(&route.name));
    api.tokens.path().exists().then(|| mount(&api, routes))
}

fn mount(api: &Arc<Api>, routes: Vec<Route>) -> Router {
    let mut router = Router::new();
    for route in routes {
        let Ok(method) = MethodFilter::try_from(route.method.clone()) else { continue };
        let (path, api, route) = (route.path, api.clone(), Arc::new(route));
        let handler = move |request: HttpRequest| async move { api.handle(&route, request).await };
        router = router.route(path, on(method, handler));
    }
    router
}

impl Api {
    fn new(team: &TeamDir, stop: CancellationToken) -> Arc<Api> {
        let link = Arc::new(Link::new(team.clone()));
        Arc::new(Api {
            tokens: AccessFile::of(team),
            readers: Quota::new(),
            writers: Quota::new(),
            feed: Arc::new(Feed::new(link.clone())),
            link,
            status: Listing::default(),
            missions: Listing::default(),
            jobs: Listing::default(),
            stop,
        })
    }

    fn quota(&self, access: Access) -> &Quota {
        match access {
            Access::Read => &self.readers,
            Access::Full => &self.writers,
        }
    }

    fn admit(&self, headers: &HeaderMap) -> Result<Access, Refusal> {
        let why =
            "the token is missing or invalid: send `Authorization: Bearer TOKEN` with a token from http.json";
        let access = self.tokens.access(headers).ok_or_else(|| Kind::Unauthorized.because(why))?;
        if !self.quota(access).rate.admits(Instant::now()) {
            let why = format!(
                "each token is limited to {REQUESTS_PER_SECOND} requests per second: try \
                               again later"
            );
            return Err(Kind::Limit.because(why));
        }
        Ok(access)
    }

    async fn handle(&self, route: &Route, request: HttpRequest) -> Result<Response, Refusal> {
        let (parts, body) = request.into_parts();
        let access = self.admit(&parts.headers)?;
        if access == Access::Read && !route.only_reads() {
            return Err(Kind::Forbidden.because(
                "this token is read-only: use the `token` value from the team's \
                    http.json",
            ));
        }
        let request = input::request(route, parts, body).await?;
        // The long timeout is safe: the control socket's client gives up on a team that has stopped answering.
        let limit = if may_wait_for_model(&request) { MODEL_TIMEOUT } else { TEAM_TIMEOUT };
        let response = timeout(limit, self.respond(route.view, request, access));
        match self.stop.run_until_cancelled(response).await {
            Some(Ok(response)) => response,
            Some(Err(_)) => Err(Refusal::no_answer()),
            None if route.view == View::Accepted => Ok(StatusCode::ACCEPTED.into_response()),
            None => Err(Refusal::down("the team has shut down")),
        }
    }

    async fn respond(&self, view: View, request: Request, access: Access) -> Result<Response, Refusal> {
        if let (View::Stream, Request::Events { after }) = (view, &request) {
            let why = || format!("each token is limited to {MAX_STREAMS} open streams: close one first");
            let slot = self.quota(access).streams.clone().try_acquire_owned();
            let slot = slot.map_err(|_| Kind::Limit.because(why()))?;
            return self.feed.clone().stream(*after, slot, self.stop.clone()).await;
        }
        let body = async { body_of(view, &request, self.link.call(request.clone()).await?) };
        match view {
            View::Status => self.status.get(body).await.map(json_response),
            View::Missions => self.missions.get(body).await.map(json_response),
            View::Jobs => self.jobs.get(body).await.map(json_response),
            View::Nothing => body.await.map(|_| StatusCode::NO_CONTENT.into_response()),
            View::Accepted => body.await.map(|_| StatusCode::ACCEPTED.into_response()),
            _ => body.await.map(json_response),
        }
    }
}

fn body_of(view: View, request: &Request, answer: Answer) -> Result<Bytes, Refusal> {
    let body = match (view, request) {
        (View::Mission, _) => answer.missions.last().map(encode),
        (View::Missions, _) => Some(encode(&json!({"missions": answer.missions}))),
        (View::Receipt, _) => answer.receipt.as_ref().map(encode),
        (View::Jobs, _) => Some(encode(&json!({"jobs": answer.jobs}))),
        (View::Status, _) => Some(encode(&answer)),
        (View::Robot, _) => answer.robots.last().map(encode),
        (View::Rule, Request::AddRule { id, .. }) => {
            answer.rules.iter().find(|rule| rule.id == *id).map(encode)
        }
        (View::Rules, _) => Some(encode(&json!({"rules": answer.rules}))),
        (View::Events, _) => Some(encode(&json!({"events": answer.events}))),
        _ => Some(Bytes::new()),
    };
    body.ok_or_else(|| {
        Kind::NotFound.because(
            "another client removed the resource before it could be \
        returned",
        )
    })
}

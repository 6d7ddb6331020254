//! From an HTTP request to a request of the control socket.

use axum::body::Body;
use axum::extract::{FromRequestParts, RawPathParams};
use axum::http::request::Parts;
use futures_util::StreamExt;
use lamma_team::standing::{Rejection, Request, request_of};
use serde_json::{Map, Value};
use tokio::time::timeout;

use crate::limits::{MAX_BODY_BYTES, MAX_ROWS_BYTES, READ_TIMEOUT};
use crate::refusal::{Kind, Refusal};
use crate::routes::{Route, View};

type Fields = Map<String, Value>;

pub const LAST_EVENT_ID: &str = "Last-Event-ID";

pub async fn request(route: &Route, mut parts: Parts, body: Body) -> Result<Request, Refusal> {
    let query = parts.uri.query().unwrap_or_default();
    let limit = if route.view == View::Receipt { MAX_ROWS_BYTES } else { MAX_BODY_BYTES };
    let mut fields = match query {
        _ if route.only_reads() => query_fields(query)?,
        "" => body_fields(&read(body, limit).await?)?,
        _ => {
            return Err(Kind::Malformed.because(
                "this route does not accept query parameters: send them as JSON in the request \
                    body",
            ));
        }
    };
    // A line of the control socket is taken as it is.
    fields.retain(|key, value| !(key == "type" && value == route.request || key == "version" && value == 1));
    let malformed = |rejection: Rejection| Kind::Malformed.because(rejection.to_string());
    route.arguments.check(&mut fields).map_err(malformed)?;

    // A client that reconnects repeats its first URL, so the header is the later cursor.
    let last_event =
        parts.headers.get(LAST_EVENT_ID).filter(|id| route.view == View::Stream && !id.is_empty());
    if let Some(id) = last_event {
        let cursor = id.to_str().ok().and_then(|id| id.parse::<u64>().ok());
        let why = || Kind::Malformed.because(format!("{LAST_EVENT_ID} must be the cursor of an event"));
        fields.insert("after".into(), cursor.ok_or_else(why)?.into());
    }
    let in_path = RawPathParams::from_request_parts(&mut parts, &()).await;
    let in_path = in_path.map_err(|_| Kind::Malformed.because("the path must be percent-encoded UTF-8"))?;
    fields.extend(in_path.iter().map(|(key, value)| (key.into(), value.into())));
    fields.insert("type".into(), route.request.into());
    let mut request = request_of(fields).map_err(malformed)?;
    if let Request::Submit(submission) = &mut request {
        submission.client = Some("http".into());
    }
    Ok(request)
}

/// The only values that a query takes are numbers.
fn query_fields(query: &str) -> Result<Fields, Refusal> {
    let mut fields = Fields::new();
    for pair in query.split('&').filter(|pair| !pair.is_empty()) {
        let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
        let value = value.parse::<u64>().map_or_else(|_| value.into(), Value::from);
        if fields.insert(key.into(), value).is_some() {
            return Err(Kind::Malformed.because("the query contains a duplicate key"));
        }
    }
    Ok(fields)
}

fn body_fields(body: &[u8]) -> Result<Fields, Refusal> {
    let body = body.strip_prefix("\u{feff}".as_bytes()).unwrap_or(body).trim_ascii_end();
    match serde_json::from_slice(body) {
        _ if body.is_empty() => Ok(Fields::new()),
        Ok(Value::Object(fields)) => Ok(fields),
        Ok(_) => Err(Kind::Malformed.because("the body must be a JSON object")),
        Err(error) => Err(Kind::Malformed.because(format!("the body is not valid JSON: {error}"))),
    }
}

async fn read(body: Body, limit: usize) -> Result<Vec<u8>, Refusal> {
    let whole = async {
        let (mut chunks, mut bytes) = (body.into_data_stream(), Vec::new());
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk
                .map_err(|error| Kind::Malformed.because(format!("cannot read the request body: {error}")))?;
            if bytes.len() + chunk.len() > limit {
                return Err(Kind::TooLarge.because(format!("the body must be at most {limit} bytes long")));
            }
            bytes.extend_from_slice(&chunk);
        }
        Ok(bytes)
    };
    let late = |_| Kind::Timeout.because(format!("the body was not received within {READ_TIMEOUT:?}"));
    timeout(READ_TIMEOUT, whole).await.map_err(late)?
}

//! The encoding on a standing team's control socket: one line of JSON for each request, and one for its answer.

use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, SystemTime};

use lamma_standing::{Answer, Rejection, Request};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, from_value, json};

const VERSION: u32 = 1;
/// The longest request, with its line feed.
pub const MAX_LINE: usize = 64 << 10;
/// The same for `submit_jobs`, if that word is within the first [`MAX_LINE`] bytes.
pub const MAX_ROWS_LINE: usize = 4 << 20;
/// How long the answer to `wait` is held back.
pub const LONG_POLL: Duration = Duration::from_secs(2);

pub type Reply = Result<Answer, Rejection>;

#[derive(Serialize)]
struct Versioned<T> {
    version: u32,
    #[serde(flatten)]
    body: T,
}

#[derive(Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
#[expect(clippy::large_enum_variant, reason = "it lives only while a line is written or read")]
enum Response {
    Ok(Answer),
    Error(Rejection),
}

/// A random mission id.
pub fn fresh_id() -> String {
    format!("m-{:012x}", RandomState::new().hash_one(SystemTime::now()) >> 16)
}

/// A random rule id.
pub fn fresh_rule_id() -> String {
    format!("rule-{:08x}", RandomState::new().hash_one(SystemTime::now()) >> 32)
}

fn line(body: impl Serialize) -> Vec<u8> {
    // Serialising names, numbers and texts cannot fail.
    let mut line = serde_json::to_vec(&Versioned { version: VERSION, body }).unwrap_or_default();
    line.push(b'\n');
    line
}

pub fn encode_request(request: &Request) -> Vec<u8> {
    line(request)
}

pub fn encode_reply(reply: Reply) -> Vec<u8> {
    line(reply.map_or_else(Response::Error, Response::Ok))
}

/// The longest line that begins like this one.
pub fn limit_of(line: &[u8]) -> usize {
    const TYPE: &[u8] = b"\"submit_jobs\"";
    let has_rows = line[..line.len().min(MAX_LINE)].windows(TYPE.len()).any(|word| word == TYPE);
    if has_rows { MAX_ROWS_LINE } else { MAX_LINE }
}

pub fn too_long(limit: usize) -> Rejection {
    Rejection::BadRequest(format!("a request can be at most {limit} bytes long"))
}

fn malformed(error: serde_json::Error) -> Rejection {
    Rejection::BadRequest(format!(
        r#"malformed request: {error}; send one line such as {{"type": "status"}}"#
    ))
}

pub fn decode_request(line: &[u8]) -> Result<Request, Rejection> {
    let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line);
    request_of(serde_json::from_slice(line).map_err(malformed)?)
}

/// The request with these keys. A mission, a rule or a set of rows without an id gets a random one.
pub fn request_of(mut fields: Map<String, Value>) -> Result<Request, Rejection> {
    fields.retain(|_, value| !value.is_null());
    if let Some(version) = fields.get("version").filter(|version| **version != VERSION) {
        return Err(Rejection::BadRequest(format!(
            "this team uses protocol version {VERSION}, not {version}"
        )));
    }
    if fields.get("type").is_some_and(|kind| kind == "submit") {
        if fields.contains_key("goal") == fields.contains_key("instruction") {
            return Err(Rejection::BadRequest("a mission needs either an `instruction` or a `goal`".into()));
        }
        fields.entry("id").or_insert_with(|| fresh_id().into());
    }
    if fields.get("type").is_some_and(|kind| kind == "add_rule") {
        if fields.contains_key("constraint") == fields.contains_key("instruction") {
            return Err(Rejection::BadRequest(
                "a rule needs either an `instruction` or a `constraint`".into(),
            ));
        }
        fields.entry("id").or_insert_with(|| fresh_rule_id().into());
    }
    if fields.get("type").is_some_and(|kind| kind == "submit_jobs") {
        // Rows under another key would stand for the site's own jobs.
        let keys = ["type", "version", "jobs", "robots", "again", "id", "origins"];
        if let Some(key) = fields.keys().find(|key| !keys.contains(&key.as_str())) {
            let key = String::from_iter(key.chars().take(64));
            return Err(Rejection::BadRequest(format!(
                "unknown key {key:?}; put the rows under `jobs` or `robots`"
            )));
        }
        fields.entry("id").or_insert_with(|| fresh_id().into());
    }
    if let Some(number) = fields.get_mut("answer").filter(|answer| answer.is_number()) {
        *number = number.to_string().into();
    }
    // Without `robots` or `now`, `pause` and `resume` are the requests for the whole team.
    let has = |key: &str| fields.contains_key(key);
    let request = match fields.get("type").and_then(Value::as_str) {
        Some("pause" | "resume") if fields.get("robots").is_some_and(|robots| *robots == json!([])) => {
            return Err(Rejection::BadRequest(
                "`robots` is empty: list at least one robot, or omit the key to select all robots".into(),
            ));
        }
        // `robot` is a likely slip, since `leave` and `join` take it. Were it ignored here, every held robot would go
        // on.
        Some("pause" | "resume") if has("robot") => {
            return Err(Rejection::BadRequest("unknown key \"robot\"; specify a list in `robots`".into()));
        }
        Some("pause") if has("robots") || has("now") => from_value(fields.into()).map(Request::PauseRobots),
        Some("resume") if has("robots") => from_value(fields.into()).map(Request::ResumeRobots),
        _ => from_value(fields.into()),
    };
    // Requests over HTTP and MCP come here too, so this gives no advice about lines.
    request.map_err(|error| Rejection::BadRequest(format!("malformed request: {error}")))
}

pub fn decode_reply(line: &[u8]) -> serde_json::Result<Reply> {
    Ok(match serde_json::from_slice(line)? {
        Response::Ok(answer) => Ok(answer),
        Response::Error(rejection) => Err(rejection),
    })
}

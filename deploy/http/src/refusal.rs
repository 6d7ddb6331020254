//! Why a request is not carried out, as a status and a JSON body.

use axum::body::Bytes;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use lamma_team::standing::{ClientError, Rejection};
use schemars::JsonSchema;
use serde::Serialize;

/// The kinds of refusal, each with a status of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Malformed,
    Unauthorized,
    Forbidden,
    NotFound,
    WrongMethod,
    Timeout,
    Refused,
    TooLarge,
    Limit,
    Unavailable,
    Storage,
}

impl Kind {
    pub fn status(self) -> StatusCode {
        match self {
            Kind::Malformed => StatusCode::BAD_REQUEST,
            Kind::Unauthorized => StatusCode::UNAUTHORIZED,
            Kind::Forbidden => StatusCode::FORBIDDEN,
            Kind::NotFound => StatusCode::NOT_FOUND,
            Kind::WrongMethod => StatusCode::METHOD_NOT_ALLOWED,
            Kind::Timeout => StatusCode::REQUEST_TIMEOUT,
            Kind::Refused => StatusCode::CONFLICT,
            Kind::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Kind::Limit => StatusCode::TOO_MANY_REQUESTS,
            Kind::Unavailable => StatusCode::SERVICE_UNAVAILABLE,
            Kind::Storage => StatusCode::INSUFFICIENT_STORAGE,
        }
    }

    /// The control socket's code, where that has one.
    fn code(self) -> Code {
        match self {
            Kind::Malformed | Kind::WrongMethod | Kind::Timeout | Kind::Refused | Kind::TooLarge => {
                Code::BadRequest
            }
            Kind::Unauthorized => Code::Unauthorized,
            Kind::Forbidden => Code::Forbidden,
            Kind::NotFound => Code::NotFound,
            Kind::Limit => Code::Limit,
            Kind::Unavailable => Code::Unreachable,
            Kind::Storage => Code::Storage,
        }
    }

    pub(crate) fn because(self, message: impl Into<String>) -> Refusal {
        Refusal { kind: self, code: self.code(), message: message.into() }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
enum Code {
    BadRequest,
    Unauthorized,
    Forbidden,
    NotFound,
    Limit,
    Storage,
    Down,
    Unreachable,
}

/// Why a request has no answer.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Refusal {
    #[serde(skip)]
    kind: Kind,
    /// For programs.
    code: Code,
    /// For people: what is wrong, and what to do.
    message: String,
}

impl Refusal {
    pub fn down(message: impl Into<String>) -> Refusal {
        Refusal { code: Code::Down, ..Kind::Unavailable.because(message) }
    }

    pub(crate) fn no_answer() -> Refusal {
        Kind::Unavailable.because(
            "the team has not responded, but may still carry out the request: retry with the same id, or \
             see logs/coordinator.log in the team's folder",
        )
    }
}

impl From<ClientError> for Refusal {
    fn from(error: ClientError) -> Refusal {
        let kind = match &error {
            ClientError::Rejected(Rejection::NotFound(_)) => Kind::NotFound,
            ClientError::Rejected(Rejection::Limit(_)) => Kind::Limit,
            ClientError::Rejected(Rejection::Storage(_)) => Kind::Storage,
            ClientError::Rejected(_) => Kind::Refused,
            ClientError::Down(_) => return Refusal::down(error.to_string()),
            _ => return Refusal::no_answer(),
        };
        kind.because(error.to_string())
    }
}

impl IntoResponse for Refusal {
    fn into_response(self) -> Response {
        let mut response = (self.kind.status(), json_response(encode(&self))).into_response();
        let mut set = |name, value| response.headers_mut().insert(name, HeaderValue::from_static(value));
        match self.kind {
            Kind::Unauthorized => {
                set(header::WWW_AUTHENTICATE, "Bearer");
                // A client without a token does not keep one of the connections.
                set(header::CONNECTION, "close")
            }
            Kind::Limit | Kind::Unavailable => set(header::RETRY_AFTER, "1"),
            _ => None,
        };
        response
    }
}

pub fn encode(value: &impl Serialize) -> Bytes {
    // Names, numbers and texts do encode.
    serde_json::to_vec(value).unwrap_or_default().into()
}

pub fn json_response(body: Bytes) -> Response {
    let headers = [
        (header::CONTENT_TYPE, "application/json"),
        (header::CACHE_CONTROL, "no-store"),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ];
    (headers, body).into_response()
}

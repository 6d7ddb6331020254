//! How a request reaches a chat model, whether over HTTP or a cassette, and what comes back.

use std::sync::atomic::AtomicBool;
use std::time::Instant;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::probability::Probabilities;
use crate::question::Subject;
use crate::usage::PromptSize;
use thiserror::Error;

/// What a transport brings back.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reply {
    /// The answer's text.
    pub content: String,
    /// Tokens sent and received, if the server said.
    pub usage: Option<(u64, u64)>,
}

/// Why a transport brings nothing back.
#[derive(Clone, Debug, Error, PartialEq, Serialize, Deserialize)]
pub enum TransportError {
    /// The server answered with an error. Either a retry would not help, or it might (429, 503) but the retries or the
    /// time for them have run out.
    #[error("HTTP {status}: {body}")]
    Status {
        /// The HTTP status.
        status: u16,
        /// The start of the body.
        body: String,
    },
    /// The model or the service's filter has refused, in these words.
    #[error("the model refuses: {0}")]
    Refused(String),
    /// The answer broke off. The text says which limit to raise.
    #[error("{0}")]
    Cut(String),
    /// The server could not be reached or did not answer in the protocol.
    #[error("{0}")]
    Connection(String),
    /// Out of time.
    #[error("out of time")]
    Deadline,
    /// The run is over.
    #[error("cancelled")]
    Cancelled,
    /// A cassette has no answer to this request, or cannot be read or written.
    #[error("{0}")]
    Cassette(String),
}

/// Sends one chat-completions request body and brings back the answer. Retries are its own business; the
/// deadline and the cancellation are not to be overrun.
pub trait Transport: Send {
    /// Sends a request.
    fn send(&mut self, body: &Value, deadline: Instant, cancel: &AtomicBool)
    -> Result<Reply, TransportError>;

    /// The text of the last answer, if the token limit has cut it off.
    fn cut_off(&self) -> Option<&str> {
        None
    }

    /// How likely the entries of the last answer were.
    fn probabilities(&self) -> Probabilities {
        Probabilities::default()
    }

    /// Announces which module the following requests are for, and what they are about.
    fn set_subject(&mut self, _module: &'static str, _subject: &Subject) {}

    /// Whether the last answer was recorded before today's checks, so that an objection to it may have no reply.
    fn predates_checks(&self) -> bool {
        false
    }

    /// The size of the prompt that the last answer was recorded for, if that had other words or another schema.
    fn other_prompt(&self) -> Option<PromptSize> {
        None
    }
}

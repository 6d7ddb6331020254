//! A client for servers with the chat-completions interface. It knows nothing about what is asked.
//!
//! A [`client::Client`] negotiates the answer's format, sends faulty answers back for repair, and counts tokens against a
//! budget. Its [`transport::Transport`] is [`http::Http`], which retries, or a [`cassette`].
//!
//! This crate is internal. `lamma-lm` re-exports the items that are meant for users.

pub mod cassette;
pub mod client;
mod endpoint;
pub mod error;
pub mod exchange;
pub mod exposure;
pub mod extra;
pub mod http;
mod http_proxy;
pub mod json;
mod key;
pub mod models;
pub mod order;
pub mod probability;
pub mod question;
pub mod refusal;
pub mod repair;
mod retry_after;
pub mod schema;
pub mod secret;
mod server_errors;
pub mod transport;
mod truncation;
pub mod usage;

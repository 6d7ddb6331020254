//! The HTTP interface of a standing team: the requests of its control socket as routes, behind a token.
//!
//! It serves the `lamma` command. The interface for users is the one that `GET /openapi.json` describes.

mod access;
mod api;
mod connections;
mod events;
mod input;
mod limits;
mod link;
mod openapi;
mod refusal;
mod routes;
mod server;

pub use access::{AccessFile, is_token, new_token};
pub use api::page_controls;
pub use connections::{Clients, serve_plain};
pub use server::{Server, check_port, check_tls};

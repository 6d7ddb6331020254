//! The HTTP interface of a standing team: the requests of its control socket as routes, behind a token. The live page
//! of a run is served here, too.
//!
//! It serves the `lamma` command. The interface for users is the one that `GET /openapi.json` describes.

mod access;
mod api;
mod connections;
mod events;
mod input;
mod limits;
mod link;
mod live;
mod openapi;
mod refusal;
mod routes;
mod server;

pub use access::AccessFile;
pub use live::LiveReport;
pub use server::{Server, check_port, check_tls};

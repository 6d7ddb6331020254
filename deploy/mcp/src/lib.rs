//! An MCP server on the standard streams: tools that describe a world, plan in it, and give a standing team missions.
//!
//! It serves the `lamma` command. The interface for users is the list of its tools.

mod call;
mod missions;
mod plan;
mod server;
mod subject;
mod tools;
mod transport;
mod world;

pub use plan::solve;
pub use server::serve;
pub use subject::Subject;

//! The implementations of the subcommands of `lamma`, as a rule one module each. `dispatch` in `lib.rs` calls them with
//! the parsed arguments, and they return the exit code.

mod answer;
pub mod bench;
#[cfg(feature = "zenoh")]
pub mod bridge;
#[cfg(feature = "zenoh")]
pub mod by_hand;
pub mod clean;
pub mod client;
pub mod codmap;
pub mod compare;
mod describe;
pub mod doctor;
pub mod explain;
pub mod export;
pub mod fault;
#[cfg(feature = "zenoh")]
pub mod host;
mod http;
pub mod list;
pub mod logs;
pub mod mcp;
mod measures;
pub mod new;
mod phrases;
pub mod plan;
pub mod prepare;
mod rank;
pub mod report;
#[cfg(feature = "zenoh")]
pub mod router;
pub mod run;
pub mod scale;
pub mod show;
mod show_hidden;
pub mod show_world;
pub mod sim;
pub mod study;
pub mod top;
pub mod up;
pub mod validate;

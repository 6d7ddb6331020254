//! The implementations of the subcommands of `lamma`, as a rule one module each. `dispatch` in `lib.rs` calls them with
//! the parsed arguments, and they return the exit code.

mod answer;
#[cfg(feature = "experiments")]
pub mod bench;
#[cfg(feature = "zenoh")]
pub mod bridge;
#[cfg(feature = "zenoh")]
pub mod by_hand;
pub mod clean;
pub mod client;
#[cfg(feature = "experiments")]
pub mod codmap;
#[cfg(feature = "experiments")]
pub mod compare;
mod describe;
pub mod doctor;
pub mod explain;
pub mod export;
#[cfg(feature = "experiments")]
pub mod fault;
#[cfg(feature = "zenoh")]
pub mod host;
#[cfg_attr(not(feature = "http"), path = "without_http.rs")]
mod http;
mod jobs;
#[cfg(feature = "layouts")]
mod layout;
pub mod list;
#[cfg(feature = "http")]
mod live;
pub mod logs;
#[cfg(feature = "mcp")]
pub mod mcp;
mod measures;
pub mod new;
mod phrases;
pub mod plan;
pub mod prepare;
#[cfg(feature = "experiments")]
mod rank;
pub mod report;
#[cfg(feature = "zenoh")]
pub mod router;
pub mod run;
#[cfg(feature = "experiments")]
pub mod scale;
pub mod show;
mod show_hidden;
pub mod show_world;
#[cfg(feature = "experiments")]
pub mod sim;
#[cfg(feature = "experiments")]
pub mod study;
pub mod top;
pub mod up;
pub mod validate;

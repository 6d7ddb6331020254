//! Executors: the user's programs that carry out robots' steps. The protocol's logic is in [`lamma_robot::executor`].

mod connection;
mod endpoint;
mod group;
mod port;

pub use endpoint::{Endpoint, EndpointError, Executors};
pub use port::drive_robots;

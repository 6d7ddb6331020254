//! The transports and the driver from outside. `processes.rs` inspects its own process, so it has a binary to itself.

mod bridge;
mod conformance;
mod driver;
mod large;
mod staged;

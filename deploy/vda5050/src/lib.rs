//! Master control for VDA 5050 vehicles, in the versions 2.0, 2.1 and 3.0. Internal to lamma, and no stable
//! interface.
//!
//! `machine` is a state machine for one vehicle that does no I/O, and `mqtt` connects it to a broker. Both know nodes,
//! edges and actions, and nothing of PDDL. See `docs/vehicles.md`.

#![cfg_attr(not(feature = "mqtt"), allow(dead_code, reason = "only the state machine reads some fields"))]

#[cfg(feature = "mqtt")]
mod machine;
#[cfg(feature = "mqtt")]
mod message;
mod mqtt;
mod report;
mod step;

pub use mqtt::{Broker, Driver, EnvironmentError, Login, UrlError, survey};
pub use report::{Failure, Reading, Refusal, Report, Trouble};
pub use step::{Action, Belief, Command, Drive, Node, Refill, Step, StepKind, Vehicle, Work};

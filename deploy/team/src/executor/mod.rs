//! Executors: the user's programs that carry out robots' steps. The protocol's logic is in [`lamma_robot::executor`].

mod connection;
mod endpoint;
mod equipment;
mod error_output;
mod group;
mod ledger;
mod port;
mod vehicles;

pub(crate) use endpoint::split_robots;
pub use endpoint::{Endpoint, EndpointError, Executors};
#[doc(hidden)]
pub use equipment::EquipmentChannel;
#[doc(hidden)]
pub use group::Group;
#[doc(hidden)]
pub use lamma_robot::Robot;
#[doc(hidden)]
pub use ledger::reserve_ledgers;
pub use port::drive_robots;
#[doc(hidden)]
pub use port::drive_robots_typed;
pub(crate) use vehicles::Site;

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
pub use endpoint::{Endpoint, Executors};
pub use equipment::EquipmentChannel;
pub use group::Group;
pub use lamma_robot::Robot;
pub use ledger::reserve_ledgers;
pub use port::drive_robots;
pub(crate) use vehicles::Site;

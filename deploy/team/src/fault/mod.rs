//! The fault grammar: types ([`grammar`]), parsing, printing, and the expansion of one line into many ([`sweep`]).

pub mod bus_faults;
pub mod capability;
pub mod grammar;
mod outage;
pub(crate) mod rate;
mod reading;
mod robots;
mod slowdown;
pub mod sweep;
mod target;
mod variation;
pub mod words;
mod writing;

pub use outage::{LONGEST_OUTAGE, Members, Onset, Outage};
pub use rate::FailureRate;
pub use reading::hits_each_at_once;
pub use robots::{Kinds, Resolver, RobotSource, Robots};
pub use slowdown::Slowdown;
pub use target::Target;
pub use variation::Variation;

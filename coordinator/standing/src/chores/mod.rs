//! Chores: the missions that a standing team gives to its own robots, by the idle rule, to set down a load, or to tidy up.

mod idle;
mod late_loads;
mod set_down;
mod tidy;

pub(super) use idle::IdleRobots;
pub use idle::{IDLE_ROBOT, IdleRule};
pub(super) use set_down::SetDowns;
pub(super) use tidy::Tidying;

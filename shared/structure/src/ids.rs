//! The number of a place. Robots and jobs have the scheduler's ids: a [`RobotId`] is also an index into
//! [`World::robots`](crate::World::robots).

pub use lamma_schedule::{JobId, RobotId};

lamma_schedule::id! {
    /// An index into [`Map::places`](crate::Map::places).
    Place
}

//! What the dispatcher asks of its caller.

use crate::ids::{JobId, RobotId};
use crate::job::Visit;
use crate::roadmap::Link;

/// How many steps a robot has been given, and how many of them have ended.
#[derive(Clone, Copy, Debug, Default)]
pub struct Progress {
    /// Those that have ended.
    pub done: usize,
    /// All.
    pub committed: usize,
}

impl Progress {
    pub(crate) fn pending(self) -> usize {
        self.committed.saturating_sub(self.done)
    }
}

/// Why a robot moves.
#[derive(Clone, Copy, Debug)]
pub struct Cause {
    /// For the sake of this job.
    pub job: JobId,
    /// The job is another robot's.
    pub is_making_way: bool,
}

/// The world as it will be after all committed steps.
pub trait Floor {
    /// How far a robot is.
    fn progress(&self, robot: RobotId) -> Progress;

    /// Whether a robot can be given steps at this moment.
    fn takes_steps(&self, robot: RobotId) -> bool;

    /// The graph of the moves that a robot may make with its present load, if that is not its whole graph.
    fn restricted_graph(&self, robot: RobotId) -> Option<usize>;

    /// The energy that a robot has left for moves; infinite without a battery.
    fn charge(&self, robot: RobotId) -> f64;

    /// Commits a move, unless it is impossible.
    fn drive(&mut self, robot: RobotId, link: &Link, cause: Cause) -> bool;

    /// Commits the work of a visit at the robot's place, unless it is impossible.
    fn work(&mut self, robot: RobotId, visit: &Visit) -> bool;

    /// Whether the robot could do the work of these visits in this order, if it were at their places.
    fn can_do(&mut self, robot: RobotId, visits: &[Visit]) -> bool;
}

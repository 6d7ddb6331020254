//! What the dispatcher asks of its caller. The caller is the *floor*: it knows the real actions and rules, and commits or refuses
//! each step that the dispatcher proposes.

use std::collections::BTreeSet;

use crate::ids::{JobId, Place, Pose, RobotId};
use crate::job::Visit;
use crate::roadmap::{Link, Time, Zone};

/// How far a robot has come when its other steps are taken back.
#[derive(Clone, Copy, Debug)]
pub struct Reached {
    /// Where it is after the steps that have begun.
    pub place: Option<Place>,
    /// How many of the floor's steps have begun at least. Its place may show that more have.
    pub steps: usize,
}

/// How many steps a robot has been given, and how many of them have ended.
#[derive(Clone, Copy, Debug, Default)]
pub struct Progress {
    /// The steps that have ended.
    pub done: usize,
    /// All steps that it has been given, ended or not.
    pub committed: usize,
}

impl Progress {
    pub(crate) fn pending(self) -> usize {
        self.committed.saturating_sub(self.done)
    }
}

/// What a recharge can do for a robot, in the units of [`Floor::charge`].
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The greatest charge at which it starts.
    pub start: f64,
    /// The most that the battery has turned out to take.
    pub ceiling: f64,
    /// What stands in for a full battery where recharging has no limit.
    pub usual: f64,
}

impl Default for Limits {
    fn default() -> Self {
        Limits { start: f64::INFINITY, ceiling: f64::INFINITY, usual: 0.0 }
    }
}

/// Why a robot moves.
#[derive(Clone, Copy, Debug)]
pub struct Cause {
    /// For the sake of this job.
    pub job: Option<JobId>,
    /// The job is another robot's.
    pub is_making_way: bool,
}

/// Why a step is not committed.
#[derive(Clone, Debug)]
pub enum Refusal {
    /// The step can be committed once other steps have ended.
    NotYet,
    /// A rule lets only so many robots be in these places.
    Crowded(Zone),
    /// A rule keeps the robot out of these places, as it is now.
    Forbidden(BTreeSet<Place>),
    /// For any other reason.
    Impossible,
}

/// The world as it will be after all committed steps.
pub trait Floor {
    /// How far a robot is.
    fn progress(&self, robot: RobotId) -> Progress;

    /// Whether a robot can be given steps at this moment.
    fn takes_steps(&self, robot: RobotId) -> bool;

    /// Whether a step has been refused with [`Refusal::NotYet`]. The step that it waits for may be unknown to the dispatcher.
    fn has_early_work(&self) -> bool {
        false
    }

    /// For how long a robot is still at steps that the dispatcher does not know of.
    fn busy_for(&self, robot: RobotId) -> Time;

    /// The graph of the moves that a robot may make with its present load, if that is not its whole graph.
    fn restricted_graph(&self, robot: RobotId) -> Option<usize>;

    /// A robot's pose at its place.
    fn pose(&self, _robot: RobotId) -> Pose {
        lamma_roadmap::ANY_POSE
    }

    /// The energy that a robot has left for moves; infinite without a battery.
    fn charge(&self, robot: RobotId) -> f64;

    /// The same with a full battery, if that is not what the roadmap says.
    fn range(&self, _robot: RobotId) -> Option<f64> {
        None
    }

    /// What a recharge can do for a robot.
    fn limits(&self, _robot: RobotId) -> Limits {
        Limits::default()
    }

    /// Whether a robot may recharge with the load that it has.
    fn may_recharge(&self, _robot: RobotId) -> bool {
        true
    }

    /// Commits a recharge at the robot's place. One that has no limit goes on until the robot has the `wanted` charge.
    fn recharge(&mut self, robot: RobotId, visit: &Visit, _wanted: f64) -> Result<Time, Refusal> {
        self.work(robot, visit)
    }

    /// Commits a move with the turn before it, and says how long its steps take.
    fn drive(&mut self, robot: RobotId, link: &Link, cause: Cause) -> Result<Time, Refusal>;

    /// Commits the work of a visit at the robot's place, and says how long it takes.
    fn work(&mut self, robot: RobotId, visit: &Visit) -> Result<Time, Refusal>;

    /// Whether the robot could do the work of these visits in this order, if it were at their places.
    fn can_do(&mut self, robot: RobotId, visits: &[Visit]) -> bool;
}

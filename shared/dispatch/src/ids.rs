//! The numbers that name places, robots and jobs.

pub use lamma_roadmap::{Place, Pose};

/// A robot's position in the team.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RobotId(pub usize);

/// Names a job. Older jobs have smaller numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct JobId(pub u64);

impl JobId {
    /// Stands for the job in a visit that serves none: the recharge of a robot without work.
    pub const NONE: JobId = JobId(u64::MAX);
}

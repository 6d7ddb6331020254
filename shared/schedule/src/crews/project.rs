//! The input and output of the scheduler of crews: tasks with precedences and needs, the robots for them, and each
//! task's crew. A *site* is a numbered location, and a *network* is the travel times of one kind of robot.

use crate::ids::{ANYWHERE, JobId, RobotId, Site};
use crate::problem::Time;

/// What is to be scheduled, for the least makespan.
#[derive(Clone, Debug, Default)]
pub struct Project {
    /// By [`RobotId`].
    pub robots: Vec<Robot>,
    /// By [`JobId`].
    pub tasks: Vec<Task>,
    /// By network, target and origin: the time of the way. The way to [`ANYWHERE`] takes none.
    pub travel: Vec<Vec<Vec<Time>>>,
}

/// A robot, which is free from time 0.
#[derive(Clone, Copy, Debug, Default)]
pub struct Robot {
    /// An index into [`Project::travel`].
    pub network: usize,
    /// Where it is.
    pub start: Site,
    /// Where it must be in the end.
    pub end: Site,
}

/// Work for which all robots of a crew are busy from its start to its end.
#[derive(Clone, Debug, Default)]
pub struct Task {
    /// Where the crew must be.
    pub site: Site,
    /// How long it takes.
    pub duration: Time,
    /// The tasks that end before it starts.
    pub after: Vec<JobId>,
    /// The robots that the task needs. Each robot of its crew counts for one need only.
    pub needs: Vec<Need>,
}

/// A demand for a number of robots from a given set.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Need {
    /// How many robots are needed.
    pub count: usize,
    /// The robots that qualify.
    pub robots: Vec<RobotId>,
}

/// A task with its crew.
#[derive(Clone, Debug, PartialEq)]
pub struct Assignment {
    /// The task.
    pub task: JobId,
    /// Each robot with the number of the need that it fills.
    pub crew: Vec<(RobotId, usize)>,
}

impl Project {
    pub(super) fn way(&self, robot: RobotId, from: Site, to: Site) -> Time {
        if to == ANYWHERE { 0 } else { self.travel[self.robots[robot].network][to][from] }
    }
}

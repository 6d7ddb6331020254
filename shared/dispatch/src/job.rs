//! Jobs, and the visits that robots make for them.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::ids::{JobId, Place, RobotId};
use crate::roadmap::Time;

/// Work at one place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stop {
    /// `None` if it can be done anywhere.
    pub place: Option<Place>,
    /// How long the work takes.
    pub duration: Time,
    /// What it uses of the battery.
    pub energy: f64,
}

/// How soon a job is wanted.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Urgency {
    /// A job takes a robot from one of lower priority, even if a load has to be set down.
    pub priority: i64,
    /// It gets the first choice of robots among the jobs of its priority.
    pub is_pressed: bool,
    /// The time until it is due.
    pub time_left: Option<Time>,
}

/// Work for one robot.
#[derive(Clone, Debug, Default)]
pub struct Job {
    /// The alternative sequences of stops that do it.
    pub recipes: Vec<Vec<Stop>>,
    /// The robots that may do it, if not all. Jobs share a large set.
    pub robots: Option<Arc<BTreeSet<RobotId>>>,
    /// How soon it is wanted.
    pub urgency: Urgency,
}

/// How far a robot is with a job.
#[derive(Clone, Copy, Debug)]
pub struct Begun {
    /// The robot.
    pub robot: RobotId,
    /// Of the job's recipes.
    pub recipe: usize,
    /// How many stops of that it has made.
    pub stops: usize,
}

/// What a robot does at a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// A stop of the job.
    Stop {
        /// Of the job's recipes.
        recipe: usize,
        /// Of that recipe's stops.
        index: usize,
    },
    /// It sets the job's load down, so that the job can be taken up from there later.
    SetDown,
    /// It fills its battery, to go on with the job.
    Recharge,
}

/// An item of a robot's agenda.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Visit {
    /// The job that it serves.
    pub job: JobId,
    /// What is done.
    pub purpose: Purpose,
    /// Where, and for how long.
    pub stop: Stop,
}

/// What keeps a robot from the next place of a job.
#[derive(Clone, Debug, PartialEq)]
pub struct Obstruction {
    /// The robot, and where it has to go.
    pub robot: RobotId,
    /// See [`Obstruction::robot`].
    pub target: Place,
    /// The other robots on its shortest way, each with its place.
    pub blockers: Vec<(RobotId, Place)>,
}

/// Jobs of a higher tier are assigned first, and their robots have the right of way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Tier {
    pub priority: i64,
    pub is_pressed: bool,
}

/// A job with what has been decided about it.
#[derive(Debug)]
pub(crate) struct Entry {
    pub job: Job,
    pub robot: Option<RobotId>,
    /// Its first stop is committed, so it stays with its robot.
    pub has_begun: bool,
    /// It has had little time to spare.
    pub is_at_risk: bool,
    /// Every robot that may do it has turned out to be unable to.
    pub is_refused: bool,
    /// The robots that may have it among the jobs that they are unable to do.
    pub refused_by: BTreeSet<RobotId>,
    /// How often a step for it was refused or no route was found, since its last work.
    pub setbacks: usize,
    /// The moves that have been made for it, and how many of them before it last went to another robot.
    pub moves: usize,
    pub wasted_moves: usize,
    /// Why no route was found when one was last looked for.
    pub obstruction: Option<Obstruction>,
}

/// What a visit's work has changed of its job, in case it is taken back.
#[derive(Debug, Default)]
pub(crate) struct BeforeWork {
    pub has_begun: bool,
    /// The job, if the work was its last.
    pub finished: Option<Box<Entry>>,
}

impl Entry {
    pub(crate) fn tier(&self) -> Tier {
        let Urgency { priority, is_pressed, .. } = self.job.urgency;
        Tier { priority, is_pressed: is_pressed || self.is_at_risk }
    }

    pub(crate) fn allows(&self, robot: RobotId) -> bool {
        self.job.robots.as_ref().is_none_or(|robots| robots.contains(&robot))
    }

    pub(crate) fn visits(&self, job: JobId, recipe: usize) -> Vec<Visit> {
        let stops = self.job.recipes[recipe].iter().enumerate();
        stops.map(|(index, &stop)| Visit { job, purpose: Purpose::Stop { recipe, index }, stop }).collect()
    }
}

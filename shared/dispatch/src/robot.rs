//! A robot's place and agenda.

use std::collections::BTreeSet;

use crate::guidance::Guide;
use crate::ids::{JobId, Place};
use crate::job::{Purpose, Visit};
use crate::roadmap::{Area, Time};

/// What a robot may be asked to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Duty {
    /// Anything.
    Working,
    /// It finishes the jobs that it has, and makes way.
    Leaving,
    /// Its step hangs. It takes no further one, and gets a job only while no other robot is at hand.
    Stuck,
    /// Nothing.
    #[default]
    Out,
}

impl Duty {
    pub(crate) fn takes_jobs(self) -> bool {
        matches!(self, Duty::Working | Duty::Stuck)
    }

    /// Whether it can be given steps.
    pub fn moves(self) -> bool {
        matches!(self, Duty::Working | Duty::Leaving)
    }
}

/// Where a new job goes in an agenda.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Position {
    Last,
    First,
}

/// A robot has to leave an area.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Escape {
    pub area: Area,
    /// Where it goes if it has no work.
    pub exit: Place,
    /// The job that needs the area.
    pub job: JobId,
    /// It goes to the exit even if it has work.
    pub is_retreat: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Robot {
    /// After its committed steps; `None` if it is not on the map.
    pub place: Option<Place>,
    /// All its moves, for estimates.
    pub graph: usize,
    /// The graph of those that it may make now.
    pub open_graph: usize,
    pub duty: Duty,
    /// The multiple of the usual times that it takes.
    pub pace: f64,
    pub agenda: Vec<Visit>,
    pub guide: Option<Guide>,
    /// The dispatcher's count of steps when it last did some work, or had none. Who has waited longest goes first.
    pub since: u64,
    /// The least distance to its next visit so far, and the count of steps when it got there.
    pub closest: Option<(Time, u64)>,
    /// The jobs, by recipe and position, that it has turned out to be unable to do as it is now.
    pub unable: BTreeSet<(JobId, usize, Position)>,
    /// How often it has had no room for a further job since its last work.
    pub refusals: usize,
    /// What it has left after its committed steps, as of the last assignment.
    pub charge: f64,
    pub escape: Option<Escape>,
    /// The entrance of a pocket that has room kept for it on its way to its target.
    pub permit: Option<Place>,
    /// Where it has recharged, until it moves.
    pub recharged_at: Option<Place>,
}

impl Robot {
    pub fn has_job(&self, job: JobId) -> bool {
        self.agenda.iter().any(|visit| visit.job == job)
    }

    /// The job for which it is under way.
    pub fn cause(&self) -> Option<JobId> {
        self.agenda.first().map(|visit| visit.job).or(self.escape.map(|escape| escape.job))
    }

    /// Where it has to go next.
    pub fn target(&self) -> Option<Place> {
        let visit = self.agenda.first().filter(|_| !self.escape.is_some_and(|escape| escape.is_retreat));
        visit.map_or(self.escape.map(|escape| escape.exit), |visit| visit.stop.place)
    }

    /// Takes a job off its agenda. Nothing is set down for a job that is gone.
    pub fn drop_job(&mut self, job: JobId) {
        if self.has_job(job) {
            self.agenda.retain(|visit| visit.job != job && visit.purpose != Purpose::SetDown);
        }
    }
}

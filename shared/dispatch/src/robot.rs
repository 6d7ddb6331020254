//! What the dispatcher knows of one robot.
//!
//! Its *agenda* is the work that it will do, as *visits* to places. Its *route* is the steps planned for the first visits, which
//! may still change. A robot *makes way* when it is moved aside for another.

use std::collections::{BTreeMap, BTreeSet};

use crate::floor::Limits;
use crate::ids::{JobId, Place, Pose};
use crate::job::{Purpose, Stop, Visit};
use crate::roadmap::{Link, Time};
use crate::route::Route;

/// What a robot may be asked to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Duty {
    /// Anything.
    Working,
    /// It finishes the jobs that it has, and makes way.
    Leaving,
    /// Its step hangs, or it waits for another robot. It takes no step, and gets a job only while no other robot is at hand.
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

#[derive(Debug, Default)]
pub(crate) struct Robot {
    /// After its committed steps; `None` if it is not on the map.
    pub place: Option<Place>,
    pub pose: Pose,
    /// The number of the graph of all its moves, for estimates.
    pub graph: usize,
    /// The number of the graph of the moves that it may make with its present load.
    pub open_graph: usize,
    pub duty: Duty,
    /// The multiple of the usual times that it takes.
    pub pace: f64,
    pub agenda: Vec<Visit>,
    /// The first visits of the agenda, for which it needs a route.
    pub goals: Vec<Visit>,
    /// Its steps that are not committed.
    pub route: Route,
    /// When its committed steps end.
    pub ready: Time,
    /// When it last did some work, or had none. The longer ago, the more a delay counts.
    pub since: Time,
    /// When its route is next looked at.
    pub review_at: Time,
    /// Since when it has had goals and no route to any.
    pub waits_since: Option<Time>,
    /// Its next work has been refused, so it does not try again before its review.
    pub is_refused: bool,
    /// The job for which it last had to make way.
    pub makes_way_for: Option<JobId>,
    /// It has moved since its last work, so it has no reason to stay just where it is.
    pub has_moved: bool,
    /// The places that it has been refused, each from one origin or from any.
    pub barred: BTreeSet<(Place, Option<Place>)>,
    /// The jobs, by recipe and position, that it has turned out to be unable to do as it is now.
    pub unable: BTreeSet<(JobId, usize, Position)>,
    /// How often it has had no room for a further job since its last work.
    pub refusals: usize,
    /// The energy that it has left after its committed steps.
    pub charge: f64,
    /// Its charge with a full battery, if that is not the one of its graph.
    pub range: Option<f64>,
    pub limits: Limits,
    /// The charger that it has chosen, until it has recharged there or needs no charge any more.
    pub charger: Option<Place>,
    /// Its moves keep the fallback allowance.
    pub keeps_fallback: bool,
    /// It has had to make way with that allowance, and has not recharged since.
    pub waives_fallback: bool,
    /// It has too little energy to make way for another robot.
    pub must_recharge: bool,
    /// The level that each charger has given it since its last job ended. That may be less than a full battery.
    pub recharged_to: BTreeMap<Option<Place>, f64>,
}

impl Robot {
    pub(crate) fn has_job(&self, job: JobId) -> bool {
        self.agenda.iter().any(|visit| visit.job == job)
    }

    /// Where it has to go next.
    pub(crate) fn target(&self) -> Option<Place> {
        self.agenda.first()?.stop.place
    }

    /// Whether its next visit is a recharge.
    pub(crate) fn is_recharging(&self) -> bool {
        self.agenda.first().is_some_and(|visit| visit.purpose == Purpose::Recharge)
    }

    /// The recharge that its route leads to first.
    pub(crate) fn charger_ahead(&self) -> Option<Stop> {
        self.route.visits().next().filter(|visit| visit.purpose == Purpose::Recharge).map(|visit| visit.stop)
    }

    pub(crate) fn lacks_route(&self) -> bool {
        !self.goals.is_empty() && self.route.visits().next().is_none()
    }

    /// Where its route ends.
    pub(crate) fn last_place(&self) -> Option<Place> {
        self.route.moves().next_back().map(|link| link.to).or(self.place)
    }

    pub(crate) fn may_take(&self, link: &Link) -> bool {
        self.barred.is_empty()
            || !self.barred.contains(&(link.to, None)) && !self.barred.contains(&(link.to, Some(link.from)))
    }

    /// Takes a job off its agenda. Nothing is set down for a job that is gone.
    pub(crate) fn drop_job(&mut self, job: JobId) {
        if self.has_job(job) {
            self.agenda.retain(|visit| visit.job != job && visit.purpose != Purpose::SetDown);
        }
    }
}

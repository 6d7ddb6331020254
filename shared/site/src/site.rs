//! A checked site. Its parts refer to each other by index.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::names::Label;

/// The verb of a job that moves its object.
pub(crate) const CARRY: &str = "carry";
/// In seconds. A step must take time, so this stands for a duration of 0.
pub(crate) const SHORTEST_STEP: f64 = 0.001;
/// The actions that lamma adds by itself.
pub(crate) const BUILT_IN: [&str; 7] =
    ["drive", "fly", "recharge", "change-tool", "pick-up", "put-down", "drop-load"];

#[derive(Default)]
pub(crate) struct Site {
    pub places: Vec<Place>,
    /// The ends of each two-way lane.
    pub lanes: Vec<(usize, usize)>,
    /// Each open direction of the lanes in the table of distances, sorted by their ends.
    pub distances: Vec<Lane>,
    pub chargers: Vec<usize>,
    pub kinds: Vec<Kind>,
    pub robots: Vec<Robot>,
    pub tools: Vec<Tool>,
    pub verbs: Vec<Verb>,
    pub objects: Vec<Object>,
    pub jobs: Vec<Job>,
    /// Sentences about what is declared to no effect.
    pub notes: Vec<String>,
    /// The user's rules that a drafted site does not express.
    pub left_out: Vec<String>,
    /// What has been added to each deadline for the gaps between steps.
    pub gap_allowance: f64,
}

pub(crate) struct Place {
    pub label: Label,
    pub position: Option<Position>,
}

#[derive(Clone, Copy)]
pub(crate) enum Position {
    Metres([f64; 2]),
    Degrees { lat: f64, lon: f64 },
}

/// One direction of a connection between two places.
#[derive(Clone, Copy)]
pub(crate) struct Lane {
    pub from: usize,
    pub to: usize,
    /// In metres.
    pub length: f64,
}

/// The robots that `by` names.
pub(crate) type Crowd = Rc<BTreeSet<usize>>;

/// The duration of some work, in seconds.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Takes {
    /// For the kinds that have none of their own.
    pub otherwise: Option<f64>,
    pub by_kind: BTreeMap<usize, f64>,
}

pub(crate) struct Kind {
    pub label: Label,
    pub speed: f64,
    pub flies: bool,
    pub skills: Vec<String>,
    pub payload: f64,
    pub battery: Option<Battery>,
}

#[derive(Clone, Copy)]
pub(crate) struct Battery {
    /// In metres.
    pub range: f64,
    /// In seconds.
    pub recharge: f64,
}

pub(crate) struct Robot {
    pub label: Label,
    pub kind: usize,
    pub at: usize,
    pub end: Option<usize>,
    /// The times between which it works.
    pub shift: Option<[f64; 2]>,
}

pub(crate) struct Tool {
    pub label: Label,
    pub rack: usize,
    pub takes: f64,
}

/// A kind of work.
#[derive(Clone)]
pub(crate) struct Verb {
    pub label: Label,
    /// The predicate that says that the work has been done.
    pub done: String,
    pub takes: Takes,
    pub by: Option<Crowd>,
    /// The verbs that come first on the same object.
    pub after: Vec<usize>,
    /// For its jobs that state no `wait` of their own.
    pub wait: Option<f64>,
    /// The skill of each robot that takes part.
    pub crew: Vec<String>,
    /// Whether one robot may stand for several entries of `crew`, as with `needs`.
    pub shares_robots: bool,
    pub tool: Option<usize>,
    pub stations: Vec<usize>,
    /// Other words for it.
    pub also: Vec<String>,
}

/// What a job works on or carries.
pub(crate) struct Object {
    pub label: Label,
    pub location: Location,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Location {
    At(usize),
    /// The work takes place at any station of its verb.
    Station,
    Carried {
        from: usize,
        to: usize,
        weight: f64,
    },
}

#[derive(Clone)]
pub(crate) struct Job {
    pub label: Label,
    pub verb: usize,
    pub object: usize,
    pub takes: Takes,
    pub by: Option<Crowd>,
    /// The jobs that its own `after` names. Those that its verb implies are not listed.
    pub after: Vec<usize>,
    /// The least time from the end of its predecessors to its start.
    pub wait: Option<f64>,
    pub earliest: Option<f64>,
    pub deadline: Option<f64>,
    /// A soft deadline.
    pub due: Option<f64>,
    pub priority: i32,
    /// What makes it optional.
    pub reward: Option<f64>,
    /// The job whose end discovers it.
    pub found_by: Option<usize>,
    /// Whether only `after` in `[work]` asks for it.
    pub is_implied: bool,
}

impl Takes {
    pub fn always(seconds: f64) -> Takes {
        Takes { otherwise: Some(seconds), by_kind: BTreeMap::new() }
    }

    pub fn of(&self, kind: usize) -> Option<f64> {
        self.by_kind.get(&kind).copied().or(self.otherwise)
    }

    pub fn all(&self) -> impl Iterator<Item = f64> {
        self.by_kind.values().copied().chain(self.otherwise)
    }

    pub(crate) fn is_given(&self) -> bool {
        self.all().next().is_some()
    }

    pub(crate) fn shortest(&self) -> f64 {
        self.all().fold(f64::INFINITY, f64::min)
    }

    pub(crate) fn longest(&self) -> f64 {
        self.all().fold(0.0, f64::max)
    }

    /// A kind without a duration never does the work, but planners want a value for it.
    pub(crate) fn or_longest(&self, kind: usize) -> f64 {
        self.of(kind).unwrap_or_else(|| self.longest())
    }
}

impl Job {
    /// Whether it has a duration of 0, so that it fits into any window.
    pub(crate) fn is_instant(&self) -> bool {
        self.takes.shortest() <= SHORTEST_STEP
    }
}

impl Verb {
    pub(crate) fn is_carry(&self) -> bool {
        self.label.key == CARRY
    }
}

impl Site {
    pub(crate) fn place_name(&self, place: usize) -> &str {
        &self.places[place].label.name
    }

    pub(crate) fn object_name(&self, object: usize) -> &str {
        &self.objects[object].label.name
    }

    /// Whether the table of distances has a lane in this direction.
    pub(crate) fn leads(&self, from: usize, to: usize) -> bool {
        self.distances.binary_search_by_key(&(from, to), |lane| (lane.from, lane.to)).is_ok()
    }

    /// The same for either direction.
    pub(crate) fn has_distance(&self, a: usize, b: usize) -> bool {
        self.leads(a, b) || self.leads(b, a)
    }

    /// Each robot with its kind.
    pub fn team(&self) -> impl Iterator<Item = (&Robot, &Kind)> {
        self.robots.iter().map(|robot| (robot, &self.kinds[robot.kind]))
    }

    /// The places at which a job's steps can be.
    pub(crate) fn places_of(&self, job: &Job) -> Vec<usize> {
        match self.objects[job.object].location {
            Location::At(place) => vec![place],
            Location::Station => self.verbs[job.verb].stations.clone(),
            Location::Carried { from, to, .. } => vec![from, to],
        }
    }

    /// The places of robots, jobs, racks and chargers.
    pub(crate) fn used_places(&self) -> BTreeSet<usize> {
        let mut used = BTreeSet::from_iter(self.jobs.iter().flat_map(|job| self.places_of(job)));
        used.extend(self.robots.iter().flat_map(|robot| robot.end.into_iter().chain([robot.at])));
        used.extend(self.tools.iter().map(|tool| tool.rack).chain(self.chargers.iter().copied()));
        used
    }

    /// How many steps of work a job has.
    pub(crate) fn steps_of(&self, job: &Job) -> u32 {
        if matches!(self.objects[job.object].location, Location::Carried { .. }) { 2 } else { 1 }
    }

    /// For each job, those that must be done first.
    pub(crate) fn predecessors(&self) -> Vec<Vec<usize>> {
        let index = BTreeMap::from_iter(
            self.jobs.iter().zip(0..).map(|(job, index)| ((job.verb, job.object), index)),
        );
        let mut before = Vec::new();
        for job in &self.jobs {
            let implied = self.verbs[job.verb].after.iter().map(|&verb| index[&(verb, job.object)]);
            before.push(implied.chain(job.after.iter().copied()).collect());
        }
        before
    }

    /// The jobs of each verb.
    pub(crate) fn jobs_by_verb(&self) -> Vec<Vec<&Job>> {
        let mut jobs = vec![Vec::new(); self.verbs.len()];
        for job in &self.jobs {
            jobs[job.verb].push(job);
        }
        jobs
    }
}

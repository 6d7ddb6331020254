//! A checked site. Its parts refer to each other by index.

use std::collections::BTreeMap;

use crate::names::Label;

/// The verb of a job that moves its object.
pub(crate) const CARRY: &str = "carry";

#[derive(Default)]
pub(crate) struct Site {
    pub places: Vec<Place>,
    /// The ends of each two-way lane.
    pub lanes: Vec<(usize, usize)>,
    pub chargers: Vec<usize>,
    pub kinds: Vec<Kind>,
    pub robots: Vec<Robot>,
    pub tools: Vec<Tool>,
    pub verbs: Vec<Verb>,
    pub objects: Vec<Object>,
    pub jobs: Vec<Job>,
}

pub(crate) struct Place {
    pub label: Label,
    pub position: [f64; 2],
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
}

pub(crate) struct Tool {
    pub label: Label,
    pub rack: usize,
    pub takes: f64,
}

/// A kind of work.
pub(crate) struct Verb {
    pub label: Label,
    /// The predicate that says that the work has been done.
    pub done: String,
    pub takes: Option<f64>,
    /// The verbs that come first on the same object.
    pub after: Vec<usize>,
    /// The skill of each robot that takes part.
    pub crew: Vec<String>,
    pub tool: Option<usize>,
    pub stations: Vec<usize>,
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

pub(crate) struct Job {
    pub label: Label,
    pub verb: usize,
    pub object: usize,
    pub takes: f64,
    /// The jobs that its own `after` names. Those that its verb implies are not listed.
    pub after: Vec<usize>,
    pub earliest: Option<f64>,
    pub deadline: Option<f64>,
    /// What makes it optional.
    pub reward: Option<f64>,
    /// Whether only `after` in `[work]` asks for it.
    pub is_implied: bool,
}

impl Verb {
    pub(crate) fn is_carry(&self) -> bool {
        self.label.name == CARRY
    }
}

impl Site {
    pub(crate) fn place_name(&self, place: usize) -> &str {
        &self.places[place].label.name
    }

    pub(crate) fn object_name(&self, object: usize) -> &str {
        &self.objects[object].label.name
    }

    /// Each robot with its kind.
    pub fn team(&self) -> impl Iterator<Item = (&Robot, &Kind)> {
        self.robots.iter().map(|robot| (robot, &self.kinds[robot.kind]))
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

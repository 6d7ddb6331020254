//! The steps that were planned and executed, and what each waited for.

use std::collections::{BTreeMap, HashMap};

use lamma_protocol::record::{Applied, Change, Plan, PlannedStep};

use super::names::Names;

/// Steps of a temporal plan that follow each other at once are still this far apart, at most.
pub(crate) const SIMULTANEOUS: f64 = 0.01;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Working,
    /// It moved its robot to another place.
    Driving,
    Aborted,
    /// It has begun and not ended.
    Open,
}

/// A robot's step within its epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct StepId {
    pub epoch: u64,
    pub robot: usize,
    pub number: u32,
}

pub(crate) struct Step {
    pub id: StepId,
    pub kind: Kind,
    /// With the net change of its start and its end.
    pub applied: Applied,
    /// Microseconds from the start of the run to its last event.
    pub t: u64,
    /// Where the robot is when it begins, and when it ends.
    pub origin: Option<usize>,
    pub place: Option<usize>,
}

impl Step {
    pub(crate) fn duration(&self) -> f64 {
        self.applied.end - self.applied.start
    }
}

/// Why a step began no earlier.
#[derive(Clone, Copy, Default)]
pub(crate) struct Delay {
    /// The step that ended last among those it had to follow.
    pub cause: Option<usize>,
    /// How long its robot stood still for it.
    pub waited: f64,
}

#[derive(Default)]
pub(crate) struct Steps {
    /// In the order in which they began.
    pub all: Vec<Step>,
    index: HashMap<StepId, usize>,
    pub planned: HashMap<StepId, PlannedStep>,
    /// When each epoch began, and the step that had ended last by then.
    epochs: BTreeMap<u64, (f64, Option<usize>)>,
    last_to_end: Option<usize>,
}

impl Steps {
    /// The latest end of a step.
    pub fn now(&self) -> f64 {
        self.last_to_end.map_or(0.0, |index| self.all[index].applied.end)
    }

    pub(crate) fn open_epoch(&mut self, epoch: u64) {
        let start = (self.now(), self.last_to_end);
        self.epochs.entry(epoch).or_insert(start);
    }

    /// A team without work begins the newest epoch only when a goal arrives.
    pub(crate) fn postpone_epoch(&mut self, time: f64) {
        if let Some((start, _)) = self.epochs.values_mut().next_back() {
            *start = start.max(time);
        }
    }

    pub(crate) fn epoch_start(&self, epoch: u64) -> f64 {
        self.epochs.get(&epoch).map_or(0.0, |(start, _)| *start)
    }

    pub fn find(&self, id: StepId) -> Option<&Step> {
        self.index.get(&id).map(|index| &self.all[*index])
    }

    pub(crate) fn add_plan(&mut self, plan: Plan, robots: &mut Names) {
        for step in plan.steps {
            let id = StepId { epoch: plan.epoch, robot: robots.insert(&step.robot), number: step.step };
            self.planned.insert(id, step);
        }
    }

    /// Records the begin or the end of a step, and gives its index.
    pub(crate) fn record(&mut self, robot: usize, t: u64, kind: Kind, mut applied: Applied) -> usize {
        let id = StepId { epoch: applied.epoch, robot, number: applied.step };
        let begun = self.index.get(&id).copied().filter(|index| self.all[*index].kind == Kind::Open);
        let index = begun.unwrap_or(self.all.len());
        if let Some(begun) = begun {
            applied.change = net(&self.all[begun].applied.change, &applied.change);
        }
        let ends_last = kind != Kind::Open && applied.end >= self.now();
        let step = Step { id, kind, applied, t, origin: None, place: None };
        match begun {
            Some(begun) => self.all[begun] = step,
            None => self.all.push(step),
        }
        self.index.insert(id, index);
        if ends_last {
            self.last_to_end = Some(index);
        }
        index
    }

    /// One for each step.
    pub(crate) fn delays(&self, robots: &Names) -> Vec<Delay> {
        let mut previous: Vec<Option<usize>> = vec![None; robots.all().len()];
        let end = |index: usize| self.all[index].applied.end;
        let mut delays = Vec::with_capacity(self.all.len());
        for (index, Step { id, applied, .. }) in self.all.iter().enumerate() {
            let own = previous[id.robot].replace(index);
            let (epoch_start, before_epoch) = self.epochs.get(&id.epoch).copied().unwrap_or_default();
            let gates =
                self.planned.get(id).into_iter().flat_map(|planned| &planned.after).filter_map(|gate| {
                    let robot = robots.find(&gate.robot)?;
                    self.index.get(&StepId { epoch: id.epoch, robot, number: gate.step }).copied()
                });
            let earlier = |other: &usize| *other < index && end(*other) <= applied.start + SIMULTANEOUS;
            // Of steps that end together the robot's own counts, which comes last.
            let cause = before_epoch.into_iter().chain(gates).chain(own).filter(earlier);
            let cause = cause.max_by(|a, b| end(*a).total_cmp(&end(*b)));
            let waited = applied.start - own.map_or(0.0, end).max(epoch_start);
            delays.push(Delay { cause, waited: if waited > SIMULTANEOUS { waited } else { 0.0 } });
        }
        delays
    }
}

fn net(first: &Change, second: &Change) -> Change {
    let both = |kept: fn(&Change) -> &Vec<String>, undone: fn(&Change) -> &Vec<String>| {
        let early = kept(first).iter().filter(|fact| !undone(second).contains(fact));
        let late = kept(second).iter().filter(|fact| !undone(first).contains(fact));
        early.chain(late).cloned().collect()
    };
    Change { added: both(|c| &c.added, |c| &c.deleted), deleted: both(|c| &c.deleted, |c| &c.added) }
}

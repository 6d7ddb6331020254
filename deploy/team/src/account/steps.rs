//! The steps that were planned and executed, and what each waited for.

use std::collections::{BTreeMap, HashMap};

use lamma_protocol::record::{Applied, Change, Plan, PlannedStep};

use super::names::Names;

/// Steps of a temporal plan that follow each other at once are still this far apart, at most.
pub const SIMULTANEOUS: f64 = 0.01;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Working,
    /// It moved its robot to another place.
    Driving,
    Aborted,
    /// It has begun and not ended.
    Open,
}

/// A robot's step within its epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct StepId {
    pub epoch: u64,
    pub robot: usize,
    pub number: u32,
}

pub struct Step {
    pub id: StepId,
    pub kind: Kind,
    /// With the net change of its start and its end.
    pub applied: Applied,
    /// Microseconds from the start of the run to its last event.
    pub t: u64,
    /// The other robots that it occupies.
    pub partners: Vec<usize>,
    /// The other robots that it has taken to another place.
    pub passengers: Vec<usize>,
    /// Its end if nothing suspends it.
    due: f64,
}

impl Step {
    pub fn duration(&self) -> f64 {
        self.applied.end - self.applied.start
    }

    /// Without the time for which an outage has suspended it.
    pub fn active_time(&self) -> f64 {
        self.due.min(self.applied.end) - self.applied.start
    }

    /// How long it takes if nothing suspends or aborts it.
    pub fn full_duration(&self) -> f64 {
        self.due - self.applied.start
    }

    /// Its own robot and its partners.
    pub fn crew(&self) -> impl Iterator<Item = usize> {
        std::iter::once(self.id.robot).chain(self.partners.iter().copied())
    }

    pub fn is_done(&self) -> bool {
        matches!(self.kind, Kind::Working | Kind::Driving)
    }
}

/// Why a step began no earlier.
#[derive(Clone, Copy, Default)]
pub struct Delay {
    /// The step that ended last among those it had to follow.
    pub cause: Option<usize>,
    /// How long its robot stood still for it.
    pub waited: f64,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Epoch {
    pub start: f64,
    /// Whether the log gives the start. Otherwise it is the latest time before the epoch.
    is_stated: bool,
    /// The step that had ended last by then.
    before: Option<usize>,
}

#[derive(Default)]
pub struct Steps {
    /// In the order in which they began.
    pub all: Vec<Step>,
    index: HashMap<StepId, usize>,
    pub planned: HashMap<StepId, PlannedStep>,
    pub(super) epochs: BTreeMap<u64, Epoch>,
    last_to_end: Option<usize>,
    now: f64,
}

/// The robots among a step's arguments, other than its own.
pub fn partners(args: &[String], own: usize, robots: &Names) -> Vec<usize> {
    let mut partners = Vec::new();
    for robot in args.iter().filter_map(|arg| robots.find(arg)) {
        if robot != own && !partners.contains(&robot) {
            partners.push(robot);
        }
    }
    partners
}

impl Steps {
    /// The latest logical time at which something has happened.
    pub fn now(&self) -> f64 {
        self.now
    }

    pub(super) fn reach(&mut self, time: f64) {
        self.now = self.now.max(time);
    }

    pub(super) fn open_epoch(&mut self, number: u64, time: Option<f64>) {
        let epoch =
            Epoch { start: time.unwrap_or(self.now), is_stated: time.is_some(), before: self.last_to_end };
        self.epochs.entry(number).or_insert(epoch);
    }

    /// A team without work begins the newest epoch only when a goal arrives.
    pub(super) fn postpone_epoch(&mut self, time: f64) {
        if let Some(epoch) = self.epochs.values_mut().next_back().filter(|epoch| !epoch.is_stated) {
            epoch.start = epoch.start.max(time);
        }
    }

    /// The open epoch.
    pub fn epoch(&self) -> Option<u64> {
        self.epochs.keys().next_back().copied()
    }

    pub fn epoch_start(&self, epoch: u64) -> f64 {
        self.epochs.get(&epoch).map_or(0.0, |epoch| epoch.start)
    }

    /// The start of an epoch, unless the log lacks it.
    pub fn stated_start(&self, epoch: u64) -> Option<f64> {
        self.epochs
            .get(&epoch)
            .filter(|it| it.is_stated || it.before.is_none() && it.start == 0.0)
            .map(|it| it.start)
    }

    pub fn position(&self, id: StepId) -> Option<usize> {
        self.index.get(&id).copied()
    }

    pub fn find(&self, id: StepId) -> Option<&Step> {
        self.position(id).map(|index| &self.all[index])
    }

    /// The other robots' steps that a step has to follow by its plan.
    pub fn gates<'a>(&'a self, id: StepId, robots: &'a Names) -> impl Iterator<Item = StepId> + 'a {
        let gates = self.planned.get(&id).into_iter().flat_map(|planned| &planned.after);
        gates.filter_map(move |gate| {
            Some(StepId { robot: robots.find(&gate.robot)?, number: gate.step, ..id })
        })
    }

    pub(super) fn add_plan(&mut self, plan: Plan, robots: &mut Names) {
        for step in plan.steps {
            let id = StepId { epoch: plan.epoch, robot: robots.insert(&step.robot), number: step.step };
            self.planned.insert(id, step);
        }
    }

    /// Records the begin or the end of a step, and gives its index.
    pub(super) fn record(
        &mut self,
        id: StepId,
        t: u64,
        kind: Kind,
        applied: Applied,
        robots: &Names,
    ) -> usize {
        let ends_last = self.last_to_end.is_none_or(|last| applied.end >= self.all[last].applied.end);
        self.reach(if kind == Kind::Open { applied.start } else { applied.end });
        let begun = self.position(id).filter(|index| self.all[*index].kind == Kind::Open);
        let index = begun.unwrap_or(self.all.len());
        if let Some(step) = self.all.get_mut(index) {
            let change = net(std::mem::take(&mut step.applied.change), applied.change);
            (step.kind, step.t, step.applied) = (kind, t, Applied { change, ..applied });
        } else {
            let (partners, due) = (partners(&applied.args, id.robot, robots), applied.end);
            self.all.push(Step { id, kind, applied, t, partners, passengers: Vec::new(), due });
            self.index.insert(id, index);
        }
        if ends_last && kind != Kind::Open {
            self.last_to_end = Some(index);
        }
        index
    }

    /// One for each step. `is_return` says whether a robot's outage ends at a time.
    pub(super) fn delays(&self, robots: &Names, is_return: impl Fn(f64) -> bool) -> Vec<Delay> {
        let mut previous: Vec<Option<usize>> = vec![None; robots.all().len()];
        let end = |index: usize| self.all[index].applied.end;
        let mut delays = Vec::with_capacity(self.all.len());
        // An epoch that a fault, a return or an arrival has opened has not waited for the step that happened to end last.
        let mut awaited = BTreeMap::new();
        for (&number, epoch) in &self.epochs {
            let is_awaited = |last: &usize| {
                !epoch.is_stated || end(*last) >= epoch.start - SIMULTANEOUS && !is_return(epoch.start)
            };
            awaited.extend(epoch.before.filter(is_awaited).map(|last| (number, last)));
        }
        for (index, step) in self.all.iter().enumerate() {
            let (own, start) = (previous[step.id.robot], step.applied.start);
            let epoch = self.epochs.get(&step.id.epoch).copied().unwrap_or_default();
            let gates = self.gates(step.id, robots).filter_map(|gate| self.position(gate));
            let of_partners = step.partners.iter().filter_map(|&partner| previous[partner]);
            let earlier = |other: &usize| *other < index && end(*other) <= start + SIMULTANEOUS;
            // Of steps that end together the robot's own counts, which comes last.
            let last = awaited.get(&step.id.epoch).copied();
            let cause = last.into_iter().chain(gates).chain(of_partners).chain(own).filter(earlier);
            let cause = cause.max_by(|a, b| end(*a).total_cmp(&end(*b)));
            let waited = start - own.map_or(0.0, end).max(epoch.start);
            delays.push(Delay { cause, waited: if waited > SIMULTANEOUS { waited } else { 0.0 } });
            step.crew().for_each(|robot| previous[robot] = Some(index));
        }
        delays
    }
}

fn net(mut first: Change, mut second: Change) -> Change {
    let cancel = |done: &mut Vec<String>, undone: &mut Vec<String>| {
        done.retain(|fact| undone.iter().position(|it| it == fact).map(|at| undone.remove(at)).is_none());
    };
    cancel(&mut first.added, &mut second.deleted);
    cancel(&mut first.deleted, &mut second.added);
    first.added.append(&mut second.added);
    first.deleted.append(&mut second.deleted);
    first
}

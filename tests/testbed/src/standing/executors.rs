//! The robots' executors. They outlive lamma's processes, and may crash themselves.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::{GroundAct, WorldState};
use lamma_robot::executor::wire::{Assignment, FromExecutor};

use super::invariants::{Invariant, Violation};
use super::truth::Truth;

/// What truly became of an attempt.
#[derive(Clone, Debug, Default)]
pub(super) struct Outcome {
    pub ok: bool,
    pub observations: Vec<String>,
    /// The executor crashed before it could write this to its ledger.
    pub forgotten: bool,
}

impl Outcome {
    pub fn message(self, id: String) -> FromExecutor {
        match self {
            Outcome { forgotten: true, .. } => FromExecutor::Unknown { id, reason: None },
            Outcome { ok, observations, .. } => FromExecutor::End { id, ok, reason: None, observations },
        }
    }
}

pub(super) struct Executors<'a> {
    pub truth: Truth<'a>,
    /// Every attempt for which a `start` has arrived.
    pub starts: BTreeSet<String>,
    pub outcomes: BTreeMap<String, Outcome>,
    /// The steps that were granted ahead and have not begun, by the attempt that they follow.
    pub queued: BTreeMap<String, Assignment>,
}

fn act_of(step: &Assignment) -> GroundAct {
    GroundAct::new(step.action.as_str(), std::iter::once(&step.robot).chain(&step.args).map(String::as_str))
}

impl Executors<'_> {
    /// A `start` has arrived.
    pub(crate) fn receive(&mut self, step: &Assignment) -> Result<(), Violation> {
        if !self.starts.insert(step.id.clone()) {
            return Err((Invariant::StartedOnce, format!("{} is started again", step.id)));
        }
        Ok(())
    }

    pub(crate) fn is_open(&self, id: &str) -> bool {
        self.truth.running.contains_key(id) || self.queued.values().any(|step| step.id == id)
    }

    /// The steps that run, and those that are granted behind them.
    pub(crate) fn open_steps(&self) -> impl Iterator<Item = GroundAct> {
        self.truth.running.values().map(|step| step.act.clone()).chain(self.queued.values().map(act_of))
    }

    /// The true state if all open steps succeeded.
    pub(crate) fn state_after_open_steps(&self) -> WorldState {
        let Truth { interpreter, state, running } = &self.truth;
        let mut state = state.clone();
        for (id, first) in running {
            let queue = std::iter::successors(self.queued.get(id), |step| self.queued.get(&step.id));
            let queued = queue.filter_map(|step| interpreter.instantiate(&act_of(step)).ok());
            for action in std::iter::once(first.clone()).chain(queued) {
                interpreter.apply(&mut state, &action).ok();
            }
        }
        state
    }

    pub(crate) fn has_succeeded(&self, id: &str) -> bool {
        self.outcomes.get(id).is_some_and(|outcome| outcome.ok)
    }

    pub(crate) fn begin(&mut self, step: &Assignment) -> Result<(), Violation> {
        self.truth.start(&step.id, &act_of(step))
    }

    pub(crate) fn finish(&mut self, id: &str, ok: bool, forgotten: bool) -> Result<Outcome, Violation> {
        let outcome = Outcome { ok, observations: self.truth.finish(id, ok)?, forgotten };
        self.outcomes.insert(id.into(), outcome.clone());
        Ok(outcome)
    }

    /// `None` while the attempt is open. One that never started is barred from now on.
    pub(crate) fn look_up(&mut self, id: &str) -> Option<Outcome> {
        (!self.is_open(id)).then(|| self.outcomes.entry(id.into()).or_default().clone())
    }
}

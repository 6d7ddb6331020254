//! Counts the violations of preferences in the conditions of actions.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, Domain};
use lamma_pddl::durative::Moment;
use lamma_pddl::{ActionPreference, Formula, Name, TaskConstraints};

use crate::interpreter::monitor::{Monitors, PROBLEM, Snapshot};
use crate::interpreter::{InterpretError, Interpreter, WorldState};
use crate::plan::GroundAct;

pub(super) struct ActionPreferences<'a> {
    domain: &'a Domain,
    all: &'a [ActionPreference],
    /// The state before the next happening; kept only if there are preferences.
    before: WorldState,
    /// For each running step, its `over all` preferences that have held so far.
    running: BTreeMap<usize, Vec<(Name, Condition)>>,
    violated: Vec<Name>,
    error: Option<InterpretError>,
}

impl<'a> ActionPreferences<'a> {
    pub fn new(domain: &'a Domain, constraints: &'a TaskConstraints, start: &WorldState) -> Self {
        let all = constraints.in_actions.as_slice();
        let before = if all.is_empty() { WorldState::default() } else { start.clone() };
        ActionPreferences { domain, all, before, running: BTreeMap::new(), violated: Vec::new(), error: None }
    }

    /// A step starts or ends in the present state.
    pub fn happen(&mut self, step: usize, act: &GroundAct, at: Moment, interpreter: &Interpreter) {
        self.running.remove(&step);
        let due = self.instances(act, Some(at), interpreter);
        self.keep_true(due, interpreter);
        if at == Moment::Start {
            let lasting = self.instances(act, None, interpreter);
            self.running.extend((!lasting.is_empty()).then_some((step, lasting)));
        }
    }

    /// The happenings have led to this state.
    pub fn enter(&mut self, state: &WorldState, interpreter: &Interpreter) {
        if self.all.is_empty() {
            return;
        }
        self.before.clone_from(state);
        for step in BTreeSet::from_iter(self.running.keys().copied()) {
            let lasting = self.running.remove(&step).unwrap_or_default();
            let lasting = self.keep_true(lasting, interpreter);
            self.running.insert(step, lasting);
        }
    }

    pub fn violated(&mut self) -> Result<Vec<Name>, InterpretError> {
        self.error.take().map_or_else(|| Ok(std::mem::take(&mut self.violated)), Err)
    }

    fn instances(
        &mut self,
        act: &GroundAct,
        at: Option<Moment>,
        interpreter: &Interpreter,
    ) -> Vec<(Name, Condition)> {
        let mut own = self.all.iter().filter(|it| it.action == act.action && it.at == at).peekable();
        let Some(action) =
            own.peek().and_then(|_| self.domain.actions.iter().find(|it| it.name == act.action))
        else {
            return Vec::new();
        };
        let values =
            Vec::from_iter(action.params.iter().map(|it| it.name.clone()).zip(act.args.iter().cloned()));
        let formulas: Vec<Formula> = own.map(|preference| preference.formula.bind(&values)).collect();
        let now = Snapshot { interpreter, state: &self.before, time: 0.0 };
        let mut monitors = Monitors::default();
        self.error = self.error.take().or(monitors.add(PROBLEM, &formulas, now).err());
        monitors
            .preferences(now)
            .into_iter()
            .filter_map(|it| Some((it.name, it.formula.as_goal()?)))
            .collect()
    }

    /// Counts those that are false in the present state, and returns the others.
    fn keep_true(
        &mut self,
        mut all: Vec<(Name, Condition)>,
        interpreter: &Interpreter,
    ) -> Vec<(Name, Condition)> {
        all.retain(|(name, condition)| match interpreter.ground_condition(condition) {
            Ok(ground) if interpreter.holds(&self.before, &ground) => true,
            ground => {
                self.error = self.error.take().or(ground.err());
                self.violated.push(name.clone());
                false
            }
        });
        all
    }
}

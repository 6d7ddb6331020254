//! Monitors: PDDL 3 constraints as automata that advance on each state, over the objects that exist then.
//!
//! The validator, the arbiter and the fault judge decide by these alone. The work for a state follows what has changed
//! in it, not the number of constraints. A monitor goes on after a breach, since a standing team's world does.

mod automaton;
mod breach;
mod clause;
mod evaluate;
mod single;

use lamma_pddl::ast::{GroundAtom, Term};
use lamma_pddl::{Formula, Name, Phase, Preference, Tracked, terms};

pub use breach::Breach;
pub use single::{Instance, Monitor};

use super::{Change, InterpretError, Interpreter, WorldState};

/// The id of the monitor for the constraints in a task's files. No rule can have it.
pub const PROBLEM: &str = ":constraints";

/// A state with its objects and its time.
#[derive(Clone, Copy)]
pub struct Snapshot<'a> {
    /// Has the objects that exist.
    pub interpreter: &'a Interpreter,
    /// What holds.
    pub state: &'a WorldState,
    /// The time of a temporal task, or else the number of actions so far.
    pub time: f64,
}

/// Monitors that see the same states. Methods that show them a state return the hard constraints that it breaks anew.
#[derive(Clone, Debug, Default)]
pub struct Monitors(Vec<Monitor>);

impl Monitors {
    /// Whether there is nothing to watch.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// In the order in which they were added.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Monitor> {
        self.0.iter()
    }

    /// Whether a change of these facts and numbers may concern any.
    pub fn reads(&self, atoms: &[&GroundAtom]) -> bool {
        self.0.iter().any(|monitor| monitor.reads(atoms))
    }

    /// Those of all instances that are not idle.
    pub fn phases(&self) -> impl Iterator<Item = Phase> {
        self.0.iter().flat_map(Monitor::phases)
    }

    /// Starts to follow formulas, with this state as their first. Their times count from its time.
    pub fn add(
        &mut self,
        id: &str,
        formulas: &[Formula],
        now: Snapshot<'_>,
    ) -> Result<Vec<Breach>, InterpretError> {
        if formulas.is_empty() {
            return Ok(Vec::new());
        }
        let mut monitor = Monitor::new(id, formulas, now.time, now.interpreter)?;
        let breaches = monitor.commit(monitor.after_any_change(now)?, false);
        self.insert(monitor);
        Ok(breaches)
    }

    /// Adds a monitor as it is, in the place of one with the same id.
    pub fn insert(&mut self, monitor: Monitor) {
        match self.0.iter_mut().find(|own| own.id() == monitor.id()) {
            Some(own) => *own = monitor,
            None => self.0.push(monitor),
        }
    }

    /// Removes and returns the monitor with this id.
    pub fn remove(&mut self, id: &str) -> Option<Monitor> {
        self.0.iter().position(|monitor| monitor.id() == id).map(|at| self.0.remove(at))
    }

    /// The last state has lasted until `time`.
    pub fn pass_time(&mut self, time: f64) -> Vec<Breach> {
        self.0.iter_mut().flat_map(|monitor| monitor.commit(monitor.overdue(time), false)).collect()
    }

    /// The next state, which differs from the last by `change`.
    pub fn advance(&mut self, now: Snapshot<'_>, change: &Change) -> Vec<Breach> {
        self.advance_over(now, &changed(change))
    }

    /// The next state, which differs from the last in these facts and numbers at most.
    pub(crate) fn advance_over(&mut self, now: Snapshot<'_>, changed: &[&GroundAtom]) -> Vec<Breach> {
        let mut breaches = self.pass_time(now.time);
        for monitor in &mut self.0 {
            breaches.extend(monitor.commit(monitor.after_change(now, changed), false));
        }
        breaches
    }

    /// The next state, for which nobody answers: what it breaks does not count as violated.
    pub fn advance_excused(&mut self, now: Snapshot<'_>, change: &Change) {
        for monitor in &mut self.0 {
            monitor.commit(monitor.after_change(now, &changed(change)), true);
        }
    }

    /// What the next state would break, apart from deadlines that pass before it.
    pub fn would_break(&self, now: Snapshot<'_>, change: &Change) -> Option<Breach> {
        let changed = changed(change);
        self.0
            .iter()
            .find_map(|monitor| monitor.breaches(&monitor.after_change(now, &changed)).into_iter().next())
    }

    /// The next state, in which anything may be new, objects too. The constraints of new objects begin with it.
    pub fn reread(&mut self, now: Snapshot<'_>) -> Result<Vec<Breach>, InterpretError> {
        self.0.iter_mut().for_each(|monitor| monitor.forget_others(now.interpreter));
        let mut breaches = self.pass_time(now.time);
        for monitor in &mut self.0 {
            breaches.extend(monitor.commit(monitor.after_any_change(now)?, false));
        }
        Ok(breaches)
    }

    /// The hard constraints that still ask for something, if the last state is the final one.
    pub fn unmet(&self, now: Snapshot<'_>) -> Vec<Breach> {
        self.0.iter().flat_map(|monitor| monitor.unmet(now)).collect()
    }

    /// The hard constraints that some state has broken. Their times are not kept.
    pub fn violations(&self) -> impl Iterator<Item = Breach> {
        self.0.iter().flat_map(Monitor::violations)
    }

    /// What is left of the hard constraints, for planning from the last state.
    pub fn tracked(&self, now: Snapshot<'_>) -> Vec<Tracked> {
        self.0.iter().flat_map(|monitor| monitor.tracked(now)).collect()
    }

    /// All preferences, in the order of the text.
    pub fn preferences(&self, now: Snapshot<'_>) -> Vec<Preference> {
        self.0.iter().flat_map(|monitor| monitor.preferences(now)).collect()
    }

    /// The name of each preference that is violated if the last state is the final one.
    pub(crate) fn violated_preferences(&self, now: Snapshot<'_>) -> Vec<Name> {
        self.0.iter().flat_map(|monitor| monitor.violated_preferences(now)).collect()
    }

    /// The id of a monitor, and a formula of it, that name this object.
    pub fn naming(&self, object: &Name) -> Option<(&str, Formula)> {
        let object = Term::Constant(object.clone());
        let names = |formula: &Formula| terms(&formula.conditions()).any(|term| *term == object);
        self.0.iter().find_map(|monitor| {
            let whole = monitor.formulas().iter().find(|formula| names(formula))?;
            Some((monitor.id(), whole.hard().into_iter().find(names).unwrap_or_else(|| whole.clone())))
        })
    }
}

impl Extend<Monitor> for Monitors {
    fn extend<I: IntoIterator<Item = Monitor>>(&mut self, monitors: I) {
        monitors.into_iter().for_each(|monitor| self.insert(monitor));
    }
}

fn changed(change: &Change) -> Vec<&GroundAtom> {
    change.added.iter().chain(&change.deleted).chain(change.values.iter().map(|(term, _)| term)).collect()
}

#[cfg(test)]
mod tests;

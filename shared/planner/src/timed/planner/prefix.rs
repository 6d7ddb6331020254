//! A plan under construction: its operators, the state after each, and their schedule.

use super::model::Model;
use super::timetable::Timetable;
use crate::task::{FactId, OperatorId, Task};

pub(super) struct Prefix<'a> {
    pub task: &'a Task,
    pub timetable: Timetable<'a>,
    states: Vec<u64>,
}

impl<'a> Prefix<'a> {
    pub fn new(task: &'a Task, model: &'a Model) -> Self {
        Prefix { task, timetable: Timetable::new(model), states: task.init.clone() }
    }

    pub fn len(&self) -> usize {
        self.timetable.entries.len()
    }

    pub(crate) fn operators(&self) -> Vec<OperatorId> {
        self.timetable.entries.iter().map(|entry| entry.operator).collect()
    }

    pub fn state(&self) -> &[u64] {
        &self.states[self.states.len() - self.task.init.len()..]
    }

    pub(crate) fn holds(&self, fact: FactId) -> bool {
        self.task.holds(self.state(), fact)
    }

    pub(crate) fn satisfies(&self, facts: &[FactId]) -> bool {
        facts.iter().all(|&fact| self.holds(fact))
    }

    /// The work of computing one successor state.
    pub(crate) fn step_work(&self) -> u64 {
        (4 + self.task.axioms.len() + 2 * self.task.numeric.comparisons.len()) as u64
    }

    /// Appends an operator if it is applicable and can be scheduled.
    pub(crate) fn push(&mut self, operator: OperatorId) -> bool {
        if !self.task.applicable(self.state(), operator) || !self.timetable.push(operator) {
            return false;
        }
        let (end, words) = (self.states.len(), self.task.init.len());
        self.states.resize(end + words, 0);
        let (before, next) = self.states.split_at_mut(end);
        self.task.apply(&before[end - words..], operator, next);
        self.timetable.work += self.step_work();
        true
    }

    pub(crate) fn truncate(&mut self, length: usize) {
        self.timetable.truncate(length);
        self.states.truncate((length + 1) * self.task.init.len());
    }

    /// Replaces everything after the first `kept` operators by `rest`, reusing what is in place already.
    pub(crate) fn replace(&mut self, kept: usize, rest: &[OperatorId]) -> bool {
        let same =
            self.timetable.entries[kept..].iter().zip(rest).take_while(|(a, b)| a.operator == **b).count();
        self.truncate(kept + same);
        rest[same..].iter().all(|&operator| self.push(operator))
    }

    /// Whether a window is missed, or a timed literal that is still to come can no longer happen on time.
    pub(crate) fn is_late(&self) -> bool {
        let timetable = &self.timetable;
        let mut due =
            timetable.model.literals.iter().filter(|&&literal| self.task.applicable(self.state(), literal));
        timetable.lateness() > 0
            || due.any(|&literal| timetable.earliest(timetable.activity(literal), 0, 0).1 > 0)
    }
}

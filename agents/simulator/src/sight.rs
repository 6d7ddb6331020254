//! Which hidden facts are in view. Only those are looked at whose `seen_when` reads a fact that has changed.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::internal::Hidden;
use lamma_planner::GroundCondition;
use lamma_planner::interpreter::{Interpreter, WorldState};

#[derive(Debug, Default)]
pub(crate) struct Sight {
    /// Every fact that has held or been a candidate, with the condition under which it is seen.
    watched: Vec<(GroundAtom, GroundCondition)>,
    indices: BTreeMap<GroundAtom, usize>,
    /// By fact: the watched ones whose condition reads it.
    readers: BTreeMap<GroundAtom, Vec<usize>>,
    /// Those that may have come into view.
    due: BTreeSet<usize>,
}

impl Sight {
    /// Has the fact looked at next time, and from then on whenever it may have come into view.
    pub fn watch(&mut self, fact: &GroundAtom, hidden: &Hidden, interpreter: &Interpreter) {
        let Some(predicate) = hidden.of(fact) else { return };
        let index = *self.indices.entry(fact.clone()).or_insert_with(|| {
            let condition = interpreter.ground_condition(&predicate.bound(&predicate.seen_when, fact));
            let condition = condition.unwrap_or(GroundCondition::FALSE);
            for literal in condition.literals() {
                self.readers.entry(literal.atom.clone()).or_default().push(self.watched.len());
            }
            self.watched.push((fact.clone(), condition));
            self.watched.len() - 1
        });
        self.due.insert(index);
    }

    /// A fact has changed.
    pub fn notice(&mut self, changed: &GroundAtom) {
        self.due.extend(self.readers.get(changed).into_iter().flatten());
    }

    /// The facts in view whose condition reads one of these.
    pub fn opened_by<'a>(
        &self,
        changed: impl Iterator<Item = &'a GroundAtom>,
        interpreter: &Interpreter,
        state: &WorldState,
    ) -> BTreeSet<GroundAtom> {
        let readers = changed.filter_map(|fact| self.readers.get(fact)).flatten();
        self.in_view(readers.copied(), interpreter, state)
    }

    /// The facts in view, of those that are due.
    pub fn look(&mut self, interpreter: &Interpreter, state: &WorldState) -> BTreeSet<GroundAtom> {
        let due = std::mem::take(&mut self.due);
        self.in_view(due.into_iter(), interpreter, state)
    }

    fn in_view(
        &self,
        indices: impl Iterator<Item = usize>,
        interpreter: &Interpreter,
        state: &WorldState,
    ) -> BTreeSet<GroundAtom> {
        let watched = indices.map(|index| &self.watched[index]);
        watched
            .filter(|(_, condition)| interpreter.holds(state, condition))
            .map(|(fact, _)| fact.clone())
            .collect()
    }
}

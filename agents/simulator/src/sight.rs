//! Which hidden facts are in view. Only those are looked at whose `seen_when` reads a fact that has changed.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Hidden, Name};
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
    /// The objects that the variables of those conditions have ranged over.
    ranges: Vec<Name>,
}

/// Adds the objects that the quantifiers of a condition range over.
fn ranges_of(condition: &Condition, interpreter: &Interpreter, into: &mut Vec<Name>) {
    match condition {
        Condition::And(parts) | Condition::Or(parts) => {
            parts.iter().for_each(|part| ranges_of(part, interpreter, into));
        }
        Condition::Not(inner) => ranges_of(inner, interpreter, into),
        Condition::Imply(premise, conclusion) => {
            ranges_of(premise, interpreter, into);
            ranges_of(conclusion, interpreter, into);
        }
        Condition::Exists(variables, inner) | Condition::Forall(variables, inner) => {
            let types = variables.iter().flat_map(|variable| &variable.types);
            into.extend(types.flat_map(|name| interpreter.objects_of(name)).cloned());
            ranges_of(inner, interpreter, into);
        }
        Condition::Atom(_) | Condition::Equal(..) | Condition::Compare(..) => {}
    }
}

impl Sight {
    /// Follows a change of the objects, after which these facts are hidden. Grounding every condition again would take
    /// long, and most objects that come and go, such as loads, have no part in any.
    pub(crate) fn renew(&mut self, facts: &[GroundAtom], hidden: &Hidden, interpreter: &Interpreter) {
        let mut ranges = Vec::new();
        hidden.0.values().for_each(|predicate| ranges_of(&predicate.seen_when, interpreter, &mut ranges));
        let exists = |name: &Name| interpreter.has_object(name) || name.as_str().starts_with('?');
        if ranges != self.ranges || !self.indices.keys().flat_map(|fact| &fact.args).all(exists) {
            *self = Sight { ranges, ..Sight::default() };
        }
        for fact in facts {
            if !self.indices.contains_key(fact) {
                self.watch(fact, hidden, interpreter);
            }
        }
    }

    /// Has the fact looked at next time, and from then on whenever it may have come into view.
    pub(crate) fn watch(&mut self, fact: &GroundAtom, hidden: &Hidden, interpreter: &Interpreter) {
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
    pub(crate) fn opened_by<'a>(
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

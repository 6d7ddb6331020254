//! What a mission's steps have changed of the literals in `[restore]`. It outlasts plans and is journalled, so that the
//! plan after a fault or a discovery still closes the door that an earlier plan has opened.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::{effects, fluents};
use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, Effect, GroundAtom};
use lamma_planner::{GroundAct, GroundCondition, Interpreter, Literal, WorldState};
use lamma_protocol::message::Act;
use lamma_roles::Roles;
use lamma_structure::requirements;
use lamma_world::Conduct;
use serde::{Deserialize, Serialize};

use super::restore::{Asked, Unrestored, are_rivals, covers, holds, is_listed};
use crate::mission::parts::condition_of;
use crate::mission::result::{LeftFact, TidyResult};
use crate::mission::text;

/// The world in which steps are booked, as the team knows it now.
#[derive(Clone, Copy)]
pub struct Surroundings<'a> {
    pub conduct: &'a Conduct,
    pub domain: &'a Domain,
    pub roles: &'a Roles,
    pub interpreter: &'a Interpreter,
    pub facts: &'a BTreeSet<GroundAtom>,
    /// The hidden facts that nobody has seen.
    pub unknown: &'a BTreeSet<GroundAtom>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Ledger {
    /// The literals that held when steps that may undo them were handed out.
    #[serde(with = "text::literals")]
    found: BTreeSet<Literal>,
    /// Those of them for which such a step is done.
    #[serde(with = "text::literals")]
    undone: BTreeSet<Literal>,
    /// By literal in PDDL: why the last plan does not restore it.
    reasons: BTreeMap<String, String>,
}

impl Ledger {
    pub fn is_empty(&self) -> bool {
        self.found.is_empty()
    }

    /// The literals that are to hold again.
    pub fn found(&self) -> &BTreeSet<Literal> {
        &self.found
    }

    /// Books a step that is handed out.
    pub fn expect(&mut self, world: Surroundings<'_>, act: &Act) {
        for (literal, _) in world.undone_by(act) {
            if holds(&literal, world.facts) && !world.unknown.contains(&literal.atom) {
                self.insert(world, literal);
            }
        }
    }

    /// Books a step that is done.
    pub fn note_done(&mut self, world: Surroundings<'_>, act: &Act) {
        for (literal, was_required) in world.undone_by(act) {
            // A hidden fact may have been seen only after the step was handed out.
            if was_required && literal.holds {
                self.insert(world, literal.clone());
            }
            if self.found.contains(&literal) {
                self.undone.insert(literal);
            }
        }
    }

    fn insert(&mut self, world: Surroundings<'_>, literal: Literal) {
        let has_moved = |other: &Literal| self.undone.contains(other) || !holds(other, world.facts);
        if !self.found.iter().any(|other| are_rivals(world.roles, other, &literal) && has_moved(other)) {
            self.found.insert(literal);
        }
    }

    /// Drops the literals about which a goal has decided.
    pub fn forget(&mut self, roles: &Roles, asked: &Asked) {
        self.found.retain(|literal| !asked.overrides(roles, literal));
    }

    /// Notes what the newest plan cannot restore.
    pub fn explain(&mut self, unrestored: &[Unrestored]) {
        let reason = |it: &Unrestored| (condition_of(&it.literal).to_string(), it.reason.clone());
        self.reasons = unrestored.iter().map(reason).collect();
    }

    /// Takes over the reasons that another ledger was given.
    pub fn explain_like(&mut self, other: &Ledger) {
        self.reasons.clone_from(&other.reasons);
    }

    /// The literals that should hold in the mission's last state, and do not.
    pub fn left(&self, world: Surroundings<'_>, state: &WorldState) -> impl Iterator<Item = &Literal> {
        self.found.iter().filter(move |literal| {
            !holds(literal, &state.facts) && covers(world.conduct, world.interpreter, state, literal)
        })
    }

    /// Whether something is left that no plan has given up.
    pub fn expects_more(&self, world: Surroundings<'_>, state: &WorldState) -> bool {
        self.left(world, state).any(|literal| !self.reasons.contains_key(&condition_of(literal).to_string()))
    }

    /// What is restored and what is left in the mission's last state. `otherwise` is the reason where no plan gave one.
    pub fn report(&self, world: Surroundings<'_>, state: &WorldState, otherwise: &str) -> TidyResult {
        let mut result = TidyResult::default();
        for literal in self.found.intersection(&self.undone) {
            if holds(literal, &state.facts) && covers(world.conduct, world.interpreter, state, literal) {
                result.restored.push(condition_of(literal).to_string());
            }
        }
        for literal in self.left(world, state) {
            let fact = condition_of(literal).to_string();
            let reason = self.reasons.get(&fact).map_or(otherwise, String::as_str).to_owned();
            result.left.push(LeftFact { fact, reason });
        }
        result
    }
}

impl Surroundings<'_> {
    /// The listed literals that a step may undo, each with whether its precondition requires it.
    fn undone_by(&self, act: &Act) -> Vec<(Literal, bool)> {
        let is_listed_predicate = |effect: &Effect| match effect {
            Effect::Add(atom) | Effect::Delete(atom) => {
                self.conduct.restore.iter().any(|rule| rule.literal.name == atom.predicate)
            }
            _ => false,
        };
        let mut schemas = self.domain.actions.iter().filter(|action| action.name == act.action.as_str());
        // Most steps are moves, which need not be grounded.
        if !schemas.any(|action| effects(&action.effect).into_iter().any(is_listed_predicate)) {
            return Vec::new();
        }
        let Ok(action) = self.interpreter.instantiate(&GroundAct::new(&act.action, &act.args)) else {
            return Vec::new();
        };
        let mut changing = fluents(&self.domain.actions);
        changing.extend(self.domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        let required = requirements(&action.precondition);
        let mut undone = Vec::new();
        for (condition, effect) in action.literal_effects() {
            let literal = Literal { atom: effect.atom.clone(), holds: !effect.holds };
            if is_listed(self.conduct, &literal) && self.may_hold(condition, &changing) {
                let is_required = required.contains(&&literal);
                undone.push((literal, is_required));
            }
        }
        undone
    }

    /// False only if static facts rule the condition out.
    fn may_hold(&self, condition: &GroundCondition, changing: &BTreeSet<Name>) -> bool {
        match condition {
            GroundCondition::And(parts) => parts.iter().all(|part| self.may_hold(part, changing)),
            GroundCondition::Or(parts) => parts.iter().any(|part| self.may_hold(part, changing)),
            GroundCondition::Literal(literal) => {
                changing.contains(&literal.atom.predicate) || holds(literal, self.facts)
            }
            GroundCondition::Compare(..) => true,
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use lamma_pddl::{Source, parse_domain, parse_ground_atom};

    use super::*;

    /// Hands out and does each step in the state before it, and reports on the last state.
    fn report(steps: &[(&str, [&str; 2])], states: &[&[&str]]) -> TidyResult {
        let domain = "(define (domain d) (:constants r key hook desk) (:predicates (at ?x ?p) (lit ?p))
            (:action take :parameters (?x ?p) :precondition (at ?x ?p) :effect (not (at ?x ?p)))
            (:action enter :parameters (?r ?p) :effect (lit ?p)))";
        let domain = &parse_domain(&Source::new("d", domain)).unwrap().value;
        let conduct =
            &Conduct::parse("[restore]\n'(at ?x ?p)' = true\n'(not (lit ?p))' = true", domain, &[]).unwrap();
        let interpreter = &Interpreter::new(domain, &[]).unwrap();
        let facts = |state: &&[&str]| state.iter().map(|fact| parse_ground_atom(fact).unwrap()).collect();
        let states: Vec<BTreeSet<GroundAtom>> = states.iter().map(facts).collect();
        let unknown = &BTreeSet::new();
        let roles = &Roles::of(domain);
        let world =
            |at: usize| Surroundings { conduct, domain, roles, interpreter, facts: &states[at], unknown };
        let mut ledger = Ledger::default();
        for (at, (action, args)) in steps.iter().enumerate() {
            ledger.expect(world(at), &Act::new(*action, *args));
            ledger.note_done(world(at + 1), &Act::new(*action, *args));
        }
        let journalled: Ledger = serde_json::from_str(&serde_json::to_string(&ledger).unwrap()).unwrap();
        let last = states.len() - 1;
        journalled.report(
            world(last),
            &WorldState { facts: states[last].clone(), ..Default::default() },
            "why",
        )
    }

    #[test]
    fn an_object_belongs_where_it_was_first_found() {
        let steps = [("take", ["key", "hook"]), ("take", ["key", "desk"])];
        let left = report(&steps, &[&["(at key hook)"], &["(at key desk)"], &[]]).left;
        assert_eq!(left, [LeftFact { fact: "(at key hook)".into(), reason: "why".into() }]);
        let back = report(&steps, &[&["(at key hook)"], &["(at key desk)"], &["(at key hook)"]]);
        assert_eq!((back.restored, back.left), (vec!["(at key hook)".into()], Vec::new()));
    }

    #[test]
    fn what_was_so_before_the_step_is_not_owed() {
        let steps = [("enter", ["r", "desk"])];
        assert_eq!(report(&steps, &[&["(lit desk)"], &["(lit desk)"]]), TidyResult::default());
        assert_eq!(report(&steps, &[&[], &["(lit desk)"]]).left[0].fact, "(not (lit desk))");
    }
}

//! Conditions and steps where some facts are unknown, in Kleene's logic of three values.

use std::collections::BTreeSet;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::{GroundAction, Interpreter, Outcome};
use lamma_planner::{GroundCondition, WorldState};

/// A state in which the values of some facts count for nothing.
#[derive(Clone, Copy)]
pub struct PartialState<'a> {
    /// Its world.
    pub interpreter: &'a Interpreter,
    /// The values, of unknown facts too.
    pub state: &'a WorldState,
    /// The facts that are not known.
    pub unknown: &'a BTreeSet<GroundAtom>,
}

impl PartialState<'_> {
    /// Whether the condition holds whatever the unknown facts are.
    pub fn is_certain(&self, condition: &GroundCondition) -> bool {
        match self.unknown.is_empty() {
            true => self.interpreter.holds(self.state, condition),
            false => self.interpreter.holds(self.state, &self.replaced(condition, &GroundCondition::FALSE)),
        }
    }

    fn is_possible(&self, condition: &GroundCondition) -> bool {
        self.interpreter.holds(self.state, &self.replaced(condition, &GroundCondition::TRUE))
    }

    /// Ground conditions negate only literals, so one replacement gives a bound.
    fn replaced(&self, condition: &GroundCondition, by: &GroundCondition) -> GroundCondition {
        let each = |parts: &[GroundCondition]| parts.iter().map(|part| self.replaced(part, by)).collect();
        match condition {
            GroundCondition::And(parts) => GroundCondition::And(each(parts)),
            GroundCondition::Or(parts) => GroundCondition::Or(each(parts)),
            GroundCondition::Literal(literal) if self.unknown.contains(&literal.atom) => by.clone(),
            known => known.clone(),
        }
    }

    /// The unknown facts in a condition that is not certain.
    pub fn doubts(&self, condition: &GroundCondition) -> Vec<GroundAtom> {
        let atoms = condition.literals().into_iter().map(|literal| &literal.atom);
        let unknown = Vec::from_iter(atoms.filter(|atom| self.unknown.contains(atom)).cloned());
        if unknown.is_empty() || self.is_certain(condition) { Vec::new() } else { unknown }
    }

    /// The unknown facts that decide whether the action applies, or what it does to known facts.
    pub fn deciding(&self, action: &GroundAction) -> Vec<GroundAtom> {
        let mut facts = self.doubts(&action.precondition);
        for effect in &action.effects {
            if matches!(&effect.outcome, Outcome::Literal(literal) if self.unknown.contains(&literal.atom)) {
                continue;
            }
            let doubts = self.doubts(&effect.condition);
            if !doubts.is_empty() && self.is_possible(&effect.condition) {
                facts.extend(doubts);
            }
        }
        facts
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_condition, parse_domain};
    use lamma_planner::GroundAct;

    use super::*;

    const DOMAIN: &str = "(define (domain d) (:predicates (a) (b) (known) (never))
      (:action needs :precondition (and (known) (not (a))) :effect (known))
      (:action tells :effect (when (a) (not (known))))
      (:action hides :effect (and (when (a) (b)) (when (and (a) (never)) (known)))))";

    #[test]
    fn unknown_facts_decide_conditions_and_effects_on_known_facts() {
        let domain = parse_domain(&Source::new("d", DOMAIN)).unwrap().value;
        let interpreter = Interpreter::new(&domain, &[]).unwrap();
        let fact = |name: &str| GroundAtom::new(name, [""; 0]);
        let state = WorldState { facts: [fact("known"), fact("b")].into(), ..WorldState::default() };
        let partial = PartialState {
            interpreter: &interpreter,
            state: &state,
            unknown: &[fact("a"), fact("b")].into(),
        };
        let is_certain = |text| {
            partial.is_certain(&interpreter.ground_condition(&parse_condition(text).unwrap()).unwrap())
        };
        assert!(is_certain("(or (a) (known))"));
        assert!(!is_certain("(b)") && !is_certain("(not (a))"));
        let deciding =
            |name| partial.deciding(&interpreter.instantiate(&GroundAct::new(name, [""; 0])).unwrap());
        assert_eq!(
            [deciding("needs"), deciding("tells"), deciding("hides")],
            [vec![fact("a")], vec![fact("a")], vec![]]
        );
    }
}

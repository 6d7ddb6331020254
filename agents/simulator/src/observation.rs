//! Observations: statements about the world state by an executor or the operator. The arbiter has them
//! parsed, checked against the domain and the size limits, and applied whole.
//!
//! A *complement* is a negated fact written as a fact of its own, so that it can be the value of a state
//! variable.

use std::collections::BTreeMap;

use lamma_pddl::ast::{Comparison, Domain, GroundAtom, Signature};
use lamma_pddl::{Name, parse_condition};
use lamma_planner::interpreter::{
    Change, GroundCondition, GroundExpr, InterpretError, Interpreter, WorldState,
};
use lamma_protocol::codec::{MAX_FACT_TABLE_BYTES, MAX_MESSAGE_BYTES};
use thiserror::Error;

use crate::complements::{is_complement, negation};

/// The limit on the text of all facts, which travel in one message. The rest of that message is for stale
/// facts and for what steps add.
const MAX_FACT_BYTES: usize = MAX_FACT_TABLE_BYTES / 8 * 5;
/// The limit on the size of all numbers, which must fit into the message with the world state.
const MAX_NUMBER_BYTES: usize = MAX_MESSAGE_BYTES / 8 * 5;

/// Facts and numbers with the values that they are to have.
#[derive(Clone, Debug, Default)]
pub(crate) struct Observation {
    pub facts: BTreeMap<GroundAtom, bool>,
    pub values: BTreeMap<GroundAtom, f64>,
}

#[derive(Debug, Error)]
#[error("`{text}` cannot be observed: {why}")]
pub(crate) struct ObservationError {
    text: String,
    why: String,
}

impl ObservationError {
    pub fn new(text: String, why: String) -> Self {
        ObservationError { text, why }
    }

    /// The error's text for an observation that was applied in spite of it.
    pub(crate) fn applied_anyway(&self) -> String {
        format!("{}, but {}", self.text, self.why)
    }
}

/// The predicates and functions that can be observed: all that are not derived.
#[derive(Debug)]
pub(crate) struct Observable {
    signatures: Vec<Signature>,
    relations: lamma_pddl::Relations,
}

impl Observable {
    pub fn of(domain: &Domain) -> Self {
        let basic = |p: &&Signature| !domain.axioms.iter().any(|axiom| axiom.head.name == p.name);
        let signatures = domain.predicates.iter().filter(basic).chain(&domain.functions).cloned().collect();
        Observable { signatures, relations: domain.relations.clone() }
    }

    pub fn has(&self, name: &Name) -> bool {
        self.signatures.iter().any(|signature| signature.name == *name)
    }

    /// Reads literals and assignments. Of two statements about one fact, the later counts.
    pub fn parse(
        &self,
        interpreter: &Interpreter,
        texts: &[String],
    ) -> Result<Observation, ObservationError> {
        let mut observation = Observation::default();
        for text in texts {
            let error = |why: String| ObservationError { text: text.clone(), why };
            let condition = parse_condition(text).map_err(|e| error(e.to_string()))?;
            let ground = interpreter.ground_condition(&condition).map_err(|e| match e {
                InterpretError::UnknownObject { name } => error(format!(
                    "there is no object `{name}`; use `lamma add` to add an object to a standing team"
                )),
                other => error(other.to_string()),
            })?;
            self.add(interpreter, ground, &mut observation).map_err(error)?;
        }
        Ok(observation)
    }

    fn add(
        &self,
        interpreter: &Interpreter,
        what: GroundCondition,
        to: &mut Observation,
    ) -> Result<(), String> {
        match what {
            GroundCondition::And(parts) => {
                parts.into_iter().try_for_each(|part| self.add(interpreter, part, to))?
            }
            GroundCondition::Literal(literal) => {
                self.check(interpreter, &literal.atom)?;
                if literal.holds && self.relations.would_overlook(&literal.atom.predicate, &literal.atom.args)
                {
                    return Err(
                        "the order of a site's own jobs is fixed; change `after` in the site file".into()
                    );
                }
                to.facts.insert(literal.atom, literal.holds);
            }
            GroundCondition::Compare(Comparison::Equal, GroundExpr::Value(term), value) => {
                self.check(interpreter, &term)?;
                to.values.insert(term, value.value(&BTreeMap::new()).map_err(|_| "give a finite number")?);
            }
            _ => return Err("write (FACT …), (not (FACT …)) or (= (FUNCTION …) NUMBER)".into()),
        }
        Ok(())
    }

    fn check(&self, interpreter: &Interpreter, atom: &GroundAtom) -> Result<(), String> {
        let signature = self.signatures.iter().find(|signature| signature.name == atom.predicate);
        let signature =
            signature.ok_or("it is a derived fact; observe the facts that it is derived from instead")?;
        for (param, arg) in signature.params.iter().zip(&atom.args) {
            let fits = param.types.iter().any(|kind| interpreter.is_of_type(arg, kind));
            if let (false, Some(kind)) = (fits, param.types.first()) {
                return Err(format!("{arg} is not of type {kind}"));
            }
        }
        Ok(())
    }
}

impl Observation {
    /// The stated facts, with each negated fact as its complement.
    pub(crate) fn values_stated(&self) -> impl Iterator<Item = GroundAtom> {
        self.facts.iter().map(|(fact, holds)| if *holds { fact.clone() } else { negation(fact) })
    }

    /// Whether a fact or a complement holds according to this observation; `None` if it is not mentioned.
    pub fn says(&self, value: &GroundAtom) -> Option<bool> {
        match is_complement(&value.predicate) {
            true => self.facts.get(&negation(value)).map(|holds| !holds),
            false => self.facts.get(value).copied(),
        }
    }

    /// Adds a fact or a complement, unless the observation states the opposite.
    pub(crate) fn imply(&mut self, value: &GroundAtom) {
        let holds = !is_complement(&value.predicate);
        self.facts.entry(if holds { value.clone() } else { negation(value) }).or_insert(holds);
    }

    /// Fails if the observation would let the facts or the numbers outgrow a message. `fact_bytes` and
    /// `number_bytes` are their present sizes.
    pub(crate) fn check_room(
        &self,
        state: &WorldState,
        mut fact_bytes: usize,
        mut number_bytes: usize,
    ) -> Result<(), ObservationError> {
        let full = |atom: &GroundAtom, limit: usize| ObservationError {
            text: atom.to_string(),
            why: format!("the world state would exceed {} MiB: retract facts or remove objects", limit >> 20),
        };
        let changed = self.facts.iter().filter(|(fact, holds)| state.facts.contains(fact) != **holds);
        for (fact, _) in changed.clone().filter(|(_, holds)| !**holds) {
            fact_bytes -= fact.to_string().len();
        }
        for (fact, _) in changed.filter(|(_, holds)| **holds) {
            fact_bytes += fact.to_string().len();
            if fact_bytes > MAX_FACT_BYTES {
                return Err(full(fact, MAX_FACT_BYTES));
            }
        }
        for term in self.values.keys().filter(|term| !state.values.contains_key(term)) {
            number_bytes += term.to_string().len() + size_of::<f64>();
            if number_bytes > MAX_NUMBER_BYTES {
                return Err(full(term, MAX_NUMBER_BYTES));
            }
        }
        Ok(())
    }

    /// Writes the observation into `state`, and returns what has changed.
    pub fn apply(&self, state: &mut WorldState) -> Change {
        let mut change = Change::default();
        for (atom, holds) in &self.facts {
            match holds {
                true if state.facts.insert(atom.clone()) => change.added.push(atom.clone()),
                false if state.facts.remove(atom) => change.deleted.push(atom.clone()),
                _ => {}
            }
        }
        for (term, value) in &self.values {
            if state.values.insert(term.clone(), *value) != Some(*value) {
                change.values.push((term.clone(), *value));
            }
        }
        change
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_state_can_change_but_not_grow() {
        let at = |place: &str| GroundAtom::new("at", [place]);
        let state = WorldState { facts: [at("a")].into(), values: [(at("a"), 1.0)].into() };
        let fits = |facts: &[(&str, bool)], number: &str| {
            let facts = facts.iter().map(|(place, holds)| (at(place), *holds)).collect();
            let observation = Observation { facts, values: [(at(number), 2.0)].into() };
            observation.check_room(&state, MAX_FACT_BYTES, MAX_NUMBER_BYTES).is_ok()
        };
        assert!(fits(&[("a", true)], "a") && fits(&[("a", false), ("b", true)], "a"));
        assert!(!fits(&[("b", true)], "a") && !fits(&[], "b"));
    }
}

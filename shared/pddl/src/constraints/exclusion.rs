//! Mutual exclusion, such as "one robot at a dock", as the `free` fact that a modeller would write.
//!
//! Schedulers and routers recognise that form. It is stricter than the constraint: a step takes the place when it starts,
//! so that a robot does not arrive while a late one is still there.

use std::collections::{BTreeMap, BTreeSet};

use crate::ast::{Action, Atom, Condition, Effect, GroundAtom, Term, TypedName};
use crate::formula::{Objects, State, all, any, bind, equal, exists, ground, normalised, not, reads, terms};
use crate::name::Name;

/// The most places that get a fact, times the objects that may occupy one.
const MOST_PAIRS: usize = 4_000_000;

/// No two objects have a fact of one predicate with the same other arguments.
pub(super) struct Exclusion {
    /// The fact of one of the two.
    occupied: Atom,
    occupant: TypedName,
    /// The variables among the other arguments.
    place: Vec<TypedName>,
    /// Static conditions for the rule to apply: on the place alone, and on the occupant.
    of_place: Condition,
    of_occupant: Condition,
}

/// A write of the excluded predicate: the place, and the static test of the action's parameters under which it counts.
pub(super) struct Use {
    pub place: Vec<Term>,
    pub test: Condition,
    pub is_taken: bool,
}

impl Exclusion {
    /// The exclusion that an invariant states, if it is one. Its variables must be renamed apart.
    pub fn of(invariant: &Condition, changing: &BTreeSet<&Name>) -> Option<Exclusion> {
        let (mut variables, mut parts) = (Vec::new(), Vec::new());
        alternatives(normalised(invariant), &mut variables, &mut parts);
        let changes =
            |part: &Condition| part.leaves().into_iter().flat_map(reads).any(|it| changing.contains(it.0));
        let (facts, mut fixed): (Vec<_>, Vec<_>) = parts.into_iter().partition(changes);
        let [Condition::Not(first), Condition::Not(second)] = <[Condition; 2]>::try_from(facts).ok()? else {
            return None;
        };
        let (Condition::Atom(first), Condition::Atom(second)) = (*first, *second) else { return None };
        let differing = Vec::from_iter(first.args.iter().zip(&second.args).filter(|(a, b)| a != b));
        let [(one, other)] = differing[..] else { return None };
        let declared = |term: &Term| variables.iter().find(|it| *term == Term::Variable(it.name.clone()));
        let (occupant, rival) = (declared(one)?, declared(other)?);
        let same = fixed.iter().position(|part| [equal(one, other), equal(other, one)].contains(part))?;
        fixed.remove(same);
        let mentions = |part: &Condition, variable: &Term| terms(part).any(|term| term == variable);
        let has_numbers =
            fixed.iter().flat_map(Condition::leaves).any(|it| matches!(it, Condition::Compare(..)));
        if first.predicate != second.predicate
            || occupant.types != rival.types
            || has_numbers
            || fixed.iter().any(|part| mentions(part, one) && mentions(part, other))
        {
            return None;
        }
        let place = Vec::from_iter(variables.iter().filter(|it| ![occupant, rival].contains(it)).cloned());
        if place.iter().any(|it| !first.args.contains(&Term::Variable(it.name.clone()))) {
            return None;
        }
        // What exempts the second is taken to be what exempts the first.
        fixed.retain(|part| !mentions(part, other));
        let (of_occupant, of_place): (Vec<_>, Vec<_>) =
            fixed.into_iter().partition(|part| mentions(part, one));
        Some(Exclusion {
            occupant: occupant.clone(),
            occupied: first,
            place,
            of_place: normalised(&not(any(of_place))),
            of_occupant: normalised(&not(any(of_occupant))),
        })
    }

    /// The number of arguments that name a place.
    pub(crate) fn arity(&self) -> usize {
        self.occupied.args.len() - 1
    }

    pub(crate) fn watched(&self) -> Condition {
        Condition::Atom(self.occupied.clone())
    }

    fn without_occupant<T: Clone>(&self, args: &[T]) -> Vec<T> {
        let occupant = Term::Variable(self.occupant.name.clone());
        self.occupied
            .args
            .iter()
            .zip(args)
            .filter(|(own, _)| **own != occupant)
            .map(|(_, arg)| arg.clone())
            .collect()
    }

    /// The arguments of the places that are free in this state; `None` if there are too many.
    pub(crate) fn free_places(
        &self,
        objects: &Objects,
        facts: &BTreeSet<GroundAtom>,
    ) -> Option<Vec<Vec<Name>>> {
        let occupants = std::slice::from_ref(&self.occupant);
        if objects.combinations(&self.place).saturating_mul(objects.combinations(occupants)) > MOST_PAIRS {
            return None;
        }
        let state = State { objects, facts, values: &BTreeMap::new() };
        let taken = exists(occupants, all([self.watched(), self.of_occupant.clone()]));
        let name = Atom { args: self.without_occupant(&self.occupied.args), ..self.occupied.clone() };
        let triple = Condition::And(vec![Condition::Atom(name), self.of_place.clone(), taken]);
        let free = objects.instances(&self.place, &triple).into_iter().filter_map(|instance| {
            let Condition::And(parts) = instance else { return None };
            let [Condition::Atom(name), applies, taken] = &parts[..] else { return None };
            (state.holds(applies) && !state.holds(taken)).then(|| ground(&name.predicate, &name.args))?
        });
        Some(free.map(|place| place.args).collect())
    }

    /// What the start and the end of an action do with places; `None` if that depends on the state.
    pub fn uses(&self, action: &Action, effects: &[&Effect], objects: &Objects) -> Option<Vec<Vec<Use>>> {
        let is_own = |atom: &Atom| atom.predicate == self.occupied.predicate;
        let mut held =
            Vec::from_iter(action.precondition.conjuncts().into_iter().filter_map(|part| match part {
                Condition::Atom(atom) => Some(atom),
                _ => None,
            }));
        let required = held.clone();
        let mut all = Vec::new();
        for effect in effects {
            let mut uses = Vec::new();
            for part in effect.conjuncts() {
                match part {
                    Effect::Add(atom) if is_own(atom) && !required.contains(&atom) => {
                        held.push(atom);
                        uses.push(self.use_of(atom, true, action, objects));
                    }
                    Effect::Delete(atom) if is_own(atom) && held.contains(&atom) => {
                        uses.push(self.use_of(atom, false, action, objects));
                    }
                    other
                        if other
                            .leaves()
                            .iter()
                            .any(|it| matches!(it, Effect::Add(a) | Effect::Delete(a) if is_own(a))) =>
                    {
                        return None;
                    }
                    _ => {}
                }
            }
            all.push(uses);
        }
        Some(all)
    }

    fn use_of(&self, written: &Atom, is_taken: bool, action: &Action, objects: &Objects) -> Use {
        let (mut values, mut tests) = (Vec::<(Name, Term)>::new(), Vec::new());
        for (own, term) in self.occupied.args.iter().zip(&written.args) {
            let variable =
                self.place.iter().chain([&self.occupant]).find(|it| *own == Term::Variable(it.name.clone()));
            match variable {
                Some(variable) if values.iter().all(|(name, _)| *name != variable.name) => {
                    tests.push(objects.type_test(term, variable, action.params.iter()));
                    values.push((variable.name.clone(), term.clone()));
                }
                _ => tests.push(bind(&Condition::Equal(own.clone(), term.clone()), &values)),
            }
        }
        tests.extend([&self.of_place, &self.of_occupant].map(|condition| bind(condition, &values)));
        Use { place: self.without_occupant(&written.args), test: normalised(&all(tests)), is_taken }
    }
}

/// Takes a condition apart into universal variables and the alternatives under them.
fn alternatives(condition: Condition, variables: &mut Vec<TypedName>, into: &mut Vec<Condition>) {
    match condition {
        Condition::Forall(own, inner) => {
            variables.extend(own);
            alternatives(*inner, variables, into);
        }
        Condition::Or(parts) => parts.into_iter().for_each(|part| alternatives(part, variables, into)),
        other => into.push(other),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::parse_condition;

    fn arity(invariant: &str) -> Option<usize> {
        let at = Name::new("at");
        Exclusion::of(&parse_condition(invariant).unwrap(), &BTreeSet::from([&at])).map(|it| it.arity())
    }

    #[test]
    fn an_exclusion_is_recognised_however_it_is_written() {
        for text in [
            "(forall (?a ?b ?p) (imply (and (dock ?p) (at ?a ?p) (at ?b ?p)) (= ?a ?b)))",
            "(not (exists (?a ?b) (and (not (= ?b ?a)) (at dock1 ?a) (at dock1 ?b))))",
            "(forall (?p ?a) (imply (at ?a ?p) (forall (?b) (or (= ?a ?b) (not (at ?b ?p))))))",
        ] {
            assert_eq!(arity(text), Some(1), "{text}");
        }
    }

    #[test]
    fn a_rule_about_pairs_of_places_or_of_robots_is_none() {
        assert_eq!(
            arity("(forall (?a ?b ?p ?q) (imply (and (at ?a ?p) (at ?b ?q) (next ?p ?q)) (= ?a ?b)))"),
            None
        );
        assert_eq!(
            arity("(forall (?a ?b ?p) (imply (and (at ?a ?p) (at ?b ?p)) (or (= ?a ?b) (pair ?a ?b))))"),
            None
        );
    }
}

//! *Closures*: facts that no action changes, but that an observation has changed so that steps become impossible, such
//! as a lane that is no longer connected.
//!
//! A standing team feeds in the world state. It lists the closures as unavailable, to explain why a mission has no
//! plan, and counts the *openings* of ways, after which a plan may be a detour.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Action, Condition, Domain, GroundAtom};
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::Literal;
use lamma_structure::actions::{atoms, conjuncts, fluents};

/// For the journal: each fact, and whether steps need it to hold.
pub(crate) type StoredClosures = Vec<(String, bool)>;

/// How conditions read a predicate that no action changes.
#[derive(Clone, Copy, Debug, Default)]
struct Reading {
    is_required: bool,
    is_forbidden: bool,
    is_read_by_moves: bool,
}

#[derive(Debug, Default)]
pub(crate) struct Closures {
    predicates: BTreeMap<Name, Reading>,
    /// The facts of `predicates` as they were last seen, and the arbiter's count of unexpected changes then.
    facts: BTreeSet<GroundAtom>,
    disturbances: Option<u64>,
    /// How often the facts of `predicates` had changed at the last look.
    changes: Option<u64>,
    /// The literals that have held, and no longer do.
    closed: BTreeSet<Literal>,
    /// How often a move has become possible.
    openings: u64,
}

impl Closures {
    /// `timed` are the predicates that timed literals change.
    pub fn new<'a>(
        domain: &Domain,
        moves: &BTreeSet<Name>,
        timed: impl Iterator<Item = &'a Name>,
    ) -> Closures {
        let mut changing = fluents(&domain.actions);
        changing.extend(timed.cloned());
        changing.extend(domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        let mut predicates: BTreeMap<Name, Reading> = BTreeMap::new();
        let of_action = |action: &Action| moves.contains(&action.name);
        let preconditions = domain.actions.iter().map(|action| (&action.precondition, of_action(action)));
        for (condition, is_move) in
            preconditions.chain(domain.axioms.iter().map(|axiom| (&axiom.body, false)))
        {
            for conjunct in conjuncts(condition) {
                for atom in atoms(conjunct).filter(|atom| !changing.contains(&atom.predicate)) {
                    let reading = predicates.entry(atom.predicate.clone()).or_default();
                    let is_negated = matches!(conjunct, Condition::Not(_));
                    reading.is_required |= !is_negated;
                    reading.is_forbidden |= is_negated;
                    reading.is_read_by_moves |= is_move;
                }
            }
        }
        Closures { predicates, ..Closures::default() }
    }

    /// Takes note of further predicates that timed literals change.
    pub(crate) fn ignore<'a>(&mut self, timed: impl Iterator<Item = &'a Name>) {
        for predicate in timed {
            if self.predicates.remove(predicate).is_some() {
                self.facts.retain(|fact| fact.predicate != *predicate);
                self.closed.retain(|literal| literal.atom.predicate != *predicate);
            }
        }
    }

    /// Takes note of what has been observed since the last call. A fact about an object that no longer `exists` closes nothing.
    /// `changes_of` counts the changes among a predicate's facts.
    pub(crate) fn follow(
        &mut self,
        facts: &BTreeSet<GroundAtom>,
        disturbances: u64,
        changes_of: impl Fn(&Name) -> u64,
        exists: impl Fn(&Name) -> bool,
    ) {
        let before = self.disturbances.replace(disturbances);
        if before == Some(disturbances) {
            return;
        }
        let is_watched = |fact: &&GroundAtom| self.predicates.contains_key(&fact.predicate);
        // Most observations are of loads, and leave the many facts of the map as they are.
        let changes = Some(self.predicates.keys().map(changes_of).sum::<u64>());
        let mut changed = Vec::new();
        if changes != self.changes {
            changed.extend(facts.symmetric_difference(&self.facts).filter(is_watched).cloned());
        }
        self.changes = changes;
        for atom in changed {
            let holds = facts.contains(&atom);
            if holds {
                self.facts.insert(atom.clone());
            } else {
                self.facts.remove(&atom);
            }
            if before.is_some() {
                self.note_change(Literal { atom, holds });
            }
        }
        self.closed.retain(|it| facts.contains(&it.atom) != it.holds && it.atom.args.iter().all(&exists));
    }

    /// A literal has come true.
    fn note_change(&mut self, Literal { atom, holds }: Literal) {
        let reading = self.predicates[&atom.predicate];
        let is_needed = |holds: bool| if holds { reading.is_required } else { reading.is_forbidden };
        self.openings += u64::from(reading.is_read_by_moves && is_needed(holds));
        if is_needed(!holds) {
            self.closed.insert(Literal { atom, holds: !holds });
        }
    }

    pub(crate) fn closed(&self) -> impl Iterator<Item = &Literal> {
        self.closed.iter()
    }

    pub(crate) fn openings(&self) -> u64 {
        self.openings
    }

    /// A closure in the world's own words. A fact that moves read about two places is a way between them.
    pub(crate) fn words(
        &self,
        Literal { atom, holds }: &Literal,
        is_place: impl Fn(&Name) -> bool,
    ) -> String {
        let predicate = &atom.predicate;
        let is_of_moves = self.predicates.get(predicate).is_some_and(|it| it.is_read_by_moves);
        let (mut places, others): (Vec<&Name>, Vec<&Name>) = atom.args.iter().partition(|arg| is_place(arg));
        places.sort();
        if let ([a, b], true) = (&places[..], is_of_moves) {
            let others = String::from_iter(others.iter().map(|name| format!(" {name}")));
            return match holds {
                true => format!("the {predicate}{others} between {a} and {b} is closed"),
                false => format!("the way{others} between {a} and {b} is {predicate}"),
            };
        }
        let names = Vec::from_iter(atom.args.iter().map(Name::as_str)).join(" and ");
        let subject = if names.is_empty() { names } else { format!(" for {names}") };
        let verb = if *holds { "no longer holds" } else { "now holds" };
        format!("{predicate} {verb}{subject}")
    }

    pub(crate) fn stored(&self) -> StoredClosures {
        self.closed.iter().map(|literal| (literal.atom.to_string(), literal.holds)).collect()
    }

    pub fn restore(&mut self, stored: &StoredClosures) {
        let literal = |(text, holds): &(String, bool)| {
            Some(Literal { atom: parse_ground_atom(text).ok()?, holds: *holds })
        };
        self.closed = stored.iter().filter_map(literal).collect();
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain};

    use super::*;

    const DOMAIN: &str =
        "(define (domain d) (:predicates (at ?r ?p) (lane ?a ?b) (wet ?p) (dock ?p) (done ?p))
      (:action go :parameters (?r ?a ?b) :precondition (and (at ?r ?a) (lane ?a ?b) (not (wet ?b)))
        :effect (and (not (at ?r ?a)) (at ?r ?b)))
      (:action work :parameters (?r ?p) :precondition (and (at ?r ?p) (dock ?p)) :effect (done ?p)))";

    fn new() -> Closures {
        let domain = parse_domain(&Source::new("d", DOMAIN)).unwrap().value;
        Closures::new(&domain, &[Name::new("go")].into(), std::iter::empty())
    }

    fn see(closures: &mut Closures, count: u64, facts: &str) -> Vec<String> {
        let facts = facts.split(',').map(|fact| parse_ground_atom(fact).unwrap()).collect();
        closures.follow(&facts, count, |_| count, |name| *name != "gone");
        closures.closed().map(|literal| closures.words(literal, |_| true)).collect()
    }

    #[test]
    fn what_steps_need_is_closed_while_it_is_missing() {
        let mut closures = new();
        assert!(see(&mut closures, 0, "(at r a),(lane b a),(lane a gone),(dock b),(wet c)").is_empty());
        let closed =
            ["dock no longer holds for b", "the lane between a and b is closed", "wet now holds for a"];
        assert_eq!(see(&mut closures, 1, "(at r b),(wet a),(wet c)"), closed);
        assert_eq!(closures.openings(), 0);

        let mut restarted = new();
        restarted.restore(&closures.stored());
        assert_eq!(see(&mut restarted, 1, "(wet a),(dock b)"), closed[1..]);
        assert_eq!(see(&mut restarted, 2, "(wet a),(dock b),(lane b a)"), closed[2..]);
        assert_eq!(restarted.openings(), 1);
    }
}

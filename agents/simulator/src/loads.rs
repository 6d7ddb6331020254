//! What an observation implies for the robots' loads, by the table of roles.
//!
//! The state variables miss this wherever the facts form no mutex group: where one predicate puts a load at a place or on
//! a robot, or where a load keeps a place while it is carried (it *rides*). A *hold* is the fact that a robot carries a
//! load, and its *companions* are the facts that change with it, such as a free hand.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_roles::{Load, Placed, Role, Roles};

use crate::observation::Observation;
use crate::work;

type Facts = BTreeSet<GroundAtom>;

pub(crate) struct Loads<'a> {
    pub roles: &'a Roles,
    /// The state before the observation.
    pub facts: &'a Facts,
    pub is_robot: &'a dyn Fn(&Name) -> bool,
}

impl Loads<'_> {
    /// A load that is observed elsewhere has left its robot, one that is observed on a robot takes up room there, and a
    /// riding load is where its robot is. Stated facts are never overridden.
    pub(crate) fn complete(&self, observation: &mut Observation) {
        let Loads { roles, facts, is_robot } = *self;
        let stated = observation.facts.iter().filter(|(_, holds)| **holds).map(|(fact, _)| fact.clone());
        let stated = Facts::from_iter(stated.filter(|fact| self.is_about_loads(fact)));
        if stated.is_empty() {
            return;
        }
        work::count(facts.len());
        let parts = roles.parts(facts);
        let taken = roles.loads(&stated, &parts, is_robot);
        let (gone, kept): (Vec<Load<'_>>, Vec<Load<'_>>) =
            roles.loads(facts, &parts, is_robot).into_iter().partition(|load| {
                let is_taken_over =
                    taken.iter().any(|new| new.object == load.object && new.fact != load.fact);
                let is_retracted = observation.says(load.fact) == Some(false);
                let mut places = stated.iter().filter_map(|fact| roles.lying(fact, is_robot));
                let is_elsewhere = places.any(|lying| {
                    lying.object() == load.object && (is_retracted || !self.rides_at(load, &lying, &stated))
                });
                !stated.contains(load.fact) && (is_taken_over || is_elsewhere)
            });
        let held = Vec::from_iter(
            taken.iter().chain(kept.iter().filter(|load| observation.says(load.fact).is_none())).copied(),
        );
        let mut implied = Vec::from_iter(taken.iter().flat_map(|load| roles.companions(load)));
        for load in &gone {
            implied.push((load.fact.clone(), false));
            for (fact, holds) in roles.companions(load) {
                // A robot with a further load is not empty.
                let is_shared =
                    held.iter().any(|other| roles.companions(other).iter().any(|(it, _)| *it == fact));
                if !is_shared {
                    implied.push((fact, !holds));
                }
            }
        }
        for load in &held {
            if stated.contains(load.fact) || self.position(load.carrier, &stated).is_some() {
                implied.extend(self.ride(load, &stated));
            }
        }
        for (fact, holds) in implied {
            observation.facts.entry(fact).or_insert(holds);
        }
    }

    /// Whether the observation says no more of loads than where a new object lies, which no robot can be holding.
    pub(crate) fn concerns_only(&self, new: &Name, observation: &Observation) -> bool {
        let stated = observation.facts.iter().filter(|(fact, holds)| **holds && self.is_about_loads(fact));
        let stated = Facts::from_iter(stated.map(|(fact, _)| fact.clone()));
        // A hold names its carrier, or a part of it such as a hand.
        let is_hold = |fact: &GroundAtom| {
            fact.args.iter().any(self.is_robot)
                || self.roles.entries_of(&fact.predicate).any(|it| matches!(it.role, Role::Carried(_)))
        };
        let lies = |fact| self.roles.lying(fact, self.is_robot).is_some_and(|it| it.object() == new);
        stated.iter().all(|fact| lies(fact) && !is_hold(fact))
    }

    fn is_about_loads(&self, fact: &GroundAtom) -> bool {
        let is_hold = self.roles.entries_of(&fact.predicate).any(|it| matches!(it.role, Role::Carried(_)));
        match self.roles.position(fact, self.is_robot) {
            Some(_) => !self.roles.riding().is_empty(),
            None => is_hold || self.roles.lying(fact, self.is_robot).is_some(),
        }
    }

    fn position<'f>(&self, robot: &Name, facts: &'f Facts) -> Option<Placed<'f>> {
        let all = self.roles.facts(facts, |role| *role == Role::Position);
        all.filter_map(|fact| self.roles.position(fact, self.is_robot)).find(|it| it.object() == robot)
    }

    /// Where a robot is after the observation. During a move, it may be nowhere.
    fn place_of<'f>(&'f self, robot: &Name, stated: &'f Facts) -> Option<Vec<&'f Name>> {
        Some(self.position(robot, stated).or_else(|| self.position(robot, self.facts))?.place())
    }

    /// Whether a load may be at this place and still on its robot.
    fn rides_at(&self, load: &Load<'_>, lying: &Placed<'_>, stated: &Facts) -> bool {
        self.roles.riding().contains(&lying.fact.predicate)
            && self.place_of(load.carrier, stated).is_none_or(|place| place == lying.place())
    }

    /// The changes that take a riding load to the place of its robot, unless its place is stated.
    fn ride(&self, load: &Load<'_>, stated: &Facts) -> Vec<(GroundAtom, bool)> {
        let riding = |facts| {
            let all = self.roles.facts(facts, |role| *role == Role::Lying);
            all.filter_map(|fact| self.roles.lying(fact, self.is_robot))
                .find(|it| it.object() == load.object && self.roles.riding().contains(&it.fact.predicate))
        };
        if self.roles.riding().is_empty() || riding(stated).is_some() {
            return Vec::new();
        }
        match (riding(self.facts), self.place_of(load.carrier, stated)) {
            (Some(old), Some(mut args)) if args != old.place() && args.len() == old.place().len() => {
                args.insert(old.subject, load.object);
                let new = GroundAtom::new(old.fact.predicate.clone(), args.into_iter().cloned());
                vec![(old.fact.clone(), false), (new, true)]
            }
            _ => Vec::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_ground_atom, parse_timed_domain};

    use super::*;

    /// One predicate puts a parcel in a room or on a robot.
    const SHARED: &str = "(:action go :parameters (?r - robot ?a ?b - room) :precondition (at ?r ?a)
          :effect (and (not (at ?r ?a)) (at ?r ?b)))
        (:action take :parameters (?r - robot ?p - parcel ?a - room) :precondition (and (at ?r ?a) (at ?p ?a) (free ?r))
          :effect (and (not (at ?p ?a)) (not (free ?r)) (at ?p ?r)))
        (:action give :parameters (?r - robot ?p - parcel ?a - room) :precondition (and (at ?r ?a) (at ?p ?r))
          :effect (and (at ?p ?a) (free ?r) (not (at ?p ?r)) (tired ?r)))";
    /// A loaded robot has a move of its own, which takes the parcel along.
    const RIDING: &str = "(:action go :parameters (?r - robot ?a ?b - room) :precondition (and (at ?r ?a) (free ?r))
          :effect (and (not (at ?r ?a)) (at ?r ?b)))
        (:action haul :parameters (?r - robot ?p - parcel ?a ?b - room) :precondition (and (at ?r ?a) (has ?r ?p))
          :effect (and (not (at ?r ?a)) (at ?r ?b) (not (in ?p ?a)) (in ?p ?b)))
        (:action take :parameters (?r - robot ?p - parcel ?a - room) :precondition (and (at ?r ?a) (in ?p ?a) (free ?r))
          :effect (and (not (free ?r)) (has ?r ?p)))
        (:action give :parameters (?r - robot ?p - parcel) :precondition (has ?r ?p)
          :effect (and (free ?r) (not (has ?r ?p))))";

    /// What follows from one observed fact. `!` negates.
    fn follows(actions: &str, state: &str, stated: &str) -> String {
        let text = format!("(define (domain d) (:types robot parcel room) {actions})");
        let roles = Roles::of(&parse_timed_domain(&Source::new("d", text)).unwrap().value.domain);
        let facts: Facts = state.split(',').map(|fact| parse_ground_atom(fact).unwrap()).collect();
        let (mut observation, stated) = (Observation::default(), parse_ground_atom(stated).unwrap());
        observation.imply(&stated);
        let is_robot = &|name: &Name| name.as_str().starts_with('r');
        Loads { roles: &roles, facts: &facts, is_robot }.complete(&mut observation);
        observation.facts.remove(&stated);
        observation
            .facts
            .iter()
            .map(|(fact, holds)| format!("{}{fact}", if *holds { "" } else { "!" }))
            .collect()
    }

    #[test]
    fn a_load_that_is_observed_elsewhere_frees_its_robot() {
        let state = "(at r1 hall),(at p r1),(at r2 hall),(free r2)";
        assert_eq!(follows(SHARED, state, "(at p store)"), "!(at p r1)(free r1)");
        assert_eq!(follows(SHARED, state, "(at p r2)"), "!(at p r1)(free r1)!(free r2)");
        assert_eq!(follows(SHARED, state, "(at r1 store)"), "");
        assert_eq!(follows(SHARED, &format!("{state},(at q r1)"), "(at p store)"), "!(at p r1)");
    }

    #[test]
    fn a_riding_load_is_where_its_robot_is_or_has_left_it() {
        let state = "(at r1 hall),(has r1 p),(in p hall)";
        assert_eq!(follows(RIDING, state, "(in p store)"), "(free r1)!(has r1 p)");
        assert_eq!(follows(RIDING, state, "(in p hall)"), "");
        assert_eq!(follows(RIDING, state, "(at r1 store)"), "!(in p hall)(in p store)");
    }
}

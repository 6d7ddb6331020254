//! Zones for one robot as state variables: either the zone is vacant, or one robot is at one of its places.
//!
//! The arbiter uses them to complete observations: a robot that is observed in a zone makes it occupied. A
//! *complement* is a negated fact written as a fact of its own. An *anonymous* fact is a robot's position
//! without the robot's name.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, Timing};
use lamma_planner::WorldState;
use lamma_structure::{Robot, Roles, Structure, World, anonymous};

use crate::complements::{is_complement, negation};
use crate::config::WorldConfig;
use crate::work;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ZoneId(usize);

#[derive(Debug, Default)]
pub(crate) struct Zones {
    /// By zone: the fact or complement that says that it is vacant.
    vacancies: Vec<GroundAtom>,
    /// The zone of each vacancy fact, and of the anonymous fact of each place.
    zone_of: BTreeMap<GroundAtom, ZoneId>,
    /// The predicates that say where a robot is, each with the position of the robot among its arguments.
    positions: BTreeMap<Name, usize>,
    /// The robots' names, since the predicates in `positions` may be about loads too.
    robots: BTreeSet<Name>,
}

impl Zones {
    /// The zones of a world at its start, if it has any.
    pub fn of(config: &WorldConfig, timing: &Timing, state: &WorldState) -> Option<Zones> {
        // What happens to a lost robot, or what staff do with one, is no move, and yet frees its zone.
        let mut domain = config.domain.clone();
        let is_skill = |action: &Name| config.agents.iter().any(|spec| spec.skills.contains(action));
        domain
            .actions
            .retain(|action| Some(&action.name) != config.on_lost.as_ref() && is_skill(&action.name));
        if !Roles::may_have_zones(&domain) {
            return None;
        }
        let members = config.agents.iter().filter(|spec| !spec.skills.is_empty());
        let robots = members.map(|spec| Robot { name: spec.name.clone(), skills: spec.skills.clone() });
        let map = World::at_start(&domain, timing, &config.objects, state, robots.collect(), |world| {
            Structure::at_start(world).unwrap_or_default().map
        })?;
        let mut zones = Zones { positions: map.roles.positions.clone(), ..Zones::default() };
        zones.set_robots(config.agents.iter().map(|spec| &spec.name));
        // `room` is how many more robots fit, so the sum is the zone's capacity. It also exceeds 1 if a robot starts in
        // a zone that is marked vacant, which shows that the fact does not mean vacancy.
        for zone in map.zones.iter().filter(|zone| zone.room + map.robots_in(zone) <= 1) {
            let Some(literal) = &zone.vacancy else { continue };
            let vacancy = if literal.holds { literal.atom.clone() } else { negation(&literal.atom) };
            let id = ZoneId(zones.vacancies.len());
            let values = zone.places.iter().map(|&place| &map.places[place]).chain([&vacancy]);
            zones.zone_of.extend(values.map(|value| (value.clone(), id)));
            zones.vacancies.push(vacancy);
        }
        (!zones.vacancies.is_empty()).then_some(zones)
    }

    pub(crate) fn set_robots<'a>(&mut self, robots: impl Iterator<Item = &'a Name>) {
        if !self.positions.is_empty() {
            self.robots = robots.inspect(|_| work::count(1)).cloned().collect();
        }
    }

    /// The zone of which this is a value.
    pub(crate) fn zone_of(&self, value: &GroundAtom) -> Option<ZoneId> {
        let Some(&at) = self.positions.get(&value.predicate) else { return self.zone_of.get(value).copied() };
        let robot = value.args.get(at).filter(|object| self.robots.contains(*object))?;
        self.zone_of.get(&anonymous(value, robot)).copied()
    }

    pub(crate) fn vacancy(&self, zone: ZoneId) -> &GroundAtom {
        &self.vacancies[zone.0]
    }

    /// The values of a zone that hold.
    pub fn values(&self, zone: ZoneId, facts: &BTreeSet<GroundAtom>) -> Vec<GroundAtom> {
        let vacancy = self.vacancy(zone);
        let is_vacant = match is_complement(&vacancy.predicate) {
            true => !facts.contains(&negation(vacancy)),
            false => facts.contains(vacancy),
        };
        let mut values = Vec::from_iter(is_vacant.then(|| vacancy.clone()));
        for predicate in self.positions.keys() {
            let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
            let positions = facts.range(first..).take_while(|fact| fact.predicate == *predicate);
            values.extend(positions.filter(|fact| self.zone_of(fact) == Some(zone)).cloned());
        }
        values
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain, parse_ground_atom, parse_problem};
    use lamma_planner::Interpreter;

    use super::*;
    use crate::config::AgentSpec;
    use crate::observation::Observation;
    use crate::variables::Variables;

    /// The aisle `z` has the places `b` and `c`, and `FREE` and `TAKEN` stand for its two states.
    const DOMAIN: &str = "(define (domain d) (:requirements :typing :negative-preconditions) (:types robot load spot aisle)
      (:predicates (on ?x - object ?p - spot) (way ?a ?b - spot) (door ?z - aisle ?a ?b - spot) (sign ?z - aisle))
      (:action go :parameters (?r - robot ?a ?b - spot) :precondition (and (on ?r ?a) (way ?a ?b))
        :effect (and (not (on ?r ?a)) (on ?r ?b)))
      (:action enter :parameters (?r - robot ?z - aisle ?a ?b - spot) :precondition (and (on ?r ?a) (door ?z ?a ?b) FREE)
        :effect (and (not (on ?r ?a)) (on ?r ?b) TAKEN))
      (:action leave :parameters (?r - robot ?z - aisle ?a ?b - spot) :precondition (and (on ?r ?a) (door ?z ?b ?a))
        :effect (and (not (on ?r ?a)) (on ?r ?b) FREE))
      (:action tow :parameters (?r - robot ?z - aisle) :effect FREE))";
    const PROBLEM: &str =
        "(define (problem p) (:domain d) (:objects r s - robot box - load a b c d - spot z - aisle)
      (:init (door z a b) (door z d c) (way b c) (way c b) (on r a) (on s d) (on box b) SIGN) (:goal (and)))";

    /// Applies these observations in turn. For each: whether the aisle is vacant afterwards, or the refusal.
    fn vacancies(is_sign_vacancy: bool, observations: &[&str]) -> Vec<Result<bool, String>> {
        let (free, taken, sign) = match is_sign_vacancy {
            true => ("(sign ?z)", "(not (sign ?z))", "(sign z)"),
            false => ("(not (sign ?z))", "(sign ?z)", ""),
        };
        let domain = DOMAIN.replace("FREE", free).replace("TAKEN", taken);
        let domain = parse_domain(&Source::new("d", domain)).unwrap().value;
        let problem = parse_problem(&Source::new("p", PROBLEM.replace("SIGN", sign))).unwrap().value;
        let mut state = Interpreter::new(&domain, &problem.objects).unwrap().initial(&problem.init).unwrap();
        let skills = || domain.actions.iter().map(|action| action.name.clone()).collect();
        let config = WorldConfig {
            agents: ["r", "s"].map(|name| AgentSpec { name: Name::new(name), skills: skills() }).into(),
            domain,
            objects: problem.objects,
            init: problem.init,
            on_lost: Some(Name::new("tow")),
            step_ms: 0,
            events: vec![],
            travel: None,
        };
        let zones = Zones::of(&config, &Timing::default(), &state).unwrap();
        let variables = Variables::of(&config.domain, &state.facts, zones);
        let observe = |text: &&str| {
            let mut observation = Observation::default();
            observation.imply(&parse_ground_atom(text).unwrap());
            variables.complete(&mut observation, &state.facts).map_err(|error| error.to_string())?;
            observation.apply(&mut state);
            Ok(state.facts.contains(&GroundAtom::new("sign", ["z"])) == is_sign_vacancy)
        };
        observations.iter().map(observe).collect()
    }

    #[test]
    fn an_observed_robot_takes_and_frees_a_zone_and_a_load_does_not() {
        for polarity in [true, false] {
            let found = vacancies(polarity, &["(on box c)", "(on r b)", "(on r c)", "(on r a)"]);
            assert_eq!(found, [Ok(true), Ok(false), Ok(false), Ok(true)]);
        }
    }

    #[test]
    fn a_second_robot_in_a_zone_is_refused() {
        for polarity in [true, false] {
            let refusal = vacancies(polarity, &["(on r b)", "(on s c)"]).remove(1).unwrap_err();
            assert!(refusal.contains("it contradicts (on r b)"), "{refusal}");
        }
    }
}

//! Central improvement and joint search.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_machine::household::team::household_limits;
use lamma_pddl::ast::{Condition, GroundAtom, TypedName};
use lamma_pddl::{Name, Source, parse_condition, parse_domain};
use lamma_planner::travel::Travel;
use lamma_planning::auction::alone::plan;
use lamma_planning::mission::Subjects;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::team_plan::world_state;
use lamma_planning::team::{Member, Team};

const DOMAIN: &str = "(define (domain street) (:requirements :adl) (:types robot house)
      (:predicates (at ?r - robot ?h - house) (in ?a ?b - object) (swept ?h - house))
      (:action go :parameters (?r - robot ?h - house) :precondition (and)
        :effect (and (forall (?o - house) (not (at ?r ?o))) (at ?r ?h)))
      (:action sweep :parameters (?r - robot ?h - house) :precondition (at ?r ?h) :effect (swept ?h)))";

/// A street with houses two steps apart, and robots at its first.
fn street(robots: &[&str]) -> (Team, BTreeSet<GroundAtom>) {
    let domain = Arc::new(parse_domain(&Source::new("street", DOMAIN)).unwrap().value);
    let houses = ["home", "a", "b", "c"];
    let place = |house: usize| (Name::new(houses[house]), house);
    let steps = |from: usize| (0..4).map(|to| 2 * from.abs_diff(to) as u32).collect();
    let travel = Travel {
        action: Name::new("go"),
        at: Name::new("at"),
        inside: Name::new("in"),
        place_of: (0..4).map(place).collect(),
        elsewhere: 0,
        steps: (0..4).map(steps).collect(),
    };
    let member = |name: &&str| Member { name: Name::new(name), domain: domain.clone() };
    let objects = robots.iter().map(|r| TypedName::new(*r, "robot"));
    let team = Team {
        members: robots.iter().map(member).collect(),
        objects: objects.chain(houses.iter().map(|h| TypedName::new(*h, "house"))).collect(),
        domain: domain.clone(),
        relaxations: Vec::new(),
        numbers: Default::default(),
        skill_facts: Default::default(),
        travel: Some(Arc::new(travel)),
    };
    let facts = robots.iter().map(|r| GroundAtom::new("at", [*r, "home"])).collect();
    (team, facts)
}

fn all_swept() -> Condition {
    parse_condition("(and (swept a) (swept b) (swept c))").unwrap()
}

#[test]
fn errands_are_done_on_the_way_and_shared() {
    // Alone: 6 steps to the last house, and three to sweep. Of two, one goes straight to the last house.
    for (robots, makespan) in [(&["r1"][..], 9.0), (&["r1", "r2"], 7.0)] {
        let (team, facts) = street(robots);
        let subgoals = MissionSpec::of_parts(&all_swept(), &Subjects::default()).subgoals;
        let plan = plan(&Arc::new(team), world_state(&facts), &subgoals, Some(household_limits()));
        assert_eq!(plan.unwrap().makespan, makespan);
    }
}

#[test]
fn one_goal_is_shared_among_the_team() {
    let (team, facts) = street(&["r1", "r2", "r3"]);
    let (team, subgoals) =
        (Arc::new(Team { travel: None, ..team }), MissionSpec::of_goal(&all_swept()).subgoals);
    assert_eq!(plan(&team, world_state(&facts), &subgoals, Some(household_limits())).unwrap().makespan, 2.0);
}

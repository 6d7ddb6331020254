//! Central improvement and joint search, in a run's plan and through the released functions for plans made by hand.

#![allow(deprecated, reason = "released functions keep working")]

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use lamma_coordinator::allocation::PackageSpec;
use lamma_coordinator::combine::{combine, world_state};
use lamma_coordinator::joint::{JointInput, plan_jointly};
use lamma_coordinator::merge::Merger;
use lamma_coordinator::shorten::{Shorten, Wanted, household_limits, shorten};
use lamma_coordinator::{Member, Team, Understanding, internal};
use lamma_pddl::ast::{Condition, GroundAtom, TypedName};
use lamma_pddl::{Name, Source, parse_condition, parse_domain};
use lamma_planner::GroundAct;
use lamma_planner::travel::Travel;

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
        numbers: Vec::new(),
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
        let subgoals = Understanding::of_parts(&all_swept()).subgoals;
        let plan = internal::plan(&Arc::new(team), world_state(&facts), &subgoals, Some(household_limits()));
        assert_eq!(plan.unwrap().makespan, makespan);
    }
}

#[test]
fn a_plan_made_by_hand_is_combined_and_shortened() {
    let ((team, facts), goal, never) = (street(&["r1", "r2"]), all_swept(), AtomicBool::new(false));
    let interpreter = team.interpreter().unwrap();
    let errand = |house| ["go", "sweep"].map(|action| GroundAct::new(action, ["r1", house]));
    let acts = [vec![GroundAct::new("go", ["r1", "b"])], ["c", "a", "b"].map(errand).concat()].concat();
    let mut merger = Merger::new(world_state(&facts));
    merger.merge(&interpreter, 0, 0, &acts, &interpreter.ground_condition(&goal).unwrap()).unwrap();
    let (after, asked_after) = (Vec::new(), Vec::new());
    let package =
        PackageSpec { member: 0, goal: goal.clone(), subgoals: vec![0], after, asked_after, fallback: None };
    let plan = combine(&team, &interpreter, &merger, &[package], &goal, &never).unwrap();
    assert_eq!((plan.timeline.len(), plan.makespan), (6, 15.0));

    let wanted = Some(vec![Wanted { goal: goal.clone(), after: Vec::new(), by: None }]);
    let how = Shorten { available: vec![0, 1], bound: 0.0, wanted, limits: household_limits() };
    let shorter = shorten(&team, &interpreter, &merger, plan, &goal, &how, &never);
    assert_eq!((shorter.plan.makespan, shorter.bound), (7.0, 7.0));
    assert_eq!(Vec::from_iter(shorter.packages.unwrap().iter().map(|package| package.member)), [0, 1]);
}

#[test]
fn a_team_is_planned_for_without_an_auction() {
    let (team, facts) = street(&["r1", "r2", "r3"]);
    let (team, goal, makespan) = (Arc::new(Team { travel: None, ..team }), all_swept(), household_limits());
    let input = JointInput { team, available: vec![0, 1, 2], facts, goal, time_ms: 60_000, makespan };
    let joint = plan_jointly(&input, &AtomicBool::new(false)).unwrap();
    assert_eq!((joint.plan.makespan, joint.allocation.lower_bound), (2.0, 2.0));
    assert!(joint.end.contains(&GroundAtom::new("swept", ["c"])));
}

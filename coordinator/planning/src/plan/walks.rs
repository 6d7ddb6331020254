//! Random valid plans in a small world with every kind of condition and effect, for the tests of this folder.

use std::sync::Arc;

use lamma_pddl::{Name, Source, parse_domain, parse_problem};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, WorldState};

use super::model::Model;
use super::request::Request;
use crate::team::{Member, Team};

/// Conditional effects of both kinds, a disjunction, a number, a counter and a derived fact.
const DOMAIN: &str = "(define (domain d) (:requirements :adl :numeric-fluents :derived-predicates)
  (:types bot spot) (:predicates (at ?r - bot ?s - spot) (lit ?s - spot) (wet ?s - spot) (shiny ?s - spot))
  (:functions (water) (rags))
  (:derived (shiny ?s - spot) (and (wet ?s) (not (lit ?s))))
  (:action go :parameters (?r - bot ?s - spot)
    :effect (and (forall (?o - spot) (and (not (at ?r ?o)) (when (and (lit ?o) (lit ?s)) (at ?r ?o)))) (at ?r ?s)))
  (:action flip :parameters (?r - bot ?s - spot) :precondition (and (at ?r ?s) (< (rags) 3))
    :effect (and (increase (rags) 1) (when (lit ?s) (not (lit ?s))) (when (not (lit ?s)) (lit ?s))))
  (:action pour :parameters (?r - bot ?s - spot) :precondition (or (at ?r ?s) (lit ?s) (> (water) 2))
    :effect (and (when (> (water) 0) (and (wet ?s) (decrease (water) 1))) (when (< (water) 1) (not (at ?r ?s)))))
  (:action mop :parameters (?r - bot ?s - spot) :precondition (and (shiny ?s) (>= (rags) 2))
    :effect (and (decrease (rags) 1.5) (not (wet ?s)) (increase (water) 2))))";
const PROBLEM: &str = "(define (problem p) (:domain d) (:objects a b c - bot x y z - spot)
  (:init (at a x) (lit y) (= (water) 3) (= (rags) 1)) (:goal (and)))";

/// The world with its axiom, and without. There, `lit` and `wet` are linked only.
pub fn requests() -> [Request; 2] {
    let plain = DOMAIN.replace("(:derived (shiny ?s - spot) (and (wet ?s) (not (lit ?s))))", "");
    let plain = plain.replace("(and (shiny ?s)", "(and (wet ?s)");
    [DOMAIN, &plain].map(|text| {
        let domain = Arc::new(parse_domain(&Source::new("d", text)).unwrap().value);
        let problem = parse_problem(&Source::new("p", PROBLEM)).unwrap().value;
        let members = ["a", "b", "c"].map(|name| Member { name: Name::new(name), domain: domain.clone() });
        let team = Team { members: members.into(), domain, objects: problem.objects, ..Team::of_names([]) };
        let start = team.interpreter().unwrap().initial(&problem.init).unwrap();
        Request::new(Arc::new(team), start)
    })
}

/// A seeded source of choices.
pub struct Walker(pub u64);

impl Walker {
    pub fn below(&mut self, count: usize) -> usize {
        self.0 = self.0.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        (self.0 >> 33) as usize % count
    }

    /// Valid steps from the model's start, and the state after them.
    pub fn walk(&mut self, model: &Model) -> (Vec<TeamStep>, WorldState) {
        let (mut state, mut steps) = (model.start.clone(), Vec::new());
        while steps.len() < 14 {
            let args = [["a", "b", "c"][self.below(3)], ["x", "y", "z"][self.below(3)]];
            let step = model.step(&GroundAct::new(["go", "flip", "pour", "mop"][self.below(4)], args));
            steps.extend(step.filter(|step| model.interpreter.apply(&mut state, &step.action).is_ok()));
        }
        (steps, state)
    }
}

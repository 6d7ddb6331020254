//! Whether a robot is stranded: it has too little left of what moving uses up to reach a place where it can refill.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_bidding::schema::{destinations, effects, has_actor};
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, AssignOp, Atom, Condition, Domain, Effect, GroundAtom, Signature};
use lamma_planner::{Limits, Outcome, SearchOptions, WorldState, ground, solve};

use crate::auction::Request;
use crate::operations::lacks_reserve_in_traffic;
use crate::team::problem::joint_problem;

const REFILLED: &str = "lamma-refilled";
const EXPANSIONS: u64 = 20_000;
/// More than any way uses up.
const PLENTY: f64 = 1e9;

/// The actor's numbers that the action changes in one of these ways.
fn own_numbers<'a>(action: &'a Action, ways: &'a [AssignOp]) -> impl Iterator<Item = &'a Name> {
    effects(&action.effect).into_iter().filter_map(move |effect| match effect {
        Effect::Assign(way, term, _) if ways.contains(way) && has_actor(action, &term.args) => {
            Some(&term.function)
        }
        _ => None,
    })
}

fn refills(action: &Action) -> impl Iterator<Item = &Name> {
    own_numbers(action, &[AssignOp::Increase, AssignOp::Assign])
}

/// The actions that move their actor.
pub(super) fn moves(domain: &Domain) -> impl Iterator<Item = &Action> {
    domain.actions.iter().filter(|action| !destinations(action).is_empty())
}

/// The functions that moving uses up and that can be refilled.
pub(super) fn consumables(domain: &Domain) -> BTreeSet<Name> {
    let used: BTreeSet<&Name> =
        moves(domain).flat_map(|action| own_numbers(action, &[AssignOp::Decrease])).collect();
    domain.actions.iter().flat_map(refills).filter(|name| used.contains(name)).cloned().collect()
}

/// A search for one robot's way to a refill.
#[derive(Clone, Debug)]
pub(super) struct RangeCheck {
    pub member: usize,
    /// For that robot alone.
    pub request: Request,
}

impl RangeCheck {
    /// Why the robot is stranded: there is no way with what it has, and there would be one with more.
    pub fn run(&self, cancel: &AtomicBool) -> Option<String> {
        let Request { team, state, .. } = &self.request;
        let (robot, consumables) = (&team.members[self.member].name, consumables(&team.domain));
        let (mut full, mut levels) = (state.clone(), Vec::new());
        for (term, value) in &mut full.values {
            if consumables.contains(&term.predicate) && term.args.contains(robot) {
                levels.push(format!("{term} is {value}"));
                *value = PLENTY;
            }
        }
        // A search would take the other robots for walls.
        let is_stranded = lacks_reserve_in_traffic(&self.request).unwrap_or_else(|| {
            matches!(self.search(state, &consumables, cancel), Some(Outcome::Unsolvable(_)))
                && matches!(self.search(&full, &consumables, cancel), Some(Outcome::Found(_)))
        });
        is_stranded.then(|| format!("{}: too little to reach a place to refill", levels.join(", ")))
    }

    fn search(
        &self,
        state: &WorldState,
        consumables: &BTreeSet<Name>,
        cancel: &AtomicBool,
    ) -> Option<Outcome> {
        let team = self.request.team.with_numbers(state);
        let (mut domain, skills): (Domain, Vec<GroundAtom>) = team.joint(&[self.member]);
        let refilled = Atom { predicate: Name::new(REFILLED), args: Vec::new() };
        domain.predicates.push(Signature { name: Name::new(REFILLED), params: Vec::new(), private_to: None });
        for action in &mut domain.actions {
            if refills(action).any(|name| consumables.contains(name)) {
                action.effect = Effect::Add(refilled.clone());
            }
        }
        let problem = joint_problem(&team, &state.facts, &skills, &Condition::Atom(refilled));
        let limits = Limits { expansions: Some(EXPANSIONS), ..Limits::default() };
        let task = ground(&domain, &problem, &limits.for_grounding(cancel)).ok()?;
        Some(solve(
            &task,
            &SearchOptions { improvement: Some(0), ..SearchOptions::default() },
            &limits,
            cancel,
        ))
    }
}

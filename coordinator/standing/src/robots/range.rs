//! Whether a robot is stranded: it has too little left of what moving uses up to reach a place where it can refill.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Effect, Signature};
use lamma_planner::{Limits, Outcome, SearchOptions, WorldState, ground, solve};
use lamma_planning::auction::Request;
use lamma_planning::mission::bans::{Ban, restrict};
use lamma_planning::operations::lacks_reserve_in_traffic;
use lamma_planning::team::problem::joint_problem;
use lamma_protocol::message::Act;
use lamma_rolling::FailingStep;
use lamma_structure::{Consumables, least_levels};

const REFILLED: &str = "lamma-refilled";
const EXPANSIONS: u64 = 20_000;
/// More than any way uses up.
const PLENTY: f64 = 1e9;

/// A search for one robot's way to a refill.
#[derive(Clone, Debug)]
pub(crate) struct RangeCheck {
    pub member: usize,
    /// For that robot alone.
    pub request: Request,
    /// The refills that do not work.
    pub dead_refills: BTreeSet<FailingStep>,
}

impl RangeCheck {
    /// Why the robot is stranded: there is no way with what it has, and there would be one with more.
    pub fn run(&self, cancel: &AtomicBool) -> Option<String> {
        let Request { team, state, constraints, .. } = &self.request;
        let robot = &team.members[self.member].name;
        let consumables = Consumables::of(&team.domain);
        // The checks below know no rules, so they are given only what lies above the rules' bounds.
        let bounds = team
            .interpreter()
            .map(|it| least_levels(&constraints.monitors, &it, state, |name| consumables.sign(name)))
            .unwrap_or_default();
        let mut full = state.clone();
        let mut usable = state.clone();
        let mut levels = Vec::new();
        for (term, value) in &mut full.values {
            if let Some(sign) = consumables.sign(&term.predicate)
                && term.args.contains(robot)
            {
                levels.push(format!("{term} is {value}"));
                usable.values.insert(
                    term.clone(),
                    *value - sign * bounds.get(term).map_or(0.0, |bound| sign.max(0.0) * bound.max(0.0)),
                );
                *value = sign * PLENTY;
            }
        }
        let is_stranded = |bans: &[Ban]| {
            let request = Request {
                bans: [&self.request.bans, bans].concat(),
                state: usable.clone(),
                ..self.request.clone()
            };
            // A search would take the other robots for walls.
            lacks_reserve_in_traffic(&request).unwrap_or_else(|| {
                matches!(self.search(&usable, bans, &consumables, cancel), Some(Outcome::Unsolvable(_)))
                    && matches!(self.search(&full, bans, &consumables, cancel), Some(Outcome::Found(_)))
            })
        };
        let why = format!("{}: too low to reach a refill point", levels.join(", "));
        let why = if bounds.keys().any(|term| term.args.contains(robot)) {
            format!("{why} within the rules")
        } else {
            why
        };
        if is_stranded(&[]) {
            return Some(why);
        }
        let dead = &self.dead_refills;
        let names = Vec::from_iter(dead.iter().map(|step| Act::new(&step.action, &step.args).to_string()));
        (!dead.is_empty() && is_stranded(&Vec::from_iter(dead.iter().map(FailingStep::ban))))
            .then(|| format!("{why} that works (these refills failed repeatedly: {})", names.join(", ")))
    }

    fn search(
        &self,
        state: &WorldState,
        bans: &[Ban],
        consumables: &Consumables,
        cancel: &AtomicBool,
    ) -> Option<Outcome> {
        let team = self.request.team.with_numbers(state);
        let (domain, skills) = team.joint(&[self.member]);
        let mut domain = restrict(&domain, bans);
        let refilled = Atom { predicate: Name::new(REFILLED), args: Vec::new() };
        domain.predicates.push(Signature { name: Name::new(REFILLED), params: Vec::new(), private_to: None });
        for action in &mut domain.actions {
            if consumables.is_refill(action) {
                action.effect = Effect::Add(refilled.clone());
            }
        }
        let problem = joint_problem(&team, &state.facts, &skills, &Condition::Atom(refilled));
        let limits =
            Limits { expansions: Some(EXPANSIONS), time: Some(self.request.time), ..Limits::default() };
        let task = ground(&domain, &problem, &limits.for_grounding(cancel)).ok()?;
        Some(solve(
            &task,
            &SearchOptions { improvement: Some(0), ..SearchOptions::default() },
            &limits,
            cancel,
        ))
    }
}

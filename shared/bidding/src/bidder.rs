//! A robot's answer to a call: a plan in its own domain.
//!
//! Each robot's process passes the coordinator's calls for bids to a [`Bidder`]. A call is a PDDL problem with *terms*,
//! such as the actor, further preconditions and prices, which are compiled into the domain before the search.

use std::collections::{BTreeMap, VecDeque};
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Domain, Effect, GroundAtom, Init, Problem, Signature, Term};
use lamma_planner::{
    GroundAct, GroundError, GroundLimits, Limits, Outcome, SearchOptions, Task, ground, solve, validate,
};
use lamma_protocol::message::{Act, Answer, Call, PlanResult};

use crate::call::{CallError, Terms, problem_of};
use crate::guards::{keep_guards_of, mentioned_in};
use crate::prices::price;
use crate::rebid::Rebid;
use crate::reserve::{until_done, with_refill};
use crate::schema::{minimise_time, require};
use crate::side_effects::without_side_effects;

/// States evaluated to shorten a first plan: each step saved may be a time step of the whole team.
const IMPROVEMENT: u64 = 600;
/// Operators in the grounded tasks that one robot keeps: a few megabytes.
const KEPT_OPERATORS: usize = 40_000;
/// The most grounded tasks that one robot keeps. With more, fewer calls are grounded anew, at the price of memory.
const KEPT_TASKS: usize = 32;
/// The largest task that a robot grounds, in instances of actions and effects. A whole team may be asked at once.
const INSTANCES: usize = 2_000_000;

/// Answers calls, and keeps the grounding of each goal for the next call about it.
///
/// Robots that share a process may share a bidder. Each has its own cache, so its bids do not depend on the others.
#[derive(Debug, Default)]
pub struct Bidder {
    kept: BTreeMap<Option<Name>, VecDeque<Grounded>>,
    reused: u64,
}

#[derive(Debug)]
struct Grounded {
    terms: Terms,
    goal: Condition,
    task: Task,
}

impl Bidder {
    /// Answers a call. Without a `time` for grounding and search, the same calls give the same bids on every machine.
    pub fn bid(
        &mut self,
        domain: &Domain,
        call: &Call,
        expansions: u64,
        time: Option<Duration>,
        cancel: &AtomicBool,
    ) -> Answer {
        let answer = match call {
            Call::Team { .. } => Rebid::of(call).map(|rebid| rebid.answer(cancel)),
            Call::Own { .. } => self.answer(domain, call, expansions, time, cancel).map(Answer::new),
        };
        answer.unwrap_or_else(|error| Answer::new(PlanResult::Malformed(error.to_string())))
    }

    fn answer(
        &mut self,
        domain: &Domain,
        call: &Call,
        expansions: u64,
        time: Option<Duration>,
        cancel: &AtomicBool,
    ) -> Result<PlanResult, CallError> {
        let (terms, mut problem) = (Terms::of(call)?, problem_of(call)?);
        let domain = under(&terms, domain, &mut problem);
        let expansions = Some(terms.expansions.unwrap_or(u64::MAX).min(expansions));
        let limits = Limits { expansions, time, ..Limits::default() };
        let whole = limits.for_grounding(cancel);
        let bid = |acts: &[GroundAct]| found(without_side_effects(&domain, &problem, acts).iter());
        if let Some((extended, refilled)) = terms.reserve.then(|| with_refill(&domain, &problem)).flatten()
            && let Ok(Outcome::Found(plan)) = self.plan(&terms, &extended, &refilled, &limits, cancel)
        {
            return Ok(bid(until_done(&domain, &problem, &plan.acts)));
        }
        Ok(match self.plan(&terms, &domain, &problem, &limits.after(&whole), cancel) {
            Ok(Outcome::Found(plan)) => bid(&plan.acts),
            Ok(Outcome::Unsolvable(reason)) => PlanResult::Infeasible(reason.to_string()),
            Ok(Outcome::GaveUp(limit)) | Err(GroundError::GaveUp(limit)) => {
                PlanResult::GaveUp(limit.to_string())
            }
            Err(error) => PlanResult::Malformed(error.to_string()),
        })
    }

    fn plan(
        &mut self,
        terms: &Terms,
        domain: &Domain,
        problem: &Problem,
        limits: &Limits,
        cancel: &AtomicBool,
    ) -> Result<Outcome, GroundError> {
        let options = SearchOptions { improvement: Some(IMPROVEMENT), ..SearchOptions::default() };
        let grounding = GroundLimits { instances: INSTANCES, ..limits.for_grounding(cancel) };
        let kept = self.kept.entry(terms.actor.clone()).or_default();
        let known = kept.iter().position(|known| known.goal == problem.goal && known.terms == *terms);
        if let Some(mut known) = known.and_then(|at| kept.remove(at)) {
            let facts = problem.init.iter().filter_map(|item| match item {
                Init::Fact(fact) => Some(fact),
                Init::Value(..) => None,
            });
            known.task.restart(&facts.collect());
            if let Outcome::Found(plan) = solve(&known.task, &options, limits, cancel)
                && validate(domain, problem, &plan.acts).is_ok_and(|verdict| verdict.is_valid())
            {
                kept.push_back(known);
                self.reused += 1;
                return Ok(Outcome::Found(plan));
            }
        }
        let task = ground(domain, problem, &grounding)?;
        let outcome = solve(&task, &options, &limits.after(&grounding), cancel);
        // Grounding prunes by the initial values of numbers, so such a task fits no other state.
        if matches!(outcome, Outcome::Found(_)) && !task.has_numbers() {
            kept.push_back(Grounded { terms: terms.clone(), goal: problem.goal.clone(), task });
            while kept.len() > KEPT_TASKS
                || kept.iter().map(|k| k.task.operators.len()).sum::<usize>() > KEPT_OPERATORS
            {
                kept.pop_front();
            }
        }
        Ok(outcome)
    }
}

pub(crate) fn found<'a>(acts: impl Iterator<Item = &'a GroundAct>) -> PlanResult {
    PlanResult::Found(acts.map(|act| Act::new(&act.action, &act.args)).collect())
}

/// Compiles the terms into the task.
pub(crate) fn under(terms: &Terms, domain: &Domain, problem: &mut Problem) -> Domain {
    let mut domain = domain.clone();
    price(&mut domain, &terms.prices);
    terms.outline.apply(&mut domain);
    for action in &mut domain.actions {
        let name = action.name.clone();
        for (_, condition) in terms.required.iter().filter(|(of, _)| *of == name) {
            require(action, condition.clone());
        }
        let added = terms.effects.iter().filter(|(of, _)| *of == name).map(|(_, effect)| effect);
        if added.clone().next().is_some() {
            action.effect =
                Effect::And(action.effect.conjuncts().into_iter().chain(added).cloned().collect());
        }
    }
    if terms.outline.is_excerpt {
        keep_guards_of(&mut domain, &mentioned_in(problem));
    }
    let declared = |name: &Name, arity: usize| {
        let params =
            (0..arity).map(|at| lamma_pddl::ast::TypedName::new(format!("x{at}"), "object")).collect();
        Signature { name: name.clone(), params, private_to: None }
    };
    domain.predicates.extend(terms.predicates.iter().map(|(name, arity)| declared(name, *arity)));
    domain.functions.extend(terms.functions.iter().map(|name| declared(name, 0)));
    if let Some(actor) = &terms.actor {
        let acts = Name::new("lamma-bidder");
        for action in domain.actions.iter_mut().filter(|action| !action.params.is_empty()) {
            let args = vec![Term::Variable(action.params[0].name.clone())];
            require(action, Condition::Atom(Atom { predicate: acts.clone(), args }));
        }
        problem.init.push(Init::Fact(GroundAtom::new(acts.clone(), [actor.clone()])));
        let params = vec![lamma_pddl::ast::TypedName::new("robot", "object")];
        domain.predicates.push(Signature { name: acts, params, private_to: None });
    }
    if problem.metric.is_none() {
        problem.metric = minimise_time(&mut domain);
    }
    domain
}

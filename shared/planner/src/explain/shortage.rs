//! Finds the resource that runs out. Each is made unlimited in turn, and a plan that is then found is carried out in the real
//! task up to the step that fails.
//!
//! Durative actions are single steps here and time is ignored, so the answer is a hint and proves nothing.

use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::{Action, AssignOp, Atom, Condition, Domain, Effect, Init, Problem};
use lamma_pddl::{Name, Timing};

use super::missing::Explainer;
use crate::ground::{GroundLimits, ground};
use crate::interpreter::{GroundCondition, GroundExpr, Interpreter, Unmet, Violation, WorldState};
use crate::plan::Plan;
use crate::search::{Limits, Outcome, SearchOptions, solve};

/// The limits of each trial, and how many resources get one. More explains larger tasks, and delays a search that follows.
const INSTANCES: usize = 20_000;
const JOIN_STEPS: u64 = 2_000_000;
const EXPANSIONS: u64 = 2_000;
const MOST_TRIALS: usize = 4;

#[derive(PartialEq)]
enum Resource {
    /// A predicate that some action needs to have this truth value, and gives the other.
    Fact(Name, bool),
    /// A function that some action compares and changes.
    Number(Name),
}

pub(super) fn find(
    domain: &Domain,
    problem: &Problem,
    timing: &Timing,
    explainer: &mut Explainer<'_>,
) -> Option<String> {
    let mut resources = resources(domain);
    resources.sort_by_key(|resource| (resource.is_renewed(domain), matches!(resource, Resource::Fact(..))));
    if resources.is_empty() {
        return None;
    }
    let (domain, problem) = without_time(domain, problem, timing);
    match search(&domain, &problem) {
        Some(Outcome::Found(_)) => return None,
        Some(_) => {}
        None => return resources.iter().find_map(|resource| resource.scarcity(&domain, &problem)),
    }
    resources.iter().take(MOST_TRIALS).find_map(|resource| {
        let Outcome::Found(plan) = search(&resource.unlimited(&domain), &problem)? else { return None };
        let violation = first_violation(&domain, &problem, &plan)?;
        let name = resource.name();
        let renewal = match explainer.unusable_change(name) {
            Some(obstacle) => format!("; {obstacle}"),
            None if resource.is_renewed(&domain) => String::new(),
            None => "; no action replenishes it".to_owned(),
        };
        Some(format!("`{name}` runs out: in a plan that ignores its limit, {violation}{renewal}"))
    })
}

fn resources(domain: &Domain) -> Vec<Resource> {
    let mut all = Vec::new();
    for action in &domain.actions {
        for resource in action.effect.leaves().into_iter().filter_map(|effect| used_by(action, effect)) {
            if !all.contains(&resource) {
                all.push(resource);
            }
        }
    }
    all
}

fn used_by(action: &Action, effect: &Effect) -> Option<Resource> {
    let requires = |condition: Condition| action.precondition.conjuncts().contains(&&condition);
    // A fact with more arguments says where something is.
    let is_flag = |atom: &Atom| atom.args.len() <= 1;
    match effect {
        Effect::Delete(atom) if is_flag(atom) && requires(Condition::Atom(atom.clone())) => {
            Some(Resource::Fact(atom.predicate.clone(), true))
        }
        Effect::Add(atom)
            if is_flag(atom) && requires(Condition::Not(Box::new(Condition::Atom(atom.clone())))) =>
        {
            Some(Resource::Fact(atom.predicate.clone(), false))
        }
        Effect::Assign(_, target, _) => {
            let is_compared =
                action.precondition.leaves().iter().any(|leaf| compares(leaf, &target.function));
            is_compared.then(|| Resource::Number(target.function.clone()))
        }
        _ => None,
    }
}

fn compares(leaf: &Condition, function: &Name) -> bool {
    let Condition::Compare(_, left, right) = leaf else { return false };
    left.functions().into_iter().chain(right.functions()).any(|term| term.function == *function)
}

fn sets(effect: &Effect, predicate: &Name, holds: bool) -> bool {
    matches!((effect, holds), (Effect::Add(atom), true) | (Effect::Delete(atom), false) if atom.predicate == *predicate)
}

impl Resource {
    fn name(&self) -> &Name {
        let (Resource::Fact(name, _) | Resource::Number(name)) = self;
        name
    }

    fn is_renewed(&self, domain: &Domain) -> bool {
        let mut effects = domain.actions.iter().flat_map(|action| action.effect.leaves());
        match self {
            Resource::Fact(predicate, available) => effects.any(|effect| sets(effect, predicate, *available)),
            Resource::Number(function) => {
                let changes = Vec::from_iter(effects.filter_map(|effect| match effect {
                    Effect::Assign(op, target, _) if target.function == *function => Some(*op),
                    _ => None,
                }));
                changes.iter().any(|op| *op == AssignOp::Assign || *op != changes[0])
            }
        }
    }

    /// The domain in which no action takes the fact, or compares the number.
    fn unlimited(&self, domain: &Domain) -> Domain {
        let mut relaxed = domain.clone();
        for action in &mut relaxed.actions {
            match self {
                Resource::Fact(predicate, available) => {
                    let kept = |effect: &Effect| match sets(effect, predicate, !available) {
                        true => Effect::And(Vec::new()),
                        false => effect.clone(),
                    };
                    action.effect = action.effect.map(&Condition::clone, &kept);
                }
                Resource::Number(function) => {
                    let met =
                        |leaf: &Condition, is_positive: bool| match (compares(leaf, function), is_positive) {
                            (true, true) => Condition::TRUE,
                            (true, false) => Condition::Or(Vec::new()),
                            (false, _) => leaf.clone(),
                        };
                    action.precondition = action.precondition.map_leaves(true, &met);
                }
            }
        }
        relaxed
    }

    /// For a task that is too large for trials: a resource that is never renewed. Facts count only if there are fewer than
    /// goals, since a job often uses up a fact of its own, such as `(dirty table1)`.
    fn scarcity(&self, domain: &Domain, problem: &Problem) -> Option<String> {
        let name = self.name();
        let count = problem
            .init
            .iter()
            .filter(|it| matches!(it, Init::Fact(fact) if fact.predicate == *name))
            .count();
        let goals = problem.goal.conjuncts().len();
        match self {
            _ if self.is_renewed(domain) => None,
            Resource::Number(_) => Some(format!("`{name}` may run out: no action replenishes it")),
            Resource::Fact(_, true) if count < goals && !is_worked_off(domain, problem, name) => {
                Some(format!(
                    "`{name}` may run out: no action replenishes it, and there are only {count} such \
                     facts for {goals} goals"
                ))
            }
            Resource::Fact(..) => None,
        }
    }
}

/// Whether using the fact up is a job: the goal names it, or an action turns it into another, as `(dirty ?p)` into `(clean ?p)`.
fn is_worked_off(domain: &Domain, problem: &Problem, predicate: &Name) -> bool {
    let is_named = |leaf: &Condition| matches!(leaf, Condition::Atom(atom) if atom.predicate == *predicate);
    let converts = |action: &Action| {
        let effects = action.effect.leaves();
        let is_replaced = |used: &Atom| {
            effects.iter().any(|it| matches!(it, Effect::Add(added) if added.args == used.args))
        };
        effects
            .iter()
            .any(|it| matches!(it, Effect::Delete(used) if used.predicate == *predicate && is_replaced(used)))
    };
    problem.goal.leaves().into_iter().any(is_named) || domain.actions.iter().any(converts)
}

/// The task without durations and metric, in which every time window is open.
fn without_time(domain: &Domain, problem: &Problem, timing: &Timing) -> (Domain, Problem) {
    let mut domain = domain.clone();
    domain.actions.iter_mut().for_each(|action| action.duration = None);
    let mut problem = Problem { metric: None, ..problem.clone() };
    let opened = timing.literals.iter().filter(|literal| literal.holds);
    problem.init.extend(opened.map(|literal| Init::Fact(literal.atom.clone())));
    (domain, problem)
}

/// `None` if the task is too large to be grounded.
fn search(domain: &Domain, problem: &Problem) -> Option<Outcome> {
    let limits = GroundLimits { instances: INSTANCES, steps: JOIN_STEPS, ..GroundLimits::default() };
    let task = ground(domain, problem, &limits).ok()?;
    let options = SearchOptions { improvement: Some(0), ..SearchOptions::default() };
    let limits = Limits { expansions: Some(EXPANSIONS), ..Limits::default() };
    Some(solve(&task, &options, &limits, &AtomicBool::new(false)))
}

fn first_violation(domain: &Domain, problem: &Problem, plan: &Plan) -> Option<String> {
    let interpreter = Interpreter::new(domain, &problem.objects).ok()?;
    let mut state = interpreter.initial(&problem.init).ok()?;
    for act in &plan.acts {
        if let Err(violation) = interpreter.apply(&mut state, &interpreter.instantiate(act).ok()?) {
            return Some(in_words(&violation, &state));
        }
    }
    None
}

/// A comparison that fails is told by the values that it reads.
fn in_words(violation: &Violation, state: &WorldState) -> String {
    let mut open = Vec::new();
    for unmet in &violation.unmet {
        let Unmet::Condition(GroundCondition::Compare(_, left, right)) = unmet else {
            return violation.to_string();
        };
        open.extend([right, left]);
    }
    let mut values = Vec::new();
    while let Some(expression) = open.pop() {
        match expression {
            GroundExpr::Number(_) => {}
            GroundExpr::Operation(_, operands) => open.extend(operands.iter().rev()),
            GroundExpr::Value(term) => {
                let Some(value) = state.values.get(term) else { return violation.to_string() };
                let names = Vec::from_iter(term.args.iter().map(Name::as_str)).join(" and ");
                let of = if names.is_empty() { "" } else { " of " };
                values.push(format!("the {}{of}{names} is {}", term.predicate, (value * 1e3).round() / 1e3));
            }
        }
    }
    format!("{} is not possible, since {}", violation.act, values.join(", and "))
}

//! Replaces a step by one that is as good and changes less, such as towing by driving where nobody needs the trailer moved.
//!
//! Searches compare plans by time and cost alone, so the choice among such steps would be left to chance.
//!
//! Robots apply this to their bids, and the coordinator to the team's plan. An *act* is an action's name with its
//! arguments, the actor first.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Domain, Effect, GroundAtom, Problem, Term};
use lamma_planner::{GroundAct, GroundAction, GroundCondition, Interpreter, Literal, WorldState, validate};

use crate::schema::atoms;

/// How much longer than its step a replacement may take. It allows for the small gaps between moves, which the duration
/// of a whole way in a call for bids includes.
const TICKS: f64 = 0.01;
/// Each parameter that no effect names multiplies the instances that are tried, so an action may have only so many.
const MOST_FREE_PARAMETERS: usize = 2;

/// For each step of a plan, the acts of the same robot that have only some of its effects.
pub struct Alternatives<'a> {
    domain: &'a Domain,
    acts: &'a [GroundAct],
    by_step: Vec<Vec<GroundAct>>,
}

/// An act in place of a step.
#[derive(Debug, PartialEq)]
pub struct Replacement {
    /// The step's position in the plan.
    pub position: usize,
    /// What is done instead.
    pub act: GroundAct,
    /// How long that takes.
    pub duration: f64,
}

/// An alternative that is possible where its step is, and takes no longer.
struct Candidate {
    action: GroundAction,
    duration: f64,
    /// The facts that only the step changes.
    spared: Vec<GroundAtom>,
}

impl<'a> Alternatives<'a> {
    /// The alternatives for a plan's steps, from the action schemas alone. `None` if no step has any, as in most
    /// domains.
    pub fn of(domain: &'a Domain, acts: &'a [GroundAct]) -> Option<Self> {
        let schemas = Vec::from_iter(domain.actions.iter().map(Schema::new));
        let of_step = |act: &GroundAct| {
            let Some(own) = schemas.iter().find(|schema| schema.action.name == act.action) else {
                return Vec::new();
            };
            let effects = own.literals(act);
            let lesser = schemas.iter().filter(|other| other.is_plain && other.size < own.size);
            lesser.flat_map(|other| other.instances_within(&effects, act)).collect()
        };
        let by_step = Vec::from_iter(acts.iter().map(of_step));
        by_step.iter().any(|acts| !acts.is_empty()).then_some(Alternatives { domain, acts, by_step })
    }

    /// The replacements that spare facts which neither the goal nor a later step reads. `is_allowed` judges a step and its
    /// alternative. Numbers and overlapping steps are not followed, so the caller validates the plan that results.
    pub fn replacements(
        &self,
        interpreter: &Interpreter,
        start: &WorldState,
        goal: &GroundCondition,
        is_allowed: &dyn Fn(&GroundAction, &GroundAction) -> bool,
    ) -> Vec<Replacement> {
        let Some(steps) = self.replay(interpreter, start, is_allowed) else { return Vec::new() };
        let premises = self.domain.axioms.iter().flat_map(|axiom| atoms(&axiom.body));
        let premises = BTreeSet::from_iter(premises.map(|atom| &atom.predicate));
        let mut read = BTreeSet::from_iter(goal.literals().into_iter().map(|literal| &literal.atom));
        let mut replacements = Vec::new();
        // From the last step on: a step that is replaced may have been the only reader of an earlier step's side effect.
        for (position, (step, candidates)) in steps.iter().enumerate().rev() {
            let is_unread = |fact: &GroundAtom| !read.contains(fact) && !premises.contains(&fact.predicate);
            let harmless = candidates.iter().filter(|candidate| candidate.spared.iter().all(is_unread));
            let best = harmless.max_by_key(|candidate| candidate.spared.len());
            let action = best.map_or(step, |best| &best.action);
            let conditions =
                action.effects.iter().map(|effect| &effect.condition).chain([&action.precondition]);
            read.extend(conditions.flat_map(GroundCondition::literals).map(|literal| &literal.atom));
            if let Some(best) = best {
                replacements.push(Replacement {
                    position,
                    act: best.action.act.clone(),
                    duration: best.duration,
                });
            }
        }
        replacements
    }

    /// Each step with its candidates.
    fn replay(
        &self,
        interpreter: &Interpreter,
        start: &WorldState,
        is_allowed: &dyn Fn(&GroundAction, &GroundAction) -> bool,
    ) -> Option<Vec<(GroundAction, Vec<Candidate>)>> {
        let mut state = start.clone();
        let mut steps = Vec::new();
        for (act, alternatives) in self.acts.iter().zip(&self.by_step) {
            let step = interpreter.instantiate(act).ok()?;
            let longest = interpreter.duration(&state, &step).ok()? + TICKS;
            let candidate = |act: &GroundAct| {
                let action = interpreter.instantiate(act).ok()?;
                interpreter.check(&state, &action).ok()?;
                let duration = interpreter.duration(&state, &action).ok()?;
                let is_as_good = duration <= longest && is_allowed(&step, &action);
                is_as_good.then_some(Candidate { action, duration, spared: Vec::new() })
            };
            let mut candidates = Vec::from_iter(alternatives.iter().filter_map(candidate));
            // A step of a timed plan may rely on another that runs meanwhile.
            let mut forced = step.clone();
            forced.precondition = GroundCondition::TRUE;
            let change = interpreter.apply(&mut state, &forced).ok()?;
            for Candidate { action, spared, .. } in &mut candidates {
                let changed = change.added.iter().chain(&change.deleted);
                spared.extend(changed.filter(|fact| action.effects_on(fact).next().is_none()).cloned());
            }
            candidates.retain(|candidate| !candidate.spared.is_empty());
            steps.push((step, candidates));
        }
        Some(steps)
    }
}

/// A valid plan for a problem, with the replacements that keep it valid.
pub(crate) fn without_side_effects(domain: &Domain, problem: &Problem, acts: &[GroundAct]) -> Vec<GroundAct> {
    let replaced = || {
        let alternatives = Alternatives::of(domain, acts)?;
        let interpreter = Interpreter::new(domain, &problem.objects).ok()?;
        let start = interpreter.initial(&problem.init).ok()?;
        let goal = interpreter.ground_condition(&problem.goal).ok()?;
        let mut replaced = acts.to_vec();
        for Replacement { position, act, .. } in
            alternatives.replacements(&interpreter, &start, &goal, &|_, _| true)
        {
            replaced[position] = act;
        }
        let is_better = replaced != acts && validate(domain, problem, &replaced).ok()?.is_valid();
        is_better.then_some(replaced)
    };
    replaced().unwrap_or_else(|| acts.to_vec())
}

/// Objects by the names of parameters.
type Binding<'a> = BTreeMap<&'a Name, &'a Name>;

/// An action's effects on facts.
struct Schema<'a> {
    action: &'a Action,
    /// The effects without a condition or quantifier, each with the truth value that it gives.
    certain: Vec<(&'a Atom, bool)>,
    /// The number of effects on facts, certain or not.
    size: usize,
    /// Whether the action has effects on facts, and all of them are certain.
    is_plain: bool,
}

impl<'a> Schema<'a> {
    fn new(action: &'a Action) -> Self {
        let on_fact = |effect: &'a Effect| match effect {
            Effect::Add(atom) => Some((atom, true)),
            Effect::Delete(atom) => Some((atom, false)),
            _ => None,
        };
        let certain = Vec::from_iter(action.effect.conjuncts().into_iter().filter_map(on_fact));
        let size = action.effect.leaves().into_iter().filter_map(on_fact).count();
        Schema { action, is_plain: size > 0 && certain.len() == size, certain, size }
    }

    /// The certain effects of one of its acts.
    fn literals(&self, act: &GroundAct) -> Vec<Literal> {
        let object = |term: &Term| match term {
            Term::Constant(name) => Some(name.clone()),
            Term::Variable(name) => {
                act.args.get(self.action.params.iter().position(|param| param.name == *name)?).cloned()
            }
        };
        let literal = |&(atom, holds): &(&Atom, bool)| {
            let args = atom.args.iter().map(object).collect::<Option<_>>()?;
            Some(Literal { atom: GroundAtom { predicate: atom.predicate.clone(), args }, holds })
        };
        self.certain.iter().filter_map(literal).collect()
    }

    /// Its acts with the actor and some objects of `step`, whose effects on facts are all among `effects`.
    fn instances_within(&self, effects: &[Literal], step: &GroundAct) -> Vec<GroundAct> {
        let params = &self.action.params;
        let Some((actor, robot)) = params.first().zip(step.args.first()) else { return Vec::new() };
        let mut bindings = vec![Binding::from([(&actor.name, robot)])];
        for &(atom, holds) in &self.certain {
            let mut longer = Vec::new();
            for effect in effects.iter().filter(|it| it.holds == holds && it.atom.predicate == atom.predicate)
            {
                longer.extend(bindings.iter().filter_map(|binding| unified(binding, atom, &effect.atom)));
            }
            if longer.is_empty() {
                return Vec::new();
            }
            bindings = longer;
        }
        let free = Vec::from_iter(params.iter().filter(|param| !bindings[0].contains_key(&param.name)));
        if free.len() > MOST_FREE_PARAMETERS {
            return Vec::new();
        }
        for param in free {
            for binding in std::mem::take(&mut bindings) {
                for object in &step.args {
                    let mut longer = binding.clone();
                    longer.insert(&param.name, object);
                    bindings.push(longer);
                }
            }
        }
        let act = |binding: &Binding<'_>| GroundAct {
            action: self.action.name.clone(),
            args: params.iter().map(|param| binding[&param.name].clone()).collect(),
        };
        bindings.iter().map(act).collect()
    }
}

/// The binding, extended so that the atom becomes the fact.
fn unified<'a>(binding: &Binding<'a>, atom: &'a Atom, fact: &'a GroundAtom) -> Option<Binding<'a>> {
    let mut binding = binding.clone();
    let is_match = atom.args.iter().zip(&fact.args).all(|(term, object)| match term {
        Term::Constant(name) => name == object,
        Term::Variable(name) => *binding.entry(name).or_insert(object) == object,
    });
    is_match.then_some(binding)
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain, parse_problem};
    use lamma_planner::read_plan;

    use super::*;

    /// The plan without side effects, for a tractor and a trailer at `a`.
    fn replaced(goal: &str, plan: &str) -> String {
        let domain = "(define (domain farm) (:predicates (at ?x ?p) (paved ?p) (empty ?t))
            (:action drive :parameters (?r ?from ?to) :precondition (and (at ?r ?from) (paved ?to))
              :effect (and (not (at ?r ?from)) (at ?r ?to)))
            (:action tow :parameters (?r ?t ?from ?to) :precondition (and (at ?r ?from) (at ?t ?from))
              :effect (and (not (at ?r ?from)) (at ?r ?to) (not (at ?t ?from)) (at ?t ?to)))
            (:action tip :parameters (?r ?t ?p) :precondition (at ?t ?p) :effect (empty ?t)))";
        let problem = format!(
            "(define (problem p) (:domain farm) (:objects r t a b c mud)
               (:init (at r a) (at t a) (paved b) (paved c)) (:goal {goal}))"
        );
        let domain = parse_domain(&Source::new("d", domain)).unwrap().value;
        let problem = parse_problem(&Source::new("p", problem)).unwrap().value;
        let acts = read_plan(&Source::new("plan", plan)).unwrap();
        without_side_effects(&domain, &problem, &acts).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn a_load_that_nobody_needs_stays_where_it_is() {
        assert_eq!(replaced("(at r c)", "(tow r t a b)\n(tow r t b c)"), "(drive r a b)(drive r b c)");
    }

    #[test]
    fn a_load_goes_as_far_as_the_goal_or_a_later_step_needs_it() {
        assert_eq!(replaced("(at t c)", "(tow r t a b)\n(tow r t b c)"), "(tow r t a b)(tow r t b c)");
        assert_eq!(
            replaced("(and (empty t) (at r c))", "(tow r t a b)\n(tip r t b)\n(tow r t b c)"),
            "(tow r t a b)(tip r t b)(drive r b c)"
        );
    }

    #[test]
    fn a_step_stays_where_its_alternative_is_impossible() {
        assert_eq!(replaced("(at r mud)", "(tow r t a mud)"), "(tow r t a mud)");
    }
}

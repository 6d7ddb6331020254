//! Bids that do not strand a robot.
//!
//! The cheapest plan for one job may leave too little charge to reach a charger. So the robot plans for "the job, and
//! a refill after it", and bids the part up to the end of the job.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Domain, Effect, Problem, Signature};
use lamma_planner::{GroundAct, Interpreter};
use lamma_structure::Consumables;

use crate::schema::{conjuncts, functions};

/// The action, and the fact, that mark the end of the job.
const DONE: &str = "lamma-job-done";
const REFILLED: &str = "lamma-refilled";

/// The task with a refill after its goal; `None` if moving uses up nothing that can be refilled.
pub(crate) fn with_refill(domain: &Domain, problem: &Problem) -> Option<(Domain, Problem)> {
    let consumables = Consumables::of(domain);
    if consumables.is_empty() {
        return None;
    }
    let flag = |name: &str| Atom { predicate: Name::new(name), args: Vec::new() };
    let mut extended = domain.clone();
    for action in extended.actions.iter_mut().filter(|action| consumables.is_refill(action)) {
        // A refill that is only allowed at a low level would otherwise have the robot drain its battery for it.
        let precondition = conjuncts(&action.precondition).into_iter().map(|part| match part {
            Condition::Compare(_, left, right)
                if [left, right]
                    .into_iter()
                    .flat_map(functions)
                    .any(|term| consumables.sign(&term.function).is_some()) =>
            {
                Condition::Or(vec![Condition::Atom(flag(DONE)), part.clone()])
            }
            _ => part.clone(),
        });
        action.precondition = Condition::And(precondition.collect());
        let noted = Effect::When(Condition::Atom(flag(DONE)), Box::new(Effect::Add(flag(REFILLED))));
        action.effect = Effect::And(vec![action.effect.clone(), noted]);
    }
    extended.actions.push(Action {
        name: Name::new(DONE),
        agent: None,
        params: Vec::new(),
        precondition: problem.goal.clone(),
        effect: Effect::Add(flag(DONE)),
        duration: None,
    });
    let declared = |name| Signature { name: Name::new(name), params: Vec::new(), private_to: None };
    extended.predicates.extend([DONE, REFILLED].map(declared));
    Some((extended, Problem { goal: Condition::Atom(flag(REFILLED)), ..problem.clone() }))
}

/// The steps of a plan for the task with a refill, up to where the goal of the task itself holds.
pub(crate) fn until_done<'a>(domain: &Domain, problem: &Problem, acts: &'a [GroundAct]) -> &'a [GroundAct] {
    let marked = acts.iter().position(|act| act.action == DONE).unwrap_or(acts.len());
    let reached = || {
        let interpreter = Interpreter::new(domain, &problem.objects).ok()?;
        let goal = interpreter.ground_condition(&problem.goal).ok()?;
        let mut state = interpreter.initial(&problem.init).ok()?;
        for (at, act) in acts[..marked].iter().enumerate() {
            if interpreter.holds(&state, &goal) {
                return Some(at);
            }
            interpreter.apply(&mut state, &interpreter.instantiate(act).ok()?).ok()?;
        }
        None
    };
    &acts[..reached().unwrap_or(marked)]
}

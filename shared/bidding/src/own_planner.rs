//! A robot's answer to a call, planned by the user's own planner.

use lamma_pddl::ast::{Domain, Problem};
use lamma_pddl::{Name, Source};
use lamma_planner::{GroundAct, WrittenPlan, read_plan, validate};
use lamma_protocol::message::{Call, PlanResult};

use crate::bidder::{found, under};
use crate::call::{Terms, problem_of};
use crate::classical::classical;
use crate::reserve::{until_done, with_refill};
use crate::schema::objects_in;

/// From the texts of a domain and a problem to that of a plan, or `None` if it has found none. An error says what the
/// planner did instead, such as "ended with status 3".
pub type Solve<'a> = dyn FnMut(&str, &str) -> Result<Option<String>, String> + 'a;

/// Bids with the planner that messages call `name`. Its "no plan" is no proof, so the bid then gives up. A planner that
/// fails or writes an invalid plan gives [`PlanResult::Malformed`].
pub fn bid_with(
    name: &str,
    solve: &mut Solve<'_>,
    domain: &Domain,
    terms: &Terms,
    call: &Call,
) -> PlanResult {
    let problem = match problem_of(call) {
        Ok(problem) => problem,
        Err(error) => return PlanResult::Malformed(error.to_string()),
    };
    match plan_for(terms, problem, solve, domain) {
        Ok(Some(acts)) => found(acts.iter()),
        Ok(None) => PlanResult::GaveUp(format!("{name} found no plan")),
        Err(what) => PlanResult::Malformed(format!("{name} {what}")),
    }
}

fn plan_for(
    terms: &Terms,
    mut problem: Problem,
    solve: &mut Solve<'_>,
    domain: &Domain,
) -> Result<Option<Vec<GroundAct>>, String> {
    let domain = under(terms, domain, &mut problem);
    let is_priced = !terms.prices.is_empty();
    if let Some((extended, refilled)) = terms.reserve.then(|| with_refill(&domain, &problem)).flatten()
        && let Some(acts) = checked_plan(solve, &extended, &refilled, is_priced)?
    {
        return Ok(Some(until_done(&domain, &problem, &acts).to_vec()));
    }
    checked_plan(solve, &domain, &problem, is_priced)
}

fn checked_plan(
    solve: &mut Solve<'_>,
    domain: &Domain,
    problem: &Problem,
    is_priced: bool,
) -> Result<Option<Vec<GroundAct>>, String> {
    let (mut domain, mut problem) = classical(domain, problem, is_priced);
    declare_constants(&mut domain, &mut problem);
    let Some(text) = solve(&domain.to_string(), &problem.to_string())? else { return Ok(None) };
    if !WrittenPlan::has_steps(&text) {
        // Planners say in many ways that they have no plan. The goal may also hold already.
        return Ok(validate(&domain, &problem, &[]).is_ok_and(|verdict| verdict.is_valid()).then(Vec::new));
    }
    let mut acts = read_plan(&Source::new("plan", text))
        .map_err(|_| "wrote a file that is not a plan: each line must be (ACTION ARGUMENT ...)".to_owned())?;
    acts.iter_mut().for_each(|act| respell(act, &domain, &problem));
    match validate(&domain, &problem, &acts) {
        Ok(verdict) if verdict.is_valid() => Ok(Some(acts)),
        Ok(verdict) => Err(format!("wrote a plan that is not valid ({verdict})")),
        Err(error) => Err(format!("wrote a plan that is not valid ({error})")),
    }
}

/// A prohibition names objects of the problem in a precondition, where PDDL allows only the domain's constants.
fn declare_constants(domain: &mut Domain, problem: &mut Problem) {
    let named = objects_in(domain);
    for object in std::mem::take(&mut problem.objects) {
        if !named.contains(&object.name) {
            problem.objects.push(object);
        } else if domain.constants.iter().all(|constant| constant.name != object.name) {
            domain.constants.push(object);
        }
    }
}

/// Planners change the case of names.
fn respell(act: &mut GroundAct, domain: &Domain, problem: &Problem) {
    let objects = || problem.objects.iter().chain(&domain.constants).map(|object| &object.name);
    let adopt = |name: &mut Name, known: &mut dyn Iterator<Item = &Name>| {
        if let Some(spelled) = known.filter(|known| *known == name).last() {
            *name = spelled.clone();
        }
    };
    adopt(&mut act.action, &mut domain.actions.iter().map(|action| &action.name));
    act.args.iter_mut().for_each(|arg| adopt(arg, &mut objects()));
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_domain;
    use lamma_protocol::message::Act;

    use super::*;

    fn bid(plan: Option<&str>) -> PlanResult {
        let domain = "(define (domain d) (:predicates (lit)) (:action Light :parameters (?r) :effect (lit)))";
        let domain = parse_domain(&Source::new("d", domain)).unwrap().value;
        let problem = "(define (problem p) (:domain d) (:objects Ada Ben) (:init) (:goal (lit)))";
        let terms = Terms { actor: Some(Name::new("Ben")), ..Terms::default() };
        let call = terms.call(&lamma_pddl::parse_problem(&Source::new("p", problem)).unwrap().value);
        bid_with("it", &mut |_, _| Ok(plan.map(String::from)), &domain, &terms, &call)
    }

    #[test]
    fn a_plan_is_checked_and_spelled_as_the_task_is() {
        assert_eq!(bid(Some("(light ben)\n; cost = 1")), PlanResult::Found(vec![Act::new("Light", ["Ben"])]));
        for wrong in ["(light ada)", "(fly ben)", "(("] {
            assert!(matches!(bid(Some(wrong)), PlanResult::Malformed(_)), "{wrong}");
        }
    }

    #[test]
    fn no_plan_is_no_proof() {
        for output in [None, Some(";; Problem unsolvable!"), Some("Number of literals: 6")] {
            assert_eq!(bid(output), PlanResult::GaveUp("it found no plan".into()));
        }
    }
}

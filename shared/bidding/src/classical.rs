//! A bid's task in the PDDL that most planners read: no agents, no durative actions, and only the numbers that matter.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{
    AssignOp, Condition, Decimal, Domain, Effect, FunctionTerm, GroundAtom, Init, Metric, NumericExpr,
    Problem, Signature, TypedName,
};

use crate::schema::fluents;

const TOTAL_COST: &str = "total-cost";

/// A task with the same plans. If `is_priced`, the domain's own action costs stay; otherwise durations become the costs,
/// provided that they are whole numbers.
pub(crate) fn classical(domain: &Domain, problem: &Problem, is_priced: bool) -> (Domain, Problem) {
    let (mut domain, mut problem) = (domain.clone(), problem.clone());
    let total_cost = Name::new(TOTAL_COST);
    let compared = compared(&domain, &problem);
    let has_costs = is_priced && fluents(&domain.actions).contains(&total_cost);
    let kept = with_sources(&domain, compared.iter().cloned().chain(has_costs.then(|| total_cost.clone())));
    let costs = (!kept.contains(&total_cost)).then(|| whole_durations(&domain, &problem)).flatten();
    for action in &mut domain.actions {
        action.effect = Effect::And(flat_effects(&action.effect, &[], &[], &kept));
        action.precondition = Condition::And(action.precondition.conjuncts().into_iter().cloned().collect());
        (action.agent, action.duration) = (None, None);
    }
    let read_by_costs = costs.iter().flatten().flat_map(NumericExpr::functions);
    let kept: BTreeSet<Name> = read_by_costs.map(|term| term.function.clone()).chain(kept).collect();
    domain.functions.retain(|function| kept.contains(&function.name));
    problem.init.retain(|item| !matches!(item, Init::Value(term, _) if !kept.contains(&term.predicate)));
    let is_minimised = has_costs || costs.is_some();
    if let Some(costs) = costs {
        add_costs(&mut domain, &mut problem, costs);
    }
    problem.metric =
        is_minimised.then(|| Metric { minimize: true, expression: NumericExpr::Function(total_cost_term()) });
    let requirements = [
        (":adl", true),
        (":derived-predicates", !domain.axioms.is_empty()),
        (":numeric-fluents", !compared.is_empty()),
        (":action-costs", is_minimised),
    ];
    domain.requirements =
        requirements.iter().filter(|(_, is)| *is).map(|(name, _)| Name::new(name)).collect();
    problem.domain = domain.name.clone();
    domain.constants.iter_mut().chain(&mut problem.objects).for_each(|object| object.private_to = None);
    domain.predicates.iter_mut().chain(&mut domain.functions).for_each(|symbol| symbol.private_to = None);
    root_types(&mut domain);
    (domain, problem)
}

/// Makes every type a kind of `object`, which a bid's own predicates take. OPTIC does not assume it.
fn root_types(domain: &mut Domain) {
    let object = Name::new("object");
    if domain.types.is_empty() {
        for param in domain.predicates.iter_mut().flat_map(|predicate| &mut predicate.params) {
            param.types.clear();
        }
    }
    let mut undeclared = BTreeSet::from_iter(domain.types.iter().flat_map(|kind| &kind.types).cloned());
    undeclared.retain(|name| domain.types.iter().all(|kind| kind.name != *name));
    domain.types.extend(undeclared.into_iter().map(|name| TypedName::new(name, "object")));
    domain.types.retain(|kind| kind.name != object);
    for kind in domain.types.iter_mut().filter(|kind| kind.types.is_empty()) {
        kind.types.push(object.clone());
    }
}

/// The changes of an effect that stands within these quantifiers and conditions, without those of numbers that are not
/// `kept`. Standard PDDL allows no `forall` or `when` inside a `when`.
fn flat_effects(
    effect: &Effect,
    variables: &[TypedName],
    conditions: &[Condition],
    kept: &BTreeSet<Name>,
) -> Vec<Effect> {
    match effect {
        Effect::And(parts) => {
            parts.iter().flat_map(|part| flat_effects(part, variables, conditions, kept)).collect()
        }
        Effect::Forall(more, inner) => flat_effects(inner, &[variables, more].concat(), conditions, kept),
        Effect::When(more, inner) => {
            flat_effects(inner, variables, &[conditions, std::slice::from_ref(more)].concat(), kept)
        }
        Effect::Assign(_, term, _) if !kept.contains(&term.function) => Vec::new(),
        change => {
            let mut effect = change.clone();
            if !conditions.is_empty() {
                effect = Effect::When(Condition::And(conditions.to_vec()), Box::new(effect));
            }
            if !variables.is_empty() {
                effect = Effect::Forall(variables.to_vec(), Box::new(effect));
            }
            vec![effect]
        }
    }
}

fn total_cost_term() -> FunctionTerm {
    FunctionTerm { function: Name::new(TOTAL_COST), args: Vec::new() }
}

/// The functions that some condition reads.
fn compared(domain: &Domain, problem: &Problem) -> BTreeSet<Name> {
    let of_actions =
        domain.actions.iter().flat_map(|it| it.effect.conditions().into_iter().chain([&it.precondition]));
    let conditions = of_actions.chain(domain.axioms.iter().map(|axiom| &axiom.body)).chain([&problem.goal]);
    let terms = conditions.flat_map(Condition::leaves).flat_map(|leaf| match leaf {
        Condition::Compare(_, left, right) => [left.functions(), right.functions()].concat(),
        _ => Vec::new(),
    });
    terms.map(|term| term.function.clone()).collect()
}

/// These functions, and all that their values are computed from.
fn with_sources(domain: &Domain, functions: impl Iterator<Item = Name>) -> BTreeSet<Name> {
    let mut all = BTreeSet::from_iter(functions);
    loop {
        let known = all.len();
        for effect in domain.actions.iter().flat_map(|action| action.effect.leaves()) {
            if let Effect::Assign(_, term, value) = effect
                && all.contains(&term.function)
            {
                all.extend(value.functions().into_iter().map(|source| source.function.clone()));
            }
        }
        if all.len() == known {
            return all;
        }
    }
}

/// The duration of each action, if the domain has some and action costs can express them all.
fn whole_durations(domain: &Domain, problem: &Problem) -> Option<Vec<NumericExpr>> {
    let is_whole = |number: &Decimal| number.0.parse::<u32>().is_ok();
    let is_cost = |duration: &NumericExpr| match duration {
        NumericExpr::Number(number) => is_whole(number),
        NumericExpr::Function(term) => problem.init.iter().all(|item| match item {
            Init::Value(function, value) => function.predicate != term.function || is_whole(value),
            Init::Fact(_) => true,
        }),
        NumericExpr::Operation(..) => false,
    };
    let one = || NumericExpr::Number(Decimal("1".into()));
    let durations = Vec::from_iter(domain.actions.iter().map(|it| it.duration.clone().unwrap_or_else(one)));
    let is_timed = domain.actions.iter().any(|action| action.duration.is_some());
    (is_timed && durations.iter().all(is_cost)).then_some(durations)
}

fn add_costs(domain: &mut Domain, problem: &mut Problem, costs: Vec<NumericExpr>) {
    for (action, cost) in domain.actions.iter_mut().zip(costs) {
        let increase = Effect::Assign(AssignOp::Increase, total_cost_term(), cost);
        action.effect =
            Effect::And(action.effect.conjuncts().into_iter().cloned().chain([increase]).collect());
    }
    domain.functions.push(Signature { name: Name::new(TOTAL_COST), params: Vec::new(), private_to: None });
    let total_cost = GroundAtom { predicate: Name::new(TOTAL_COST), args: Vec::new() };
    problem.init.push(Init::Value(total_cost, Decimal("0".into())));
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain, parse_problem};

    use super::*;

    /// The classical form of a task whose only action lasts `(length)`, counts its steps and needs `condition`.
    fn texts(condition: &str, length: &str) -> (String, String) {
        let domain = format!(
            "(define (domain d) (:predicates (there)) (:functions (length) (steps) (charge) (drain))
               (:action go :parameters (?r) :precondition {condition}
                 :effect (and (there) (increase (steps) 1) (decrease (charge) (drain)))))"
        );
        let problem = format!(
            "(define (problem p) (:domain d) (:objects r1)
               (:init (= (length) {length}) (= (steps) 0) (= (charge) 5) (= (drain) 1)) (:goal (there)))"
        );
        let mut domain = parse_domain(&Source::new("d", domain)).unwrap().value;
        let length = FunctionTerm { function: Name::new("length"), args: Vec::new() };
        domain.actions[0].duration = Some(NumericExpr::Function(length));
        let problem = parse_problem(&Source::new("p", problem)).unwrap().value;
        let (domain, problem) = classical(&domain, &problem, false);
        (domain.to_string(), problem.to_string())
    }

    #[test]
    fn whole_durations_become_costs_and_unread_numbers_go() {
        let (domain, problem) = texts("(and)", "3");
        assert!(
            domain.contains("(increase (total-cost) (length))") && !domain.contains("durative"),
            "{domain}"
        );
        assert!(problem.contains("(:metric minimize (total-cost))"), "{problem}");
        assert!(["steps", "charge", "drain"].iter().all(|it| !domain.contains(it) && !problem.contains(it)));
    }

    #[test]
    fn quantifiers_move_outside_conditions() {
        let nested = lamma_pddl::parse_effect("(when (a) (forall (?x) (when (b ?x) (c ?x))))").unwrap();
        let flat = flat_effects(&nested, &[], &[], &BTreeSet::new());
        assert_eq!(flat[0].to_string(), "(forall (?x) (when (and (a) (b ?x)) (c ?x)))");
    }

    #[test]
    fn numbers_that_a_condition_depends_on_stay() {
        let (domain, problem) = texts("(> (charge) 0)", "2.5");
        assert!(
            domain.contains(":numeric-fluents") && problem.contains("(= (drain) 1)"),
            "{domain}{problem}"
        );
        assert!(!problem.contains("length") && !problem.contains(":metric"), "{problem}");
    }
}

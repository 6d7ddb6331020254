//! A lower bound of the makespan for worlds with durations and teams of any size: the longest chain of steps that a part
//! of the goal needs.
//!
//! This is h_max (Bonet & Geffner, "Planning as heuristic search", AIJ 129, 2001) with durations as costs, on a relaxed
//! task. Deletes and changing numbers are ignored, and robots that look alike are merged into one that is everywhere they
//! are. Every plan maps to a relaxed plan with the same times, even if its robots do several steps at once.
//!
//! The auction reports the bound, and uses it to decide whether a plan is worth improving. A *lot* is one job's part of
//! the goal.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::{conjuncts, functions, minimise_time, objects_in};
use lamma_pddl::Name;
use lamma_pddl::ast::{
    Action, Atom, Comparison, Condition, Decimal, Domain, Effect, GroundAtom, Init, NumericExpr, Signature,
    Term,
};
use lamma_pddl::durative::{DurativeAction, Moment};
use lamma_planner::heuristic::{Costs, Relaxation};
use lamma_planner::{GroundCondition, GroundLimits, Task, ground};
use lamma_structure::anonymous;

use crate::plan::focus::problem;
use crate::plan::lots::Lot;
use crate::plan::model::Model;
use crate::plan::task::DecomposedTask;
use crate::proof::relaxation::{Relax, effect_at};

/// The largest relaxed task, in instances of actions and effects and in steps of the grounder: about a tenth of a second.
/// Higher limits give larger worlds a bound, and delay their first step.
const INSTANCES: usize = 100_000;
const GROUNDING_STEPS: u64 = 5_000_000;
/// A goal of more lots seldom stays within these limits, so it is not tried.
const MOST_LOTS: usize = 500;

/// For each robot, the robot that it is merged into.
type Merged = BTreeMap<Name, Name>;

/// No plan for the wanted lots is shorter. `None` if the task is too large, or if a plan may leave out goals.
pub(crate) fn critical_path(task: &DecomposedTask<'_>) -> Option<f64> {
    if task.lots.len() > MOST_LOTS || !task.request.constraints.optional.is_empty() {
        return None;
    }
    critical_path_of(task, &Lot::all(task.wanted().map(|lot| &task.lots[lot])))
}

/// No plan that reaches this goal is shorter.
pub(crate) fn critical_path_of(task: &DecomposedTask<'_>, goal: &Lot) -> Option<f64> {
    let model = task.model;
    let (domain, skills) = model.team.joint(&task.request.available);
    let domain = relaxed(model, domain);
    let in_domain = objects_in(&domain);
    let bound = |apart: &BTreeSet<Name>| {
        let merged = merge(model, &skills, apart);
        longest_chain(&grounded(task, domain.clone(), &skills, &goal.ground, &merged)?)
    };
    // Robots that the goal names are first kept apart, since a merged robot would be at its final place as soon as any
    // other is. If the task is then too large, as with crews, they are merged after all.
    let names_robots = model.members_in(&goal.objects).next().is_some();
    names_robots.then(|| bound(&(&in_domain | &goal.objects))).flatten().or_else(|| bound(&in_domain))
}

/// The domain without deletes, whose actions last no longer than any of their steps.
fn relaxed(model: &Model, mut domain: Domain) -> Domain {
    let relax = Relax::keeping(model, exact_symbols(model));
    for flat in std::mem::take(&mut domain.actions) {
        let Some(durative) = model.timing.durative.iter().find(|durative| durative.name == flat.name) else {
            let one = NumericExpr::Number(Decimal("1".into()));
            let duration = model.timing.is_empty().then(|| flat.duration.clone().unwrap_or(one));
            let name = flat.name.clone();
            domain.actions.push(part(model, &relax, &flat, name, &flat.precondition, &flat.effect, duration));
            continue;
        };
        let has_run = Name::new(format!("{} has run", flat.name));
        let args = flat.params.iter().map(|param| Term::Variable(param.name.clone())).collect();
        domain.predicates.push(Signature {
            name: has_run.clone(),
            params: flat.params.clone(),
            private_to: None,
        });
        let has_run = Atom { predicate: has_run, args };
        // `Team::joint` has put the skill first.
        let start = Condition::And(vec![conjuncts(&flat.precondition)[0].clone(), durative.at_start.clone()]);
        // Two steps that start together may give each other what they need while they run.
        let running = Condition::And(vec![start.clone(), durative.over_all.clone()]);
        // What the end needs may come about while the step runs, so the duration is not added to it.
        let end = Condition::And(vec![Condition::Atom(has_run.clone()), durative.at_end.clone()]);
        let parts = [
            ("starts", start, effect_at(durative, Moment::Start), None),
            ("runs", running, Effect::Add(has_run), least_duration(durative)),
            ("ends", end, effect_at(durative, Moment::End), None),
        ];
        for (what, precondition, effect, duration) in parts {
            let name = Name::new(format!("{} {what}", flat.name));
            domain.actions.push(part(model, &relax, &flat, name, &precondition, &effect, duration));
        }
    }
    domain.actions.retain(|action| !action.effect.leaves().is_empty());
    for axiom in &mut domain.axioms {
        axiom.body = relax.condition(&axiom.body, true);
    }
    domain
}

/// A relaxed action with the parameters of `flat`. It takes no time unless it has a duration that never changes.
fn part(
    model: &Model,
    relax: &Relax<'_>,
    flat: &Action,
    name: Name,
    precondition: &Condition,
    effect: &Effect,
    duration: Option<NumericExpr>,
) -> Action {
    let is_fixed = |duration: &NumericExpr| {
        functions(duration).iter().all(|term| !model.changing.contains(&term.function))
    };
    Action {
        name,
        agent: None,
        params: flat.params.clone(),
        precondition: relax.condition(precondition, true),
        effect: relax.effect(effect),
        duration: Some(duration.filter(is_fixed).unwrap_or_else(|| NumericExpr::Number(Decimal("0".into())))),
    }
}

fn least_duration(action: &DurativeAction) -> Option<NumericExpr> {
    let lower = [Comparison::Equal, Comparison::GreaterEqual, Comparison::Greater];
    action.durations.iter().find(|bound| lower.contains(&bound.is)).map(|bound| bound.value.clone())
}

/// The static symbols that merging leaves as they are: all functions, since robots with different values stay apart, and the
/// predicates that say nothing about a robot, such as which task comes before which.
fn exact_symbols(model: &Model) -> BTreeSet<Name> {
    let domain = &model.team.domain;
    let of_robots = model.statics.facts.iter().filter(|fact| model.members_in(&fact.args).next().is_some());
    let of_robots = BTreeSet::from_iter(of_robots.map(|fact| &fact.predicate));
    let symbols = domain.predicates.iter().chain(&domain.functions).map(|symbol| &symbol.name);
    symbols.filter(|name| !model.changing.contains(*name) && !of_robots.contains(name)).cloned().collect()
}

/// Merges the robots that have the same types, skills, static numbers and static facts of one argument.
fn merge(model: &Model, skills: &[GroundAtom], apart: &BTreeSet<Name>) -> Merged {
    let mut traits = vec![BTreeSet::new(); model.team.members.len()];
    let facts = model.statics.facts.iter().chain(skills).filter(|fact| fact.args.len() == 1);
    let numbers = model.statics.values.iter().map(|(function, value)| (function, value.to_bits()));
    for (atom, value) in facts.map(|fact| (fact, 0)).chain(numbers) {
        for member in model.members_in(&atom.args) {
            traits[member].insert((anonymous(atom, model.name(member)), value));
        }
    }
    let mut first = BTreeMap::new();
    let mut merged = Merged::new();
    for object in model.team.objects.iter().filter(|object| !apart.contains(&object.name)) {
        if let Some(member) = model.member(&object.name) {
            let alike: &Name = first.entry((&object.types, &traits[member])).or_insert(&object.name);
            merged.insert(object.name.clone(), alike.clone());
        }
    }
    merged
}

fn grounded(
    task: &DecomposedTask<'_>,
    mut domain: Domain,
    skills: &[GroundAtom],
    goal: &GroundCondition,
    merged: &Merged,
) -> Option<Task> {
    let model = task.model;
    let mut problem = problem(model, &model.start, &relaxed_goal(goal, merged), &BTreeSet::new());
    let timed = model.timing.literals.iter().filter(|literal| literal.holds).map(|literal| &literal.atom);
    problem.init.extend(skills.iter().chain(timed).cloned().map(Init::Fact));
    let stays = |name: &Name| merged.get(name).is_none_or(|into| into == name);
    problem.objects.retain(|object| stays(&object.name));
    problem.init.retain(|item| !matches!(item, Init::Value(function, _) if !function.args.iter().all(stays)));
    for Init::Fact(atom) | Init::Value(atom, _) in &mut problem.init {
        atom.args.iter_mut().for_each(|arg| *arg = merged.get(arg).unwrap_or(arg).clone());
    }
    problem.metric = minimise_time(&mut domain);
    let limits = GroundLimits {
        instances: INSTANCES,
        steps: GROUNDING_STEPS,
        cancel: Some(task.cancel),
        ..GroundLimits::default()
    };
    ground(&domain, &problem, &limits).ok().filter(|task| task.has_costs && task.impossible.is_empty())
}

/// The facts that the goal asks to hold.
fn relaxed_goal(goal: &GroundCondition, merged: &Merged) -> Condition {
    let all = |parts: &[GroundCondition]| parts.iter().map(|part| relaxed_goal(part, merged)).collect();
    match goal {
        GroundCondition::And(parts) => Condition::And(all(parts)),
        GroundCondition::Or(parts) => Condition::Or(all(parts)),
        GroundCondition::Literal(literal) if literal.holds => {
            let args =
                literal.atom.args.iter().map(|arg| Term::Constant(merged.get(arg).unwrap_or(arg).clone()));
            Condition::Atom(Atom { predicate: literal.atom.predicate.clone(), args: args.collect() })
        }
        GroundCondition::Literal(_) | GroundCondition::Compare(..) => Condition::TRUE,
    }
}

fn longest_chain(task: &Task) -> Option<f64> {
    let units = Relaxation::new(task, Costs::Real).hmax(&task.init)?;
    // The planner rounds costs to whole units. The bound shrinks by the most that any has grown.
    let scale = task.cost_scale();
    let exact = task.operators.iter().map(|operator| operator.cost * scale).filter(|cost| cost.round() > 0.0);
    let share = exact.map(|cost| cost / cost.round()).fold(1.0, f64::min);
    let thousandths = f64::from(units) * share / scale * 1e3;
    // Plans have times in thousandths, and a product of decimals may miss a whole number by a last digit.
    Some((thousandths + 1e-6).floor() / 1e3)
}

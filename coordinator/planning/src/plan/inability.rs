//! Why a robot has not bid for a job: the skill or the capacity that it lacks for the steps that others take.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Condition, GroundAtom};
use lamma_planner::GroundAct;
use lamma_protocol::record::Unable;
use lamma_structure::{fillers, written};

use super::model::Model;
use crate::jobs::index::{ground, value};

/// What keeps a robot out of a step for good.
enum Obstacle {
    Skill,
    /// A condition on the robot and the step's objects, in words.
    Condition(String),
}

/// `steps` reach `goal`. `reason` is the planner's, which is given if they show no obstacle.
pub(crate) fn explain(
    model: &Model,
    member: usize,
    goal: &Condition,
    steps: &[GroundAct],
    reason: &str,
) -> Unable {
    // Which move others use says nothing, unless the robot has none.
    let can_move = model.skills(member).any(|action| model.roles.moves().contains(&action.name));
    let steps = steps.iter().filter(|act| !can_move || !model.is_move(act));
    // Nor do their errands, such as a recharge, unless the work on the goal's objects is no obstacle.
    let objects = named_objects(goal);
    let (work, errands): (Vec<_>, Vec<_>) =
        steps.partition(|act| act.args.iter().any(|arg| objects.contains(arg)));
    let (mut lacks, mut condition) = (BTreeSet::new(), None);
    for acts in [work, errands] {
        for act in acts {
            match obstacle(model, member, act) {
                Some(Obstacle::Skill) => drop(lacks.insert(written(&act.action).to_owned())),
                Some(Obstacle::Condition(text)) => {
                    condition.get_or_insert_with(|| format!("cannot {}: {text}", written(&act.action)));
                }
                None => {}
            }
        }
        if !lacks.is_empty() || condition.is_some() {
            break;
        }
    }
    let why = lacks.is_empty().then(|| condition.unwrap_or_else(|| reason.to_owned()));
    Unable { robot: model.name(member).to_string(), lacks: Vec::from_iter(lacks), why }
}

/// `None` if the robot can take the place of one of the step's robots.
fn obstacle(model: &Model, member: usize, act: &GroundAct) -> Option<Obstacle> {
    if model.team.is_equipment_action(&act.action) {
        return None;
    }
    let action = model.team.domain.actions.iter().find(|action| action.name == act.action)?;
    let mut found = None;
    for seat in (0..act.args.len()).filter(|&seat| model.member(&act.args[seat]).is_some()) {
        let own = obstacle_in_seat(model, member, action, act, seat)?;
        if !matches!(found, Some(Obstacle::Condition(_))) {
            found = Some(own);
        }
    }
    found
}

fn obstacle_in_seat(
    model: &Model,
    member: usize,
    action: &Action,
    act: &GroundAct,
    seat: usize,
) -> Option<Obstacle> {
    let (robot, parameter) = (model.name(member), action.params.get(seat)?);
    let fits = match seat {
        0 => model.team.members[member].can(&action.name),
        _ => fillers(&model.interpreter, parameter).contains(robot),
    };
    if !fits {
        return Some(Obstacle::Skill);
    }
    let mut bound = BTreeMap::from_iter(action.params.iter().map(|it| &it.name).zip(&act.args));
    bound.insert(&parameter.name, robot);
    let mut found = None;
    for condition in action.precondition.conjuncts() {
        if let Condition::Atom(atom) = condition
            && !model.changing.contains(&atom.predicate)
            && let Some(fact) = ground(&atom.predicate, &atom.args, &bound)
            && fact.args.contains(robot)
            && !model.statics.facts.contains(&fact)
        {
            if fact.args.len() == 1 {
                return Some(Obstacle::Skill);
            }
            found = found.or_else(|| Some(format!("{fact} does not hold")));
        } else {
            found = found.or_else(|| shortfall(model, robot, condition, &bound));
        }
    }
    found.map(Obstacle::Condition)
}

/// The fixed numbers of a comparison that fails, if one of them is the robot's.
fn shortfall(
    model: &Model,
    robot: &Name,
    condition: &Condition,
    bound: &BTreeMap<&Name, &Name>,
) -> Option<String> {
    let Condition::Compare(comparison, left, right) = condition else { return None };
    let mut fixed = Vec::new();
    for term in right.functions().into_iter().chain(left.functions()) {
        if !model.changing.contains(&term.function) {
            fixed.push(ground(&term.function, &term.args, bound)?);
        }
    }
    if !fixed.iter().any(|term| term.args.contains(robot)) {
        return None;
    }
    let [left, right] = [left, right].map(|side| value(side, bound, &[&model.statics, &model.start]));
    if left.zip(right).is_some_and(|(left, right)| comparison.holds(left, right)) {
        return None;
    }
    Some(Vec::from_iter(fixed.iter().map(|term| number_text(model, term))).join(", and "))
}

/// Such as `the payload of ox is 50`.
fn number_text(model: &Model, term: &GroundAtom) -> String {
    let objects = Vec::from_iter(term.args.iter().map(Name::as_str)).join(" and ");
    let of = if objects.is_empty() { "" } else { " of " };
    let value = model.statics.values.get(term).map_or("not defined".into(), f64::to_string);
    format!("the {}{of}{objects} is {value}", term.predicate)
}

//! What keeps a plan long although most robots stand idle: work that they cannot do, or something that all must share.
//!
//! Here a *load* is the time for which robots or a resource are in use. Loads are summed over the plan's own steps, so
//! they bound other orders of these steps, but not all plans. `Prospects` uses them only to decide whether to search
//! for a better plan, and they are never reported.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_structure::{Invariant, invariants};

use crate::plan::Plan;
use crate::plan::model::Model;
use crate::plan::task::DecomposedTask;
use crate::plan::team_plan::ground_act;

/// So many steps of the busiest robot are offered to each of the others. More find rarer skills, and take longer.
const OFFERED_STEPS: usize = 64;

/// A state variable: the position of its invariant, and the objects that name it.
type Variable = (usize, Vec<Name>);

/// For how long the plan's bottleneck is in use.
pub(super) fn load(task: &DecomposedTask<'_>, plan: &Plan) -> f64 {
    load_of_robots(task, plan).max(load_of_resource(task.model, plan))
}

/// The mean working time of the busiest robot, and of those that could take over some of its work.
fn load_of_robots(task: &DecomposedTask<'_>, plan: &Plan) -> f64 {
    let (model, robots) = (task.model, &task.request.available);
    let mut times = vec![0.0_f64; model.team.members.len()];
    for step in &plan.schedule.timeline {
        times[step.member] += step.duration;
    }
    let Some(busiest) = robots.iter().copied().max_by(|&a, &b| times[a].total_cmp(&times[b])) else {
        return 0.0;
    };
    let steps = plan.schedule.timeline.iter().filter(|step| step.member == busiest);
    let (moves, work): (Vec<GroundAct>, Vec<GroundAct>) =
        steps.map(|step| ground_act(&step.act)).partition(|act| model.is_move(act));
    // To tow a trailer is a move, so a robot's work may be all moves.
    let offered = if work.is_empty() { moves } else { work };
    let is_peer = |robot: usize| {
        robot == busiest || offered.iter().take(OFFERED_STEPS).any(|act| can_take_over(model, robot, act))
    };
    let peers = Vec::from_iter(robots.iter().copied().filter(|&robot| is_peer(robot)));
    peers.iter().map(|&robot| times[robot]).sum::<f64>() / peers.len() as f64
}

/// Whether a robot's skills and the static facts allow it another robot's step.
fn can_take_over(model: &Model, robot: usize, act: &GroundAct) -> bool {
    let mut act = act.clone();
    let name = model.name(robot);
    // A partner in the step changes roles with its actor.
    if let Some(position) = act.args.iter().position(|arg| arg == name) {
        act.args.swap(0, position);
    } else if let Some(actor) = act.args.first_mut() {
        actor.clone_from(name);
    }
    model.step(&act).is_some_and(|step| !step.action.precondition.is_false())
}

/// The longest total time of steps that change one state variable, such as the floor of a lift, and so take turns.
fn load_of_resource(model: &Model, plan: &Plan) -> f64 {
    let invariants = invariants(&model.team.domain);
    let mut values: BTreeMap<Variable, usize> = BTreeMap::new();
    for variable in model.start.facts.iter().flat_map(|fact| variables(&invariants, fact)) {
        *values.entry(variable).or_default() += 1;
    }
    // A group with several facts, such as the places of all robots, lets several steps run at once.
    values.retain(|(_, objects), count| *count == 1 && model.members_in(objects).next().is_none());
    let mut loads: BTreeMap<Variable, f64> = BTreeMap::new();
    for timed in &plan.schedule.timeline {
        let Some(step) = model.step(&ground_act(&timed.act)) else { continue };
        let effects = step.action.literal_effects().filter(|(condition, _)| condition.is_true());
        let changed = BTreeSet::from_iter(effects.flat_map(|(_, it)| variables(&invariants, &it.atom)));
        for variable in changed.into_iter().filter(|variable| values.contains_key(variable)) {
            *loads.entry(variable).or_default() += timed.duration;
        }
    }
    loads.into_values().fold(0.0, f64::max)
}

/// The state variables of which a fact is a value.
fn variables(invariants: &[Invariant], fact: &GroundAtom) -> Vec<Variable> {
    let mut variables = Vec::new();
    for (number, invariant) in invariants.iter().enumerate() {
        if let Some(positions) = invariant.get(&fact.predicate) {
            let objects = positions.iter().filter_map(|&position| fact.args.get(position));
            variables.push((number, objects.cloned().collect()));
        }
    }
    variables
}

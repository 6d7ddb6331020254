//! Limits a new plan to the robots that an event concerns. All others keep their steps of the quick repair.
//!
//! A robot is *concerned* if the repair has given it new work, or if it exchanges or shares a job with a concerned one.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_planner::partial_order::TeamStep;
use lamma_timeline::PlannedStep;

use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::access::{Resource, accesses, occupied, written};
use crate::plan::draft::Draft;
use crate::plan::model::Model;
use crate::plan::own_methods::thousandths;
use crate::plan::task::DecomposedTask;

/// A step that does more than bring its robot somewhere.
pub(super) struct WorkStep<'p> {
    pub act: &'p GroundAct,
    pub robots: BTreeSet<usize>,
    pub lots: &'p BTreeSet<usize>,
}

pub(super) fn work_steps<'p>(model: &Model, plan: &'p Plan) -> Vec<WorkStep<'p>> {
    let achievers = BTreeSet::from_iter(plan.trace.achievers.iter().flatten().flatten().copied());
    let mut steps = Vec::new();
    for (at, (step, lots)) in plan.steps.iter().zip(&plan.trace.serves).enumerate() {
        if achievers.contains(&at) || !model.is_move(&step.action.act) {
            steps.push(WorkStep { act: &step.action.act, robots: robots_of(model, step), lots });
        }
    }
    steps
}

fn robots_of(model: &Model, step: &TeamStep) -> BTreeSet<usize> {
    let busy = occupied::<GroundAtom>(model, step).into_iter().filter_map(|(resource, _)| match resource {
        Resource::Robot(member) => Some(member),
        Resource::Atom(_) | Resource::Derived => None,
    });
    busy.chain([step.agent]).collect()
}

/// The steps of `new` for the concerned robots, and those of `quick` for the others. `None` if they make no valid plan.
pub(super) fn limited(
    task: &DecomposedTask<'_>,
    quick: &Plan,
    new: Plan,
    with_new_work: &BTreeSet<usize>,
) -> Option<Plan> {
    let model = task.model;
    let mut teams: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
    for step in [quick, &new].into_iter().flat_map(|plan| work_steps(model, plan)) {
        for &lot in step.lots {
            teams.entry(lot).or_default().extend(&step.robots);
        }
    }
    let mut groups = Vec::from_iter(teams.into_values());
    // A robot without work only makes way for the others.
    let working = BTreeSet::from_iter(groups.iter().flatten().copied());
    let idle = task.request.available.iter().filter(|member| !working.contains(member));
    let seeds = BTreeSet::from_iter(with_new_work.iter().chain(idle).copied());
    for has_failed in [false, true] {
        if has_failed {
            // The others' old steps are in the way, so those that use the same lanes or stations make way.
            groups.extend(rivals(model, [quick, &new]));
        }
        let concerned = connected(&seeds, &groups);
        if working.is_subset(&concerned) {
            return Some(new);
        }
        if let Some(merged) = merged(task, quick, &new, &concerned) {
            return Some(merged);
        }
    }
    None
}

/// For each fact or number that these plans both write and use: the robots that use it.
fn rivals(model: &Model, plans: [&Plan; 2]) -> Vec<BTreeSet<usize>> {
    let mut users: BTreeMap<Resource, BTreeSet<usize>> = BTreeMap::new();
    let mut changed = BTreeSet::new();
    for plan in plans {
        let mut state = model.start.clone();
        for step in &plan.steps {
            let used = accesses(model, &state, step);
            changed.extend(written(&used).cloned());
            for (resource, _) in used {
                users.entry(resource).or_default().insert(step.agent);
            }
            // A step that has to overlap another one fails here, which only makes the later accesses less exact.
            let _ = model.interpreter.apply(&mut state, &step.action);
        }
    }
    users.into_iter().filter(|(resource, _)| changed.contains(resource)).map(|(_, robots)| robots).collect()
}

/// The seeds, and all robots that a chain of groups links to them.
fn connected(seeds: &BTreeSet<usize>, groups: &[BTreeSet<usize>]) -> BTreeSet<usize> {
    let mut groups_of: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (number, group) in groups.iter().enumerate() {
        group.iter().for_each(|&robot| groups_of.entry(robot).or_default().push(number));
    }
    let (mut reached, mut visited) = (seeds.clone(), BTreeSet::new());
    let mut open = Vec::from_iter(seeds.iter().copied());
    while let Some(robot) = open.pop() {
        for &group in groups_of.get(&robot).into_iter().flatten().filter(|&&group| visited.insert(group)) {
            open.extend(groups[group].iter().filter(|&&other| reached.insert(other)));
        }
    }
    reached
}

struct Timed<'p> {
    step: &'p TeamStep,
    start: f64,
    end: f64,
}

fn merged(task: &DecomposedTask<'_>, quick: &Plan, new: &Plan, concerned: &BTreeSet<usize>) -> Option<Plan> {
    let mut steps: Vec<Timed<'_>> = Vec::new();
    for (plan, is_concerned) in [(quick, false), (new, true)] {
        for ((start, end), step) in plan.times_in(&plan.schedule.timeline).into_iter().zip(&plan.steps) {
            if concerned.contains(&step.agent) == is_concerned {
                steps.push(Timed { step, start, end });
            }
        }
    }
    steps.sort_by(|a, b| a.start.total_cmp(&b.start));
    let origin = quick.origin.max(new.origin);
    at_their_times(task, &steps, origin)
        .or_else(|| Plan::new(task, interleaved(task.model, &steps)?, origin).ok())
}

fn at_their_times(task: &DecomposedTask<'_>, steps: &[Timed<'_>], origin: Origin) -> Option<Plan> {
    let planned = |&Timed { step, start, end }: &Timed<'_>| {
        let GroundAct { action, args } = step.action.act.clone();
        let duration = (!task.model.timing.is_empty() && end > start).then(|| thousandths(end - start));
        PlannedStep { action, args, start, duration }
    };
    let mut own = task.clone();
    let plan = own.plan_of(&Vec::from_iter(steps.iter().map(planned)), &task.goals(), origin).ok()?;
    (own.left_out.len() == task.left_out.len()).then_some(plan)
}

/// Each robot's steps in their order. Of the robots' next steps, the earliest one that is possible comes next.
fn interleaved(model: &Model, steps: &[Timed<'_>]) -> Option<Draft> {
    let mut queues: BTreeMap<usize, VecDeque<usize>> = BTreeMap::new();
    for (at, Timed { step, .. }) in steps.iter().enumerate() {
        queues.entry(step.agent).or_default().push_back(at);
    }
    let mut next = BTreeSet::from_iter(queues.values_mut().filter_map(VecDeque::pop_front));
    let (mut state, mut acts) = (model.start.clone(), Vec::new());
    while !next.is_empty() {
        let at =
            *next.iter().find(|&&at| model.interpreter.apply(&mut state, &steps[at].step.action).is_ok())?;
        let step = steps[at].step;
        next.remove(&at);
        next.extend(queues.get_mut(&step.agent).and_then(VecDeque::pop_front));
        acts.push(&step.action.act);
    }
    Draft::of(model, acts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_robot_is_concerned_through_any_chain_of_shared_jobs() {
        let groups = [[0, 1], [1, 2], [3, 4]].map(BTreeSet::from);
        assert_eq!(connected(&[2].into(), &groups), [0, 1, 2].into());
        assert_eq!(connected(&[5].into(), &groups), [5].into());
    }
}

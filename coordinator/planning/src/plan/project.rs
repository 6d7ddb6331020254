//! The work of a project: the parts of a goal that different robots can do, and the order among them.
//!
//! A part is a lot, one fact of a lot, or a prerequisite that other parts *imply*. They are read from the actions in a state,
//! and only guide the search: the interpreter validates every plan without them.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::{GroundCondition, Literal, WorldState};

use super::lots::Lot;
use super::model::Model;
use super::prerequisites::{Prerequisites, Wait, literals_of};
use super::task::DecomposedTask;
use crate::jobs::index::only_fact;
use crate::mission::understand::Subgoal;

/// For each lot, the lots that must be reached before it. Empty if there is no such order.
pub(crate) type Order = Vec<BTreeSet<usize>>;

pub(crate) struct ProjectJob {
    pub lot: Lot,
    /// The position of the given lot that it is a part of, or that implies it first.
    pub source: usize,

    /// The jobs that end before it starts, and the literals that it needs of them.
    pub after: BTreeSet<usize>,
    pub given: BTreeSet<Literal>,
    /// What lies between those jobs and this one.
    pub waits: Vec<Wait>,
}

/// Which lots of several facts become a job for each.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Division {
    All,
    /// Those in which one fact needs another.
    Ordered,
}

/// The jobs for reaching these lots from a state.
pub(crate) fn project_jobs(
    model: &Model,
    state: &WorldState,
    subgoals: &[Subgoal],
    lots: Vec<Lot>,
    division: Division,
) -> Vec<ProjectJob> {
    let mut prerequisites = Prerequisites::new(model, state);
    let mut known = BTreeSet::from_iter(lots.iter().flat_map(literals_of));
    let mut jobs = Vec::new();
    for (source, lot) in lots.into_iter().enumerate() {
        let own = literals_of(&lot);
        // A robot that is named for a lot does all of it. Others may do the implied jobs, but a user's allocator would
        // offer those only to that robot.
        let is_shared = subgoals[lot.subgoal].meant_for.is_empty();
        let mut open = if is_shared || division == Division::All { own.clone() } else { Vec::new() };
        let (mut has_order, mut implied) = (false, Vec::new());
        while let Some(fact) = open.pop() {
            for earlier in prerequisites.with_waits(&fact).0 {
                has_order |= own.contains(&earlier);
                if prerequisites.can_be_a_job(&earlier, &lot) && known.insert(earlier.clone()) {
                    implied.push(earlier.clone());
                    open.push(earlier);
                }
            }
        }
        let job = |lot, is_implied| ProjectJob {
            lot: Lot { is_implied, ..lot },
            source,
            after: BTreeSet::new(),
            given: BTreeSet::new(),
            waits: Vec::new(),
        };
        let part = |literal| Lot::new(model, lot.subgoal, GroundCondition::Literal(literal));
        jobs.extend(implied.into_iter().rev().map(|fact| job(part(fact), true)));
        let is_divisible = is_shared
            && own.len() > 1
            && own.len() == lot.goal.conjuncts().len()
            && own.iter().all(|fact| prerequisites.can_be_handed_over(fact));
        if is_divisible && (has_order || division == Division::All) {
            jobs.extend(own.into_iter().map(|fact| job(part(fact), false)));
        } else {
            let is_implied = lot.is_implied;
            jobs.push(job(lot, is_implied));
        }
    }
    let mut job_of = BTreeMap::new();
    for (index, job) in jobs.iter().enumerate() {
        job_of.extend(literals_of(&job.lot).into_iter().map(|fact| (fact, index)));
    }
    for (index, job) in jobs.iter_mut().enumerate() {
        for (work, waits) in literals_of(&job.lot).iter().map(|fact| prerequisites.with_waits(fact)) {
            let needed = work.into_iter().map(|fact| (fact, None));
            for (fact, wait) in needed.chain(waits.into_iter().map(|(fact, wait)| (fact, Some(wait)))) {
                match (job_of.get(&fact), wait) {
                    (Some(&other), _) if other != index => drop(job.after.insert(other)),
                    (None, Some(wait)) => job.waits.push(wait),
                    _ => continue,
                }
                job.given.insert(fact);
            }
        }
    }
    jobs
}

/// The jobs as a user's allocator is offered them, and the order among them.
pub(crate) fn divided(model: &Model, subgoals: &[Subgoal], lots: Vec<Lot>) -> (Vec<Lot>, Order) {
    let jobs = project_jobs(model, &model.start, subgoals, lots, Division::Ordered);
    let (lots, mut order): (Vec<Lot>, Order) = jobs.into_iter().map(|job| (job.lot, job.after)).unzip();
    if order.iter().all(BTreeSet::is_empty) {
        order.clear();
    }
    (lots, order)
}

/// The lots, with each job that has a deadline or a reward as a lot of its own. Leaving it out then costs no other job.
pub(crate) fn separated(task: DecomposedTask<'_>) -> Vec<Lot> {
    let model = task.model;
    if model.rewards.is_empty() && model.timing.literals.is_empty() {
        return task.lots;
    }
    let prerequisites = LazyCell::new(|| Prerequisites::new(model, &model.start));
    let mut lots = Vec::new();
    for lot in &task.lots {
        let parts = if only_fact(&lot.goal).is_some() { Vec::new() } else { lot.split(model) };
        let can_stand_alone =
            |part: &Lot| literals_of(part).iter().all(|it| prerequisites.can_be_handed_over(it));
        let is_due = parts.iter().any(|part| task.deadline(part).is_some())
            && task.request.subgoals[lot.subgoal].meant_for.is_empty()
            && parts.iter().all(can_stand_alone);
        if is_due || parts.iter().any(|part| task.worth(part).is_optional) {
            lots.extend(parts);
        } else {
            lots.push(lot.clone());
        }
    }
    lots
}

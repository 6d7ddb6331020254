//! The table of jobs: the parts of a goal that different robots can do, and the order among them.
//!
//! A job is a lot, one fact of a lot, or a prerequisite that other jobs *imply*. The table is read from the actions, and only
//! guides the search: the interpreter validates every plan without it.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Atom, Term};
use lamma_planner::{GroundCondition, Literal, WorldState};

use super::guards::achieving;
use super::job_index::only_fact;
use super::lots::Lot;
use super::model::Model;
use super::prerequisites::{Prerequisites, is_possible, literals_of};
use super::task::DecomposedTask;
use crate::mission::understand::Subgoal;

/// For each lot, the lots that must be reached before it. Empty if there is no such order.
pub(crate) type Order = Vec<BTreeSet<usize>>;

pub(crate) struct Job {
    pub lot: Lot,
    /// The position of the given lot that it is a part of, or that implies it first.
    pub source: usize,
    /// It prepares for a lot whose named robots cannot do it.
    pub is_for_helpers: bool,

    /// The jobs that end before it starts, and the literals that it needs of them.
    pub after: BTreeSet<usize>,
    pub given: BTreeSet<Literal>,
}

/// Which lots of several facts become a job for each.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Division {
    All,
    /// Those in which one fact needs another.
    Ordered,
}

/// The jobs for reaching these lots from a state.
pub(crate) fn table(
    model: &Model,
    state: &WorldState,
    subgoals: &[Subgoal],
    lots: Vec<Lot>,
    division: Division,
) -> Vec<Job> {
    let mut prerequisites = Prerequisites::new(model, state);
    let mut known = BTreeSet::from_iter(lots.iter().flat_map(literals_of));
    let mut jobs = Vec::new();
    for (source, lot) in lots.into_iter().enumerate() {
        let own = literals_of(&lot);
        let named = &subgoals[lot.subgoal].meant_for;
        let is_shared = named.is_empty();
        // A user's allocator offers all jobs of a lot to the same robots.
        let mut open = if is_shared || division == Division::All { own.clone() } else { Vec::new() };
        let (mut has_order, mut implied) = (false, Vec::new());
        while let Some(fact) = open.pop() {
            for earlier in prerequisites.of(&fact) {
                has_order |= own.contains(&earlier);
                if prerequisites.can_be_a_job(&earlier, &lot) && known.insert(earlier.clone()) {
                    implied.push(earlier.clone());
                    open.push(earlier);
                }
            }
        }
        // A robot that is named for a lot does all of it, if it can.
        let needs_helpers = |fact: &Literal| !is_shared && !can_achieve_alone(model, named, fact);
        if !is_shared && !implied.iter().any(needs_helpers) {
            for fact in implied.drain(..) {
                known.remove(&fact);
            }
        }
        let job = |lot, is_implied| Job {
            lot: Lot { is_implied, ..lot },
            source,
            is_for_helpers: false,
            after: BTreeSet::new(),
            given: BTreeSet::new(),
        };
        let part = |literal| Lot::new(model, lot.subgoal, GroundCondition::Literal(literal));
        for fact in implied.into_iter().rev() {
            jobs.push(Job { is_for_helpers: needs_helpers(&fact), ..job(part(fact), true) });
        }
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
        for fact in literals_of(&job.lot).iter().flat_map(|fact| prerequisites.of(fact)) {
            if let Some(&other) = job_of.get(&fact).filter(|&&other| other != index) {
                job.after.insert(other);
                job.given.insert(fact);
            }
        }
    }
    jobs
}

/// Whether skills, types and static facts allow one of the named robots to bring a literal about without a crew.
fn can_achieve_alone(model: &Model, named: &[String], Literal { atom, holds }: &Literal) -> bool {
    let args = atom.args.iter().cloned().map(Term::Constant).collect();
    let wanted = Atom { predicate: atom.predicate.clone(), args };
    let members = &model.team.members;
    for member in (0..members.len()).filter(|&member| members[member].is_one_of(named)) {
        for action in model.skills(member) {
            for mut binding in achieving(action, &wanted, *holds) {
                let Some(actor) = binding.first_mut() else { continue };
                *actor = Some(model.name(member).clone());
                if is_possible(model, action, &binding) && model.seats(action).len() < 2 {
                    return true;
                }
            }
        }
    }
    false
}

/// The jobs as a user's allocator is offered them, and the order among them.
pub(crate) fn divided(model: &Model, subgoals: &[Subgoal], lots: Vec<Lot>) -> (Vec<Lot>, Order) {
    let jobs = table(model, &model.start, subgoals, lots, Division::Ordered);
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

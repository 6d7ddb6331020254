//! Jobs that the scheduler leaves out for lack of time, and why.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_schedule::Worth;
use lamma_structure::JobId;

use crate::bidding::market::Market;
use crate::jobs::Cause;
use crate::operations::{Catalogue, Goal};
use crate::plan::left_out::LeftOut;
use crate::plan::lots::Lot;
use crate::plan::request::Scope;
use crate::proof::deadline::{cannot_end_in_time, is_overdue};
use crate::proof::refute::Prover;

/// Where the scheduler misses a deadline, a hand-over or an overlap of steps may keep it. The other allocators look for one
/// among up to so many lots.
pub(super) const MOST_LATE_LOTS: usize = 20;
/// How many jobs a proof is sought for. Each grounds a relaxed task.
const MOST_PROOFS: usize = 2;

/// The jobs that are known to be too late, by their goals.
#[derive(Default)]
pub(super) struct GivenUp {
    reasons: BTreeMap<Condition, LeftOut>,
    /// The first reasons of the jobs that are tried again, now that their loads are put down.
    reopened: BTreeMap<Condition, LeftOut>,
}

impl GivenUp {
    /// Marks the jobs that are given up, and those whose deadlines leave no time for their work.
    pub fn mark(&mut self, market: &Market<'_>, goals: &mut [Goal]) {
        if market.model.timing.literals.is_empty() && self.reasons.is_empty() {
            return;
        }
        for goal in goals {
            if let Some(cause) = is_overdue(&market.task, &goal.lot) {
                self.insert(&goal.lot, LeftOut::new(cause, true));
            }
            goal.is_given_up = self.get(&goal.lot).is_some();
        }
    }

    pub fn insert(&mut self, lot: &Lot, reason: LeftOut) {
        self.reasons.entry(lot.goal.clone()).or_insert(reason);
    }

    pub fn reopen(&mut self, lot: &Lot) {
        self.reopened.extend(self.reasons.remove_entry(&lot.goal));
    }

    fn get(&self, lot: &Lot) -> Option<&LeftOut> {
        self.reasons.get(&lot.goal)
    }
}

/// Finds the reasons for the jobs that a schedule leaves out.
pub(super) struct Reasons<'r, 'a, 'm> {
    pub market: &'r Market<'m>,
    pub catalogue: &'r mut Catalogue<'a>,
    pub given_up: &'r GivenUp,
    /// The jobs whose steps fit no robot's time window, and those that have bids which the scheduler cannot represent.
    pub without_time: &'r BTreeSet<JobId>,
    pub unfit: BTreeSet<JobId>,
    /// The jobs that the schedule does not do.
    pub open: BTreeSet<JobId>,
    /// For some of them: whether a schedule exists that has no other job.
    pub fits_alone: BTreeMap<JobId, bool>,
    pub proofs: usize,
}

impl Reasons<'_, '_, '_> {
    /// Why a job is left out. `None` if neither time nor its worth is the cause, so that another allocator may do it.
    pub fn of(&mut self, job: JobId) -> Option<LeftOut> {
        let (task, goals) = (&self.market.task, self.catalogue.goals);
        let goal = &goals[job];
        if let Some(reason) = self.given_up.get(&goal.lot) {
            return Some(reason.clone());
        } else if goal.worth == Worth::IMPLIED && self.catalogue.has_recipe(job) {
            return Some(LeftOut::new(Cause::Needless, false));
        }
        let is_optional = goal.worth.is_optional;
        let Some(first) = self.first_cause(job) else { return self.own(job, is_optional) };
        let reason = self.given_up.get(&goals[first].lot).cloned().or_else(|| self.own(first, is_optional));
        let LeftOut { cause, proved, .. } = reason.or_else(|| is_optional.then(LeftOut::default))?;
        let name = task.job_name(&goals[first].lot);
        Some(LeftOut::new(Cause::Predecessor { name, cause: Box::new(cause) }, proved))
    }

    /// The earliest job before this one that is left out for a reason of its own.
    fn first_cause(&self, job: JobId) -> Option<JobId> {
        let goals = self.catalogue.goals;
        let (mut open, mut seen, mut cause) = (vec![job], BTreeSet::new(), None);
        while let Some(later) = open.pop() {
            for &earlier in goals[later].after.iter().filter(|&it| self.open.contains(it) && seen.insert(*it))
            {
                if !self.catalogue.has_recipe(earlier) {
                    return Some(earlier);
                } else if goals[earlier].worth != Worth::IMPLIED {
                    cause = Some(earlier);
                }
                open.push(earlier);
            }
        }
        cause
    }

    /// A job's own reason. It is not optional if a required job comes after it.
    fn own(&mut self, job: JobId, is_optional: bool) -> Option<LeftOut> {
        let (task, goal) = (&self.market.task, &self.catalogue.goals[job]);
        // Putting the load down has taken time, which was not why the job was given up.
        if let Some(first) = self.given_up.reopened.get(&goal.lot.goal) {
            return Some(first.clone());
        }
        let has_steps = self.catalogue.has_recipe(job) || self.without_time.contains(&job);
        // No other allocator would find a crew, or a skill that a site's robots lack. Their plans for the other jobs are worse.
        let needs_crew = self.catalogue.needs_crew(job);
        if !has_steps
            && task.request.scope == Scope::BestEffort
            && (needs_crew || task.request.jobs.is_site() && task.is_unmanned(&goal.lot))
        {
            let is_refuted = |prover: Prover<'_>| {
                prover.refute_quickly(&goal.lot).is_some() || prover.refute(&goal.lot).is_some()
            };
            let proved = self.may_prove(is_optional) && is_refuted(self.market.prover());
            return Some(LeftOut::new(task.no_robot(&goal.lot, needs_crew), proved));
        }
        let deadline = task.deadline(&goal.lot).filter(|_| has_steps);
        let crowded = match self.fits_alone.get(&job) {
            Some(true) if self.open.len() < self.catalogue.goals.len() => {
                Cause::OthersPreferred { deadline: deadline.map(|it| it.time) }
            }
            verdict if has_steps => task.does_not_fit(&goal.lot, verdict == Some(&false)),
            _ => task.no_robot(&goal.lot, false),
        };
        let Some(deadline) = deadline else {
            // A job that it implies may have a deadline.
            let may_be_late =
                task.model.has_shifts() || !goal.after.is_empty() && !task.model.timing.literals.is_empty();
            let is_final = has_steps && may_be_late || is_optional && !self.unfit.contains(&job);
            return is_final.then(|| LeftOut::new(crowded, false));
        };
        let now = task.request.now;
        let nearest = self.catalogue.durations(job).into_iter().min_by(|a, b| a.1.total_cmp(&b.1));
        let cause = match nearest {
            Some((_, time)) if now + time < deadline.time => return Some(LeftOut::new(crowded, false)),
            Some((robot, time)) => {
                let name = self.catalogue.analysis.name(robot);
                let object = task.model.team.objects.iter().find(|it| it.name == *name);
                let kind = object.and_then(|it| it.types.first()).filter(|it| **it != "object");
                let robot_kind = kind.map_or("robot", Name::as_str).to_owned();
                Cause::TooFar { deadline: deadline.time, robot_kind, end: now + time }
            }
            None => crowded,
        };
        let proved = self.may_prove(is_optional) && cannot_end_in_time(task, &goal.lot, deadline);
        Some(LeftOut::new(cause, proved))
    }

    fn may_prove(&mut self, is_optional: bool) -> bool {
        let is_tried = !is_optional && self.proofs < MOST_PROOFS;
        self.proofs += usize::from(is_tried);
        is_tried
    }
}

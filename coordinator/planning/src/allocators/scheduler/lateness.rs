//! Jobs that the scheduler leaves out for lack of time, and why.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_schedule::Worth;
use lamma_structure::JobId;

use crate::bidding::market::Market;
use crate::operations::{Catalogue, Goal};
use crate::plan::lots::Lot;
use crate::plan::request::{LeftOut, Scope};
use crate::proof::deadline::{cannot_end_in_time, is_overdue};

/// How many jobs a proof is sought for. Each grounds a relaxed task.
const MOST_PROOFS: usize = 2;

/// The jobs that are known to be too late, by their goals.
#[derive(Default)]
pub(super) struct GivenUp(BTreeMap<String, LeftOut>);

impl GivenUp {
    /// Marks the jobs that are given up, and those whose deadlines leave no time for their work.
    pub fn mark(&mut self, market: &Market<'_>, goals: &mut [Goal]) {
        if market.model.timing.literals.is_empty() && self.0.is_empty() {
            return;
        }
        for goal in goals {
            if let Some(why) = is_overdue(&market.task, &goal.lot) {
                self.insert(&goal.lot, LeftOut::new(why, true));
            }
            goal.is_given_up = self.get(&goal.lot).is_some();
        }
    }

    pub fn insert(&mut self, lot: &Lot, reason: LeftOut) {
        self.0.entry(lot.goal.to_string()).or_insert(reason);
    }

    pub fn remove(&mut self, lot: &Lot) {
        self.0.remove(&lot.goal.to_string());
    }

    fn get(&self, lot: &Lot) -> Option<&LeftOut> {
        self.0.get(&lot.goal.to_string())
    }
}

/// The reason for a job that might keep its deadline if it were the only one.
pub(super) fn crowded_out(name: &str, due: &str, has_shifts: bool) -> LeftOut {
    let shift = if has_shifts { " within a robot's shift and" } else { "" };
    let why = format!(
        "no schedule was found in which {name} ends by its deadline of {due}{shift} beside the other jobs"
    );
    LeftOut::new(why, false)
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
    pub proofs: usize,
}

impl Reasons<'_, '_, '_> {
    /// Why a job is left out. `None` if neither time nor its worth is the cause, so that another allocator may do it.
    pub fn of(&mut self, job: JobId) -> Option<LeftOut> {
        let (task, goals) = (&self.market.task, self.catalogue.goals);
        let (goal, name) = (&goals[job], task.job_name(&goals[job].lot));
        if let Some(reason) = self.given_up.get(&goal.lot) {
            return Some(reason.clone());
        } else if goal.worth == Worth::IMPLIED && self.catalogue.has_recipe(job) {
            return Some(LeftOut::new(format!("no job that is done needs {name}"), false));
        }
        let is_optional = goal.worth.is_optional;
        let Some(cause) = self.first_cause(job) else { return self.own(job, is_optional) };
        let reason = self.given_up.get(&goals[cause].lot).cloned().or_else(|| self.own(cause, is_optional));
        let LeftOut { why: root, proved, .. } = reason.or_else(|| is_optional.then(LeftOut::default))?;
        let mut why = format!("{name} comes after {}, which is left out", task.job_name(&goals[cause].lot));
        // The result does not list an implied job, so its reason is told here.
        if goals[cause].worth == Worth::IMPLIED && !root.is_empty() {
            why = format!("{why}: {root}");
        }

        Some(LeftOut::new(why, proved))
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
        let (name, jobs) = (task.job_name(&goal.lot), task.jobs());
        let has_steps = self.catalogue.has_recipe(job) || self.without_time.contains(&job);
        // No other allocator would find a crew, and their plans for the other jobs are worse.
        if !has_steps && task.request.scope == Scope::BestEffort && self.catalogue.needs_crew(job) {
            let is_tried = !is_optional && self.proofs < MOST_PROOFS;
            self.proofs += usize::from(is_tried);
            let proved = is_tried && self.market.prover().refute(&goal.lot).is_some();
            return Some(LeftOut::new(format!("the available robots cannot form a crew for {name}"), proved));
        }
        let Some(deadline) = task.deadline(&goal.lot).filter(|_| has_steps) else {
            if has_steps && self.catalogue.analysis.model.has_shifts() {
                let why = format!("no schedule was found in which {name} ends within a robot's shift");
                return Some(LeftOut::new(why, false));
            }
            let why = if has_steps {
                format!("{name} fits into no robot's route")
            } else {
                format!("no robot has a plan for {name}")
            };
            return (is_optional && !self.unfit.contains(&job)).then(|| LeftOut::new(why, false));
        };
        let (now, due) = (task.request.now, jobs.time_text(deadline.time));
        let nearest = self.catalogue.durations(job).into_iter().min_by(|a, b| a.1.total_cmp(&b.1));
        let why = match nearest {
            Some((_, time)) if now + time < deadline.time => {
                return Some(crowded_out(&name, &due, self.catalogue.analysis.model.has_shifts()));
            }
            Some((robot, time)) => {
                let object =
                    task.model.team.objects.iter().find(|it| it.name == *self.catalogue.analysis.name(robot));
                let kind = object
                    .and_then(|it| it.types.first())
                    .filter(|it| **it != "object")
                    .map_or("robot", Name::as_str);
                let until = if now > 0.0 { "until " } else { "" };
                format!("the nearest {kind} needs {until}{}", jobs.time_text(now + time))
            }
            None if self.catalogue.analysis.model.has_shifts() => "it fits into no robot's shift".to_owned(),
            None => "no robot is quick enough".to_owned(),
        };
        let is_tried = !is_optional && self.proofs < MOST_PROOFS;
        self.proofs += usize::from(is_tried);
        let proved = is_tried && cannot_end_in_time(task, &goal.lot, deadline);
        Some(LeftOut::new(format!("{name} cannot end by its deadline of {due}: {why}"), proved))
    }
}

//! Jobs that the scheduler leaves out for lack of time: why, and what becomes of their loads.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_schedule::Worth;
use lamma_structure::{JobId, Join};

use super::bidding::market::Market;
use crate::operations::{Catalogue, Goal, world};
use crate::plan::draft::Draft;
use crate::plan::job_index::only_fact;
use crate::plan::lots::Lot;
use crate::plan::request::LeftOut;
use crate::proof::deadline::{cannot_end_in_time, is_overdue};

/// How many jobs a proof is sought for. Each grounds a relaxed task.
const MOST_PROOFS: usize = 2;
/// The most instances of an action that are tried for setting a load down.
const MOST_INSTANCES: usize = 1_000;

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

    fn get(&self, lot: &Lot) -> Option<&LeftOut> {
        self.0.get(&lot.goal.to_string())
    }
}

/// Has each robot that carries the load of one of these lots set it down where it is, if it has an action for that which no
/// window limits. Says whether one has.
pub(super) fn set_loads_down<'l>(market: &mut Market<'_>, lots: impl Iterator<Item = &'l Lot>) -> bool {
    let steps = market.draft.steps.len();
    for fact in lots.filter_map(|lot| only_fact(&lot.goal)) {
        if let Some(trial) = market.task.jobs().load(&fact).and_then(|load| setting_down(market, load)) {
            market.scheduled_steps += trial.steps.len();
            market.draft.append(trial);
        }
    }
    market.draft.steps.len() > steps
}

fn setting_down(market: &Market<'_>, load: &Name) -> Option<Draft> {
    let (model, state) = (market.model, &market.draft.state);
    let held = model.roles.loads(&state.facts, &model.roles.parts(&market.request.state.facts), |it| {
        model.member(it).is_some()
    });
    let hold = held.into_iter().find(|it| it.object == load)?;
    let member = model.member(hold.carrier).filter(|member| market.request.available.contains(member))?;
    let world = &world(model, state);
    for action in model.skills(member).filter(|it| !market.task.jobs().has_window(&it.name)) {
        if model.roles.handling(&action.name).is_none_or(|it| it.dropped == 0) {
            continue;
        }
        let join =
            Join { world, action, state: Some(state), positions: &BTreeMap::new(), most: MOST_INSTANCES };
        let is_alone = |act: &GroundAct| model.members_in(&act.args).count() == 1;
        for act in join
            .acts_of(hold.carrier)
            .into_iter()
            .flatten()
            .filter(|it| it.args.contains(load) && is_alone(it))
        {
            if let Some(trial) =
                market.draft.trial(model, [&act]).filter(|it| !it.state.facts.contains(hold.fact))
            {
                return Some(trial);
            }
        }
    }
    None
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
        let Some(deadline) = task.deadline(&goal.lot).filter(|_| has_steps) else {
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
                let why = format!(
                    "no schedule was found in which {name} ends by its deadline of {due} beside the other jobs"
                );
                return Some(LeftOut::new(why, false));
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
            None => "no robot is quick enough".to_owned(),
        };
        let is_tried = !is_optional && self.proofs < MOST_PROOFS;
        self.proofs += usize::from(is_tried);
        let proved = is_tried && cannot_end_in_time(task, &goal.lot, deadline);
        Some(LeftOut::new(format!("{name} cannot end by its deadline of {due}: {why}"), proved))
    }
}

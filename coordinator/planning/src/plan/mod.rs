//! The task as it is planned for, and the team's plan.
//!
//! Steps from any source become a [`Plan`] in one way: they are checked against the sub-goals and put on one timeline.
//! Every later stage takes a `Plan` and returns one.
//!
//! A *lot* is one job's part of the goal. A *draft* is a valid sequence of steps that has no final times yet, and a
//! *trace* says which steps serve which lots.

pub(crate) mod access;
pub(crate) mod advance;
pub mod allocation;
pub(crate) mod approach;
mod availability;
pub mod award;
pub(crate) mod canonical;
mod causal;
mod causes;
pub mod constraints;
mod counters;
pub(crate) mod cut_short;
mod derived;
pub mod draft;
pub(crate) mod eliminate;
pub mod focus;
pub(crate) mod footprint;
pub mod given;
pub mod goal_facts;
pub(crate) mod guards;
pub(crate) mod inability;
pub mod job_list;
pub(crate) mod keep;
pub mod left_out;
pub mod lots;
pub mod milestone;
pub mod model;
mod numbering;
pub mod order;
pub mod own_methods;
pub(crate) mod pending;
pub(crate) mod postpone;
pub(crate) mod prerequisites;
pub(crate) mod project;
pub mod replay;
pub mod request;
mod resource;
pub mod retime;
pub(crate) mod round_trips;
pub(crate) mod running;
pub(crate) mod side_effects;
pub mod stages;
pub mod task;
pub mod team_plan;
mod time_limit;
pub mod timed;
pub(crate) mod timelines;
pub(crate) mod trace;
pub mod uncertainty;
pub(crate) mod value;
#[cfg(test)]
mod walks;

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::partial_order::TeamStep;
use lamma_planner::timed::Constraints;
use lamma_planner::{GroundAct, WorldState};

use crate::mission::result::Origin;
use draft::Draft;
use model::Model;
use order::{Demands, order_applied};
use task::DecomposedTask;
use team_plan::{TeamPlan, ground_act, team_plan_after};
use timed::{ScheduleError, TimedTask};
use trace::Trace;

/// A valid plan for a [`DecomposedTask`].
#[derive(Clone)]
pub struct Plan {
    /// In a valid order.
    pub steps: Vec<TeamStep>,
    /// The same steps with their times and precedence constraints.
    pub schedule: TeamPlan,
    pub trace: Trace,
    pub end: WorldState,
    pub origin: Origin,
    /// A proved lower bound of the makespan, or 0.
    pub bound: f64,
}

/// Why steps are no plan, and the lots that this is due to.
pub struct Invalid {
    pub why: String,
    pub lots: BTreeSet<usize>,
}

/// What plans are compared by: the objective, then the makespan, then the robots' working time.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub struct Score {
    pub objective: f64,
    pub makespan: f64,
    pub work: f64,
}

impl Plan {
    /// Starts each step as early as the steps that it depends on allow. The draft begins at the start of the task's model.
    pub fn new(
        task: &DecomposedTask<'_>,
        draft: impl Borrow<Draft>,
        origin: Origin,
    ) -> Result<Plan, Invalid> {
        let draft = draft.borrow();
        let (model, request, goal) = (task.model, task.request, task.final_goal());
        let invalid = |why: String| Invalid { why, lots: BTreeSet::new() };
        let trace = task.trace_of(draft);
        let trace = trace.ok_or_else(|| invalid("the sub-tasks undo each other's goals".into()))?;
        let mut end = model.whole(&draft.state);
        let mut after_running = running::orderings(model, &request.subgoals, &task.lots, &trace);
        after_running.extend(milestone::after_running(model, &trace.milestones));
        let schedule = if model.timing.is_empty() {
            let demands =
                Demands { goal: &goal.ground, orderings: &trace.orderings, milestones: &trace.milestones };
            let (steps, durations) = (on_channels(task, &draft.steps), draft.durations.clone());
            let order = order_applied(model, &model.start, steps, durations, &draft.footprints, &demands);
            let awaited = running::awaited(model, &draft.steps, &draft.footprints, &after_running);
            let ends = Vec::from_iter(running::occupations(model).iter().map(|it| it.left));
            team_plan_after(&model.team, &order, &awaited, &ends)
        } else {
            // PDDL 2.1 orders the starts and ends of steps, so the validator's own rules give the times.
            let (team, timing, start) = (&model.team, &model.timing, &request.state);
            let orderings = Constraints::default().orderings(&trace.orderings).after_running(&after_running);
            let schedule = TimedTask::of(task)
                .and_then(|timed| timed::earliest_under(&timed, &draft.steps, orderings, &goal.goal));
            let schedule = schedule.map_err(|error| match &error {
                ScheduleError::Step(fault) => Invalid {
                    why: error.to_string(),
                    lots: trace.serves.get(fault.step).cloned().unwrap_or_default(),
                },
                _ => invalid(error.to_string()),
            })?;
            end = timed::end_state(team, timing, start, request.now, &schedule).unwrap_or(end);
            schedule
        };
        Ok(Plan { steps: draft.steps.clone(), schedule, trace, end, origin, bound: 0.0 })
    }

    /// The plan of steps that have their times already, and may have to overlap.
    pub(crate) fn with_times(
        task: &DecomposedTask<'_>,
        schedule: TeamPlan,
        end: WorldState,
        origin: Origin,
    ) -> Plan {
        let steps = schedule.timeline.iter().filter_map(|step| task.model.step(&ground_act(&step.act)));
        let steps: Vec<TeamStep> = steps.collect();
        let mut trace = Trace::new(task.model, &task.request.subgoals, &task.lots, &steps);
        // Steps that must overlap cannot be traced one after the other.
        let untraced: BTreeSet<usize> = task.wanted().filter(|&lot| trace.achievers[lot].is_none()).collect();
        trace.serves.iter_mut().filter(|lots| lots.is_empty()).for_each(|lots| lots.clone_from(&untraced));
        Plan { steps, schedule, trace, end, origin, bound: 0.0 }
    }

    pub fn makespan(&self) -> f64 {
        self.schedule.makespan
    }

    pub(crate) fn score(&self, model: &Model) -> Score {
        Score {
            objective: self.objective(model),
            makespan: self.makespan(),
            work: self.schedule.timeline.iter().map(|step| step.duration).sum(),
        }
    }

    /// Whether it is better by the objective, and then by the makespan. The thousandths between dependent steps of a
    /// timed plan make no difference.
    pub(crate) fn beats(&self, other: &Plan, model: &Model) -> bool {
        const NOISE: f64 = 0.01;
        let (own, other) = (self.score(model), other.score(model));
        let margin = if model.timing.is_empty() { 0.0 } else { NOISE * other.makespan };
        own.objective < other.objective - model.objective.time * margin
            || own.objective <= other.objective && own.makespan < other.makespan - margin
    }

    /// In the order of their starts.
    pub fn acts(&self) -> Vec<GroundAct> {
        self.schedule.timeline.iter().map(|step| ground_act(&step.act)).collect()
    }
}

/// The steps, with those of the equipment dealt out to its channels in turn.
fn on_channels(task: &DecomposedTask<'_>, steps: &[TeamStep]) -> Vec<TeamStep> {
    let mut latest = BTreeMap::new();
    let mut steps = steps.to_vec();
    for (at, step) in steps.iter_mut().enumerate() {
        if task.model.team.is_equipment_action(&step.action.act.action)
            && let Some(channel) = task.request.channels.choose(at, |channel| latest.get(&channel).copied())
        {
            latest.insert(channel, at);
            step.agent = channel;
        }
    }
    steps
}

//! From a sequence of steps to the team's plan: checked against the sub-goals, and ordered only where it must be.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::WorldState;
use lamma_planner::partial_order::{PartialOrder, TeamStep, deorder_with};

use super::market::Market;
use crate::mission::result::Origin;
use crate::plan::access::{Extent, precedence};
use crate::plan::draft::Draft;
use crate::plan::model::Model;
use crate::plan::team_plan::{TeamPlan, team_plan};
use crate::plan::timed::{self, ScheduleError};
use crate::plan::trace::Trace;

/// Up to so many steps, a plan is ordered by causal links and searched for needless steps. Both are quadratic.
pub(super) const SHORT: usize = 400;

/// A plan that can be carried out.
pub(super) struct Scheduled {
    pub plan: TeamPlan,
    /// Its steps in a valid order.
    pub steps: Vec<TeamStep>,
    pub trace: Trace,
    pub end: WorldState,
    pub origin: Origin,
    /// No plan is shorter.
    pub bound: f64,
}

impl Scheduled {
    /// Whether it is better by the objective, and then by the makespan.
    pub fn is_better(&self, other: &Scheduled, model: &Model) -> bool {
        let rank = |plan: &Scheduled| {
            (model.objective.between(&model.start, &plan.end, plan.plan.makespan), plan.plan.makespan)
        };
        rank(self) < rank(other)
    }
}

/// Why steps are no plan, and the lots that this is due to.
pub(super) struct Unscheduled {
    pub why: String,
    pub lots: BTreeSet<usize>,
}

impl Market<'_> {
    pub fn reaches_all(&self, steps: &[TeamStep], end: &WorldState) -> Option<Trace> {
        let holds = self.lasting().all(|lot| self.lots[lot].holds(self.model, end));
        let trace = holds.then(|| Trace::new(self.model, &self.request.subgoals, &self.lots, steps))?;
        self.wanted().all(|lot| trace.achievers[lot].is_some()).then_some(trace)
    }

    pub fn schedule(&self, draft: Draft, origin: Origin) -> Result<Scheduled, Unscheduled> {
        let (model, request) = (self.model, self.request);
        let failed = |why: String| Unscheduled { why, lots: BTreeSet::new() };
        let trace = self.reaches_all(&draft.steps, &draft.state);
        let trace = trace.ok_or_else(|| failed("the sub-tasks undo each other's goals".into()))?;
        let mut end = model.whole(&draft.state);
        let plan = if model.timing.is_empty() {
            team_plan(&model.team, &self.order(&draft, &trace), Vec::new())
        } else {
            let (team, timing, start, goal) =
                (&model.team, &model.timing, &request.state, self.final_goal().goal);
            let plan =
                timed::schedule(team, timing, start, request.now, &draft.steps, &trace.orderings, &goal);
            let plan = plan.map_err(|error| match &error {
                ScheduleError::Step(fault) => Unscheduled {
                    why: error.to_string(),
                    lots: trace.serves.get(fault.step).cloned().unwrap_or_default(),
                },
                _ => failed(error.to_string()),
            })?;
            end = timed::end_state(team, timing, start, request.now, &plan).unwrap_or(end);
            plan
        };
        Ok(Scheduled { plan, steps: draft.steps, trace, end, origin, bound: 0.0 })
    }

    fn order(&self, draft: &Draft, trace: &Trace) -> PartialOrder {
        let (model, steps) = (self.model, &draft.steps);
        // Causal links leave more freedom than conflicts do, but say nothing of numbers and derived facts.
        if steps.len() <= SHORT && draft.state.values.is_empty() && model.derived.is_empty() {
            let (mut keep, mut last) = (trace.orderings.clone(), BTreeMap::new());
            for (at, step) in steps.iter().enumerate().filter(|_| model.partners_are_busy) {
                keep.extend(
                    model.members_in(&step.action.act.args).filter_map(|m| Some((last.insert(m, at)?, at))),
                );
            }
            let goal = self.final_goal().ground;
            if let Ok(order) =
                deorder_with(&model.interpreter, &model.start, steps.clone(), &goal, &keep, &trace.relied_on)
            {
                return order;
            }
        }
        let mut before = precedence(model, &model.start, steps, Extent::Complete);
        trace.orderings.iter().for_each(|&(earlier, later)| before[later].extend([earlier]));
        PartialOrder { steps: steps.clone(), durations: draft.durations.clone(), before, links: Vec::new() }
    }
}

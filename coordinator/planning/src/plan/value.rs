//! A plan's value under the run's objective, with the times that slow robots will really take.

use std::borrow::Cow;
use std::collections::{BTreeMap, VecDeque};

use lamma_planner::GroundAct;
use lamma_protocol::timing::Time;

use super::Plan;
use super::model::Model;
use super::retime::retimed;
use super::team_plan::{TimedStep, ground_act};

/// What the makespan counts for where service time is minimised, relative to the end of one job.
pub(crate) const BESIDE_SERVICE: f64 = 0.01;

impl Plan {
    /// The metric, the makespan, or the sum of the times at which the lots are reached.
    pub(super) fn objective(&self, model: &Model) -> f64 {
        let makespan = self.expected_makespan(model);
        if !model.minimises_service {
            return model.objective.between(&model.start, &self.end, makespan);
        }
        let mut reached: BTreeMap<usize, f64> = BTreeMap::new();
        for ((_, end), lots) in self.times_in(&self.paced(model)).into_iter().zip(&self.trace.serves) {
            for &lot in lots {
                let latest = reached.entry(lot).or_default();
                *latest = latest.max(end);
            }
        }
        model.objective.time * (reached.values().sum::<f64>() + BESIDE_SERVICE * makespan)
    }

    /// The makespan at the robots' paces.
    pub(crate) fn expected_makespan(&self, model: &Model) -> f64 {
        if model.paces.is_empty() {
            return self.makespan();
        }
        self.paced(model).iter().map(|step| step.start + step.duration).fold(0.0, f64::max)
    }

    fn paced(&self, model: &Model) -> Cow<'_, [TimedStep]> {
        if model.paces.is_empty() {
            return Cow::Borrowed(&self.schedule.timeline);
        }
        let start = Time::from_units(model.now);
        Cow::Owned(retimed(&self.schedule, start, &[], |(agent, _)| model.pace(agent.index())))
    }

    /// The start and the end of each of [`Plan::steps`] on a timeline of this plan.
    pub(crate) fn times_in(&self, timeline: &[TimedStep]) -> Vec<(f64, f64)> {
        let mut times: BTreeMap<GroundAct, VecDeque<(f64, f64)>> = BTreeMap::new();
        for step in timeline {
            times
                .entry(ground_act(&step.act))
                .or_default()
                .push_back((step.start, step.start + step.duration));
        }
        let next = |act: &GroundAct| times.get_mut(act).and_then(VecDeque::pop_front).unwrap_or_default();
        self.steps.iter().map(|step| &step.action.act).map(next).collect()
    }
}

//! The rest of a plan, projected from the real times so far with the planned durations. A robot's *lag* is how much later than
//! planned it will be done.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::plan::team_plan::{TeamPlan, TimedStep};
use lamma_protocol::{AgentId, Awaited};

use crate::machine::Coordinator;

/// A plan's steps at the times that are now expected.
pub(super) struct Projection<'a> {
    pub plan: &'a TeamPlan,
    pub now: f64,
    /// By member and step.
    ends: Vec<Vec<f64>>,
    /// By member.
    pub lags: Vec<f64>,
}

impl Projection<'_> {
    pub fn end(&self, step: &TimedStep) -> f64 {
        self.ends[step.member][step.index.index()]
    }

    pub fn has_begun(&self, step: &TimedStep) -> bool {
        self.end(step) - step.duration < self.now - 1e-6 || self.end(step) <= self.now
    }

    pub fn finish(&self, member: usize) -> f64 {
        self.ends[member].last().map_or(self.now, |end| end.max(self.now))
    }

    /// The mean time that a robot spends on a job, with the way there.
    pub fn job_length(&self) -> f64 {
        let jobs = self.plan.ends.iter().filter(|end| !end.idle).count();
        self.plan.timeline.iter().map(|step| step.duration).sum::<f64>() / jobs.max(1) as f64
    }

    /// The sub-goals of a member's jobs that have not begun.
    pub fn later_subgoals(&self, member: usize) -> BTreeSet<usize> {
        let mut own = Vec::from_iter(self.plan.ends.iter().filter(|end| end.member == member && !end.idle));
        own.retain(|end| self.ends[member][..end.done.index()].last().is_some_and(|end| *end > self.now));
        own.sort_by_key(|end| end.done);
        own.into_iter().skip(1).flat_map(|end| end.subgoals.iter().copied()).collect()
    }
}

impl Coordinator {
    pub(super) fn project<'a>(&self, plan: &'a TeamPlan) -> Projection<'a> {
        let (now, base) = (self.fleet.view.time(), self.mission.plan_start);
        // A step without a duration is listed from its begin on, but nobody knows its end before it has come.
        let ended = self.outages().into_iter().flat_map(|it| &it.ended).filter(|it| it.end.units() <= now);
        let ended = BTreeMap::from_iter(ended.map(|it| (it.id, it.end.units())));
        let ends = plan.steps.iter().map(|steps| vec![base; steps.len()]).collect();
        let mut projection = Projection { plan, now, ends, lags: vec![0.0; plan.steps.len()] };
        for TimedStep { member, index, start, duration, .. } in &plan.timeline {
            let (step, ends) = (&plan.steps[*member][index.index()], &projection.ends);
            let gates =
                step.gates.iter().map(|gate| (gate.agent.index(), gate.done)).chain([(*member, *index)]);
            let awaited = gates.filter_map(|(other, done)| ends[other][..done.index()].last().copied());
            let is_timed = |awaited: &Awaited| {
                matches!(awaited, Awaited::Literal(_) | Awaited::LiteralsUntil(_) | Awaited::Earlier(_))
            };
            let keeps_time = index.index() == 0 || step.waits.begin.iter().any(is_timed);
            let expected = awaited.fold(if keeps_time { base + start } else { base }, f64::max) + duration;
            let real = ended.get(&(AgentId(*member as u16), self.mission.plan_epoch, *index));
            let end = real.copied().unwrap_or(expected.max(now));
            projection.ends[*member][index.index()] = end;
            projection.lags[*member] = end - (base + start + duration);
        }
        projection
    }
}

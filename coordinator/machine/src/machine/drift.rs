//! Durations that vary at random: when the difference between the plan and the real times is worth a new plan.
//!
//! The simulator pauses at the end of each step that is no move. The coordinator then projects the rest of the plan from the
//! real times so far, with the planned durations. A robot's *lag* is how much later than planned it will be done.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::jobs::index::only_fact;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep, ground_act};
use lamma_protocol::message::EventKind;
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Awaited, Epoch};

use crate::machine::phase::Following;
use crate::machine::{Coordinator, Recovery};

/// So many of a plan's jobs are done before noise replaces it, as a share. All plans together then cost a few first ones.
const LEAST_DONE: f64 = 0.1;
/// A robot that has gained this share of a job's time may fit in another job.
const AHEAD: f64 = 0.5;
/// Work moves only for a gain of a job's time, and of this share of what is left of the plan.
const LEAST_GAIN: f64 = 0.1;
/// The share of the time until a job's end that luck may still make up for.
const LUCK: f64 = 0.1;

/// What the noise may put at stake in one plan.
#[derive(Debug)]
pub(crate) struct Stakes {
    epoch: Epoch,
    /// By position in the timeline: the job that the step completes, and its deadline.
    deadlines: BTreeMap<usize, (String, f64)>,
    /// The latest start of any job that the plan leaves out.
    last_chance: f64,
}

/// A plan's steps at the times that are now expected.
struct Projection<'a> {
    plan: &'a TeamPlan,
    now: f64,
    /// By member and step.
    ends: Vec<Vec<f64>>,
    /// By member.
    lags: Vec<f64>,
}

impl Projection<'_> {
    fn end(&self, step: &TimedStep) -> f64 {
        self.ends[step.member][step.index.index()]
    }

    fn finish(&self, member: usize) -> f64 {
        self.ends[member].last().map_or(self.now, |end| end.max(self.now))
    }

    /// The mean time that a robot spends on a job, with the way there.
    fn job_length(&self) -> f64 {
        let jobs = self.plan.ends.iter().filter(|end| !end.idle).count();
        self.plan.timeline.iter().map(|step| step.duration).sum::<f64>() / jobs.max(1) as f64
    }

    /// The sub-goals of a member's jobs that have not begun.
    fn later_subgoals(&self, member: usize) -> BTreeSet<usize> {
        let mut own = Vec::from_iter(self.plan.ends.iter().filter(|end| end.member == member && !end.idle));
        own.retain(|end| self.ends[member][..end.done.index()].last().is_some_and(|end| *end > self.now));
        own.sort_by_key(|end| end.done);
        own.into_iter().skip(1).flat_map(|end| end.subgoals.iter().copied()).collect()
    }
}

impl Coordinator {
    /// Why a new plan is likely to be better, and the sub-goals that it may give to other robots or leave out.
    pub(crate) fn drift(&mut self, following: &Following) -> Option<(String, BTreeSet<usize>)> {
        let options = &self.options;
        // The user's own methods and plans are studied as they are.
        let may_replan = matches!(options.recovery, Recovery::Repair | Recovery::Replan)
            && options.own_methods.is_empty()
            && options.given_plan.is_none();
        self.undecided_pause().filter(|_| options.has_noise && may_replan)?;
        let Following { plan, told, .. } = following;
        let jobs = Vec::from_iter(plan.ends.iter().filter(|end| !end.idle));
        let done = jobs.iter().filter(|end| end.done <= told[end.member]).count();
        if (done as f64) < LEAST_DONE * jobs.len() as f64 {
            return None;
        }
        if self.stakes.as_ref().is_none_or(|stakes| stakes.epoch != self.mission.plan_epoch) {
            self.stakes = self.stakes_of(plan);
        }
        let (stakes, projection) = (self.stakes.as_ref()?, self.project(plan));
        // A repair would drop only the late job, however much that is worth.
        let everything = || BTreeSet::from_iter(0..self.subgoals().len());
        if let Some(job) = late_job(stakes, &projection) {
            return Some((format!("{job} is going to miss its deadline"), everything()));
        }
        let (length, members) = (projection.job_length(), 0..plan.steps.len());
        let working = members.filter(|&member| !plan.steps[member].is_empty());
        let lag = |member: usize| projection.lags[member];
        let first = working.clone().min_by(|&a, &b| lag(a).total_cmp(&lag(b)))?;
        if projection.now < stakes.last_chance && -lag(first) > AHEAD * length {
            let name = self.name_of(AgentId(first as u16));
            return Some((
                format!("{name} is ahead of the plan, and may have time for another job"),
                everything(),
            ));
        }
        let last = working.max_by(|&a, &b| projection.finish(a).total_cmp(&projection.finish(b)))?;
        let (movable, rest) = (projection.later_subgoals(last), projection.finish(last) - projection.now);
        let gain = (lag(last) - lag(first)).min(projection.finish(last) - projection.finish(first));
        (!movable.is_empty() && gain > length.max(LEAST_GAIN * rest)).then(|| {
            (format!("{} has fallen behind the others", self.name_of(AgentId(last as u16))), movable)
        })
    }

    /// Plans anew. This is no fault, and counts towards no limit: each such plan follows the end of a step.
    pub(crate) fn replan_for_drift(&mut self, why: &str, reopened: BTreeSet<usize>) {
        self.write(Entry::Replanned { why: why.into() });
        self.event(EventKind::Note, format!("replanning: {why}"));
        self.mission.reopened = reopened;
        self.begin_epoch();
    }

    fn stakes_of(&self, plan: &TeamPlan) -> Option<Stakes> {
        let mut stakes =
            Stakes { epoch: self.mission.plan_epoch, deadlines: BTreeMap::new(), last_chance: 0.0 };
        if self.timing.literals.is_empty() {
            return Some(stakes);
        }
        let (index, state) = (self.job_index(), self.expected_state()?);
        for (position, step) in plan.timeline.iter().enumerate() {
            let effects = index.sure_effects(&ground_act(&step.act));
            for job in self.duties_of(step).map(|job| &self.jobs()[job]) {
                let wanted = job.ground.literals();
                let achieved = effects.iter().filter(|it| it.holds && wanted.contains(it));
                for deadline in achieved.filter_map(|it| index.deadline(&it.atom, &state, 0.0)) {
                    stakes.deadlines.insert(position, (job.name.clone(), deadline.time));
                }
            }
        }
        for fact in self.mission.left_out.iter().filter(|part| !part.proved).flat_map(|part| &part.facts) {
            let deadline = only_fact(fact).and_then(|fact| index.deadline(&fact, &state, 0.0));
            stakes.last_chance = deadline.map_or(0.0, |it| it.time - it.work).max(stakes.last_chance);
        }
        Some(stakes)
    }

    fn project<'a>(&self, plan: &'a TeamPlan) -> Projection<'a> {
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
            let is_timed = |awaited: &Awaited| matches!(awaited, Awaited::Literal(_) | Awaited::Earlier(_));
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

/// A job that has not begun and will end too late. Luck may still save one that lies far ahead.
fn late_job<'s>(stakes: &'s Stakes, projection: &Projection<'_>) -> Option<&'s str> {
    let mut has_earlier_job = BTreeSet::new();
    for (&position, (job, deadline)) in &stakes.deadlines {
        let step = &projection.plan.timeline[position];
        let end = projection.end(step);
        if end - step.duration < projection.now - 1e-6 {
            continue;
        }
        let is_next = has_earlier_job.insert(step.member);
        let doubt = if is_next { 0.0 } else { LUCK * (end - projection.now) };
        if end > deadline + doubt {
            return Some(job);
        }
    }
    None
}

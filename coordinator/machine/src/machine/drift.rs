//! Durations that vary at random: when the difference between the plan and the real times is worth a new plan.
//!
//! The simulator pauses at the end of each step that is no move, and of each robot's last step. The coordinator then looks at
//! the plan's projection.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planning::auction::{margin, typical_step};
use lamma_planning::jobs::Need;
use lamma_planning::jobs::index::only_fact;
use lamma_planning::plan::team_plan::{TeamPlan, ground_act};
use lamma_protocol::message::EventKind;
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Epoch};

use crate::machine::phase::Following;
use crate::machine::projection::Projection;
use crate::machine::{Coordinator, Recovery};

/// So many of a plan's jobs are done before noise replaces it, as a share. All plans together then cost a few first ones.
const LEAST_DONE: f64 = 0.1;
/// A robot that has gained this share of a job's time may fit in another job.
const AHEAD: f64 = 0.5;
/// Work moves only for a gain of a job's time, and of this share of what is left of the plan.
const LEAST_GAIN: f64 = 0.1;
/// The share of the time until a job's end that luck may still make up for.
const LUCK: f64 = 0.1;
/// A robot begins an optional job as long as the required ones after it keep this share of their margins.
const ENOUGH_MARGIN: f64 = 0.85;

/// What the noise may put at stake in one plan.
#[derive(Debug)]
pub(crate) struct Stakes {
    epoch: Epoch,
    /// By position in the timeline: the steps that complete a job, or bring a robot to its final place.
    steps: BTreeMap<usize, Stake>,
    /// The latest start of any job that the plan leaves out.
    last_chance: f64,
}

#[derive(Debug)]
struct Stake {
    name: String,
    need: Need,
    /// Its deadline, or the end of a shift. It may be infinite.
    limit: f64,
    robots: Vec<usize>,
}

impl Coordinator {
    /// Why a new plan is likely to be better, and the sub-goals that it may give to other robots or leave out.
    pub(crate) fn drift(
        &mut self,
        following: &Following,
        is_done: bool,
    ) -> Option<(String, BTreeSet<usize>)> {
        let options = &self.options;
        // The user's own methods and plans, and a model's choices, are studied as they are.
        let may_replan = matches!(options.recovery, Recovery::Repair | Recovery::Replan)
            && options.own_methods.is_empty()
            && !self.has_allocator()
            && options.given_plan.is_none();
        // No pause follows the last step.
        if options.spread == 0.0 || !may_replan || !is_done && self.undecided_pause().is_none() {
            return None;
        }
        let Following { plan, told, .. } = following;
        if self.stakes.as_ref().is_none_or(|stakes| stakes.epoch != self.mission.plan_epoch) {
            self.stakes = self.stakes_of(plan);
        }
        let jobs = Vec::from_iter(plan.ends.iter().filter(|end| !end.idle));
        let done = jobs.iter().filter(|end| end.done <= told[end.member]).count();
        let (stakes, is_early) = (self.stakes.as_ref()?, (done as f64) < LEAST_DONE * jobs.len() as f64);
        if is_early && stakes.steps.is_empty() && stakes.last_chance == 0.0 {
            return None;
        }
        let projection = self.project(plan);
        // A repair would drop only the late job, however much that is worth.
        let everything = || BTreeSet::from_iter(0..self.subgoals().len());
        if let Some(name) = self.endangered_by_next_job(stakes, &projection) {
            return Some((format!("an optional job would leave too little time for {name}"), everything()));
        } else if let Some(member) = self.out_of_work(stakes, &projection) {
            let why = format!("{} has no more work, and may have time for another job", self.name_of(member));
            return Some((why, BTreeSet::new()));
        } else if is_early || is_done {
            return None;
        } else if let Some(name) = late_job(stakes, &projection) {
            return Some((format!("{name} is going to miss its deadline"), everything()));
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

    /// The robots whose steps have ended just now, after the plan was made. Each comes with its step's epoch.
    fn just_ended(&self, now: f64) -> impl Iterator<Item = (AgentId, Epoch)> {
        let ended = self
            .outages()
            .filter(|_| now > self.mission.plan_start + 1e-6)
            .into_iter()
            .flat_map(|it| &it.ended);
        ended.filter(move |it| (it.end.units() - now).abs() < 1e-6).map(|it| (it.id.0, it.id.1))
    }

    /// A required job or a final place that has lost much of its margin, while its robot is about to begin an optional job.
    fn endangered_by_next_job<'s>(&self, stakes: &'s Stakes, projection: &Projection<'_>) -> Option<&'s str> {
        let (timeline, now) = (&projection.plan.timeline, projection.now);
        let step = typical_step(timeline.iter().map(|step| step.duration));
        for (agent, _) in self.just_ended(now) {
            let mut ahead = stakes.ahead_of(agent.index(), projection);
            if ahead.next().is_none_or(|(_, stake)| stake.need != Need::Optional) {
                continue;
            }
            for (position, stake) in
                ahead.filter(|(_, stake)| stake.need != Need::Optional && stake.limit.is_finite())
            {
                let (planned, end) = (&timeline[position], projection.end(&timeline[position]));
                let is_behind = end > self.mission.plan_start + planned.start + planned.duration + 1e-3;
                let wanted = ENOUGH_MARGIN * margin(self.options.spread, step, stake.limit - now);
                if is_behind && stake.limit - end < wanted {
                    return Some(&stake.name);
                }
            }
        }
        None
    }

    /// A robot that has just ended its last job, while a job that is left out could still begin.
    fn out_of_work(&self, stakes: &Stakes, projection: &Projection<'_>) -> Option<AgentId> {
        let ended = self.just_ended(projection.now).filter(|_| projection.now < stakes.last_chance);
        for (agent, epoch) in ended.filter(|(agent, _)| !self.config.team.is_channel(agent.index())) {
            let robot = &self.config.team.members[agent.index()].name;
            // Its margin for the way home has shrunk with the time, even if it is on schedule.
            let has_gained = epoch != stakes.epoch
                || projection.lags[agent.index()] < 0.0
                || self.final_places.contains_key(robot);
            let mut ahead = stakes.ahead_of(agent.index(), projection);
            if has_gained && ahead.all(|(_, stake)| matches!(stake.need, Need::FinalPlace(_))) {
                return Some(agent);
            }
        }
        None
    }

    fn stakes_of(&self, plan: &TeamPlan) -> Option<Stakes> {
        let mut stakes = Stakes { epoch: self.mission.plan_epoch, steps: BTreeMap::new(), last_chance: 0.0 };
        if self.timing.literals.is_empty() {
            return Some(stakes);
        }
        let (index, state, team) = (self.job_index(), self.expected_state()?, &self.config.team);
        let members = BTreeMap::<&Name, usize>::from_iter(team.members.iter().map(|it| &it.name).zip(0..));
        for (position, step) in plan.timeline.iter().enumerate() {
            let act = ground_act(&step.act);
            let robots =
                Vec::from_iter(team.participants(&act).iter().filter_map(|it| members.get(it).copied()));
            let shifts = robots.iter().filter_map(|&robot| index.shift_end(&team.members[robot].name));
            let (mut limit, effects) = (shifts.fold(f64::INFINITY, f64::min), index.sure_effects(&act));
            let jobs = Vec::from_iter(self.duties_of(step).map(|job| &self.jobs()[job]));
            let wanted = Vec::from_iter(jobs.iter().flat_map(|job| job.ground.literals()));
            for effect in effects.iter().filter(|it| it.holds && wanted.contains(it)) {
                limit = index.deadline(&effect.atom, &state, 0.0).map_or(limit, |it| it.time.min(limit));
            }
            if let Some(job) = jobs.iter().min_by_key(|job| job.need == Need::Optional) {
                let name = match &job.need {
                    Need::FinalPlace(_) => {
                        format!("the return of {}", self.name_of(AgentId(step.member as u16)))
                    }
                    Need::Required | Need::Optional => job.name.clone(),
                };
                stakes.steps.insert(position, Stake { name, need: job.need.clone(), limit, robots });
            }
        }
        let shifts = team.members.iter().map(|member| index.shift_end(&member.name).unwrap_or(f64::INFINITY));
        let last_shift = shifts.fold(0.0, f64::max);
        for fact in self.mission.left_out.iter().filter(|part| !part.proved).flat_map(|part| &part.facts) {
            let is_job = self
                .jobs()
                .find(fact)
                .is_some_and(|job| !matches!(self.jobs()[job].need, Need::FinalPlace(_)));
            let Some(fact) = only_fact(fact).filter(|_| is_job) else { continue };
            let due = index.deadline(&fact, &state, 0.0).map_or(last_shift, |it| it.time.min(last_shift));
            stakes.last_chance = stakes.last_chance.max(due - index.least_work(&fact, &state));
        }
        Some(stakes)
    }
}

impl Stakes {
    /// Those of a robot whose steps have not begun, in order.
    fn ahead_of(&self, member: usize, projection: &Projection<'_>) -> impl Iterator<Item = (usize, &Stake)> {
        let own = self.steps.iter().filter(move |(_, stake)| stake.robots.contains(&member));
        own.filter(|(position, _)| !projection.has_begun(&projection.plan.timeline[**position]))
            .map(|(at, it)| (*at, it))
    }
}

/// A job that has not begun and will end too late. Luck may still save one that lies far ahead.
fn late_job<'s>(stakes: &'s Stakes, projection: &Projection<'_>) -> Option<&'s str> {
    let mut has_earlier_job = BTreeSet::new();
    for (&position, stake) in stakes.steps.iter().filter(|(_, stake)| stake.limit.is_finite()) {
        let step = &projection.plan.timeline[position];
        if projection.has_begun(step) {
            continue;
        }
        let (end, is_next) = (projection.end(step), has_earlier_job.insert(step.member));
        let doubt = if is_next { 0.0 } else { LUCK * (end - projection.now) };
        if end > stake.limit + doubt {
            return Some(&stake.name);
        }
    }
    None
}

//! Slow and hanging robots: when the team plans anew to let others pass or take over, and what that plan allows for.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planning::plan::request::Delay;
use lamma_planning::plan::retime::retimed;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep};
use lamma_protocol::message::OperatorInput;
use lamma_protocol::record::Entry;
use lamma_protocol::status::Attempt;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Pace, StepId, StepIndex};

use crate::machine::phase::Following;
use crate::machine::{Coordinator, Recovery};

/// A robot is slow, or slower than before, from this multiple on.
const SLOWER: f64 = 1.5;
/// No plan allows for a larger pace: it would not change the plan, and times are bounded.
const SLOWEST: f64 = 64.0;
/// A delay is long if it exceeds so many steps of mean duration, and this share of what is left of the plan.
const LONG_STEPS: f64 = 5.0;
const LONG_SHARE: f64 = 0.1;

/// The multiples of their durations that a robot's steps take.
#[derive(Clone, Copy)]
struct Paces {
    /// From now on.
    expected: f64,
    /// In the last plan.
    allowed: f64,
}

impl Paces {
    fn has_slowed(self) -> bool {
        self.expected >= SLOWER * self.allowed
    }
}

impl Coordinator {
    fn repairs_delays(&self) -> bool {
        // A standing team's dispatcher gives each job to a robot that is free for it.
        let moves_jobs = self.fleet.policy.plans_by_itself && !self.is_written();
        (moves_jobs || self.mission.allowance.has_traffic)
            && matches!(self.options.recovery, Recovery::Repair | Recovery::Replan)
    }

    /// The paces of all members. Where three quarters of the robots that have moved are slow, and more than one, the
    /// others are expected to be so too: a new plan would gain nothing.
    fn paces(&self) -> Vec<Paces> {
        let status = self.fleet.view.status();
        // A step that continues may be slow without being late yet.
        let now = status.paused_at.or(self.continuity().map(|_| Time::from_units(status.time)));
        let measured = |agent: AgentId, by: Option<Time>| {
            let is_known =
                |pace: &&Pace| pace.slowest() == agent && by.is_none_or(|now| pace.known_at <= now);
            let last = status.paces.iter().rfind(is_known);
            let pace = last.map_or(self.fleet.tempo.pace(agent), |pace| pace.factor);
            if pace < SLOWER { 1.0 } else { pace.min(SLOWEST) }
        };
        // Who has moved matters only if somebody is slow, and the history may be long.
        let is_any_slow = self.fleet.roster.alive().any(|agent| measured(agent, None) > 1.0);
        let history = if is_any_slow { &self.mission.history[..] } else { &[] };
        let earlier = BTreeSet::from_iter(history.iter().map(|step| step.robot.as_str()));
        let has_moved = |&agent: &AgentId| {
            self.fleet.view.progress(agent) > StepIndex(0)
                || !self.fleet.policy.keeps_history
                || measured(agent, None) > 1.0
                || earlier.contains(self.name_of(agent).as_str())
        };
        let mut all =
            Vec::from_iter(self.fleet.roster.alive().filter(has_moved).map(|agent| measured(agent, None)));
        all.sort_by(f64::total_cmp);
        let common = if all.len() > 1 { all[all.len() / 4] } else { 1.0 };
        let paces = |member: usize| {
            let allowed = self.mission.allowance.paces.iter().find(|(other, _)| *other == member);
            Paces {
                expected: measured(AgentId(member as u16), now).max(common),
                allowed: allowed.map_or(common, |(_, pace)| pace.max(common)),
            }
        };
        (0..self.outbox.directives.agents()).map(paces).collect()
    }

    /// The delays for the plan that is being made.
    pub(crate) fn allow_for_delays(&mut self) -> BTreeMap<usize, Delay> {
        let mut delays = BTreeMap::new();
        if !self.repairs_delays() {
            return delays;
        }
        let outlasting: Vec<AgentId> = self.fleet.tempo.outlasting(self.now).map(|late| late.agent).collect();
        let mut overdue = self.fleet.tempo.allow_for_overdue(self.now);
        let paces = self.paces();
        let now = self.fleet.view.time();
        let steps_continue = self.continuity().is_some();
        let newly_slow = &mut self.mission.allowance.newly_slow;
        newly_slow.retain(|&(_, time)| steps_continue && time == now);
        for agent in self.fleet.roster.alive() {
            let Some(&own) = paces.get(agent.index()) else { continue };
            let (pace, overdue) = (own.expected, overdue.remove(&agent));
            if pace > 1.0 || overdue.is_some() {
                if own.has_slowed() {
                    newly_slow.push((agent.index(), now));
                }
                let is_new = newly_slow.contains(&(agent.index(), now)) || outlasting.contains(&agent);
                delays.insert(agent.index(), Delay { pace, overdue, is_new });
            }
        }
        self.mission.allowance.paces = delays.iter().map(|(&member, delay)| (member, delay.pace)).collect();
        delays
    }

    /// Who holds the team up for long, in words.
    pub(crate) fn hold_up(&mut self, following: &Following) -> Option<String> {
        if !self.repairs_delays() || self.fleet.view.epoch() != self.fleet.epoch {
            return None;
        }
        let next_step = |agent: AgentId| {
            following.plan.steps.get(agent.index())?.get(self.fleet.view.progress(agent).index())
        };
        // Simulated robots finish the work inside an envelope before a repair. Real ones would lose it.
        if self.fleet.view.status().has_executors && self.has_open_envelope(next_step) {
            return None;
        }
        let has_news = std::mem::take(&mut self.fleet.tempo.has_news) || self.undecided_pause().is_some();
        self.hanging(following).or_else(|| has_news.then(|| self.slow(following)).flatten())
    }

    /// A real step that is overdue while another robot stands.
    fn hanging(&self, following: &Following) -> Option<String> {
        // Only in traffic can another plan get round a step that hangs.
        self.mission.allowance.has_traffic.then_some(())?;
        let view = &self.fleet.view;
        let holds_up = |late: &&Attempt| {
            let waits = |agent: AgentId| {
                let steps = following.plan.steps.get(agent.index());
                let next = steps.and_then(|steps| steps.get(view.progress(agent).index()));
                // The plan has no gates on a step of an earlier epoch: its reservations hold others back.
                next.is_some_and(|step| late.epoch < view.epoch() || !view.is_ready(step))
                    && view.status().attempts.iter().all(|attempt| attempt.agent != agent)
            };
            self.fleet.roster.alive().any(waits)
        };
        let late = self.fleet.tempo.outlasting(self.now).find(holds_up)?;
        let step = self.config.team.describe(&late.act);
        Some(format!("{}: {step} is overdue and is delaying other robots", self.name_of(late.agent)))
    }

    /// The robots that have become slow, if that makes any robot finish much later. A new plan must gain more than it
    /// costs to wait for the steps that are running, unless they continue.
    fn slow(&self, Following { plan, told, .. }: &Following) -> Option<String> {
        let (paces, status) = (self.paces(), self.fleet.view.status());
        let has_slowed = |agent: &AgentId| paces.get(agent.index()).is_some_and(|own| own.has_slowed());
        let slowed: Vec<AgentId> = self.fleet.roster.alive().filter(has_slowed).collect();
        let first = *slowed.first()?;
        let members = BTreeMap::from_iter(self.config.team.members.iter().map(|it| &it.name).zip(0_usize..));
        let timeline = |pace: fn(Paces) -> f64| {
            self.retimed(plan, |step @ (agent, index)| {
                if index < told[agent.index()] {
                    return self.pace_of(step);
                }
                let partners = plan.steps[agent.index()][index.index()].act.args.iter().skip(1);
                let partners = partners.filter_map(|name| paces.get(*members.get(&Name::new(name))?));
                partners.map(|own| pace(*own)).fold(pace(paces[agent.index()]), f64::max)
            })
        };
        let (expected, projected) = (timeline(|own| own.allowed), timeline(|own| own.expected));
        let end = |step: &TimedStep| step.start + step.duration;
        let is_last = |step: &TimedStep| step.index.next() == StepIndex(plan.steps[step.member].len() as u32);
        let lasts = projected.iter().zip(&expected).filter(|(step, _)| is_last(step));
        let loss = lasts.map(|(projected, expected)| end(projected) - end(expected)).fold(0.0, f64::max);

        let left = expected.iter().filter(|step| step.index >= told[step.member]);
        let now = status.paused_at.map(|now| now.units() - self.mission.plan_start);
        let awaited = projected.iter().filter(|step| self.continuity().is_none() && Some(step.start) < now);
        let running = awaited.map(end).fold(0.0, f64::max);
        let now = now.unwrap_or_else(|| left.map(|step| step.start).fold(f64::INFINITY, f64::min));
        let mean = plan.timeline.iter().map(|step| step.duration).sum::<f64>() / plan.timeline.len() as f64;
        let rest = expected.iter().map(end).fold(0.0, f64::max) - now;
        // Without traffic, a new plan disturbs no robot whose steps continue.
        let is_cheap = self.continuity().is_some() && !self.mission.allowance.has_traffic;
        let long_steps = if is_cheap { 1.0 } else { LONG_STEPS };
        (loss > (long_steps * mean).max(LONG_SHARE * rest).max(running - now)).then(|| {
            let others = match slowed.len() - 1 {
                0 => String::new(),
                more => format!(", and {more} more are running slowly"),
            };
            format!(
                "{} is taking {} times as long as planned{others}",
                self.name_of(first),
                paces[first.index()].expected
            )
        })
    }

    /// Plans anew, without waiting for a real step that hangs. This is no failure of the plan.
    pub(crate) fn let_pass(&mut self, why: String) {
        self.fault(why);
        let why = "a robot is late";
        self.note_cause("a robot was late");
        self.write(Entry::Replanned { why: why.into() });
        self.recovery(format!("replanning: {why}"));
        self.fleet.carries_over = true;
        self.begin_epoch();
    }

    /// The time at which the simulator waits for a decision that is not on its way.
    pub(crate) fn undecided_pause(&self) -> Option<Time> {
        let at =
            self.fleet.view.status().paused_at.filter(|_| self.fleet.view.epoch() == self.fleet.epoch)?;
        // A decision that the simulator has handled was about an earlier pause at the same time.
        let handled = self.fleet.view.status().handled;
        let mut pending = self.fleet.interventions.iter().filter(|(number, _)| *number > handled);
        pending.all(|(_, input)| *input != OperatorInput::GoOn(at)).then_some(at)
    }

    /// Tells a simulator that waits for a decision that the plan stays.
    pub(crate) fn go_on(&mut self) {
        if let Some(at) = self.undecided_pause() {
            let handled = self.fleet.view.status().handled;
            self.fleet.interventions.retain(|(number, _)| *number > handled);
            self.intervene(OperatorInput::GoOn(at));
        }
    }

    /// The multiple of its duration that a simulated step of the last plan has taken.
    fn pace_of(&self, (agent, index): StepId) -> f64 {
        Pace::of(&self.fleet.view.status().paces, agent, (self.mission.plan_epoch, index))
    }

    /// The last plan's steps with the times that those have had which are done.
    pub(crate) fn as_carried_out<'a>(&self, plan: &'a TeamPlan) -> Cow<'a, [TimedStep]> {
        let mut timeline = match self.fleet.view.status().paces.is_empty() {
            true => Cow::Borrowed(&plan.timeline[..]),
            false => Cow::Owned(self.retimed(plan, |step| self.pace_of(step))),
        };
        if self.outages().is_some() {
            self.correct_times(timeline.to_mut());
        }
        timeline
    }

    fn retimed(&self, plan: &TeamPlan, factor: impl Fn(StepId) -> f64) -> Vec<TimedStep> {
        retimed(plan, Time::from_units(self.mission.plan_start), &self.earlier_ends(), factor)
    }
}

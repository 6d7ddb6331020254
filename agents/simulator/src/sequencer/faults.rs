//! The faults and arrivals of a run that wait for their logical times.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::Peekable;
use std::ops::Range;

use lamma_protocol::message::Act;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Node, OutageCause};

use super::noise::Noise;
use super::outages::{FaultTimes, Outage, Outages};
use super::triggers::{StepFault, StepTrigger};
use crate::arbiter::{Arbiter, Injection};
use crate::events::Happening;

/// A fault that happens once.
#[derive(Clone, Debug)]
pub struct OneOffFault {
    /// Its number among the run's faults.
    pub id: u32,
    /// Its logical time.
    pub time: f64,
    /// The robot that it strikes.
    pub agent: AgentId,
    /// `None` for a kill.
    pub happening: Option<Happening>,
}

/// A span in which a robot is slow.
#[derive(Clone, Debug)]
pub struct SlowSpell {
    /// The robot.
    pub agent: AgentId,
    /// The steps that start in this span are slow.
    pub starts: Range<f64>,
    /// How many times as long they take.
    pub factor: f64,
}

/// A fault that waits for a step.
struct Waiting {
    id: u32,
    trigger: StepTrigger,
    effect: Effect,
}

enum Effect {
    Kill,
    Happening(Happening),
    /// An outage of this series begins.
    Outage(usize),
}

/// What the sequencer brings about.
#[derive(Default)]
pub struct TimedFaults {
    /// In the order of their times.
    pub(super) once: Vec<OneOffFault>,
    pub(super) slow_spells: Vec<SlowSpell>,
    pub(super) noise: Option<Box<dyn Noise>>,
    /// A step begins as soon as what it depends on has happened, even before its planned time.
    pub(super) starts_early: bool,
    failures: BTreeMap<AgentId, Vec<Peekable<FaultTimes>>>,
    at_steps: Vec<Waiting>,
    pub(super) outages: Outages,
    pub(super) arrivals: BTreeSet<Time>,
    pub(super) pauses_for_idle_robots: bool,
    /// The processes that have yet to be told to die, each with its fault.
    pub(super) kills: Vec<(u32, Node)>,
}

impl TimedFaults {
    /// Adds a fault after those of the same time.
    pub fn add(&mut self, fault: OneOffFault) {
        self.once.insert(self.once.partition_point(|other| other.time <= fault.time), fault);
    }

    /// Adds a fault at a step. Like outages, it needs a run whose steps continue.
    pub fn add_at_step(&mut self, StepFault { id, trigger, happening }: StepFault) {
        self.at_steps.push(Waiting {
            id,
            trigger,
            effect: happening.map_or(Effect::Kill, Effect::Happening),
        });
    }

    /// Adds an outage for each of the starts.
    pub fn add_outages(&mut self, outage: Outage, starts: FaultTimes) {
        self.outages.add(outage, starts);
    }

    /// Adds an outage that a step triggers.
    pub fn add_outage_at_step(&mut self, outage: Outage, trigger: StepTrigger) {
        let series = self.outages.add(outage, Box::new(std::iter::empty()));
        self.at_steps.push(Waiting { id: outage.fault, trigger, effect: Effect::Outage(series) });
    }

    /// Sets how long a robot may be silent before it counts as lost.
    pub fn set_detection_delay(&mut self, delay: Time) {
        self.outages.detection_delay = delay;
    }

    /// Adds a span in which a robot is slow.
    pub fn add_slow_spell(&mut self, spell: SlowSpell) {
        self.slow_spells.push(spell);
    }

    /// Lets the steps' durations vary. Unless a step `starts_early`, it waits for its planned time.
    pub fn set_noise(&mut self, noise: Box<dyn Noise>, starts_early: bool) {
        (self.noise, self.starts_early) = (Some(noise), starts_early);
        // A robot that is back early may have time for another job.
        self.pause_for_idle_robots();
    }

    /// Adds the times that a rate of failures has drawn for a robot.
    pub fn add_failures(&mut self, agent: AgentId, times: FaultTimes) {
        self.failures.entry(agent).or_default().push(times.peekable());
    }

    /// Adds the time at which a goal arrives.
    pub fn add_arrival(&mut self, time: Time) {
        self.arrivals.insert(time);
    }

    /// Has the clock stop whenever a robot has finished its steps, so that the coordinator can give it more.
    pub fn pause_for_idle_robots(&mut self) {
        self.pauses_for_idle_robots = true;
    }

    /// Whether nothing is to happen.
    pub(crate) fn is_empty(&self) -> bool {
        self.once.is_empty()
            && self.slow_spells.is_empty()
            && self.noise.is_none()
            && self.failures.is_empty()
            && self.at_steps.is_empty()
            && self.outages.is_empty()
            && self.arrivals.is_empty()
            && !self.pauses_for_idle_robots
    }

    /// Where a death is not always noticed at once, a kill is an outage without an end.
    pub(super) fn turn_kills_into_outages(&mut self) {
        if self.outages.is_empty() && self.outages.detection_delay == Time::default() {
            return;
        }
        let death = |fault, agent| Outage {
            fault,
            member: Node::Robot(agent),
            cause: OutageCause::Kill,
            length: None,
        };
        for kill in self.once.extract_if(.., |fault| fault.happening.is_none()) {
            self.outages.add(death(kill.id, kill.agent), Box::new(std::iter::once(kill.time)));
        }
        for kill in self.at_steps.iter_mut().filter(|it| matches!(it.effect, Effect::Kill)) {
            let series = self.outages.add(death(kill.id, kill.trigger.agent), Box::new(std::iter::empty()));
            kill.effect = Effect::Outage(series);
        }
    }

    /// Drops what the arbiter's journal has already. Changes of the world at time 0 then happen, before anybody plans.
    pub(super) fn resume(&mut self, arbiter: &mut Arbiter) {
        self.outages.resume(arbiter);
        for (agent, happening) in arbiter.injected() {
            let is_it =
                |fault: &OneOffFault| fault.agent == agent && fault.happening.as_ref() == Some(&happening);
            let is_at_step = |fault: &Waiting| {
                fault.trigger.agent == agent
                    && matches!(&fault.effect, Effect::Happening(it) if *it == happening)
            };
            if let Some(at) = self.once.iter().position(is_it) {
                self.once.remove(at);
            } else if let Some(at) = self.at_steps.iter().position(is_at_step) {
                self.at_steps.remove(at);
            }
        }
        // The victims may not have been told.
        for &agent in arbiter.dying() {
            let at_times = self.once.iter().filter(|it| it.happening.is_none()).map(|it| (it.id, it.agent));
            let at_steps = self.at_steps.iter().filter(|it| matches!(it.effect, Effect::Kill));
            let kill = at_times.chain(at_steps.map(|it| (it.id, it.trigger.agent))).find(|it| it.1 == agent);
            self.kills.extend(kill.map(|(id, _)| (id, Node::Robot(agent))));
        }
        self.once.retain(|fault| fault.happening.is_some() || !arbiter.was_killed(fault.agent));
        let has_happened = |fault: &Waiting| match fault.effect {
            Effect::Kill => arbiter.was_killed(fault.trigger.agent),
            Effect::Outage(series) => arbiter.outages_begun(series) > 0,
            Effect::Happening(_) => false,
        };
        while let Some(at) = self.at_steps.iter().position(has_happened) {
            self.take_at_step(at);
        }
        self.inject(arbiter, |fault| fault.time == 0.0 && matches!(fault.happening, Some(Happening::Act(_))));
    }

    fn take_at_step(&mut self, position: usize) -> Waiting {
        let fault = self.at_steps.remove(position);
        self.at_steps.retain(|other| other.id != fault.id || other.trigger.condition.is_none());
        fault
    }

    pub(super) fn triggers(&self) -> impl Iterator<Item = &StepTrigger> {
        self.at_steps.iter().map(|fault| &fault.trigger)
    }

    /// The fault at this position among the [triggers](Self::triggers) now has a time, like any other.
    pub(super) fn set_off(&mut self, position: usize, time: Time) {
        let Waiting { id, trigger, effect } = self.take_at_step(position);
        let happening = match effect {
            Effect::Outage(series) => return self.outages.start_at(series, time),
            Effect::Kill => None,
            Effect::Happening(happening) => Some(happening),
        };
        self.add(OneOffFault { id, time: time.units(), agent: trigger.agent, happening });
    }

    /// Injects the faults that are due, and then kills the victims of one time.
    pub(super) fn inject(&mut self, arbiter: &mut Arbiter, is_due: impl Fn(&OneOffFault) -> bool) {
        let (mut victims, mut death) = (Vec::new(), None);
        // An epoch that is granted already does not count the victims as lost.
        let may_kill = !arbiter.is_draining();
        while arbiter.dying().is_empty()
            && let Some(at) = self
                .once
                .iter()
                .position(|fault| is_due(fault) && death.is_none_or(|time| fault.time <= time))
        {
            if self.once[at].happening.is_none() && !may_kill {
                break;
            }
            let OneOffFault { id, time, agent, happening } = self.once.remove(at);
            if let Some(happening) = happening {
                arbiter.inject(agent, happening);
                continue;
            }
            self.once.retain(|other| other.agent != agent || other.happening.is_some());
            self.kills.push((id, Node::Robot(agent)));
            victims.push(agent);
            death = Some(time);
        }
        if !victims.is_empty() {
            arbiter.submit_injection(Injection::Kill(victims));
        }
    }

    /// Makes the robot's next step fail if a fault says so. Each fails one attempt, so that repeated ones hit the retries.
    pub(super) fn inject_failure(&mut self, arbiter: &mut Arbiter, agent: AgentId, time: f64) -> bool {
        let is_due = |fault: &&OneOffFault| {
            fault.agent == agent && fault.time <= time && fault.happening == Some(Happening::Fail)
        };
        let failure = self.once.iter().find(is_due).map(|fault| fault.id);
        self.inject(arbiter, |fault| Some(fault.id) == failure);
        failure.is_some()
    }

    /// How many times as long as planned a step takes that starts at this time.
    pub(super) fn factor(&self, agent: AgentId, start: f64) -> f64 {
        let active =
            self.slow_spells.iter().filter(|spell| spell.agent == agent && spell.starts.contains(&start));
        active.map(|spell| spell.factor).fold(1.0, f64::max)
    }

    /// Tells the arbiter the paces of all robots in a step that begins at `start`.
    pub(super) fn slow_down(&self, arbiter: &mut Arbiter, agent: AgentId, act: &Act, start: f64) {
        if !self.slow_spells.is_empty() {
            for robot in arbiter.members_in(agent, act) {
                arbiter.set_slowdown(robot, self.factor(robot, start));
            }
        }
    }

    /// Tells the arbiter the draw for a step that is about to begin.
    pub(super) fn vary(&self, arbiter: &mut Arbiter, agent: AgentId, act: &Act) {
        if let Some(noise) = &self.noise {
            let task = noise.task(act);
            let factor = noise.factor(act, &arbiter.members_in(agent, act), arbiter.repetitions_of(&task));
            arbiter.submit_injection(Injection::Draw(agent, task, factor));
        }
    }

    /// Forgets the robot's failure times for which `is_past` holds, and returns the first of the others.
    pub(super) fn next_failure(&mut self, agent: AgentId, is_past: impl Fn(f64) -> bool) -> Option<f64> {
        let next = |times: &mut Peekable<FaultTimes>| {
            while times.next_if(|time| is_past(*time)).is_some() {}
            times.peek().copied()
        };
        self.failures.get_mut(&agent)?.iter_mut().filter_map(next).min_by(f64::total_cmp)
    }

    pub(super) fn failing_robots(&self) -> Vec<AgentId> {
        self.failures.keys().copied().collect()
    }
}

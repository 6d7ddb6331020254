//! The faults and arrivals of a run that wait for their logical times.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::Peekable;
use std::ops::Range;

use lamma_protocol::AgentId;
use lamma_protocol::timing::Time;

use crate::arbiter::Arbiter;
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

/// The ascending times at which a robot fails. A restarted process must get the same ones.
pub type FailureTimes = Box<dyn Iterator<Item = f64> + Send + Sync>;

/// What the sequencer brings about.
#[derive(Default)]
pub struct TimedFaults {
    /// In the order of their times.
    pub(super) once: Vec<OneOffFault>,
    pub(super) slow_spells: Vec<SlowSpell>,
    failures: BTreeMap<AgentId, Vec<Peekable<FailureTimes>>>,
    pub(super) arrivals: BTreeSet<Time>,
    pub(super) pauses_for_idle_robots: bool,
}

impl TimedFaults {
    /// Adds a fault after those of the same time.
    pub fn add(&mut self, fault: OneOffFault) {
        self.once.insert(self.once.partition_point(|other| other.time <= fault.time), fault);
    }

    /// Adds a span in which a robot is slow.
    pub fn add_slow_spell(&mut self, spell: SlowSpell) {
        self.slow_spells.push(spell);
    }

    /// Adds the times that a rate of failures has drawn for a robot.
    pub fn add_failures(&mut self, agent: AgentId, times: FailureTimes) {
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
    pub fn is_empty(&self) -> bool {
        self.once.is_empty()
            && self.slow_spells.is_empty()
            && self.failures.is_empty()
            && self.arrivals.is_empty()
            && !self.pauses_for_idle_robots
    }

    /// Drops what the arbiter's journal has already. Returns the kills whose victims may not have been told.
    pub(super) fn resume(&mut self, arbiter: &Arbiter) -> Vec<u32> {
        for (agent, happening) in arbiter.injected() {
            let is_it =
                |fault: &OneOffFault| fault.agent == agent && fault.happening.as_ref() == Some(&happening);
            if let Some(at) = self.once.iter().position(is_it) {
                self.once.remove(at);
            }
        }
        let kill_of = |agent: &AgentId| {
            Some(self.once.iter().find(|fault| fault.agent == *agent && fault.happening.is_none())?.id)
        };
        let untold = arbiter.dying().iter().filter_map(kill_of).collect();
        self.once.retain(|fault| fault.happening.is_some() || !arbiter.was_killed(fault.agent));
        untold
    }

    /// How many times as long as planned a step takes that starts at this time.
    pub(super) fn factor(&self, agent: AgentId, start: f64) -> f64 {
        let active =
            self.slow_spells.iter().filter(|spell| spell.agent == agent && spell.starts.contains(&start));
        active.map(|spell| spell.factor).fold(1.0, f64::max)
    }

    /// Forgets the robot's failure times for which `is_past` holds, and returns the first of the others.
    pub(super) fn next_failure(&mut self, agent: AgentId, is_past: impl Fn(f64) -> bool) -> Option<f64> {
        let next = |times: &mut Peekable<FailureTimes>| {
            while times.next_if(|time| is_past(*time)).is_some() {}
            times.peek().copied()
        };
        self.failures.get_mut(&agent)?.iter_mut().filter_map(next).min_by(f64::total_cmp)
    }

    pub(super) fn failing_robots(&self) -> Vec<AgentId> {
        self.failures.keys().copied().collect()
    }
}

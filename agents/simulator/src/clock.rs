//! Logical time: when each step would have run if every action took exactly its duration.
//!
//! Processes run as fast as they can, so wall-clock time says nothing about a plan. The makespan that
//! counts is the one of the applied steps under their own order: a step starts when its agent's previous
//! step and all steps behind its gates have ended. Unless steps continue into a new epoch, it starts when
//! everything before it has ended.

use lamma_protocol::AgentId;
use lamma_protocol::message::Gate;
use serde::{Deserialize, Serialize};

/// End times of the applied steps, in steps of duration 1.
#[derive(Debug)]
pub(crate) struct LogicalClock {
    base: f64,
    ends: Vec<Vec<f64>>,
    last: f64,
}

/// A clock as it is kept: times to the last bit, and of each agent how many of its first steps are without one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ClockMemory {
    base: u64,
    last: u64,
    ends: Vec<(u32, Vec<u64>)>,
}

impl LogicalClock {
    pub fn new(agents: usize) -> Self {
        LogicalClock { base: 0.0, ends: vec![Vec::new(); agents], last: 0.0 }
    }

    /// When the next step of `agent` starts. Its gates are open, so the steps behind them have end times.
    pub fn start(&self, agent: AgentId, gates: &[Gate]) -> f64 {
        let own = self.ends[agent.index()].last().copied();
        let others = gates.iter().filter_map(|gate| {
            let done = gate.done.index().checked_sub(1)?;
            self.ends.get(gate.agent.index())?.get(done).copied()
        });
        others.chain(own).fold(self.base, f64::max)
    }

    /// The next step of `agent` has ended.
    pub fn ended(&mut self, agent: AgentId, end: f64) {
        self.ends[agent.index()].push(end);
        self.reach(end);
    }

    /// A step of any epoch has ended.
    pub fn reach(&mut self, end: f64) {
        self.last = self.last.max(end);
    }

    pub(crate) fn grow(&mut self, agents: usize) {
        self.ends.resize(agents, Vec::new());
    }

    /// No further step starts before this time. Waiting is no part of the makespan until a step follows.
    pub fn wait_until(&mut self, time: f64) {
        self.base = self.base.max(time);
    }

    pub(crate) fn new_epoch(&mut self) {
        self.new_epoch_at(self.last);
    }

    /// Begins an epoch at a time at which steps may still be running.
    pub(crate) fn new_epoch_at(&mut self, time: f64) {
        self.wait_until(time);
        self.ends.iter_mut().for_each(Vec::clear);
    }

    /// All of it that still matters.
    pub fn memory(&self) -> ClockMemory {
        let last = self.ends.iter().map(|ends| ends.last().copied().unwrap_or(self.base));
        // Whoever acts next starts no sooner than this: what ended before holds up nobody.
        let past = last.fold(f64::INFINITY, f64::min);
        let tail = |ends: &Vec<f64>| {
            let gone = ends.iter().take_while(|end| **end < past).count();
            (gone as u32, ends[gone..].iter().map(|end| end.to_bits()).collect())
        };
        let ends = self.ends.iter().map(tail).collect();
        ClockMemory { base: self.base.to_bits(), last: self.last.to_bits(), ends }
    }

    /// Takes up what was remembered.
    pub(crate) fn remember(&mut self, memory: ClockMemory) {
        (self.base, self.last) = (f64::from_bits(memory.base), f64::from_bits(memory.last));
        let ends = memory.ends.into_iter().map(|(gone, tail)| {
            let tail = tail.into_iter().map(f64::from_bits);
            std::iter::repeat_n(self.base, gone as usize).chain(tail).collect()
        });
        self.ends = ends.collect();
    }

    /// When the last step ended.
    pub fn last(&self) -> f64 {
        self.last
    }

    /// The makespan so far, in whole steps.
    pub fn makespan(&self) -> u64 {
        self.last.ceil() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lamma_protocol::StepIndex;

    impl LogicalClock {
        fn applied(&mut self, agent: AgentId, gates: &[Gate], duration: f64) {
            self.ended(agent, self.start(agent, gates) + duration);
        }
    }

    #[test]
    fn steps_behind_gates_start_after_them_and_others_run_beside_them() {
        let (a, b) = (AgentId(0), AgentId(1));
        let mut clock = LogicalClock::new(2);
        clock.applied(a, &[], 1.0);
        clock.applied(a, &[], 1.0);
        clock.applied(b, &[], 1.0);
        assert_eq!(clock.makespan(), 2);
        clock.applied(b, &[Gate { agent: a, done: StepIndex(2) }], 1.0);
        assert_eq!(clock.makespan(), 3);
        clock.new_epoch();
        clock.applied(b, &[], 1.0);
        assert_eq!(clock.makespan(), 4);
    }
}

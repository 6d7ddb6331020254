//! The outages that are still to begin, and the times at which silent robots are lost and return.

use std::collections::BTreeSet;

use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Epoch, Node, OutageCause};

use crate::arbiter::{Arbiter, Injection, Onset};

/// The ascending times of a fault that recurs. A restarted process must get the same ones.
pub type FaultTimes = Box<dyn Iterator<Item = f64> + Send + Sync>;

/// A span of logical time in which a member is silent, without its start.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// The number of its fault among the run's.
    pub fault: u32,
    /// A robot or the coordinator.
    pub member: Node,
    /// What happens to it.
    pub cause: OutageCause,
    /// `None` if it has no end, which only a robot's may.
    pub length: Option<Time>,
}

#[derive(Default)]
pub(super) struct Outages {
    /// Each *series* is an outage with its remaining starts.
    series: Vec<(Outage, FaultTimes)>,
    /// The next start of each series.
    next: BTreeSet<(Time, usize)>,
    pub detection_delay: Time,
    /// The robots whose processes have been told to die for good.
    told: BTreeSet<AgentId>,
}

impl Outages {
    /// Returns the number of the series.
    pub fn add(&mut self, outage: Outage, starts: FaultTimes) -> usize {
        self.series.push((outage, starts));
        self.series.len() - 1
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.series.is_empty()
    }

    /// Skips the outages that the arbiter's journal has already.
    pub fn resume(&mut self, arbiter: &Arbiter) {
        for (series, (_, starts)) in self.series.iter_mut().enumerate() {
            let start = starts.nth(arbiter.outages_begun(series));
            self.next.extend(start.map(|start| (Time::from_units(start), series)));
        }
    }

    pub(crate) fn start_at(&mut self, series: usize, time: Time) {
        self.next.insert((time, series));
    }

    /// When an outage next begins, or the coordinator's view of the team changes.
    pub(crate) fn next_stop(&self, arbiter: &Arbiter) -> Option<Time> {
        let change = arbiter.coordinator_back_at().or_else(|| self.next_change(arbiter));
        self.next.first().map(|(start, _)| *start).into_iter().chain(change).min()
    }

    fn next_change(&self, arbiter: &Arbiter) -> Option<Time> {
        let now = arbiter.time();
        if self.changed_absence(arbiter).is_some() {
            return Some(now);
        }
        let changes = arbiter.silences().filter_map(|(_, silence)| {
            let detection = silence.since + self.detection_delay;
            let time = if detection > now { detection } else { silence.until };
            (detection < silence.until && time > now).then_some(time)
        });
        changes.min()
    }

    /// The robots that have been silent for the detection delay and still are, if the coordinator is to hear of that now.
    fn changed_absence(&self, arbiter: &Arbiter) -> Option<BTreeSet<AgentId>> {
        // As with a kill at time 0, the first plan is made for the whole team.
        if arbiter.epoch() == Epoch(0) || arbiter.coordinator_back_at().is_some() {
            return None;
        }
        let now = arbiter.time();
        let overdue = || {
            let silences = arbiter.silences();
            silences.filter(|(_, it)| it.since + self.detection_delay <= now && now < it.until).map(|it| it.0)
        };
        overdue().ne(arbiter.absent().copied()).then(|| overdue().collect())
    }

    /// Begins the outages that are due, and then detects losses and returns. Returns the processes that are to be restarted.
    pub(crate) fn inject(&mut self, arbiter: &mut Arbiter) -> Vec<(u32, Node)> {
        let (now, mut restarts) = (arbiter.time(), Vec::new());
        while let Some(&(start, series)) = self.next.first().filter(|(start, _)| *start <= now) {
            self.next.remove(&(start, series));
            let (Outage { fault, member, cause, length }, starts) = &mut self.series[series];
            let (fault, member, cause) = (*fault, *member, *cause);
            let end = length.map_or(Time::NEVER, |length| now + length);
            self.next.extend(starts.next().map(|start| (Time::from_units(start), series)));
            arbiter.submit_injection(Injection::Outage(Onset { series, fault, member, cause, end }));
            restarts.extend((cause == OutageCause::Kill && end < Time::NEVER).then_some((fault, member)));
        }
        if let Some(absent) = self.changed_absence(arbiter) {
            arbiter.submit_injection(Injection::Absent(absent));
        }
        restarts
    }

    /// The robots that are dead for good and whose processes are no longer needed: until a robot is lost, it must bid.
    pub(crate) fn take_victims(&mut self, arbiter: &Arbiter) -> Vec<(u32, Node)> {
        let dead = arbiter.silences().filter_map(|(agent, silence)| Some((silence.death?, agent)));
        let untold = dead.filter(|(_, agent)| arbiter.is_lost(*agent) && self.told.insert(*agent));
        untold.map(|(fault, agent)| (fault, Node::Robot(agent))).collect()
    }
}

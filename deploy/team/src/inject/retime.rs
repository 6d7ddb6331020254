//! The times of a temporal plan whose steps take longer than planned.
//!
//! No step starts before its planned time. In a flexible plan it also waits for its robot and its precedence constraints;
//! in any other for everything that was planned to happen before it. Executors run such plans the same way.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::timed::SEPARATION;
use lamma_protocol::AgentId;
use lamma_protocol::timing::{Slot, Time};

use super::schedule::Steps;

/// A step by its robot and its index in that robot's plan.
pub(super) type StepId = (AgentId, usize);

/// A start or an end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    planned: Time,
    actual: Time,
}

impl Moment {
    /// The earliest time for a dependent start that was planned for `start`. Slack in the plan absorbs the delay.
    fn releases(self, start: Time) -> Time {
        self.actual + (start - self.planned).min(Time::from_units(SEPARATION))
    }
}

/// The slots in which the steps really start. Durations stay as planned: the arbiter applies the same `factor` to them.
pub(super) fn retime(plan: &Steps, factor: impl Fn(AgentId, f64) -> f64) -> BTreeMap<StepId, Slot> {
    let mut slots: Vec<(StepId, Slot)> = Vec::new();
    for (&agent, steps) in plan {
        let own = steps.iter().enumerate();
        slots.extend(own.filter_map(|(index, step)| Some(((AgentId(agent), index), step.slot?))));
    }
    slots.sort_by_key(|(_, slot)| slot.rank);

    let mut ends: BTreeMap<StepId, Moment> = BTreeMap::new();
    // Starts and ends that a later step may still have to wait for.
    let mut pending: BTreeSet<Moment> = BTreeSet::new();
    for ((agent, index), slot) in &mut slots {
        let planned = slot.start;
        let awaited: Vec<Moment> = if slot.flexible {
            let gates = plan[&agent.0][*index].gates.iter().map(|gate| (gate.agent, gate.done.index()));
            let done = gates.chain([(*agent, *index)]);
            done.filter_map(|(agent, count)| ends.get(&(agent, count.checked_sub(1)?)).copied()).collect()
        } else {
            let earlier =
                Vec::from_iter(pending.iter().copied().take_while(|moment| moment.planned <= planned));
            pending.retain(|moment| moment.planned > planned);
            earlier
        };
        slot.start = awaited.iter().map(|moment| moment.releases(planned)).fold(planned, Time::max);
        let duration = Time::from_units(slot.duration.units() * factor(*agent, slot.start.units()));
        let end = Moment { planned: planned + slot.duration, actual: slot.start + duration };
        ends.insert((*agent, *index), end);
        pending.extend([Moment { planned, actual: slot.start }, end]);
    }

    slots.sort_by_key(|(_, slot)| (slot.start, slot.rank));
    let mut next = None;
    for (rank, (_, slot)) in slots.iter_mut().enumerate().rev() {
        (slot.rank, slot.next) = (rank as u32, next);
        next = Some(slot.start);
    }
    slots.into_iter().collect()
}

#[cfg(test)]
mod tests {
    use lamma_protocol::StepIndex;
    use lamma_protocol::message::Gate;

    use super::super::schedule::ScheduledStep;
    use super::*;

    /// Robot 0 takes 10 units for a step of 2. Robot 1 depends on it, and robot 2 does not.
    fn starts(flexible: bool) -> Vec<(u32, f64)> {
        let step = |rank, start, gates| {
            let (start, duration) = (Time::from_units(start), Time::from_units(2.0));
            let slot = Slot { rank, start, duration, next: None, overlapped: false, flexible };
            vec![ScheduledStep { gates, slot: Some(slot) }]
        };
        let gate = Gate { agent: AgentId(0), done: StepIndex(1) };
        let plan = [(0, step(0, 0.0, vec![])), (1, step(1, 3.0, vec![gate])), (2, step(2, 4.0, vec![]))];
        let slots = retime(&plan.into(), |agent, _| if agent == AgentId(0) { 5.0 } else { 1.0 });
        slots.values().map(|slot| (slot.rank, slot.start.units())).collect()
    }

    #[test]
    fn a_delay_reaches_only_dependent_steps_unless_the_plan_keeps_its_order() {
        assert_eq!(starts(true), [(0, 0.0), (2, 10.001), (1, 4.0)]);
        assert_eq!(starts(false), [(0, 0.0), (1, 10.001), (2, 10.002)]);
    }
}

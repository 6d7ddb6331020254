//! The times of a plan whose steps take longer than planned.
//!
//! No step starts before its planned time. In a *flexible* plan it also waits for its robot, its gates (precedence
//! constraints) and the steps that it overlaps with. In any other plan it waits for everything that was planned to
//! happen before it. Executors run such plans the same way. A *slot* is a step's start, duration and rank in the plan.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::id::{AgentId, StepIndex};
use crate::message::{Act, Gate, Step};
use crate::timing::{Slot, Time};
use crate::waits::{Awaited, Waits};

/// A step by its robot and its index in that robot's plan.
pub type StepId = (AgentId, StepIndex);

/// What decides when a step starts.
#[derive(Clone, Serialize, Deserialize)]
pub struct ScheduledStep {
    /// Its gates.
    pub gates: Vec<Gate>,
    /// Its planned time.
    pub slot: Option<Slot>,
    /// What else it waits for.
    #[serde(default)]
    pub waits: Waits,
    /// Its action, which names the robots that set its pace.  A stored schedule may lack it.
    #[serde(default)]
    pub act: Option<Act>,
}

impl ScheduledStep {
    /// The timing of a step as it is sent to its robot.
    pub fn of(step: &Step) -> Self {
        ScheduledStep {
            gates: step.gates.clone(),
            slot: step.slot,
            waits: step.waits.clone(),
            act: Some(step.act.clone()),
        }
    }
}

/// The steps of each robot, by its place in the roster.
pub type ScheduledSteps = BTreeMap<u16, Vec<ScheduledStep>>;

/// A start or an end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// When the plan expects it.
    pub planned: Time,
    /// When it happens.
    pub actual: Time,
}

/// The slots in which the steps really start, if each takes `factor(step, start)` times its planned duration. The
/// slots' durations stay as planned. Dependent happenings stay `separation` apart. `earlier` has the ends that
/// [`Awaited::Earlier`] refers to.
pub fn retime(
    plan: &ScheduledSteps,
    earlier: &[Moment],
    separation: Time,
    factor: impl Fn(StepId, Time) -> f64,
) -> BTreeMap<StepId, Slot> {
    let mut slots: Vec<(StepId, Slot)> = Vec::new();
    for (&agent, steps) in plan {
        let own = (0..).map(StepIndex).zip(steps);
        slots.extend(own.filter_map(|(index, step)| Some(((AgentId(agent), index), step.slot?))));
    }
    slots.sort_by_key(|(_, slot)| slot.rank);

    // Slack in the plan absorbs a delay.
    let release = |moment: Moment, planned: Time| moment.actual + (planned - moment.planned).min(separation);
    // The start and the end of each step so far, by the gate that it opens.
    let mut placed: BTreeMap<Gate, (Moment, Moment)> = BTreeMap::new();
    // Starts and ends that a later step may still have to wait for.
    let mut pending: BTreeSet<Moment> = earlier.iter().copied().collect();
    for ((agent, index), slot) in &mut slots {
        let (planned, planned_end) = (slot.start, slot.start + slot.duration);
        slot.start = if slot.flexible {
            let ScheduledStep { gates, waits, .. } = &plan[&agent.0][index.index()];
            let moment = |awaited: Awaited| match awaited {
                Awaited::Begin(gate) => placed.get(&gate).map(|(start, _)| *start),
                Awaited::End(gate) => placed.get(&gate).map(|(_, end)| *end),
                Awaited::Literal(_) | Awaited::LiteralsUntil(_) => None,
                Awaited::Earlier(position) => earlier.get(position).copied(),
            };
            let gates = gates.iter().copied().chain([Gate { agent: *agent, done: *index }]).map(Awaited::End);
            let begin = gates.chain(waits.begin.iter().copied()).filter_map(moment);
            let end = waits.end.iter().copied().filter_map(moment);
            let by_end = end.map(|moment| release(moment, planned_end) - slot.duration);
            begin.map(|moment| release(moment, planned)).chain(by_end).fold(planned, Time::max)
        } else {
            let before =
                Vec::from_iter(pending.iter().copied().take_while(|moment| moment.planned <= planned));
            pending.retain(|moment| moment.planned > planned);
            before.into_iter().map(|moment| release(moment, planned)).fold(planned, Time::max)
        };
        let duration = Time::from_units(slot.duration.units() * factor((*agent, *index), slot.start));
        let start = Moment { planned, actual: slot.start };
        let end = Moment { planned: planned_end, actual: slot.start + duration };
        placed.insert(Gate { agent: *agent, done: index.next() }, (start, end));
        pending.extend([start, end]);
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
    use super::*;

    /// Robot 0 takes 10 units for a step of 2. Robot 1 follows it, robot 2 has nothing to do with it, and robot 3 ends
    /// after robot 1.
    fn starts(flexible: bool) -> Vec<(u32, f64)> {
        let step = |rank, start, gates, end| {
            let (start, duration) = (Time::from_units(start), Time::from_units(2.0));
            let slot = Slot { rank, start, duration, next: None, overlapped: false, flexible };
            vec![ScheduledStep {
                gates,
                slot: Some(slot),
                waits: Waits { begin: Vec::new(), end },
                act: None,
            }]
        };
        let gate = |agent| Gate { agent: AgentId(agent), done: StepIndex(1) };
        let plan = [
            (0, step(0, 0.0, vec![], vec![])),
            (1, step(1, 3.0, vec![gate(0)], vec![])),
            (2, step(2, 4.0, vec![], vec![])),
            (3, step(3, 4.5, vec![], vec![Awaited::End(gate(1))])),
        ];
        let factor = |(agent, _), _| if agent == AgentId(0) { 5.0 } else { 1.0 };
        let slots = retime(&plan.into(), &[], Time::from_units(0.001), factor);
        slots.values().map(|slot| (slot.rank, slot.start.units())).collect()
    }

    #[test]
    fn a_delay_reaches_only_dependent_steps_unless_the_plan_keeps_its_order() {
        assert_eq!(starts(true), [(0, 0.0), (2, 10.001), (1, 4.0), (3, 10.002)]);
        assert_eq!(starts(false), [(0, 0.0), (1, 10.001), (2, 10.002), (3, 10.003)]);
    }

    #[test]
    fn a_step_waits_for_the_real_end_of_a_step_of_an_earlier_epoch() {
        let [start, duration, planned, actual] = [3.001, 2.0, 3.0, 9.0].map(Time::from_units);
        let slot = Slot { rank: 0, start, duration, next: None, overlapped: false, flexible: true };
        let step = |begin| ScheduledStep {
            gates: vec![],
            slot: Some(slot),
            waits: Waits { begin, end: vec![] },
            act: None,
        };
        let plan = [(0, vec![step(vec![Awaited::Earlier(0)])]), (1, vec![step(vec![])])].into();
        let slots = retime(&plan, &[Moment { planned, actual }], Time::from_units(0.001), |_, _| 1.0);
        assert_eq!(Vec::from_iter(slots.values().map(|slot| slot.start.units())), [9.001, 3.001]);
    }
}

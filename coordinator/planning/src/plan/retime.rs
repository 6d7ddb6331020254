//! A plan's steps at the times that follow if some take longer than planned.

use lamma_planner::timed::SEPARATION;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Moment, ScheduledStep, ScheduledSteps, StepId, retime};

use super::team_plan::{TeamPlan, TimedStep};

/// The plan's timeline, if each step takes `factor` times its duration. `earlier` has the ends of the steps that were
/// running when the plan started at the logical time `start`.
pub fn retimed(
    plan: &TeamPlan,
    start: Time,
    earlier: &[Moment],
    factor: impl Fn(StepId) -> f64,
) -> Vec<TimedStep> {
    let own = plan.steps.iter().map(|steps| steps.iter().map(ScheduledStep::of).collect());
    let mut steps: ScheduledSteps = (0..).zip(own).collect();
    let is_temporal = steps.values().flatten().any(|step| step.slot.is_some());
    let mut planned = Vec::new();
    for (rank, step) in (0..).zip(&plan.timeline) {
        let (start, duration) = (start + Time::from_units(step.start), Time::from_units(step.duration));
        let classical = Slot { rank, start, duration, next: None, overlapped: false, flexible: true };
        let own = steps.get_mut(&(step.member as u16)).and_then(|own| own.get_mut(step.index.index()));
        planned.push(own.map_or(start, |own| own.slot.get_or_insert(classical).start));
    }
    let separation = Time::from_units(if is_temporal { SEPARATION } else { 0.0 });
    let slots = retime(&steps, earlier, separation, |step, _| factor(step));
    let delayed = |(step, planned): (&TimedStep, Time)| {
        let id = (AgentId(step.member as u16), step.index);
        let delay = slots.get(&id).map_or(Time::default(), |slot| slot.start - planned);
        let start = (Time::from_units(step.start) + delay).units();
        TimedStep { start, duration: Time::from_units(step.duration * factor(id)).units(), ..step.clone() }
    };
    plan.timeline.iter().zip(planned).map(delayed).collect()
}

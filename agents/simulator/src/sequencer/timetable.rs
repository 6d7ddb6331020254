//! When a step of a temporal plan can begin, given the real times of the steps before it.
//!
//! The rules are those of [`retime`](lamma_protocol::retime), applied to one step at a time: outages and noise change the
//! times of running steps, and retiming the whole plan for each would take too long.

use lamma_planner::timed::SEPARATION;
use lamma_protocol::message::Gate;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Awaited, Moment, ScheduledStep, StepIndex};

use super::schedule::Schedule;
use crate::arbiter::Arbiter;

pub(super) struct Timetable<'a> {
    pub arbiter: &'a Arbiter,
    pub schedule: &'a Schedule,
    /// Whether a step of a flexible plan may begin before its planned time.
    pub starts_early: bool,
}

/// Slack in the plan absorbs a delay.
fn release(moment: Moment, planned: Time) -> Time {
    moment.actual + (planned - moment.planned).min(Time::from_units(SEPARATION))
}

impl Timetable<'_> {
    /// The earliest start of the robot's next step. `None` while it waits for a step that has not begun.
    pub fn start(&self, agent: AgentId, index: StepIndex) -> Option<Time> {
        let step = self.schedule.step(agent, index)?;
        let slot = step.slot?;
        if slot.flexible { self.after_dependencies(agent, index, step, slot) } else { self.after_all(slot) }
    }

    fn after_dependencies(
        &self,
        agent: AgentId,
        index: StepIndex,
        step: &ScheduledStep,
        slot: Slot,
    ) -> Option<Time> {
        let gates = [Gate { agent, done: index }].into_iter().chain(step.gates.iter().copied());
        let first = self.arbiter.opened_at() + Time::from_units(SEPARATION);
        let mut start = if self.starts_early { first.min(slot.start) } else { slot.start };
        for awaited in gates.map(Awaited::End).chain(step.waits.begin.iter().copied()) {
            let moment = self.moment(awaited, slot, false)?;
            start = start.max(release(moment, slot.start));
        }
        for &awaited in &step.waits.end {
            // Nobody knows how long a suspension lasts, so the step begins, and is held at its end.
            let moment = self.moment(awaited, slot, true)?;
            start = start.max(release(moment, slot.start + slot.duration) - slot.duration);
        }
        Some(start)
    }

    /// When something happens that the step in `slot` waits for: at time 0, if it holds up nothing any more.
    fn moment(&self, awaited: Awaited, slot: Slot, ignores_suspensions: bool) -> Option<Moment> {
        let past = Some(Moment { planned: Time::default(), actual: Time::default() });
        let (id, planned) = match awaited {
            Awaited::Literal(index) if self.starts_early => {
                return self
                    .arbiter
                    .literal_time(index)
                    .map(|time| Moment { planned: time, actual: time })
                    .or(past);
            }
            Awaited::LiteralsUntil(time) if self.starts_early => {
                return Some(Moment { planned: time, actual: time });
            }
            Awaited::Literal(_) | Awaited::LiteralsUntil(_) => return past,
            Awaited::Earlier(position) => {
                let Some(step) = self.arbiter.earlier_steps().get(position) else { return past };
                (step.id(), step.as_known_at(self.arbiter.opened_at()).end)
            }
            Awaited::Begin(gate) | Awaited::End(gate) => {
                let Some(index) = gate.done.0.checked_sub(1).map(StepIndex) else { return past };
                let other = self.schedule.slot(gate.agent, index).filter(|other| other.rank < slot.rank);
                let Some(other) = other else { return past };
                self.arbiter.next_to_begin(gate.agent).filter(|next| *next > index)?;
                let is_end = matches!(awaited, Awaited::End(_));
                let planned = if is_end { other.start + other.duration } else { other.start };
                ((gate.agent, self.arbiter.epoch(), index), planned)
            }
        };
        let mut recent = self.arbiter.recent_steps(id.0);
        let Some((.., span)) = recent.find(|(epoch, step, _)| (*epoch, *step) == (id.1, id.2)) else {
            return past;
        };
        let actual = match awaited {
            Awaited::Begin(_) => span.start,
            _ if ignores_suspensions => span.start + span.duration,
            _ => span.end,
        };
        Some(Moment { planned, actual })
    }

    /// In a plan that is not flexible, a step waits for all that was planned to happen before it.
    fn after_all(&self, slot: Slot) -> Option<Time> {
        if slot.rank as usize != self.arbiter.next_rank() {
            return None;
        }
        let mut moments = self.arbiter.earlier_ends();
        for agent in self.schedule.steps.iter().flatten().map(|(agent, _)| AgentId(*agent)) {
            for (_, index, span) in self.arbiter.recent_steps(agent).filter(|it| it.0 == self.arbiter.epoch())
            {
                let Some(other) = self.schedule.slot(agent, index) else { continue };
                moments.push(Moment { planned: other.start, actual: span.start });
                moments.push(Moment { planned: other.start + other.duration, actual: span.end });
            }
        }
        let before = moments.into_iter().filter(|moment| moment.planned <= slot.start);
        Some(before.map(|moment| release(moment, slot.start)).fold(slot.start, Time::max))
    }
}

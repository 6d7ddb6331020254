//! Steps that miss a *window*: a fact that they need, and that only timed literals change.
//!
//! A step that is late is not begun if its window closes before its planned duration is over. Reasons name the time
//! and not the fact, which a generated world's user has never seen.

use lamma_pddl::ast::Effect;
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, TimedLiteral};
use lamma_planner::Literal;
use lamma_planner::interpreter::{Unmet, Violation};
use lamma_protocol::AgentId;
use lamma_protocol::message::{Cause, Request};
use lamma_protocol::timing::Time;
use lamma_structure::requirements;

use super::Arbiter;
use crate::open_step::ground_act;

/// To the hundredth, which hides the separation between a plan's steps, unless the two would then look the same.
fn told_apart(time: Time, other: Time) -> f64 {
    let rounded = (time.units() * 100.0).round() / 100.0;
    if rounded > other.units() { rounded } else { time.units() }
}

/// When one of these literals makes a condition false, if none makes it true again by `needed_from`.
fn closing(literals: &[&TimedLiteral], condition: &Literal, needed_from: Time) -> Option<Time> {
    let mut closed = None;
    for literal in literals.iter().filter(|literal| literal.atom == condition.atom) {
        let time = Time::from_units(literal.time);
        if literal.holds != condition.holds {
            closed = closed.or(Some(time));
        } else if time <= needed_from {
            closed = None;
        }
    }
    closed
}

impl Arbiter {
    /// Why the step is known to end too late if it begins now. Nobody knows yet whether it will be slow.
    pub(super) fn lateness(&self, agent: AgentId, request: &Request) -> Option<String> {
        self.timed.literals().get(self.steps.literals)?;
        let start = self.wall_time().unwrap_or_else(|| Time::from_units(self.time_of(agent, request)));
        let end = start + Time::from_units(self.planned_duration(&self.state, request).ok()?);
        let mut due = Vec::new();
        for (index, literal) in self.timed.literals().iter().enumerate().skip(self.steps.literals) {
            if Time::from_units(literal.time) >= end {
                break;
            }
            if !self.steps.literals_ahead.contains(&index) {
                due.push(literal);
            }
        }
        due.first()?;
        let action = self.timed.action(&ground_act(&request.act)).ok()?;
        let at_end = action.half(Moment::End).map(|half| &half.precondition);
        let mut deadlines = Vec::new();
        for (condition, needed_from) in [(action.invariant(), start), (at_end, end)] {
            for literal in condition.into_iter().flat_map(requirements) {
                // Another step may bring back in time what an action can change.
                let is_certain = |time: &Time| *time > needed_from || self.is_window(&literal.atom.predicate);
                deadlines.extend(closing(&due, literal, needed_from).filter(is_certain));
            }
        }
        let deadline = deadlines.into_iter().min()? - self.gap_allowance;
        Some(format!(
            "it would end at {}, after its deadline at {}",
            told_apart(end, deadline),
            deadline.units()
        ))
    }

    /// The cause and the details for a step whose conditions do not hold, if a window is to blame.
    pub(super) fn missed_window(&self, violation: &Violation) -> Option<(Cause, String)> {
        for unmet in &violation.unmet {
            let Unmet::Literal(needed) = unmet else { continue };
            let (mut closed, mut opens) = (None, None);
            for (index, literal) in self.timed.literals().iter().enumerate() {
                if literal.atom != needed.atom {
                    continue;
                }
                if index < self.steps.literals || self.steps.literals_ahead.contains(&index) {
                    closed = (literal.holds != needed.holds).then_some(literal.time);
                } else if literal.holds == needed.holds {
                    opens = opens.or(Some(literal.time));
                }
            }
            let missed = match (closed, opens) {
                (Some(time), _) => {
                    let deadline = (Time::from_units(time) - self.gap_allowance).units();
                    (Cause::TooLate, format!("its deadline at {deadline} has passed"))
                }
                (None, Some(time)) => (Cause::Precondition, format!("its window does not open until {time}")),
                (None, None) => continue,
            };
            if self.is_window(&needed.atom.predicate) {
                return Some(missed);
            }
        }
        None
    }

    fn is_window(&self, predicate: &Name) -> bool {
        let mut effects = self.domain.actions.iter().flat_map(|action| action.effect.leaves());
        !effects
            .any(|it| matches!(it, Effect::Add(atom) | Effect::Delete(atom) if atom.predicate == *predicate))
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::GroundAtom;

    use super::*;

    #[test]
    fn a_window_that_opens_again_helps_only_a_step_that_does_not_need_it_earlier() {
        let atom = GroundAtom::new("open", ["shop"]);
        let [closes, opens] =
            [(5.0, false), (8.0, true)].map(|(time, holds)| TimedLiteral { time, atom: atom.clone(), holds });
        let needed = Literal { atom, holds: true };
        let from = |time| closing(&[&closes, &opens], &needed, Time::from_units(time)).map(Time::units);
        assert_eq!([from(2.0), from(7.0), from(8.0)], [Some(5.0), Some(5.0), None]);
    }

    #[test]
    fn an_end_never_reads_like_its_deadline() {
        let end = |time| told_apart(Time::from_units(time), Time::from_units(205.0));
        assert_eq!([end(220.001), end(205.001)], [220.0, 205.001]);
    }
}

//! The clock of a temporal plan: a discrete-event simulation of begins, ends and timed literals.
//!
//! At one time, ends come first, then timed literals, then begins.
//!
//! A request's *slot* gives its step's start time, and its *rank* among the team's steps in the order of
//! their begins. The arbiter lets steps begin by rank, and runs the clock up to the next begin. A *flexible*
//! plan stays valid however long its steps take, so with executors it need not keep to the clock.

use lamma_planner::interpreter::Violation;
use lamma_protocol::UNRANKED;
use lamma_protocol::message::Request;
use lamma_protocol::timing::{Slot, Time};

use super::Arbiter;
use crate::observation::Observation;
use crate::open_steps::StepKey;
use crate::record;

impl Arbiter {
    /// The request's slot, if the step keeps to the clock. Real robots need not in a flexible plan.
    pub(super) fn clocked_slot(&self, request: &Request) -> Option<Slot> {
        let ranked = request.slot.filter(|slot| slot.rank != UNRANKED);
        ranked.filter(|slot| !slot.flexible || self.executors.is_empty() || self.keeps_clock)
    }

    /// Whether everything before the slot has happened.
    pub(super) fn is_turn_of(&self, slot: Slot) -> bool {
        // The first step of an epoch runs the clock itself, past the ends of steps that were carried over.
        let ended = || slot.rank == 0 || self.next_end().is_none_or(|(end, _)| end > slot.start);
        slot.rank == self.steps.next_rank && !self.steps.halted && !self.is_early(slot) && ended()
    }

    /// Moves on to the next rank after the step of `slot` has begun, and runs the clock up to the next begin.
    pub(super) fn took_turn(&mut self, slot: Slot) {
        self.steps.next_rank += 1;
        // Where steps continue, an arrival or a fault may come before the next begin.
        self.run_until(if self.steps_continue() { Some(slot.start) } else { slot.next });
    }

    /// Advances the clock to `horizon`, or to the last end. It stops at the end of a step whose executor is not done.
    pub(super) fn run_until(&mut self, horizon: Option<Time>) {
        self.steps.horizon = horizon;
        loop {
            let end = self.next_end().filter(|(end, _)| horizon.is_none_or(|horizon| *end <= horizon));
            let limit = end.map(|(time, _)| time).or(horizon).unwrap_or(self.steps.time);
            let literal = self.timed.literals().get(self.steps.literals).map(|l| Time::from_units(l.time));
            let literal = literal.filter(|_| self.time_unit_us.is_none());
            let literal = literal.filter(|time| *time < limit || *time == limit && end.is_none());
            if !self.pass_time(literal.unwrap_or(limit)) {
                // The plan has failed: no more time may be spent on it, except to end the running steps for a
                // new epoch.
                if self.steps.halted && self.steps.draining.is_none() {
                    return;
                }
                continue;
            }
            match (literal, end) {
                (Some(_), _) => self.timed_literal(),
                (None, Some((_, key))) if self.open[key].begun.attempt.is_none() => self.end(key),
                (None, _) => return,
            }
        }
    }

    pub(super) fn next_end(&self) -> Option<(Time, StepKey)> {
        self.open.next_end()
    }

    /// Moves the clock. False if an invariant would not hold on the way; that step is then taken off the clock.
    fn pass_time(&mut self, to: Time) -> bool {
        if to <= self.steps.time {
            return true;
        }
        let running = Vec::from_iter(self.open.on_clock());
        let Err((key, broken)) = self.flow(&running, self.steps.time, to) else {
            self.steps.time = to;
            return true;
        };
        let begun = &mut self.open[key].begun;
        if !self.executors.contains(&begun.agent) {
            self.abort_for(key, &broken);
            return false;
        }
        // Only its executor can end a real step.
        begun.on_clock = false;
        match &mut begun.attempt {
            Some(attempt) => attempt.stop = true,
            None => self.end(key),
        }
        false
    }

    /// Applies the continuous effects of these open steps, unless the invariant of one of them fails on the way.
    pub(super) fn flow(
        &mut self,
        steps: &[StepKey],
        from: Time,
        to: Time,
    ) -> Result<(), (StepKey, Violation)> {
        if to <= from {
            return Ok(());
        }
        let running: Vec<_> =
            steps.iter().map(|&i| (&self.open[i].action, self.open[i].duration())).collect();
        if !running.iter().any(|(action, _)| action.is_continuous()) {
            let holds =
                |&i: &StepKey| self.timed.invariant(&self.state, &self.open[i].action).map_err(|e| (i, e));
            steps.iter().try_for_each(holds)?;
        }
        let change = self.timed.advance(&mut self.state, &running, (to - from).units());
        let change = change.map_err(|(position, broken)| (steps[position], broken))?;
        steps.iter().for_each(|&i| self.open[i].begun.reached = to);
        self.follow(from, to, &change);
        Ok(())
    }

    pub(super) fn timed_literal(&mut self) {
        let index = self.steps.literals;
        if index < self.timed.literals().len() {
            self.steps.literals += 1;
            if !self.steps.literals_ahead.remove(&index) {
                self.impose_literal(index);
            }
        }
    }

    pub(super) fn impose_literal(&mut self, index: usize) {
        let literal = &self.timed.literals()[index];
        let what = match literal.holds {
            true => format!("at {} {}", literal.time, literal.atom),
            false => format!("at {} (not {})", literal.time, literal.atom),
        };
        let facts = [(literal.atom.clone(), literal.holds)].into();
        let change = self.impose(&Observation { facts, ..Observation::default() });
        self.write(record::happened(what, None, &Ok(change), self.common_time()));
    }
}

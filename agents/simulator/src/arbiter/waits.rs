//! How the arbiter runs a *flexible* temporal plan, one that stays valid however long its steps take, on real
//! robots: each begin and end waits for the happenings (begins, ends and timed literals) that its request
//! lists, and not for the logical clock.
//!
//! Timed literals that do not follow the wall clock happen when a step needs them. Such a step also waits for all steps
//! that must precede the literal.

use std::collections::BTreeSet;

use lamma_protocol::message::Request;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{AgentId, Awaited, Stage};

use super::Arbiter;
use crate::open_step::OpenStep;
use crate::wait_for::{Blocker, is_deadlocked};

impl Arbiter {
    /// Whether all has happened that the begin of this step waits for beyond its gates.
    pub(super) fn may_begin(&self, request: &Request, slot: Slot) -> bool {
        let waits = &request.waits;
        // A running real step cannot be delayed. So if its end still waits for something, it must not begin
        // before its planned time.
        waits.begin.iter().all(|&awaited| self.has_happened(awaited))
            && (waits.end.iter().all(|&awaited| self.has_happened(awaited)) || !self.is_early(slot))
    }

    /// Whether the end of this step waits for a happening that can come about without the step. None can if the robots
    /// wait for each other in a circle, as when two of them change places.
    pub(super) fn end_still_waits(&self, agent: AgentId, request: &Request) -> bool {
        let own = self.blocker(request.waits.end.iter().copied());
        let blocker_of = |robot| if robot == agent { own.clone() } else { self.blocker_of(robot) };
        match &own {
            Blocker::Nothing => false,
            Blocker::Time => true,
            Blocker::Robots(_) => !is_deadlocked(agent, blocker_of),
        }
    }

    /// What a robot's open step, or else its held request, waits for.
    fn blocker_of(&self, agent: AgentId) -> Blocker {
        if let Some(open) = self.steps_of(agent).next() {
            let is_carried_out = open.begun.attempt.is_none() && open.begun.request.epoch == self.epoch;
            return if is_carried_out {
                self.blocker(open.begun.request.waits.end.iter().copied())
            } else {
                Blocker::Time
            };
        }
        let Some(held) = self.held.get(agent).filter(|held| held.request.epoch == self.epoch) else {
            return Blocker::Nothing;
        };
        let waits = held.request.waits.clone();
        let gates = held.request.gates.iter().map(|&gate| Awaited::End(gate));
        self.blocker(gates.chain(waits.begin).chain(waits.end))
    }

    fn blocker(&self, awaited: impl IntoIterator<Item = Awaited>) -> Blocker {
        let mut robots = BTreeSet::new();
        for awaited in awaited.into_iter().filter(|&awaited| !self.has_happened(awaited)) {
            match awaited {
                Awaited::Begin(gate) | Awaited::End(gate) => robots.insert(gate.agent),
                Awaited::Literal(_) | Awaited::LiteralsUntil(_) | Awaited::Earlier(_) => {
                    return Blocker::Time;
                }
            };
        }
        if robots.is_empty() { Blocker::Nothing } else { Blocker::Robots(robots) }
    }

    fn has_happened(&self, awaited: Awaited) -> bool {
        match awaited {
            Awaited::End(gate) => self.is_open(gate),
            Awaited::Begin(gate) => {
                let is_it = |open: &OpenStep| {
                    let Request { epoch, step, .. } = open.begun.request;
                    (epoch, step.next()) == (self.epoch, gate.done) && open.begun.stage == Stage::Running
                };
                self.is_open(gate) || self.steps_of(gate.agent).any(|open| is_it(open) && !open.is_in_doubt())
            }
            Awaited::Literal(index) => self.time_unit_us.is_none() || index < self.steps.literals,
            Awaited::LiteralsUntil(time) => self.next_wall_literal().is_none_or(|next| next > time),
            // Only steps that keep to the clock wait for it.
            Awaited::Earlier(_) => true,
        }
    }

    /// Lets the awaited timed literals happen, each after the earlier ones on its fact.
    pub(super) fn bring_about(&mut self, awaited: &[Awaited]) {
        if self.time_unit_us.is_some() {
            return;
        }
        for awaited in awaited {
            let literals = self.timed.literals();
            let Awaited::Literal(last) = *awaited else { continue };
            let Some(needed) = literals.get(last) else { continue };
            let due = (self.steps.literals..=last).filter(|&index| literals[index].atom == needed.atom);
            for index in due.collect::<Vec<_>>() {
                if self.steps.literals_ahead.insert(index) {
                    self.impose_literal(index);
                }
            }
        }
    }

    /// The time of the latest timed literal that has happened ahead of the clock.
    pub(super) fn time_ahead(&self) -> Option<Time> {
        let literal = self.timed.literals().get(*self.steps.literals_ahead.last()?)?;
        Some(Time::from_units(literal.time))
    }

    /// Ends the steps off the clock that are carried out and wait for nothing more. In a closed epoch none waits.
    pub(super) fn end_finished(&mut self) {
        loop {
            let may_end = |open: &OpenStep| {
                let (begun, is_closed) = (&open.begun, self.steps.draining.is_some());
                !begun.on_clock
                    && (is_closed
                        || begun.request.epoch != self.epoch
                        || begun.request.waits.end.iter().all(|&awaited| self.has_happened(awaited)))
            };
            let finished = self.open.carried_out().filter(|&key| may_end(&self.open[key]));
            let first = finished.min_by_key(|&key| self.open[key].begun.end);
            let Some(key) = first else { break };
            let waits = self.open[key].begun.request.waits.clone();
            self.bring_about(&waits.end);
            self.end(key);
        }
        // The literals that no step has needed belong to the state in which the plan ends.
        let done = || self.progress.iter().map(|done| done.index()).sum::<usize>();
        if self.steps.planned.is_some_and(|planned| planned == done()) {
            self.steps.planned = None;
            self.run_until(Some(self.time()));
        }
    }
}

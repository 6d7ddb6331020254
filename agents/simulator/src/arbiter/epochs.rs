//! Closing one epoch and opening the next. An epoch fences the begin of a step, never its end.
//!
//! The coordinator asks for an epoch with a *grant*, which lists the lost robots. The old epoch then
//! *drains*: its running steps end before the new one opens, unless they are in doubt or are *carried over*
//! into it. Where steps [continue](super::continuity), all are carried over and no time passes.

use lamma_planner::timed::SEPARATION;
use lamma_protocol::message::{Cause, Grant, OperatorInput};
use lamma_protocol::timing::Time;
use lamma_protocol::{Revision, StepIndex};

use super::Arbiter;
use super::journal::Recording;
use super::outages::OutageState;
use crate::record;

impl Arbiter {
    pub(super) fn control(
        &mut self,
        revision: Revision,
        grant: Grant,
        carry_over: bool,
        inputs: Vec<(u64, OperatorInput)>,
    ) {
        if self.granted.is_some_and(|seen| revision <= seen) {
            return;
        }
        self.granted = Some(revision);
        self.intervene(inputs);
        // The order in which simultaneous deaths are noticed is a race, so no epoch opens between them.
        let has_all_losses = self.steps.dying.iter().chain(self.absent()).all(|it| grant.lost.contains(it));
        if has_all_losses && grant.epoch > self.steps.draining.as_ref().map_or(self.epoch, |it| it.epoch) {
            self.grant_epoch(grant, carry_over);
        }
    }

    /// Closes the epoch, so that no further step begins. A lost robot's simulated step is aborted, and its
    /// executor's step is in doubt.
    pub(super) fn close_epoch(&mut self, recording: &Recording, grant: Grant, carry_over: bool) {
        for key in self.open.keys().into_iter().rev() {
            if self.lose_members(key, &grant.lost) {
                continue;
            }
            let begun = &self.open[key].begun;
            let real = self.executors.contains(&begun.agent);
            let robots =
                if real { vec![begun.agent] } else { self.members_in(begun.agent, &begun.request.act) };
            let Some(lost) = robots.iter().find(|robot| grant.lost.contains(robot)) else { continue };
            let reason = format!("{} was lost during the step", self.agents[lost.index()].name);
            if real { self.doubt(key, reason) } else { self.abort(key, Cause::Precondition, &reason) }
        }
        self.steps.draining = Some(grant);
        self.end_finished();
        if self.steps_continue() || self.has_open_envelope() {
            // Running the clock to an envelope's end would use up the time in which the enclosed steps can be done.
            self.open_epoch(recording);
            self.steps.horizon = Some(self.steps.time);
        } else if carry_over {
            // Reservations protect an executor's step from here on, not the clock. Simulated steps end now.
            let running = self.open.iter_mut().filter(|open| open.begun.attempt.is_some());
            running.for_each(|open| open.begun.on_clock = false);
            self.run_until(None);
            self.open_epoch(recording);
        } else {
            self.proceed(recording);
        }
        self.changed(recording);
    }

    /// Runs the clock as far as it may, and opens a granted epoch once only steps in doubt are left.
    pub(super) fn proceed(&mut self, recording: &Recording) {
        self.end_finished();
        if self.steps.draining.is_none() {
            if !self.steps.halted {
                self.run_until(self.steps.horizon);
            }
            return;
        }
        self.open.iter_mut().filter(|open| open.is_in_doubt()).for_each(|open| open.begun.on_clock = false);
        self.run_until(None);
        if self.open.iter().all(|open| open.is_in_doubt()) {
            self.open_epoch(recording);
        }
    }

    fn open_epoch(&mut self, recording: &Recording) {
        let Some(grant) = self.steps.draining.take() else { return };
        // A grant lists all lost robots, so a robot that it no longer lists has returned.
        let before = std::mem::replace(&mut self.lost, grant.lost.into_iter().collect());
        for agent in self.lost.difference(&before).copied().collect::<Vec<_>>() {
            self.let_go(recording, agent);
        }
        for agent in before.difference(&self.lost).copied().collect::<Vec<_>>() {
            self.reset(agent);
        }
        self.steps.dying.clear();
        if self.steps_continue() {
            self.carry_steps_over();
        }
        self.steps.outages.iter_mut().for_each(OutageState::open_epoch);
        // The coordinator finishes the work inside an envelope if steps are listed as carried over.
        let lists_carried_over = !self.steps_continue() || self.has_open_envelope();
        self.steps.refused = self.final_refusals();
        self.epoch = grant.epoch;
        self.closed = std::mem::replace(&mut self.progress, vec![StepIndex(0); self.agents.len()]);
        self.publisher.acks.forget();
        self.held.forget_ranks();
        let carried_over =
            self.open.iter().filter(|open| lists_carried_over && open.begun.awaited && !open.is_in_doubt());
        self.steps.carried_over = carried_over.map(|open| open.begun.agent).collect();
        self.open.iter_mut().for_each(|open| open.begun.awaited = false);
        let ahead = self.time_ahead();
        let keeps_time = self.steps_continue() || self.open.iter().any(|open| open.begun.on_clock);
        if self.temporal && !keeps_time && (self.closed.iter().any(|done| done.0 > 0) || ahead.is_some()) {
            // The next plan may depend on the last happening, so it may not share its time.
            self.run_until(Some(self.time().max(ahead.unwrap_or_default()) + Time::from_units(SEPARATION)));
        }
        (self.steps.planned, self.paces.paused_at) = (None, None);
        self.look();
        self.paces.has_discovery = false;
        self.steps.time = self.wall_time().unwrap_or(self.steps.time);
        (self.steps.next_rank, self.steps.horizon, self.steps.halted) = (0, None, false);
        if self.steps_continue() {
            self.clock.new_epoch_at(self.steps.time.units());
            self.paces.consider(self.steps.time);
        } else {
            self.clock.new_epoch();
        }
        let lost = self.lost.iter().filter_map(|a| self.agents.get(a.index()));
        self.write(record::epoch(self.epoch, lost.map(|spec| spec.name.to_string()).collect(), self.time()));
    }
}

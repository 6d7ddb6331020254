//! What the arbiter shows of the world. Its `Publisher` decides when.

use lamma_planner::interpreter::Change;
use lamma_protocol::timing::Time;
use lamma_protocol::{FrameHeader, Hold, Readiness, Stage, Status};

use super::Arbiter;
use crate::publisher::Load;
use crate::record;

impl Arbiter {
    /// Frames are from now on published on a timeout, which is asked for at
    /// once or after a short pause.
    #[must_use]
    pub fn with_batched_frames(mut self) -> Self {
        self.publisher.frames.is_batched = true;
        self
    }

    /// Makes the arbiter repeat its answers to robots at most once in `ack_repeat_ms` milliseconds. More than 0 says that
    /// messages are seldom lost, so a large fact table is repeated more rarely too.
    #[must_use]
    pub fn repeating_after(mut self, ack_repeat_ms: u64) -> Self {
        self.publisher.ack_repeat_ms = ack_repeat_ms;
        self
    }

    fn load(&self) -> Load {
        if self.executors.is_empty() {
            Load::Simulated { robots: self.agents.len() }
        } else {
            Load::Executors { open_steps: self.open.len() }
        }
    }

    /// Changes the facts that the team is told.
    pub(super) fn change_facts(&mut self, change: &Change) {
        if self.facts.change(change) {
            self.publisher.table.changed();
        }
    }

    pub(super) fn tell_new_words(&mut self) {
        self.outputs.extend(self.publisher.table.publish_changed(self.now, &self.facts, &self.objects));
    }

    pub(super) fn say_vocabulary(&mut self) {
        self.outputs.push_back(self.publisher.table.publish(self.now, &self.facts, &self.objects));
    }

    pub(super) fn show_change(&mut self) {
        if self.publisher.frames.changed(self.now) {
            self.say_frame();
        }
    }

    pub(super) fn repeat(&mut self) {
        if self.publisher.table.take_repeat(self.now, self.publisher.ack_repeat_ms > 0) {
            self.say_vocabulary();
        }
        if self.publisher.frames.take_repeat(self.now) {
            self.say_frame();
        }
        self.outputs.extend(self.publisher.repeat_acks(self.now, &self.executors));
    }

    /// The last disturbance has done nothing but this. With hidden state, frames show the belief, which changes otherwise.
    pub(super) fn note_difference(&mut self, change: &Change) {
        if !self.hides() {
            self.publisher.differences.note(self.steps.disturbances, change, &self.facts);
        }
    }

    pub(super) fn say_owed_frame(&mut self) {
        if self.publisher.frames.due().is_some_and(|due| due <= self.now) {
            self.say_frame();
        }
    }

    pub(super) fn say_frame(&mut self) {
        let header = FrameHeader {
            epoch: self.epoch,
            version: self.version.get(),
            requested: self.requested,
            applied: self.applied,
            makespan: self.clock.makespan(),
            progress: self.progress.clone(),
            closed: self.closed.clone(),
            facts: self.facts.facts().len() as u32,
        };
        self.update_watched();
        let (load, status) = (self.load(), self.status());
        let attempts = Vec::from_iter(self.open.iter().filter_map(|open| open.begun.attempt.as_ref()));
        self.outputs.extend(self.publisher.frame(self.now, load, &header, &self.facts, (status, &attempts)));
    }

    /// The status without the long lists that the publisher adds.
    fn status(&self) -> Status {
        let mut status = Status {
            time: self.time().units(),
            makespan: Time::from_units(self.clock.last()).units(),
            next_rank: self.steps.next_rank,
            has_executors: !self.executors.is_empty(),
            numbers: self.numbers.changed(),
            shares: self.shares(),
            failed: self.steps.failed.clone(),
            draining: self.steps.draining.is_some(),
            handled: self.steps.handled,
            rejected: self.steps.rejected.clone(),
            observed: self.steps.observed.clone(),
            disturbances: self.steps.disturbances,
            differences: self.publisher.differences.up_to(self.steps.disturbances, &self.facts),
            literals_passed: self.steps.literals_passed,
            discoveries: self.steps.discoveries,
            not_found: record::texts(self.belief.not_found()),
            refused: self.steps.refused.clone(),
            generation: self.objects.generation,
            numbering: self.facts.numbering(),
            time_unit_us: self.time_unit_us,
            next_literal: self.next_wall_literal().map(Time::units),
            ..Status::default()
        };
        status.paces.clone_from(&self.paces.changes);
        status.paused_at = self.paces.paused_at;
        status.continuity = self.continuity();
        status.dying.clone_from(&self.steps.dying);
        status.monitors = self.monitor_records();
        status.carried_over.clone_from(&self.steps.carried_over);
        let waiting = self.open.iter().map(|open| &open.begun).filter(|begun| begun.stage != Stage::Running);
        status.stages =
            waiting.filter_map(|begun| Some((begun.attempt.as_ref()?.id.clone(), begun.stage))).collect();
        status.held.clone_from(&self.steps.held);
        status.readiness.clone_from(&self.steps.readiness);
        status.readiness.retain(|agent, _| self.executors.contains(agent));
        // Simulated steps end with their epoch, so such a robot stands as soon as it is paused.
        for agent in self.steps.held.iter().filter(|agent| !self.executors.contains(agent)) {
            status.readiness.insert(*agent, Readiness { hold: Some(Hold::Held), ..Readiness::default() });
        }
        status
    }
}

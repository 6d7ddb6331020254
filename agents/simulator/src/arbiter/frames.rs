//! Publishing the world state: when the arbiter makes a *frame* (one version of the world state as a
//! message), and which robots it wakes to read it.
//!
//! A frame grows with the team. So with executors or many robots, one frame shows all changes of a moment. A robot with
//! an executor sleeps until it is told that a frame has news of its own steps.

use lamma_protocol::frame::write_frame;
use lamma_protocol::internal::{Output, Payload, Verdict};
use lamma_protocol::status::Session;
use lamma_protocol::{AgentId, Epoch, FrameHeader, Status, StepIndex, Tick};

use super::Arbiter;

/// With executors, the pause between two frames, in microseconds for each open step: several times what it
/// takes to send and read one.
const FRAME_PAUSE_US: u64 = 15;
/// Without executors, the pause between two frames, in microseconds for each full hundred of robots. The
/// coordinator goes through its plan for each frame, and a frame for each step would make that grow with the
/// square of the team.
const FRAME_PAUSE_PER_HUNDRED_US: u64 = 300;

/// Enough of what a frame says of one robot to tell that it has changed.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Summary {
    attempts: usize,
    last: Option<(Epoch, StepIndex)>,
    stopped: usize,
    in_doubt: usize,
    observed: Option<(Session, u64)>,
    readiness: Option<(usize, bool)>,
    is_to_hold: bool,
    is_holding: bool,
}

#[derive(Debug, Default)]
pub(super) struct Frames {
    is_batched: bool,
    /// A change has not been shown yet.
    is_owed: bool,
    free_at: Tick,
    /// What the last frame said of each robot.
    summaries: Vec<Summary>,
}

impl Frames {
    pub fn due(&self) -> Option<Tick> {
        self.is_owed.then_some(self.free_at)
    }
}

fn summaries(status: &Status, agents: usize) -> Vec<Summary> {
    let mut all = vec![Summary::default(); agents];
    for attempt in &status.attempts {
        let Some(summary) = all.get_mut(attempt.agent.index()) else { continue };
        summary.attempts += 1;
        summary.last = Some((attempt.epoch, attempt.step));
        summary.stopped += usize::from(attempt.stop);
        summary.in_doubt += usize::from(attempt.doubt.is_some());
    }
    for (agent, session, number) in &status.observed {
        if let Some(summary) = all.get_mut(agent.index()) {
            summary.observed = Some((*session, *number));
        }
    }
    for (agent, readiness) in &status.readiness {
        if let Some(summary) = all.get_mut(agent.index()) {
            summary.readiness = Some((readiness.ahead, readiness.unavailable.is_some()));
            summary.is_holding = status.is_holding(*agent);
        }
    }
    for agent in &status.held {
        if let Some(summary) = all.get_mut(agent.index()) {
            summary.is_to_hold = true;
        }
    }
    all
}

impl Arbiter {
    /// With executors or many robots, frames are from now on published on a timeout, which is asked for at
    /// once or after a short pause.
    #[doc(hidden)]
    #[must_use]
    pub fn with_batched_frames(mut self) -> Self {
        self.frames.is_batched = true;
        self
    }

    fn pause_for_team_size_us(&self) -> u64 {
        FRAME_PAUSE_PER_HUNDRED_US * (self.agents.len() / 100) as u64
    }

    pub(super) fn show_change(&mut self) {
        if self.frames.is_batched && (!self.executors.is_empty() || self.pause_for_team_size_us() > 0) {
            self.frames.is_owed = true;
        } else {
            self.say_frame();
        }
    }

    pub(super) fn say_owed_frame(&mut self) {
        if self.frames.due().is_some_and(|due| due <= self.now) {
            self.say_frame();
        }
    }

    pub(super) fn say_frame(&mut self) {
        self.frames.is_owed = false;
        let pause_us = if self.executors.is_empty() {
            self.pause_for_team_size_us()
        } else {
            FRAME_PAUSE_US * self.open.len() as u64
        };
        self.frames.free_at = self.now.after_us(pause_us);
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
        let status = self.status();
        let summaries = summaries(&status, if self.executors.is_empty() { 0 } else { self.agents.len() });
        let mut words = write_frame(&header, self.facts.words());
        status.move_to(&mut words);
        self.outputs.push_back(Output::PublishFrame(words));
        for (agent, summary) in (0..).map(AgentId).zip(&summaries) {
            if self.frames.summaries.get(agent.index()).copied().unwrap_or_default() != *summary {
                self.wake(agent);
            }
        }
        self.frames.summaries = summaries;
    }

    fn wake(&mut self, agent: AgentId) {
        self.outputs.push_back(Payload::Wake(agent, self.version.get()).publish());
        // The wake must not hide a refusal, so the refusal is sent again: a reader may get only the last
        // message of a topic.
        if let Some(ack) = self.acks.last(agent).filter(|ack| matches!(ack.verdict, Verdict::Refused(_))) {
            self.outputs.push_back(Payload::Ack(agent, ack.clone()).publish());
        }
    }
}

//! When the next frame is published, and for which robots it has news.
//!
//! A frame grows with the team. So one frame shows all changes of a moment. A robot with
//! an executor sleeps until it is told that a frame has news of its own steps.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use lamma_protocol::status::{Attempt, Session, Share};
use lamma_protocol::{AgentId, Epoch, Repeat, Status, StepIndex, Tick};

/// With executors, the pause between two frames, in microseconds for each open step: several times what it
/// takes to send and read one.
const FRAME_PAUSE_US: u64 = 15;
/// Without executors, the pause between two frames, in microseconds for each full hundred of robots. The
/// coordinator goes through its plan for each frame, and a frame for each step would make that grow with the
/// square of the team.
const FRAME_PAUSE_PER_HUNDRED_US: u64 = 300;

/// A frame is repeated after this many pauses at the earliest, or else after the time that readers may count on.
const PAUSES_TO_REPEAT: u64 = 30;
const LONGEST_QUIET_US: u64 = 1_900_000;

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
    /// A hash of its shares.
    shares: u64,
}

/// What the cost of a frame depends on.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Load {
    Simulated { robots: usize },
    Executors { open_steps: usize },
}

impl Load {
    /// The pause after a frame.
    fn pause_us(self) -> u64 {
        match self {
            Load::Simulated { robots } => FRAME_PAUSE_PER_HUNDRED_US * (robots / 100) as u64,
            Load::Executors { open_steps } => FRAME_PAUSE_US * open_steps as u64,
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Frames {
    pub is_batched: bool,
    /// A change has not been shown yet.
    is_owed: bool,
    free_at: Tick,
    repeat: Repeat,
    /// The frame is not repeated before this time.
    quiet_until: Tick,
    /// What the last frame said of each robot.
    summaries: Vec<Summary>,
}

impl Frames {
    pub(crate) fn due(&self) -> Option<Tick> {
        self.is_owed.then_some(self.free_at)
    }

    /// Notes a new version of the world. True if it is to be published at once.
    pub(crate) fn changed(&mut self, now: Tick) -> bool {
        self.repeat.news(now);
        self.is_owed = true;
        !self.is_batched
    }

    /// Whether the frame is to be sent again now, in case it was lost.
    pub(crate) fn take_repeat(&mut self, now: Tick) -> bool {
        now >= self.quiet_until && self.repeat.take(now)
    }

    pub(super) fn end_pause(&mut self) {
        (self.free_at, self.quiet_until, self.repeat) = Default::default();
    }

    pub(super) fn published(&mut self, now: Tick, load: Load) {
        self.is_owed = false;
        self.free_at = now.after_us(load.pause_us());
        self.quiet_until = now.after_us(LONGEST_QUIET_US.min(PAUSES_TO_REPEAT * load.pause_us()));
    }

    /// The robots of which a frame says something else than the last one.
    pub(super) fn take_news(
        &mut self,
        status: &Status,
        attempts: &[&Attempt],
        agents: usize,
    ) -> Vec<AgentId> {
        let before = std::mem::replace(&mut self.summaries, summaries(status, attempts, agents));
        let has_news =
            |index: &usize| before.get(*index).copied().unwrap_or_default() != self.summaries[*index];
        (0..agents).filter(has_news).map(|index| AgentId(index as u16)).collect()
    }
}

fn summaries(status: &Status, attempts: &[&Attempt], agents: usize) -> Vec<Summary> {
    let mut all = vec![Summary::default(); agents];
    for attempt in attempts {
        let Some(summary) = all.get_mut(attempt.agent.index()) else { continue };
        summary.attempts += 1;
        summary.last = Some((attempt.epoch, attempt.step));
        summary.stopped += usize::from(attempt.stop);
        summary.in_doubt += usize::from(attempt.doubt.is_some());
    }
    for Share { attempt, stage, .. } in &status.shares {
        if let Some(summary) = all.get_mut(attempt.agent.index()) {
            let shown = (&attempt.id, stage, attempt.stop, attempt.doubt.is_some());
            summary.shares ^= BuildHasherDefault::<DefaultHasher>::new().hash_one(shown);
        }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_teams_changes_wait_for_the_pause_after_the_last_frame() {
        let mut frames = Frames { is_batched: true, ..Frames::default() };
        let load = Load::Simulated { robots: 200 };
        frames.published(Tick(0), load);
        assert_eq!(frames.due(), None);
        assert!(!frames.changed(Tick(1)));
        assert_eq!(frames.due(), Some(Tick(2 * FRAME_PAUSE_PER_HUNDRED_US)));
    }

    #[test]
    fn only_a_robot_whose_part_has_changed_has_news() {
        let (mut frames, mut status) = (Frames::default(), Status::default());
        status.held.insert(AgentId(1));
        assert_eq!(frames.take_news(&status, &[], 3), [AgentId(1)]);
        assert_eq!(frames.take_news(&status, &[], 3), []);
    }
}

//! Counts a node's steps from 1 over the whole run, across epochs, so that `StagedBus` can inject a fault at a given
//! step.
//!
//! It watches the node's own traffic: requests, acknowledgements and *frames*, the published versions of the world
//! state.

use std::collections::BTreeMap;

use lamma_protocol::message::{Ack, Act, Request, Verdict};
use lamma_protocol::{AgentId, Epoch, Frame, Message, Node};

use super::Grip;

/// What the endpoint of a node has seen of its steps.
#[derive(Debug)]
pub(super) struct Tally {
    agent: Option<AgentId>,
    /// Steps that were applied or finally refused in earlier epochs, and those finally refused in this epoch.
    earlier: u64,
    epoch: Epoch,
    /// For a robot, its steps applied in this epoch. For any other node, the team's steps in the whole run.
    progress: u64,
    /// The request that waits for its answer.
    asked: Option<Request>,
    /// Whether anybody has asked for a step.
    under_way: bool,
    /// Acts that are known to be done.
    acts: Vec<Act>,
}

impl Tally {
    pub(super) fn of(node: Node) -> Self {
        let agent = if let Node::Robot(agent) = node { Some(agent) } else { None };
        Tally {
            agent,
            earlier: 0,
            epoch: Epoch(0),
            progress: 0,
            asked: None,
            under_way: false,
            acts: Vec::new(),
        }
    }

    /// Steps judged so far.
    pub(super) fn done(&self) -> u64 {
        self.earlier + self.progress
    }

    /// Which step a request of this node is for.
    pub(super) fn number(&self, request: &Request) -> u64 {
        self.earlier + u64::from(request.step.0) + 1
    }

    /// The node asks for a step.
    pub(super) fn ask(&mut self, request: &Request) {
        self.asked = Some(request.clone());
    }

    pub(super) fn see(&mut self, frame: &Frame<'_>) {
        let Some(agent) = self.agent else {
            self.progress = self.progress.max(frame.applied());
            return;
        };
        if frame.epoch() > self.epoch {
            // A frame has the final count of the epoch just before it. A node that has missed more epochs keeps its own
            // count.
            let closed = u64::from(frame.closed(agent).0);
            let last = if frame.epoch() == self.epoch.next() { closed } else { 0 };
            self.reach(last);
            // A step that continues into the new epoch is in neither epoch's progress, so the arbiter tells the count.
            let told = frame.status().continuity.and_then(|it| it.earlier_steps.get(agent.index()).copied());
            self.earlier = told.unwrap_or(self.earlier + self.progress);
            (self.epoch, self.progress, self.asked) = (frame.epoch(), 0, None);
        }
        if frame.epoch() == self.epoch {
            self.reach(u64::from(frame.progress(agent).0));
        }
    }

    /// For a node that is no robot: whether the team has begun to take steps.
    pub(super) fn is_under_way(&self) -> bool {
        self.under_way || self.progress > 0
    }

    pub(super) fn hear(&mut self, message: &Message) {
        self.under_way |= matches!(message, Message::Request(..) | Message::ExecutorReport { .. });
        let Message::Ack(_, Ack { epoch, step, verdict }) = message else { return };
        if *epoch != self.epoch {
            return;
        }
        match verdict {
            Verdict::Applied { .. } => self.reach(u64::from(step.0) + 1),
            Verdict::Refused(refusal) if !refusal.cause.is_transient() => {
                // A repeated refusal counts once: a robot that was refused asks for no more in this epoch.
                if self.asked.take().is_some_and(|asked| asked.step == *step) {
                    self.earlier += 1;
                }
            }
            Verdict::Refused(_) => {}
        }
    }

    fn reach(&mut self, progress: u64) {
        if progress <= self.progress {
            return;
        }
        self.progress = progress;
        if let Some(asked) = self.asked.take_if(|asked| u64::from(asked.step.0) < progress) {
            self.acts.push(asked.act);
        }
    }

    /// Whether the robot holds the object of `grip`: of its steps that take or leave that object, the last one took it.
    pub(super) fn holds(&self, grip: &Grip) -> bool {
        let is_among = |act: &Act, actions: &BTreeMap<String, usize>| {
            let at = actions.iter().find(|(action, _)| action.eq_ignore_ascii_case(&act.action));
            at.and_then(|(_, at)| act.args.get(*at)).is_some_and(|it| it.eq_ignore_ascii_case(&grip.thing))
        };
        let last = self.acts.iter().rfind(|act| is_among(act, &grip.takes) || is_among(act, &grip.leaves));
        last.is_some_and(|act| is_among(act, &grip.takes))
    }
}

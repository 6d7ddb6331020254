//! What lies beside every statement in shared memory.

use iceoryx2::prelude::*;
use lamma_protocol::{AgentId, Topic};

use super::layout::{Layout, Line};

#[derive(Clone, Copy, Debug, Default, ZeroCopySend)]
#[repr(C)]
pub(super) struct Head {
    /// Counts the samples of one publisher on one service, from 1.
    pub(super) number: u64,
    pub(super) kind: u32,
    pub(super) agent: u32,
}

/// The kind of a sample with several messages, each of which has its own.
const BATCH: u32 = 9;

impl Head {
    pub(super) fn of_batch(number: u64) -> Head {
        Head { number, kind: BATCH, agent: 0 }
    }

    pub(super) fn is_batch(&self) -> bool {
        self.kind == BATCH
    }

    pub(super) fn new(topic: Topic, number: u64) -> Head {
        let (kind, agent) = match topic {
            Topic::Command => (0, AgentId(0)),
            Topic::Outcome => (1, AgentId(0)),
            Topic::Grant => (2, AgentId(0)),
            Topic::Vocabulary => (3, AgentId(0)),
            Topic::Frame => (4, AgentId(0)),
            Topic::Directive(a) => (5, a),
            Topic::Report(a) => (6, a),
            Topic::Request(a) => (7, a),
            Topic::Ack(a) => (8, a),
        };
        Head { number, kind, agent: agent.0.into() }
    }

    /// The topic, if it is one of the team's and belongs on `line`.
    pub(super) fn topic(&self, layout: Layout, line: Line) -> Option<Topic> {
        let agent = AgentId(u16::try_from(self.agent).ok().filter(|a| *a < layout.agents.max(1))?);
        let topic = match self.kind {
            0 => Topic::Command,
            1 => Topic::Outcome,
            2 => Topic::Grant,
            3 => Topic::Vocabulary,
            4 => Topic::Frame,
            5 => Topic::Directive(agent),
            6 => Topic::Report(agent),
            7 => Topic::Request(agent),
            8 => Topic::Ack(agent),
            _ => return None,
        };
        (layout.line(topic) == line).then_some(topic)
    }
}

//! What a run is recognised by: a hash over all that its machines were given, in order.

use lamma_protocol::{Node, Revision, Tick};

/// FNV-1a over words: the standard library's hashers may change between releases.
pub(crate) struct Trace {
    pub hash: u64,
    pub inputs: u64,
    /// What happened, line by line, if somebody wants to read it.
    pub story: Option<Vec<String>>,
}

impl Default for Trace {
    fn default() -> Self {
        Trace { hash: 0xcbf2_9ce4_8422_2325, inputs: 0, story: None }
    }
}

impl Trace {
    /// A machine is given something: what, is told by `kind` and its place in what the sender said.
    pub(crate) fn input(&mut self, now: Tick, node: Node, kind: u64, revision: Revision) {
        self.inputs += 1;
        let node = match node {
            Node::Supervisor => 0,
            Node::Coordinator => 1,
            Node::Simulator => 2,
            Node::Robot(agent) => 3 + u64::from(agent.0),
        };
        for word in [now.0, node, kind, u64::from(revision.incarnation), revision.number] {
            self.word(word);
        }
    }

    /// Adds a line for a person.
    pub(crate) fn tell(&mut self, now: Tick, node: Node, what: impl FnOnce() -> String) {
        if let Some(story) = &mut self.story {
            story.push(format!("{:>9.1} ms  {node}: {}", now.0 as f64 / 1e3, what()));
        }
    }

    pub(crate) fn word(&mut self, word: u64) {
        self.hash = (self.hash ^ word).wrapping_mul(0x0000_0100_0000_01b3).rotate_left(17);
    }

    pub fn text(&mut self, text: &str) {
        text.bytes().for_each(|byte| self.word(byte.into()));
    }
}

//! Which faults a link has, and how often.

use std::time::Duration;

use lamma_protocol::Node;

/// What a [`FaultyBus`](super::FaultyBus) does to what passes through it. Shares are of 1.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// Share of statements that never leave.
    pub loss: f64,
    /// How many in a row are lost on average where one is; below 1: each is drawn by itself.
    pub burst: f64,
    /// Share of statements that are sent twice.
    pub dup: f64,
    /// Share of statements that are held back until the next one of their topic has passed.
    pub reorder: f64,
    /// Share of statements in which one bit is turned over.
    pub corrupt: f64,
    /// Every statement is held back for a time drawn evenly from zero to this.
    pub delay: Duration,
    /// Times in which nothing passes, in either direction.
    pub partitions: Vec<Partition>,
}

/// A time in which a node is cut off.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Partition {
    /// Who; None: everybody.
    pub node: Option<Node>,
    /// When it begins, after the endpoint was opened.
    pub start: Duration,
    /// How long it lasts.
    pub length: Duration,
}

impl Plan {
    /// Both at once.
    #[must_use]
    pub fn and(&self, other: &Plan) -> Plan {
        let either = |a: f64, b: f64| 1.0 - (1.0 - a) * (1.0 - b);
        Plan {
            loss: either(self.loss, other.loss),
            burst: self.burst.max(other.burst),
            dup: either(self.dup, other.dup),
            reorder: either(self.reorder, other.reorder),
            corrupt: either(self.corrupt, other.corrupt),
            delay: self.delay + other.delay,
            partitions: self.partitions.iter().chain(&other.partitions).copied().collect(),
        }
    }

    /// Whether `node` is cut off at that time after it was opened.
    pub(crate) fn cuts(&self, node: Node, at: Duration) -> bool {
        let hit =
            |p: &&Partition| p.node.is_none_or(|n| n == node) && p.start <= at && at - p.start < p.length;
        self.partitions.iter().any(|p| hit(&p))
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::AgentId;

    use super::*;

    #[test]
    fn a_partition_has_a_beginning_and_an_end() {
        let (r0, r1) = (Node::Robot(AgentId(0)), Node::Robot(AgentId(1)));
        let (start, length) = (Duration::from_secs(2), Duration::from_secs(5));
        let plan = Plan { partitions: vec![Partition { node: Some(r1), start, length }], ..Plan::default() };
        let cut = |node, ms| plan.cuts(node, Duration::from_millis(ms));
        assert_eq!([1999, 2000, 6999, 7000].map(|ms| cut(r1, ms)), [false, true, true, false]);
        assert!(!cut(r0, 3000));
    }
}

//! Deadlock detection on the wait-for graph of the robots.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::AgentId;

/// What keeps a robot from its next begin or end.
#[derive(Clone, Debug)]
pub(crate) enum Blocker {
    Nothing,
    /// A running step or the wall clock.
    Time,
    /// Steps of all of these robots.
    Robots(BTreeSet<AgentId>),
}

/// Whether nothing that this robot waits for, directly or not, can happen before it goes on: every robot that it waits
/// for stands, and waits for it in turn.
pub(crate) fn is_deadlocked(robot: AgentId, blocker_of: impl Fn(AgentId) -> Blocker) -> bool {
    let mut waiters: BTreeMap<AgentId, Vec<AgentId>> = BTreeMap::new();
    let mut reached = BTreeSet::from([robot]);
    let mut open = vec![robot];
    while let Some(waiter) = open.pop() {
        let Blocker::Robots(blockers) = blocker_of(waiter) else { return false };
        for blocker in blockers {
            waiters.entry(blocker).or_default().push(waiter);
            if reached.insert(blocker) {
                open.push(blocker);
            }
        }
    }

    open.push(robot);
    while let Some(blocker) = open.pop() {
        for waiter in waiters.remove(&blocker).unwrap_or_default() {
            reached.remove(&waiter);
            open.push(waiter);
        }
    }
    reached.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The deadlocked ones, where robot `i` waits for `edges[i]`.
    fn deadlocked(edges: &[&[u16]]) -> Vec<u16> {
        let blocker_of = |robot: AgentId| match edges[robot.index()] {
            [] => Blocker::Nothing,
            robots => Blocker::Robots(robots.iter().copied().map(AgentId).collect()),
        };
        (0..edges.len() as u16).filter(|&robot| is_deadlocked(AgentId(robot), blocker_of)).collect()
    }

    #[test]
    fn a_circle_is_deadlocked_and_those_behind_it_are_not() {
        assert_eq!(deadlocked(&[&[1], &[2], &[0], &[0]]), [0, 1, 2]);
    }

    #[test]
    fn a_circle_first_waits_for_what_is_outside_it() {
        assert_eq!(deadlocked(&[&[1], &[0, 2], &[]]), [0; 0]);
        assert_eq!(deadlocked(&[&[1], &[0, 2], &[3], &[2]]), [2, 3]);
    }
}

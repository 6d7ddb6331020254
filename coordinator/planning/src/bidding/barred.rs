//! Bids that an attempt refuses, because an earlier attempt has awarded them and could not finish.

use std::collections::BTreeSet;

use lamma_planner::GroundAct;

/// An awarded step after which another lot was unreachable.
#[derive(Clone, PartialEq)]
pub(crate) struct Bar {
    pub act: GroundAct,
    /// Its robot, and those that are interchangeable with it.
    pub members: BTreeSet<usize>,
    /// The sub-goals that it served.
    pub subgoals: BTreeSet<usize>,
}

/// The bars of one attempt.
#[derive(Default)]
pub(crate) struct Barred {
    pub bars: Vec<Bar>,
    /// The members that are not asked at all.
    pub idle: BTreeSet<usize>,
    /// Whether another attempt with a further bar may follow. Only then is one looked for.
    pub may_grow: bool,
    /// The bar that this attempt has found for the next.
    pub next: Option<Bar>,
}

impl Barred {
    /// Whether a member's plan has a barred step. It would do the same harm in a bid for any lot.
    pub(crate) fn refuses(&self, member: usize, acts: &[GroundAct]) -> bool {
        let has_step = |bar: &Bar| {
            acts.iter().any(|act| act.action == bar.act.action && act.args.get(1..) == bar.act.args.get(1..))
        };
        self.bars.iter().any(|bar| bar.members.contains(&member) && has_step(bar))
    }

    /// Whether a member is kept out of the coalitions for a sub-goal.
    pub(crate) fn excludes(&self, member: usize, subgoal: usize) -> bool {
        self.idle.contains(&member)
            || self.bars.iter().any(|bar| bar.members.contains(&member) && bar.subgoals.contains(&subgoal))
    }
}

//! The best position that an insertion has found so far.

use super::aim::REFUSED;
use super::gap::Gap;
use crate::Random;
use crate::problem::Time;

/// The chance that a better position is overlooked, which varies the results of equal rounds.
const BLINK: f64 = 0.03;

/// Where a node is, relative to the one that is inserted.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Side {
    Free,
    Ancestor,
    Descendant,
}

/// Where the job at hand has been tried in vain.
#[derive(Default)]
pub(super) struct Barred {
    pub agents: Vec<usize>,
    /// Each gap is named by the seat before it.
    pub gaps: Vec<usize>,
}

impl Barred {
    pub fn clear(&mut self) {
        self.agents.clear();
        self.gaps.clear();
    }
}

/// The best insertion so far.
#[derive(Default)]
pub(super) struct Choice {
    pub price: f64,
    pub start: Time,
    pub variant: usize,
    /// For the job's first node.
    pub gaps: Vec<Gap>,
    /// The gap of its second node. `None` if that follows the first at once.
    pub second: Option<usize>,
}

impl Choice {
    /// Takes a lower price, unless it blinks. The caller then enters the gaps.
    #[inline]
    pub(crate) fn is_replaced(
        &mut self,
        price: f64,
        start: Time,
        variant: usize,
        random: &mut Random,
    ) -> bool {
        let is_better = price < self.price && (self.price >= REFUSED || !random.chance(BLINK));
        if is_better {
            (self.price, self.start, self.variant) = (price, start, variant);
        }
        is_better
    }

    pub(crate) fn set_gap(&mut self, gap: Gap) {
        self.gaps.clear();
        self.gaps.push(gap);
    }
}

//! The state of one search in a transition graph: the values reached, and the edges still to follow.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use smallvec::SmallVec;

use super::estimate::CIRCULAR;
use super::graph::Graph;
use super::{Debt, Placed, Search};
use crate::ids::Map;
use crate::value::Ticks;

/// How many waits one search takes into its distances.
const MOST_DELAYS: usize = 4;
/// Distances count for a 64th more, so that of equal paths the one that has come furthest is followed.
const GREED: Ticks = 64;

/// A value, and the steps from its parent's value to it.
pub(super) struct Label {
    pub parent: Option<usize>,
    pub node: usize,
    /// Since when the value holds.
    pub time: Ticks,
    /// The time plus the cost so far.
    pub value: Ticks,
    /// When the first debt is due.
    pub due: Ticks,
    pub steps: Vec<Placed>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Move {
    Finish,
    /// An edge, and its earliest start.
    Follow(usize, Ticks),
}

pub(super) struct Frontier<'g> {
    pub graph: &'g Graph,
    pub target: usize,
    /// To the target, with the delays.
    pub distances: Cow<'g, [Ticks]>,
    /// Edges at which there is a long wait. Coming later does not avoid it, so only ways round them are worth a look.
    pub delays: Vec<(usize, Ticks)>,
    /// Whether the variable is a robot's own.
    pub is_own: bool,
    /// The transitions of a robot that may take a thing over.
    pub takeover: Option<Rc<Graph>>,
    /// What was owed before this search.
    pub old_debts: Vec<Debt>,
    pub labels: Vec<Label>,
    pub by_node: Map<usize, SmallVec<usize, 2>>,
    /// By estimate; the newest label first.
    pub queue: BinaryHeap<(Reverse<Ticks>, usize, Move)>,
    /// The label whose steps are on the timelines.
    pub current: Option<usize>,
}

impl Frontier<'_> {
    pub(crate) fn is_dominated(&self, node: usize, value: Ticks, due: Ticks) -> bool {
        let mut labels = self.by_node.get(&node).into_iter().flatten().map(|&label| &self.labels[label]);
        labels.any(|label| label.value <= value && label.due >= due)
    }

    pub fn remaining(&self, node: usize) -> Ticks {
        self.distances[node] + self.distances[node] / GREED
    }

    /// Notes that an edge takes so long from now, if that is a long wait on a shortest path.
    pub(crate) fn note_wait(&mut self, edge: usize, time: Ticks, effort: &mut u64) {
        let own = &self.graph.edges[edge];
        let delay = time - own.weight;
        let is_shortest = self.distances[own.from] == own.weight + self.distances[own.to];
        if !self.is_own
            || !is_shortest
            || delay < own.weight
            || time >= CIRCULAR
            || self.delays.len() >= MOST_DELAYS
        {
            return;
        }
        // Around a short wait, searching is cheaper than finding all distances anew.
        let steps = delay / own.weight;
        if steps.saturating_pow(2).saturating_mul(40) < self.graph.values.len() as Ticks {
            return;
        }
        self.delays.push((edge, delay));
        let delayed = self.graph.delayed(self.target, &self.delays, effort);
        let mut queue = std::mem::take(&mut self.queue).into_vec();
        for (Reverse(estimate), _, next) in &mut queue {
            if let Move::Follow(edge, _) = *next {
                let to = self.graph.edges[edge].to;
                *estimate += delayed[to] - self.distances[to];
            }
        }
        self.queue = queue.into();
        self.distances = Cow::Owned(delayed);
    }
}

impl Search<'_> {
    /// Puts the steps of another label on the timelines, keeping those that it shares with the current one.
    pub(super) fn switch(&mut self, frontier: &mut Frontier<'_>, mark: usize, label: usize) {
        let mut old = frontier.current.replace(label);
        let mut new = Some(label);
        let mut dropped = 0;
        let mut path: SmallVec<usize, 16> = SmallVec::new();
        // A label comes after its parent, so the later of two is not the other's ancestor.
        while old != new {
            if let Some(at) = old.filter(|_| old > new) {
                dropped += frontier.labels[at].steps.len();
                old = frontier.labels[at].parent;
            } else if let Some(at) = new {
                path.push(at);
                new = frontier.labels[at].parent;
            }
        }
        if dropped > 0 {
            self.take_back((self.trail.len() - dropped).max(mark));
        }
        for &at in path.iter().rev() {
            self.redo(&frontier.labels[at].steps);
        }
    }
}

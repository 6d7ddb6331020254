//! States by what is known of them, to pick from without trusting it: first any of the kinds there are, then any state
//! of that kind (Xie, Müller, Holte & Imai 2014, "Type-based exploration with multiple search queues for satisficing
//! planning"). Rare kinds are picked as often as common ones, so a search that follows a misleading heuristic into
//! a large plateau still looks elsewhere.

use std::collections::HashMap;

use super::registry::StateId;
use crate::random::Random;

/// The states of each kind. Nothing is ever taken out.
#[derive(Debug, Default)]
pub(super) struct TypeBuckets {
    index: HashMap<(u32, u32), usize>,
    buckets: Vec<Vec<StateId>>,
    len: usize,
    random: Random,
}

impl TypeBuckets {
    /// Adds a state of a kind.
    pub fn push(&mut self, kind: (u32, u32), state: StateId) {
        let at = *self.index.entry(kind).or_insert(self.buckets.len());
        if at == self.buckets.len() {
            self.buckets.push(Vec::new());
        }
        self.buckets[at].push(state);
        self.len += 1;
    }

    /// Some state, of some kind.
    pub fn pick(&mut self) -> Option<StateId> {
        let bucket = self.buckets.get(self.random.below(self.buckets.len()))?;
        self.random.pick(bucket)
    }

    /// Some of these.
    pub fn any<T: Copy>(&mut self, of: &[T]) -> Option<T> {
        self.random.pick(of)
    }

    /// The bytes in use, roughly.
    pub fn bytes(&self) -> usize {
        self.len * size_of::<StateId>() * 3 / 2 + self.buckets.len() * 64
    }
}

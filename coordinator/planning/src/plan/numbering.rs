//! Numbers for the facts and functions that steps use, so that the passes over a long plan compare no names.
//!
//! A number depends on what was looked at first. It identifies an atom, and must never decide an order.

use std::sync::{Mutex, MutexGuard, PoisonError};

use indexmap::{IndexMap, IndexSet};
use lamma_pddl::ast::GroundAtom;
use rustc_hash::FxBuildHasher;

/// A map with a fast hash, which iterates in the order of insertion.
pub(crate) type Map<K, V> = IndexMap<K, V, FxBuildHasher>;

/// The number of a fact or function in one [`Numbering`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct AtomId(usize);

#[derive(Default)]
pub(crate) struct Numbering(Mutex<IndexSet<GroundAtom, FxBuildHasher>>);

impl Numbering {
    pub fn number(&self, atom: &GroundAtom) -> AtomId {
        let mut atoms = self.atoms();
        AtomId(atoms.get_index_of(atom).unwrap_or_else(|| atoms.insert_full(atom.clone()).0))
    }

    pub(crate) fn atom(&self, id: AtomId) -> GroundAtom {
        self.atoms()[id.0].clone()
    }

    fn atoms(&self) -> MutexGuard<'_, IndexSet<GroundAtom, FxBuildHasher>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

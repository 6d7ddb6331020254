//! The searches for a better plan or a better lower bound, which run after an allocator.

mod bottleneck;
pub(crate) mod improver;
pub(crate) mod prospects;
pub(crate) mod reinsertion;

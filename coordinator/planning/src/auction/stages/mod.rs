//! The allocators and the improvers, each kind behind one trait.

pub(super) mod allocator;
pub(super) mod allocators;
pub(super) mod attempts;
mod bottleneck;
pub(super) mod improver;
pub(super) mod insertion;
pub(super) mod prospects;
mod take_back;

//! Calls for bids, and what the auction keeps of the answers. All allocators share this.

pub(super) mod barred;
pub(super) mod classes;
pub(super) mod exchange;
mod explain;
mod factored;
pub(super) mod local;
pub(super) mod market;
mod ordered_jobs;
mod own_allocator;
pub(super) mod stage_log;

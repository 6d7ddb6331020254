//! Calls for bids, and what the auction keeps of the answers. All allocators share this.

pub(crate) mod barred;
pub(crate) mod classes;
pub(crate) mod exchange;
mod factored;
mod held_jobs;
pub(crate) mod local;
pub(crate) mod market;
mod ordered_jobs;
mod own_allocator;
pub(crate) mod stage_log;

//! What happens in each phase. A mission goes through joining, granting, decomposing, bidding and executing; a plan that a
//! language model writes is not bid for.

mod allocating;
mod bidding;
mod combining;
pub(super) mod decomposing;
mod dispatching;
mod envelopes;
mod executing;
mod finished;
mod granting;
mod joining;
mod recharging;
mod reconsidering;
mod writing;

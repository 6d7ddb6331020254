//! What no plan can do: unreachable goals with their reasons, and lower bounds.

mod absence;
pub mod bound;
pub mod culprits;
pub(crate) mod deadline;
mod minimal_subset;
pub(crate) mod mutex;
pub(crate) mod optimism;
pub(crate) mod reason;
pub(crate) mod refute;
mod relaxation;
mod reversal;
mod travel_bound;
pub(crate) mod unreachable;

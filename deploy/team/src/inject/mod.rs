//! Fault injection: [`check`] validates faults against a run, [`stage`] hands each to the process that injects it, and
//! [`evidence`] shows from the record that it took effect.

pub(crate) mod arrivals;
pub mod check;
pub(crate) mod clock;
pub mod disturbance;
pub mod evidence;
pub mod gaps;
pub mod model;
mod relocation;
pub(crate) mod run_log;
pub mod schedule;
pub mod sequencer;
pub mod stage;
pub mod story;
pub mod wake;

/// For lamma's other crates. This is no interface.
#[doc(hidden)]
pub mod internal {
    pub use super::arrivals::Arrivals;
    pub use super::run_log::RunLog;
}

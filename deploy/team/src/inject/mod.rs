//! Fault injection: [`check`] validates faults against a run, [`stage`] hands each to the process that injects it, and
//! [`evidence`] shows from the record that it took effect.

pub(crate) mod arrivals;
pub mod check;
pub(crate) mod clock;
pub mod disturbance;
pub mod evidence;
mod found_by;
pub mod gaps;
mod grip;
pub mod model;
pub(crate) mod noise;
mod relocation;
pub(crate) mod run_log;
pub mod schedule;
pub(crate) mod sequencer;
pub mod stage;
pub(crate) mod wake;

pub use arrivals::Arrivals;
pub use run_log::RunLog;

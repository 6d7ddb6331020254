//! Measures a run that has ended. Internal to lamma, and no stable interface.
//!
//! A [`replay`] of the event log rebuilds the world's states, in which a [`monitor`] follows the [`mission`]. `lamma run`
//! and the experiments compute their measures from that, so a run has the same figures in both.

pub mod constraints;
pub mod mission;
pub mod monitor;
mod overlap;
pub mod replay;
pub mod response;
pub mod run;
pub mod running;
pub mod service;
mod single_run;

pub use single_run::SingleRunMeasures;

//! Fault experiments.
//!
//! A [`campaign`] expands into the cases of an [`experiment`]. Each [`trial`] runs the team and replays its record
//! against the mission; the [`judge`] adds what was still reachable and gives a [`verdict`]. [`summary`], [`compare`] and
//! [`output`] report the results. The [`frozen`] suites are campaigns that never change. A ranking runs the
//! cases of a campaign with several methods.

pub mod campaign;
pub mod compare;
mod constraints;
pub mod experiment;
pub mod frozen;
pub(crate) mod identity;
pub mod judge;
pub(crate) mod measures;
mod monitor;
pub(crate) mod observation;
pub mod output;
mod overlap;
mod pictures;
mod proof;
mod ranking;
mod reading;
mod replay;
pub(crate) mod response;
mod running;
mod service;
mod single_run;
mod suite_3;
pub mod summary;
pub mod trial;
pub mod verdict;

pub(crate) use ranking::write_package;

/// For lamma's other crates. This is no interface.
#[doc(hidden)]
pub mod internal {
    pub use super::campaign::portable::{INPUTS, store, task_name};
    pub use super::experiment::Scenario;
    pub use super::ranking::{Contest, Method, Ranking, check_python, write_examples};
    pub use super::single_run::SingleRunMeasures;
    pub use super::suite_3::{DEADLINE_3, FrozenCase, OPTIONS_3};
}

//! Fault experiments.
//!
//! A [`campaign`] expands into the cases of an [`experiment`]. Each [`trial`] runs the team and replays its record
//! against the mission; the [`judge`] adds what was still reachable and gives a [`verdict`]. [`summary`], [`compare`] and
//! [`output`] report the results. The [`frozen`] suites are campaigns that never change. A ranking runs the
//! cases of a campaign with several methods.

pub mod campaign;
pub mod compare;
pub mod experiment;
pub mod frozen;
pub(crate) mod identity;
pub mod judge;
pub(crate) mod observation;
pub mod output;
mod pictures;
mod proof;
mod ranking;
mod reading;
pub mod stored;
mod suite_3;
pub mod summary;
pub(crate) mod trial;
pub mod verdict;

pub use campaign::portable::{INPUTS, store, task_name};
pub use ranking::{Contest, Method, Ranking, check_python, write_examples};
pub use suite_3::{DEADLINE_3, FrozenCase, OPTIONS_3};

pub(crate) use ranking::write_package;

//! Faults on purpose, and what a team makes of them.
//!
//! An experiment is a [`campaign`]: its runs and their clean twins are made in [`experiment`], each [`trial`] gets its
//! verdict from the evidence that its faults landed, a [`replay`] of what the world did, and a [`proof`] of what was
//! still possible. [`summary`] and [`output`] tell what came of it; [`frozen`] is the campaign that never changes.

pub mod campaign;
pub mod experiment;
pub mod frozen;
pub mod output;
mod pictures;
mod proof;
mod replay;
pub mod summary;
pub mod trial;
pub mod verdict;

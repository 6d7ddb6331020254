//! Suites of tasks: where they come from, what came of each, and the tables.

pub mod answers;
pub mod batch;
pub mod codmap;
mod common_reference;
pub mod compare;
pub mod evaluator;
pub mod finished;
mod intervals;
pub mod method;
pub mod paper;
pub mod published;
pub mod purse;
pub mod references;
pub mod results;
pub mod suite;
pub mod table;
pub mod task;
pub mod variant;
mod worlds;

//! Reads site layouts and writes worlds on them. It serves `lamma new --map`, and is not a stable interface.
//!
//! Each format is read into a site. The importer then finds what robots cannot use at the same time, places robots and
//! totes, and writes PDDL in the forms that the scheduler and the dispatcher recognise.

mod error;
mod exclusion;
mod formats;
mod geometry;
mod import;
mod names;
mod placement;
mod proximity;
mod site;
mod stations;
mod summary;
#[cfg(test)]
mod tests;
mod text;
mod write;

pub use import::{Imported, Options, import};

//! Looking at a run from its record, while it goes on or afterwards. Nothing here is known to the run.

pub mod find;
pub mod journal;
pub(crate) mod lifecycle;
pub mod reader;
pub mod team;
pub mod usage;
pub mod wording;

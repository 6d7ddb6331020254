//! The members of a run: their machines, the processes or threads that these live in, and where they meet.

pub mod comeback;
mod equipment;
pub mod host;
pub(crate) mod inproc;
pub(crate) mod integrity;
pub mod join;
pub mod journals;
pub mod large_result;
pub mod machines;
pub mod meeting;
pub(crate) mod options;
pub mod processes;
pub mod reader;
#[cfg(feature = "zenoh")]
pub mod remote;
pub(crate) mod roster;
pub(crate) mod seating;
mod standstill;
pub mod supervise;

//! The table of jobs: what the user has asked for, one row for each job.
//!
//! A process builds it once for a mission. Planning, arrivals, the readers of instructions and the result all read it, and
//! refer to a job by its [`JobId`]. The jobs that others imply depend on the state, so planning derives those itself.

pub mod index;
mod of_mission;
mod reason;
mod table;
mod wording;

pub use of_mission::Scene;
pub use reason::{Cause, Reason};
pub use table::{Job, Jobs, Need};
pub use wording::{Wording, listed};

pub use crate::mission::result::JobId;

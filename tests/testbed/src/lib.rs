//! The deterministic testbed: the machines of a team in one thread, under virtual time and drawn faults.
//!
//! | module | what |
//! |---|---|
//! | [`faults`] | what goes wrong in a run, drawn from its seed |
//! | [`scenario`] | small worlds |
//! | [`testbed`] | one run: processes that die, pause and come back, a network, a supervisor |
//! | [`checker`] | what must hold, whatever goes wrong |
//! | [`bugs`] | mistakes put in on purpose, to test the checker |
//! | [`schedules`] | many runs at once |
//! | [`standing`] | a standing team with executors, checked against a true world |
//!
//! ```
//! let mut schedules = lamma_testbed::standing::Schedules::default();
//! assert_eq!(schedules.run(7, None), Ok(()));
//! assert!(schedules.totals.steps > 0);
//! ```

pub mod bugs;
mod checker;
pub mod faults;
mod jobs;
mod network;
mod process;
pub mod rng;
pub mod scenario;
pub mod schedules;
mod sites;
pub mod standing;
mod stimulus;
mod tap;
pub mod testbed;
mod timed_run;
mod trace;
mod written;

pub use timed_run::{Finished, TimedRun};
pub use written::*;

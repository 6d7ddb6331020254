//! The arbiter as its clients see it. One binary, since each would compile the arbiter's generic code again.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

mod aisle;
mod hidden;
mod look_ahead;
mod publishing;
mod removal;
mod steps;
mod time;

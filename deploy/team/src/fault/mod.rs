//! The fault grammar: types ([`grammar`]), parsing, printing, and the expansion of one line into many ([`sweep`]).

pub mod capability;
pub mod grammar;
mod outage;
pub mod partition;
pub(crate) mod rate;
mod reading;
mod slowdown;
pub mod sweep;
mod target;
pub mod words;
mod writing;

/// For lamma's other crates. This is no interface.
#[doc(hidden)]
pub mod internal {
    pub use super::outage::{LONGEST_OUTAGE, Members, Onset, Outage};
    pub use super::rate::FailureRate;
    pub use super::reading::{failure_rates, has_rate, injections, numbered, ongoing, outages, slowdowns};
    pub use super::slowdown::{Injection, Slowdown};
    pub use super::target::Target;
}

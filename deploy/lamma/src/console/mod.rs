//! A run's progress and result as terminal text.

mod faults;
mod jobs;
mod listing;
pub mod progress;
pub mod question;
pub mod show;
pub mod summary;
pub mod warnings;
pub mod watch;

/// Whether `-v` was given.
pub fn is_verbose() -> bool {
    tracing::enabled!(tracing::Level::INFO)
}

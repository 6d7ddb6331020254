//! A run's progress and result as terminal text.

pub mod show;
pub mod watch;

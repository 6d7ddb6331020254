//! Studies: every method on every combination of the factors and seeds.
//!
//! The [`design`] numbers the runs that a study's file describes. Each case is drawn, and each run made, by a [`worker`]
//! process. The [`schedule`] logs what they answer in the study's [`folder`], and the [`results`] are computed from that.

mod design;
mod folder;
mod history;
mod host;
mod numbering;
mod opening;
mod provenance;
mod quantities;
mod repetition;
mod results;
mod schedule;
mod script;
mod shell;
mod stored;
mod worker;

pub use design::{Design, RunOption};
pub use results::Summary;
pub use schedule::{Shard, carry_out, dry_run};
pub use worker::order::with_first_robots;
pub use worker::serve_order;

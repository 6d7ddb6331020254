//! Methods ranked on the same cases, against a clairvoyant team.
//!
//! A [`contest`] runs each case of a campaign with each method and with the [`clairvoyant`] team, and gives each run a
//! [`mark`]. The [`standings`] are their means and paired tests, which [`output`] shows.

mod clairvoyant;
mod contest;
mod examples;
mod mark;
mod output;
mod standings;

pub use contest::{Contest, Method};
pub(crate) use examples::write_package;
pub use examples::{check_python, write_examples};
pub use output::Ranking;

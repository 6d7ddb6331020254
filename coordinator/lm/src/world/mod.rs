//! Instructions in any PDDL world: a grammar over the world's own names, or a chat model prompted with them.
//!
//! Both produce a [`Meaning`] through [`LanguageModel::interpret`](crate::LanguageModel::interpret).

pub(crate) mod built_in;
mod busy_marks;
pub(crate) mod chat;
pub(crate) mod completeness;
pub(crate) mod dialogue;
pub(crate) mod effects;
pub(crate) mod extent;
pub(crate) mod forbidden;
mod job;
mod lexicon;
mod listing;
pub(crate) mod meaning;
mod named;
pub(crate) mod same_robot;
mod sequence;
mod stem;
mod undiscovered;
mod vocabulary;
pub(crate) mod words;

pub use forbidden::{Described, Forbidden, SUBJECT};
pub use job::Job;
pub use meaning::{Interpretation, Meaning, Step, WorldRequest};
pub use undiscovered::Undiscovered;
pub use vocabulary::Vocabulary;

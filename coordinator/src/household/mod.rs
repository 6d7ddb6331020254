//! The built-in household. Nothing else in this crate knows it.

pub(crate) mod decompose;
mod fixtures;
mod grounding;
mod needs;
mod read_back;
mod restrictions;
pub(crate) mod team;
mod unseen;

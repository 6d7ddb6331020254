//! The built-in household. Nothing else in this crate knows it.

pub(crate) mod decompose;
mod read_back;
pub(crate) mod team;
mod unseen;

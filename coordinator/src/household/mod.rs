//! The built-in household. Nothing else in this crate knows it.

pub(crate) mod decompose;
pub(crate) mod team;

//! Joint search, and central improvement of a plan.

pub(crate) mod hurry;
pub(crate) mod joint;
pub(crate) mod sequence;
pub(crate) mod shorten;
pub(crate) mod temporal;

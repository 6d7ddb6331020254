//! Released items that no command uses. They keep working at their old paths, and no other module imports them.
#![allow(deprecated, reason = "these items build on each other")]

pub(crate) mod allocate;
pub(crate) mod assign;
pub(crate) mod bans;
pub(crate) mod combine;
mod driver;
pub(crate) mod job;
pub(crate) mod joint;
pub(crate) mod problem;
pub(crate) mod shorten;
pub(crate) mod split;
pub(crate) mod team_plan;

//! The description of a run: its specification, world, team and folder.

pub mod account;
pub mod artefacts;
mod constraints;
#[doc(hidden)]
pub mod equipment;
pub mod events;
pub mod faults;
pub mod folder;
#[doc(hidden)]
pub mod given_plan;
mod last_world;
pub mod members;
pub mod output;
pub mod plan_file;
pub(crate) mod reading;
pub mod spec;
pub(crate) mod storage;
pub mod user_world;
#[doc(hidden)]
pub mod vehicles;
pub mod world;

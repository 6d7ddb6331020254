//! The description of a run: its specification, world, team and folder.

pub mod artefacts;
mod constraints;
pub mod equipment;
pub mod events;
pub mod faults;
pub mod folder;
pub mod given_plan;
mod kinds;
pub mod labels;
pub mod members;
pub mod model_usage;
pub mod output;
pub mod plan_file;
pub(crate) mod project;
pub(crate) mod reading;
pub mod spec;
pub(crate) mod storage;
mod task;
pub mod user_world;
pub mod vehicles;
pub mod world;

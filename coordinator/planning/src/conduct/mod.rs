//! Careful plans (Weld and Etzioni, "The first law of robotics", AAAI 1994): robots do no damage that nobody has asked
//! for, and put back what they have used. A world declares both in its `world.toml`.
//!
//! This folder applies those tables to goals, steps and states. `auction::pipeline::tidy` plans the restoring steps.

pub mod ledger;
pub mod on_request;
pub mod restore;

pub use lamma_roles::Roles;
pub use lamma_world::Conduct;

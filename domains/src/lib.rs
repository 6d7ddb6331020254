//! The household: robots, scenes, union domain, task files.
//!
//! For users: [`setup`] makes a scene with a team, [`condition()`] turns goal entries into PDDL, [`robots`] has the
//! catalogue, and [`tasks`] reads task files. The rest serves lamma's other crates.
//!
//! ```
//! let kitchen = lamma_domains::setup("FloorPlan6", &[], None, 0)?;
//! let entry = serde_json::from_str(r#"{"object": "Fridge", "contains": ["Apple"]}"#)?;
//! let goal = lamma_domains::condition(&[entry], &kitchen)?;
//! assert_eq!(goal.condition().to_string(), "(in Apple_1 Fridge_1)");
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod condition;
pub mod crews;
pub mod error;
mod facts;
pub mod generate;
pub mod goal;
mod goal_error;
mod goal_fact;
mod hidden;
mod house_rules;
pub mod inventory;
pub mod kinds;
pub mod matthor;
mod motion;
pub mod nearest;
mod ordinary;
pub mod place;
pub mod property;
pub mod records;
pub mod recruit;
mod resolve;
pub mod robots;
pub mod scene;
mod scribe;
pub mod seed;
pub mod spelling;
pub mod tasks;
mod thing;
pub mod view;
pub mod ways;
pub mod world;

/// The household's `world.toml`, with its tables `[on_request]` and `[restore]`.
pub const SETTINGS: &str = include_str!("../household/world.toml");

pub use condition::{Goal, GoalFact, GoalGroup, Reached, condition};
pub use error::HouseError;
pub use goal_error::{GoalError, GoalProblem, GoalProblemKind};
pub use hidden::hidden;
pub use ordinary::{allow_placements, is_allowed_beyond_table, is_unlisted_place};
pub use world::{WorldSetup, setup};

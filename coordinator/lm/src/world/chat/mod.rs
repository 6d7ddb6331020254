//! Asks a chat model for a mission. Prompt and schema are derived from the world, and the PDDL checker's diagnostics
//! go back to the model for repair.

mod amounts;
pub mod answer;
mod arguments;
mod clauses;
mod closest;
mod commands;
mod coverage;
pub mod cues;
pub mod domain;
mod entries;
mod examples;
mod format;
pub mod glossary;
pub mod goals;
mod jobs;
mod map;
mod modifiers;
mod movement;
pub(super) mod objects;
pub mod prompt;
mod relevance;
pub mod repairs;
mod requested;
pub mod schema;
pub mod second_reader;
pub mod state;
pub mod subject;
mod unkept;
mod verbs;
pub mod verification;
mod wording;

//! Asks a chat model for a mission. Prompt and schema are derived from the world, and the PDDL checker's diagnostics
//! go back to the model for repair.

pub mod answer;
mod coverage;
mod examples;
pub mod glossary;
pub mod goals;
mod map;
mod objects;
pub mod prompt;
mod relevance;
pub mod repairs;
mod requested;
pub mod schema;
pub mod second_reader;
mod state;
mod wording;

//! What the requests to a chat model have in common, in the household and in other worlds.

pub mod checks;
pub mod doubts;
pub mod examples;
pub mod objections;
pub mod order;
pub mod profile;
pub mod query;
pub mod refusal;
pub mod schema;
pub mod setting;
pub mod transcript;
pub mod wording;

//! What clients ask for and are told: requests, the dialogue, rules, objects, pauses and figures.

pub(super) mod dialogue;
pub(super) mod meter;
mod objects;
pub(super) mod pause;
pub(super) mod requests;
pub(super) mod rules;

//! The language models from outside.

mod cassettes;
mod chat;
mod completeness;
mod constraints;
mod examples;
mod hearing;
mod household;
mod joined;
#[path = "../judge/mod.rs"]
#[allow(dead_code, reason = "the scoring examples need more of it")]
mod judge;
mod modules;
mod names;
mod offline;
mod polarity;
mod risk;
mod server;
mod wording;
mod worlds;

//! From a goal to a team's plan: the [`auction`] with its allocators and improvers, and the proofs that there is none.
//!
//! Internal to lamma. Only `lamma-team` is public.

pub mod auction;
pub mod central;
pub mod conduct;
pub mod mission;
pub mod operations;
mod optimise;
pub mod plan;
pub mod proof;
pub mod team;

//! From a goal to a team's plan, and the proofs that there is none.
//!
//! [`auction`] has the entries. They run the `pipeline`, which tries the `allocators` and then the `improvers`. All of
//! these ask the robots through `bidding`.
//!
//! Internal to lamma. Only `lamma-team` is public.

mod allocators;
pub mod auction;
mod bidding;
pub mod central;
pub mod conduct;
mod improvers;
pub mod jobs;
pub mod mission;
pub mod operations;
mod optimise;
mod pipeline;
pub mod plan;
pub mod proof;
pub mod team;

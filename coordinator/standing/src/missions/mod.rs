//! A standing team's missions: the open ones with their phases, the most recent finished ones, and their order.

pub(super) mod admission;
pub(super) mod escalation;
mod events;
mod index;
mod leftovers;
pub(super) mod lineup;
mod mission;
mod phase;
pub(super) mod prepared;
mod reason;
mod record;
pub(super) mod retry;
pub(super) mod rows;
mod store;
mod turns;
mod unread;

pub(super) use leftovers::{Setback, Untidy};
pub(super) use mission::{Chore, Granted, Key, Mission};
pub(super) use phase::{Event, Phase, Staying, Verdict};
pub(super) use reason::Reason;
pub use store::MAX_FINISHED;
pub(crate) use store::MAX_OPEN;
pub(super) use store::{Changes, MAX_ID_BYTES, Missions};
pub(super) use unread::Preview;

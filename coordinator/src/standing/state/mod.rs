//! What a standing team knows of its missions, and how that is journalled.

pub(super) mod approach;
pub(super) mod conversation;
mod events;
pub(super) mod journal;
pub(super) mod lineup;
pub(super) mod store;

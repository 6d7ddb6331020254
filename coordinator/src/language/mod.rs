//! What a language model is asked, in any world.

pub(crate) mod author;
pub(crate) mod world;

//! What a language model is asked, in any world.

pub mod allocation;
pub mod author;
pub mod confirmation;
pub mod interpreted;
pub mod known;
pub mod question;
pub mod reference;
pub mod rule;
pub mod selection;
pub mod turn;
pub mod world;

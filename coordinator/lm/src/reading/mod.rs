//! What every reader is given and answers.

pub mod answer;
pub mod assumption;
pub mod rejection;
pub mod request;
pub mod restrictions;
pub(crate) mod risk;
pub mod stand_in;

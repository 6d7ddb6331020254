//! Builds the model that `--lm` names, with its fallback, its observers and its cassette.

pub mod cassette;
pub mod fallback;
pub mod http;
pub mod overheard;
pub mod probe;
pub mod spec;
pub mod stored;
pub(crate) mod trial;

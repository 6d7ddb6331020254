//! The public path of the engine's runner, which does pieces of work in parallel with a progress bar.

pub use crate::engine::runner::{Batch, each};

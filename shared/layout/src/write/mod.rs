//! The three files of a world.

mod domain;
mod draft;
mod moves;
mod problem;
mod settings;

pub(crate) use draft::Draft;

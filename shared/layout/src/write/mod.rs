//! The three files of a world.

mod domain;
mod draft;
mod kinds;
mod moves;
mod parking;
mod problem;
mod settings;

pub(crate) use draft::Draft;

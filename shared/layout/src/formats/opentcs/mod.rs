//! Plant models of openTCS, from version 0.0.2 to 7.

mod drawing;
mod locations;
mod model;
mod properties;

pub(super) use model::read;

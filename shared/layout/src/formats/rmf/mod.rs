//! Open-RMF: the buildings of the traffic editor, and the nav graphs that are generated from them.

mod file;
mod frames;
mod graph;
mod lifts;

pub(super) use graph::read;

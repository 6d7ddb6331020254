//! What the searches on maps share: places, lanes, zones, distances and seeded random choices. Internal to lamma.
#![doc(hidden)]

mod dijkstra;
mod graph;
mod random;
mod turn;

pub use dijkstra::{Dijkstra, distances};
pub use graph::{Edge, Graph, Place, UNLIMITED, Zone};
pub use random::Random;
pub use turn::{ANY_POSE, Pose, Turn, Turns, turn_from};

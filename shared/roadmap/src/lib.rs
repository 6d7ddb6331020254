//! What the searches on maps share: places, lanes, zones, distances and seeded random choices. Internal to lamma.
#![doc(hidden)]

mod charge;
mod dijkstra;
pub mod energy;
mod graph;
mod random;
mod turn;

pub use charge::{LeastCharge, PoseGraph};
pub use dijkstra::{Dijkstra, distances, round_down};
pub use graph::{Edge, Graph, Place, UNLIMITED, Zone};
pub use random::Random;
pub use turn::{ANY_POSE, Pose, Turn, Turns, turn_from};

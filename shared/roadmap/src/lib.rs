//! What the searches on maps share: places, lanes, zones, distances and seeded random choices. Internal to lamma.

mod charge;
mod dijkstra;
mod distances;
pub mod energy;
mod graph;
mod random;
mod turn;

pub use charge::{LeastCharge, PoseGraph};
pub use dijkstra::{Dijkstra, LocalSearch, distances, round_down};
pub use distances::{Distances, Guide, Segment, Way};
pub use graph::{Edge, Graph, Place, UNLIMITED, Zone};
pub use random::Random;
pub use turn::{ANY_POSE, Pose, Turn, Turns, turn_from};

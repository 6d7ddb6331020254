//! The charge that a way needs where turns use the battery too, by Dijkstra's algorithm over places and poses.
//!
//! A *pose* is a robot's heading or similar state at a place. The router and the scheduler use the result to see
//! whether a battery lasts to a target.

use crate::dijkstra::{Dijkstra, round_down};
use crate::graph::{Graph, Place};
use crate::turn::{Pose, turn_from};

/// The moves of a graph from each pose, reversed.
#[derive(Debug)]
pub struct PoseGraph {
    /// The number of nodes for each place, one for each pose. The last node stands for an unknown pose.
    poses: usize,
    /// By node: the origin and the energy of each move that ends there.
    incoming: Vec<Vec<(usize, f64)>>,
}

/// For each place and pose: the least charge that gets a robot to one target, rounded down. Infinite without a way.
pub struct LeastCharge {
    poses: usize,
    charges: Vec<f32>,
}

fn node(poses: usize, place: Place, pose: Pose) -> usize {
    place * poses + usize::from(pose).min(poses - 1)
}

impl PoseGraph {
    /// For a graph among so many places; `None` if no turn uses energy.
    pub fn new<T: Copy + Default>(graph: &Graph<T>, places: usize) -> Option<PoseGraph> {
        graph.turns.iter().flat_map(|turns| turns.iter().flatten()).find(|turn| turn.energy > 0.0)?;
        let poses = 1 + graph.turns.iter().map(|turns| turns.len()).max()?;
        let mut incoming = vec![Vec::new(); places * poses];
        for (from, edges) in graph.edges.iter().enumerate() {
            for edge in edges {
                for pose in 0..poses {
                    let Some(turn) = turn_from(graph.turns_before(edge), pose as Pose) else { continue };
                    let energy = edge.energy.max(0.0) + turn.energy.max(0.0);
                    incoming[node(poses, edge.to, turn.arrival)].push((from * poses + pose, energy));
                }
            }
        }
        Some(PoseGraph { poses, incoming })
    }

    /// The number of its nodes.
    pub fn size(&self) -> usize {
        self.incoming.len()
    }

    /// The least charge from each place and pose to reach a target, and still have `needed(pose)` in the pose of
    /// arrival.
    pub fn least_charge(&self, target: Place, needed: impl Fn(Pose) -> f64) -> LeastCharge {
        let mut search = Dijkstra::new(self.size(), std::iter::empty());
        for pose in 0..self.poses {
            let charge = needed(pose as Pose);
            search.relax(target * self.poses + pose, if charge > 0.0 { charge } else { 0.0 });
        }
        while let Some((settled, charge)) = search.settle() {
            for &(origin, energy) in &self.incoming[settled] {
                search.relax(origin, charge + energy);
            }
        }
        LeastCharge { poses: self.poses, charges: search.distances.into_iter().map(round_down).collect() }
    }
}

impl LeastCharge {
    /// The least charge that a robot needs at this place in this pose.
    pub fn at(&self, place: Place, pose: Pose) -> f64 {
        f64::from(self.charges[node(self.poses, place, pose)])
    }

    /// The charge that is enough at a place in every pose from which the target can be reached. `None` if there is no
    /// such pose.
    pub fn in_worst_pose(&self, place: Place) -> Option<f32> {
        let own = &self.charges[place * self.poses..][..self.poses];
        own.iter().copied().filter(|charge| charge.is_finite()).reduce(f32::max)
    }
}

#[test]
fn a_turn_before_a_move_counts_and_so_does_what_is_needed_on_arrival() {
    use crate::{ANY_POSE, Edge, Turn};

    let mut graph = Graph::<u8>::new(2, [Edge { to: 1, energy: 1.0, ..Edge::default() }]);
    assert!(PoseGraph::new(&graph, 2).is_none());
    let turn = |energy: f64| Some(Turn { energy, arrival: 1, ..Turn::default() });
    graph.turns.push([turn(0.0), turn(2.0), None].into());
    let least = PoseGraph::new(&graph, 2).unwrap().least_charge(1, |pose| 10.0 * f64::from(pose));
    assert_eq!([0, 1, 2, ANY_POSE].map(|pose| least.at(0, pose)), [11.0, 13.0, f64::INFINITY, 11.0]);
    assert_eq!(least.in_worst_pose(0), Some(13.0));
}

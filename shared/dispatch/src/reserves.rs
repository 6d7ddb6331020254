//! The *reserve*: the least energy that takes a robot to a charger, with the turns on its way.

use lamma_roadmap::{Dijkstra, Graph, Pose, PoseGraph};

use crate::ids::Place;

/// By place and pose. The last pose stands for an unknown one, which needs no turn.
#[derive(Clone, Debug)]
pub(crate) struct Reserves {
    poses: usize,
    energies: Vec<f64>,
}

impl Reserves {
    pub(crate) fn by_place(energies: Vec<f64>) -> Reserves {
        Reserves { poses: 1, energies }
    }

    /// Those for the ways to these chargers. Where none leads, the reserve stays as it is in `self`.
    pub(crate) fn towards(&self, chargers: &[Place], moves: &Graph<f64>) -> Reserves {
        self.arriving_with(&Vec::from_iter(chargers.iter().map(|&charger| (charger, 0.0))), moves)
    }

    /// Those for the way to one of these chargers, and from there to the nearest other. `None` if none leads to another.
    pub(crate) fn with_fallback(&self, chargers: &[Place], moves: &Graph<f64>) -> Option<Reserves> {
        let onward = match PoseGraph::new(moves, moves.edges.len()) {
            Some(graph) => onward_with_turns(chargers, &graph),
            None => chargers.iter().map(|&charger| onward_without_turns(charger, chargers, moves)).collect(),
        };
        onward.iter().find(|energy| energy.is_finite())?;
        let onward = onward.into_iter().map(|energy| if energy.is_finite() { energy } else { 0.0 });
        Some(self.arriving_with(&Vec::from_iter(chargers.iter().copied().zip(onward)), moves))
    }

    /// Those for arriving at one of these chargers with so much left.
    fn arriving_with(&self, chargers: &[(Place, f64)], moves: &Graph<f64>) -> Reserves {
        let mut found = match PoseGraph::new(moves, moves.edges.len()) {
            Some(graph) => Reserves::with_turns(chargers, moves, &graph),
            None => Reserves::without_turns(chargers, moves),
        };
        for (node, energy) in found.energies.iter_mut().enumerate().filter(|(_, energy)| energy.is_infinite())
        {
            *energy = self.at(node / found.poses, (node % found.poses) as Pose);
        }
        found
    }

    fn with_turns(chargers: &[(Place, f64)], moves: &Graph<f64>, graph: &PoseGraph) -> Reserves {
        let poses = graph.size() / moves.edges.len();
        let mut energies = vec![f64::INFINITY; graph.size()];
        for &(charger, left) in chargers {
            let least = graph.least_charge(charger, |_| left);
            for (node, energy) in energies.iter_mut().enumerate() {
                *energy = energy.min(least.at(node / poses, (node % poses) as Pose));
            }
        }
        Reserves { poses, energies }
    }

    fn without_turns(chargers: &[(Place, f64)], moves: &Graph<f64>) -> Reserves {
        let mut incoming = vec![Vec::new(); moves.edges.len()];
        for edge in moves.edges.iter().flatten() {
            incoming[edge.to].push((edge.from, edge.energy));
        }
        let mut search = Dijkstra::new(incoming.len(), []);
        for &(charger, left) in chargers {
            search.relax(charger, left);
        }
        while let Some((to, needed)) = search.settle() {
            for &(from, energy) in &incoming[to] {
                search.relax(from, needed + energy.max(0.0));
            }
        }
        Reserves::by_place(search.distances)
    }

    /// What is enough after arriving at a place. A robot that is not on the map needs nothing.
    pub(crate) fn on_arrival(&self, place: Option<Place>) -> f64 {
        place.map_or(0.0, |place| self.in_worst_pose(place))
    }

    pub fn at(&self, place: Place, pose: Pose) -> f64 {
        self.energies[place * self.poses + usize::from(pose).min(self.poses - 1)]
    }

    /// What is enough at a place, however the robot arrives there.
    pub(crate) fn in_worst_pose(&self, place: Place) -> f64 {
        self.energies[place * self.poses..][..self.poses].iter().copied().fold(0.0, f64::max)
    }
}

/// By charger: the least energy from there to another.
fn onward_with_turns(chargers: &[Place], graph: &PoseGraph) -> Vec<f64> {
    let mut onward = vec![f64::INFINITY; chargers.len()];
    for &target in chargers {
        let least = graph.least_charge(target, |_| 0.0);
        for (&from, energy) in chargers.iter().zip(&mut onward).filter(|(from, _)| **from != target) {
            *energy = energy.min(least.in_worst_pose(from).map_or(f64::INFINITY, f64::from));
        }
    }
    onward
}

fn onward_without_turns(from: Place, chargers: &[Place], moves: &Graph<f64>) -> f64 {
    let mut search = Dijkstra::new(moves.edges.len(), [from]);
    while let Some((place, used)) = search.settle() {
        if place != from && chargers.contains(&place) {
            return used;
        }
        for edge in &moves.edges[place] {
            search.relax(edge.to, used + edge.energy.max(0.0));
        }
    }
    f64::INFINITY
}

#[cfg(test)]
mod tests {
    use lamma_roadmap::{ANY_POSE, Edge, Turn};

    use super::*;

    /// One way from 0 over 1 to 2.
    fn line() -> Graph<f64> {
        Graph::new(3, [0, 1].map(|id| Edge { id, from: id, to: id + 1, energy: 1.0, ..Edge::default() }))
    }

    #[test]
    fn a_place_without_a_way_to_a_charger_keeps_its_reserve() {
        assert_eq!(Reserves::by_place(vec![7.0; 3]).towards(&[1], &line()).energies, [1.0, 0.0, 7.0]);
    }

    #[test]
    fn the_fallback_is_the_way_on_to_a_second_charger() {
        let both_ways = (0..4).flat_map(|at| [(at, at + 1), (at + 1, at)]);
        let moves =
            Graph::new(5, both_ways.map(|(from, to)| Edge { from, to, energy: 1.0, ..Edge::default() }));
        let usual = Reserves::by_place(vec![0.0; 5]);
        assert_eq!(usual.with_fallback(&[0, 3], &moves).unwrap().energies, [3.0, 4.0, 4.0, 3.0, 4.0]);
        assert!(usual.with_fallback(&[0], &moves).is_none());
    }

    #[test]
    fn every_turn_on_the_way_counts() {
        let turn = |energy, arrival| Some(Turn { energy, arrival, ..Turn::default() });
        let mut moves = line();
        moves.turns = vec![[turn(0.0, 0), turn(5.0, 0)].into(), [turn(5.0, 1), turn(0.0, 1)].into()];
        let reserves = Reserves::by_place(vec![0.0; 3]).towards(&[2], &moves);
        assert_eq!([0, 1, ANY_POSE].map(|pose| reserves.at(0, pose)), [7.0, 12.0, 7.0]);
        assert_eq!(reserves.in_worst_pose(0), 12.0);
    }
}

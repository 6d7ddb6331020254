//! Places, and the moves between them. Times are of the type `T`: the router counts ticks, the dispatcher the world's units.
//!
//! A *pose* is a robot's heading or similar state, and a *turn* changes it on the spot before a move.

use std::collections::BTreeSet;

use crate::turn::{Turn, Turns};

/// A spot that all robots share, counted from 0.
pub type Place = usize;
/// The capacity of a place that holds any number of robots.
pub const UNLIMITED: u32 = u32::MAX;

/// Places that together hold only so many robots, such as an aisle.
#[derive(Clone, Debug, PartialEq)]
pub struct Zone {
    /// Its places.
    pub places: BTreeSet<Place>,
    /// How many robots it holds.
    pub capacity: usize,
}

/// A move to another place.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Edge<T> {
    /// The caller's number for it.
    pub id: usize,
    /// Its origin.
    pub from: Place,
    /// Its target, which the robot takes at the start of the move.
    pub to: Place,
    /// How long it takes.
    pub duration: T,
    /// How long after the start the origin is free again. Only the router gains by less than `duration`.
    pub vacates: T,
    /// What one robot at a time holds for the whole move, such as a lane, a crossing or a lift.
    pub lane: Option<u32>,
    /// What it adds to a metric.
    pub cost: f64,
    /// What it uses of the battery.
    pub energy: f64,
}

/// The directed moves of one kind of robot.
#[derive(Clone, Debug, PartialEq)]
pub struct Graph<T> {
    /// The moves from each place. Searches break ties by their order.
    pub edges: Vec<Vec<Edge<T>>>,
    /// The turns before each move, indexed by [`Edge::id`]. Empty if no move needs a pose.
    pub turns: Vec<Turns<T>>,
}

impl<T: Copy> Graph<T> {
    /// The graph of these moves among so many places.
    pub fn new(places: usize, moves: impl IntoIterator<Item = Edge<T>>) -> Self {
        let mut edges = vec![Vec::new(); places];
        for edge in moves {
            edges[edge.from].push(edge);
        }
        Graph { edges, turns: Vec::new() }
    }

    /// The turns before one of its moves.
    pub fn turns_before(&self, edge: &Edge<T>) -> &[Option<Turn<T>>] {
        self.turns.get(edge.id).map_or(&[], |turns| turns)
    }
}

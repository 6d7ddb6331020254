//! The data behind a roadmap's distances: its moves in a compact form for searches backwards from a target, and the cached
//! results. A *leg* is the way between two stops of a job, and *closures* are the places and moves that are barred for now.

use std::collections::BTreeMap;
use std::sync::Arc;

use lamma_roadmap::Place;

/// For each place, a time or energy to one target; infinite if there is no way.
pub(crate) type Table = Arc<[f64]>;

/// What a search from a target needs of a move. Whole moves would not stay in the processor's cache.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entrance {
    pub from: u32,
    pub id: u32,
    pub duration: f64,
    pub energy: f64,
}

/// The moves of a graph by their targets.
#[derive(Debug)]
pub(crate) struct Incoming {
    pub moves: Vec<Vec<Entrance>>,
    /// All take equally long, so that a breadth-first search finds the distances.
    pub is_uniform: bool,
}

impl Incoming {
    /// Groups moves, each given with its target, by that target.
    pub fn new(places: usize, all: impl Iterator<Item = (Place, Entrance)>) -> Incoming {
        let mut moves = vec![Vec::new(); places];
        all.for_each(|(to, entrance)| moves[to].push(entrance));
        let durations = Vec::from_iter(moves.iter().flatten().map(|it| it.duration));
        Incoming { moves, is_uniform: durations.windows(2).all(|pair| pair[0] == pair[1]) }
    }
}

/// The quickest ways to one target.
#[derive(Debug)]
pub(crate) struct Ways {
    pub times: Table,
    /// Empty without a battery.
    pub energies: Vec<f64>,
    /// The value of `Distances::uses` when it was last read. The tables that were read longest ago are dropped first.
    pub used_at: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Distances {
    /// By graph, target, and whether closures count.
    pub ways: BTreeMap<(usize, Place, bool), Ways>,
    pub uses: u64,
    /// By graph, target and origin: the legs of jobs, which outlast their tables.
    pub legs: BTreeMap<(usize, Place, Place), f64>,
    /// By graph and place: whether it is in one part of the map in which every place can be reached from every other.
    pub connected: BTreeMap<usize, Vec<bool>>,
}

//! Distances to the places that are stops or ends, by Dijkstra's algorithm on the reversed graph.
//!
//! The router's searches use them as heuristics. A *stop* is work that a robot does at a place, and its *end* is its
//! final place. A *link* is an edge of the graph.

use std::collections::BTreeMap;
use std::rc::Rc;

use lamma_roadmap::{distances, round_down};

use crate::action::Link;
use crate::work::Work;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Metric {
    Time,
    Cost,
    Energy,
}

/// The distance from each place to one target: infinite without a path. Rounded down, so it is a lower bound.
#[derive(Clone)]
pub(crate) struct Table(Rc<[f32]>);

impl Table {
    pub fn from(&self, place: usize) -> f64 {
        f64::from(self.0[place])
    }
}

/// Computes each table once.
pub(crate) struct Distances<'a> {
    graphs: &'a [Vec<Vec<Link>>],
    reversed: BTreeMap<(usize, Metric), Reversed>,
    tables: BTreeMap<(usize, Metric, usize), Table>,
    pub zero: Table,
}

impl<'a> Distances<'a> {
    pub fn new(graphs: &'a [Vec<Vec<Link>>], places: usize) -> Self {
        let zero = Table(vec![0.0; places].into());
        Distances { graphs, reversed: BTreeMap::new(), tables: BTreeMap::new(), zero }
    }

    pub fn to(&mut self, graph: usize, metric: Metric, target: usize, work: &Work) -> Table {
        let reversed = self
            .reversed
            .entry((graph, metric))
            .or_insert_with(|| Reversed::new(&self.graphs[graph], metric));
        let table = self.tables.entry((graph, metric, target)).or_insert_with(|| {
            work.spend(reversed.origins.len());
            Table(reversed.distances_to(target).into_iter().map(round_down).collect())
        });
        table.clone()
    }
}

struct Reversed {
    /// By target: each link's origin and length.
    origins: Vec<Vec<(usize, f64)>>,
}

impl Reversed {
    fn new(graph: &[Vec<Link>], metric: Metric) -> Self {
        let mut origins = vec![Vec::new(); graph.len()];
        for link in graph.iter().flatten() {
            let length = match metric {
                Metric::Time => link.duration as f64,
                Metric::Cost => link.cost,
                Metric::Energy => link.energy,
            };
            origins[link.to].push((link.from, length));
        }
        Reversed { origins }
    }

    fn distances_to(&self, target: usize) -> Vec<f64> {
        distances(self.origins.len(), [target], |place| self.origins[place].iter().copied())
    }
}

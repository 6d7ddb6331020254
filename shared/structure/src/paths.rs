//! Best ways on a map, by Dijkstra's algorithm from each target that is asked for.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use crate::clock::Time;
use crate::ids::Place;
use crate::map::{Edge, Graph, Map};
use crate::objective::Objective;

/// What a tick counts for where the objective does not care about time.
const TIE_BREAK: f64 = 1e-9;
/// What passing a preferred place saves at most, in ticks. It only decides between ways that are equally good.
const PREFERENCE: f64 = 1e-3;
const NO_EDGE: u32 = u32::MAX;

/// The sums along a way. It is small, since there is one for each place and target.
#[derive(Clone, Copy, Debug)]
pub struct PathTotals {
    /// In ticks, with the expected preparations.
    pub time: u32,
    /// What it adds to the objective.
    pub cost: f32,
    /// What it uses of the battery.
    pub energy: f32,
    first: u32,
}

/// What a search needs of an edge. Edges themselves are too large to stay in the cache on a dense map.
struct Arc {
    from: u32,
    edge: u32,
    time: Time,
    cost: f64,
}

/// The ways to the targets that have been asked for.
pub struct Paths<'a> {
    map: &'a Map,
    per_tick: f64,
    /// By place, how much it is preferred; empty if none is.
    preferences: Vec<f64>,
    /// By graph and place: the edges that end there.
    incoming: BTreeMap<usize, Vec<Vec<Arc>>>,
    /// By graph and target: the way from each place.
    trees: BTreeMap<(usize, Place), Vec<PathTotals>>,
}

impl<'a> Paths<'a> {
    /// Ways that are best by this objective.
    pub fn new(map: &'a Map, objective: &Objective) -> Self {
        Paths {
            map,
            per_tick: objective.per_tick(map.clock).max(TIE_BREAK),
            preferences: Vec::new(),
            incoming: BTreeMap::new(),
            trees: BTreeMap::new(),
        }
    }

    /// Of equally good ways, those are taken whose places have most of these values, which count up to 1 each.
    #[must_use]
    pub fn preferring(mut self, values: &BTreeMap<Place, f64>) -> Self {
        for (place, value) in values {
            self.preferences.resize(self.map.places.len(), 0.0);
            self.preferences[*place] = value.min(1.0);
        }
        self
    }

    /// For each place: the way to the target, if there is one.
    pub fn to(&mut self, graph: usize, target: Place) -> impl Fn(Place) -> Option<PathTotals> + '_ {
        let tree = self.tree(graph, target);
        move |from| Some(tree[from]).filter(|way| way.time < u32::MAX)
    }

    /// The edges of a way, with their numbers; none if there is no way.
    pub fn edges(
        &mut self,
        graph: usize,
        from: Place,
        target: Place,
    ) -> impl Iterator<Item = (usize, &'a Edge)> {
        let edges = &self.map.graphs[graph].edges;
        let tree = self.tree(graph, target);
        let leaving =
            move |place: Place| Some((tree[place].first as usize, edges.get(tree[place].first as usize)?));
        std::iter::successors(leaving(from), move |(_, edge)| leaving(edge.to))
    }

    fn tree(&mut self, graph: usize, target: Place) -> &[PathTotals] {
        let map = self.map;
        let per_tick = self.per_tick;
        self.trees.entry((graph, target)).or_insert_with(|| {
            let incoming = self.incoming.entry(graph).or_insert_with(|| arcs(&map.graphs[graph]));
            let edges = &map.graphs[graph].edges;
            let mut ways =
                vec![PathTotals { time: u32::MAX, cost: 0.0, energy: 0.0, first: NO_EDGE }; map.places.len()];
            let mut weights = vec![f64::INFINITY; ways.len()];
            let mut passed = vec![0.0; self.preferences.len()];
            ways[target].time = 0;
            weights[target] = 0.0;
            // The bits of floats that are not negative are ordered as their values.
            let mut open = BinaryHeap::from([Reverse((0, target))]);
            while let Some(Reverse((bits, place))) = open.pop() {
                if bits > weights[place].to_bits() {
                    continue;
                }
                let rest = ways[place];
                let preferred = passed.get(place.0).map_or(0.0, |later| later + self.preferences[place]);
                for arc in &incoming[place] {
                    let from = Place(arc.from as usize);
                    let time = arc.time + Time::from(rest.time);
                    let cost = arc.cost + f64::from(rest.cost);
                    let weight = cost + per_tick * (time as f64 - PREFERENCE * preferred);
                    // A move that takes no time must not make a way better.
                    let weight = weight.max(weights[place]);
                    if weight < weights[from] && time < Time::from(u32::MAX) {
                        let energy = edges[arc.edge as usize].energy as f32 + rest.energy;
                        ways[from] =
                            PathTotals { time: time as u32, cost: cost as f32, energy, first: arc.edge };
                        weights[from] = weight;
                        if let Some(passed) = passed.get_mut(from.0) {
                            *passed = preferred;
                        }
                        open.push(Reverse((weight.to_bits(), from)));
                    }
                }
            }
            ways
        })
    }
}

fn arcs(graph: &Graph) -> Vec<Vec<Arc>> {
    let arc = |&number: &usize| {
        let edge = &graph.edges[number];
        Arc {
            from: edge.from.0 as u32,
            edge: number as u32,
            time: edge.time + edge.preparation,
            cost: edge.cost,
        }
    };
    graph.incoming.iter().map(|numbers| numbers.iter().map(arc).collect()).collect()
}

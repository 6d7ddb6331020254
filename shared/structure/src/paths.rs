//! Best ways on a map, by Dijkstra's algorithm from each target that is asked for.

use std::collections::{BTreeMap, BTreeSet};

use lamma_roadmap::Dijkstra;

use crate::clock::Time;
use crate::ids::Place;
use crate::map::{Edge, Graph, Map};
use crate::objective::Objective;

/// What a tick counts for where the objective does not care about time.
const TIE_BREAK: f64 = 1e-9;
/// What passing a preferred place saves at most, in ticks. It only decides between ways that are equally good.
const PREFERENCE: f64 = 1e-3;
/// The chance that a doubtful edge is open. Any value from 0.25 to 0.7 gives about the same makespans.
const OPEN: f64 = 0.5;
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
    energy: f32,
}

/// How many of the best ways from a place can be expected to be open.
#[derive(Clone, Copy, Default)]
struct OpenWays {
    all: f64,
    /// Those that begin with the chosen edge.
    chosen: f64,
}

impl OpenWays {
    /// Counts the ways that begin with one more edge, and says whether that edge is now the chosen one.
    fn add(&mut self, ways: f64) -> bool {
        let is_chosen = ways > self.chosen;
        self.all += ways;
        self.chosen = self.chosen.max(ways);
        is_chosen
    }
}

/// What makes one way better than another.
struct Criteria {
    per_tick: f64,
    /// By place, how much it is preferred; empty if none is.
    preferences: Vec<f64>,
    /// The graphs and numbers of the edges that may turn out to be closed.
    doubtful: BTreeSet<(usize, usize)>,
}

/// The ways to the targets that have been asked for.
pub struct Paths<'a> {
    map: &'a Map,
    criteria: Criteria,
    /// By graph and place: the edges that end there.
    incoming: BTreeMap<usize, Vec<Vec<Arc>>>,
    /// By graph and target: the way from each place.
    trees: BTreeMap<(usize, Place), Vec<PathTotals>>,
}

impl<'a> Paths<'a> {
    /// Ways that are best by this objective.
    pub fn new(map: &'a Map, objective: &Objective) -> Self {
        let criteria = Criteria {
            per_tick: objective.per_tick(map.clock).max(TIE_BREAK),
            preferences: Vec::new(),
            doubtful: BTreeSet::new(),
        };
        Paths { map, criteria, incoming: BTreeMap::new(), trees: BTreeMap::new() }
    }

    /// Of equally good ways, those are taken whose places have most of these values, which count up to 1 each.
    #[must_use]
    pub fn preferring(mut self, values: &BTreeMap<Place, f64>) -> Self {
        for (place, value) in values {
            self.criteria.preferences.resize(self.map.places.len(), 0.0);
            self.criteria.preferences[*place] = value.min(1.0);
        }
        self
    }

    /// Of equally good ways, those are taken that leave most others open if some of these edges are closed. An edge is
    /// given by its graph and its number.
    #[must_use]
    pub fn doubting(mut self, doubtful: BTreeSet<(usize, usize)>) -> Self {
        self.criteria.doubtful = doubtful;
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
        self.trees.entry((graph, target)).or_insert_with(|| {
            let incoming = self.incoming.entry(graph).or_insert_with(|| arcs(&self.map.graphs[graph]));
            Search::new(self.map, &self.criteria, graph, target).run(incoming)
        })
    }
}

/// Dijkstra's algorithm, backwards from one target. Each list has an entry for each place.
struct Search<'a> {
    criteria: &'a Criteria,
    graph: usize,
    ways: Vec<PathTotals>,
    weights: Dijkstra,
    /// The sum of the preferences after the place; empty if there are none.
    passed: Vec<f64>,
    /// Empty if no edge is doubtful.
    open_ways: Vec<OpenWays>,
}

impl<'a> Search<'a> {
    fn new(map: &'a Map, criteria: &'a Criteria, graph: usize, target: Place) -> Self {
        let no_way = PathTotals { time: u32::MAX, cost: 0.0, energy: 0.0, first: NO_EDGE };
        let mut ways = vec![no_way; map.places.len()];
        ways[target].time = 0;
        let mut open_ways = Vec::new();
        if !criteria.doubtful.is_empty() {
            open_ways.resize(ways.len(), OpenWays::default());
            open_ways[target].all = 1.0;
        }
        Search {
            criteria,
            graph,
            weights: Dijkstra::new(ways.len(), [target.0]),
            ways,
            passed: vec![0.0; criteria.preferences.len()],
            open_ways,
        }
    }

    fn run(mut self, incoming: &[Vec<Arc>]) -> Vec<PathTotals> {
        while let Some((place, weight)) = self.weights.settle() {
            self.relax(Place(place), weight, &incoming[place]);
        }
        self.ways
    }

    /// Offers the way from a place to the origins of the edges that end there.
    fn relax(&mut self, place: Place, rest_weight: f64, arcs: &[Arc]) {
        let rest = self.ways[place];
        let per_tick = self.criteria.per_tick;
        let preferred =
            self.passed.get(place.0).map_or(0.0, |later| later + self.criteria.preferences[place]);
        for arc in arcs {
            let from = Place(arc.from as usize);
            let time = arc.time + Time::from(rest.time);
            let cost = arc.cost + f64::from(rest.cost);
            let weight = cost + per_tick * (time as f64 - PREFERENCE * preferred);
            // A move that takes no time must not make a way better.
            let weight = weight.max(rest_weight);
            if weight > self.weights.distances[from] || time >= Time::from(u32::MAX) {
                continue;
            }
            let is_shorter = self.weights.relax(from.0, weight);
            let mut is_safer = false;
            // A tie by a move that takes no time may lead in a circle.
            if !self.open_ways.is_empty() && (is_shorter || weight > rest_weight) {
                is_safer = self.count_open_ways(arc, place, is_shorter);
            }
            if is_shorter || is_safer {
                let energy = arc.energy + rest.energy;
                self.ways[from] =
                    PathTotals { time: time as u32, cost: cost as f32, energy, first: arc.edge };
                if let Some(passed) = self.passed.get_mut(from.0) {
                    *passed = preferred;
                }
            }
        }
    }

    /// Counts the open ways that begin with an edge to a place, and says whether that edge is now the chosen one.
    fn count_open_ways(&mut self, arc: &Arc, place: Place, is_shorter: bool) -> bool {
        let from = Place(arc.from as usize);
        if is_shorter {
            self.open_ways[from] = OpenWays::default();
        }
        let is_doubtful = self.criteria.doubtful.contains(&(self.graph, arc.edge as usize));
        let onward = self.open_ways[place].all * if is_doubtful { OPEN } else { 1.0 };
        self.open_ways[from].add(onward)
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
            energy: edge.energy as f32,
        }
    };
    graph.incoming.iter().map(|numbers| numbers.iter().map(arc).collect()).collect()
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::GroundAtom;
    use lamma_planner::GroundAct;

    use super::*;

    /// Three ways of three moves lead from place 0 to place 5: one by place 1, and two by place 2.
    const LANES: [(usize, usize); 7] = [(0, 1), (0, 2), (1, 3), (2, 3), (2, 4), (3, 5), (4, 5)];

    fn way(doubtful: impl IntoIterator<Item = usize>) -> Vec<usize> {
        let mut graph = Graph { incoming: vec![Vec::new(); 6], ..Graph::default() };
        for (from, to) in LANES {
            graph.incoming[to].push(graph.edges.len());
            graph.edges.push(Edge {
                from: Place(from),
                to: Place(to),
                act: GroundAct { action: "drive".into(), args: Vec::new() },
                leaving: None,
                time: 1,
                preparation: 0,
                vacates_at_start: true,
                cost: 0.0,
                energy: 0.0,
                lane: None,
                ride: None,
                restrictions: Vec::new(),
                rule: 0,
                turns: [].into(),
            });
        }
        let map =
            Map { places: vec![GroundAtom::new("at", ["p"]); 6], graphs: vec![graph], ..Map::default() };
        let doubtful = doubtful.into_iter().map(|edge| (0, edge)).collect();
        let mut paths = Paths::new(&map, &Objective::default()).doubting(doubtful);
        paths.edges(0, Place(0), Place(5)).map(|(_, edge)| edge.to.0).collect()
    }

    #[test]
    fn of_equally_short_ways_the_one_with_most_open_alternatives_is_taken() {
        assert_eq!(way([]), [1, 3, 5]);
        assert_eq!(way(0..7), [2, 3, 5]);
        assert_eq!(way([5]), [2, 4, 5]);
        assert_eq!(way([1, 3, 4, 6]), [1, 3, 5]);
    }
}

//! Best ways on a map: their time, cost and energy, and their edges.
//!
//! Where all moves are alike, as on a grid, the totals of a way follow from its number of moves, which the roadmap's
//! [`Distances`] give. Otherwise, and for the edges of a way, a target gets a *tree*: a search backwards over the whole graph,
//! which also breaks ties as the caller prefers, and is kept as long as the [`Paths`] are. On a large map, a tree is made only
//! for such preferences, or for a target that is asked for often.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_roadmap::{Dijkstra, Distances, Segment};

use crate::clock::Time;
use crate::ids::Place;
use crate::map::{Edge, Graph, Map};
use crate::objective::Objective;

/// What a tick counts for where the objective does not care about time, so that the quicker of two equally cheap ways wins.
const TIE_BREAK: f64 = 1e-9;
/// What passing a preferred place saves at most, in ticks. It only decides between ways that are equally good.
const PREFERENCE: f64 = 1e-3;
/// The chance that a doubtful edge is open. Any value from 0.25 to 0.7 gives about the same makespans.
const OPEN: f64 = 0.5;
const NO_EDGE: u32 = u32::MAX;
/// On a large map, a target gets its tree after so many single searches.
const MOST_SEARCHES: usize = 32;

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

const NO_MOVE: PathTotals = PathTotals { time: 0, cost: 0.0, energy: 0.0, first: NO_EDGE };

impl PathTotals {
    fn finite(self) -> Option<PathTotals> {
        Some(self).filter(|way| way.time < u32::MAX)
    }

    /// The totals with one more edge before them, summed like `Search::relax`, so that both round alike.
    fn after(&self, edge: &Edge) -> Option<PathTotals> {
        let time = u32::try_from(edge.time + edge.preparation + Time::from(self.time)).ok()?;
        let (cost, energy) = ((edge.cost + f64::from(self.cost)) as f32, edge.energy as f32 + self.energy);
        PathTotals { time, cost, energy, first: NO_EDGE }.finite()
    }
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
    trees: Trees,
    /// By graph.
    networks: BTreeMap<usize, Network>,
}

impl<'a> Paths<'a> {
    /// Ways that are best by this objective.
    pub fn new(map: &'a Map, objective: &Objective) -> Self {
        let criteria = Criteria {
            per_tick: objective.per_tick(map.clock).max(TIE_BREAK),
            preferences: Vec::new(),
            doubtful: BTreeSet::new(),
        };
        Paths { map, criteria, trees: Trees::default(), networks: BTreeMap::new() }
    }

    /// Of equally good ways, takes the one whose places have the greatest sum of `values`, each at most 1.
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
        let Paths { map, criteria, trees, networks } = self;
        let network = networks.entry(graph).or_insert_with(|| Network::of(map, criteria, graph));
        let edges = &map.graphs[graph].edges;
        let source = if network.is_uniform() || network.is_worth_searching(target) {
            Source::Searches(RefCell::new((network, trees)))
        } else {
            Source::Tree(trees.tree(map, criteria, graph, target))
        };
        let (map, criteria) = (&**map, &*criteria);
        move |from: Place| {
            let (network, trees) = match &source {
                Source::Tree(tree) => return tree[from.0].finite(),
                Source::Searches(both) => &mut *both.borrow_mut(),
            };
            if network.is_uniform() {
                return network.counted_way(from, target);
            }
            match network.search(from, target) {
                Some(path) => path.iter().rev().try_fold(NO_MOVE, |rest, it| rest.after(&edges[it.id])),
                None => trees.tree(map, criteria, graph, target)[from.0].finite(),
            }
        }
    }

    /// As [`Paths::to`], for a caller that will ask for many places: the whole map is searched at once.
    pub fn all_to(&mut self, graph: usize, target: Place) -> impl Fn(Place) -> Option<PathTotals> + '_ {
        let Paths { map, criteria, trees, networks } = self;
        let network = networks.entry(graph).or_insert_with(|| Network::of(map, criteria, graph));
        let moves = network.is_uniform().then(|| network.distances.table(target.0));
        let ways: &[PathTotals] =
            if moves.is_some() { &network.totals } else { trees.tree(map, criteria, graph, target) };
        move |from: Place| match &moves {
            // An infinite length becomes the greatest number.
            Some(moves) => ways.get(moves[from.0] as usize).copied(),
            None => ways[from.0].finite(),
        }
    }

    /// The edges of a way, with their numbers; none if there is no way.
    pub fn edges(
        &mut self,
        graph: usize,
        from: Place,
        target: Place,
    ) -> impl Iterator<Item = (usize, &'a Edge)> {
        let Paths { map, criteria, trees, networks } = self;
        let edges = &map.graphs[graph].edges;
        let network = networks.entry(graph).or_insert_with(|| Network::of(map, criteria, graph));
        let numbers = match network.search(from, target) {
            Some(path) => Vec::from_iter(path.iter().map(|it| it.id)),
            None => {
                let tree = trees.tree(map, criteria, graph, target);
                let leaving = |place: Place| Some(tree[place].first as usize).filter(|it| *it < edges.len());
                std::iter::successors(leaving(from), |&number| leaving(edges[number].to)).collect()
            }
        };
        numbers.into_iter().map(move |number| (number, &edges[number]))
    }
}

/// Where the ways to one target come from.
enum Source<'p> {
    /// By place.
    Tree(&'p [PathTotals]),
    Searches(RefCell<(&'p mut Network, &'p mut Trees)>),
}

/// One graph, for the ways that need no tree.
struct Network {
    /// If the best way is the one with the fewest moves, each move has length 1. Otherwise it has its weight.
    distances: Distances,
    /// In the first case, by number of moves: the totals of a way.
    totals: Vec<PathTotals>,
    /// By target: how many searches it has had. `None` if every target needs its tree.
    searches: Option<BTreeMap<Place, usize>>,
}

impl Network {
    fn of(map: &Map, criteria: &Criteria, graph: usize) -> Network {
        let (edges, places) = (&map.graphs[graph].edges, map.places.len());
        let measure = |edge: &Edge| (edge.time + edge.preparation, edge.cost, edge.energy as f32);
        let usual = edges.first().filter(|first| {
            let (time, cost, _) = measure(first);
            // If moves were free or preferred places added up, a way with more moves could be as good.
            let is_longer_worse =
                time > 0 && cost >= 0.0 && cost.is_finite() && criteria.preferences.is_empty();
            is_longer_worse && edges.iter().all(|edge| measure(edge) == measure(first))
        });
        let totals =
            usual.into_iter().flat_map(|edge| std::iter::successors(Some(NO_MOVE), |rest| rest.after(edge)));
        let weight = |edge: &Edge| edge.cost + criteria.per_tick * measure(edge).0 as f64;
        let may_search =
            Distances::is_large(places) && criteria.preferences.is_empty() && criteria.doubtful.is_empty();
        let segment = |(id, edge): (usize, &Edge)| {
            let length = if usual.is_some() { 1.0 } else { weight(edge) };
            Segment { id, from: edge.from.0, to: edge.to.0, length, energy: 0.0 }
        };
        let segments = edges.iter().enumerate().filter(|_| usual.is_some() || may_search).map(segment);
        Network {
            distances: Distances::new(places, segments).one_of(map.graphs.len()),
            totals: totals.take(places).collect(),
            searches: may_search.then(BTreeMap::new),
        }
    }

    fn is_uniform(&self) -> bool {
        !self.totals.is_empty()
    }

    fn counted_way(&mut self, from: Place, target: Place) -> Option<PathTotals> {
        // An infinite length becomes the greatest number.
        self.totals.get(self.distances.way(from.0, target.0).length as usize).copied()
    }

    fn is_worth_searching(&self, target: Place) -> bool {
        self.searches.as_ref().is_some_and(|all| all.get(&target).is_none_or(|count| *count < MOST_SEARCHES))
    }

    /// The moves of a best way. `None` if the tree has to tell, also whether there is one.
    fn search(&mut self, from: Place, target: Place) -> Option<Vec<Segment>> {
        self.is_worth_searching(target).then_some(())?;
        *self.searches.as_mut()?.entry(target).or_default() += 1;
        let path = self.distances.path(from.0, target.0);
        (path.last().map_or(from.0, |it| it.to) == target.0).then_some(path)
    }
}

/// The results of Dijkstra's algorithm so far.
#[derive(Default)]
struct Trees {
    /// By graph and place: the edges that end there.
    incoming: BTreeMap<usize, Vec<Vec<Arc>>>,
    /// By graph and target: the way from each place.
    known: BTreeMap<(usize, Place), Vec<PathTotals>>,
}

impl Trees {
    fn tree(&mut self, map: &Map, criteria: &Criteria, graph: usize, target: Place) -> &[PathTotals] {
        self.known.entry((graph, target)).or_insert_with(|| {
            let incoming = self.incoming.entry(graph).or_insert_with(|| arcs(&map.graphs[graph]));
            Search::new(map, criteria, graph, target).run(incoming)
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
    use lamma_roadmap::Random;

    use super::*;

    /// Three ways of three moves lead from place 0 to place 5: one by place 1, and two by place 2.
    const LANES: [(usize, usize); 7] = [(0, 1), (0, 2), (1, 3), (2, 3), (2, 4), (3, 5), (4, 5)];

    fn map_of(places: usize, lanes: &[(usize, usize)]) -> Map {
        let mut graph = Graph { incoming: vec![Vec::new(); places], ..Graph::default() };
        for &(from, to) in lanes {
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
        Map {
            places: vec![GroundAtom::new("at", ["p"]); places],
            graphs: vec![graph.into()],
            ..Map::default()
        }
    }

    fn way(doubtful: impl IntoIterator<Item = usize>) -> Vec<usize> {
        let map = map_of(6, &LANES);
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

    #[test]
    fn counting_moves_gives_the_totals_of_dijkstras_algorithm() {
        const PLACES: usize = 30;
        let sums = |way: PathTotals| (way.time, way.cost.to_bits(), way.energy.to_bits());
        for seed in 0..20 {
            let mut random = Random::new(seed);
            let lanes = Vec::from_iter((0..50).map(|_| (random.below(PLACES), random.below(PLACES))));
            let mut map = map_of(PLACES, &lanes);
            for edge in &mut std::sync::Arc::make_mut(&mut map.graphs[0]).edges {
                edge.preparation = 2;
                edge.cost = 0.1;
                edge.energy = 0.7;
            }
            let mut paths = Paths::new(&map, &Objective::default()).doubting([(0, 0), (0, 1)].into());
            let mut trees = Trees::default();
            for target in (0..PLACES).map(Place) {
                let tree = trees.tree(&map, &paths.criteria, 0, target);
                let way_from = paths.to(0, target);
                for from in (0..PLACES).map(Place) {
                    assert_eq!(way_from(from).map(sums), tree[from].finite().map(sums), "seed {seed}");
                }
            }
            assert!(paths.trees.known.is_empty());
        }
    }

    #[test]
    fn on_a_large_map_a_target_gets_no_tree_until_it_is_asked_for_often() {
        let (side, mut random) = (80, Random::new(0));
        let pairs = (0..side * side).flat_map(|place| [(place, place + 1), (place, place + side)]);
        let lanes = pairs.filter(|(_, other)| *other < side * side).flat_map(|(a, b)| [(a, b), (b, a)]);
        let mut map = map_of(side * side, &Vec::from_iter(lanes));
        std::sync::Arc::make_mut(&mut map.graphs[0])
            .edges
            .iter_mut()
            .for_each(|edge| edge.preparation = random.below(3) as Time);
        let (mut paths, mut trees) = (Paths::new(&map, &Objective::default()), Trees::default());
        for _ in 0..40 {
            let [from, target] = [(); 2].map(|()| Place(random.below(side * side)));
            let time = trees.tree(&map, &paths.criteria, 0, target)[from].time;
            assert_eq!(paths.to(0, target)(from).map(|way| way.time), Some(time));
            let edges = paths.edges(0, from, target).map(|(_, edge)| edge.time + edge.preparation);
            assert_eq!(edges.sum::<Time>(), Time::from(time));
        }
        assert!(paths.trees.known.is_empty());
        assert!(
            (0..50).map(Place).filter_map(paths.to(0, Place(0))).count() == 50
                && paths.trees.known.len() == 1
        );
    }

    #[test]
    fn a_slow_edge_makes_a_way_with_more_moves_the_best() {
        let mut map = map_of(3, &[(0, 1), (1, 2), (0, 2)]);
        std::sync::Arc::make_mut(&mut map.graphs[0]).edges[2].preparation = 5;
        let mut paths = Paths::new(&map, &Objective::default());
        let time = paths.to(0, Place(2))(Place(0)).map(|way| way.time);
        assert_eq!(time, Some(2));
    }
}

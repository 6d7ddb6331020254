//! Dijkstra's algorithm. The caller walks the edges, so it can carry along whatever else it sums.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A search from some roots.
#[derive(Debug, Default)]
pub struct Dijkstra {
    /// By node: the least distance so far; infinite where no way is known.
    pub distances: Vec<f64>,
    /// The queue of nodes, keyed by the bits of their distances. The bits of non-negative floats are ordered as their
    /// values.
    open: BinaryHeap<Reverse<(u64, usize)>>,
    /// A bucket beside the heap: the bits of the current distance and its nodes, with the least number last. On a map
    /// whose edges are all equally long, the buckets make the heap unnecessary.
    level: (u64, Vec<usize>),
    /// A bucket for one greater distance, still unsorted.
    next_level: (u64, Vec<usize>),
}

impl Dijkstra {
    /// A search among `count` nodes, with the roots at distance 0.
    pub fn new(count: usize, roots: impl IntoIterator<Item = usize>) -> Self {
        let (open, level, next_level) = Default::default();
        let mut search = Dijkstra { distances: vec![f64::INFINITY; count], open, level, next_level };
        for root in roots {
            search.relax(root, 0.0);
        }
        search
    }

    /// The next node with its final distance. Of equally near nodes, the one with the least number comes first.
    #[inline]
    pub fn settle(&mut self) -> Option<(usize, f64)> {
        loop {
            let (bits, node) = self.pop()?;
            // An entry stays in the heap when a shorter way is found, which is cheaper than removing it.
            if bits == self.distances[node].to_bits() {
                return Some((node, self.distances[node]));
            }
        }
    }

    /// Offers a way to a node, and says whether it is the shortest so far.
    #[inline]
    pub fn relax(&mut self, node: usize, distance: f64) -> bool {
        let is_shorter = distance < self.distances[node];
        if is_shorter {
            debug_assert!(distance.is_sign_positive(), "the heap cannot order {distance}");
            self.distances[node] = distance;
            self.push(distance.to_bits(), node);
        }
        is_shorter
    }

    #[inline]
    fn push(&mut self, bits: u64, node: usize) {
        let (next_bits, next) = &mut self.next_level;
        if bits > self.level.0 && (next.is_empty() || bits == *next_bits) {
            *next_bits = bits;
            next.push(node);
        } else {
            self.open.push(Reverse((bits, node)));
        }
    }

    #[inline]
    fn pop(&mut self) -> Option<(u64, usize)> {
        let in_heap = self.open.peek().map(|entry| entry.0);
        let is_next =
            !self.next_level.1.is_empty() && in_heap.is_none_or(|(bits, _)| self.next_level.0 <= bits);
        if self.level.1.is_empty() && is_next {
            std::mem::swap(&mut self.level, &mut self.next_level);
            self.level.1.sort_unstable_by_key(|&node| Reverse(node));
        }
        let (bits, level) = &mut self.level;
        match level.pop_if(|node| in_heap.is_none_or(|other| (*bits, *node) < other)) {
            Some(node) => Some((*bits, node)),
            None => self.open.pop().map(|entry| entry.0),
        }
    }
}

/// Searches that end long before they have reached all nodes. They share their memory, so that none takes time for the rest.
#[derive(Debug, Default)]
pub struct LocalSearch {
    search: Dijkstra,
    reached: Vec<usize>,
}

impl LocalSearch {
    /// Begins a new search among `count` nodes, with the roots at distance 0.
    pub fn begin(&mut self, count: usize, roots: impl IntoIterator<Item = usize>) {
        let mut distances = std::mem::take(&mut self.search.distances);
        self.reached.drain(..).for_each(|node| distances[node] = f64::INFINITY);
        distances.resize(count, f64::INFINITY);
        self.search = Dijkstra { distances, ..Dijkstra::default() };
        roots.into_iter().for_each(|root| self.relax(root, 0.0));
    }

    /// See [`Dijkstra::settle`].
    pub fn settle(&mut self) -> Option<(usize, f64)> {
        self.search.settle()
    }

    /// Offers a way to a node.
    pub fn relax(&mut self, node: usize, distance: f64) {
        if self.search.relax(node, distance) {
            self.reached.push(node);
        }
    }
}

/// For each of `count` nodes, the distance from the nearest root. `edges` gives a node's neighbours, each with the length
/// of its edge. A negative length counts as 0.
pub fn distances<E: Iterator<Item = (usize, f64)>>(
    count: usize,
    roots: impl IntoIterator<Item = usize>,
    edges: impl Fn(usize) -> E,
) -> Vec<f64> {
    let mut search = Dijkstra::new(count, roots);
    while let Some((node, distance)) = search.settle() {
        for (next, length) in edges(node) {
            search.relax(next, distance + length.max(0.0));
        }
    }
    search.distances
}

/// A distance in half the memory, which is still a lower bound.
pub fn round_down(exact: f64) -> f32 {
    let rounded = exact as f32;
    if f64::from(rounded) > exact { rounded.next_down() } else { rounded }
}

#[test]
fn the_nearest_root_counts_and_a_detour_may_be_shorter() {
    let edges = [vec![(1, 5.0), (2, 1.0)], vec![(3, 4.0)], vec![(1, -1.0)], vec![], vec![(3, 2.0)], vec![]];
    assert_eq!(
        distances(6, [0, 4], |node| edges[node].iter().copied()),
        [0.0, 1.0, 1.0, 2.0, 0.0, f64::INFINITY]
    );
}

#[test]
fn a_local_search_knows_nothing_of_the_one_before() {
    let mut search = LocalSearch::default();
    search.begin(3, [0]);
    search.relax(1, 1.0);
    search.begin(3, [2]);
    search.relax(1, 5.0);
    assert_eq!(Vec::from_iter(std::iter::from_fn(|| search.settle())), [(2, 0.0), (1, 5.0)]);
}

#[test]
fn nodes_are_settled_by_distance_and_then_by_number() {
    for seed in 0..50 {
        let mut random = crate::Random::new(seed);
        let longest = 1 + random.below(3);
        let mut search = Dijkstra::new(60, [0]);
        let mut settled = Vec::new();
        while let Some((node, distance)) = search.settle() {
            settled.push((distance as usize, node));
            for _ in 0..4 {
                search.relax(random.below(60), distance + (1 + random.below(longest)) as f64);
            }
        }
        let reached = search.distances.iter().filter(|distance| distance.is_finite()).count();
        assert!(settled.is_sorted() && settled.len() == reached, "seed {seed}: {settled:?}");
    }
}

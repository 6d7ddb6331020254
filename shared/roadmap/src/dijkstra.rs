//! Dijkstra's algorithm. The caller walks the edges, so it can carry along whatever else it sums.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A search from some roots.
pub struct Dijkstra {
    /// By node: the least distance so far; infinite where no way is known.
    pub distances: Vec<f64>,
    /// By the bits of the distance: those of floats that are not negative are ordered as their values.
    open: BinaryHeap<Reverse<(u64, usize)>>,
}

impl Dijkstra {
    /// Among `count` nodes.
    pub fn new(count: usize, roots: impl IntoIterator<Item = usize>) -> Self {
        let mut search = Dijkstra { distances: vec![f64::INFINITY; count], open: BinaryHeap::new() };
        for root in roots {
            search.relax(root, 0.0);
        }
        search
    }

    /// The next node with its final distance. Of equally near nodes, the one with the least number comes first.
    #[inline]
    pub fn settle(&mut self) -> Option<(usize, f64)> {
        loop {
            let Reverse((bits, node)) = self.open.pop()?;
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
            self.open.push(Reverse((distance.to_bits(), node)));
        }
        is_shorter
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

#[test]
fn the_nearest_root_counts_and_a_detour_may_be_shorter() {
    let edges = [vec![(1, 5.0), (2, 1.0)], vec![(3, 4.0)], vec![(1, -1.0)], vec![], vec![(3, 2.0)], vec![]];
    assert_eq!(
        distances(6, [0, 4], |node| edges[node].iter().copied()),
        [0.0, 1.0, 1.0, 2.0, 0.0, f64::INFINITY]
    );
}

//! Shortest distances to a set of nodes.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// For each of `count` nodes, the distance to the nearest target; infinite if there is no way. `incoming` gives the origin
/// and the length of each edge into a node.
pub(crate) fn distances<E: Iterator<Item = (usize, f64)>>(
    count: usize,
    targets: impl IntoIterator<Item = usize>,
    incoming: impl Fn(usize) -> E,
) -> Vec<f64> {
    let mut least = vec![f64::INFINITY; count];
    // The bits of floats that are not negative are ordered as their values.
    let mut open = BinaryHeap::from_iter(targets.into_iter().map(|target| Reverse((0, target))));
    while let Some(Reverse((bits, node))) = open.pop() {
        if least[node].is_infinite() {
            least[node] = f64::from_bits(bits);
            let fresh = incoming(node).filter(|(from, _)| least[*from].is_infinite());
            open.extend(
                fresh.map(|(from, length)| Reverse(((least[node] + length.max(0.0)).to_bits(), from))),
            );
        }
    }
    least
}

//! Connects neighbouring points, so that ways between all of them stay close to the straight line.

use std::collections::BTreeSet;
use std::f64::consts::TAU;

/// The number of directions in which a place has a neighbour.
const CONES: usize = 16;

/// Connects each point to its nearest neighbour in each cone around it. This is the Θ-graph (Clarkson 1987; Keil 1988),
/// whose shortest paths stay close to the straight line. One sweep per cone takes O(n log n) time.
pub(super) fn theta_graph(points: &[[f64; 2]]) -> BTreeSet<(usize, usize)> {
    // The axes and diagonals lie in the middle of their cones, so that a grid gets its rows and columns.
    let side_of_ray = |ray: usize| {
        let (sin, cos) = (TAU * ((ray % CONES) as f64 - 0.5) / CONES as f64).sin_cos();
        // Adding zero turns -0 into 0, which `total_cmp` would tell apart.
        Vec::from_iter(points.iter().map(|[x, y]| cos * y - sin * x + 0.0))
    };
    let mut pairs = BTreeSet::new();
    for cone in 0..CONES {
        // Point q is in the cone of p if left[q] >= left[p] and right[q] <= right[p].
        let (left, right) = (side_of_ray(cone), side_of_ray(cone + 1));
        let depth = |point: usize| left[point] - right[point];
        let nearer = |a: Option<usize>, b: Option<usize>| {
            a.into_iter().chain(b).min_by(|a, b| depth(*a).total_cmp(&depth(*b)).then(b.cmp(a)))
        };
        let mut ranks = right.clone();
        ranks.sort_by(f64::total_cmp);
        let mut order = Vec::from_iter(0..points.len());
        order.sort_by(|&a, &b| left[b].total_cmp(&left[a]).then(right[a].total_cmp(&right[b])));
        // A Fenwick tree over the ranks of `right`, with the shallowest point swept so far.
        let mut tree = vec![None; points.len() + 1];
        for point in order {
            let rank = ranks.partition_point(|other| *other <= right[point]);
            let (mut at, mut nearest) = (rank, None);
            while at > 0 {
                nearest = nearer(nearest, tree[at]);
                at &= at - 1;
            }
            pairs.extend(nearest.map(|other| (point.min(other), point.max(other))));
            at = rank;
            while at < tree.len() {
                tree[at] = nearer(tree[at], Some(point));
                at += at.isolate_lowest_one();
            }
        }
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The largest and the mean ratio of the shortest path to the straight line.
    fn stretch(points: &[[f64; 2]]) -> (f64, f64) {
        let line = |a: usize, b: usize| (points[a][0] - points[b][0]).hypot(points[a][1] - points[b][1]);
        let (count, pairs) = (points.len(), theta_graph(points));
        assert!(pairs.len() <= CONES * count);
        let mut path = vec![vec![f64::INFINITY; count]; count];
        for (a, b) in pairs {
            (path[a][b], path[b][a]) = (line(a, b), line(a, b));
        }
        let all = || (0..count).flat_map(|a| (0..count).map(move |b| (a, b)));
        for via in 0..count {
            for (a, b) in all() {
                path[a][b] = path[a][b].min(path[a][via] + path[via][b]);
            }
        }
        let ratios =
            Vec::from_iter(all().filter(|&(a, b)| line(a, b) > 0.0).map(|(a, b)| path[a][b] / line(a, b)));
        (ratios.iter().copied().fold(0.0, f64::max), ratios.iter().sum::<f64>() / ratios.len() as f64)
    }

    #[test]
    fn paths_between_neighbours_stay_close_to_the_straight_line() {
        let scattered = |n: usize| [(n * n * 37 % 1009) as f64, (n * n * n * 11 % 997) as f64];
        let grid = |n: usize| [(n % 11) as f64, (n / 11) as f64];
        let repeated_on_a_line = |n: usize| [(n / 3) as f64, 0.0];
        let far_clusters = |n: usize| [(n % 2 * 5000 + n % 7) as f64, (n % 13) as f64];
        let layouts: [&dyn Fn(usize) -> [f64; 2]; 4] =
            [&scattered, &grid, &repeated_on_a_line, &far_clusters];
        for layout in layouts {
            let (worst, mean) = stretch(&Vec::from_iter((0..110).map(layout)));
            assert!(worst < 1.5 && mean < 1.03, "{worst} {mean}");
        }
    }
}

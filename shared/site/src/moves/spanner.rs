//! Thins out a large table of distances. Every process of a team reads all lanes, and a complete table grows with the square of
//! the site. The lanes that stay keep their lengths, so each step takes as long as the table says.

use crate::site::Lane;

/// A table with more lanes than this, counting each direction, is thinned out to the second number.
const MOST_LANES: usize = 100_000;
const MOST_KEPT: usize = 60_000;
/// The factors by which a way may become longer. The first that leaves few enough lanes is used.
const STRETCHES: [f64; 5] = [1.0, 1.001, 1.003, 1.01, 1.03];
/// Up to this many lanes, slow planning is better than one of the larger factors.
const MOST_LANES_UNTHINNED: usize = 250_000;
const LARGER_STRETCHES: [f64; 4] = [1.1, 1.25, 1.5, 2.0];
/// Good routes consist mostly of short legs, so each place keeps so many of its shortest lanes.
const NEAREST: usize = 12;

/// The lanes that stay, and the stretch. `None` if the table is small, or if too few of its lanes have a detour.
/// `lanes` are sorted by their ends, and so is the result.
pub(super) fn thinned(places: usize, lanes: &[Lane]) -> Option<(Vec<Lane>, f64)> {
    if lanes.len() <= MOST_LANES {
        return None;
    }
    let mut leaving = vec![Vec::new(); places];
    for &lane in lanes {
        leaving[lane.from].push(lane);
    }
    for lanes in &mut leaving {
        lanes.sort_by(|a, b| a.length.total_cmp(&b.length));
    }
    let larger = LARGER_STRETCHES.into_iter().filter(|_| lanes.len() > MOST_LANES_UNTHINNED);
    STRETCHES
        .into_iter()
        .chain(larger)
        .find_map(|stretch| Some((spanner(&leaving, stretch, MOST_KEPT)?, stretch)))
}

/// Leaves out a lane from `a` to `c` if a kept lane leads to some `b` with |ab| + stretch · |bc| ≤ stretch · |ac|. Then
/// |bc| < |ac|, so by induction on the length, a way from `a` to `c` of at most stretch · |ac| remains.
fn spanner(leaving: &[Vec<Lane>], stretch: f64, most: usize) -> Option<Vec<Lane>> {
    let mut kept = Vec::new();
    let mut detour = vec![f64::INFINITY; leaving.len()];
    for lanes in leaving {
        detour.fill(f64::INFINITY);
        for (rank, lane) in lanes.iter().enumerate() {
            if rank >= NEAREST && detour[lane.to] <= stretch * lane.length {
                continue;
            }
            if kept.len() == most {
                return None;
            }
            kept.push(*lane);
            for next in &leaving[lane.to] {
                detour[next.to] = detour[next.to].min(lane.length + stretch * next.length);
            }
        }
    }
    kept.sort_unstable_by_key(|lane| (lane.from, lane.to));
    Some(kept)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shortest_ways(count: usize, lanes: &[Lane]) -> Vec<Vec<f64>> {
        let mut way = vec![vec![f64::INFINITY; count]; count];
        for lane in lanes {
            way[lane.from][lane.to] = lane.length;
        }
        for via in 0..count {
            for (a, b) in (0..count).flat_map(|a| (0..count).map(move |b| (a, b))) {
                way[a][b] = way[a][b].min(way[a][via] + way[via][b]);
            }
        }
        way
    }

    #[test]
    fn no_way_grows_by_more_than_the_stretch() {
        let count = 60;
        let point = |n: usize| ((n * n * 37 % 101) as f64, (n * n * n * 11 % 97) as f64);
        // Each direction has a length of its own, and some lanes are longer than a detour.
        let lane = |from: usize, to: usize| {
            let line = (point(from).0 - point(to).0).hypot(point(from).1 - point(to).1);
            Lane {
                from,
                to,
                length: (line * (1.0 + ((from * 7 + to * 3) % 5) as f64 / 100.0)).ceil().max(1.0),
            }
        };
        let mut leaving = Vec::new();
        for from in 0..count {
            let mut lanes = Vec::from_iter((0..count).filter(|&to| to != from).map(|to| lane(from, to)));
            lanes.sort_by(|a, b| a.length.total_cmp(&b.length));
            leaving.push(lanes);
        }
        let all = leaving.concat();
        let exact = shortest_ways(count, &all);
        for stretch in [1.0, 1.03] {
            let kept = spanner(&leaving, stretch, usize::MAX).unwrap();
            assert!(kept.len() < all.len());
            let ways = shortest_ways(count, &kept);
            for Lane { from, to, .. } in &all {
                assert!(ways[*from][*to] <= stretch * exact[*from][*to] + 1e-9, "{from} {to} {stretch}");
            }
        }
    }
}

//! Positions for places that have none: pivot MDS (Brandes and Pich, 2006), refined by stress majorisation
//! (Gansner, Koren and North, 2004).

use std::collections::VecDeque;

pub(crate) type Point = [f64; 2];

type Neighbours = Vec<Vec<(usize, f64)>>;

const PIVOTS: usize = 30;
/// Stress majorisation takes time in the square of the places: this many pairs in all.
const STRESS_PAIRS: usize = 8_000_000;
const STRESS_ROUNDS: std::ops::RangeInclusive<usize> = 8..=300;
const GOLDEN_ANGLE: f64 = 2.399_963;

pub(crate) fn distance(a: Point, b: Point) -> f64 {
    let (dx, dy) = (a[0] - b[0], a[1] - b[1]);
    (dx * dx + dy * dy).sqrt()
}

/// Keeps the given positions. `edges` are pairs of places with the length that they should have.
pub(crate) fn layout(given: &[Option<Point>], edges: &[(usize, usize, f64)]) -> Vec<Point> {
    let count = given.len();
    let mut neighbours: Neighbours = vec![Vec::new(); count];
    for &(a, b, length) in edges {
        neighbours[a].push((b, length.max(1e-3)));
        neighbours[b].push((a, length.max(1e-3)));
    }
    if given.iter().any(Option::is_some) {
        return complete(given, &neighbours);
    }
    if edges.is_empty() {
        let columns = (2 * count).isqrt().max(1);
        return (0..count).map(|at| [(at % columns) as f64, -((at / columns) as f64)]).collect();
    }
    let mut points = pivot_mds(&neighbours);
    let rounds = (STRESS_PAIRS / (count * count).max(count * edges.len())).min(*STRESS_ROUNDS.end());
    if STRESS_ROUNDS.contains(&rounds) {
        let distances: Vec<Vec<f64>> = (0..count).map(|place| distances_from(place, &neighbours)).collect();
        (0..rounds).for_each(|_| reduce_stress(&mut points, &distances));
    }
    align(&mut points, edges);
    points
}

/// Puts each place without a position near its placed neighbours, and those without any in a row below the map.
fn complete(given: &[Option<Point>], neighbours: &Neighbours) -> Vec<Point> {
    let placed = || given.iter().flatten();
    let corner =
        |pick: fn(f64, f64) -> f64| [0, 1].map(|axis| placed().map(|p| p[axis]).reduce(pick).unwrap_or(0.0));
    let (low, high) = (corner(f64::min), corner(f64::max));
    let spread = distance(low, high) / (2.0 * given.len() as f64).sqrt();
    let gap = if spread > 0.0 { spread } else { 1.0 };
    let mut points = given.to_vec();
    let mut queue: VecDeque<usize> = (0..given.len()).filter(|place| given[*place].is_some()).collect();
    while let Some(place) = queue.pop_front() {
        for &(next, _) in &neighbours[place] {
            if points[next].is_none() {
                let near: Vec<Point> =
                    neighbours[next].iter().filter_map(|(other, _)| points[*other]).collect();
                let mean =
                    |axis: usize| near.iter().map(|point| point[axis]).sum::<f64>() / near.len() as f64;
                let (sin, cos) = (next as f64 * GOLDEN_ANGLE).sin_cos();
                points[next] = Some([mean(0) + gap * cos, mean(1) + gap * sin]);
                queue.push_back(next);
            }
        }
    }
    let mut column = -1.0;
    let mut next_in_row = || {
        column += 1.0;
        [low[0] + column * gap, low[1] - 2.0 * gap]
    };
    points.into_iter().map(|point| point.unwrap_or_else(&mut next_in_row)).collect()
}

/// Shortest distances (Dijkstra). What cannot be reached is a little farther than the farthest place that can.
fn distances_from(start: usize, neighbours: &Neighbours) -> Vec<f64> {
    let distances = lamma_roadmap::distances(neighbours.len(), [start], |at| neighbours[at].iter().copied());
    let farthest = distances.iter().copied().filter(|distance| distance.is_finite()).fold(1.0, f64::max);
    distances.into_iter().map(|distance| distance.min(1.5 * farthest)).collect()
}

fn pivot_mds(neighbours: &Neighbours) -> Vec<Point> {
    let count = neighbours.len();
    // A row of squared distances for each pivot; the next pivot is the place farthest from those before.
    let mut rows: Vec<Vec<f64>> = Vec::new();
    let mut nearest = vec![f64::INFINITY; count];
    for _ in 0..PIVOTS.min(count) {
        let pivot = (0..count).max_by(|a, b| nearest[*a].total_cmp(&nearest[*b])).unwrap_or(0);
        let row = distances_from(pivot, neighbours);
        nearest.iter_mut().zip(&row).for_each(|(nearest, distance)| *nearest = nearest.min(*distance));
        rows.push(row.into_iter().map(|distance| distance * distance).collect());
    }
    for row in &mut rows {
        let mean = row.iter().sum::<f64>() / count as f64;
        row.iter_mut().for_each(|value| *value -= mean);
    }
    for place in 0..count {
        let mean = rows.iter().map(|row| row[place]).sum::<f64>() / rows.len() as f64;
        rows.iter_mut().for_each(|row| row[place] -= mean);
    }
    let gram: Vec<Vec<f64>> = rows.iter().map(|a| rows.iter().map(|b| dot(a, b)).collect()).collect();
    let first = eigenvector(&gram, None);
    let [xs, ys] = [eigenvector(&gram, Some(&first)), first].map(|weights| {
        let along = |place: usize| rows.iter().zip(&weights).map(|(row, weight)| row[place] * weight).sum();
        let axis: Vec<f64> = (0..count).map(along).collect();
        // The projection grows with the square of the extent.
        let scale = dot(&axis, &axis).powf(0.25).max(1e-9);
        axis.into_iter().map(|value| value / scale).collect::<Vec<f64>>()
    });
    // Places with the same distances to all pivots would stay on each other.
    let apart = |place: usize| (place as f64 * GOLDEN_ANGLE).sin_cos();
    (0..count).map(|place| [xs[place] + 0.01 * apart(place).0, ys[place] + 0.01 * apart(place).1]).collect()
}

fn dot(a: &[f64], b: &[f64]) -> f64 {
    a.iter().zip(b).map(|(a, b)| a * b).sum()
}

/// Of the largest eigenvalue, by power iteration; orthogonal to `known`.
fn eigenvector(matrix: &[Vec<f64>], known: Option<&[f64]>) -> Vec<f64> {
    let phase = if known.is_some() { 2.0 } else { 1.0 };
    let mut vector: Vec<f64> = (0..matrix.len()).map(|at| (phase * (at + 1) as f64).sin()).collect();
    for _ in 0..100 {
        vector = matrix.iter().map(|row| dot(row, &vector)).collect();
        if let Some(known) = known {
            let shared = dot(known, &vector);
            vector.iter_mut().zip(known).for_each(|(value, known)| *value -= shared * known);
        }
        let norm = dot(&vector, &vector).sqrt().max(1e-12);
        vector.iter_mut().for_each(|value| *value /= norm);
    }
    vector
}

/// Moves each place to where its distances to the others fit best.
fn reduce_stress(points: &mut [Point], distances: &[Vec<f64>]) {
    for place in 0..points.len() {
        let here = points[place];
        let (mut x, mut y, mut weights) = (0.0, 0.0, 0.0);
        for (&other, &wanted) in points.iter().zip(&distances[place]) {
            if wanted > 0.0 {
                let (weight, stretch) = (1.0 / (wanted * wanted), wanted / distance(here, other).max(1e-9));
                x += weight * (other[0] + stretch * (here[0] - other[0]));
                y += weight * (other[1] + stretch * (here[1] - other[1]));
                weights += weight;
            }
        }
        points[place] = [x / weights, y / weights];
    }
}

/// Turns the picture so that its edges run along the axes where they can, and so that it is wider than high.
fn align(points: &mut [Point], edges: &[(usize, usize, f64)]) {
    let angle =
        |&(a, b, _): &(usize, usize, f64)| (points[b][1] - points[a][1]).atan2(points[b][0] - points[a][0]);
    let fourfold = edges.iter().map(|edge| (4.0 * angle(edge)).sin_cos());
    let (sin, cos) = fourfold.fold((0.0, 0.0), |sum: (f64, f64), (sin, cos)| (sum.0 + sin, sum.1 + cos));
    let (sin, cos) = (-sin.atan2(cos) / 4.0).sin_cos();
    for point in points.iter_mut() {
        *point = [point[0] * cos - point[1] * sin, point[0] * sin + point[1] * cos];
    }
    let extent = |axis: usize| {
        let values = || points.iter().map(|point| point[axis]);
        values().fold(f64::NEG_INFINITY, f64::max) - values().fold(f64::INFINITY, f64::min)
    };
    if extent(1) > extent(0) {
        points.iter_mut().for_each(|point| point.reverse());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_grid_is_laid_out_as_a_grid() {
        // The second is too large for stress majorisation.
        for (width, height) in [(9, 5), (40, 30)] {
            let count = width * height;
            let across = (0..count).filter(|at| at % width > 0).map(|at| (at - 1, at, 1.0));
            let edges: Vec<_> = across.chain((width..count).map(|at| (at - width, at, 1.0))).collect();
            let points = layout(&vec![None; count], &edges);
            let direction = |a: usize, b: usize, axis: usize| (points[b][axis] - points[a][axis]).signum();
            for &(a, b, _) in &edges {
                let (axis, first) = if b == a + 1 { (0, 1) } else { (1, width) };
                assert_eq!(direction(a, b, axis), direction(0, first, axis), "{width}: folded at {a}");
            }
        }
    }

    #[test]
    fn places_stay_apart_where_lanes_or_positions_are_missing() {
        let star = [(0, 1, 1.0), (0, 2, 1.0), (0, 3, 1.0)];
        let partial = [Some([5.0, 5.0]), None, None, None, None, None];
        for (given, edges) in [([None; 6], &star[..]), ([None; 6], &[]), (partial, &star)] {
            let points = layout(&given, edges);
            assert!((0..6).all(|a| (0..a).all(|b| distance(points[a], points[b]) > 0.3)), "{points:?}");
            assert!(given[0].is_none_or(|point| point == points[0]));
        }
    }
}

//! The way that a robot takes across a room's floor. The event log has only its ends.

use std::collections::HashMap;

use super::layout::{Point, distance};

type Cell = (i64, i64);

/// The free squares of a floor.
pub(crate) struct Floor<'a> {
    tiles: &'a [Point],
    side: f64,
    index: HashMap<Cell, usize>,
}

impl<'a> Floor<'a> {
    pub fn new(tiles: &'a [Point], side: f64) -> Floor<'a> {
        let mut floor = Floor { tiles, side, index: HashMap::new() };
        floor.index = tiles.iter().map(|tile| floor.cell(*tile)).zip(0..).collect();
        floor
    }

    /// The corners of a short way around the furniture, without its ends. Empty if the way is straight or there is none.
    pub(crate) fn corners(&self, from: Point, to: Point) -> Vec<Point> {
        let (Some(mut at), Some(goal)) = (self.nearest(from), self.nearest(to)) else { return Vec::new() };
        let edges = |tile: usize| self.neighbours(tile).map(|next| (next, 1.0));
        let remaining = lamma_roadmap::distances(self.tiles.len(), [goal], edges);
        let mut way = vec![self.tiles[at]];
        while let Some(next) = self.neighbours(at).find(|next| remaining[*next] < remaining[at]) {
            way.push(self.tiles[next]);
            at = next;
        }
        // Each corner is the farthest tile of the way that is in sight of the corner before it.
        let (mut corners, mut here) = (Vec::new(), 0);
        while let Some(ahead) = (here + 1..way.len()).rfind(|ahead| self.is_clear(way[here], way[*ahead])) {
            corners.push(way[ahead]);
            here = ahead;
        }
        corners.pop();
        corners
    }

    fn cell(&self, point: Point) -> Cell {
        let origin = self.tiles.first().copied().unwrap_or_default();
        let [x, y] = [0, 1].map(|axis| ((point[axis] - origin[axis]) / self.side).round() as i64);
        (x, y)
    }

    fn nearest(&self, point: Point) -> Option<usize> {
        let away = |tile: &usize| distance(self.tiles[*tile], point);
        (0..self.tiles.len()).min_by(|a, b| away(a).total_cmp(&away(b)))
    }

    fn neighbours(&self, tile: usize) -> impl Iterator<Item = usize> + '_ {
        let (x, y) = self.cell(self.tiles[tile]);
        [(1, 0), (-1, 0), (0, 1), (0, -1)].into_iter().filter_map(move |(dx, dy)| {
            self.index.get(&(x.saturating_add(dx), y.saturating_add(dy))).copied()
        })
    }

    fn is_clear(&self, from: Point, to: Point) -> bool {
        let samples = (4.0 * distance(from, to) / self.side).ceil() as usize;
        (1..samples).all(|sample| {
            let part = sample as f64 / samples as f64;
            self.index
                .contains_key(&self.cell([0, 1].map(|axis| from[axis] + part * (to[axis] - from[axis]))))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tiles(rows: &[&str]) -> Vec<Point> {
        let cells =
            rows.iter().zip(0..).flat_map(|(row, y)| row.match_indices('.').map(move |(x, _)| (x, y)));
        cells.map(|(x, y)| [x as f64, f64::from(y)]).collect()
    }

    #[test]
    fn a_way_bends_only_around_furniture() {
        let tiles = tiles(&[".....", ".###.", ".###.", "#####", "....."]);
        let floor = Floor::new(&tiles, 1.0);
        assert_eq!(floor.corners([0.0, 2.0], [4.0, 2.0]), [[0.0, 0.0], [4.0, 0.0]]);
        assert!(floor.corners([0.0, 0.0], [4.0, 0.0]).is_empty());
        assert!(floor.corners([0.0, 0.0], [4.0, 4.0]).is_empty(), "there is no way");
        assert!(Floor::new(&[], 1.0).corners([0.0, 0.0], [1.0, 1.0]).is_empty());
    }
}

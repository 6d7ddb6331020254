//! Finds the segments that may be near each other, with a uniform grid.

use std::ops::Range;

use crate::error::{LayoutError, Result};
use crate::geometry::Segment;

/// Seconds of work. A warehouse with 20,000 places needs a twentieth of it.
const MAX_PAIRS: usize = 400_000_000;

pub(crate) struct Grid {
    /// For each cell with several segments: their indices, ascending.
    cells: Vec<Vec<usize>>,
}

impl Grid {
    /// Segments that are at most `reach` apart share a cell.
    pub fn new(segments: &[Segment], reach: f64) -> Result<Grid> {
        // With cells as wide as the mean segment, the grid has a few entries for each segment.
        let mean = segments.iter().map(Segment::length).sum::<f64>() / segments.len().max(1) as f64;
        let width = mean.max(reach);
        let mut entries = Vec::new();
        for (index, segment) in segments.iter().enumerate() {
            let pieces = (segment.length() / width).ceil().max(1.0);
            for piece in 0..pieces as usize {
                let ends = [piece, piece + 1].map(|end| segment.at(end as f64 / pieces));
                let [columns, rows] = [0, 1].map(|axis| {
                    let low = ends[0][axis].min(ends[1][axis]) - reach / 2.0;
                    let high = ends[0][axis].max(ends[1][axis]) + reach / 2.0;
                    (low / width).floor() as i64..=(high / width).floor() as i64
                });
                for column in columns {
                    entries.extend(rows.clone().map(|row| ((segment.level, column, row), index)));
                }
            }
        }
        entries.sort_unstable();
        entries.dedup();
        let shared = entries.chunk_by(|a, b| a.0 == b.0).filter(|cell| cell.len() > 1);
        let cells: Vec<Vec<usize>> = shared.map(|cell| cell.iter().map(|entry| entry.1).collect()).collect();
        if cells.iter().map(|cell| cell.len() * cell.len() / 2).sum::<usize>() > MAX_PAIRS {
            return Err(LayoutError::TooDense);
        }
        Ok(Grid { cells })
    }

    /// Visits the pairs from two ranges that share a cell, the lower index first. A pair may come several times.
    pub(crate) fn for_each_pair(
        &self,
        lower: Range<usize>,
        higher: Range<usize>,
        mut visit: impl FnMut(usize, usize),
    ) {
        for cell in &self.cells {
            let position = |index: usize| cell.partition_point(|&other| other < index);
            let (start, end) = (position(higher.start), position(higher.end));
            for first in position(lower.start)..position(lower.end) {
                for second in start.max(first + 1)..end {
                    visit(cell[first], cell[second]);
                }
            }
        }
    }
}

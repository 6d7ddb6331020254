//! What a map shows that does not move: places with positions, lanes and floor tiles.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use lamma_protocol::record::MapEntry;
use lamma_team::account::Names;
use serde::Serialize;

use super::layout::{Point, distance, layout};

#[derive(Default)]
pub(crate) struct Site {
    pub places: Names,
    pub positions: Vec<Point>,
    /// Where a robot stands that is at the place.
    pub stands: Vec<Point>,
    pub lanes: Vec<Lane>,
    /// The centres of the squares of the floor.
    pub tiles: Vec<Point>,
    pub tile_side: f64,
    /// Each place is a tile, with lanes to exactly its neighbours.
    pub is_grid: bool,
    /// The usual distance between neighbouring places.
    pub spacing: f64,
    pub legend: Legend,
    /// The objects that are worked on and never move, and the place of each.
    pub target_names: Names,
    pub target_places: Vec<usize>,
    /// As in the `map` event.
    pub tools: BTreeMap<String, BTreeSet<String>>,
}

/// The parts of the same names in the `map` event, without indices that are no place.
#[derive(Default, Serialize)]
pub(crate) struct Legend {
    levels: BTreeMap<String, BTreeSet<usize>>,
    pub place_marks: BTreeMap<String, BTreeSet<usize>>,
    pub lane_marks: BTreeMap<String, BTreeSet<(usize, usize)>>,
    equipment: BTreeMap<String, BTreeSet<(usize, usize)>>,
    robot_types: BTreeMap<String, Vec<String>>,
    time_unit_s: Option<f64>,
    straight_moves: BTreeSet<String>,
    move_lanes: BTreeMap<String, BTreeSet<(usize, usize)>>,
}

impl Legend {
    fn of(map: &MapEntry) -> Legend {
        let count = map.places.len();
        let mut legend = Legend {
            levels: map.levels.clone(),
            place_marks: map.place_marks.clone(),
            lane_marks: map.lane_marks.clone(),
            equipment: map.equipment.clone(),
            robot_types: map.robot_types.clone(),
            time_unit_s: map.time_unit_s.filter(|seconds| *seconds > 0.0),
            straight_moves: map.straight_moves.clone(),
            move_lanes: map.move_lanes.clone(),
        };
        for places in legend.levels.values_mut().chain(legend.place_marks.values_mut()) {
            places.retain(|place| *place < count);
        }
        for lanes in [&mut legend.lane_marks, &mut legend.equipment, &mut legend.move_lanes]
            .into_iter()
            .flat_map(BTreeMap::values_mut)
        {
            lanes.retain(|(from, to)| *from.max(to) < count);
        }
        legend
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Lane {
    pub from: usize,
    pub to: usize,
    pub both_ways: bool,
}

impl Site {
    pub(crate) fn of_map(map: &MapEntry) -> Option<Site> {
        let mut site = Site { legend: Legend::of(map), tools: map.tools.clone(), ..Site::default() };
        for place in &map.places {
            site.places.insert(place);
        }
        let count = site.places.all().len();
        if count == 0 || count != map.places.len() {
            return None;
        }
        for (name, place) in map.targets.iter().filter(|(_, place)| **place < count) {
            if site.target_names.insert(name) == site.target_places.len() {
                site.target_places.push(*place);
            }
        }
        let is_lane = |&(from, to, _): &(usize, usize, f64)| from != to && from < count && to < count;
        let mut edges: Vec<(usize, usize, f64)> = map.lanes.iter().copied().filter(is_lane).collect();
        let directed: BTreeSet<(usize, usize)> = edges.iter().map(|&(from, to, _)| (from, to)).collect();
        if !map.direct {
            // Lanes of one length leave the most room for names.
            edges.iter_mut().for_each(|edge| edge.2 = 1.0);
            let lanes = directed.iter().map(|&(from, to)| Lane {
                from,
                to,
                both_ways: directed.contains(&(to, from)),
            });
            site.lanes = lanes.filter(|lane| !lane.both_ways || lane.from < lane.to).collect();
        }
        let given: Vec<Option<Point>> =
            (0..count).map(|at| map.positions.get(at).copied().flatten()).collect();
        site.positions = layout(&given, &edges);
        site.stands.clone_from(&site.positions);
        site.spacing = site.usual_distance();
        if site.is_complete_grid() && map.move_lanes.is_empty() {
            site.lanes.clear();
            site.tiles.clone_from(&site.positions);
            site.tile_side = 1.0;
            site.is_grid = true;
        }
        Some(site)
    }

    /// The lower left and the upper right corner.
    pub(crate) fn bounds(&self) -> [Point; 2] {
        let points = || self.positions.iter().chain(&self.tiles);
        let low = [0, 1].map(|axis| points().map(|point| point[axis]).fold(f64::INFINITY, f64::min));
        let high = [0, 1].map(|axis| points().map(|point| point[axis]).fold(f64::NEG_INFINITY, f64::max));
        let overhang = self.tile_side / 2.0;
        [low.map(|value| value - overhang), high.map(|value| value + overhang)]
    }

    fn length(&self, lane: &Lane) -> f64 {
        distance(self.positions[lane.from], self.positions[lane.to])
    }

    fn usual_distance(&self) -> f64 {
        let mut lengths: Vec<f64> =
            self.lanes.iter().map(|lane| self.length(lane)).filter(|l| *l > 0.0).collect();
        lengths.sort_by(f64::total_cmp);
        let [low, high] = self.bounds();
        let spread = distance(low, high) / (2.0 * self.positions.len() as f64).sqrt();
        lengths.get(lengths.len() / 3).copied().unwrap_or(if spread > 0.0 { spread } else { 1.0 })
    }

    fn is_complete_grid(&self) -> bool {
        let cells: HashSet<(i64, i64)> = self.positions.iter().map(|&[x, y]| (x as i64, y as i64)).collect();
        let neighbours =
            cells.iter().flat_map(|&(x, y)| [(x.saturating_add(1), y), (x, y.saturating_add(1))]);
        !self.lanes.is_empty()
            && cells.len() == self.positions.len()
            && self.positions.iter().flatten().all(|value| value.fract() == 0.0)
            && self.lanes.iter().all(|lane| lane.both_ways && self.length(lane) == 1.0)
            && neighbours.filter(|cell| cells.contains(cell)).count() == self.lanes.len()
    }
}

//! The household's floor plan as a map. Its robots go to objects, and are at many of them at once.

use std::collections::BTreeSet;

use lamma_protocol::record::{Applied, Room};
use lamma_team::account::words;

use super::layout::{Point, distance};
use super::motion::{Motion, Move, Predicates};
use super::site::Site;

/// Where robots start and dropped things lie.
const FLOOR: &str = "Floor_1";
/// A robot's size follows from it, in metres.
const SPACING: f64 = 0.5;

/// The places are the things that are in no other at the start.
pub(super) fn motion(room: &Room, facts: &[String], robots: usize) -> Motion {
    let contained = facts.iter().map(|fact| words(fact)).filter(|(predicate, _)| *predicate == "in");
    let contained: BTreeSet<&str> = contained.filter_map(|(_, args)| args.first().copied()).collect();
    let tile_side = room.cell.unwrap_or(0.25);
    let mut site = Site { tiles: tiles(room, tile_side), tile_side, spacing: SPACING, ..Site::default() };
    let middle = middle(&site.tiles);
    let fixed = room.things.iter().filter(|thing| !contained.contains(thing.name.as_str()));
    let fixed = fixed.map(|thing| (thing.name.as_str(), thing.at, thing.stand.unwrap_or(thing.at)));
    for (name, at, stand) in std::iter::once((FLOOR, middle, middle)).chain(fixed) {
        if site.places.insert(name) == site.positions.len() {
            site.positions.push(at);
            site.stands.push(stand);
        }
    }
    let object_at = vec!["in".into(), "holding".into()];
    let mut motion = Motion::new(site, Predicates { object_at, nested: true, ..Predicates::default() });
    (0..robots).for_each(|robot| motion.move_robot(robot, Move::new(0.0, 0.0, 0)));
    motion
}

/// Where the step takes its robot.
pub(super) fn destination(motion: &Motion, step: &Applied) -> Option<usize> {
    motion.place_of(step.args.first().filter(|_| step.action == "GoToObject")?)
}

fn tiles(room: &Room, side: f64) -> Vec<Point> {
    let [left, bottom] = room.corner.unwrap_or_default();
    let rows = room.rows.iter().enumerate();
    let cells = rows.flat_map(|(y, row)| row.match_indices('.').map(move |(x, _)| (x, y)));
    cells.map(|(x, y)| [left + x as f64 * side, bottom + y as f64 * side]).collect()
}

/// The tile nearest to the mean of all.
fn middle(tiles: &[Point]) -> Point {
    let mean = [0, 1].map(|axis| tiles.iter().map(|tile| tile[axis]).sum::<f64>() / tiles.len() as f64);
    tiles.iter().copied().min_by(|a, b| distance(*a, mean).total_cmp(&distance(*b, mean))).unwrap_or_default()
}

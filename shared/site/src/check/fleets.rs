//! The robots that may do a job, kind by kind, and where they can go.

use std::collections::BTreeMap;

use super::reach::Reach;
use crate::moves::Network;
use crate::site::{Kind, Site};

/// What a check takes into account. Each level includes those before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Level {
    Skills,
    Lanes,
    Range,
}

/// Where the robots of one kind can go.
pub(super) struct Terrain<'a> {
    pub kind: &'a Kind,
    pub to_charger: Vec<f64>,
    /// The region of each place, without and with the kind's range.
    by_lanes: Vec<usize>,
    by_range: Vec<usize>,
}

/// Some robots of one kind.
pub(super) struct Fleet<'a> {
    pub kind: usize,
    pub terrain: &'a Terrain<'a>,
    /// The number of the robots that start in each region.
    robots: BTreeMap<(Level, usize), usize>,
}

/// The terrain of each kind that has a robot.
pub(super) fn terrains<'a>(site: &'a Site, network: &Network) -> BTreeMap<usize, Terrain<'a>> {
    let reaches = [false, true].map(|flies| network.moves(flies).map(|moves| Reach::of(site, moves)));
    let mut terrains = BTreeMap::new();
    for (robot, kind) in site.team() {
        let Some(reach) = &reaches[usize::from(kind.flies)] else { continue };
        terrains.entry(robot.kind).or_insert_with(|| {
            let by_lanes = reach.regions(f64::INFINITY);
            let by_range =
                kind.battery.map_or_else(|| by_lanes.clone(), |battery| reach.regions(battery.range));
            Terrain { kind, to_charger: reach.to_charger.clone(), by_lanes, by_range }
        });
    }
    terrains
}

pub(super) fn fleets<'a>(
    site: &Site,
    terrains: &'a BTreeMap<usize, Terrain<'a>>,
    robots: impl Iterator<Item = usize>,
) -> Vec<Fleet<'a>> {
    let mut fleets = BTreeMap::new();
    for robot in robots.map(|robot| &site.robots[robot]) {
        let (kind, terrain) = (robot.kind, &terrains[&robot.kind]);
        let fleet = fleets.entry(kind).or_insert_with(|| Fleet { kind, terrain, robots: BTreeMap::new() });
        for level in [Level::Skills, Level::Lanes, Level::Range] {
            *fleet.robots.entry((level, terrain.region(robot.at, level))).or_default() += 1;
        }
    }
    fleets.into_values().collect()
}

impl Terrain<'_> {
    pub fn range(&self) -> f64 {
        self.kind.battery.map_or(f64::INFINITY, |battery| battery.range)
    }

    /// A robot can travel between the places of a region.
    pub fn region(&self, place: usize, level: Level) -> usize {
        match level {
            Level::Skills => 0,
            Level::Lanes => self.by_lanes[place],
            Level::Range => self.by_range[place],
        }
    }
}

impl Fleet<'_> {
    /// The number of robots that can work at all these places.
    pub(crate) fn robots_at(&self, places: &[usize], level: Level) -> usize {
        let terrain = self.terrain;
        let region = terrain.region(places[0], level);
        let is_reached = |&place: &usize| {
            terrain.region(place, level) == region
                && (level < Level::Range || 2.0 * terrain.to_charger[place] <= terrain.range())
        };
        self.robots.get(&(level, region)).copied().filter(|_| places.iter().all(is_reached)).unwrap_or(0)
    }
}

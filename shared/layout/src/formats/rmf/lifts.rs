//! No lane joins two levels. A ride leads from a waypoint in front of a lift's cabin to one on another level. If lifts
//! are controlled, the waypoints in the cabin stay, and a ride leads from one of those to another.

use std::collections::{BTreeMap, BTreeSet};

use lamma_world::MAX_LANES;

use super::file::File;
use super::frames::Frame;
use crate::error::{LayoutError, Result};
use crate::geometry::Point;
use crate::site::{Lane, Lift, Site, Terms};

const UNUSED: &str = "lifts that the imported lanes reach on fewer than two levels";

/// The floor of a cabin.
struct Outline {
    centre: Point,
    yaw: f64,
    width: f64,
    depth: f64,
}

impl Outline {
    fn contains(&self, point: Point) -> bool {
        let (x, y) = (point[0] - self.centre[0], point[1] - self.centre[1]);
        let (sin, cos) = self.yaw.sin_cos();
        (x * cos + y * sin).abs() <= self.width / 2.0 && (y * cos - x * sin).abs() <= self.depth / 2.0
    }
}

/// What a building says about a lift. A nav graph only names it at its waypoints.
struct Shaft {
    outline: Option<Outline>,
    /// The names of the levels where it has doors; none if it does not say.
    stops: Vec<String>,
}

#[derive(Default)]
pub(super) struct Lifts {
    /// By name: the index in the site.
    indices: BTreeMap<String, usize>,
    /// For the first lifts of the site.
    shafts: Vec<Shaft>,
    /// By node: the lift whose cabin it is in.
    cabins: BTreeMap<usize, usize>,
}

impl Lifts {
    pub fn of(file: &File, frames: &[Option<Frame>], site: &mut Site) -> Result<Lifts> {
        let mut lifts = Lifts::default();
        let levels =
            BTreeMap::from_iter(file.levels().into_iter().zip(0..).map(|((name, _), index)| (name, index)));
        let level = |name: Option<String>| levels.get(name?.as_str()).copied();
        let reference = file.reference_level()?;
        for (name, lift) in file.lifts() {
            let index = lifts.index(name, site);
            site.lifts[index].level = level(lift.get("initial_floor_name").text()?);
            let frame = frames[level(lift.get("reference_floor_name").text()?).unwrap_or(reference)];
            let [x, y, yaw, width, depth] =
                ["x", "y", "yaw", "width", "depth"].map(|key| lift.get(key).number().ok());
            let outline = || {
                Some(Outline {
                    centre: frame?.apply([x?, y?]),
                    yaw: yaw.unwrap_or(0.0),
                    width: width?,
                    depth: depth?,
                })
            };
            let stops =
                lift.get("level_doors").value.as_object().into_iter().flat_map(|doors| doors.keys().cloned());
            lifts.shafts.push(Shaft { outline: outline(), stops: stops.collect() });
        }
        Ok(lifts)
    }

    fn index(&mut self, name: &str, site: &mut Site) -> usize {
        *self.indices.entry(name.to_owned()).or_insert_with(|| {
            site.lifts.push(Lift { name: name.to_owned(), level: None });
            site.lifts.len() - 1
        })
    }

    /// Notes whether a node is in a cabin: that of the lift that it is marked with, or one that it lies in.
    pub(crate) fn locate(&mut self, node: usize, marked: Option<String>, site: &mut Site) {
        let (position, level) = (site.nodes[node].position, site.nodes[node].level);
        let lift = marked.map(|name| self.index(&name, site)).or_else(|| {
            let is_around =
                |shaft: &Shaft| shaft.outline.as_ref().is_some_and(|outline| outline.contains(position));
            let name = &site.levels[level].name;
            self.shafts.iter().position(|shaft| is_around(shaft) && shaft.stops.contains(name))
        });
        self.cabins.extend(lift.map(|lift| (node, lift)));
    }

    /// Replaces the cabins' nodes and lanes by rides.
    pub fn connect(&self, site: &mut Site) -> Result<()> {
        let mut entrances = vec![Vec::new(); site.lifts.len()];
        let mut exits = entrances.clone();
        for lane in &site.lanes {
            match (self.cabins.get(&lane.from), self.cabins.get(&lane.to)) {
                (None, Some(&lift)) if self.stops_at(lift, lane.to, site) => entrances[lift].push(lane),
                (Some(&lift), None) if self.stops_at(lift, lane.from, site) => exits[lift].push(lane),
                _ => {}
            }
        }
        if entrances.iter().zip(&exits).map(|(a, b)| a.len() * b.len()).sum::<usize>() > MAX_LANES {
            return Err(LayoutError::TooManyRides { most: MAX_LANES });
        }
        let mut rides = Vec::new();
        let mut unused = Vec::new();
        for (lift, (entrances, exits)) in entrances.iter().zip(&exits).enumerate() {
            let before = rides.len();
            for entrance in entrances {
                let elsewhere =
                    exits.iter().filter(|exit| site.nodes[exit.to].level != site.nodes[entrance.from].level);
                rides.extend(elsewhere.filter_map(|exit| ride(lift, entrance, exit)));
            }
            unused.extend((rides.len() == before).then(|| site.lifts[lift].name.clone()));
        }
        for name in unused {
            site.leave_out_link(UNUSED, name);
        }
        site.lanes.extend(rides);
        site.keep_nodes(&Vec::from_iter((0..site.nodes.len()).map(|node| !self.cabins.contains_key(&node))));
        Ok(())
    }

    /// Joins each cabin's nodes on different levels by rides, for the fleets that enter at the one and leave at the other.
    pub(crate) fn connect_cabins(&self, site: &mut Site) -> Result<()> {
        let mut entrances = vec![BTreeMap::<usize, BTreeSet<usize>>::new(); site.lifts.len()];
        let mut exits = entrances.clone();
        for lane in &site.lanes {
            let (node, lift, fleets) = match (self.cabins.get(&lane.from), self.cabins.get(&lane.to)) {
                (None, Some(&lift)) => (lane.to, lift, &mut entrances[lift]),
                (Some(&lift), None) => (lane.from, lift, &mut exits[lift]),
                _ => continue,
            };
            if self.stops_at(lift, node, site) {
                fleets.entry(node).or_default().extend(lane.terms.keys());
            }
        }
        if entrances.iter().zip(&exits).map(|(a, b)| a.len() * b.len()).sum::<usize>() > MAX_LANES {
            return Err(LayoutError::TooManyRides { most: MAX_LANES });
        }
        site.lanes
            .retain(|lane| !self.cabins.contains_key(&lane.from) || !self.cabins.contains_key(&lane.to));
        for (lift, (entrances, exits)) in entrances.iter().zip(&exits).enumerate() {
            let before = site.lanes.len();
            for (&from, entering) in entrances {
                for (&to, leaving) in exits {
                    let terms = BTreeMap::from_iter(
                        entering.intersection(leaving).map(|&fleet| (fleet, Terms::default())),
                    );
                    if !terms.is_empty() && site.nodes[from].level != site.nodes[to].level {
                        site.lanes.push(Lane { terms, from, to, lift: Some(lift), ..Lane::default() });
                        site.nodes[from].cabin = Some(lift);
                        site.nodes[to].cabin = Some(lift);
                    }
                }
            }
            if site.lanes.len() == before {
                site.leave_out_link(UNUSED, site.lifts[lift].name.clone());
            }
        }
        let is_kept = |node: usize| !self.cabins.contains_key(&node) || site.nodes[node].cabin.is_some();
        site.keep_nodes(&Vec::from_iter((0..site.nodes.len()).map(is_kept)));
        site.nodes.iter_mut().for_each(|node| node.is_parking &= node.cabin.is_none());
        Ok(())
    }

    fn stops_at(&self, lift: usize, node: usize, site: &Site) -> bool {
        let level = &site.levels[site.nodes[node].level].name;
        self.shafts.get(lift).is_none_or(|shaft| shaft.stops.is_empty() || shaft.stops.contains(level))
    }
}

/// `None` if no fleet has both lanes.
fn ride(lift: usize, entrance: &Lane, exit: &Lane) -> Option<Lane> {
    let mut terms = BTreeMap::new();
    for (fleet, first) in &entrance.terms {
        if let Some(second) = exit.terms.get(fleet) {
            let max_speed = first.max_speed.into_iter().chain(second.max_speed).reduce(f64::min);
            terms.insert(*fleet, Terms { max_speed, ..Terms::default() });
        }
    }
    (!terms.is_empty()).then(|| Lane {
        terms,
        from: entrance.from,
        to: exit.to,
        length: entrance.length + exit.length,
        shape: [&entrance.shape[..], &exit.shape].concat(),
        doors: &entrance.doors | &exit.doors,
        blocks: [&entrance.blocks[..], &exit.blocks].concat(),
        lift: Some(lift),
    })
}

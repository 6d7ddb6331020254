//! Where robots start, and where totes lie and go. What the file does not say is drawn from the seed.

use std::collections::BTreeSet;

use lamma_world::internal::{Generator, MAX_JOBS, MAX_ROBOTS, largest_component, reachable};

use crate::error::{LayoutError, Result};
use crate::exclusion::Exclusion;
use crate::site::{Load, Service, Site, Vehicle};
use crate::stations::Stations;

/// The robots of a new world without `--robots`.
pub const DEFAULT_ROBOTS: usize = 4;
/// A small site without vehicles in its file gets fewer: one robot for so many places.
const PLACES_PER_ROBOT: usize = 5;
/// Where lanes depend on the load, each hub and each origin of totes costs a search of the map.
const MOST_HUBS: usize = 16;
const MOST_ORIGINS: usize = 128;

/// What the user asks for.
#[derive(Clone, Copy)]
pub(crate) struct Request {
    pub robots: Option<usize>,
    pub jobs: Option<usize>,
    pub seed: u64,
    pub robot_size: f64,
}

#[derive(Debug)]
pub(crate) struct Placement {
    pub robots: Vec<Robot>,
    /// For each tote: its node and its destination.
    pub totes: Vec<(usize, usize)>,
}

#[derive(Debug)]
pub(crate) struct Robot {
    pub name: String,
    pub node: usize,
    /// See [`Vehicle::address`].
    pub address: Option<String>,
    /// Whether it starts elsewhere than in the file, since that place or zone is taken.
    pub is_moved: bool,
}

impl Placement {
    pub fn draw(
        site: &Site,
        stations: &Stations,
        exclusion: &Exclusion,
        request: Request,
    ) -> Result<Placement> {
        let mut random = Generator::new(request.seed);
        let circuit = Circuit::of(site, stations);
        let areas = BTreeSet::from_iter(circuit.starts.iter().map(|&node| exclusion.area(node))).len();
        let count = request.robots.unwrap_or(match site.vehicles.len() {
            0 => (areas / PLACES_PER_ROBOT).clamp(1, DEFAULT_ROBOTS),
            count => count,
        });
        let jobs = request.jobs.unwrap_or(count);
        if !(1..=MAX_ROBOTS).contains(&count) || jobs > MAX_JOBS {
            return Err(LayoutError::Counts { robots: MAX_ROBOTS, jobs: MAX_JOBS });
        }
        let room = (areas - 1).max(1);
        if count > room {
            return Err(match exclusion.zones.of.iter().flatten().count() {
                0 => LayoutError::NoRoom { robots: count, room },
                places => {
                    LayoutError::NoRoomInZones { robots: count, room, size: request.robot_size, places }
                }
            });
        }
        let numbered = |number| Vehicle { name: format!("r{number}"), ..Vehicle::default() };
        let numbered = Vec::from_iter((1..=count).map(numbered));
        let is_of_file = request.robots.is_none() && !site.vehicles.is_empty();
        let vehicles = if is_of_file { &site.vehicles } else { &numbered };
        let robots = place_robots(site, exclusion, vehicles, &circuit.starts, &mut random);
        Ok(Placement { robots, totes: circuit.draw_totes(site, jobs, &mut random)? })
    }
}

/// One robot to an area: first where the file has them, then at parking places and chargers, and last in zones.
fn place_robots(
    site: &Site,
    exclusion: &Exclusion,
    vehicles: &[Vehicle],
    starts: &[usize],
    random: &mut Generator,
) -> Vec<Robot> {
    let mut taken = BTreeSet::new();
    let mut take = |node: &usize| taken.insert(exclusion.area(*node));
    let given = Vec::from_iter(vehicles.iter().map(|vehicle| vehicle.node.filter(&mut take)));
    let mut candidates = shuffled(starts.to_vec(), random);
    candidates.sort_by_key(|&index| {
        let node = &site.nodes[index];
        let is_for_waiting = node.is_parking || node.services.contains_key(&Service::Charge);
        (exclusion.zones.of[index].is_some(), !is_for_waiting)
    });
    let mut free = candidates.into_iter().filter(take);
    let robot = |(vehicle, given): (&Vehicle, Option<usize>)| {
        let node = given.or_else(|| free.next())?;
        let is_moved = vehicle.node != given;
        Some(Robot { name: vehicle.name.clone(), node, address: vehicle.address.clone(), is_moved })
    };
    vehicles.iter().zip(given).filter_map(robot).collect()
}

fn shuffled(mut nodes: Vec<usize>, random: &mut Generator) -> Vec<usize> {
    for count in (2..=nodes.len()).rev() {
        nodes.swap(count - 1, random.draw(count) - 1);
    }
    nodes
}

/// Places between which robots can work for ever: an empty robot gets from each start and destination to a hub, and from
/// there to each origin. Where no lane depends on the load, any node is such a hub.
struct Circuit {
    starts: Vec<usize>,
    origins: Vec<usize>,
    destinations: Vec<usize>,
}

impl Circuit {
    fn of(site: &Site, stations: &Stations) -> Circuit {
        let [origins, destinations] = stations.or_landmarks(site);
        let count = site.nodes.len();
        let lanes = lanes_without(site, Load::LoadedOnly);
        let through = |hub: usize| {
            let after = reachable(count, lanes.iter().copied(), hub);
            let before = reachable(count, lanes.iter().map(|&(from, to)| (to, from)), hub);
            Circuit {
                starts: (0..count).filter(|&node| before[node]).collect(),
                origins: origins.iter().copied().filter(|&node| after[node]).collect(),
                destinations: destinations.iter().copied().filter(|&node| before[node]).collect(),
            }
        };
        let mut best = through(largest_component(count, &lanes).iter().position(|&is| is).unwrap_or(0));
        if site.has_lanes_for(Load::LoadedOnly) {
            for other in destinations.iter().take(MOST_HUBS).map(|&hub| through(hub)) {
                if other.pairs() > best.pairs() {
                    best = other;
                }
            }
        }
        best
    }

    fn pairs(&self) -> usize {
        self.origins.len() * self.destinations.len()
    }

    fn draw_totes(&self, site: &Site, jobs: usize, random: &mut Generator) -> Result<Vec<(usize, usize)>> {
        let mut reached = Vec::new();
        if site.has_lanes_for(Load::EmptyOnly) {
            let lanes = lanes_without(site, Load::EmptyOnly);
            for origin in shuffled(self.origins.clone(), random).into_iter().take(MOST_ORIGINS) {
                let after = reachable(site.nodes.len(), lanes.iter().copied(), origin);
                reached.push((
                    origin,
                    Vec::from_iter(self.destinations.iter().copied().filter(|&node| after[node])),
                ));
            }
        }
        let mut routes = match reached.is_empty() {
            true => Vec::from_iter(self.origins.iter().map(|&origin| (origin, &self.destinations))),
            false => Vec::from_iter(reached.iter().map(|(origin, destinations)| (*origin, destinations))),
        };
        routes.retain(|(origin, destinations)| destinations.iter().any(|destination| destination != origin));
        if routes.is_empty() && jobs > 0 {
            return Err(LayoutError::NoDelivery);
        }
        let tote = |_| {
            let (origin, destinations) = routes[random.draw(routes.len()) - 1];
            loop {
                let destination = destinations[random.draw(destinations.len()) - 1];
                if destination != origin {
                    return (origin, destination);
                }
            }
        };
        Ok((0..jobs).map(tote).collect())
    }
}

fn lanes_without(site: &Site, load: Load) -> Vec<(usize, usize)> {
    site.lanes.iter().filter(|lane| lane.load != load).map(|lane| (lane.from, lane.to)).collect()
}

//! Where robots start, and where totes lie and go. What the file does not say is drawn from the seed.

use std::collections::BTreeSet;

use lamma_world::{DEFAULT_ROBOTS, Generator, MAX_JOBS, MAX_ROBOTS, largest_component, reachable};

use crate::error::{LayoutError, Result};
use crate::exclusion::Exclusion;
use crate::site::{Load, Service, Site, Vehicle};
use crate::stations::Stations;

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
    pub fleet: usize,
    /// See [`Vehicle::address`].
    pub address: Option<String>,
    /// Whether it starts elsewhere than in the file, since that place or zone is taken.
    pub is_moved: bool,
}

impl Placement {
    pub(crate) fn draw(
        site: &Site,
        stations: &Stations,
        exclusion: &Exclusion,
        request: Request,
    ) -> Result<Placement> {
        let mut random = Generator::new(request.seed);
        let fleets = site.fleet_count();
        let circuits = Vec::from_iter((0..fleets).map(|fleet| Circuit::of(site, stations, fleet)));
        let starts = circuits.iter().flat_map(|circuit| &circuit.starts);
        let areas = BTreeSet::from_iter(starts.map(|&node| exclusion.area(node))).len();
        let count = request.robots.unwrap_or(match site.vehicles.len() {
            0 => (areas / PLACES_PER_ROBOT).clamp(1, DEFAULT_ROBOTS).max(fleets),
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
        let robots = place_robots(site, exclusion, vehicles, &circuits, &mut random);
        if robots.len() < count {
            return Err(LayoutError::NoRoom { robots: count, room: robots.len() });
        }
        let manned =
            circuits.iter().filter(|circuit| robots.iter().any(|robot| robot.fleet == circuit.fleet));
        let mut routes = Vec::from_iter(manned.map(|circuit| circuit.routes(site, &mut random)));
        routes.retain(|routes| !routes.origins.is_empty());
        if routes.is_empty() && jobs > 0 {
            return Err(LayoutError::NoDelivery);
        }
        let totes = routes.iter().cycle().take(jobs).map(|routes| routes.draw(&mut random)).collect();
        Ok(Placement { robots, totes })
    }
}

/// One robot to an area: first where the file has them, then at parking places and chargers, and last in zones.
///
/// A vehicle is of a fleet that has a lane at its node. Where that leaves a choice, it is of the fleet of another
/// vehicle of its model, or else of the one with the fewest robots.
fn place_robots(
    site: &Site,
    exclusion: &Exclusion,
    vehicles: &[Vehicle],
    circuits: &[Circuit],
    random: &mut Generator,
) -> Vec<Robot> {
    let mut taken = BTreeSet::new();
    let mut take = |node: &usize| taken.insert(exclusion.area(*node));
    let given = Vec::from_iter(vehicles.iter().map(|vehicle| vehicle.node.filter(&mut take)));
    let mut candidates = Vec::new();
    for circuit in circuits {
        let mut starts = shuffled(circuit.starts.clone(), random);
        starts.sort_by_key(|&index| {
            let node = &site.nodes[index];
            (exclusion.zones.of[index].is_some(), !node.is_parking && !node.offers(Service::Charge))
        });
        candidates.push(starts.into_iter());
    }
    let nodes = Vec::from_iter((0..circuits.len()).map(|fleet| site.nodes_of(fleet)));
    let possible = |vehicle: &Vehicle| {
        Vec::from_iter(
            (0..circuits.len()).filter(|&fleet| vehicle.node.is_none_or(|node| nodes[fleet][node])),
        )
    };
    let mut sizes = vec![0; circuits.len()];
    let mut models = BTreeSet::new();
    for vehicle in vehicles {
        if let [fleet] = possible(vehicle)[..] {
            sizes[fleet] += 1;
            models.insert((model(vehicle), fleet));
        }
    }
    let mut robots = Vec::new();
    for (vehicle, given) in vehicles.iter().zip(given) {
        let mut fleets = possible(vehicle);
        let has_choice = fleets.len() > 1;
        fleets.sort_by_key(|&fleet| (!models.contains(&(model(vehicle), fleet)), sizes[fleet]));
        let start = |fleet: usize| Some((fleet, given.or_else(|| candidates[fleet].find(&mut take))?));
        let Some((fleet, node)) = fleets.into_iter().find_map(start) else { continue };
        sizes[fleet] += usize::from(has_choice);
        let is_moved = vehicle.node != given;
        robots.push(Robot {
            name: vehicle.name.clone(),
            node,
            fleet,
            address: vehicle.address.clone(),
            is_moved,
        });
    }
    robots
}

/// Without a model in the file, its name without the number.
fn model(vehicle: &Vehicle) -> &str {
    vehicle.model.as_deref().unwrap_or(vehicle.name.trim_end_matches(|c: char| !c.is_alphabetic()))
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
    fleet: usize,
    starts: Vec<usize>,
    origins: Vec<usize>,
    destinations: Vec<usize>,
}

impl Circuit {
    fn of(site: &Site, stations: &Stations, fleet: usize) -> Circuit {
        let [origins, destinations] = stations.or_landmarks(site, fleet);
        let count = site.nodes.len();
        let lanes = lanes_without(site, fleet, Load::LoadedOnly);
        let through = |hub: usize| {
            let after = reachable(count, lanes.iter().copied(), hub);
            let before = reachable(count, lanes.iter().map(|&(from, to)| (to, from)), hub);
            Circuit {
                fleet,
                starts: (0..count).filter(|&node| before[node]).collect(),
                origins: origins.iter().copied().filter(|&node| after[node]).collect(),
                destinations: destinations.iter().copied().filter(|&node| before[node]).collect(),
            }
        };
        let (is_central, is_own) = (largest_component(count, &lanes), site.nodes_of(fleet));
        let hub = (0..count).filter(|&node| is_own[node]).min_by_key(|&node| !is_central[node]);
        let mut best = through(hub.unwrap_or(0));
        if site.has_lanes_for(fleet, Load::LoadedOnly) {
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

    fn routes(&self, site: &Site, random: &mut Generator) -> Routes {
        let mut routes = Routes { origins: Vec::new(), destinations: Vec::new() };
        if site.has_lanes_for(self.fleet, Load::EmptyOnly) {
            let lanes = lanes_without(site, self.fleet, Load::EmptyOnly);
            for origin in shuffled(self.origins.clone(), random).into_iter().take(MOST_ORIGINS) {
                let after = reachable(site.nodes.len(), lanes.iter().copied(), origin);
                routes.origins.push((origin, routes.destinations.len()));
                routes
                    .destinations
                    .push(self.destinations.iter().copied().filter(|&node| after[node]).collect());
            }
        } else {
            routes.origins.extend(self.origins.iter().map(|&origin| (origin, 0)));
            routes.destinations.push(self.destinations.clone());
        }
        routes.origins.retain(|&(origin, list)| routes.destinations[list].iter().any(|&node| node != origin));
        routes
    }
}

/// The deliveries that a fleet can make.
struct Routes {
    /// Each with the index of its list of destinations.
    origins: Vec<(usize, usize)>,
    destinations: Vec<Vec<usize>>,
}

impl Routes {
    fn draw(&self, random: &mut Generator) -> (usize, usize) {
        let (origin, list) = self.origins[random.draw(self.origins.len()) - 1];
        let destinations = &self.destinations[list];
        loop {
            let destination = destinations[random.draw(destinations.len()) - 1];
            if destination != origin {
                return (origin, destination);
            }
        }
    }
}

fn lanes_without(site: &Site, fleet: usize, load: Load) -> Vec<(usize, usize)> {
    site.lanes_of(fleet)
        .filter(|(_, terms)| terms.load != load)
        .map(|(lane, _)| (lane.from, lane.to))
        .collect()
}

//! Random delivery worlds (*sites*) on which the testbed runs a standing team. A seed draws the map with its equipment,
//! the robots, a standing rule, the orders (one tote each), and the way in which the PDDL is written.

mod annex;
mod domain;
mod encoding;
mod fault;
mod headings;
mod map;
mod problem;
mod reachability;

use lamma_world::World;

use crate::rng::Rng;
pub(crate) use annex::Annex;
use encoding::Encoding;
pub(crate) use fault::Fault;
use headings::Headings;
use map::Map;
pub(crate) use reachability::{Reachability, held_by};

const MOST_ROBOTS: u64 = 20;

/// What a site has beside lanes and totes.
#[derive(Clone, Copy, Debug)]
struct Features {
    /// Its doors close behind each robot.
    closing_doors: bool,
    /// A second fact says that a door is not open.
    closed_facts: bool,
    /// Some robots are slower, and too wide for some dead ends.
    kinds: bool,
    /// How long a recharge takes, if robots have batteries.
    recharge: Option<u64>,
    /// Picking up uses the battery too.
    draining_work: bool,
    /// A fixed arm takes some totes off a shelf, or puts them onto the robot that stands there.
    arm: Option<Arm>,
    /// Some totes are wrapped on their way.
    wrapping: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Arm {
    OntoFloor,
    OntoRobot,
}

#[derive(Debug)]
pub(crate) struct Order {
    from: usize,
    to: usize,
    is_wrapped: bool,
}

/// A drawn site.
#[derive(Debug)]
pub(crate) struct Site {
    map: Map,
    features: Features,
    encoding: Encoding,
    /// Set if its robots have to turn.
    headings: Option<Headings>,
    /// The place of each robot.
    starts: Vec<usize>,
    /// The dead ends that wide robots cannot enter.
    narrow: Vec<usize>,
    chargers: Vec<usize>,
    /// A full battery, in moves. It lasts for any order, from and to any charger.
    range: usize,
    /// Where the arm stands, and where totes are wrapped.
    shelf: usize,
    wrapper: usize,
    orders: Vec<Order>,
    /// Places that may hold one robot in all.
    ward: Vec<usize>,
    /// Whether the rule about the `ward` reads which places are taken, and not where robots are.
    counts_places: bool,
}

impl Site {
    pub(crate) fn draw(rng: &mut Rng) -> Site {
        // Most teams are small, so that many sites can be tried.
        let most = if rng.chance(0.25) { MOST_ROBOTS } else { 8 };
        let robots = rng.range(2, most + 1) as usize;
        let places = 8 + robots * rng.range(2, 6) as usize;
        let map = Map::draw(rng, places);
        let features = Features {
            closing_doors: rng.chance(0.6),
            closed_facts: rng.chance(0.3),
            kinds: rng.chance(0.3),
            recharge: rng.chance(0.25).then(|| if rng.chance(0.3) { 1_000 } else { 10 }),
            draining_work: rng.chance(0.5),
            arm: rng.chance(0.3).then(|| if rng.chance(0.5) { Arm::OntoFloor } else { Arm::OntoRobot }),
            wrapping: rng.chance(0.3),
        };
        // Nothing happens at the end of a very slow lane, so a robot that goes there has chosen badly.
        let usable = rng.shuffled((0..map.places).filter(|place| !map.remote.contains(place)));
        let bays = Vec::from_iter(usable.iter().copied().filter(|&place| map.is_dead_end(place)));
        let stations = if bays.len() >= 4 && rng.chance(0.5) { &bays } else { &usable };
        let station = |rng: &mut Rng| stations[rng.range(0, stations.len() as u64) as usize];
        let order = |rng: &mut Rng| Order {
            from: station(rng),
            to: station(rng),
            is_wrapped: features.wrapping && rng.chance(0.4),
        };
        let orders = Vec::from_iter((0..4 + robots).map(|_| order(rng)));
        let ward = if rng.chance(0.35) { Vec::from_iter(bays.iter().copied().take(3)) } else { Vec::new() };
        let is_open = |place: &usize| !ward.contains(place) && map.zone_of(*place).is_none();
        let starts =
            Vec::from_iter(rng.shuffled(usable.iter().copied().filter(is_open)).into_iter().take(robots));
        Site {
            narrow: bays
                .iter()
                .rev()
                .copied()
                .take(2)
                .filter(|it| features.kinds && !starts.contains(it))
                .collect(),
            chargers: bays.iter().chain(&usable).copied().take(1 + robots / 4).collect(),
            range: 4 * map.places,
            shelf: orders[0].from,
            wrapper: station(rng),
            counts_places: rng.chance(0.5),
            encoding: Encoding::draw(rng),
            headings: None,
            map,
            features,
            starts,
            orders,
            ward,
        }
    }

    /// The files of its world, each with its name.
    pub fn files(&self) -> [(&'static str, String); 3] {
        let settings = "agent_types = [\"robot\"]\non_lost = \"be-lost\"\n".to_owned();
        [("domain.pddl", self.domain()), ("problem.pddl", self.problem()), ("world.toml", settings)]
    }

    /// The site as a world. It is written to files and loaded, as a user's world is.
    pub fn world(&self) -> Result<World, String> {
        load_world(self.files())
    }

    /// The goal of an order for the tote with this number.
    pub fn goal(&self, number: usize, order: &Order) -> String {
        let (tote, place) = (format!("t{number}"), format!("p{}", order.to));
        let wrapped = if order.is_wrapped { self.encoding.holds("wrapped", &[&tote]) } else { String::new() };
        format!("(and {wrapped} {})", self.encoding.holds("tote-at", &[&tote, &place]))
    }

    /// For each order: its goal, and the fewest steps that any plan needs for it.
    pub(crate) fn goals(&self) -> Vec<(String, usize)> {
        let goal = |(number, order): (usize, &Order)| {
            let moves = self.map.moves_between(order.from, order.to);
            (self.goal(number, order), moves + 2 * moves.min(1))
        };
        self.orders.iter().enumerate().map(goal).collect()
    }

    /// What its standing rule wants to hold always, if it has one.
    pub(crate) fn invariant(&self) -> Option<String> {
        let is_taken = |place: usize, robot: &str| {
            let place = format!("p{place}");
            match self.counts_places {
                true => self.encoding.lacks("free", &[&place]),
                false => format!(
                    "(exists ({robot} - robot) {})",
                    self.encoding.holds("robot-at", &[robot, &place])
                ),
            }
        };
        let mut pairs = Vec::new();
        for (index, &first) in self.ward.iter().enumerate() {
            for &second in &self.ward[..index] {
                pairs.push(format!("(not (and {} {}))", is_taken(first, "?a"), is_taken(second, "?b")));
            }
        }
        (!pairs.is_empty()).then(|| format!("(and {})", pairs.join(" ")))
    }
}

/// The world of these files.
pub(crate) fn load_world(files: impl IntoIterator<Item = (&'static str, String)>) -> Result<World, String> {
    let folder = tempfile::tempdir().map_err(|error| error.to_string())?;
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).map_err(|error| error.to_string())?;
    }
    World::load(folder.path()).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_site_with_headings_is_a_world_with_the_same_orders() {
        for seed in 0..10 {
            let mut site = Site::draw(&mut Rng::new(seed));
            let goals = site.goals();
            site.draw_headings(&mut Rng::new(!seed));
            let world = site.world().unwrap_or_else(|why| panic!("seed {seed}: {why}"));
            assert!(world.task.objects.iter().any(|object| object.name == "h3"), "seed {seed}");
            assert_eq!(site.goals(), goals, "seed {seed}");
        }
    }

    #[test]
    fn every_site_is_a_world_whose_places_are_connected() {
        for seed in 0..40 {
            let site = Site::draw(&mut Rng::new(seed));
            assert_eq!(site.world().map(drop), Ok(()), "seed {seed}");
            let places = 0..site.map.places;
            assert!(
                places.clone().all(|place| site.map.moves_between(0, place) < places.len()),
                "seed {seed}"
            );
            assert!(
                places.clone().all(|place| site.map.moves_between(place, 0) < places.len()),
                "seed {seed}"
            );
        }
    }
}

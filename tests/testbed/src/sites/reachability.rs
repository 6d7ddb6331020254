//! Proves that an order on a testbed's random site is impossible, from the drawn map and the true state alone. It shares
//! no reasoning with the team, so that a false proof of the team's excuses nothing.
//!
//! The proof is by relaxation: robots that can move pass through each other, need no charge, and may hand a tote over
//! anywhere. If the tote cannot arrive even so, no plan exists.

use std::collections::BTreeSet;

use lamma_planner::{GroundAct, WorldState};

use super::map::{Passage, Way};
use super::{Order, Site};

/// A site in one state, on which no step may name one of the `unusable` objects or actions.
pub(crate) struct Reachability<'a> {
    site: &'a Site,
    state: &'a WorldState,
    unusable: &'a [String],
    robots: Vec<MobileRobot>,
}

struct MobileRobot {
    name: String,
    at: usize,
    ways: Vec<Way>,
    /// The places that it can get to.
    places: BTreeSet<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Tote {
    at: usize,
    /// An index of `Reachability::robots`.
    carrier: Option<usize>,
    is_wrapped: bool,
}

/// The objects that no other step can use while this one is open.
pub(crate) fn held_by(act: &GroundAct) -> Vec<String> {
    // These name a place that their robot does not enter.
    let stays = act.action == "open-door" || act.action == "call";
    let is_shared = |name: &String| name.starts_with('h') || (stays && name.starts_with('p'));
    act.args.iter().map(ToString::to_string).filter(|name| !is_shared(name)).collect()
}

fn reachable<T: Copy + Ord>(start: T, successors: impl Fn(T) -> Vec<T>) -> BTreeSet<T> {
    let (mut seen, mut open) = (BTreeSet::from([start]), vec![start]);
    while let Some(node) = open.pop() {
        open.extend(successors(node).into_iter().filter(|next| seen.insert(*next)));
    }
    seen
}

fn neighbours(ways: &[Way], place: usize) -> Vec<usize> {
    ways.iter().filter(|way| way.from == place).map(|way| way.to).collect()
}

impl<'a> Reachability<'a> {
    pub fn new(site: &'a Site, state: &'a WorldState, unusable: &'a [String]) -> Self {
        let mut this = Reachability { site, state, unusable, robots: Vec::new() };
        let names = (0..site.starts.len()).map(|number| format!("r{number}"));
        let (mobile, stuck): (Vec<_>, Vec<_>) = names.partition(|name| this.is_usable(name));
        let blocked = this.blocked_places(&stuck);
        let is_open = |way: &Way| !blocked.contains(&way.to) && this.is_passable(way);
        let open = Vec::from_iter(site.map.ways.iter().copied().filter(is_open));
        this.robots = mobile.into_iter().map(|name| this.mobile_robot(name, &open)).collect();
        this
    }

    /// Whether it is proved that no plan fulfils the order for the tote with this number.
    pub(crate) fn refutes(&self, number: usize, order: &Order) -> bool {
        let name = format!("t{number}");
        let Some(tote) = self.tote(&name) else { return true };
        let is_delivered = |tote: &Tote| {
            tote.at == order.to && tote.carrier.is_none() && (tote.is_wrapped || !order.is_wrapped)
        };
        if !self.is_usable(&name) {
            return !is_delivered(&tote);
        }
        !reachable(tote, |tote| self.successors(tote)).iter().any(is_delivered)
    }

    fn is_usable(&self, name: &str) -> bool {
        self.unusable.iter().all(|it| it != name)
    }

    fn holds(&self, predicate: &str, args: &[&str]) -> bool {
        self.site.encoding.is_true(self.state, predicate, args)
    }

    fn place_of(&self, predicate: &str, name: &str) -> Option<usize> {
        (0..self.site.map.places).find(|place| self.holds(predicate, &[name, &format!("p{place}")]))
    }

    /// The places that are taken for good, and those that share a zone or the rule's ward with one.
    fn blocked_places(&self, stuck: &[String]) -> BTreeSet<usize> {
        let Site { map, ward, .. } = self.site;
        let held = (0..map.places).filter(|place| !self.is_usable(&format!("p{place}")));
        let occupied = stuck.iter().filter_map(|robot| self.place_of("robot-at", robot));
        let taken = BTreeSet::from_iter(held.chain(occupied));
        let groups = map.zones.iter().map(|zone| &zone[..]).chain([&ward[..]]);
        let full = groups.filter(|group| group.iter().any(|place| taken.contains(place)));
        full.flatten().chain(&taken).copied().collect()
    }

    fn is_passable(&self, way: &Way) -> bool {
        let map = &self.site.map;
        match way.passage {
            Passage::Door(door) => self.is_usable(&format!("d{door}")),
            Passage::Lift(lift) => self.is_usable(&format!("l{lift}")),
            // The ways into and out of a zone are never closed.
            Passage::Lane if map.zone_of(way.from) != map.zone_of(way.to) => true,
            Passage::Lane => self.holds("lane", &[&format!("p{}", way.from), &format!("p{}", way.to)]),
        }
    }

    fn mobile_robot(&self, name: String, open: &[Way]) -> MobileRobot {
        let at = self.place_of("robot-at", &name).expect("in the true world, a robot is always at a place");
        let fits =
            |way: &Way| !self.site.features.kinds || self.holds("may-use", &[&name, &format!("p{}", way.to)]);
        let ways = Vec::from_iter(open.iter().copied().filter(fits));
        let places = reachable(at, |place| neighbours(&ways, place));
        MobileRobot { name, at, ways, places }
    }

    /// `None` if it is on a robot that is stuck.
    fn tote(&self, name: &str) -> Option<Tote> {
        let carrier = self.robots.iter().position(|robot| self.holds("carries", &[&robot.name, name]));
        let at = match carrier {
            Some(robot) => self.robots[robot].at,
            None => self.place_of("tote-at", name).or_else(|| self.place_of("on-shelf", name))?,
        };
        Some(Tote { at, carrier, is_wrapped: self.holds("wrapped", &[name]) })
    }

    fn successors(&self, tote: Tote) -> Vec<Tote> {
        let Some(carrier) = tote.carrier else {
            let near = (0..self.robots.len()).filter(|&robot| self.robots[robot].places.contains(&tote.at));
            return near.map(|robot| Tote { carrier: Some(robot), ..tote }).collect();
        };
        let mut successors = vec![Tote { carrier: None, ..tote }];
        successors.extend(
            neighbours(&self.robots[carrier].ways, tote.at).into_iter().map(|at| Tote { at, ..tote }),
        );
        if tote.at == self.site.wrapper && self.is_usable("wrap") {
            successors.push(Tote { is_wrapped: true, ..tote });
        }
        successors
    }
}

#[cfg(test)]
mod tests {
    use super::super::Features;
    use super::super::map::Map;
    use super::*;
    use crate::rng::Rng;
    use crate::scenario::Scenario;

    /// A corridor from p0 to p5, with the door d0 between p3 and p4. r0 is at p0, the tote at p1, and r1 at p5.
    fn corridor(seed: u64) -> Site {
        let mut map = Map { places: 1, doors: 1, ..Map::default() };
        for place in 0..5 {
            map.add_dead_end(place, 1);
        }
        for way in map.ways.iter_mut().filter(|way| way.from.min(way.to) == 3) {
            way.passage = Passage::Door(0);
        }
        let drawn = Site::draw(&mut Rng::new(seed));
        Site {
            map,
            features: Features { kinds: true, wrapping: true, ..drawn.features },
            starts: vec![0, 5],
            narrow: Vec::new(),
            chargers: vec![0],
            shelf: 1,
            wrapper: 4,
            orders: vec![Order { from: 1, to: 2, is_wrapped: false }],
            ward: Vec::new(),
            ..drawn
        }
    }

    fn start(site: &Site) -> WorldState {
        Scenario::of_world(&site.world().expect("the site is a world")).start()
    }

    /// The places to which the tote's delivery is not refuted.
    fn destinations(site: &Site, state: &WorldState, unusable: &[&str], is_wrapped: bool) -> Vec<usize> {
        let unusable = Vec::from_iter(unusable.iter().map(ToString::to_string));
        let reachability = Reachability::new(site, state, &unusable);
        (0..6).filter(|&to| !reachability.refutes(0, &Order { from: 1, to, is_wrapped })).collect()
    }

    #[test]
    fn only_what_lies_behind_the_broken_part_is_refuted_in_any_encoding() {
        for seed in 0..8 {
            let site = corridor(seed);
            let state = start(&site);
            let without = |unusable: &[&str]| destinations(&site, &state, unusable, false);
            assert_eq!(without(&[]), [0, 1, 2, 3, 4, 5]);
            assert_eq!(without(&["d0"]), [0, 1, 2, 3]);
            assert_eq!(without(&["r0"]), [1, 2, 3, 4, 5]);
            assert_eq!(without(&["p3"]), [0, 1, 2]);
            assert_eq!(without(&["r0", "d0"]), [1]);
            assert_eq!(without(&["t0"]), [1]);
        }
    }

    #[test]
    fn wrapping_needs_the_machine_and_the_way_to_it() {
        let site = corridor(0);
        let without = |unusable: &[&str]| destinations(&site, &start(&site), unusable, true).len();
        assert_eq!([without(&[]), without(&["wrap"]), without(&["d0"])], [6, 0, 0]);
    }

    #[test]
    fn a_stuck_robot_fills_its_zone_and_the_ward() {
        let mut site = Site { ward: vec![0, 5], ..corridor(0) };
        assert_eq!(destinations(&site, &start(&site), &["r0"], false), [1, 2, 3, 4]);
        site.map.zones.push([1, 2]);
        assert_eq!(destinations(&site, &start(&site), &[], false).len(), 6);
        assert_eq!(destinations(&site, &start(&site), &["p2"], false), [1]);
    }

    #[test]
    fn closed_lanes_and_narrow_places_bar_the_way() {
        let site = Site { narrow: vec![1], ..corridor(0) };
        let mut state = start(&site);
        assert_eq!(destinations(&site, &state, &["r0"], false), [1]);
        state.facts.retain(|fact| fact.to_string() != site.encoding.holds("lane", &["p2", "p3"]));
        assert_eq!(destinations(&site, &state, &[], false), [0, 1, 2]);
    }

    #[test]
    fn a_step_holds_no_heading_and_no_place_that_it_only_names() {
        assert_eq!(held_by(&GroundAct::new("drive", ["r0", "p1", "p2", "h3"])), ["r0", "p1", "p2"]);
        assert_eq!(held_by(&GroundAct::new("call", ["r0", "l0", "p1", "p2"])), ["r0", "l0"]);
        assert_eq!(held_by(&GroundAct::new("open-door", ["r0", "d0", "p1", "p2"])), ["r0", "d0"]);
    }
}

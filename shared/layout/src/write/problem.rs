//! `problem.pddl`.

use std::collections::BTreeSet;

use lamma_world::{Generator, LEAST_TRAVEL_TIME};

use super::draft::Draft;
use super::kinds::station_predicate;
use super::moves::Move;
use crate::site::{Load, Service};

/// No format describes batteries.
const BATTERY: [&str; 2] = [
    "; Assumed: a full battery lasts for four hours of travel, and is charged in one.",
    "(= (drain) 0.007) (= (charging-time) 36)",
];
const FACTS_PER_LINE: usize = 5;

impl Draft {
    pub fn problem(&self) -> String {
        let names = &self.names;
        let mut problem = Generator::new(0);
        for fleet in 0..self.site.fleet_count() {
            let robots =
                names.robots.iter().zip(&self.placement.robots).filter(|(_, robot)| robot.fleet == fleet);
            let kind = names.kinds.get(fleet).map_or("robot", String::as_str);
            problem.declare_named(&Vec::from_iter(robots.map(|(name, _)| name.as_str())), kind);
        }
        problem.declare_named(&names.totes, "tote");
        problem.declare_named(&names.places, "place");
        for (names, kind) in [(&names.doors, "door"), (&names.lifts, "lift"), (&names.levels, "level")] {
            problem.declare_named(&Vec::from_iter(names.values().map(String::as_str)), kind);
        }
        problem.declare_named(&names.zones, "zone");
        problem.declare_named(&names.crossings, "crossing");
        problem.init.extend(self.robot_facts());
        for (tote, &(origin, destination)) in names.totes.iter().zip(&self.placement.totes) {
            problem.init.push(format!("(tote-at {tote} {})", names.places[origin]));
            problem.goal.push(format!("(tote-at {tote} {})", names.places[destination]));
        }
        problem.init.extend(self.station_facts());
        problem.init.extend(facts("open", names.doors.values().filter(|_| !self.site.is_controlled)));
        problem.init.extend(self.lift_facts());
        problem.init.extend(self.exclusion_facts());
        problem.init.extend((0..self.site.lanes.len()).map(|lane| self.lane_facts(lane)));
        problem.text("site")
    }

    fn robot_facts(&self) -> Vec<String> {
        let has_batteries = self.site.has_chargers();
        let mut lines = Vec::new();
        for (name, robot) in self.names.robots.iter().zip(&self.placement.robots) {
            let charge = if has_batteries { format!(" (= (charge {name}) 100)") } else { String::new() };
            lines.push(format!("(robot-at {name} {}) (empty {name}){charge}", self.names.places[robot.node]));
        }
        if has_batteries {
            lines.extend(BATTERY.map(String::from));
        }
        lines
    }

    fn station_facts(&self) -> Vec<String> {
        let place = |&node: &usize| &self.names.places[node];
        let mut lines = Vec::new();
        for service in Service::ALL.into_iter().filter(|service| self.stations.restricts(*service)) {
            let predicate = station_predicate(service);
            if !self.split.contains(predicate) {
                lines.extend(facts(predicate, self.site.offering(service).iter().map(place)));
                continue;
            }
            for fleet in 0..self.site.fleet_count() {
                lines.extend(facts(
                    &self.own(predicate, fleet),
                    self.site.offering_to(fleet, service).iter().map(place),
                ));
            }
        }
        lines.extend(facts("parking", self.parking_places().iter().map(place)));
        lines
    }

    fn lift_facts(&self) -> Vec<String> {
        let (site, names) = (&self.site, &self.names);
        let mut lines = Vec::new();
        let mut trips = BTreeSet::new();
        let lobbies = site.lobbies();
        for (index, lobbies) in &lobbies {
            let lift = &names.lifts[index];
            let levels = BTreeSet::from_iter(lobbies.iter().map(|&node| site.nodes[node].level));
            let start =
                site.lifts[*index].level.filter(|level| levels.contains(level)).or(levels.first().copied());
            lines.extend(start.map(|level| format!("(lift-at {lift} {})", names.levels[&level])));
            lines.extend(match site.is_controlled {
                true => {
                    facts("stops-at", levels.iter().map(|level| format!("{lift} {}", names.levels[level])))
                }
                false => facts("lobby", lobbies.iter().map(|&node| format!("{} {lift}", names.places[node]))),
            });
            trips.extend(levels.iter().flat_map(|&from| levels.iter().map(move |&to| (from, to))));
        }
        let on_level =
            |&node: &usize| format!("{} {}", names.places[node], names.levels[&site.nodes[node].level]);
        lines.extend(facts(
            "on-level",
            BTreeSet::from_iter(lobbies.values().flatten()).into_iter().map(on_level),
        ));
        for (from, to) in trips.into_iter().filter(|(from, to)| from != to) {
            let time = site.lift_time(from, to);
            lines.push(format!("(= (call-time {} {}) {time:.2})", names.levels[&from], names.levels[&to]));
        }
        lines
    }

    fn exclusion_facts(&self) -> Vec<String> {
        let names = &self.names;
        let occupied = BTreeSet::from_iter(self.placement.robots.iter().map(|robot| robot.node));
        let free = (0..names.places.len()).filter(|node| !occupied.contains(node));
        let mut lines = facts("free", free.map(|node| &names.places[node]));
        if !names.zones.is_empty() {
            let size = self.robot_size;
            lines.push(format!(
                "; Zones for robots that are {size} m across. One with a robot in it is not `clear`."
            ));
        }
        for (zone, nodes) in names.zones.iter().zip(&self.exclusion.zones.members) {
            lines
                .extend(facts("in-zone", nodes.iter().map(|&node| format!("{} {zone}", names.places[node]))));
            if nodes.iter().all(|node| !occupied.contains(node)) {
                lines.push(format!("(clear {zone})"));
            }
        }
        lines.extend(facts("unused", &names.crossings));
        lines
    }

    fn lane_facts(&self, index: usize) -> String {
        let lane = &self.site.lanes[index];
        let way = format!("{} {}", self.names.places[lane.from], self.names.places[lane.to]);
        let (kind, equipment) = Move::along(self, index);
        let mut parts = Vec::from_iter(lane.lift.is_none().then(|| format!("(lane {way})")));
        for (&fleet, terms) in &lane.terms {
            let time = self.site.travel_time(lane, terms).max(LEAST_TRAVEL_TIME);
            let term = match lane.lift {
                Some(lift) => format!("{} {way} {}", self.own("ride-time", fleet), self.names.lifts[&lift]),
                None => format!("{} {way}", self.own("travel-time", fleet)),
            };
            let restriction = match terms.load {
                Load::Any => None,
                Load::EmptyOnly => Some(self.own("empty-only", fleet)),
                Load::LoadedOnly => Some(self.own("loaded-only", fleet)),
            };
            let own = restriction
                .into_iter()
                .chain(self.way(fleet))
                .map(|predicate| format!("({predicate} {way})"));
            for part in [format!("(= ({term}) {time:.2})")].into_iter().chain(own) {
                if !parts.contains(&part) {
                    parts.push(part);
                }
            }
        }
        let mut line = parts.join(" ");
        if kind.is_guarded() {
            line += &format!(" (guarded {way})");
        }
        if !equipment.is_empty() {
            line += &format!("\n      ({} {way} {})", kind.predicate(), equipment.join(" "));
        }
        line
    }
}

/// Lines with a fact of the predicate for each list of arguments.
fn facts(predicate: &str, arguments: impl IntoIterator<Item = impl AsRef<str>>) -> Vec<String> {
    let facts = Vec::from_iter(
        arguments.into_iter().map(|arguments| format!("({predicate} {})", arguments.as_ref())),
    );
    facts.chunks(FACTS_PER_LINE).map(|line| line.join(" ")).collect()
}

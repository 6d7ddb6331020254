//! Everything that a world is written from.

use std::collections::{BTreeMap, BTreeSet};

use crate::exclusion::Exclusion;
use crate::names::Namer;
use crate::placement::Placement;
use crate::site::Site;
use crate::stations::Stations;

pub(crate) struct Draft {
    pub site: Site,
    pub robot_size: f64,
    pub exclusion: Exclusion,
    pub stations: Stations,
    pub placement: Placement,
    pub names: Names,
    /// The predicates and functions of which each kind of robot has its own.
    pub(super) split: BTreeSet<&'static str>,
}

/// The objects of the problem, by their indices in the site, the exclusion and the placement.
pub(crate) struct Names {
    pub robots: Vec<String>,
    /// The type of each fleet's robots; none if there is only one fleet.
    pub kinds: Vec<String>,
    pub totes: Vec<String>,
    pub places: Vec<String>,
    /// Those on lanes.
    pub doors: BTreeMap<usize, String>,
    /// Those with rides, and the levels that they serve.
    pub lifts: BTreeMap<usize, String>,
    pub levels: BTreeMap<usize, String>,
    pub zones: Vec<String>,
    pub crossings: Vec<String>,
}

impl Draft {
    pub fn new(
        site: Site,
        robot_size: f64,
        exclusion: Exclusion,
        stations: Stations,
        placement: Placement,
    ) -> Draft {
        let names = Names::new(&site, &exclusion, &placement);
        let split = super::kinds::split(&site);
        Draft { site, robot_size, exclusion, stations, placement, names, split }
    }

    /// What a fleet's domain calls a predicate or function.
    pub(super) fn own(&self, name: &str, fleet: usize) -> String {
        match self.names.kinds.get(fleet).filter(|_| self.split.contains(name)) {
            Some(kind) => format!("{name}-for-{kind}"),
            None => name.to_owned(),
        }
    }

    /// The predicate that lists a fleet's lanes and rides, if there are several fleets.
    pub(super) fn way(&self, fleet: usize) -> Option<String> {
        self.names.kinds.get(fleet).map(|kind| format!("way-for-{kind}"))
    }
}

impl Names {
    fn new(site: &Site, exclusion: &Exclusion, placement: &Placement) -> Names {
        let namer = &mut Namer::new();
        let numbered = |namer: &mut Namer, stem: &str, count: usize| {
            Vec::from_iter((1..=count).map(|number| namer.name(&format!("{stem}{number}"), stem)))
        };
        let lobbies = site.lobbies();
        let levels = BTreeSet::from_iter(lobbies.values().flatten().map(|&node| site.nodes[node].level));
        let doors = site.doors_on_lanes();
        // Of two that want the same name, the earlier gets it.
        Names {
            robots: placement.robots.iter().map(|robot| namer.name(&robot.name, "r")).collect(),
            totes: numbered(namer, "tote", placement.totes.len()),
            places: site.nodes.iter().map(|node| namer.name(&node.id, "n")).collect(),
            doors: doors.into_iter().map(|door| (door, namer.name(&site.doors[door], "door-"))).collect(),
            lifts: lobbies
                .into_keys()
                .map(|lift| (lift, namer.name(&site.lifts[lift].name, "lift-")))
                .collect(),
            levels: levels.into_iter().map(|at| (at, namer.name(&site.levels[at].name, "level-"))).collect(),
            zones: numbered(namer, "zone", exclusion.zones.members.len()),
            crossings: numbered(namer, "crossing", exclusion.crossings.members.len()),
            kinds: match site.fleet_count() {
                1 => Vec::new(),
                _ => site.fleets.iter().map(|fleet| namer.name(fleet, "fleet-")).collect(),
            },
        }
    }
}

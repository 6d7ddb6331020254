//! Checks that some robot or crew can do each job. Otherwise the planner might search until its time limit.

use std::collections::{BTreeMap, BTreeSet};

use super::reach::Reach;
use crate::error::{Result, list, suggest};
use crate::moves::Network;
use crate::site::{Job, Kind, Location, Site};

/// The robots of one kind, and where they can go.
struct Fleet<'a> {
    kind: &'a Kind,
    to_charger: &'a [f64],
    by_lanes: Regions,
    by_range: Regions,
}

struct Regions {
    of_place: Vec<usize>,
    /// The number of the fleet's robots that start in each region.
    robots: BTreeMap<usize, usize>,
}

/// What a check takes into account. Each level includes those before it.
#[derive(Clone, Copy)]
enum Level {
    Skills,
    Lanes,
    Range,
}

impl Regions {
    fn new(of_place: Vec<usize>, starts: &[usize]) -> Regions {
        let mut robots = BTreeMap::new();
        for &start in starts {
            *robots.entry(of_place[start]).or_default() += 1;
        }
        Regions { of_place, robots }
    }

    fn robots_that_reach(&self, places: &[usize]) -> usize {
        let region = self.of_place[places[0]];
        let is_one_region = places.iter().all(|&place| self.of_place[place] == region);
        self.robots.get(&region).copied().filter(|_| is_one_region).unwrap_or(0)
    }
}

impl Fleet<'_> {
    fn range(&self) -> f64 {
        self.kind.battery.map_or(f64::INFINITY, |battery| battery.range)
    }

    /// The number of robots that can work at all these places.
    fn robots_at(&self, places: &[usize], level: Level) -> usize {
        match level {
            Level::Skills => self.by_lanes.robots.values().sum(),
            Level::Lanes => self.by_lanes.robots_that_reach(places),
            Level::Range if places.iter().any(|&place| 2.0 * self.to_charger[place] > self.range()) => 0,
            Level::Range => self.by_range.robots_that_reach(places),
        }
    }
}

pub(super) fn check(site: &Site, network: &Network) -> Result<()> {
    let reaches = [false, true].map(|flies| network.moves(flies).map(|moves| Reach::of(site, moves)));
    let mut starts: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for robot in &site.robots {
        starts.entry(robot.kind).or_default().push(robot.at);
    }
    let mut fleets = BTreeMap::new();
    for (index, starts) in starts {
        let kind = &site.kinds[index];
        let Some(reach) = &reaches[usize::from(kind.flies)] else { continue };
        let regions = |range| Regions::new(reach.regions(range), &starts);
        let by_range = regions(kind.battery.map_or(f64::INFINITY, |battery| battery.range));
        fleets.insert(
            index,
            Fleet { kind, to_charger: &reach.to_charger, by_lanes: regions(f64::INFINITY), by_range },
        );
    }
    check_ends(site, &fleets)?;
    let fleets = Vec::from_iter(fleets.into_values());
    let mut checked = BTreeSet::new();
    for job in &site.jobs {
        let is_new = match site.objects[job.object].location {
            Location::At(place) => checked.insert((job.verb, Some(place))),
            Location::Station => checked.insert((job.verb, None)),
            Location::Carried { .. } => true,
        };
        if is_new && let Some(problem) = obstacle(site, &fleets, job) {
            return Err(job.label.at.error(format!("job `{}`: {problem}", job.label.text)));
        }
    }
    Ok(())
}

fn check_ends(site: &Site, fleets: &BTreeMap<usize, Fleet<'_>>) -> Result<()> {
    for robot in &site.robots {
        let (Some(end), Some(fleet)) = (robot.end, fleets.get(&robot.kind)) else { continue };
        let (name, place) = (&robot.label.text, &site.places[end].label.text);
        let is_apart = |regions: &Regions| regions.of_place[robot.at] != regions.of_place[end];
        if is_apart(&fleet.by_lanes) {
            return Err(robot
                .label
                .at
                .error(format!("robot `{name}`: no lanes lead to its end, `{place}`; add them to `lanes`")));
        }
        if is_apart(&fleet.by_range) {
            return Err(robot.label.at.error(format!(
                "robot `{name}`: its end, `{place}`, is out of range of the chargers that it can reach; raise `range`, \
                 or add a charger"
            )));
        }
    }
    Ok(())
}

/// Why no robot or crew can do the job, and what to do about it.
fn obstacle(site: &Site, fleets: &[Fleet<'_>], job: &Job) -> Option<String> {
    let (verb, location) = (&site.verbs[job.verb], site.objects[job.object].location);
    let rack = verb.tool.map(|tool| site.tools[tool].rack);
    // Each option lists places that one robot must be able to visit.
    let options: Vec<Vec<usize>> = match location {
        Location::At(place) => vec![[place].into_iter().chain(rack).collect()],
        Location::Station => {
            verb.stations.iter().map(|&place| [place].into_iter().chain(rack).collect()).collect()
        }
        Location::Carried { from, to, .. } => vec![vec![from, to]],
    };
    let roles_of = |kind: &Kind| match location {
        Location::Carried { weight, .. } => usize::from(kind.payload >= weight),
        _ => verb
            .crew
            .iter()
            .zip(0..)
            .map(|(skill, role)| usize::from(kind.skills.contains(skill)) << role)
            .sum(),
    };
    let able = Vec::from_iter(
        fleets.iter().map(|fleet| (fleet, roles_of(fleet.kind))).filter(|(_, roles)| *roles != 0),
    );
    // By Hall's theorem, a crew exists if every set of roles has at least as many robots that can fill one of them.
    let is_possible = |level: Level| {
        options.iter().any(|places| {
            let counts =
                Vec::from_iter(able.iter().map(|(fleet, roles)| (fleet.robots_at(places, level), *roles)));
            (1..1_usize << verb.crew.len()).all(|set| {
                let robots: usize =
                    counts.iter().filter(|(_, roles)| roles & set != 0).map(|(count, _)| count).sum();
                robots >= set.count_ones() as usize
            })
        })
    };
    if is_possible(Level::Range) {
        return None;
    }
    if !is_possible(Level::Skills) {
        return Some(missing_skill(site, job, location));
    }
    let places = list(options[0].iter().map(|&place| site.places[place].label.text.as_str()));
    if !is_possible(Level::Lanes) {
        return Some(format!(
            "the robots that could do it cannot reach {places}; connect their places with `lanes`"
        ));
    }
    let round_trip =
        |fleet: &Fleet<'_>| options[0].iter().map(|&place| 2.0 * fleet.to_charger[place]).fold(0.0, f64::max);
    let short =
        able.iter().find(|(fleet, _)| round_trip(fleet) > fleet.range() && round_trip(fleet).is_finite());
    Some(match short {
        Some((fleet, _)) => format!(
            "a round trip from the nearest charger to {places} is {} m, but the kind `{}` has a range of {} m; raise \
             `range`, or add a charger",
            round_trip(fleet).ceil(),
            fleet.kind.label.text,
            fleet.range()
        ),
        None => format!(
            "the robots that could do it cannot reach a charger near {places}; raise `range`, or add a charger on the way"
        ),
    })
}

fn missing_skill(site: &Site, job: &Job, location: Location) -> String {
    if let Location::Carried { weight, .. } = location {
        return format!(
            "no robot can carry a weight of {weight}; give a robot's kind a `payload` of at least {weight}"
        );
    }
    let crew = &site.verbs[job.verb].crew;
    let skills = BTreeSet::from_iter(site.team().flat_map(|(_, kind)| &kind.skills).map(String::as_str));
    match crew.iter().find(|skill| !skills.contains(skill.as_str())) {
        Some(skill) => {
            let advice =
                "add it to the `skills` of a kind that has a robot, and put `;` between skills in a CSV file";
            format!("no robot has the skill `{skill}`; {}", suggest(skill, skills, advice.into()))
        }
        None => format!(
            "its crew needs a different robot for each of {}; add a robot",
            list(crew.iter().map(String::as_str))
        ),
    }
}

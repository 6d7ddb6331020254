//! Checks that some robot or crew can do each job. Otherwise the planner might search until its time limit.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use super::fleets::{Fleet, Level, Terrain, fleets, terrains};
use super::reach::root;
use crate::error::{Result, list, suggest};
use crate::moves::Network;
use crate::site::{Job, Kind, Location, Site};

/// The fleets that can take part in a job, each with a bit for each role that it can fill.
type Able<'a> = Vec<(&'a Fleet<'a>, usize)>;
/// For the kinds that can carry a load, and a level: a number for each place, which is the same if they can relay a load
/// from one to the other.
type Relays = BTreeMap<(Vec<usize>, Level), Vec<usize>>;

pub(crate) fn check(site: &Site, network: &Network) -> Result<()> {
    let terrains = terrains(site, network);
    check_ends(site, &terrains)?;
    let mut groups = BTreeMap::new();
    let mut checked = BTreeSet::new();
    for job in &site.jobs {
        let crowd = job.by.as_ref().map(Rc::as_ptr);
        let (fleets, relays) = groups.entry(crowd).or_insert_with(|| {
            let fleets = match &job.by {
                Some(robots) => fleets(site, &terrains, robots.iter().copied()),
                None => fleets(site, &terrains, 0..site.robots.len()),
            };
            (fleets, Relays::new())
        });
        let is_new = match site.objects[job.object].location {
            Location::At(place) => checked.insert((job.verb, crowd, Some(place))),
            Location::Station => checked.insert((job.verb, crowd, None)),
            Location::Carried { .. } => true,
        };
        if !is_new && job.takes.otherwise.is_some() {
            continue;
        }
        let able = fleets.iter().map(|fleet| (fleet, roles(site, job, fleet.terrain.kind)));
        let able = Vec::from_iter(able.filter(|(_, roles)| *roles != 0));
        let problem = is_new.then(|| obstacle(site, &able, job, relays)).flatten();
        if let Some(problem) = problem.or_else(|| missing_duration(&able, job)) {
            return Err(job.label.at.error(format!("job `{}`: {problem}", job.label.text)));
        }
    }
    Ok(())
}

fn check_ends(site: &Site, terrains: &BTreeMap<usize, Terrain<'_>>) -> Result<()> {
    for robot in &site.robots {
        let (Some(end), Some(terrain)) = (robot.end, terrains.get(&robot.kind)) else { continue };
        let (name, place) = (&robot.label.text, &site.places[end].label.text);
        let is_apart = |level: Level| terrain.region(robot.at, level) != terrain.region(end, level);
        if is_apart(Level::Lanes) {
            let key = key_of_lanes(site);
            return Err(robot
                .label
                .at
                .error(format!("robot `{name}`: no lanes lead to its end, `{place}`; add them to `{key}`")));
        }
        if is_apart(Level::Range) {
            return Err(robot.label.at.error(format!(
                "robot `{name}`: its end, `{place}`, is out of range of the chargers that it can reach; raise `range`, \
                 or add a charger"
            )));
        }
    }
    Ok(())
}

fn key_of_lanes(site: &Site) -> &'static str {
    if site.distances.is_empty() { "lanes" } else { "distances" }
}

/// A bit for each role of the job that a kind can fill.
fn roles(site: &Site, job: &Job, kind: &Kind) -> usize {
    if let Location::Carried { weight, .. } = site.objects[job.object].location {
        return usize::from(kind.payload >= weight);
    }
    let skills = site.verbs[job.verb].crew.iter().enumerate();
    skills.map(|(role, skill)| usize::from(kind.skills.contains(skill)) << role).sum()
}

fn missing_duration(able: &Able<'_>, job: &Job) -> Option<String> {
    let (fleet, _) = able.iter().find(|(fleet, _)| job.takes.of(fleet.kind).is_none())?;
    Some(format!(
        "the kind `{}` could do it, but has no duration; add it to `takes`, or name the others in `by`",
        fleet.terrain.kind.label.text
    ))
}

/// Why no robot or crew can do the job, and what to do about it.
fn obstacle(site: &Site, able: &Able<'_>, job: &Job, relays: &mut Relays) -> Option<String> {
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
    // By Hall's theorem, a crew exists if every set of roles has at least as many robots that can fill one of them.
    let has_crew = |places: &[usize], level: Level| {
        let counts =
            Vec::from_iter(able.iter().map(|(fleet, roles)| (fleet.robots_at(places, level), *roles)));
        (1..1_usize << verb.crew.len()).all(|set| {
            let robots: usize =
                counts.iter().filter(|(_, roles)| roles & set != 0).map(|(count, _)| count).sum();
            robots >= if verb.shares_robots { 1 } else { set.count_ones() as usize }
        })
    };
    let mut is_possible = |level: Level| {
        if options.iter().any(|places| has_crew(places, level)) {
            return true;
        }
        let Location::Carried { from, to, .. } = location else { return false };
        let kinds = able.iter().map(|(fleet, _)| fleet.kind).collect();
        let relay = relays.entry((kinds, level)).or_insert_with(|| relay(site, able, level));
        relay[from] == relay[to]
    };
    if is_possible(Level::Range) {
        return None;
    }
    if !is_possible(Level::Skills) {
        return Some(missing_skill(site, job, able));
    }
    let places = list(options[0].iter().map(|&place| site.places[place].label.text.as_str()));
    if !is_possible(Level::Lanes) {
        let key = key_of_lanes(site);
        return Some(format!(
            "the robots that could do it cannot reach {places}; connect their places with `{key}`"
        ));
    }
    let round_trip = |terrain: &Terrain<'_>| {
        options[0].iter().map(|&place| 2.0 * terrain.to_charger[place]).fold(0.0, f64::max)
    };
    let mut terrains = able.iter().map(|(fleet, _)| fleet.terrain);
    Some(match terrains.find(|it| round_trip(it) > it.range() && round_trip(it).is_finite()) {
        Some(terrain) => format!(
            "a round trip from the nearest charger to {places} is {} m, but the kind `{}` has a range of {} m; raise \
             `range`, or add a charger",
            round_trip(terrain).ceil(),
            terrain.kind.label.text,
            terrain.range()
        ),
        None => format!(
            "the robots that could do it cannot reach a charger near {places}; raise `range`, or add a charger on the way"
        ),
    })
}

/// Numbers the places so that these robots, handing a load to each other, can carry it between those with the same number.
fn relay(site: &Site, able: &Able<'_>, level: Level) -> Vec<usize> {
    let mut parent = Vec::from_iter(0..site.places.len());
    for (fleet, _) in able {
        let mut first_of_region = BTreeMap::new();
        for place in (0..site.places.len()).filter(|&place| fleet.robots_at(&[place], level) > 0) {
            let first = *first_of_region.entry(fleet.terrain.region(place, level)).or_insert(place);
            let (a, b) = (root(&mut parent, place), root(&mut parent, first));
            parent[a] = b;
        }
    }
    (0..parent.len()).map(|place| root(&mut parent, place)).collect()
}

fn missing_skill(site: &Site, job: &Job, able: &Able<'_>) -> String {
    let robot = if job.by.is_some() { "robot in its `by`" } else { "robot" };
    if let Location::Carried { weight, .. } = site.objects[job.object].location {
        return format!(
            "no {robot} can carry a weight of {weight}; give a robot's kind a `payload` of at least {weight}"
        );
    }
    let crew = &site.verbs[job.verb].crew;
    let filled = able.iter().fold(0, |all, (_, roles)| all | roles);
    let skills = BTreeSet::from_iter(site.team().flat_map(|(_, kind)| &kind.skills).map(String::as_str));
    match crew.iter().enumerate().find(|(role, _)| filled & (1 << role) == 0) {
        Some((_, skill)) if skills.contains(skill.as_str()) => {
            format!("no {robot} has the skill `{skill}`; add a robot that has it to `by`")
        }
        Some((_, skill)) => {
            let advice =
                "add it to the `skills` of a kind that has a robot, and put `;` between skills in a CSV file";
            format!("no robot has the skill `{skill}`; {}", suggest(skill, skills, advice.into()))
        }
        None => format!(
            "its crew needs a different {robot} for each of {}; add a robot",
            list(crew.iter().map(String::as_str))
        ),
    }
}

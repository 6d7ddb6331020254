//! What `lamma new` says about an import.

use std::collections::BTreeSet;

use lamma_world::printable;

use crate::site::{DEFAULT_SPEED, Load, Service, Site};
use crate::text::list;
use crate::write::Draft;

pub(crate) const NOTHING_TO_CONTROL: &str = "doors and lifts, so --controlled has no effect";

/// A heading, and then a topic and a text on each line.
pub(crate) fn summary(draft: &Draft) -> Vec<String> {
    let site = &draft.site;
    let mut rows = equipment(draft);
    rows.extend(missing(draft).into_iter().map(|text| ("missing", text)));
    rows.extend(site.left_out.iter().map(|(what, ids)| ("left out", format!("{what}: {}", list(ids)))));
    let unread =
        site.unread.iter().map(|(key, ids)| format!("{key}, which lamma does not use: {}", list(ids)));
    rows.extend(unread.map(|text| ("left out", text)));
    rows.extend(site.remarks.iter().map(|remark| ("note", remark.clone())));
    let moved = draft.placement.robots.iter().filter(|robot| robot.is_moved);
    let moved = list(moved.map(|robot| &robot.name));
    if !moved.is_empty() {
        rows.push((
            "note",
            format!("vehicles whose start was moved because another vehicle is too close: {moved}"),
        ));
    }
    let heading = match site.fleets.is_empty() {
        true => format!("read {}", site.format),
        false => format!("read fleet {} of {}", list(&site.fleets), site.format),
    };
    let lines = rows.into_iter().map(|(topic, text)| format!("  {topic:<9}  {text}"));
    [heading].into_iter().chain(lines).map(|line| printable(&line)).collect()
}

fn equipment(draft: &Draft) -> Vec<(&'static str, String)> {
    let (site, exclusion) = (&draft.site, &draft.exclusion);
    let levels = BTreeSet::from_iter(site.nodes.iter().map(|node| node.level)).len();
    let [picks, drops, chargers] = Service::ALL.map(|service| site.offering(service).len());
    let (doors, lifts) = (site.doors_on_lanes().len(), site.lobbies().len());
    let (zones, crossings) = (&exclusion.zones.members, exclusion.crossings.members.len());
    let largest = zones.iter().map(Vec::len).max().unwrap_or(0);
    let speed = site.vehicle_speed.unwrap_or(DEFAULT_SPEED);
    let robots = list(&draft.names.robots);
    let parking = draft.parking_places().len();
    let parks = match draft.parks_idle_robots() {
        true => "used by idle robots",
        false => "not enough for every robot, so robots park only on request",
    };
    let (opened, moved) = match site.is_controlled {
        true => ("opened by the equipment each time a robot passes", ", moved and opened by the equipment"),
        false => ("assumed open until reported closed with `lamma observe`", ""),
    };
    let rows = [
        (true, "places", format!("{} on {}", site.nodes.len(), counted(levels, "level"))),
        (true, "lanes", lanes(site)),
        (picks + drops > 0, "stations", format!("{picks} for picking, {drops} for dropping")),
        (chargers > 0, "chargers", format!("{chargers}; problem.pddl uses assumed battery rates")),
        (parking > 0, "parking", format!("{}; {parks}", counted(parking, "place"))),
        (doors > 0, "doors", format!("{doors}, {opened}")),
        (lifts > 0, "lifts", format!("{lifts}, each used by one robot at a time{moved}")),
        (true, "robots", format!("{robots}; {} m across, at {speed} m/s", draft.robot_size)),
        (
            largest > 0,
            "zones",
            format!("{}, each used by one robot at a time; the largest has {largest} places", zones.len()),
        ),
        (crossings > 0, "crossings", format!("{crossings}, each used by one robot at a time")),
    ];
    let rows = rows.into_iter().filter(|row| row.0).map(|(_, topic, text)| (topic, text));
    rows.chain((0..draft.names.kinds.len()).map(|fleet| ("kind", kind(draft, fleet)))).collect()
}

fn kind(draft: &Draft, fleet: usize) -> String {
    let Draft { site, names, placement, .. } = draft;
    let robots = names.robots.iter().zip(&placement.robots).filter(|(_, robot)| robot.fleet == fleet);
    let robots = Some(list(robots.map(|(name, _)| name))).filter(|names| !names.is_empty());
    let places = site.nodes_of(fleet).into_iter().filter(|is_own| *is_own).count();
    let robots = robots.unwrap_or("no robot yet".to_owned());
    format!("{} (fleet {}): {robots}; can use {places} places", names.kinds[fleet], site.fleets[fleet])
}

fn lanes(site: &Site) -> String {
    let lanes = || site.lanes.iter().filter(|lane| lane.lift.is_none());
    let ways = BTreeSet::from_iter(lanes().map(|lane| (lane.from, lane.to)));
    let one_way = ways.iter().filter(|&&(from, to)| !ways.contains(&(to, from))).count();
    let mut text = format!("{} directed, {one_way} of them one-way", ways.len());
    for (load, vehicles) in [(Load::EmptyOnly, "empty"), (Load::LoadedOnly, "loaded")] {
        let count = lanes().filter(|lane| lane.terms.values().any(|terms| terms.load == load)).count();
        if count > 0 {
            text += &format!(", {count} for {vehicles} vehicles only");
        }
    }
    text
}

fn missing(draft: &Draft) -> Vec<String> {
    let mut missing = Vec::new();
    let size = "the robots' size, so a default is used; set it with --robot-size";
    missing.extend(draft.site.vehicle_size.is_none().then_some(size));
    missing.extend(match (&draft.stations.picks, &draft.stations.drops) {
        (None, None) => Some("stations, so totes may be picked and dropped anywhere"),
        (None, Some(_)) => Some("a pick station, so totes may be picked anywhere"),
        (Some(_), None) => Some("a separate drop station, so totes may be dropped anywhere"),
        (Some(_), Some(_)) => None,
    });
    missing.extend((!draft.site.has_chargers()).then_some("chargers, so robots have no batteries"));
    let has_equipment = !draft.names.doors.is_empty() || !draft.names.lifts.is_empty();
    missing.extend((draft.site.is_controlled && !has_equipment).then_some(NOTHING_TO_CONTROL));
    let mut missing = Vec::from_iter(missing.into_iter().map(String::from));
    for (fleet, kind) in draft.names.kinds.iter().enumerate() {
        if draft.site.has_chargers() && draft.site.offering_to(fleet, Service::Charge).is_empty() {
            missing.push(format!("a charger for {kind}, so its robots have no batteries"));
        }
    }
    missing
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

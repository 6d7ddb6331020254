//! From a map's file to a world's folder.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_world::{
    DEFAULT_ROBOTS, Deliveries, Disconnected, Map, Place, WorldError, domain_files, parse_map, printable,
    read_map_text, write_new,
};

use crate::error::{LayoutError, Result};
use crate::exclusion::Exclusion;
use crate::formats;
use crate::placement::{Placement, Request};
use crate::site::Site;
use crate::stations::Stations;
use crate::summary::{NOTHING_TO_CONTROL, summary};
use crate::text::list;
use crate::write::Draft;

/// In metres, where the file has no vehicles with a size.
const DEFAULT_ROBOT_SIZE: f64 = 1.0;

/// What `lamma new --map` is told.
#[derive(Clone, Debug)]
pub struct Options {
    /// So many robots take the place of the file's vehicles.
    pub robots: Option<usize>,
    /// Totes to deliver; one for each robot without it.
    pub jobs: Option<usize>,
    /// Of the places of robots and totes.
    pub seed: u64,
    /// A positive diameter in metres.
    pub robot_size: Option<f64>,
    /// The fleets or vehicle types that become kinds of robot, or `all`; the largest if it is empty.
    pub fleets: Vec<String>,
    /// Doors and lifts get actions without a robot.
    pub is_controlled: bool,
    /// What to do if some place cannot be reached from another.
    pub disconnected: Disconnected,
}

/// What was written.
#[derive(Clone, Debug)]
pub struct Imported {
    /// The number of places.
    pub places: usize,
    /// The number of directed lanes, without rides in lifts.
    pub lanes: usize,
    /// Lines that say what was read, left out and missing. None for a map without equipment.
    pub summary: Vec<String>,
}

enum Content {
    /// Only places and lanes.
    Map(Map),
    Site(Box<Site>),
}

/// Writes a delivery world on a map of any format. If that fails, nothing is written.
pub fn import(file: &Path, folder: &Path, options: &Options) -> std::result::Result<Imported, WorldError> {
    let invalid = |error: LayoutError| WorldError::Invalid {
        path: file.to_owned(),
        message: printable(&error.to_string()),
    };
    let text = read_map_text(file)?;
    match read(&text, options).map_err(invalid)? {
        Content::Map(map) => {
            let robots = options.robots.unwrap_or(DEFAULT_ROBOTS);
            Deliveries { robots, jobs: options.jobs.unwrap_or(robots), seed: options.seed }
                .write(&map, folder)?;
            let summary =
                Vec::from_iter(options.is_controlled.then(|| format!("missing {NOTHING_TO_CONTROL}")));
            Ok(Imported { places: map.places(), lanes: map.lanes(), summary })
        }
        Content::Site(site) => {
            let draft = draft(*site, options).map_err(invalid)?;
            let mut files = vec![("world.toml".to_owned(), draft.settings().map_err(invalid)?)];
            match &draft.domains()[..] {
                [(_, whole)] => {
                    files.extend(
                        domain_files(folder, whole).into_iter().map(|(name, text)| (name.into(), text)),
                    );
                }
                several => files.extend_from_slice(several),
            }
            files.push(("problem.pddl".to_owned(), draft.problem()));
            write_new(
                folder,
                &Vec::from_iter(files.iter().map(|(name, text)| (name.as_str(), text.as_str()))),
            )?;
            let lanes = draft.site.lanes.iter().filter(|lane| lane.lift.is_none()).count();
            Ok(Imported { places: draft.site.nodes.len(), lanes, summary: summary(&draft) })
        }
    }
}

fn read(text: &str, options: &Options) -> Result<Content> {
    let content = match formats::read(text, &options.fleets, options.is_controlled)? {
        Some(site) => Content::Site(Box::new(site)),
        None => match parse_map(text, options.disconnected).map_err(LayoutError::Map)? {
            map if map.is_in_metres() => route_graph(map, options)?,
            _ if options.robot_size.is_some() => return Err(LayoutError::GridWithSize),
            grid => Content::Map(grid),
        },
    };
    let has_fleets = matches!(&content, Content::Site(site) if !site.fleets.is_empty());
    let names_none = options.fleets.iter().all(|name| name.eq_ignore_ascii_case("all"));
    if has_fleets || names_none { Ok(content) } else { Err(LayoutError::NoFleets) }
}

/// A route graph needs more than places and lanes if robots could come too close on it.
fn route_graph(map: Map, options: &Options) -> Result<Content> {
    let site = formats::route_graph(&map);
    if options.robot_size.is_none() {
        let Exclusion { zones, crossings } = Exclusion::of(&site, DEFAULT_ROBOT_SIZE)?;
        if zones.members.is_empty() && crossings.members.is_empty() {
            return Ok(Content::Map(map));
        }
    }
    Ok(Content::Site(Box::new(site)))
}

fn draft(mut site: Site, options: &Options) -> Result<Draft> {
    site.is_controlled = options.is_controlled;
    site.merge_parallel_lanes();
    keep_connected(&mut site, options.disconnected)?;
    while remove_cabins_without_rides(&mut site) {
        keep_connected(&mut site, options.disconnected)?;
    }
    site.vehicle_size = options.robot_size.or(site.vehicle_size);
    let robot_size = site.vehicle_size.unwrap_or(DEFAULT_ROBOT_SIZE);
    let exclusion = Exclusion::of(&site, robot_size)?;
    let stations = Stations::of(&site);
    let request = Request { robots: options.robots, jobs: options.jobs, seed: options.seed, robot_size };
    let placement = Placement::draw(&site, &stations, &exclusion, request)?;
    Ok(Draft::new(site, robot_size, exclusion, stations, placement))
}

/// Checks that each fleet gets from each of its nodes to the others, and removes the nodes that no fleet has.
fn keep_connected(site: &mut Site, disconnected: Disconnected) -> Result<()> {
    keep_nodes_on_lanes(site, "nodes without a usable lane");
    for fleet in 0..site.fleet_count() {
        let is_connected =
            connected_nodes(site, fleet, disconnected).map_err(|reason| match site.fleet_count() {
                1 => unusable_map(site, reason),
                _ => unusable_map(site, format!("for the fleet `{}`, {reason}", site.fleets[fleet])),
            })?;
        for lane in site.lanes.iter_mut().filter(|lane| !is_connected[lane.from] || !is_connected[lane.to]) {
            lane.terms.remove(&fleet);
        }
        for (node, is_connected) in site.nodes.iter_mut().zip(is_connected) {
            node.services.retain(|(_, served), _| is_connected || *served != fleet);
        }
    }
    site.lanes.retain(|lane| !lane.terms.is_empty());
    keep_nodes_on_lanes(site, "nodes outside the largest connected part");
    // Together the fleets must keep to the limits of size too.
    let all = Vec::from_iter(0..site.nodes.len());
    let lanes = site.lanes.iter().map(|lane| (lane.from, lane.to)).collect();
    map(site, &all, lanes).connected_places(Disconnected::KeepLargestPart).map_err(LayoutError::Map)?;
    Ok(())
}

/// No equipment would open such a cabin. Says whether there was one.
fn remove_cabins_without_rides(site: &mut Site) -> bool {
    let ends = BTreeSet::from_iter(site.lobbies().into_values().flatten());
    let nodes = site.nodes.iter().enumerate();
    let is_kept = Vec::from_iter(nodes.map(|(index, node)| node.cabin.is_none() || ends.contains(&index)));
    for node in (0..site.nodes.len()).filter(|&node| !is_kept[node]) {
        site.leave_out_link("nodes in a lift cabin that connects no levels", site.nodes[node].id.clone());
    }
    site.keep_nodes(&is_kept);
    is_kept.contains(&false)
}

/// For each node of the site: whether it is in the largest connected part of the fleet's lanes.
fn connected_nodes(
    site: &Site,
    fleet: usize,
    disconnected: Disconnected,
) -> std::result::Result<Vec<bool>, String> {
    let mut is_connected = site.nodes_of(fleet);
    let own = Vec::from_iter((0..site.nodes.len()).filter(|&node| is_connected[node]));
    let index = |node: usize| own.partition_point(|&other| other < node);
    let lanes = site.lanes_of(fleet).map(|(lane, _)| (index(lane.from), index(lane.to))).collect();
    for (&node, is_inside) in own.iter().zip(map(site, &own, lanes).connected_places(disconnected)?) {
        is_connected[node] = is_inside;
    }
    Ok(is_connected)
}

fn map(site: &Site, nodes: &[usize], lanes: Vec<(usize, usize)>) -> Map {
    let places = nodes.iter().map(|&node| &site.nodes[node]).map(|node| Place {
        name: format!("`{}`", node.id),
        position: node.position,
        origin: format!("at {}, {}", node.position[0], node.position[1]),
    });
    Map::in_metres(places.collect(), lanes)
}

/// Adds what the file has and the map lacks, since a lane that seems to be missing may be among it.
fn unusable_map(site: &Site, mut reason: String) -> LayoutError {
    for what in &site.left_out_links {
        reason += &format!(". The import left out {what}: {}", list(&site.left_out[what]));
    }
    LayoutError::Map(reason)
}

fn keep_nodes_on_lanes(site: &mut Site, others: &'static str) {
    let mut has_lane = vec![false; site.nodes.len()];
    for lane in &site.lanes {
        has_lane[lane.from] = true;
        has_lane[lane.to] = true;
    }
    for node in (0..site.nodes.len()).filter(|&node| !has_lane[node]) {
        site.leave_out(others, site.nodes[node].id.clone());
    }
    site.keep_nodes(&has_lane);
}

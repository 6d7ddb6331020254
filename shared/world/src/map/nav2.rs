//! Route graphs of Nav2's route server: GeoJSON with a feature for each node and each directed edge.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::graph::{Map, Place};

/// Larger coordinates are no metres on Earth.
pub const MAX_COORDINATE: f64 = 1e8;
/// A typical lane is longer than this in metres, and shorter in degrees, where it is about 2 km.
const MIN_TYPICAL_LANE: f64 = 0.02;
/// The frame of a node that names none, as in Nav2.
const DEFAULT_FRAME: &str = "map";

pub(super) fn parse(text: &str) -> Result<Map, String> {
    let json: Value =
        serde_json::from_str(text).map_err(|error| format!("this is not valid JSON: {error}"))?;
    let features = json["features"].as_array().ok_or("a route graph needs a list of `features`")?;
    let numbered = || (1usize..).zip(features);
    let mut places: Vec<Place> = Vec::new();
    let mut index = BTreeMap::new();
    let mut first_frame = None;
    for (number, node) in numbered().filter(|(_, feature)| feature["geometry"]["type"] == "Point") {
        let id = id(node, "id")
            .ok_or_else(|| format!("feature {number}: a node's `properties.id` must be a whole number"))?;
        if index.insert(id, places.len()).is_some() {
            return Err(format!("feature {number}: duplicate node id {id}; give each node a unique id"));
        }
        let own = frame(node);
        let first = *first_frame.get_or_insert(own);
        if own != first {
            return Err(format!(
                "node {id} is in the frame `{own}` but {} is in the frame `{first}`, so the distance \
                 between them is unknown: \
                 transform all coordinates into one frame",
                places[0].origin
            ));
        }
        let coordinate = |axis: usize| {
            let value = node["geometry"]["coordinates"][axis].as_f64().filter(|x| x.abs() < MAX_COORDINATE);
            value.ok_or_else(|| format!("node {id} needs `coordinates` [x, y], in metres"))
        };
        let position = [coordinate(0)?, coordinate(1)?];
        places.push(Place { name: format!("n{id}"), position, origin: format!("node {id}") });
    }
    let mut lanes = BTreeSet::new();
    for (number, edge) in numbered().filter(|(_, feature)| is_edge(feature)) {
        let name = id(edge, "id").map_or_else(|| format!("feature {number}"), |id| format!("edge {id}"));
        let end = |key: &str| {
            let missing = || format!("{name} is a line, so `properties.{key}` must be a node id");
            let node = id(edge, key).ok_or_else(missing)?;
            let unknown = || format!("{name}: its `{key}` is {node}, but there is no node {node}");
            index.get(&node).copied().ok_or_else(unknown)
        };
        lanes.insert((end("startid")?, end("endid")?));
    }
    let lanes = lanes.into_iter().filter(|(from, to)| from != to).collect();
    let map = Map::in_metres(places, lanes);
    check_metres(&map)?;
    Ok(map)
}

/// Nav2 takes lines as edges and skips other geometries. An edge may also leave its geometry out.
fn is_edge(feature: &Value) -> bool {
    match feature["geometry"]["type"].as_str() {
        Some(kind) => matches!(kind, "LineString" | "MultiLineString"),
        None => ["startid", "endid"].iter().any(|key| !feature["properties"][key].is_null()),
    }
}

fn frame(node: &Value) -> &str {
    let named = node["properties"]["frame"].as_str().map(|name| name.trim().trim_start_matches('/'));
    named.filter(|name| !name.is_empty()).unwrap_or(DEFAULT_FRAME)
}

/// The lanes' lengths tell the unit. `crs` does not: Nav2 ignores it, and GIS editors write their default there.
fn check_metres(map: &Map) -> Result<(), String> {
    let mut lengths =
        Vec::from_iter(map.lanes.iter().map(|lane| map.length(*lane)).filter(|length| *length > 0.0));
    lengths.sort_by(f64::total_cmp);
    match lengths.get(lengths.len() / 2) {
        Some(median) if *median < MIN_TYPICAL_LANE => Err(format!(
            "the median lane length is {median:.6}, so the coordinates seem to be degrees of longitude and \
             latitude: \
             export the graph in metres, in the map's frame or a projection such as UTM"
        )),
        _ => Ok(()),
    }
}

/// GIS editors write ids as integers, as whole floats or as text.
fn id(feature: &Value, key: &str) -> Option<u64> {
    let value = &feature["properties"][key];
    let text = value.as_str().map(str::trim);
    value.as_u64().or_else(|| text?.parse().ok()).or_else(|| {
        let float: f64 = value.as_f64().or_else(|| text?.parse().ok())?;
        let is_exact = float.fract() == 0.0 && (0.0..2f64.powi(53)).contains(&float);
        is_exact.then_some(float as u64)
    })
}

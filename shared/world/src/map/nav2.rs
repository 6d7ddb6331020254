//! Route graphs of Nav2's route server: GeoJSON with a feature for each node and each directed edge.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::graph::{Map, Place, Travel};

/// Larger coordinates are no metres on Earth.
const MAX_COORDINATE: f64 = 1e8;

pub(super) fn parse(text: &str) -> Result<Map, String> {
    let json: Value =
        serde_json::from_str(text).map_err(|error| format!("this is not valid JSON: {error}"))?;
    let features = json["features"].as_array().ok_or("a route graph needs a list of `features`")?;
    let (nodes, edges): (Vec<_>, Vec<_>) = (1..)
        .zip(features)
        .partition(|(_, feature): &(usize, &Value)| feature["geometry"]["type"] == "Point");
    let (mut places, mut index) = (Vec::new(), BTreeMap::new());
    for (number, node) in nodes {
        let id = id(node, "id")
            .ok_or_else(|| format!("feature {number}: a node needs a whole number as `properties.id`"))?;
        if index.insert(id, places.len()).is_some() {
            return Err(format!("feature {number}: there is a node {id} already; give each node its own id"));
        }
        let coordinate = |axis: usize| {
            let value = node["geometry"]["coordinates"][axis].as_f64().filter(|x| x.abs() < MAX_COORDINATE);
            value.ok_or_else(|| format!("node {id} needs `coordinates` [x, y], in metres"))
        };
        let position = [coordinate(0)?, coordinate(1)?];
        places.push(Place { name: format!("n{id}"), position, origin: format!("node {id}") });
    }
    let mut lanes = BTreeSet::new();
    for (number, edge) in edges {
        let name = id(edge, "id").map_or_else(|| format!("feature {number}"), |id| format!("edge {id}"));
        let end = |key: &str| {
            let node = id(edge, key).ok_or_else(|| {
                format!("{name} is no Point, so it needs a node's id as `properties.{key}`")
            })?;
            let unknown = || format!("{name}: its `{key}` is {node}, but there is no node {node}");
            index.get(&node).copied().ok_or_else(unknown)
        };
        lanes.insert((end("startid")?, end("endid")?));
    }
    let lanes = lanes.into_iter().filter(|(from, to)| from != to).collect();
    Ok(Map { places, lanes, travel: Travel::Length })
}

/// GIS editors write ids as numbers or as text.
fn id(feature: &Value, key: &str) -> Option<u64> {
    let value = &feature["properties"][key];
    value.as_u64().or_else(|| value.as_str()?.trim().parse().ok())
}

//! The readers, and which of them a text is for.

mod field;
mod fleets;
mod lif;
mod opentcs;
mod refusals;
mod rmf;
mod spacing;
mod unread;
mod xml;

use lamma_world::Map;
use serde_json::Value;

use crate::error::Result;
use crate::site::{Node, Site};
use field::Field;

/// Reads a layout by its content. `None` if it is in none of the formats.
pub(crate) fn read(text: &str, fleets: &[String], is_controlled: bool) -> Result<Option<Site>> {
    refusals::check_text(text)?;
    let text = &*spacing::with_plain_spacing(text);
    let start = text.trim_start();
    if start.starts_with('<') {
        return opentcs::read(start).map(Some);
    }
    if !start.starts_with('{') {
        let is_levels = |line: &str| {
            line.split(':').next().unwrap_or_default().trim_matches([' ', '"', '\'']) == "levels"
        };
        return text.lines().any(is_levels).then(|| rmf::read(text, fleets, is_controlled)).transpose();
    }
    // The reader of route graphs reports broken JSON.
    let Ok(json) = serde_json::from_str::<Value>(text) else { return Ok(None) };
    let root = Field::root(&json);
    refusals::check_json(&root)?;
    if root.get("features").is_present() {
        Ok(None)
    } else if root.any(&["layouts", "origins", "metaInformation"]).is_present() {
        lif::read(&root, fleets).map(Some)
    } else if root.get("levels").is_present() {
        // The other reader parses the text again.
        drop(json);
        rmf::read(text, fleets, is_controlled).map(Some)
    } else {
        Err(refusals::UNKNOWN_JSON)
    }
}

/// The site of a Nav2 route graph, whose place `n7` is the node 7.
pub(crate) fn route_graph(map: &Map) -> Site {
    let mut site = Site { format: "a Nav2 route graph", ..Site::default() };
    for place in &map.places {
        let id = place.name.trim_start_matches('n').to_owned();
        site.add_node(Node { id, position: place.position, ..Node::default() });
    }
    site.lanes = map.lanes.iter().map(|&(from, to)| site.lane(from, to, &[])).collect();
    site
}

//! Maps of sites, and delivery worlds on them.

mod delivery;
mod graph;
mod grid;
mod nav2;

use std::path::Path;
use std::sync::Arc;

use lamma_pddl::read_text;

pub use delivery::{Deliveries, LEAST_TRAVEL_TIME};
pub use graph::{Disconnected, MAX_LANES, Map, Place, largest_component, reachable};
pub(crate) use grid::aisles;
pub use nav2::MAX_COORDINATE;

use crate::error::WorldError;

const MAX_FILE_MIB: u64 = 64;
const NO_FILE: &str = "there is no such file; specify the path to a site layout (LIF, openTCS or Open-RMF), \
    a Nav2 route \
                       graph (.geojson) or a Moving AI grid (.map)";

/// The text of a map's file, in any format. It keeps its no-break spaces, since orders must repeat ids exactly.
pub fn read_map_text(path: &Path) -> Result<Arc<str>, WorldError> {
    let metadata = path.metadata().map_err(WorldError::named(path, NO_FILE))?;
    if !metadata.is_file() || metadata.len() > MAX_FILE_MIB << 20 {
        return Err(WorldError::invalid(path, format!("a map file must not exceed {MAX_FILE_MIB} MiB")));
    }
    Ok(read_text(path).map_err(WorldError::io(path))?.into())
}

/// Reads a Nav2 route graph or a Moving AI grid. The content says which it is.
pub fn parse_map(text: &str, disconnected: Disconnected) -> Result<Map, String> {
    // Neither format has ids that are text.
    let text = &text.replace('\u{a0}', " ");
    let map = if text.trim_start().starts_with('{') { nav2::parse(text)? } else { grid::parse(text)? };
    let kept = map.connected_places(disconnected)?;
    Ok(map.part(&kept))
}

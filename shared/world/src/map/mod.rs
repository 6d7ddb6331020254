//! Maps of sites, and delivery worlds on them.

mod delivery;
mod graph;
mod grid;
mod nav2;

use std::path::Path;

use lamma_pddl::Source;

pub use delivery::Deliveries;
pub use graph::Map;
pub(crate) use grid::aisles;

use crate::error::WorldError;

const MAX_FILE_MIB: u64 = 64;
const NO_FILE: &str =
    "there is no such file; give the path of a Nav2 route graph (.geojson) or a Moving AI grid (.map)";

/// What to do with a map on which some place cannot be reached from another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disconnected {
    /// Fail, and name such a place.
    Refuse,
    /// Keep the largest strongly connected component.
    KeepLargestPart,
}

/// Reads a Nav2 route graph or a Moving AI grid. The content says which it is.
pub fn read_map(path: &Path, disconnected: Disconnected) -> Result<Map, WorldError> {
    let metadata = path.metadata().map_err(WorldError::named(path, NO_FILE))?;
    if !metadata.is_file() || metadata.len() > MAX_FILE_MIB << 20 {
        return Err(WorldError::invalid(path, format!("a map is a file of at most {MAX_FILE_MIB} MiB")));
    }
    let text = Source::read(path).map_err(WorldError::io(path))?.text;
    parse(&text, disconnected).map_err(|message| WorldError::invalid(path, message))
}

fn parse(text: &str, disconnected: Disconnected) -> Result<Map, String> {
    let map = if text.trim_start().starts_with('{') { nav2::parse(text)? } else { grid::parse(text)? };
    map.check_size()?;
    let Err(refusal) = map.check_connected() else { return Ok(map) };
    let part = (disconnected == Disconnected::KeepLargestPart).then(|| map.largest_part());
    part.filter(|part| part.places() > 1).ok_or(refusal)
}

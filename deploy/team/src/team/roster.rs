//! The file by which a standing team's coordinator tells its supervisor which robots exist.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The names of the robots that exist, by their places.
pub(crate) type Roster = BTreeMap<u16, String>;

pub(crate) fn path(folder: &Path) -> PathBuf {
    folder.join("roster.json")
}

/// `None` until the coordinator has written it.
pub(crate) fn read(folder: &Path) -> Option<Roster> {
    serde_json::from_slice(&std::fs::read(path(folder)).ok()?).ok()
}

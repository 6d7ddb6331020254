//! The file by which a standing team's coordinator tells its supervisor which robots exist.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_protocol::internal::is_channel;

use crate::run::spec::RunSpec;

/// The names of the robots that exist, by their slots.
pub(crate) type Roster = BTreeMap<u16, String>;

pub(crate) fn path(folder: &Path) -> PathBuf {
    folder.join("roster.json")
}

/// `None` until a robot has been added or removed.
pub(crate) fn read(folder: &Path) -> Option<Roster> {
    read_if_changed(folder, &mut Vec::new())
}

/// `None` also if the file is still `known`, which is brought up to date.
pub(crate) fn read_if_changed(folder: &Path, known: &mut Vec<u8>) -> Option<Roster> {
    let bytes = std::fs::read(path(folder)).ok()?;
    if bytes == *known {
        return None;
    }
    *known = bytes;
    serde_json::from_slice(known.as_slice()).ok()
}

/// The robots that have slots of their own.
pub(crate) fn declared(spec: &RunSpec) -> Roster {
    let named = spec.agents().filter(|(_, name)| !name.is_empty() && !is_channel(name));
    named.map(|(agent, name)| (agent.0, name.to_owned())).collect()
}

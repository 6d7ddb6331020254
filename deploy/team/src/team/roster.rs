//! The roster: the file by which a standing team's coordinator tells its launcher which robots exist, so that the
//! launcher starts and ends their processes. A robot's *slot* is its index in the team and on the bus.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_protocol::is_channel;

use crate::run::spec::RunSpec;

/// The names of the robots that exist, by their slots.
pub(crate) type Roster = BTreeMap<u16, String>;

pub(crate) fn path(folder: &Path) -> PathBuf {
    folder.join("roster.json")
}

/// Reads the roster. `None` until a robot has been added or removed.
pub(crate) fn read(folder: &Path) -> Option<Roster> {
    read_if_changed(folder, &mut Vec::new())
}

/// Reads the roster unless the file's bytes equal `known`, which is brought up to date. `None` if it is unchanged or
/// unreadable.
pub(crate) fn read_if_changed(folder: &Path, known: &mut Vec<u8>) -> Option<Roster> {
    let bytes = std::fs::read(path(folder)).ok()?;
    if bytes == *known {
        return None;
    }
    *known = bytes;
    serde_json::from_slice(known.as_slice()).ok()
}

/// The robots that the run's settings name, without empty slots and the equipment's channels.
pub(crate) fn declared(spec: &RunSpec) -> Roster {
    let named = spec.agents().filter(|(_, name)| !name.is_empty() && !is_channel(name));
    named.map(|(agent, name)| (agent.0, name.to_owned())).collect()
}

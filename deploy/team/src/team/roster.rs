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
    serde_json::from_slice(&std::fs::read(path(folder)).ok()?).ok()
}

/// The robots that have slots of their own.
pub(crate) fn declared(spec: &RunSpec) -> Roster {
    let named = spec.agents().filter(|(_, name)| !name.is_empty() && !is_channel(name));
    named.map(|(agent, name)| (agent.0, name.to_owned())).collect()
}

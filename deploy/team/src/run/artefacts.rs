//! Small files that a run's processes leave in its folder for experiments to read.

use std::path::Path;

use lamma_bus::Bus;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::Node;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::storage::note_failed_write;

const MISSION: &str = "mission.json";

/// Stores the mission as the coordinator understands it.
pub(crate) fn write_mission(folder: &Path, mission: &MissionSpec) {
    write(&folder.join(MISSION), mission);
}

/// The mission of the run in `folder`, if it got that far.
pub fn mission(folder: &Path) -> Option<MissionSpec> {
    read(&folder.join(MISSION))
}

/// What one process used.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Usage {
    /// Messages and world states published and received.
    pub messages: u64,
    /// Peak resident set size in KiB, where the system reports it.
    pub peak_kib: Option<u64>,
}

impl Usage {
    /// Stores what this process, which owns the endpoint, has used so far.
    pub fn write(folder: &Path, bus: &dyn Bus) {
        let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
        let peak_kib = status
            .lines()
            .find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next()?.parse().ok());
        let usage = Usage { messages: bus.stats().published + bus.stats().received, peak_kib };
        write(&folder.join(format!("usage-{}.json", bus.node())), &usage);
    }

    /// Of a process that ended in order.
    pub fn read(folder: &Path, node: Node) -> Option<Usage> {
        read(&folder.join(format!("usage-{node}.json")))
    }
}

/// The run does not depend on these files, so it goes on after a failure.
fn write(path: &Path, value: &impl Serialize) {
    if let Err(error) = std::fs::write(path, serde_json::to_vec(value).unwrap_or_default()) {
        path.parent().into_iter().for_each(note_failed_write);
        tracing::warn!("cannot write {}: {error}", path.display());
    }
}

fn read<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_slice(&std::fs::read(path).ok()?).ok()
}

//! Where a robot's child may keep its ledger.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::endpoint::Endpoint;

const RESERVED_BYTES: usize = 512 << 10;

pub(super) fn path(folder: &Path, robot: &str) -> PathBuf {
    folder.join("ledgers").join(format!("{robot}.jsonl"))
}

/// Holds disk space for the children that have no ledger yet: missions are accepted before these have started.
pub fn reserve_ledgers<'a>(
    robots: impl Iterator<Item = &'a str>,
    executors: &BTreeMap<String, Endpoint>,
    folder: &Path,
) {
    for robot in robots.filter(|robot| matches!(executors.get(*robot), Some(Endpoint::Command { .. }))) {
        let ledger = path(folder, robot);
        let reserve = ledger.with_extension("jsonl.reserve");
        if !ledger.exists() && !reserve.exists() {
            // Without it the robot works for as long as the disk has room.
            let _ = std::fs::create_dir_all(folder.join("ledgers"));
            let _ = std::fs::write(reserve, vec![0; RESERVED_BYTES]);
        }
    }
}

//! A study's folder: the study with copies of its inputs, and the logs of its results.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use lamma_bus::iceoryx::sweep_stale;
use lamma_domains::seed::Seed;
use lamma_team::error::Failure;

use super::design::Design;
use crate::engine::inputs::is_same_file;
use crate::fault::write_package;
use crate::result_log::{ResultLog, write_file};

pub const STUDY: &str = "study.toml";
const SHARDS: &str = "shards";

/// The folders in which workers make drafts: hidden folders whose content is moved into place once it is complete.
const WITH_DRAFTS: [&str; 2] = ["cases", "runs"];

/// Where the repetition of a kept run goes. It counts as a draft, and is removed with those.
pub fn repeated_run(number: usize) -> String {
    format!("runs/.draft-repeated/run-{number}")
}

/// Writes the study into a folder that has its inputs, and the Python package if they import it.
pub fn fill(design: &Design, folder: &Path) -> Result<(), Failure> {
    let imports_package = |source: &Path| {
        let text = fs::read_to_string(source).unwrap_or_default();
        text.lines()
            .map(str::trim)
            .any(|line| line.starts_with("from lamma") || line.starts_with("import lamma"))
    };
    let mut scripts =
        design.inputs.files().filter(|(copy, _)| copy.extension().is_some_and(|ending| ending == "py"));
    if !folder.join("lamma").exists() && scripts.any(|(_, source)| imports_package(source)) {
        write_package(folder)?;
    }
    if is_same_file(&folder.join(STUDY), &design.file.path) {
        return Ok(());
    }
    write_file(folder, STUDY, &design.file.text())
}

/// The folders that may have a log: the study's, and those of its shards.
pub fn logs(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    std::iter::once(folder.to_path_buf()).chain(entries(&folder.join(SHARDS)))
}

/// The log of one shard, with what all others have finished. On a network file system, several hosts
/// cannot append to one file.
pub fn shard_log(fingerprint: &str, folder: &Path, name: &str) -> Result<ResultLog, Failure> {
    let mut log = ResultLog::open_across_versions(&folder.join(SHARDS).join(name), fingerprint)?;
    logs(folder).for_each(|other| log.merge_so_far(&other));
    Ok(log)
}

/// The log of the whole study, with the results of all shards, which must have ended.
pub fn whole_log(fingerprint: &str, folder: &Path) -> Result<ResultLog, Failure> {
    let mut log = ResultLog::open_across_versions(folder, fingerprint)?;
    for shard in entries(&folder.join(SHARDS)).filter(|path| path.is_dir()) {
        log.merge(&shard)?;
    }
    Ok(log)
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

fn drafts(folder: &Path) -> impl Iterator<Item = PathBuf> {
    let is_draft =
        |path: &PathBuf| path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b".draft"));
    WITH_DRAFTS.iter().flat_map(move |name| entries(&folder.join(name))).filter(is_draft)
}

/// Frees the shared memory of dead runs, if a worker may have been killed.
pub fn free_shared_memory(folder: &Path) {
    if drafts(folder).next().is_some()
        && let Err(error) = sweep_stale()
    {
        eprintln!("warning: {error}");
    }
}

/// Removes what killed workers have left.
pub fn remove_drafts(folder: &Path) {
    free_shared_memory(folder);
    for draft in drafts(folder) {
        // What cannot be removed only takes space.
        let _ = fs::remove_dir_all(draft);
    }
}

/// Waits until no other shard on this host measures, and keeps them waiting until the file is dropped. None where the
/// file system has no locks.
pub fn lock_host(folder: &Path) -> Option<File> {
    let boot = fs::read_to_string("/proc/sys/kernel/random/boot_id").unwrap_or_default();
    let name = format!(".host-{:016x}", Seed::new(0, &[&boot]).next_u64());
    let file = File::options().create(true).append(true).open(folder.join(SHARDS).join(name)).ok()?;
    file.lock().ok().map(|()| file)
}

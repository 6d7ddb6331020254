//! A study's folder: the study with copies of its inputs, and the logs of its results.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use lamma_domains::seed::Seed;
use lamma_team::error::Failure;

use super::design::Design;
use super::design::paths::{OUTPUTS, check_room};
use crate::engine::inputs::is_same_file;
use crate::fault::write_package;
use crate::result_log::{Earlier, ResultLog, write_file};

const STUDY: &str = "study.toml";
const SHARDS: &str = "shards";

/// The folders in which workers make drafts: hidden folders whose content is moved into place once it is complete.
const WITH_DRAFTS: [&str; 2] = ["cases", "runs"];

/// Whether the folder holds this study already. One that holds anything else of an experiment is refused.
pub fn holds(design: &Design, folder: &Path) -> Result<bool, Failure> {
    // Another shard may be writing. It writes the study before any output, so the outputs are looked for first.
    let has_outputs = OUTPUTS.iter().any(|name| *name != STUDY && folder.join(name).exists());
    let stored = folder.join(STUDY);
    let is_own_file = is_same_file(&stored, &design.file.path);
    let text = fs::read_to_string(&stored).ok();
    let refusal =
        |what: &str| Failure::bad_input(format!("{} holds {what}: choose another folder", folder.display()));
    match text {
        None if has_outputs => return Err(refusal("other results, or files with the names of a study's")),
        Some(text) if !is_own_file && text != design.file.text() => return Err(refusal("a different study")),
        _ => {}
    }
    check_room(&design.inputs, folder)?;
    Ok(has_outputs)
}

/// Copies the study and its inputs into a folder.
pub fn fill(design: &Design, folder: &Path) -> Result<(), Failure> {
    design.inputs.copy_to(folder)?;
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

fn open(design: &Design, folder: &Path) -> Result<ResultLog, Failure> {
    let identity = format!("study {}{}", design.file.text(), design.inputs.fingerprint()?);
    ResultLog::open(Some(folder), &identity, Earlier::Keep(&[]))
}

/// The log of one shard. On a network file system, several hosts cannot append to one file.
pub fn shard_log(design: &Design, folder: &Path, name: &str) -> Result<ResultLog, Failure> {
    open(design, &folder.join(SHARDS).join(name))
}

/// The log of the whole study, with the results of all shards, which must have ended.
pub fn whole_log(design: &Design, folder: &Path) -> Result<ResultLog, Failure> {
    let mut log = open(design, folder)?;
    for shard in entries(&folder.join(SHARDS)).filter(|path| path.is_dir()) {
        log.merge(&shard)?;
    }
    Ok(log)
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

/// Removes what killed workers have left.
pub fn remove_drafts(folder: &Path) {
    let is_draft =
        |path: &PathBuf| path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b".draft"));
    for draft in WITH_DRAFTS.iter().flat_map(|name| entries(&folder.join(name))).filter(is_draft) {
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

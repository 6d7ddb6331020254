//! A cache of the large world that this process has loaded last. A run asks for its world a dozen times, and a large
//! one takes seconds to parse.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use lamma_pddl::source::MAX_SOURCE_BYTES;
use lamma_world::{Sight, World, WorldError};

/// A world with fewer bytes in its files is parsed each time: that is quick, and its copy would hold memory.
const LEAST_BYTES: u64 = 1 << 20;

/// All that a loaded world depends on. Files are compared by content, as an edit may keep their size and time.
#[derive(PartialEq)]
struct Inputs {
    files: Vec<(PathBuf, Vec<u8>)>,
    agent_types: Vec<String>,
    sight: Sight,
}

static LAST: Mutex<Option<(Inputs, World)>> = Mutex::new(None);

/// The world in a folder, as its files are now.
pub(super) fn load(folder: &Path, agent_types: &[String], sight: Sight) -> Result<World, WorldError> {
    let Some(files) = files_if_large(folder) else { return World::load_seeing(folder, agent_types, sight) };
    let inputs = Inputs { files, agent_types: agent_types.to_vec(), sight };
    let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, world)) = last.as_ref().filter(|(known, _)| *known == inputs) {
        return Ok(world.clone());
    }
    *last = None;
    let world = World::load_seeing(folder, agent_types, sight)?;
    // A file may have changed while it was parsed.
    if files_if_large(folder).is_some_and(|files| files == inputs.files) {
        *last = Some((inputs, world.clone()));
    }
    Ok(world)
}

/// The files that may be part of the world. None also if one cannot be read, which loading then reports.
fn files_if_large(folder: &Path) -> Option<Vec<(PathBuf, Vec<u8>)>> {
    let is_named = |path: &Path, name: &str| path.file_name().is_some_and(|it| it.eq_ignore_ascii_case(name));
    let mut paths = Vec::new();
    for path in entries(folder)? {
        if is_named(&path, "robots") {
            let is_domain = |it: &PathBuf| it.extension().is_some_and(|end| end.eq_ignore_ascii_case("pddl"));
            paths.extend(entries(&path)?.into_iter().filter(is_domain));
        } else if ["domain.pddl", "problem.pddl", "world.toml"].iter().any(|name| is_named(&path, name)) {
            paths.push(path);
        }
    }
    let mut bytes = 0;
    for path in &paths {
        let is_readable = |it: &fs::Metadata| it.is_file() && it.len() <= MAX_SOURCE_BYTES as u64;
        bytes += path.metadata().ok().filter(is_readable)?.len();
    }
    if bytes < LEAST_BYTES {
        return None;
    }
    paths.sort();
    paths.into_iter().map(|path| fs::read(&path).ok().map(|content| (path, content))).collect()
}

fn entries(folder: &Path) -> Option<Vec<PathBuf>> {
    fs::read_dir(folder).ok()?.map(|entry| entry.ok().map(|entry| entry.path())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_of_a_large_world_is_seen_though_it_keeps_the_size() {
        let folder = tempfile::tempdir().unwrap();
        let domain = "(define (domain site) (:requirements :typing) (:types robot)
            (:predicates (rested ?r - robot)) (:action rest :parameters (?r - robot) :effect (rested ?r)))";
        fs::write(folder.path().join("domain.pddl"), domain).unwrap();
        let comments = format!("# {}\n", "x".repeat(1022)).repeat(1024);
        fs::write(folder.path().join("world.toml"), comments).unwrap();
        for robot in ["r1", "r1", "r2"] {
            let problem = format!("(define (problem day) (:domain site) (:objects {robot} - robot) (:init))");
            fs::write(folder.path().join("problem.pddl"), problem).unwrap();
            assert!(files_if_large(folder.path()).is_some());
            let world = load(folder.path(), &[], Sight::AsDeclared).unwrap();
            assert_eq!(world.task.agents[0].name.as_str(), robot);
        }
    }
}

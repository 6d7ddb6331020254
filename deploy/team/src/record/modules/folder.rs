//! Writes and reads `modules/` in a run's folder, which has a numbered text file for each call of one of the LaMMA-P
//! paper's modules. The next number comes from the files that are there, so a restarted coordinator goes on where it
//! was.

use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};
use std::{fs, io};

use super::entry::{Module, ModuleCall};
use crate::run::spec::domain_file;

/// The folder's name in the folder of a run.
const FOLDER: &str = "modules";

/// The most numbered files; beyond it the oldest are removed. A single run stays below it, and a standing team keeps
/// its newest.
const MOST_FILES: usize = 128;

/// A standing team's workers read instructions side by side, and must not take the same number.
static WRITING: Mutex<()> = Mutex::new(());

/// The folder, while one thread adds to it. A run does not depend on these files, so a failure only warns.
pub(super) struct Folder {
    run: PathBuf,
    /// Numbers and names, the oldest first.
    files: VecDeque<(u64, String)>,
    _writing: MutexGuard<'static, ()>,
}

impl Folder {
    /// Opens the folder of the run in `run`, and makes it if need be.
    pub fn open(run: &Path) -> Folder {
        let _writing = WRITING.lock().unwrap_or_else(PoisonError::into_inner);
        let files = file_names(run).unwrap_or_else(|_| {
            warn_once(run, fs::create_dir(run.join(FOLDER)));
            Vec::new()
        });
        let numbered = files.into_iter().filter_map(|(number, name)| Some((number?, name)));
        Folder { run: run.to_owned(), files: numbered.collect(), _writing }
    }

    /// Adds a call, which may be a robot's. Returns the file's name.
    pub fn add(&mut self, call: &ModuleCall, robot: Option<&str>) -> String {
        let robot = robot.map(|robot| format!("-{robot}")).unwrap_or_default();
        self.write(&format!("{}{robot}.txt", call.module.in_file_names()), &call.to_string())
    }

    /// Adds a robot's PDDL problem. Returns the file's name.
    pub(crate) fn add_problem(&mut self, robot: &str, text: &str) -> String {
        self.write(&format!("problem-{robot}.pddl"), text)
    }

    /// Adds a robot's domain, and returns the file's name. None for an agent of a factored task, which keeps its domain
    /// to itself.
    pub(crate) fn add_domain(&self, robot: &str) -> Option<String> {
        let name = format!("domain-{robot}.pddl");
        let (own, path) = (domain_file(&self.run, robot), self.run.join(FOLDER).join(&name));
        // A link takes no space, but not every file system has links.
        let is_there = path.exists() || fs::hard_link(&own, &path).is_ok() || fs::copy(&own, &path).is_ok();
        is_there.then_some(name)
    }

    fn write(&mut self, ending: &str, text: &str) -> String {
        let number = self.files.back().map_or(1, |(last, _)| last.saturating_add(1));
        let (name, folder) = (format!("{number:03}-{ending}"), self.run.join(FOLDER));
        warn_once(&self.run, fs::write(folder.join(&name), text));
        self.files.push_back((number, name.clone()));
        let excess = self.files.len().saturating_sub(MOST_FILES);
        for (_, oldest) in self.files.drain(..excess) {
            warn_once(&self.run, fs::remove_file(folder.join(oldest)));
        }
        name
    }
}

/// Removes the calls of an earlier run in this folder, and nothing else.
pub(in crate::record) fn remove_calls(run: &Path) {
    for (name, _) in module_calls(run) {
        warn_once(run, fs::remove_file(run.join(FOLDER).join(name)));
    }
}

fn warn_once(run: &Path, result: io::Result<()>) {
    static WARNED: Once = Once::new();
    if let Err(error) = result {
        WARNED.call_once(|| tracing::warn!("{} is incomplete: {error}", run.join(FOLDER).display()));
    }
}

/// The plain files with their numbers, in the order of those. Domains have none, and come first.
fn file_names(run: &Path) -> io::Result<Vec<(Option<u64>, String)>> {
    let entries = fs::read_dir(run.join(FOLDER))?.flatten();
    let files = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file()));
    let names = files.filter_map(|entry| entry.file_name().into_string().ok());
    let mut names = Vec::from_iter(names.map(|name| (number_of(&name), name)));
    names.sort();
    Ok(names)
}

/// The number of a file that lamma wrote. A user's own file in the folder has none, so it is never removed as the
/// oldest.
fn number_of(name: &str) -> Option<u64> {
    let (number, rest) = name.split_once('-')?;
    let is_call = Module::ALL.iter().any(|module| rest.starts_with(module.in_file_names()));
    number.parse().ok().filter(|_| is_call || rest.starts_with("problem-"))
}

/// The calls of the run in `run` with their files' names, in their order. A problem or a domain is a call by itself.
pub fn module_calls(run: &Path) -> Vec<(String, ModuleCall)> {
    let read = |(_, name): (Option<u64>, String)| {
        let text = fs::read_to_string(run.join(FOLDER).join(&name)).ok()?;
        let call = match name.strip_suffix(".pddl") {
            Some(stem) => of_pddl(stem, text)?,
            None => ModuleCall::parse(&text)?,
        };
        Some((name, call))
    };
    file_names(run).unwrap_or_default().into_iter().filter_map(read).collect()
}

fn of_pddl(stem: &str, text: String) -> Option<ModuleCall> {
    let call = match stem.strip_prefix("domain-") {
        Some(robot) => ModuleCall::new(Module::Planner, robot, "its own domain"),
        None => {
            let (_, robot) = stem.split_once("-problem-")?;
            ModuleCall::new(Module::ProblemGenerator, "the coordinator", format!("a problem for {robot}"))
        }
    };
    Some(ModuleCall { sections: vec![("pddl".to_owned(), text)], ..call })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_go_on_and_only_the_newest_files_stay() {
        let run = tempfile::tempdir().unwrap();
        let call = ModuleCall::new(Module::Combiner, "me", "fine");
        for _ in 0..2 {
            let mut folder = Folder::open(run.path());
            (0..500).for_each(|_| drop(folder.add(&call, None)));
        }
        let calls = module_calls(run.path());
        assert_eq!(calls.len(), MOST_FILES);
        assert_eq!(calls.last(), Some(&("1000-sub-plan-combiner.txt".to_owned(), call)));
    }
}

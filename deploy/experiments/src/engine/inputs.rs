//! The files that a study or a fault campaign reads. They are copied into its folder, so that another host can repeat
//! it.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Component, Path, PathBuf};

use lamma_domains::seed::Seed;
use lamma_team::error::Failure;
use lamma_team::run::output::OutputFile;

use crate::result_log::unwritable;

/// Limits that keep a wrong path, such as a home folder, from being copied.
const MOST_BYTES: u64 = 1 << 30;
const MOST_FILES: usize = 20_000;
const DEEPEST: usize = 16;

/// Files with these endings are copied only if they are asked for by name, since the folder is meant to be passed on.
const SECRET_ENDINGS: [&str; 4] = ["pem", "key", "env", "p12"];

/// The first file in a study's folder.
pub const STUDY_LOCK: &str = ".study-lock";

/// Whether the file may hold a key, by its ending.
pub fn is_secret(path: &Path) -> bool {
    path.extension()
        .is_some_and(|ending| SECRET_ENDINGS.iter().any(|secret| ending.eq_ignore_ascii_case(secret)))
}

/// Whether the folder holds a study's results. It need not have a lock file.
fn has_results(folder: &Path) -> bool {
    let has = |name: &str| folder.join(name).exists();
    has(STUDY_LOCK) || has("study.toml") && (has("progress.jsonl") || has("shards"))
}

/// Files by the relative paths of their copies.
#[derive(Default)]
pub struct Inputs {
    sources: BTreeMap<PathBuf, PathBuf>,
    /// Files in the added folders that are not copied.
    withheld: BTreeMap<PathBuf, PathBuf>,
    bytes: u64,
}

/// The path without `.`, if it is relative and stays below the folder that it starts from.
pub fn below(path: &Path) -> Option<PathBuf> {
    let parts = Vec::from_iter(path.components().filter(|part| *part != Component::CurDir));
    let is_below = !parts.is_empty() && parts.iter().all(|part| matches!(part, Component::Normal(_)));
    is_below.then(|| parts.into_iter().collect())
}

/// The last name in a path, also in one such as `..`.
pub fn last_name(path: &Path) -> PathBuf {
    let named = if path.file_name().is_some() { Ok(path.to_path_buf()) } else { path.canonicalize() };
    named.ok().and_then(|path| path.file_name().map(PathBuf::from)).unwrap_or_else(|| "input".into())
}

impl Inputs {
    /// Adds a file, or a folder without its hidden files, Python's caches and the results of studies.
    pub fn add(&mut self, source: &Path, copy: &Path) -> Result<(), Failure> {
        let metadata = fs::metadata(source).map_err(|e| Failure::unreadable(source, &e))?;
        if metadata.is_dir() {
            return self.add_entries(source, copy, |name| !name.starts_with('.') && name != "__pycache__");
        }
        if !metadata.is_file() {
            return Err(Failure::bad_input(format!("{} is neither a file nor a folder", source.display())));
        }
        if let Some(other) = self.sources.get(copy) {
            if is_same_file(other, source) {
                return Ok(());
            }
            let (first, second, copy) = (other.display(), source.display(), copy.display());
            return Err(Failure::bad_input(format!(
                "{first} and {second} would both be copied to {copy}: \
                rename one"
            )));
        }
        if self.bytes + metadata.len() > MOST_BYTES || self.sources.len() >= MOST_FILES {
            return Err(Failure::bad_input(format!(
                "with {}, the inputs exceed {MOST_FILES} files or {} GiB: list only what the runs need",
                source.display(),
                MOST_BYTES >> 30
            )));
        }
        self.bytes += metadata.len();
        self.sources.insert(copy.into(), source.into());
        Ok(())
    }

    /// Adds the files of a world, and nothing else that lies in its folder.
    pub(crate) fn add_world(&mut self, source: &Path, copy: &Path) -> Result<(), Failure> {
        let is_read = |name: &str| {
            let name = name.to_ascii_lowercase();
            name.ends_with(".pddl") || name == "world.toml" || name == "robots"
        };
        self.add_entries(source, copy, is_read)
    }

    fn add_entries(
        &mut self,
        source: &Path,
        copy: &Path,
        is_wanted: fn(&str) -> bool,
    ) -> Result<(), Failure> {
        if copy.components().count() > DEEPEST {
            let source = source.display();
            return Err(Failure::bad_input(format!(
                "{source} is nested too deeply: is there a symbolic link loop?"
            )));
        }
        for entry in fs::read_dir(source).map_err(|e| Failure::unreadable(source, &e))? {
            let name = entry.map_err(|e| Failure::unreadable(source, &e))?.file_name();
            if is_wanted(&name.to_string_lossy()) && !has_results(&source.join(&name)) {
                self.add(&source.join(&name), &copy.join(&name))?;
            }
        }
        Ok(())
    }

    /// Each copy's path with its source.
    pub fn files(&self) -> impl Iterator<Item = (&Path, &Path)> {
        self.sources.iter().map(|(copy, source)| (copy.as_path(), source.as_path()))
    }

    /// Whether the path is that of a copy, or of a folder that contains a copy.
    pub fn contains(&self, copy: &Path) -> bool {
        self.sources.keys().any(|known| known.starts_with(copy))
    }

    /// Leaves out the files for whose copy and source `is_withheld` holds, and gives the copies' paths.
    pub(crate) fn withhold(&mut self, is_withheld: impl Fn(&Path, &Path) -> bool) -> Vec<PathBuf> {
        let withheld: BTreeMap<_, _>;
        (withheld, self.sources) = std::mem::take(&mut self.sources)
            .into_iter()
            .partition(|(copy, source)| is_withheld(copy, source));
        let copies = withheld.keys().cloned().collect();
        self.withheld.extend(withheld);
        copies
    }

    /// The files whose copies are at or below these paths. A stored folder may also have copies of those that are withheld.
    pub fn part(&self, roots: &[PathBuf], with_withheld: bool) -> Inputs {
        let all = self.sources.iter().chain(self.withheld.iter().filter(|_| with_withheld));
        let below = all.filter(|(copy, _)| roots.iter().any(|root| copy.starts_with(root)));
        Inputs {
            sources: below.map(|(copy, source)| (copy.clone(), source.clone())).collect(),
            ..Inputs::default()
        }
    }

    /// All files but those with these copies.
    pub(crate) fn except(&self, copies: &[PathBuf]) -> Inputs {
        let mut sources = self.sources.clone();
        sources.retain(|copy, _| !copies.contains(copy));
        Inputs { sources, ..Inputs::default() }
    }

    /// A hash of the names and the contents.
    pub(crate) fn fingerprint(&self) -> Result<u64, Failure> {
        let mut hash = 0;
        for (copy, source) in self.files() {
            let content = fs::read(source).map_err(|e| Failure::unreadable(source, &e))?;
            hash = Seed::new(hash, &[&copy.to_string_lossy(), &String::from_utf8_lossy(&content)]).next_u64();
        }
        Ok(hash)
    }

    /// Copies the files into a folder. Several processes may do so at once.
    pub(crate) fn copy_to(&self, folder: &Path) -> Result<(), Failure> {
        for (name, source) in self.files() {
            let copy = folder.join(name);
            let unreadable = |e| Failure::unreadable(source, &e);
            let permissions = fs::metadata(source).map_err(unreadable)?.permissions();
            let content = fs::read(source).map_err(unreadable)?;
            // On a network file system, replacing a file breaks the programs that other hosts are running from it.
            let is_there = fs::metadata(&copy).is_ok_and(|there| there.permissions() == permissions)
                && fs::read(&copy).is_ok_and(|there| there == content);
            if !is_there {
                OutputFile::within(folder, name)
                    .replace(&content, Some(permissions))
                    .map_err(|e| unwritable(folder, &e))?;
            }
        }
        Ok(())
    }
}

/// Whether both paths lead to one existing file.
pub fn is_same_file(a: &Path, b: &Path) -> bool {
    a.canonicalize().is_ok_and(|a| b.canonicalize().is_ok_and(|b| a == b))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_paths_that_stay_below_are_kept() {
        assert_eq!(below(Path::new("./a/b/")), Some("a/b".into()));
        assert_eq!(
            ["../a", "a/../../b", "/a", "."].map(|path| below(Path::new(path))),
            [None, None, None, None]
        );
    }

    #[test]
    fn a_world_is_copied_without_its_neighbours_and_an_edit_changes_the_fingerprint() {
        let (source, copy) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        for name in ["Domain.PDDL", "robots/arm.pddl", "notes.txt", ".env"] {
            OutputFile::within(source.path(), name).write(b"a").unwrap();
        }
        let mut inputs = Inputs::default();
        inputs.add_world(source.path(), Path::new("w")).unwrap();
        inputs.copy_to(copy.path()).unwrap();
        assert!(copy.path().join("w/robots/arm.pddl").is_file() && inputs.files().count() == 2);
        let before = inputs.fingerprint().unwrap();
        fs::write(source.path().join("Domain.PDDL"), "b").unwrap();
        assert_ne!(inputs.fingerprint().unwrap(), before);
    }
}

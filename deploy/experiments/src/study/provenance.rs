//! What a run depends on beside the study's folder: lamma's version, the environment, and programs that are not copied.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};
use std::time::SystemTime;

use lamma_team::run::output::checksum;
use serde::{Deserialize, Serialize};

use super::stored::FIRST_VERSION;
use crate::engine::method::VARIABLES;
use crate::engine::path_words::{SCRIPT_ENDINGS, on_path, path_words};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Provenance {
    pub lamma: String,
    /// Those of [`VARIABLES`] that were set.
    pub environment: BTreeMap<String, String>,
    /// Each program that the run's options name, with a hash of its content.
    programs: Vec<(String, u64)>,
    /// Whether its steps continued through arrivals and faults.
    #[serde(default)]
    pub steps_continue: bool,
    /// Whether the faults that steps trigger used the logical clock.
    #[serde(default)]
    pub sequences_step_faults: bool,
}

/// The hashes of programs, by their paths and the times of their last changes.
#[derive(Default)]
pub struct ProgramHashes(Mutex<BTreeMap<(PathBuf, SystemTime), u64>>);

impl ProgramHashes {
    /// None unless the word names a script or an executable. Any other file may be one that the runs write.
    fn of(&self, word: &str, folder: &Path) -> Option<u64> {
        let file = Some(folder.join(word)).filter(|file| file.is_file()).or_else(|| on_path(word))?;
        let metadata = file.metadata().ok()?;
        if metadata.permissions().mode() & 0o111 == 0
            && !SCRIPT_ENDINGS.iter().any(|ending| word.ends_with(ending))
        {
            return None;
        }
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (file, metadata.modified().ok()?);
        if let Some(hash) = known.get(&key) {
            return Some(*hash);
        }
        let content = std::fs::read(&key.0).ok()?;
        Some(*known.entry(key).or_insert(checksum(&content)))
    }
}

impl Provenance {
    /// Of a run with these options that starts now in `folder`.
    pub fn now(options: &[String], folder: &Path, hashes: &ProgramHashes) -> Provenance {
        let variable = |name: &str| Some((name.to_string(), std::env::var(name).ok()?));
        let words =
            options.iter().flat_map(|option| path_words(option, |quoted| folder.join(quoted).exists()));
        Provenance {
            lamma: env!("CARGO_PKG_VERSION").into(),
            environment: VARIABLES.into_iter().filter_map(variable).collect(),
            programs: words.filter_map(|word| Some((word.to_string(), hashes.of(word, folder)?))).collect(),
            steps_continue: true,
            sequences_step_faults: true,
        }
    }

    pub(crate) fn is_of_this_version(&self) -> bool {
        self.lamma == env!("CARGO_PKG_VERSION") && self.steps_continue && self.sequences_step_faults
    }
}

/// In words, each thing that was not the same for all of these runs.
pub fn differences(runs: &[Option<&Provenance>]) -> Vec<String> {
    let mut found = Vec::new();
    let versions = BTreeSet::from_iter(runs.iter().map(|run| run.map(|run| run.lamma.as_str())));
    if versions.len() > 1 {
        let names = Vec::from_iter(versions.into_iter().map(|version| version.unwrap_or(FIRST_VERSION)));
        found.push(format!("versions of lamma ({})", names.join(", ")));
    }
    for name in VARIABLES {
        if BTreeSet::from_iter(runs.iter().flatten().map(|run| run.environment.get(name))).len() > 1 {
            found.push(format!("values of {name}"));
        }
    }
    let programs = Vec::from_iter(BTreeSet::from_iter(runs.iter().flatten().flat_map(|run| &run.programs)));
    let changed = programs.chunk_by(|a, b| a.0 == b.0).filter(|versions| versions.len() > 1);
    found.extend(changed.map(|versions| format!("versions of {}", versions[0].0)));
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_has_changed_is_named() {
        let run = |program: &str, hash| Provenance {
            lamma: "9".into(),
            environment: BTreeMap::new(),
            programs: vec![(program.into(), hash)],
            steps_continue: true,
            sequences_step_faults: true,
        };
        let (first, other, edited) = (run("a.py", 1), run("b.py", 2), run("a.py", 3));
        assert!(differences(&[Some(&first), Some(&other), Some(&first)]).is_empty());
        assert_eq!(
            differences(&[None, Some(&first), Some(&edited)]),
            ["versions of lamma (0.1.6, 9)", "versions of a.py"]
        );
    }
}

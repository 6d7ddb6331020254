//! A team whose folder was moved or copied, alone or with the folders around it.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::error::Failure;
use crate::run::folder::RUNS;
use crate::run::spec::RunSpec;
use crate::run::spec::stored_world::origin;
use crate::run::world::WorldSource;

/// The keys of `run.json` under which paths stand.
const PATHS: [&str; 6] = [
    "/source/Pddl/domain",
    "/source/Pddl/problem",
    "/source/Pddl/world",
    "/executors/directory",
    "/lm/lexicon",
    "/lm/prompts",
];

/// From where a team's folder was to where it is.
pub(super) struct Move {
    from: PathBuf,
    to: PathBuf,
    /// Its surroundings have come with it.
    whole_site: bool,
}

impl Move {
    /// `None` if the team is where it last ran. `directory` is where it was started from.
    pub fn of(spec: &RunSpec, folder: &Path, directory: &Path) -> Option<Move> {
        let from = spec.lm.account.as_deref()?.parent()?;
        if from.canonicalize().is_ok_and(|from| from == folder) {
            return None;
        }
        let mut moved = Move { from: from.into(), to: folder.into(), whole_site: false };
        let mut landmarks = vec![directory.join(RUNS)];
        if let WorldSource::Pddl(files) = &spec.source {
            landmarks.push(origin(files).into());
        }
        moved.whole_site = landmarks.iter().any(|path| moved.shifted(path).is_some());
        Some(moved)
    }

    /// What lies to the new folder as `path` did to the old one, if there is such a thing.
    fn shifted(&self, path: &Path) -> Option<PathBuf> {
        let (up, common) =
            self.from.ancestors().enumerate().find(|(_, ancestor)| path.starts_with(ancestor))?;
        let base = self.to.ancestors().nth(up)?;
        let shifted: PathBuf =
            base.components().chain(path.strip_prefix(common).ok()?.components()).collect();
        shifted.exists().then_some(shifted)
    }

    pub fn path(&self, path: &Path) -> PathBuf {
        self.shifted(path).filter(|_| self.whole_site || !path.exists()).unwrap_or_else(|| path.into())
    }

    pub(crate) fn spec(&self, spec: &RunSpec) -> Result<RunSpec, Failure> {
        let mut json = serde_json::to_value(spec).map_err(Failure::fault)?;
        for key in PATHS {
            json.pointer_mut(key).into_iter().for_each(|value| self.rewrite(value));
        }
        let mut moved: RunSpec = serde_json::from_value(json).map_err(Failure::fault)?;
        moved.lm.account =
            spec.lm.account.as_deref().and_then(Path::file_name).map(|name| self.to.join(name));
        Ok(moved)
    }

    fn rewrite(&self, value: &mut Value) {
        match value {
            Value::String(text) if text.starts_with('/') => {
                *text = self.path(Path::new(text)).display().to_string()
            }
            Value::Array(items) => items.iter_mut().for_each(|item| self.rewrite(item)),
            Value::Object(fields) => fields.values_mut().for_each(|field| self.rewrite(field)),
            _ => {}
        }
    }
}

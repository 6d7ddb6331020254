//! `study-history.json`: the forms that a folder's study has had. A study may grow, but what its runs were made from may
//! not change.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::design::Design;
use super::design::paths::{OUTPUTS, check_room, roots, scripts};
use super::design::task::outgrows_map;
use super::folder::{self, STUDY};
use super::numbering::Numbering;
use crate::engine::inputs::{STUDY_LOCK, is_same_file};
use crate::result_log::{fingerprint, first_line, unwritable, write_file};

const FILE: &str = "study-history.json";
const VERSION: u64 = 1;

#[derive(Serialize, Deserialize)]
struct Stored {
    /// In the first line of each log.
    fingerprint: String,
    /// Their texts, the oldest first.
    studies: Vec<String>,
    /// A hash of the last study's inputs. None for a folder in which it is part of the fingerprint.
    inputs: Option<String>,
    /// Whether each task of a file draws its own faults.
    #[serde(default)]
    draws_by_task: bool,
}

/// A folder's history, with the present design as its last study.
pub struct History {
    folder: PathBuf,
    stored: Stored,
    earlier: Vec<Design>,
    /// The folder has not had the present design before.
    pub is_new: bool,
}

fn refusal(folder: &Path, what: &str) -> Failure {
    Failure::bad_input(format!("{} contains {what}: choose another folder", folder.display()))
}

fn log_fingerprint(text: &str, inputs: u64) -> String {
    fingerprint(&format!("study {text}{inputs}"))
}

/// The forms that a folder's study has had. Empty for a folder without results, and for a damaged one, which
/// [`History::read`] reports.
pub(super) fn texts(folder: &Path) -> Vec<String> {
    match fs::read(folder.join(FILE)) {
        Ok(json) => serde_json::from_slice::<Stored>(&json).map(|it| it.studies).unwrap_or_default(),
        Err(_) if folder::logs(folder).any(|folder| first_line(&folder).is_some()) => {
            Vec::from_iter(fs::read_to_string(folder.join(STUDY)).ok())
        }
        Err(_) => Vec::new(),
    }
}

/// Whether a study reproduces the folder that it is in, and all tasks of a seed drew alike there.
fn reproduces_shared_draws(design: &Design) -> bool {
    let file = &design.file;
    file.path.ends_with(STUDY)
        && matches!(Stored::read(design, file.folder()), Ok(Some(Stored { draws_by_task: false, .. })))
}

impl Stored {
    /// None for a folder without results.
    fn read(design: &Design, folder: &Path) -> Result<Option<Stored>, Failure> {
        // Another shard may be writing. It writes the history first, so that is read last.
        let has_outputs = OUTPUTS.iter().any(|name| *name != STUDY && folder.join(name).exists());
        let logged = folder::logs(folder).find_map(|folder| first_line(&folder));
        let text = fs::read_to_string(folder.join(STUDY)).ok();
        match fs::read(folder.join(FILE)) {
            Ok(json) => {
                let damaged = |e| refusal(folder, &format!("a damaged {FILE} ({e})"));
                let json: Value = serde_json::from_slice(&json).map_err(damaged)?;
                if let Some(version) = json.get("version").filter(|version| **version != VERSION) {
                    return Err(refusal(
                        folder,
                        &format!("a {FILE} of version {version}, which needs a newer version of lamma"),
                    ));
                }
                return Stored::deserialize(json).map(Some).map_err(damaged);
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(Failure::unreadable(&folder.join(FILE), &error)),
        }
        let is_own_file = is_same_file(&folder.join(STUDY), &design.file.path);
        match (if is_own_file { Some(design.file.text()) } else { text }, logged) {
            (Some(text), Some((_, fingerprint))) => {
                Ok(Some(Stored { fingerprint, studies: vec![text], inputs: None, draws_by_task: false }))
            }
            (Some(text), None) if text != design.file.text() => Err(refusal(folder, "a different study")),
            _ if has_outputs => {
                Err(refusal(folder, "other results, or files with the same names as a study's files"))
            }
            _ => Ok(None),
        }
    }

    /// Whether the design has the inputs of the `last` study, unchanged.
    fn has_same_inputs(&self, last: &Design, design: &Design) -> Result<bool, Failure> {
        let now = design
            .inputs
            .part(&roots(&last.file), self.inputs.is_none())
            .except(&scripts(&last.file))
            .fingerprint()?;
        Ok(match &self.inputs {
            Some(then) => *then == now.to_string(),
            None => self.fingerprint == log_fingerprint(&last.file.text(), now),
        })
    }
}

impl History {
    /// Refuses a folder that holds anything else of an experiment than a part of this study. It writes nothing.
    pub fn read(design: &Design, folder: &Path) -> Result<History, Failure> {
        let (text, inputs) =
            (design.file.text(), design.inputs.except(&scripts(&design.file)).fingerprint()?);
        let empty = || Stored {
            fingerprint: log_fingerprint(&text, inputs),
            studies: Vec::new(),
            inputs: None,
            draws_by_task: !reproduces_shared_draws(design),
        };
        let stored = Stored::read(design, folder)?.unwrap_or_else(empty);
        let earlier = stored.studies.iter().map(|text| design.earlier(&folder.join(FILE), text));
        let earlier = earlier.collect::<Result<_, _>>()?;
        let is_new = stored.studies.last() != Some(&text);
        let mut history = History { folder: folder.into(), stored, earlier, is_new };
        if is_new {
            history.numbering(design)?;
        }
        let replaceable = history.earlier.last().map(|last| scripts(&last.file)).unwrap_or_default();
        check_room(&design.inputs.except(&replaceable), folder)?;
        if let Some(last) = history.earlier.last()
            && !history.stored.has_same_inputs(last, design)?
        {
            return Err(refusal(folder, "runs made with different versions of the study's files"));
        }
        history.stored.inputs = Some(inputs.to_string());
        if is_new {
            history.stored.studies.push(text);
        } else {
            history.earlier.pop();
        }
        Ok(history)
    }

    /// Makes the design the folder's study, with copies of its inputs.
    pub(crate) fn extend(design: &Design, folder: &Path) -> Result<History, Failure> {
        let lock = fs::create_dir_all(folder).and_then(|()| File::create(folder.join(STUDY_LOCK)));
        let lock = lock.map_err(|e| unwritable(folder, &e))?;
        // Some network file systems have no locks. Shards of one study write the same files anyway.
        let _ = lock.lock();
        let history = History::read(design, folder)?;
        if check_room(&design.inputs, folder).is_err() {
            eprintln!(
                "warning: the `measure_with` script has changed, but the existing runs are kept. If a method \
                 imports that script, choose another folder"
            );
        }
        // An earlier study is read with its file of tasks, so that must be there before the history is.
        design.inputs.copy_to(folder)?;
        if history.is_new || !folder.join(FILE).exists() {
            let mut json = json!(history.stored);
            json["version"] = json!(VERSION);
            write_file(folder, FILE, &format!("{json:#}\n"))?;
        }
        folder::fill(design, folder)?;
        Ok(history)
    }

    pub(crate) fn fingerprint(&self) -> &str {
        &self.stored.fingerprint
    }

    pub(crate) fn draws_by_task(&self) -> bool {
        self.stored.draws_by_task
    }

    pub(crate) fn numbering<'a>(&'a self, design: &'a Design) -> Result<Numbering<'a>, Failure> {
        Numbering::of(self.earlier.iter().chain([design]).collect()).map_err(|run| {
            let why = match self.earlier.last() {
                Some(last) if outgrows_map(&design.file, &last.file) => {
                    "since all team sizes share the map of the largest"
                }
                _ => "but an existing study can only be extended",
            };
            let what = format!("a different study (this study omits or changes run `{run}`, {why})");
            refusal(&self.folder, &what)
        })
    }
}

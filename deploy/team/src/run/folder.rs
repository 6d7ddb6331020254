//! The folder of a run: what it was told, what its processes said, what came of it.

use std::collections::hash_map::RandomState;
use std::fs::File;
use std::hash::BuildHasher;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use thiserror::Error;

use crate::error::Failure;
use crate::manifest::is_standing;
use crate::run::output::OutputFile;

/// Where runs go when nobody says otherwise, below the current folder.
pub const RUNS: &str = ".lamma/runs";

/// The file that exists, and is locked, while a standing team is written into the folder.
const CREATING: &str = "creating.lock";

const SETTINGS: &str = "run.json";

/// The subfolders that a run or a standing team may write into, or remove.
const SUBFOLDERS: [&str; 9] =
    ["faults", "journal", "ledgers", "logs", "missions", "modules", "planners", "robots", "stored-world"];

/// How the names of a run's JSON files begin.
const JSON_FILES: [&str; 12] = [
    "bridge-rules.",
    "http.",
    "mission.",
    "model.",
    "outcome.",
    "record.",
    "result.",
    "roster.",
    "run.",
    "schedule-",
    "standing",
    "usage-",
];

const OTHER_FILES: [&str; 6] =
    ["control.new", "control.sock", "coordinator.count", "lamma-live.html", "memory.txt", "simulator.count"];

/// A world would take a run's `robots` folder for its own.
const WORLD_FILES: [&str; 3] = ["domain.pddl", "problem.pddl", "world.toml"];

/// Names that are tried before giving up: two runs in the same second with the same random digits are
/// already unlikely.
const TRIES: usize = 8;

/// The folder of a run cannot be made.
#[derive(Debug, Error)]
#[error("cannot create the run folder {path} ({reason}): choose another with `--run-dir`")]
pub struct RunDirError {
    /// Which.
    pub path: PathBuf,
    /// What the system said.
    pub reason: String,
}

/// The folder of one run, which exists.
#[derive(Clone, Debug)]
pub struct RunDir {
    id: String,
    path: PathBuf,
}

impl RunDir {
    /// Makes the folder: the one `given`, or a new one below the current folder. The caller decides about a folder that
    /// holds a run already.
    pub fn create(given: Option<&Path>) -> Result<RunDir, RunDirError> {
        let run = match given {
            Some(path) => RunDir { id: fresh_id(), path: path.into() },
            None => RunDir::fresh(Path::new(RUNS))?,
        };
        let path = std::path::absolute(&run.path).map_err(|e| error(&run.path, &e))?;
        discard_unfinished_team(&path).map_err(|e| error(&path, &e))?;
        if !path.join(SETTINGS).exists() {
            claim(&path).map_err(|e| error(&run.path, &e))?;
        }
        Ok(RunDir { path, ..run })
    }

    /// Writes a standing team with `write`. If that fails or is killed, the folder can be used again.
    pub(crate) fn write_team(&self, write: impl FnOnce() -> Result<(), Failure>) -> Result<(), Failure> {
        let path = self.path.join(CREATING);
        let marker = File::create(&path).map_err(|e| Failure::io("write", &path, &e))?;
        marker.lock().map_err(|e| Failure::io("lock", &path, &e))?;
        write()?;
        std::fs::remove_file(&path).map_err(|e| Failure::io("remove", &path, &e))
    }

    fn fresh(runs: &Path) -> Result<RunDir, RunDirError> {
        std::fs::create_dir_all(runs).map_err(|e| error(runs, &e))?;
        let mut last = error(runs, &"no unused name was found");
        for _ in 0..TRIES {
            let id = fresh_id();
            let path = runs.join(&id);
            match std::fs::create_dir(&path) {
                Ok(()) => return Ok(RunDir { id, path }),
                Err(e) if e.kind() == ErrorKind::AlreadyExists => last = error(&path, &e),
                Err(e) => return Err(error(&path, &e)),
            }
        }
        Err(last)
    }

    /// When it began (UTC), the launcher's process number, and four random digits.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// The folder, from the root.
    pub fn path(&self) -> &Path {
        &self.path
    }
}

/// Makes a folder ready for a run. Refuses one in which the run would replace or change files that lamma did not write.
pub fn claim(folder: &Path) -> std::io::Result<()> {
    let refuse = |why: String| Err(std::io::Error::new(ErrorKind::AlreadyExists, why));
    if let Some(name) = WORLD_FILES.iter().find(|name| folder.join(name).exists()) {
        return refuse(format!("it has {name}, so the run's files would become part of a world"));
    }
    std::fs::create_dir_all(folder)?;
    if !is_claimed(folder) {
        for entry in folder.read_dir()? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            let is_empty = entry.path().read_dir().is_ok_and(|mut entries| entries.next().is_none());
            if is_written_by_runs(&name) && !is_empty {
                return refuse(format!("a run would overwrite its `{name}`, which lamma did not write"));
            }
        }
        // A full disk is reported by the run itself, as a deviation.
        let _ = OutputFile::within(folder, SETTINGS).reserve();
    }
    std::fs::create_dir_all(folder.join("logs"))
}

/// Whether a run has had this folder. Its files count even if nothing is reserved.
pub fn is_claimed(folder: &Path) -> bool {
    OutputFile::within(folder, SETTINGS).is_reserved()
        || folder.join(SETTINGS).is_file() && folder.join("logs").is_dir()
}

fn is_written_by_runs(name: &str) -> bool {
    let is_json = name.contains(".json") && JSON_FILES.iter().any(|start| name.starts_with(start));
    is_json || SUBFOLDERS.contains(&name) || OTHER_FILES.contains(&name)
}

/// Removes the settings of a team that was never completely written, which would make the folder look used.
fn discard_unfinished_team(folder: &Path) -> std::io::Result<()> {
    let path = folder.join(CREATING);
    let Ok(marker) = File::open(&path) else { return Ok(()) };
    if marker.try_lock().is_err() || is_standing(folder) {
        return Ok(());
    }
    // The marker goes last, so that this can be interrupted too.
    [folder.join(SETTINGS), path].iter().try_for_each(|file| match std::fs::remove_file(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    })
}

/// Where the process called `name` of the run in `folder` writes what it has to say.
pub fn log_file(folder: &Path, name: &str) -> PathBuf {
    folder.join("logs").join(format!("{name}.log"))
}

fn error(path: &Path, reason: &dyn std::fmt::Display) -> RunDirError {
    RunDirError { path: path.into(), reason: reason.to_string() }
}

fn fresh_id() -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let random = RandomState::new().hash_one(now) & 0xffff;
    format!("{}-{}-{random:04x}", utc(now.as_secs()), std::process::id())
}

/// `20261122-190507`, from seconds since 1970.
fn utc(seconds: u64) -> String {
    let time = humantime::format_rfc3339_seconds(UNIX_EPOCH + Duration::from_secs(seconds));
    time.to_string().replace(['-', ':', 'Z'], "").replace('T', "-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_become_dates() {
        for (seconds, date) in [
            (0, "19700101-000000"),
            (951_782_400, "20000229-000000"),
            (1_709_251_199, "20240229-235959"),
            (1_735_689_600, "20250101-000000"),
            (4_107_542_400, "21000301-000000"),
        ] {
            assert_eq!(utc(seconds), date, "{seconds}");
        }
    }

    #[test]
    fn a_team_that_was_not_completely_written_leaves_the_folder_free() {
        let path = std::env::temp_dir().join(format!("lamma-test-{}", fresh_id()));
        let is_used = || RunDir::create(Some(&path)).unwrap().path().join("run.json").exists();
        let run = RunDir::create(Some(&path)).unwrap();
        for is_finished in [false, true] {
            let written = run.write_team(|| {
                std::fs::write(path.join("run.json"), "{}").unwrap();
                assert!(is_used(), "its writer is still at work");
                if is_finished { Ok(()) } else { Err(Failure::fault("interrupted")) }
            });
            assert_eq!((written.is_ok(), is_used()), (is_finished, is_finished));
        }
        std::fs::remove_dir_all(&path).unwrap();
    }

    #[test]
    fn a_given_folder_is_used_and_an_impossible_one_is_named() {
        let path = std::env::temp_dir().join(format!("lamma-test-{}", fresh_id()));
        let run = RunDir::create(Some(&path)).unwrap();
        assert!(log_file(run.path(), "robot-0").parent().unwrap().is_dir());
        let beneath_a_file = path.join("file");
        std::fs::write(&beneath_a_file, "").unwrap();
        let error = RunDir::create(Some(&beneath_a_file)).unwrap_err().to_string();
        assert!(error.contains("--run-dir") && error.contains("file"), "{error}");
        std::fs::remove_dir_all(&path).unwrap();
    }
}

//! What has happened so far, for all processes of a run to see: files in a folder of the run.
//!
//! Faults that follow on others look here, and whoever judges the run finds the evidence here. It works for every
//! transport, and outlives the process that wrote it.

use std::fs::{self, File, OpenOptions};
use std::io::Write;
use std::path::{Path, PathBuf};

use lamma_protocol::Node;
use serde::{Deserialize, Serialize};

/// Proof that a fault has landed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Landing {
    /// Which fault of the run, from 1.
    pub fault: u32,
    /// Whom it hit.
    pub node: String,
    /// Its process.
    pub pid: u32,
    /// When, in microseconds of the host's monotonic clock.
    pub at_us: u64,
    /// What was done, and where in the run.
    pub what: String,
}

/// What a bad link has done to one endpoint.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Toll {
    /// Which fault of the run, from 1.
    pub fault: u32,
    /// Whose endpoint.
    pub node: String,
    /// How many statements were hit.
    pub statements: u64,
}

/// See the module.
#[derive(Clone, Debug)]
pub struct Board {
    folder: PathBuf,
}

impl Board {
    /// The board of the run in this folder; made if it is not there.
    pub fn of(run: &Path) -> std::io::Result<Board> {
        let folder = run.join("faults");
        fs::create_dir_all(&folder)?;
        Ok(Board { folder })
    }

    /// Notes that a fault lands now. False if it had landed before: then it is not to happen again.
    pub fn land(&self, landing: &Landing) -> bool {
        self.put(&format!("{}.landed", landing.fault), landing)
    }

    /// Whether the fault has landed.
    pub fn has_landed(&self, fault: u32) -> bool {
        self.folder.join(format!("{fault}.landed")).exists()
    }

    /// The proof that the fault has landed.
    pub fn landing(&self, fault: u32) -> Option<Landing> {
        read(&self.folder.join(format!("{fault}.landed")))
    }

    /// Notes what somebody else has seen of a fault: the state of a process, say.
    pub fn confirm(&self, fault: u32, what: &str) {
        self.put(&format!("{fault}.confirmed"), &what);
    }

    /// See [`Board::confirm`].
    pub fn confirmation(&self, fault: u32) -> Option<String> {
        read(&self.folder.join(format!("{fault}.confirmed")))
    }

    /// Notes that the coordinator has entered a phase.
    pub fn enter(&self, phase: &str) {
        // A phase that is entered again is known already.
        let _ = File::create_new(self.folder.join(format!("phase-{phase}")));
    }

    /// Whether the coordinator has entered the phase.
    pub(crate) fn entered(&self, phase: &str) -> bool {
        self.folder.join(format!("phase-{phase}")).exists()
    }

    /// Notes what a bad link has done to `node`.
    pub fn count(&self, node: Node, toll: &Toll) {
        self.put(&format!("{}.{node}.toll", toll.fault), toll);
    }

    /// What the fault has done to all endpoints.
    pub fn tolls(&self, fault: u32) -> Vec<Toll> {
        let start = format!("{fault}.");
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let mut files: Vec<PathBuf> = entries
            .filter(|e| e.file_name().to_str().is_some_and(|n| n.starts_with(&start) && n.ends_with(".toll")))
            .map(|e| e.path())
            .collect();
        files.sort();
        files.iter().filter_map(|file| read(file)).collect()
    }

    /// Writes a file that was not there; false if it was.
    fn put(&self, name: &str, value: &impl Serialize) -> bool {
        let path = self.folder.join(name);
        let file = OpenOptions::new().write(true).create_new(true).open(&path);
        let text = serde_json::to_vec(value).unwrap_or_default();
        match file {
            Ok(mut file) => {
                if let Err(error) = file.write_all(&text) {
                    tracing::warn!("cannot write {}: {error}", path.display());
                }
                true
            }
            Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => false,
            Err(error) => {
                tracing::warn!("cannot write {}: {error}", path.display());
                true
            }
        }
    }
}

fn read<T: for<'a> Deserialize<'a>>(path: &Path) -> Option<T> {
    serde_json::from_slice(&fs::read(path).ok()?).ok()
}

//! Writes the files that commands produce, and never replaces one that lamma did not write.
//!
//! A hidden *ledger* in the output folder has a line for each file that lamma wrote there, with a checksum. A file may be
//! replaced only while it matches one of its lines, so a file that the user has edited is safe too.

use std::fs::{self, File, Permissions};
use std::hash::Hasher;
use std::io::{self, ErrorKind, Write};
use std::path::Path;

use fnv::FnvHasher;

use crate::error::{Failure, is_shortage};

const LEDGER: &str = ".lamma-written";

/// Stands for the checksum of a file or folder whose content keeps changing.
const ANY_CONTENT: &str = "reserved";

/// Each folder of results has one of these. If the ledger lacks it, a release without ledgers began the folder.
const FIRST_FILES: [&str; 3] = ["run.json", "progress.jsonl", "study-history.json"];

/// A file that a command is about to write.
#[derive(Clone, Copy)]
pub struct OutputFile<'a> {
    /// Where its ledger is.
    folder: &'a Path,
    name: &'a Path,
    is_named_by_user: bool,
}

impl<'a> OutputFile<'a> {
    /// A file at a path that the user has given.
    pub fn at(path: &'a Path) -> Self {
        let (folder, name) = match path.parent().zip(path.file_name()) {
            Some((folder, name)) => (folder, Path::new(name)),
            None => (Path::new(""), path),
        };
        OutputFile { folder, name, is_named_by_user: true }
    }

    /// One of lamma's own files in a folder of results. The name may have subfolders, which are created.
    pub fn within(folder: &'a Path, name: &'a (impl AsRef<Path> + ?Sized)) -> Self {
        OutputFile { folder, name: name.as_ref(), is_named_by_user: false }
    }

    /// Refuses what [`write`](Self::write) would refuse, so that a command can fail before it does its work.
    pub fn check(self) -> Result<(), Failure> {
        self.refuse_foreign(None).map_err(|error| self.failure(&error))
    }

    /// Writes the file, so that a kill leaves either its old or its new content.
    pub fn write(self, bytes: &[u8]) -> Result<(), Failure> {
        self.replace(bytes, None).map_err(|error| self.failure(&error))
    }

    /// As [`write`](Self::write), with the system's error. Without `permissions`, an existing file keeps its own.
    pub fn replace(self, bytes: &[u8], permissions: Option<Permissions>) -> io::Result<()> {
        let path = self.folder.join(self.name);
        if is_stream(&path) {
            return File::options().append(true).open(&path)?.write_all(bytes);
        }
        self.refuse_foreign(Some(bytes))?;
        let parent = path.parent().unwrap_or(self.folder);
        if !self.is_named_by_user {
            fs::create_dir_all(parent)?;
        }
        // A user's file does not become lamma's by having the same content.
        if !fs::read(&path).is_ok_and(|old| old == bytes) {
            self.record(&format!("{:016x}", checksum(bytes)))?;
        }
        if path.is_symlink() {
            return fs::write(&path, bytes);
        }
        // Shards write the same files at once, so each needs a draft of its own.
        let mut draft =
            tempfile::Builder::new().prefix(".draft").make_in(parent, |it| File::create_new(it))?;
        if let Some(permissions) = permissions.or_else(|| Some(path.metadata().ok()?.permissions())) {
            draft.as_file().set_permissions(permissions)?;
        }
        draft.write_all(bytes)?;
        draft.persist(&path)?;
        Ok(())
    }

    /// Notes that whatever comes to be at this path is lamma's.
    pub fn reserve(self) -> io::Result<()> {
        self.record(ANY_CONTENT)
    }

    /// Whether [`reserve`](Self::reserve) has been called for this path.
    pub fn is_reserved(self) -> bool {
        self.checksums().iter().any(|checksum| checksum == ANY_CONTENT)
    }

    fn refuse_foreign(self, new: Option<&[u8]>) -> io::Result<()> {
        let path = self.folder.join(self.name);
        if !path.is_file() || is_stream(&path) {
            return Ok(());
        }
        let old = fs::read(&path)?;
        if old.is_empty() || new == Some(&old) {
            return Ok(());
        }
        let recorded = self.checksums();
        let why = if recorded.is_empty() {
            if !self.is_named_by_user && predates_ledgers(self.folder) {
                return Ok(());
            }
            "was not written by lamma"
        } else if recorded.contains(&format!("{:016x}", checksum(&old))) {
            return Ok(());
        } else {
            "has been edited since lamma wrote it"
        };
        let text = format!("the existing {} {why}: move it, or choose another path", self.name.display());
        Err(io::Error::new(ErrorKind::AlreadyExists, text))
    }

    fn checksums(self) -> Vec<String> {
        let ledger = fs::read(self.folder.join(LEDGER)).unwrap_or_default();
        let ending = self.line_ending();
        let text = String::from_utf8_lossy(&ledger);
        text.lines().filter_map(|line| line.strip_suffix(&ending)).map(String::from).collect()
    }

    fn record(self, checksum: &str) -> io::Result<()> {
        // The line break comes first, since a full disk may have cut the last line short.
        let line = format!("\n{checksum}{}", self.line_ending());
        let ledger = File::options().create(true).append(true).open(self.folder.join(LEDGER));
        match ledger.and_then(|mut ledger| ledger.write_all(line.as_bytes())) {
            Err(error) if is_shortage(&error) => Err(error),
            // The ledger may be another user's, as in /tmp. The file is then merely taken for the user's own.
            _ => Ok(()),
        }
    }

    fn line_ending(self) -> String {
        format!(" {}", serde_json::Value::from(self.name.to_string_lossy()))
    }

    fn failure(self, error: &io::Error) -> Failure {
        Failure::bad_input(format!("cannot write {}: {error}", self.folder.join(self.name).display()))
    }
}

/// Whether the path is a pipe, a terminal or a descriptor, which may lead to a file that the shell has opened.
fn is_stream(path: &Path) -> bool {
    let is_descriptor = ["/dev/stdout", "/dev/stderr", "/dev/fd"].iter().any(|it| path.starts_with(it));
    is_descriptor || path.metadata().is_ok_and(|metadata| !metadata.is_file())
}

fn predates_ledgers(folder: &Path) -> bool {
    let is_unrecorded =
        |name: &str| folder.join(name).is_file() && OutputFile::within(folder, name).checksums().is_empty();
    FIRST_FILES.into_iter().any(is_unrecorded)
}

/// FNV-1a, which is the same on every host and in every version.
pub fn checksum(bytes: &[u8]) -> u64 {
    let mut hasher = FnvHasher::default();
    hasher.write(bytes);
    hasher.finish()
}

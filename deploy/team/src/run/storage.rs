//! Whether a run's files are complete. A run goes on when its disk is full, but what is read from its files is then wrong.

use std::fs::{self, File};
use std::path::Path;

use lamma_planning::mission::result::{Deviation, DeviationCode};

/// An empty file, which can be made on a full disk too.
const MARK: &str = ".incomplete";
const PROBE: &str = ".probe";
/// More than a file system stores within an inode.
const PROBE_BYTES: usize = 8192;

/// Tells the launcher that a process could not write one of the run's files.
pub fn note_failed_write(folder: &Path) {
    // If even this fails, so does the launcher's probe.
    let _ = File::create(folder.join(MARK));
}

/// The deviation of a run that has ended, if its files could not all be written.
pub fn deviation(folder: &Path) -> Option<Deviation> {
    let is_marked = fs::remove_file(folder.join(MARK)).is_ok();
    let probe = fs::write(folder.join(PROBE), [b'\n'; PROBE_BYTES]);
    let _ = fs::remove_file(folder.join(PROBE));
    let why = match probe {
        Err(error) => error.to_string(),
        Ok(()) if is_marked => "the disk may have been full".into(),
        Ok(()) => return None,
    };
    Some(Deviation::new(DeviationCode::Host, format!("some of the run's files could not be written: {why}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_write_counts_once_although_there_is_room_again() {
        let folder = tempfile::tempdir().unwrap();
        note_failed_write(folder.path());
        assert!(deviation(folder.path()).is_some());
        assert_eq!(deviation(folder.path()), None);
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 0);
    }
}

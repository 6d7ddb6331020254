//! Reads a study beside the folder that it continues, whose runs keep their maps.

use std::path::Path;

use lamma_team::error::Failure;

use super::design::task::{leaves_maps_open, share_map};
use super::design::{Design, RunOption, StudyFile};
use super::folder::STUDY;
use super::history;

impl Design {
    /// Reads a study whose results go to `out`. Factors and methods may use these options of `lamma run`.
    pub fn read(path: &Path, out: Option<&Path>, options: &[RunOption]) -> Result<Design, Failure> {
        let mut file = StudyFile::read(path)?;
        if leaves_maps_open(&file) && !has_a_map_for_each_size(&file, out) {
            share_map(&mut file);
        }
        Design::of(file, options)
    }
}

/// Whether a study continues the folder `out`, or reproduces the folder that it is in, and that folder's runs have a map
/// for each team size without saying so.
fn has_a_map_for_each_size(file: &StudyFile, out: Option<&Path>) -> bool {
    let mut texts = out.map(history::texts).unwrap_or_default();
    if texts.is_empty() && file.path.ends_with(STUDY) {
        texts = history::texts(file.folder());
    }
    texts.iter().any(|text| StudyFile::parse(&file.path, text).is_ok_and(|it| leaves_maps_open(&it)))
}

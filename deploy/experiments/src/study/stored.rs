//! What the studies of earlier releases lack, and how each gap is read.
//!
//! | Up to | Missing | Read as |
//! |---|---|---|
//! | 0.1.6 | the provenance, deviations and further measures of a run; the lock file; the hash of the inputs | [`FIRST_VERSION`]; `cut_short` alone; none |
//! | 0.1.7 | `steps_continue`; the variants of a case | false; all runs have met the case's own faults |
//! | 0.1.8 | `sequences_step_faults`; the size of the map | false; unknown |
//! | 0.1.9 | the measures of jobs | none, and they do not give the answer unasked |
//! | 0.1.9 | `same_map` in a study of several team sizes | false |

use std::path::Path;

use super::design::StudyFile;
use super::design::task::leaves_maps_open;
use super::folder::STUDY;
use super::history;

/// Whether a study continues the folder `out`, or reproduces the folder that it is in, and that folder's runs have a map
/// for each team size without saying so.
pub(super) fn has_a_map_for_each_size(file: &StudyFile, out: Option<&Path>) -> bool {
    let mut texts = out.map(history::texts).unwrap_or_default();
    if texts.is_empty() && file.path.ends_with(STUDY) {
        texts = history::texts(file.folder());
    }
    texts.iter().any(|text| StudyFile::parse(&file.path, text).is_ok_and(|it| leaves_maps_open(&it)))
}

/// The only release whose runs have no provenance.
pub const FIRST_VERSION: &str = "0.1.6";

/// The scripts of stored studies may print these names. Such a script keeps its column, as a factor does.
pub const FREE_FOR_SCRIPTS: [&str; 4] = ["jobs_done", "job_share", "reward", "reward_share"];

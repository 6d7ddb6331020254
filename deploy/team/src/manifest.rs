//! How any process tells a standing team's folder from that of one run.

use std::path::Path;

/// The file that marks the folder of a standing team.
pub(crate) const STANDING: &str = "standing.json";

pub(crate) fn is_standing(folder: &Path) -> bool {
    folder.join(STANDING).is_file()
}

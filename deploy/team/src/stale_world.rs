//! Refuses a world whose site file has changed since the world was generated.

use std::path::Path;

use lamma_protocol::shell_word;
use lamma_world::{SITE_RECORD_FILE, SiteChange, SiteRecord, printable};

use crate::error::Failure;
use crate::run::spec::RunSpec;
use crate::run::world::WorldSource;

/// Call this where new work on a world begins. What continues or shows earlier work must not be refused.
pub fn refuse_stale(folder: &Path) -> Result<(), Failure> {
    let Some(SiteChange { site, changed }) = SiteRecord::change(folder)? else { return Ok(()) };
    let what = if changed.exists() { "has changed" } else { "has been removed" };
    let [world, site, changed, record] = [folder, &site, &changed, &folder.join(SITE_RECORD_FILE)]
        .map(|path| printable(&shell_word(path.display())));
    Err(Failure::bad_input(format!(
        "{changed} {what} since the world in {world} was generated. Generate it again:\n  lamma new --world {world} \
         --site {site}\nTo keep the world as it is, for example with edits of your own, detach it from its site file: \
         delete {record}"
    )))
}

/// Why the world of the team in a folder is stale, if it is. Whoever resumes the team reports what is wrong with its settings.
pub fn staleness_of_team(folder: &Path) -> Option<Failure> {
    let WorldSource::Pddl(files) = RunSpec::read_as_written(folder).ok()?.source else { return None };
    refuse_stale(files.world.and(files.problem.parent())?).err()
}

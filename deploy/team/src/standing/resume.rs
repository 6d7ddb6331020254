//! What happens to a team's folder before its processes start: it may have been moved, damaged, or its world edited.

pub(super) mod amendment;

use std::path::{Path, PathBuf};

use lamma_machine::machine::Tidy;
use lamma_standing::{MAX_FINISHED, MissionStatus, open_missions, standstill_record};
use serde_json::{Value, json};

use super::edits::adopt_world;
use super::folder::{TeamDir, write_spec};
use super::moved::Move;
use crate::error::Failure;
use crate::record::FILE;
use crate::run::spec::RunSpec;
use crate::run::spec::stored_world::origin;
use crate::run::world::{PddlFiles, WorldSource};
use crate::team::integrity::{Integrity, JournalFile};
use crate::team::journals::Kept;

/// How a team is resumed.
#[derive(Clone, Copy, Debug, Default)]
pub struct Resumption<'a> {
    /// Go on from what is left of journals that have lost records.
    pub repair: bool,
    /// The team that the arguments describe. If the team's world is gone from its place, this one's replaces it.
    pub asked: Option<&'a RunSpec>,
    /// Its settings from now on, if the options have changed them.
    pub settings: Option<&'a RunSpec>,
}

/// Makes the folder of a team that is down ready to start, and gives what the user should know.
pub fn prepare(team: &TeamDir, how: Resumption<'_>) -> Result<Vec<String>, Failure> {
    let _lock = team.lock()?;
    prepare_locked(team, how)
}

pub(super) fn prepare_locked(team: &TeamDir, how: Resumption<'_>) -> Result<Vec<String>, Failure> {
    let (folder, mut notes) = (team.path(), Vec::new());
    let mut losses = Vec::new();
    for file in ["simulator", "coordinator"].map(|of| JournalFile { folder, of }) {
        match file.examine()? {
            Integrity::Whole => {}
            Integrity::TornAt(usable) => {
                file.cut(usable)?;
                notes.push(format!("{}: a damaged last line was removed", file.path().display()));
            }
            Integrity::Lost { what, .. } if !how.repair => return Err(file.refusal(&what)),
            Integrity::Lost { usable, what } => losses.push((file, usable, what)),
        }
    }
    notes.extend(restore_surroundings(folder)?);
    notes.extend(team.recover_manifest(how.repair)?);
    let (written, mut manifest) = (RunSpec::read_as_written(folder)?, team.manifest()?);
    let mut spec = how.settings.cloned().map_or_else(|| spec_here(team), Ok)?;
    if let (WorldSource::Pddl(own), Some(WorldSource::Pddl(asked))) =
        (&mut spec.source, how.asked.map(|s| &s.source))
        && !origin(own).exists()
    {
        *own = PddlFiles { agents: own.agents.clone(), ..asked.clone() };
    }
    if let Some(moved) = Move::of(&written, &canonical(folder), &manifest.directory) {
        manifest.directory = moved.path(&manifest.directory);
        if let Some(identity) = manifest.hub.as_mut().and_then(|hub| hub.identity.as_mut()) {
            *identity = moved.path(identity);
        }
        if let Some(tls) = manifest.http.as_mut().and_then(|http| http.tls.as_mut()) {
            tls.certificate = moved.path(&tls.certificate);
            tls.key = moved.path(&tls.key);
        }
        team.write_manifest(&manifest)?;
    }
    spec.lm.note_listed_model();
    if json!(spec) != json!(written) {
        write_spec(folder, &spec)?;
    }
    if !losses.is_empty() {
        notes.extend(repair(folder, &spec, &losses)?);
    }
    notes.extend(adopt_world(team, spec, !losses.is_empty())?);
    let spec = RunSpec::read(folder)?;
    spec.check_clock()?;
    spec.check_standing_jobs()?;
    Ok(notes)
}

/// Replaces what may have been cleaned away, or emptied by a power failure, and says if that was state.
fn restore_surroundings(folder: &Path) -> Result<Option<String>, Failure> {
    for name in ["logs", "robots"] {
        std::fs::create_dir_all(folder.join(name))
            .map_err(|e| Failure::io("create", &folder.join(name), &e))?;
    }
    let record = folder.join(FILE);
    if record.metadata().is_ok_and(|file| file.len() == 0) {
        std::fs::remove_file(&record).map_err(|e| Failure::io("remove", &record, &e))?;
    }
    let archive = folder.join("missions");
    let is_lost = !archive.exists() && !JournalFile { folder, of: "coordinator" }.records().is_empty();
    Ok(is_lost.then(|| {
        format!(
            "{} is missing: only the last {MAX_FINISHED} finished missions are known, so submitting an older \
             id will run that mission again",
            archive.display()
        )
    }))
}

fn canonical(folder: &Path) -> PathBuf {
    folder.canonicalize().unwrap_or_else(|_| folder.into())
}

/// Cuts the journals to what can be used. The robots go off duty first, so that nothing is done on a wrong belief.
fn repair(
    folder: &Path,
    spec: &RunSpec,
    losses: &[(JournalFile<'_>, usize, String)],
) -> Result<Vec<String>, Failure> {
    let (own, others): (Vec<_>, Vec<_>) = losses.iter().partition(|(file, ..)| file.of == "coordinator");
    own.iter().try_for_each(|(file, usable, _)| file.cut(*usable))?;
    Kept::open(spec, folder, "coordinator")?
        .journal
        .append([standstill_record(spec.team_size())])
        .map_err(Failure::fault)?;
    others.iter().try_for_each(|(file, usable, _)| file.cut(*usable))?;
    let lost = losses.iter().map(|(file, _, what)| {
        format!("{}: {what}; the team will continue from the remaining records", file.path().display())
    });
    let advice = "all robots are now off duty: \
        correct the world state with `lamma observe`, compare `lamma status` with \
                  your own list of missions, and then run `lamma join` for each robot";
    Ok(lost.chain([advice.into()]).collect())
}

/// The team's settings, with its paths as they are where its folder is now.
fn spec_here(team: &TeamDir) -> Result<RunSpec, Failure> {
    let spec = RunSpec::read_as_written(team.path())?;
    match Move::of(&spec, &canonical(team.path()), &team.manifest()?.directory) {
        Some(moved) => moved.spec(&spec),
        None => Ok(spec),
    }
}

/// How a team compares with the one that the arguments describe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Likeness {
    /// In all settings.
    Same,
    /// Its world is the same, and other settings are not.
    SameWorld,
    /// Its world's files are gone from their place.
    WorldGone,
    /// It has another world.
    Other,
}

/// Compares a team with a spec.
pub fn likeness(team: &TeamDir, asked: &RunSpec) -> Result<Likeness, Failure> {
    let own = spec_here(team)?;
    let mut asked = asked.clone();
    // A team of a release without tidying is still the one that the same command asks for.
    if (own.options.coordinator.tidy, asked.options.coordinator.tidy) == (Tidy::Off, Tidy::Default) {
        asked.options.coordinator.tidy = Tidy::Off;
    }
    let (kept, wanted) = (settings(&own), settings(&asked));
    Ok(match (&own.source, &asked.source) {
        _ if kept == wanted => Likeness::Same,
        _ if kept["source"] == wanted["source"] => Likeness::SameWorld,
        (WorldSource::Pddl(files), WorldSource::Pddl(_)) if !origin(files).exists() => Likeness::WorldGone,
        _ => Likeness::Other,
    })
}

/// Whether a team has executors in the world of a spec, however else the two differ. If the team's world is gone from its
/// place, the same executors tell.
pub fn has_real_robots_of(team: &TeamDir, asked: &RunSpec) -> bool {
    let Ok(own) = spec_here(team).or_else(|_| RunSpec::read_as_written(team.path())) else { return false };
    !own.executors.is_empty()
        && match (&own.source, &asked.source) {
            (WorldSource::Pddl(ours), WorldSource::Pddl(theirs)) if origin(ours).exists() => {
                canonical(origin(ours)) == canonical(origin(theirs))
            }
            (WorldSource::Pddl(_), WorldSource::Pddl(_)) => json!(own.executors) == json!(asked.executors),
            (WorldSource::Household(ours), WorldSource::Household(theirs)) => ours.scene == theirs.scene,
            _ => false,
        }
}

/// A spec without what creating a team fills in, and without what its world's files decide.
fn settings(spec: &RunSpec) -> Value {
    let mut spec = RunSpec { id: String::new(), back_ms: None, ..spec.clone() };
    (spec.lm.account, spec.lm.listed_model) = (None, None);
    spec.options.robot_slots = None;
    spec.options.coordinator.choice_ms = None;
    if let WorldSource::Pddl(files) = &mut spec.source {
        files.agents.clear();
        files.task = None;
        if files.world.is_some() {
            files.domain.clear();
            files.problem.clear();
        }
    }
    json!(spec)
}

/// The missions that a team which is down has left open.
pub fn missions_left(team: &TeamDir) -> Vec<MissionStatus> {
    let records = JournalFile { folder: team.path(), of: "coordinator" }.records();
    open_missions(records.iter().map(String::as_str))
}

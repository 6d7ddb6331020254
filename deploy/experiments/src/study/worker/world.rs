//! Writes the world of a study's case in a worker process, from a shipped example, a map, a site file or the user's
//! generator command. A `Subject` is a task with its seed.

use std::path::Path;
use std::time::Duration;

use lamma_layout::{Options, import};
use lamma_team::error::Failure;
use lamma_team::text::plain;
use lamma_world::{Disconnected, SITE_RECORD_FILE, Shipped};

use super::order::Subject;
use crate::study::design::placeholders::filled;
use crate::study::design::task::{FOLDER, Map, SEED, Source};
use crate::study::shell;

/// A generator that takes longer is taken to hang.
const GENERATOR_LIMIT: Duration = Duration::from_secs(600);

/// Writes the subject's world, if it is generated and not there yet.
pub fn write(subject: &Subject) -> Result<(), Failure> {
    let (folder, seed) = (Path::new(&subject.folder), subject.seed);
    let is_generated = matches!(
        subject.task.source,
        Source::Example { .. } | Source::Map(_) | Source::Site(_) | Source::Generator { .. }
    );
    if !is_generated || folder.exists() {
        return Ok(());
    }
    // The world is written as a draft and then renamed, so that a kill cannot leave half a world in place.
    let draft = draft_beside(folder)?;
    let name = folder.with_file_name(draft.path().file_name().unwrap_or_default()).join("world");
    std::fs::create_dir(&name).map_err(|e| Failure::io("create", &name, &e))?;
    match &subject.task.source {
        Source::Example { name: example, robots, goals } => {
            let team = subject.task.first_robots.unwrap_or(*robots);
            let example = example.parse::<Shipped>().map_err(Failure::bad_input)?;
            example.write_for_team(&name, *robots, team, *goals, seed)?;
        }
        Source::Map(map) => drop(import(Path::new(&map.file), &name, &options(map, seed))?),
        Source::Site(file) => drop(lamma_site::generate(Path::new(file), &name)?),
        Source::Generator { command, values } => {
            let value = |placeholder: &str| match placeholder {
                FOLDER => Some(name.display().to_string()),
                SEED => Some(seed.to_string()),
                _ => values.get(placeholder).cloned(),
            };
            generate(&filled(command, value))?;
        }
        Source::World(_) | Source::Tasks { .. } | Source::Scene { .. } => {}
    }
    // The case keeps this world whatever becomes of a site file. Most worlds have no such record.
    let _ = std::fs::remove_file(name.join(SITE_RECORD_FILE));
    match std::fs::rename(&name, folder) {
        Err(error) if !folder.exists() => Err(Failure::io("create", folder, &error)),
        // Overlapping shards may both write a world, and the first one counts.
        _ => Ok(()),
    }
}

/// A hidden folder beside this path, which is removed when it is dropped.
pub fn draft_beside(path: &Path) -> Result<tempfile::TempDir, Failure> {
    let parent = path.parent().unwrap_or(Path::new("."));
    let create = || tempfile::Builder::new().prefix(".draft").tempdir_in(parent);
    std::fs::create_dir_all(parent).and_then(|()| create()).map_err(|e| Failure::io("create", parent, &e))
}

fn options(map: &Map, seed: u64) -> Options {
    Options {
        robots: map.robots,
        jobs: map.goals,
        seed,
        robot_size: map.robot_size,
        fleets: map.fleets.clone(),
        is_controlled: map.is_controlled,
        disconnected: if map.keeps_largest_part {
            Disconnected::KeepLargestPart
        } else {
            Disconnected::Refuse
        },
    }
}

fn generate(command: &str) -> Result<(), Failure> {
    let failed = |what: String| Failure::bad_input(format!("the generator `{}` {what}", plain(command)));
    shell::run(command, Path::new("."), GENERATOR_LIMIT, &false.into()).map(drop).map_err(failed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_generator_that_fails_is_quoted() {
        assert!(
            generate("echo no map >&2; exit 3").is_err_and(|failure| failure.text.ends_with("3): no map"))
        );
    }
}

//! Writes the world of a study's case in a worker process, from a shipped example, a map or the user's generator
//! command. A `Subject` is a task with its seed.

use std::io::{Read, Seek};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use lamma_layout::internal::{Options, import};
use lamma_protocol::internal::shell_word;
use lamma_team::error::Failure;
use lamma_team::executor::Group;
use lamma_team::text::plain;
use lamma_world::Shipped;
use lamma_world::internal::Disconnected;

use super::order::Subject;
use crate::study::design::task::{FOLDER, Map, SEED, Source, placeholders};

/// A generator that takes longer is taken to hang.
const GENERATOR_LIMIT: Duration = Duration::from_secs(600);
const POLL: Duration = Duration::from_millis(5);

/// So much of the end of a failed program's output is shown.
const SHOWN_BYTES: i64 = 1000;

/// Writes the subject's world, if it is generated and not there yet.
pub fn write(subject: &Subject) -> Result<(), Failure> {
    let (folder, seed) = (Path::new(&subject.folder), subject.seed);
    let is_generated =
        matches!(subject.task.source, Source::Example { .. } | Source::Map(_) | Source::Generator { .. });
    if !is_generated || folder.exists() {
        return Ok(());
    }
    // The world is written as a draft and then renamed, so that a kill cannot leave half a world in place.
    let draft = draft_beside(folder)?;
    let name = folder.with_file_name(draft.path().file_name().unwrap_or_default()).join("world");
    std::fs::create_dir(&name).map_err(|e| Failure::io("create", &name, &e))?;
    match &subject.task.source {
        Source::Example { name: example, robots, goals } => {
            example.parse::<Shipped>().map_err(Failure::bad_input)?.write(&name, *robots, *goals, seed)?;
        }
        Source::Map(map) => drop(import(Path::new(&map.file), &name, &options(map, seed))?),
        Source::Generator { command, values } => {
            let value = |placeholder: &str| match placeholder {
                FOLDER => name.display().to_string(),
                SEED => seed.to_string(),
                _ => values.get(placeholder).cloned().unwrap_or_default(),
            };
            generate(&filled(command, value))?;
        }
        Source::World(_) | Source::Tasks { .. } | Source::Scene { .. } => {}
    }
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

/// The command with each placeholder replaced by one word of a shell.
fn filled(command: &str, value: impl Fn(&str) -> String) -> String {
    let mut filled = command.to_string();
    for (name, place) in placeholders(command).into_iter().rev() {
        // Inside the user's own quotes, ours would be taken literally. So theirs are closed around the value.
        let quote = String::from_iter(open_quote(&command[..place.start]));
        filled.replace_range(place, &format!("{quote}{}{quote}", shell_word(value(&name))));
    }
    filled
}

/// The quotation mark that is open at the end of a piece of a shell's command.
fn open_quote(text: &str) -> Option<char> {
    // Quoting begins anew within `$(…)`.
    let (mut open, mut outer) = (None, Vec::new());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        match (open, character) {
            (Some(quote), _) if quote == character => open = None,
            (Some('\''), _) => {}
            (_, '\\') => {
                characters.next();
            }
            (_, '$') if characters.next_if_eq(&'(').is_some() => outer.push(open.take()),
            (None, '(') => outer.push(None),
            (None, ')') => open = outer.pop().flatten(),
            (None, '\'' | '"') => open = Some(character),
            _ => {}
        }
    }
    open
}

fn generate(command: &str) -> Result<(), Failure> {
    let failed = |what: String| Failure::bad_input(format!("the generator `{}` {what}", plain(command)));
    let run = || {
        let (mut output, group) = (tempfile::tempfile()?, Group::new()?);
        let mut shell = Command::new("sh");
        shell
            .args(["-c", command])
            .stdin(Stdio::null())
            .stdout(output.try_clone()?)
            .stderr(output.try_clone()?);
        let (mut child, began) = (group.spawn(&mut shell)?, Instant::now());
        while began.elapsed() < GENERATOR_LIMIT {
            match child.try_wait()? {
                Some(status) if status.success() => return Ok(None),
                Some(status) => {
                    return Ok(Some(format!("has failed ({status}): {}", last_words(&mut output))));
                }
                None => std::thread::sleep(POLL),
            }
        }
        Ok::<_, std::io::Error>(Some(format!("has not ended within {} s", GENERATOR_LIMIT.as_secs())))
    };
    match run() {
        Ok(None) => Ok(()),
        Ok(Some(what)) => Err(failed(what)),
        Err(error) => Err(failed(format!("cannot be started: {error}"))),
    }
}

/// The end of what a program has written into this file, as one line.
pub fn last_words(output: &mut std::fs::File) -> String {
    let mut bytes = Vec::new();
    // Whatever cannot be read is left out of the message.
    let _ = output
        .seek(std::io::SeekFrom::End(-SHOWN_BYTES))
        .or_else(|_| output.seek(std::io::SeekFrom::Start(0)));
    let _ = output.read_to_end(&mut bytes);
    plain(&String::from_utf8_lossy(&bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_stays_one_word() {
        let value = |name: &str| if name == "mix" { "a; rm {seed}".into() } else { "7".to_string() };
        let command = filled(r#"printf '%s|' {mix} "{mix}" "l={mix}" 's {seed}' "$(echo {mix})""#, value);
        let words = Command::new("sh").args(["-c", &command]).output().unwrap().stdout;
        assert_eq!(words, b"a; rm {seed}|a; rm {seed}|l=a; rm {seed}|s 7|a; rm {seed}|");
    }

    #[test]
    fn a_generator_that_fails_is_quoted() {
        assert!(
            generate("echo no map >&2; exit 3").is_err_and(|failure| failure.text.ends_with("3): no map"))
        );
    }
}

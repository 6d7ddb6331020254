//! Notices that an experiment's method has changed since its results were stored.
//!
//! The files that the method names are part of the experiment's identity. What a user's program loads beyond those cannot
//! be listed, so one stored run is made again before the others are reused.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use lamma_planning::mission::result::{Deviation, DeviationCode};
use lamma_planning::plan::own_methods::OwnMethods;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::output::checksum;
use lamma_team::run::spec::RunSpec;
use lamma_team::team::supervise::Interrupts;
use serde::de::DeserializeOwned;

use super::path_words::{SCRIPT_ENDINGS, on_path, path_words};
use super::runner::key;
use crate::result_log::ResultLog;

/// The environment variables that change results. None holds a secret or names a host.
pub const VARIABLES: [&str; 4] =
    ["LAMMA_LM_MODEL", "LAMMA_LM_PROFILE", "LAMMA_LM_REASONING_EFFORT", "LAMMA_WITHOUT"];

/// A larger file, such as a model's weights, is known by its size and the time of its last change.
const MOST_HASHED_BYTES: u64 = 16 << 20;

/// Text that changes with the files and the environment variables of a run's method.
pub fn method_identity(spec: &RunSpec) -> String {
    identity_of_parts(
        &spec.options.coordinator.own_methods,
        &spec.lm.spec,
        &[&spec.lm.lexicon, &spec.lm.prompts],
    )
}

/// As [`method_identity`], from the user's programs, the value of `--lm`, and further files or folders.
pub fn identity_of_parts(own: &OwnMethods, lm: &str, paths: &[&Option<PathBuf>]) -> String {
    let mut open = Vec::from_iter(paths.iter().copied().flatten().cloned());
    open.extend(lm.strip_prefix("replay:").map(PathBuf::from));
    for command in own.allocator.iter().chain(&own.planners) {
        open.extend(named_by_command(command));
    }
    let mut identity = format!("{:?}", VARIABLES.map(std::env::var_os));
    let mut seen = BTreeSet::new();
    while let Some(path) = open.pop() {
        let Ok((path, metadata)) = path.canonicalize().and_then(|it| Ok((it, path.metadata()?))) else {
            continue;
        };
        if !seen.insert(path.clone()) {
            continue;
        }
        if metadata.is_dir() {
            let entries = path.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
            open.extend(BTreeSet::from_iter(entries.filter(|entry| entry.is_file())));
        } else if metadata.len() > MOST_HASHED_BYTES {
            identity += &format!(" {} {:?}", metadata.len(), metadata.modified().ok());
        } else if metadata.is_file() {
            let content = fs::read(&path).unwrap_or_default();
            identity += &format!(" {:x}", checksum(&content));
            if is_script(&path.to_string_lossy()) {
                open.extend(named_by_script(&path, &String::from_utf8_lossy(&content)));
            }
        }
    }
    identity
}

fn is_script(name: &str) -> bool {
    SCRIPT_ENDINGS.iter().any(|ending| name.ends_with(ending))
}

/// The programs and the data files of a shell command, without the logs that it writes.
fn named_by_command(command: &str) -> Vec<PathBuf> {
    let words = path_words(command, |quoted| Path::new(quoted).exists());
    let mut files = Vec::new();
    for (index, word) in words.iter().enumerate() {
        let before =
            command[..word.as_ptr().addr() - command.as_ptr().addr()].trim_end_matches([' ', '"', '\'']);
        if before.ends_with('>') || word.ends_with(".log") {
            continue;
        }
        if Path::new(word).is_file() {
            files.push(word.into());
        } else if index > 0 && words[index - 1] == "-m" {
            files.extend(module_files(Path::new("."), word));
        } else {
            files.extend(on_path(word));
        }
    }
    files
}

/// Where the scripts that a script starts, and the Python modules that it imports, would be if they are the user's.
fn named_by_script(script: &Path, text: &str) -> Vec<PathBuf> {
    let folder = script.parent().unwrap_or(script);
    let mut files = Vec::new();
    for line in text.lines() {
        let words = path_words(line, |_| false);
        match words.as_slice() {
            ["import", modules @ ..] => files.extend(modules.iter().flat_map(|it| module_files(folder, it))),
            ["from", package, "import", names @ ..] => {
                files.extend(module_files(folder, package));
                files
                    .extend(names.iter().flat_map(|name| module_files(folder, &format!("{package}.{name}"))));
            }
            _ if line.trim_start().starts_with('#') => {}
            _ => {
                for word in words.into_iter().filter(|word| is_script(word)) {
                    files.extend([folder.join(word), word.into()]);
                }
            }
        }
    }
    files
}

fn module_files(folder: &Path, module: &str) -> [PathBuf; 3] {
    let path = folder.join(module.trim_start_matches('.').replace('.', "/"));
    [path.join("__init__.py"), path.join("__main__.py"), path.with_extension("py")]
}

/// Whether the run has a program of the user's, and can be made again without moving robots or asking a chat model.
pub fn is_worth_repeating(spec: &RunSpec) -> bool {
    let is_real = !spec.executors.is_empty() || spec.executors.has_equipment();
    !spec.options.coordinator.own_methods.is_empty() && !is_real && spec.lm.is_built_in()
}

/// A result that the same method gives again.
pub trait Repeatable: DeserializeOwned {
    /// What no clock has a part in, in words. None if the host may have changed it.
    fn figures(&self) -> Option<String>;
}

/// Whether a run with these deviations went as it would on any host.
pub fn is_logical(deviations: &[Deviation]) -> bool {
    !deviations.iter().any(|it| it.is_external() || it.code == DeviationCode::CutShort)
}

/// The usual [`Repeatable::figures`] of a run.
pub fn figures_of(makespan: Option<f64>) -> String {
    makespan.map_or("no success".into(), |makespan| format!("makespan {makespan:.3}"))
}

/// Has `work` make the first repeatable result that is stored under `stage` again, in a temporary folder, and refuses the
/// stored results if it differs.
pub fn repeat_stored<T: Repeatable>(
    log: &ResultLog,
    stage: &str,
    names: &[String],
    work: impl FnOnce(usize, &Path) -> Result<T, Failure>,
) -> Result<(), Failure> {
    let stored = |piece: usize| Some((piece, log.get::<T>(&key(stage, piece, &names[piece]))?.figures()?));
    let Some((piece, then)) = (0..names.len()).find_map(stored) else { return Ok(()) };
    let scratch =
        tempfile::tempdir().map_err(|e| Failure::io("create a folder in", &std::env::temp_dir(), &e))?;
    let interrupted = Arc::new(AtomicBool::new(false));
    let _interrupts = Interrupts::noted_in(&interrupted);
    let again = work(piece, scratch.path());
    if interrupted.load(Ordering::Acquire) {
        let failure = Failure::bad_input("interrupted: run the same command to resume");
        return Err(Failure { code: exit::GAVE_UP, ..failure });
    }
    match again?.figures() {
        Some(now) if now != then => Err(Failure::bad_input(format!(
            "{} contains the results of a different method: when the run `{}` was repeated, it gave {now} instead \
             of {then}. Choose another folder with --out. If your program uses random numbers, give it the run's \
             seed",
            log.folder().display(),
            names[piece]
        ))),
        _ => Ok(()),
    }
}

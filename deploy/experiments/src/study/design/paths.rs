//! Finds the files that a study names, and rewrites its paths to those of their copies in the study's folder. Runs
//! start in that folder, so that it can be repeated on another host.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_lm::has_secret;
use lamma_protocol::shell_word;
use lamma_team::error::Failure;
use lamma_team::stale_world::refuse_stale;
use toml::Value;

use super::file::{Entry, StudyFile, items, label};
use crate::engine::inputs::{Inputs, below, is_same_file, is_secret, last_name};
use crate::engine::path_words::{SCRIPT_ENDINGS, on_path, path_words, replace_words};

/// What a study writes into its folder.
pub const OUTPUTS: [&str; 14] = [
    "study.toml",
    "study-history.json",
    "runs.csv",
    "pairs.csv",
    "report.html",
    "tables.md",
    "tables.tex",
    "plot.py",
    "host.json",
    "progress.jsonl",
    "figures",
    "cases",
    "runs",
    "shards",
];

/// The keys of a task whose values are paths.
const PATH_KEYS: [&str; 4] = ["world", "map", "site", "tasks"];

/// The task's keys whose values are sentences, formulas or names rather than commands or paths.
const PLAIN_KEYS: [&str; 9] =
    ["instruction", "goal", "faults", "example", "scene", "only", "fleet", "agent_type", "robot"];

fn is_output(path: &Path) -> bool {
    OUTPUTS.iter().any(|output| path.starts_with(output))
}

/// Each string in a value, also in its lists.
fn strings(value: &mut Value) -> Vec<&mut String> {
    match value {
        Value::String(text) => vec![text],
        Value::Array(items) => items.iter_mut().flat_map(strings).collect(),
        _ => Vec::new(),
    }
}

/// Collects the inputs of a study, and rewrites its paths to those of their copies. Also gives warnings.
pub fn localise(file: &mut StudyFile) -> Result<(Inputs, Vec<String>), Failure> {
    let original = file.clone();
    let mut inputs = Inputs::default();
    let mut moved: BTreeMap<String, String> = BTreeMap::new();
    for written in &mut file.files {
        let source = original.folder().join(&written);
        let copy = below(Path::new(written)).unwrap_or_else(|| last_name(&source));
        let wrong =
            |what: String| Failure::bad_input(format!("{}: `files`: {what}", original.path.display()));
        if is_output(&copy) {
            return Err(wrong(format!(
                "the name {} is reserved for the study's output: rename your \
                file",
                copy.display()
            )));
        }
        inputs.add(&source, &copy).map_err(|failure| wrong(failure.text))?;
        let copy = copy.display().to_string();
        if below(Path::new(written)).is_none() {
            moved.insert(written.clone(), copy.clone());
        }
        *written = copy;
    }
    let is_listed = |copy: &Path| file.files.iter().any(|listed| Path::new(listed) == copy);
    // The study's own file changes as the study grows.
    inputs.withhold(|copy, source| !is_listed(copy) && is_same_file(source, &original.path));
    let secrets = inputs.withhold(|copy, _| !is_listed(copy) && is_secret(copy));
    let mut warnings = Vec::from_iter(secrets.iter().map(|copy| {
        format!(
            "{} may contain a secret key, so it will not be copied: list it under `files` if the runs need it",
            copy.display()
        )
    }));
    let is_path = |entry: &&mut Entry| PATH_KEYS.contains(&entry.key().as_str());
    let (paths, mut others): (Vec<_>, Vec<_>) =
        file.task.iter_mut().chain(&mut file.factors).partition(is_path);
    for entry in paths {
        let (key, wrong) = (entry.key(), |failure: Failure| original.error(entry.line, failure));
        for written in strings(&mut entry.value) {
            let source = original.folder().join(&written);
            let left_out = match key.as_str() {
                "world" if lamma_world::is_site_file(&source) => {
                    return Err(original.error(entry.line, "name a site file with `site` instead of `world`"));
                }
                "world" => refuse_stale(&source).map(|()| lamma_world::left_out_rules(&source))?,
                "site" => lamma_site::left_out_rules(&source),
                _ => Vec::new(),
            };
            warnings
                .extend(left_out.iter().map(|rule| format!("the world does not express this rule: {rule}")));
            let copy =
                add_task_file(&mut inputs, original.folder(), written, key == "world").map_err(wrong)?;
            let companions = match key.as_str() {
                "site" => add_site_tables(&mut inputs, &source, &copy).map_err(wrong)?,
                "tasks" => {
                    let worlds = inputs.add_worlds_of(&source, &copy).map_err(wrong)?;
                    let files =
                        inputs.files().filter(|(file, _)| worlds.iter().any(|it| file.starts_with(it)));
                    files.map(|(file, _)| file.display().to_string()).collect()
                }
                _ => Vec::new(),
            };
            // As listed files, they count towards the fingerprint that tells whether the inputs have changed.
            for companion in companions {
                if !file.files.contains(&companion) {
                    file.files.push(companion);
                }
            }
            *written = copy.display().to_string();
        }
    }
    others.retain(|entry| !PLAIN_KEYS.contains(&entry.key().as_str()));
    for entry in others.into_iter().chain(&mut file.methods).chain(&mut file.measure_with) {
        for text in strings(&mut entry.value) {
            *text = replace_words(text, |word| {
                moved.get(word).cloned().or_else(|| in_virtual_environment(original.folder(), word))
            });
            check_words(text, original.folder(), &inputs).map_err(|what| original.error(entry.line, what))?;
            let is_absolute =
                |word: &&str| word.starts_with('/') && !word.starts_with("//") && !word.starts_with("/dev/");
            let warning = |word: &str| {
                let advice =
                    if is_in_virtual_environment(Path::new(word)) { "" } else { ": list it under `files`" };
                format!("line {}: {word} may not exist on another host{advice}", entry.line)
            };
            let words = path_words(text, |quoted| Path::new(quoted).exists());
            warnings.extend(words.into_iter().filter(is_absolute).map(warning));
        }
    }
    Ok((inputs, warnings))
}

fn is_in_virtual_environment(program: &Path) -> bool {
    program.is_file() && program.ancestors().nth(2).is_some_and(|root| root.join("pyvenv.cfg").is_file())
}

/// The absolute path of a program in one of Python's virtual environments, which work only where they were made.
fn in_virtual_environment(folder: &Path, word: &str) -> Option<String> {
    let program = std::path::absolute(folder.join(word)).ok()?;
    (!word.starts_with('/') && word.contains('/') && is_in_virtual_environment(&program))
        .then(|| shell_word(program.display()))
}

/// The copies that a localised study names: its `files`, worlds, maps, sites and tasks.
pub fn roots(file: &StudyFile) -> Vec<PathBuf> {
    let entries =
        file.task.iter().chain(&file.factors).filter(|entry| PATH_KEYS.contains(&entry.key().as_str()));
    let named = entries.flat_map(|entry| items(&entry.value)).filter_map(Value::as_str);
    named.chain(file.files.iter().map(String::as_str)).map(PathBuf::from).collect()
}

/// The scripts that only `measure_with` names. No run was made from them, so they may change.
pub fn scripts(file: &StudyFile) -> Vec<PathBuf> {
    let is_listed = |quoted: &str| {
        below(Path::new(quoted)).is_some_and(|path| file.files.iter().any(|listed| path.starts_with(listed)))
    };
    let named = |entry: &Entry| {
        Vec::from_iter(
            path_words(&label(&entry.value), is_listed).iter().filter_map(|word| below(Path::new(word))),
        )
    };
    let of_runs = Vec::from_iter(file.task.iter().chain(&file.factors).chain(&file.methods).flat_map(named));
    let is_own = |copy: &PathBuf| {
        let is_script = SCRIPT_ENDINGS.iter().any(|ending| copy.to_string_lossy().ends_with(ending));
        // `python3 -m mine` names `mine.py`.
        is_script && !of_runs.iter().any(|used| copy.starts_with(used) || copy.with_extension("") == *used)
    };
    file.measure_with.iter().flat_map(named).filter(is_own).collect()
}

/// Adds a world, a map, a site file or a file of tasks, and gives the path of its copy.
fn add_task_file(
    inputs: &mut Inputs,
    folder: &Path,
    written: &str,
    is_world: bool,
) -> Result<PathBuf, Failure> {
    let source = folder.join(written);
    let copy = below(Path::new(written)).filter(|copy| !is_output(copy)).unwrap_or_else(|| {
        let numbered = |number: usize| Path::new("inputs").join(number.to_string()).join(last_name(&source));
        (1..).map(numbered).find(|copy| !inputs.contains(copy)).unwrap_or_default()
    });
    if is_world { inputs.add_world(&source, &copy) } else { inputs.add(&source, &copy) }?;
    Ok(copy)
}

/// Adds the CSV files that a site file names, beside its copy, and gives the paths of their copies.
fn add_site_tables(inputs: &mut Inputs, site: &Path, copy: &Path) -> Result<Vec<String>, Failure> {
    let mut copies = Vec::new();
    for table in lamma_site::csv_files(site)? {
        let relative = table.strip_prefix(site.parent().unwrap_or(Path::new(""))).ok().and_then(below);
        let Some(copy) = relative.map(|it| copy.with_file_name(it)).filter(|copy| !is_output(copy)) else {
            return Err(Failure::bad_input(format!(
                "{} cannot be copied with its site file: give it a relative path within that file's folder, and a \
                 name that the study's results do not use",
                table.display()
            )));
        };
        inputs.add(&table, &copy)?;
        copies.push(copy.display().to_string());
    }
    Ok(copies)
}

/// Refuses a command or an option that names a file without a copy, since runs start in the study's folder. Also
/// refuses a URL with a secret, since that folder is meant to be passed on.
fn check_words(text: &str, folder: &Path, inputs: &Inputs) -> Result<(), String> {
    let after_scheme = text.split("://").skip(1).filter_map(|rest| rest.split_whitespace().next());
    if after_scheme.into_iter().any(has_secret) {
        return Err(
            "an address contains a key or password, which would be stored in the study's folder: use an \
             environment variable instead"
                .into(),
        );
    }
    let is_copied = |word: &str| below(Path::new(word)).is_some_and(|copy| inputs.contains(&copy));
    let words = path_words(text, |quoted| is_copied(quoted) || folder.join(quoted).exists());
    for word in words.into_iter().filter(|word| !word.starts_with(['/', '~']) && !word.contains(['{', '$'])) {
        let source = folder.join(word);
        let is_copied = is_copied(word);
        let is_named = word.contains(['.', '/']) && source.is_file();
        if is_named && !is_copied {
            return Err(format!(
                "{word} would not be copied to the study's folder, which is the working directory for \
                 runs: list it under `files`"
            ));
        }
        if SCRIPT_ENDINGS.iter().any(|ending| word.ends_with(ending)) && !is_copied && on_path(word).is_none()
        {
            return Err(format!("cannot find {word} in {}", folder.display()));
        }
    }
    Ok(())
}

/// Refuses a folder in which the copies would replace other files.
pub fn check_room(inputs: &Inputs, folder: &Path) -> Result<(), Failure> {
    for (copy, source) in inputs.files() {
        let copy = folder.join(copy);
        let differs = || std::fs::read(&copy).ok() != std::fs::read(source).ok();
        if copy.exists() && !is_same_file(source, &copy) && differs() {
            let (copy, source) = (copy.display(), source.display());
            return Err(Failure::bad_input(format!(
                "{copy} would be overwritten by {source}: choose another folder"
            )));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::result_log::write_file;

    fn localised(text: &str) -> Result<String, Failure> {
        let root = tempfile::tempdir().unwrap();
        for file in ["mine.py", "here/own.py", "site/problem.pddl"] {
            write_file(root.path(), file, "").unwrap();
        }
        let mut file = StudyFile::parse(&root.path().join("here/s.toml"), text)?;
        localise(&mut file).map(|_| file.text())
    }

    #[test]
    fn paths_that_leave_the_folder_are_rewritten() {
        let text = "files = ['../mine.py']\n[task]\nworld = '../site'\n[methods]\na = ['--allocator=command:python3 ../mine.py']";
        let text = localised(text).unwrap();
        assert!(
            !text.contains("..") && text.contains("python3 mine.py") && text.contains("inputs/1/site"),
            "{text}"
        );
    }

    #[test]
    fn what_the_folder_would_lack_or_leak_is_refused() {
        for (option, says) in [
            ("command:python3 own.py", "list it under `files`"),
            ("command:python3 nowhere.py", "cannot find nowhere.py"),
            ("--lm-url=http://me:secret@127.0.0.1/v1", "key or password"),
        ] {
            let refused = localised(&format!("[methods]\na = ['{option}']"));
            assert!(refused.is_err_and(|failure| failure.text.contains(says)), "{option}");
        }
    }
}

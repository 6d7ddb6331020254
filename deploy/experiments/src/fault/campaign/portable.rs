//! A campaign beside copies of its inputs, so that its folder repeats it on any host.
//!
//! `store` writes the campaign and the copies. `point_to_copies` redirects the paths of a stored campaign when it is
//! read.

use std::path::{Path, PathBuf};

use lamma_protocol::shell_word;
use lamma_team::error::Failure;

use super::Campaign;
use crate::engine::inputs::{Inputs, below, is_secret, last_name};
use crate::engine::path_words::{path_words, replace_words};
use crate::result_log::write_file;

/// The folder of the copies, beside the campaign.
pub const INPUTS: &str = "campaign-inputs";

/// The name of the task at this path. A copy has the name of its original, so that their results can be compared.
pub fn task_name(path: &str) -> &str {
    path.rsplit_once(&format!("/{INPUTS}/")).map_or(path, |(_, original)| original)
}

/// Where in [`INPUTS`] the copy of a file or folder goes.
fn place(source: &str) -> PathBuf {
    let path = Path::new(task_name(source));
    let here = std::env::current_dir().unwrap_or_default();
    below(path.strip_prefix(here).unwrap_or(path)).unwrap_or_else(|| last_name(path))
}

/// The values that may name files among other words: programs, scripts, lexicons and team files.
fn texts(campaign: &mut Campaign) -> impl Iterator<Item = &mut String> {
    campaign.options.iter_mut().chain(&mut campaign.team)
}

/// Whether a word of an option names a file below the current folder that is neither hidden nor a key.
fn is_copied(word: &str) -> bool {
    let Some(path) = below(Path::new(task_name(word))) else { return false };
    let is_hidden = path.iter().any(|name| name.as_encoded_bytes().starts_with(b"."));
    Path::new(word).is_file() && !is_hidden && !is_secret(&path)
}

/// Writes the campaign, which is given as TOML, to the file `name` in `folder`, and copies its inputs there.
pub fn store(folder: &Path, name: &str, text: &str) -> Result<(), Failure> {
    let mut campaign: Campaign = toml::from_str(text).map_err(Failure::fault)?;
    let mut inputs = Inputs::default();
    let Campaign { world, codmap, pddl, tasks, .. } = &mut campaign;
    // A site's world is copied in place of its file, since later releases may generate another.
    let scratch =
        tempfile::tempdir().map_err(|e| Failure::io("create a folder in", &std::env::temp_dir(), &e))?;
    if let Some(site) = world.as_mut().filter(|path| lamma_world::is_site_file(Path::new(path))) {
        let copy = Path::new(INPUTS).join(place(site));
        lamma_site::generate(Path::new(site), scratch.path())?;
        inputs.add_world(scratch.path(), &copy)?;
        *site = copy.display().to_string();
    }
    // `tasks` may also be the name of a built-in suite. Only real paths have been made absolute.
    if let Some(file) = tasks.as_ref().map(Path::new).filter(|path| path.is_absolute() && path.is_file()) {
        inputs.add_worlds_of(file, &Path::new(INPUTS).join(place(&file.to_string_lossy())))?;
    }
    let paths = world.iter_mut().chain(codmap).chain(pddl).chain(tasks);
    for path in paths.filter(|path| Path::new(path).is_absolute()) {
        let (source, copy) = (PathBuf::from(&path), Path::new(INPUTS).join(place(path)));
        if source.is_dir() {
            inputs.add_world(&source, &copy)?;
        } else {
            inputs.add(&source, &copy)?;
        }
        *path = copy.display().to_string();
    }
    for text in texts(&mut campaign) {
        for word in path_words(text, is_copied).into_iter().filter(|word| is_copied(word)) {
            // The experiment itself does not need the copy, so a failure is only a warning.
            if let Err(failure) = inputs.add(Path::new(word), &Path::new(INPUTS).join(place(word))) {
                eprintln!("warning: cannot copy {word} into the output folder: {failure}");
            }
        }
    }
    inputs.copy_to(folder)?;
    write_file(folder, name, &toml::to_string(&campaign).map_err(Failure::fault)?)
}

/// Points a campaign that was read from `file` to the copies beside that file. A program that the current folder has is
/// preferred to its copy, since the copy lacks the modules that it imports.
pub fn point_to_copies(campaign: &mut Campaign, file: &Path) {
    let folder = std::path::absolute(file).ok().and_then(|file| Some(file.parent()?.to_path_buf()));
    let Some(folder) = folder.filter(|folder| folder.join(INPUTS).is_dir()) else { return };
    let Campaign { world, codmap, pddl, tasks, .. } = campaign;
    for path in world.iter_mut().chain(codmap).chain(pddl).chain(tasks) {
        if Path::new(path).starts_with(INPUTS) && folder.join(&path).exists() {
            *path = folder.join(&path).display().to_string();
        }
    }
    for text in texts(campaign) {
        // A shell splits a command into words, whereas any other value is taken whole.
        let is_command = text.contains(' ') || text.contains("command:");
        *text = replace_words(text, |word| {
            let copy = folder.join(INPUTS).join(below(Path::new(word))?);
            let is_needed = !Path::new(word).exists() && copy.is_file();
            is_needed
                .then(|| if is_command { shell_word(copy.display()) } else { copy.display().to_string() })
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_moved_folder_has_its_world_under_the_same_name() {
        let root = tempfile::tempdir().unwrap();
        write_file(&root.path().join("site"), "problem.pddl", "(define)").unwrap();
        let text = format!("world = {:?}\nfaults = ['loss 10%']", root.path().join("site"));
        store(&root.path().join("out"), "campaign.toml", &text).unwrap();
        std::fs::rename(root.path().join("out"), root.path().join("moved")).unwrap();
        let (campaign, _) = Campaign::load(&root.path().join("moved/campaign.toml")).unwrap();
        let world = campaign.world.unwrap();
        assert!(Path::new(&world).join("problem.pddl").is_file() && task_name(&world) == "site", "{world}");
    }
}

//! The copy of its world's files that a standing team keeps in its folder.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use lamma_site::KEPT_SITE_FILE;

use crate::run::task::TaskCell;
use crate::run::user_world::Location;
use crate::run::world::PddlFiles;

pub(crate) const FOLDER: &str = "stored-world";

/// The contents of a world's files, by their paths within a copy.
pub(crate) type Contents = BTreeMap<PathBuf, Vec<u8>>;

pub(crate) fn folder_of(files: &PddlFiles) -> Option<&Path> {
    match files.world.as_ref().map(|world| &world.location) {
        Some(Location::Folder(folder)) => Some(folder),
        Some(Location::Task(..)) | None => None,
    }
}

/// The world's folder, or else its problem file.
pub(crate) fn origin(files: &PddlFiles) -> &Path {
    folder_of(files).unwrap_or(&files.problem)
}

/// Makes `files` name those of the copy in `copy`.
pub(crate) fn point_to(files: &mut PddlFiles, copy: &Path) {
    let within = |path: &Path, name: &str| {
        copy.join(
            folder_of(files).and_then(|folder| path.strip_prefix(folder).ok()).unwrap_or(Path::new(name)),
        )
    };
    let (domain, problem) = (within(&files.domain, "domain.pddl"), within(&files.problem, "problem.pddl"));
    match files.world.as_mut().map(|world| &mut world.location) {
        Some(Location::Folder(folder)) => *folder = copy.into(),
        Some(location) => *location = Location::Task(domain.clone(), problem.clone()),
        None => {}
    }
    files.domain = domain;
    files.problem = problem;
    // An edit replaces the copy under the same path.
    files.loaded = TaskCell::default();
}

pub(crate) fn read(files: &PddlFiles) -> io::Result<Contents> {
    let Some(folder) = folder_of(files) else {
        let (domain, problem) = (fs::read(&files.domain)?, fs::read(&files.problem)?);
        return Ok([("domain.pddl".into(), domain), ("problem.pddl".into(), problem)].into());
    };
    let is_named =
        |path: &Path, name: &str| path.file_name().is_some_and(|own| own.eq_ignore_ascii_case(name));
    let mut paths = Vec::new();
    for path in entries(folder)? {
        if is_named(&path, "robots") {
            let is_domain =
                |path: &PathBuf| path.extension().is_some_and(|end| end.eq_ignore_ascii_case("pddl"));
            paths.extend(entries(&path)?.into_iter().filter(|path| is_domain(path) && path.is_file()));
        } else if ["domain.pddl", "problem.pddl", "world.toml", KEPT_SITE_FILE]
            .iter()
            .any(|name| is_named(&path, name))
        {
            paths.push(path);
        }
    }
    paths.iter().map(|path| Ok((path.strip_prefix(folder).unwrap_or(path).into(), fs::read(path)?))).collect()
}

fn entries(folder: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
}

/// Writes the next copy beside the present one, and gives its folder.
pub(crate) fn stage(team: &Path, contents: &Contents) -> io::Result<PathBuf> {
    let staged = team.join(FOLDER).with_extension("new");
    if staged.exists() {
        fs::remove_dir_all(&staged)?;
    }
    for (name, bytes) in contents {
        let path = staged.join(name);
        path.parent().map(fs::create_dir_all).transpose()?;
        let mut file = File::create(&path)?;
        file.write_all(bytes)?;
        file.sync_all()?;
        lamma_bus::disk::sync_parent(&path)?;
    }
    Ok(staged)
}

/// Replaces the copy by the staged one.
pub(crate) fn commit(team: &Path) -> io::Result<()> {
    let copy = team.join(FOLDER);
    if copy.exists() {
        fs::rename(&copy, copy.with_extension("old"))?;
    }
    fs::rename(copy.with_extension("new"), &copy)?;
    lamma_bus::disk::sync_parent(&copy)?;
    recover(team)
}

/// Completes a [`commit`] that was interrupted.
pub(crate) fn recover(team: &Path) -> io::Result<()> {
    let copy = team.join(FOLDER);
    if !copy.with_extension("old").exists() {
        return Ok(());
    }
    if !copy.exists() {
        fs::rename(copy.with_extension("new"), &copy)?;
    }
    fs::remove_dir_all(copy.with_extension("old"))
}

//! The files of a world, each parsed and checked by itself.

use std::path::{Path, PathBuf};

use lamma_pddl::check::internal::repair_domain;
use lamma_pddl::internal::{ConstrainedDomain, TaskConstraints, parse_constrained_domain};
use lamma_pddl::{Name, Source, TimedDomain};

use crate::error::{WorldError, checked};
use crate::goal::with_goal;
use crate::settings::Settings;

const NO_FOLDER: &str = "there is no such folder; a world is a folder with a domain.pddl and a problem.pddl, and \
    `lamma new --world DIR` writes an example";

/// A domain and whom it is for.
pub(crate) struct DomainFile {
    /// A robot or a type of robot; `None` for all.
    pub owner: Option<Name>,
    pub source: Source,
    pub timed: TimedDomain,
    pub constraints: TaskConstraints,
}

pub(crate) struct Files {
    pub domains: Vec<DomainFile>,
    pub problem: Source,
    pub settings: Settings,
    /// What a message about the settings names.
    pub settings_path: PathBuf,
}

impl Files {
    pub fn of_folder(folder: &Path) -> Result<Self, WorldError> {
        let entries = entries(folder)?;
        let named =
            |name: &str| entries.iter().find(|p| p.file_name().is_some_and(|n| n.eq_ignore_ascii_case(name)));
        let missing = |what: &str| {
            WorldError::invalid(
                folder,
                format!("a world needs {what}; `lamma new --world DIR` writes an example"),
            )
        };
        let problem = read(named("problem.pddl").ok_or_else(|| missing("a problem.pddl"))?)?;
        let mut domains =
            Vec::from_iter(named("domain.pddl").map(|path| domain(path, None, &problem)).transpose()?);
        for path in named("robots").map(|robots| self::entries(robots)).transpose()?.unwrap_or_default() {
            let stem = path.file_stem().unwrap_or_default().to_string_lossy();
            if !stem.starts_with('.') && path.extension().is_some_and(|e| e.eq_ignore_ascii_case("pddl")) {
                domains.push(domain(&path, Some(Name::new(stem)), &problem)?);
            }
        }
        if domains.is_empty() {
            return Err(missing("a domain.pddl, or domains in robots/NAME.pddl"));
        }
        let settings = named("world.toml").map(|path| Settings::read(path)).transpose()?.unwrap_or_default();
        let settings_path = named("world.toml").map_or(folder, PathBuf::as_path).to_owned();
        Ok(Files { domains, problem, settings, settings_path })
    }

    pub fn of_task(domain_path: &Path, problem: &Path) -> Result<Self, WorldError> {
        let problem = read(problem)?;
        Ok(Files {
            domains: vec![domain(domain_path, None, &problem)?],
            problem,
            settings: Settings::default(),
            settings_path: domain_path.to_owned(),
        })
    }
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>, WorldError> {
    let listing =
        std::fs::read_dir(folder).and_then(|listing| listing.map(|entry| Ok(entry?.path())).collect());
    let mut paths: Vec<PathBuf> = listing.map_err(WorldError::named(folder, NO_FOLDER))?;
    paths.sort();
    Ok(paths)
}

fn read(path: &Path) -> Result<Source, WorldError> {
    Source::read(path).map_err(WorldError::io(path))
}

fn domain(path: &Path, owner: Option<Name>, problem: &Source) -> Result<DomainFile, WorldError> {
    let source = read(path)?;
    let mut read = parse_constrained_domain(&source)?.value;
    repair_domain(&mut read.timed, &source, &with_goal(problem));
    checked(read.check(&source))?;
    let ConstrainedDomain { timed, constraints } = read;
    Ok(DomainFile { owner, source, timed, constraints })
}

//! The files of a world, each parsed and checked by itself.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use lamma_pddl::ast::{Domain, TypedName};
use lamma_pddl::check::repair_domain;
use lamma_pddl::{
    ConstrainedDomain, Name, Source, TaskConstraints, TimedDomain, parse_constrained_domain,
    parse_constrained_problem,
};

use crate::contingent::{Observations, Uncertain};
use crate::error::{WorldError, checked};
use crate::goal::with_goal;
use crate::settings::Settings;

const NO_FOLDER: &str = "there is no such folder; a world is a folder with a domain.pddl and a problem.pddl, and \
    `lamma new --world DIR` creates an example";

/// A domain and whom it is for.
pub(crate) struct DomainFile {
    /// A robot or a type of robot; `None` for all.
    pub owner: Option<Name>,
    pub source: Source,
    pub timed: TimedDomain,
    pub constraints: TaskConstraints,
    /// Of each predicate that its actions observe, the one that says so.
    pub observed: BTreeMap<Name, Name>,
}

pub(crate) struct Files {
    pub domains: Vec<DomainFile>,
    pub problem: Source,
    pub uncertain: Uncertain,
    pub settings: Settings,
    /// What a message about the settings names.
    pub settings_path: PathBuf,
}

impl Files {
    pub(crate) fn of_folder(folder: &Path) -> Result<Self, WorldError> {
        if folder.is_file() {
            return Err(WorldError::invalid(folder, advice_on_file(folder)));
        }
        let entries = entries(folder)?;
        let named =
            |name: &str| entries.iter().find(|p| p.file_name().is_some_and(|n| n.eq_ignore_ascii_case(name)));
        let missing = |what: &str| {
            WorldError::invalid(
                folder,
                format!("a world needs {what}; `lamma new --world DIR` creates an example"),
            )
        };
        let is_part = |path: &PathBuf| {
            let name = path.file_name().unwrap_or_default().to_string_lossy();
            name.ends_with("_problem.pddl") || name.starts_with("problem-")
        };
        if named("problem.pddl").or(named("domain.pddl")).is_none()
            && entries.iter().filter(|path| is_part(path)).count() > 1
        {
            let hint = "a world needs a problem.pddl; if each agent has its own domain and problem, use --codmap DIR";
            return Err(WorldError::invalid(folder, hint.to_owned()));
        }
        let problem = read(named("problem.pddl").ok_or_else(|| missing("a problem.pddl"))?)?;
        let mut domains = Vec::from_iter(
            named("domain.pddl").map(|path| read(path)).transpose()?.map(|source| (None, source)),
        );
        for path in named("robots").map(|robots| self::entries(robots)).transpose()?.unwrap_or_default() {
            let stem = path.file_stem().unwrap_or_default().to_string_lossy();
            if !stem.starts_with('.') && path.extension().is_some_and(|e| e.eq_ignore_ascii_case("pddl")) {
                domains.push((Some(Name::new(stem)), read(&path)?));
            }
        }
        if domains.is_empty() {
            return Err(missing("a domain.pddl, or domains in robots/NAME.pddl"));
        }
        let uncertain = Uncertain::read(&problem)?;
        let domains = parsed(&domains, &uncertain.plain)?;
        let settings = named("world.toml").map(|path| Settings::read(path)).transpose()?.unwrap_or_default();
        let settings_path = named("world.toml").map_or(folder, PathBuf::as_path).to_owned();
        Ok(Files { domains, problem, uncertain, settings, settings_path })
    }

    pub(crate) fn of_task(domain_path: &Path, problem: &Path) -> Result<Self, WorldError> {
        let problem = read(problem)?;
        let uncertain = Uncertain::read(&problem)?;
        Ok(Files {
            domains: parsed(&[(None, read(domain_path)?)], &uncertain.plain)?,
            problem,
            uncertain,
            settings: Settings::default(),
            settings_path: domain_path.to_owned(),
        })
    }
}

/// Whether a path that is given as a world has the name of a site file.
pub fn is_site_file(path: &Path) -> bool {
    let is_named = |name: &str| path.file_name().is_some_and(|own| own.eq_ignore_ascii_case(name));
    path.extension().is_some_and(|it| it.eq_ignore_ascii_case("toml") || it.eq_ignore_ascii_case("json"))
        && !is_named("world.toml")
        && !path.is_dir()
}

/// What to do if a file is named in place of a world's folder.
fn advice_on_file(file: &Path) -> String {
    if is_site_file(file) {
        let file = file.display();
        format!(
            "this is a file, but a world is a folder. If it is a site file, generate its world with `lamma new --site \
             {file} --world DIR`, and then pass --world DIR"
        )
    } else {
        "this is a file, but a world is a folder: pass the folder that contains domain.pddl and problem.pddl"
            .into()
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

/// The domains, each given with its owner.
fn parsed(domains: &[(Option<Name>, Source)], problem: &Source) -> Result<Vec<DomainFile>, WorldError> {
    let prefix = Observations::fresh_prefix(domains.iter().map(|(_, source)| source));
    domains.iter().map(|(owner, source)| domain(source.clone(), owner.clone(), problem, &prefix)).collect()
}

fn domain(
    source: Source,
    owner: Option<Name>,
    problem: &Source,
    seen_prefix: &str,
) -> Result<DomainFile, WorldError> {
    let observations = Observations::read(&source)?;
    let mut read = parse_constrained_domain(&observations.plain)?.value;
    let observed = observations.add_to(&mut read.timed.domain, seen_prefix)?;
    let problem = with_goal(problem);
    if !observations.is_empty() {
        declare_types_of_objects(&mut read.timed.domain, &problem);
    }
    repair_domain(&mut read.timed, &source, &problem);
    checked(read.check(&source))?;
    let ConstrainedDomain { timed, constraints } = read;
    Ok(DomainFile { owner, source, timed, constraints, observed })
}

/// Contingent planners need no declaration of a type that has objects, and their benchmarks leave some out. A type that
/// no action or predicate names stays an error, as a misspelt one does.
fn declare_types_of_objects(domain: &mut Domain, problem: &Source) {
    // A problem that cannot be read is reported by whoever reads it next.
    let objects = parse_constrained_problem(problem).map(|parsed| parsed.value.timed.problem.objects);
    let objects = objects.unwrap_or_default();
    let of_objects = BTreeSet::from_iter(objects.iter().chain(&domain.constants).flat_map(|it| &it.types));
    let params = domain.predicates.iter().flat_map(|predicate| &predicate.params);
    let params = params.chain(domain.actions.iter().flat_map(|action| &action.params));
    let is_declared = |name: &Name| {
        *name == "object" || domain.types.iter().any(|it| it.name == *name || it.types.contains(name))
    };
    let used = params.flat_map(|param| &param.types);
    let missing =
        BTreeSet::from_iter(used.filter(|name| of_objects.contains(name) && !is_declared(name)).cloned());
    domain.types.extend(missing.into_iter().map(|name| TypedName {
        name,
        types: Vec::new(),
        private_to: None,
    }));
}

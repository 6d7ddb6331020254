//! A site in service. A run's world has only what its jobs need, so that other planners can read it. A standing team gets a
//! world in which any later job is a matter of facts, and those are written by the same code as the site's own.

mod amendment;
mod generation;
mod lines;
mod rows;
mod times;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use indexmap::IndexMap;
use lamma_protocol::message::{Amendment, Book};
use lamma_protocol::timing::Time;
use lamma_world::{ON_LOST_FILE, checksum};

use self::lines::Line;
pub use self::rows::{MOST_ROWS, Rows};
use crate::check::verbs::plain_verb;
use crate::check::{SMALL_ALLOWANCE, Tables};
use crate::error::Result;
use crate::folder::{is_unedited, with_notice};
use crate::moves::Network;
use crate::names::Label;
use crate::read::parse;
use crate::site::{CARRY, Site};
use crate::write::{Form, Symbols, files};

/// The copy of its site that a generated world keeps.
pub const KEPT_SITE_FILE: &str = "generated-site.json";
/// A larger team whose jobs are independent keeps its simple world, and so the dispatcher.
const MOST_SCHEDULED_ROBOTS: usize = 50;

/// The contents of a world's files, by their paths within its folder.
type Contents = BTreeMap<PathBuf, Vec<u8>>;

/// What rows have to be compared with.
pub trait Team {
    /// The rows so far.
    fn book(&self) -> &Book;
    /// The time on the team's clock.
    fn now(&self) -> Time;
    /// The real seconds of one unit of that clock.
    fn unit_s(&self) -> f64;
    /// Whether the job with this id is open.
    fn is_open(&self, id: &str) -> bool;
    /// How it has last ended, if it is not open.
    fn ended(&self, id: &str) -> Option<Ended>;
    /// Whether the world has this object now.
    fn exists(&self, object: &str) -> bool;
    /// Whether anything but the rows has to do with it.
    fn needs(&self, object: &str) -> bool;
}

/// A job that is no longer open.
#[derive(Debug)]
pub struct Ended {
    /// Its row as the book had it, and the id of the request that opened it.
    pub row: Option<(String, String)>,
    /// The rest of a sentence about it, unless it is done.
    pub undone: Option<&'static str>,
}

/// What rows come to. The lists have the ids of jobs.
#[derive(Debug, Default)]
pub struct Accepted {
    /// `None` if they change nothing.
    pub amendment: Option<Amendment>,
    /// New, or to be done again.
    pub added: Vec<String>,
    /// Open, with other keys from now on.
    pub changed: Vec<String>,
    /// Open, with the same keys.
    pub unchanged: Vec<String>,
    /// Ended, and not repeated.
    pub finished: Vec<String>,
    /// The robots with a new shift.
    pub shifts: Vec<String>,
}

/// The site of a standing team.
pub struct Service {
    tables: Tables,
    /// Its objects and jobs are those of the last generation.
    site: Site,
    network: Network,
    /// Before any action is written.
    symbols: Symbols,
    form: Form,
    /// The PDDL names of the site's own objects, and the nouns of its places, robots and tools, by their keys.
    objects: BTreeMap<String, String>,
    others: BTreeMap<String, &'static str>,
    /// The site's own jobs, by their ids.
    own: IndexMap<String, Line>,
    /// For each verb: whether its durations may depend on the kind.
    has_kinds: Vec<bool>,
    /// The declarations and actions for the jobs, which no row may change.
    domain: String,
    /// The facts of an object without a job, if it is worked on and if it is carried.
    jobless: Option<[Vec<String>; 2]>,
}

/// The body of [`KEPT_SITE_FILE`], after its first line. It names its problem, since another release may replace only that.
pub(crate) fn kept_site(tables: &Tables, site: &Site, files: &[(&str, String)]) -> Result<String> {
    let problem = files.iter().find(|(name, _)| *name == "problem.pddl").map_or("", |(_, text)| text);
    Ok(tables.entries_as_json(site)? + &last_entry(problem))
}

fn last_entry(problem: &str) -> String {
    format!("\"note\": \"for the problem {}\"}}\n", checksum(problem.as_bytes()))
}

/// The files from which a standing team runs a world. They have [`KEPT_SITE_FILE`] only if the team can take rows, which
/// needs a generated world whose PDDL has not been edited.
pub fn for_service(mut contents: Contents) -> Contents {
    match served_files(&contents) {
        Some(files) => contents.extend(files),
        None => drop(contents.remove(Path::new(KEPT_SITE_FILE))),
    }
    contents
}

fn served_files(contents: &Contents) -> Option<Contents> {
    let text = |name: &str| str::from_utf8(contents.get(Path::new(name))?).ok();
    let is_generated = |path: &PathBuf| {
        let name = path.to_string_lossy();
        name == "world.toml" || text(&name).is_some_and(|text| is_unedited(&name, text))
    };
    let (kept, (_, problem)) = (text(KEPT_SITE_FILE)?, text("problem.pddl")?.split_once('\n')?);
    let mut settings: toml::Table = text("world.toml")?.parse().ok()?;
    let is_schedulable = ["hidden", "overlapping_steps"].iter().all(|key| !settings.contains_key(*key));
    if !is_schedulable || !contents.keys().all(is_generated) || !kept.ends_with(&last_entry(problem)) {
        return None;
    }
    let Service { site, network, symbols, form, .. } = Service::with_own_jobs(kept).ok()?;
    let mut served = Contents::new();
    for (name, body) in files(&site, &network, symbols, Some(&form), Path::new("/"))? {
        let text = match name {
            "world.toml" => {
                add_missing(&mut settings, body.parse().ok()?);
                with_notice(name, &settings.to_string())
            }
            _ => with_notice(name, &body),
        };
        served.insert(name.into(), text.into_bytes());
    }
    debug_assert!(
        served.contains_key(Path::new(ON_LOST_FILE)) || !contents.contains_key(Path::new(ON_LOST_FILE))
    );
    Some(served)
}

/// People may edit `world.toml`, so it only gains what the further verbs and windows need.
fn add_missing(settings: &mut toml::Table, mut generated: toml::Table) {
    for key in ["on_lost", "is_amendable", "gap_allowance", "labels", "phrases"] {
        match (settings.get_mut(key), generated.remove(key)) {
            (None, Some(value)) => drop(settings.insert(key.into(), value)),
            (Some(toml::Value::Table(own)), Some(toml::Value::Table(entries))) => {
                for (key, value) in entries {
                    own.entry(key).or_insert(value);
                }
            }
            _ => {}
        }
    }
}

impl Service {
    /// Reads the text of [`KEPT_SITE_FILE`].
    pub fn open(kept: &str) -> Result<Service> {
        let mut service = Service::with_own_jobs(kept)?;
        service.domain = service.generate(&service.own.clone())?.domain;
        Ok(service)
    }

    fn with_own_jobs(kept: &str) -> Result<Service> {
        let tables = Tables::read(parse(Path::new(KEPT_SITE_FILE), kept)?)?;
        let (mut site, network, namer) = tables.check()?;
        add_unlisted_verbs(&mut site);
        let is_used = Vec::from_iter(site.jobs_by_verb().iter().map(|jobs| !jobs.is_empty()));
        let mut symbols = Symbols::of(&site, namer);
        for (verb, _) in
            site.verbs.iter_mut().zip(&is_used).filter(|(verb, is_used)| !**is_used && !verb.is_carry())
        {
            verb.label.name = symbols.claim(&verb.label.name, "job");
        }
        symbols.declare("target", "object");
        if site.verbs.iter().any(|verb| verb.is_carry()) {
            symbols.declare("item", "object");
        }
        let is_general = site.robots.len() <= MOST_SCHEDULED_ROBOTS || !has_independent_jobs(&site);
        if site.gap_allowance == 0.0 {
            site.gap_allowance = SMALL_ALLOWANCE;
        }
        let mut has_kinds = Vec::from_iter(site.verbs.iter().map(|verb| !verb.takes.by_kind.is_empty()));
        site.jobs.iter().for_each(|job| has_kinds[job.verb] |= !job.takes.by_kind.is_empty());
        let mut others = BTreeMap::from_iter(site.places.iter().map(|it| (it.label.key.clone(), "place")));
        others.extend(site.robots.iter().map(|it| (it.label.key.clone(), "robot")));
        others.extend(site.tools.iter().map(|it| (it.label.key.clone(), "tool")));
        let mut service = Service {
            form: Form { is_general, is_used, declared: site.objects.len(), first_jobless: usize::MAX },
            objects: site.objects.iter().map(|it| (it.label.key.clone(), it.label.name.clone())).collect(),
            others,
            own: IndexMap::new(),
            has_kinds,
            domain: String::new(),
            jobless: None,
            tables,
            site,
            network,
            symbols,
        };
        service.own = service.own_lines()?;
        Ok(service)
    }
}

/// Adds `carry` if a robot has a payload, and each skill that is not a part of some verb.
fn add_unlisted_verbs(site: &mut Site) {
    let verbs = site.verbs.iter().flat_map(|verb| verb.crew.iter().chain([&verb.label.key]));
    let mut known = BTreeSet::from_iter(verbs.cloned());
    let mut further = Vec::new();
    for (_, kind) in site.team() {
        let carries = (kind.payload > 0.0).then_some(CARRY);
        for word in kind.skills.iter().map(String::as_str).filter(|skill| *skill != CARRY).chain(carries) {
            if known.insert(word.to_owned()) {
                further.extend(Label::new(word, &kind.label.at).and_then(|label| plain_verb(&label)));
            }
        }
    }
    site.verbs.extend(further);
}

fn has_independent_jobs(site: &Site) -> bool {
    site.robots.iter().all(|robot| robot.shift.is_none())
        && site.verbs.iter().all(|verb| verb.after.is_empty() && verb.crew.len() == 1 && verb.tool.is_none())
        && site.jobs.iter().all(|job| {
            job.after.is_empty()
                && job.priority == 0
                && job.earliest.or(job.deadline).or(job.due).or(job.reward).is_none()
        })
}

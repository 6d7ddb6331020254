//! Builds a `Site` from the parsed files, and refuses what is wrong or cannot be done.

pub(crate) mod ability;
mod discovery;
mod distances;
mod fleets;
mod gaps;
pub(crate) mod jobs;
mod kept;
mod naming;
pub(crate) mod order;
mod places;
mod reach;
pub(crate) mod row;
mod skills;
mod staff;
pub(crate) mod table;
mod team;
pub(crate) mod verbs;

use std::path::PathBuf;

use encoding_rs::{Encoding, UTF_8};

pub(crate) use self::gaps::SMALL_ALLOWANCE;
pub(crate) use self::kept::{Keys, timestamp};
use self::row::Row;
pub(crate) use self::row::number;
use self::table::{JOBS, KINDS, PLACES, ROBOTS, TOOLS, TOP_KEYS, Table, WORK, csv_file, drop_placeholders};
use crate::error::Result;
use crate::moves::Network;
use crate::names::Namer;
use crate::read::{Node, Value, plain_key};
use crate::site::{Job, Lane, Object, Site};

/// The CSV files that a site file names.
pub(crate) fn csv_files(root: &Node) -> Vec<PathBuf> {
    let Value::Table(entries) = &root.value else { return Vec::new() };
    let tables = [PLACES, KINDS, ROBOTS, TOOLS, WORK, JOBS].map(|schema| schema.table);
    let find = |table: &str| entries.iter().find(|entry| plain_key(&entry.key) == table);
    tables.into_iter().chain(["distances"]).filter_map(|table| csv_file(&find(table)?.node)).collect()
}

/// The rows of a site file and of its CSV files.
pub(crate) struct Tables {
    top: Row,
    pub places: Table,
    kinds: Table,
    pub robots: Table,
    tools: Table,
    work: Table,
    pub jobs: Table,
    distances: Vec<Lane>,
}

impl Tables {
    pub fn read(root: Node) -> Result<Tables> {
        let mut top = Row::new("the site".into(), root, &TOP_KEYS)?;
        let encoding = encoding(&top)?;
        let mut places = Table::take(&mut top, &PLACES, encoding)?;
        let mut kinds = Table::take(&mut top, &KINDS, encoding)?;
        let mut robots = Table::take(&mut top, &ROBOTS, encoding)?;
        let mut tools = Table::take(&mut top, &TOOLS, encoding)?;
        let mut work = Table::take(&mut top, &WORK, encoding)?;
        // A standing team gets its jobs later. An empty file of jobs is more likely a mistake.
        let needs_jobs = work.iter().next().is_none() || top.get("jobs").and_then(csv_file).is_some();
        let mut jobs = Table::take(&mut top, &JOBS, encoding)?;
        let distances = distances::read(&top, &mut places, encoding)?;
        drop_placeholders(&mut [&mut places, &mut kinds, &mut robots, &mut tools, &mut work, &mut jobs]);
        for (table, schema) in [(&places, PLACES), (&kinds, KINDS), (&robots, ROBOTS), (&jobs, JOBS)] {
            if table.iter().next().is_none() && (needs_jobs || schema.table != JOBS.table) {
                return Err(
                    top.error(format!("there are no {0}: list at least one under [{0}]", schema.table))
                );
            }
        }
        Ok(Tables { top, places, kinds, robots, tools, work, jobs, distances })
    }

    /// The site, its moves, and the PDDL names that its verbs and objects have taken.
    pub fn check(&self) -> Result<(Site, Network, Namer)> {
        let Tables { top, places, kinds, robots, tools, work, jobs, distances } = self;
        let chargers = places.find_all(top, "chargers")?;
        let mut site = Site {
            places: places::read(places, !distances.is_empty())?,
            lanes: team::lanes(top, places)?,
            distances: distances.clone(),
            kinds: team::kinds(kinds, !chargers.is_empty())?,
            chargers,
            robots: team::robots(robots, kinds, places)?,
            tools: team::tools(tools, places)?,
            ..Site::default()
        };
        places::check_coordinates(&site)?;
        let mut staff = staff::Staff::new(kinds, robots, &site.robots);
        let mut verbs = verbs::Verbs::read(work, tools, places, &mut staff)?;
        (site.objects, site.jobs) = jobs::read(jobs, &mut verbs, places, &mut staff)?;
        site.verbs = verbs.finish(&site.jobs)?;
        site.notes = skills::check(&site, kinds)?;
        let namer = naming::assign(&mut site)?;
        order::check_waits(&site)?;
        let spans = order::check(&mut site)?;
        discovery::hide_dependants(&mut site, &Vec::from_iter(spans.iter().map(|span| span.job)))?;
        let network = Network::of(&site);
        ability::check(&site, &network)?;
        gaps::allow_for(&mut site, &network, spans);
        Ok((site, network, namer))
    }

    /// Reads another table of jobs for the site. It must have only the site's verbs.
    pub fn other_jobs(&self, site: &Site, jobs: &Table) -> Result<(Vec<Object>, Vec<Job>)> {
        let mut staff = staff::Staff::new(&self.kinds, &self.robots, &site.robots);
        jobs::read(jobs, &mut verbs::Verbs::known(&site.verbs), &self.places, &mut staff)
    }
}

/// The encoding of the CSV files.
pub(crate) fn encoding(top: &Row) -> Result<&'static Encoding> {
    let Some(node) = top.get("encoding") else { return Ok(UTF_8) };
    let Value::Text(label) = &node.value else {
        return Err(node.at.error("`encoding` must be in quotation marks"));
    };
    Encoding::for_label_no_replacement(label.as_bytes()).ok_or_else(|| {
        node.at.error(format!(
            "there is no encoding `{label}`: use a name such as `windows-1252`, `windows-1250`, `windows-1251`, \
             `macintosh`, `shift_jis` or `gbk`"
        ))
    })
}

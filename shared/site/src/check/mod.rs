//! Builds a `Site` from the parsed files, and refuses what is wrong or cannot be done.

mod ability;
mod discovery;
mod distances;
mod fleets;
mod gaps;
mod jobs;
mod naming;
mod order;
mod places;
mod reach;
mod row;
mod skills;
mod staff;
mod table;
mod team;
mod verbs;

use std::path::PathBuf;

use encoding_rs::{Encoding, UTF_8};

use self::row::Row;
pub(crate) use self::row::number;
use self::table::{JOBS, KINDS, PLACES, ROBOTS, TOOLS, TOP_KEYS, Table, WORK, csv_file, drop_placeholders};
use crate::error::Result;
use crate::moves::Network;
use crate::names::Namer;
use crate::read::{Node, Value, plain_key};
use crate::site::Site;

/// The CSV files that a site file names.
pub(crate) fn csv_files(root: &Node) -> Vec<PathBuf> {
    let Value::Table(entries) = &root.value else { return Vec::new() };
    let tables = [PLACES, KINDS, ROBOTS, TOOLS, WORK, JOBS].map(|schema| schema.table);
    let find = |table: &str| entries.iter().find(|entry| plain_key(&entry.key) == table);
    tables.into_iter().chain(["distances"]).filter_map(|table| csv_file(&find(table)?.node)).collect()
}

/// The site, its moves, and the PDDL names that its verbs and objects have taken.
pub(crate) fn check(root: Node) -> Result<(Site, Network, Namer)> {
    let mut top = Row::new("the site".into(), root, &TOP_KEYS)?;
    let encoding = encoding(&top)?;
    let mut places = Table::take(&mut top, &PLACES, encoding)?;
    let mut kinds = Table::take(&mut top, &KINDS, encoding)?;
    let mut robots = Table::take(&mut top, &ROBOTS, encoding)?;
    let mut tools = Table::take(&mut top, &TOOLS, encoding)?;
    let mut work = Table::take(&mut top, &WORK, encoding)?;
    let mut jobs = Table::take(&mut top, &JOBS, encoding)?;
    let distances = distances::read(&top, &mut places, encoding)?;
    drop_placeholders([&mut places, &mut kinds, &mut robots, &mut tools, &mut work, &mut jobs]);
    for (table, schema) in [(&places, PLACES), (&kinds, KINDS), (&robots, ROBOTS), (&jobs, JOBS)] {
        if table.iter().next().is_none() {
            return Err(top.error(format!("there are no {0}: list at least one under [{0}]", schema.table)));
        }
    }
    let chargers = places.find_all(&top, "chargers")?;
    let mut site = Site {
        places: places::read(&places, !distances.is_empty())?,
        lanes: team::lanes(&top, &places)?,
        distances,
        kinds: team::kinds(&kinds, !chargers.is_empty())?,
        chargers,
        robots: team::robots(&robots, &kinds, &places)?,
        tools: team::tools(&tools, &places)?,
        ..Site::default()
    };
    places::check_coordinates(&site)?;
    let mut staff = staff::Staff::new(&kinds, &robots, &site.robots);
    let mut verbs = verbs::Verbs::read(&work, &tools, &places, &mut staff)?;
    (site.objects, site.jobs) = jobs::read(&jobs, &mut verbs, &places, &mut staff)?;
    site.verbs = verbs.finish(&site.jobs)?;
    site.notes = skills::check(&site, &kinds)?;
    let namer = naming::assign(&mut site)?;
    let spans = order::check(&mut site)?;
    discovery::hide_dependants(&mut site, &Vec::from_iter(spans.iter().map(|span| span.job)))?;
    let network = Network::of(&site);
    ability::check(&site, &network)?;
    gaps::allow_for(&mut site, &network, spans);
    Ok((site, network, namer))
}

/// The encoding of the CSV files.
fn encoding(top: &Row) -> Result<&'static Encoding> {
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

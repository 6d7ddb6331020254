//! Builds a `Site` from the parsed files, and refuses what is wrong or cannot be done.

mod ability;
mod jobs;
mod order;
mod reach;
mod row;
mod table;
mod team;
mod verbs;

use std::collections::BTreeMap;
use std::path::PathBuf;

use self::row::Row;
use self::table::{JOBS, KINDS, PLACES, ROBOTS, TOOLS, TOP_KEYS, Table, WORK, csv_file};
use crate::error::Result;
use crate::moves::Network;
use crate::names::{Label, is_reserved};
use crate::read::Node;
use crate::site::Site;

fn top(root: Node) -> Result<Row> {
    Row::new("the site".into(), root, &TOP_KEYS)
}

/// The CSV files that a site file names.
pub(crate) fn csv_files(root: Node) -> Result<Vec<PathBuf>> {
    let top = top(root)?;
    let tables = [PLACES, KINDS, ROBOTS, TOOLS, WORK, JOBS];
    Ok(tables.iter().filter_map(|schema| csv_file(top.get(schema.table)?)).collect())
}

pub(crate) fn check(root: Node) -> Result<(Site, Network)> {
    let mut top = top(root)?;
    let places = Table::take(&mut top, &PLACES)?;
    let kinds = Table::take(&mut top, &KINDS)?;
    let robots = Table::take(&mut top, &ROBOTS)?;
    let tools = Table::take(&mut top, &TOOLS)?;
    let work = Table::take(&mut top, &WORK)?;
    let jobs = Table::take(&mut top, &JOBS)?;
    for (table, schema) in [(&places, PLACES), (&kinds, KINDS), (&robots, ROBOTS), (&jobs, JOBS)] {
        if table.iter().next().is_none() {
            return Err(top.error(format!("there are no {0}: list at least one under [{0}]", schema.table)));
        }
    }
    let chargers = places.find_all(&top, "chargers")?;
    let mut site = Site {
        places: team::places(&places)?,
        lanes: team::lanes(&top, &places)?,
        kinds: team::kinds(&kinds, !chargers.is_empty())?,
        chargers,
        robots: team::robots(&robots, &kinds, &places)?,
        tools: team::tools(&tools, &places)?,
        ..Site::default()
    };
    let mut verbs = verbs::Verbs::read(&work, &tools, &places)?;
    (site.objects, site.jobs) = jobs::read(&jobs, &mut verbs, &places)?;
    site.verbs = verbs.finish(&site.jobs)?;
    check_names(&site)?;
    order::check(&site)?;
    let network = Network::of(&site);
    ability::check(&site, &network)?;
    Ok((site, network))
}

/// Places, robots, tools and the jobs' objects all become PDDL objects, so they need different names.
fn check_names(site: &Site) -> Result<()> {
    let places = site.places.iter().map(|it| ("place", &it.label));
    let robots = site.robots.iter().map(|it| ("robot", &it.label));
    let tools = site.tools.iter().map(|it| ("tool", &it.label));
    let objects = site.objects.iter().map(|it| ("object", &it.label));
    let mut seen: BTreeMap<&str, (&str, &Label)> = BTreeMap::new();
    for (noun, label) in places.chain(robots).chain(tools).chain(objects) {
        let Label { text, name, at } = label;
        let advice = format!("choose another name, such as `{name}1`");
        if is_reserved(name) {
            return Err(at.error(format!("{noun} `{text}`: this word is reserved; {advice}")));
        }
        if let Some((other, first)) = seen.insert(name, (noun, label)) {
            let line = first.at.seen_from(at);
            return Err(
                at.error(format!("{noun} `{text}` has the same name as the {other} on {line}; {advice}"))
            );
        }
    }
    Ok(())
}

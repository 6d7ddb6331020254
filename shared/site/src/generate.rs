//! From a site file to a world folder.

use std::path::{Path, PathBuf};

use lamma_world::{WorldError, printable, write_new};

use crate::check::check;
use crate::error::list;
use crate::folder::write_generated;
use crate::moves::{MOST_PLACES_WITH_ALL_PAIRS, Network};
use crate::read::{parse, read_text};
use crate::site::Site;
use crate::write::{files, used_tools};

const SOLAR_FARM: &str = include_str!("../data/solar/site.toml");

/// What a generated world contains.
#[derive(Debug)]
pub struct Generated {
    /// The number of places.
    pub places: usize,
    /// The number of robots.
    pub robots: usize,
    /// The number of jobs, including those that `[work]` implies.
    pub jobs: usize,
    /// Sentences about what the world leaves out or approximates.
    pub notes: Vec<String>,
}

/// Writes the world of a site file. If the site is refused, nothing is written.
pub fn generate(file: &Path, folder: &Path) -> Result<Generated, WorldError> {
    generate_from(file, &read_text(file)?, folder)
}

/// Writes the example's `site.toml` and its world.
pub fn generate_solar_farm(folder: &Path) -> Result<Generated, WorldError> {
    write_new(folder, &[("site.toml", SOLAR_FARM)])?;
    generate_from(&folder.join("site.toml"), SOLAR_FARM, folder)
}

/// The CSV files that a site file names.
pub fn csv_files(file: &Path) -> Result<Vec<PathBuf>, WorldError> {
    crate::check::csv_files(parse(file, &read_text(file)?)?)
}

fn generate_from(file: &Path, text: &str, folder: &Path) -> Result<Generated, WorldError> {
    let (site, network) = check(parse(file, text)?)?;
    write_generated(folder, &files(&site, &network, folder))?;
    let notes = notes(&site, &network).iter().map(|note| printable(note)).collect();
    Ok(Generated { places: site.places.len(), robots: site.robots.len(), jobs: site.jobs.len(), notes })
}

fn notes(site: &Site, network: &Network) -> Vec<String> {
    let mut notes = Vec::new();
    let verbs = site.verbs.iter().zip(site.jobs_by_verb()).filter(|(_, jobs)| jobs.is_empty());
    let verbs = list(verbs.map(|(verb, _)| verb.label.text.as_str()));
    let used = used_tools(site);
    let tools = site.tools.iter().enumerate().filter(|(index, _)| !used.contains(index));
    let tools = list(tools.map(|(_, tool)| tool.label.text.as_str()));
    for (table, names) in [("work", verbs), ("tools", tools)] {
        if !names.is_empty() {
            notes.push(format!("left out {names} of [{table}], which no job needs"));
        }
    }
    if !site.chargers.is_empty() && site.team().all(|(_, kind)| kind.battery.is_none()) {
        notes.push("left out the chargers, because no robot has a `range`".into());
    }
    if !site.lanes.is_empty() && network.ground.is_none() {
        notes.push("left out the lanes, because every robot flies".into());
    }
    if site.places.len() > MOST_PLACES_WITH_ALL_PAIRS && (site.lanes.is_empty() || network.air.is_some()) {
        notes.push(format!(
            "the site has more than {MOST_PLACES_WITH_ALL_PAIRS} places, so straight moves go by way of neighbouring places"
        ));
    }
    notes
}

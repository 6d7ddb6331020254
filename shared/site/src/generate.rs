//! From a site file to a world folder.

use std::path::{Path, PathBuf};

use lamma_world::{SITE_RECORD_FILE, SiteRecord, WorldError, checksum, printable, write_new};

use crate::check::Tables;
use crate::draft::left_out_in;
use crate::error::list;
use crate::folder::{is_generated, write_generated};
use crate::moves::{MOST_PLACES_WITH_ALL_PAIRS, Network};
use crate::read::{Node, parse, read_text};
use crate::service::{KEPT_SITE_FILE, kept_site};
use crate::site::Site;
use crate::write::{Symbols, files, used_tools};

const TOO_LARGE: &str = "the world of this site would be too large for lamma to read. Use fewer jobs or distances, or give \
                         `by` and the kinds' `takes` once for each verb, and not for each job";

/// What a generated world contains.
#[derive(Debug)]
pub struct Generated {
    /// The number of places.
    pub places: usize,
    /// The number of robots.
    pub robots: usize,
    /// The number of jobs, including those that `[work]` implies.
    /// As in a result, the implied ones do not count.
    pub jobs: usize,
    /// Sentences about what the world leaves out or approximates.
    pub notes: Vec<String>,
}

/// The name and the text of each file of a world.
type Files = Vec<(&'static str, String)>;

/// Writes the world of a site file, which remembers that file. If the site is refused, nothing is written.
pub fn generate(file: &Path, folder: &Path) -> Result<Generated, WorldError> {
    let text = read_text(file)?;
    let root = parse(file, &text)?;
    let record = SiteRecord::of(file, &crate::check::csv_files(&root), folder);
    let (generated, mut files) = world(file, &text, root, folder)?;
    // It comes last, so that a world that is only half written still counts as stale.
    files.push((SITE_RECORD_FILE, record.text()));
    write_generated(folder, &files)?;
    Ok(generated)
}

/// Writes the world into a folder below `parent` that is named after its content, and gives that folder. No later edit of
/// the site file changes it, so the runs in it stay readable.
pub fn generate_below(file: &Path, parent: &Path) -> Result<(PathBuf, Generated), WorldError> {
    let text = read_text(file)?;
    let (generated, files) = world(file, &text, parse(file, &text)?, parent)?;
    let folder =
        parent.join(checksum(String::from_iter(files.iter().map(|(_, text)| text.as_str())).as_bytes()));
    let unwritable = |source| WorldError::Io { path: folder.clone(), source };
    if !is_generated(&folder, &files) {
        // Other commands may be reading or writing the same world, so it appears all at once.
        let draft = std::fs::create_dir_all(parent)
            .and_then(|()| tempfile::tempdir_in(parent))
            .map_err(unwritable)?;
        write_generated(&draft.path().join("world"), &files)?;
        if std::fs::rename(draft.path().join("world"), &folder).is_err() && !is_generated(&folder, &files) {
            write_generated(&folder, &files)?;
        }
    }
    Ok((folder, generated))
}

/// A site file that comes with lamma.
#[derive(Clone, Copy, Debug)]
pub struct SiteExample {
    /// Its name for `--example`.
    pub name: &'static str,
    text: &'static str,
}

impl SiteExample {
    /// The example of this name, in any letter case.
    pub fn named(name: &str) -> Option<Self> {
        let all = [
            SiteExample { name: "solar", text: include_str!("../data/solar/site.toml") },
            SiteExample { name: "rescue", text: include_str!("../data/rescue/site.toml") },
        ];
        all.into_iter().find(|example| example.name.eq_ignore_ascii_case(name))
    }

    /// Writes its `site.toml` and its world.
    pub fn generate(self, folder: &Path) -> Result<Generated, WorldError> {
        write_new(folder, &[("site.toml", self.text)])?;
        generate(&folder.join("site.toml"), folder)
    }
}

/// The CSV files that a site file names.
pub fn csv_files(file: &Path) -> Result<Vec<PathBuf>, WorldError> {
    Ok(crate::check::csv_files(&parse(file, &read_text(file)?)?))
}

fn world(file: &Path, text: &str, root: Node, folder: &Path) -> Result<(Generated, Files), WorldError> {
    let tables = Tables::read(root)?;
    let (mut site, network, namer) = tables.check()?;
    site.left_out = left_out_in(text);
    let mut files = files(&site, &network, Symbols::of(&site, namer), None, folder)
        .ok_or_else(|| WorldError::Invalid { path: file.to_owned(), message: TOO_LARGE.into() })?;
    files.push((KEPT_SITE_FILE, kept_site(&tables, &site, &files)?));
    let notes = notes(&site, &network).iter().map(|note| printable(note)).collect();
    let jobs = site.jobs.iter().filter(|job| !job.is_implied).count();
    Ok((Generated { places: site.places.len(), robots: site.robots.len(), jobs, notes }, files))
}

fn notes(site: &Site, network: &Network) -> Vec<String> {
    let mut notes = site.notes.clone();
    if site.jobs.is_empty() {
        notes.push("there are no jobs: hand them to a standing team with `lamma submit --jobs FILE`".into());
        return notes;
    }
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
    let moves = || [false, true].into_iter().filter_map(|flies| network.moves(flies));
    if (!site.lanes.is_empty() || !site.distances.is_empty()) && moves().all(|moves| moves.is_straight) {
        notes.push("left out the lanes, because every robot flies".into());
    }
    let mut one_way = site.distances.iter().filter(|lane| !site.leads(lane.to, lane.from));
    if let Some(lane) = one_way.next() {
        let [from, to] = [lane.from, lane.to].map(|place| &site.places[place].label.text);
        let others = match one_way.count() {
            0 => "is".into(),
            more => format!("and {more} more are"),
        };
        notes.push(format!(
            "the lane from `{from}` to `{to}` {others} one-way, because the way back is `null`"
        ));
    }
    if network.moves(true).is_some_and(|moves| !moves.is_straight) {
        notes.push("robots that fly follow `distances`, because the places have no coordinates".into());
    }
    if moves().any(|moves| moves.is_straight && moves.has_detours) {
        notes.push(format!(
            "the site uses more than {MOST_PLACES_WITH_ALL_PAIRS} places, so straight moves go by way of neighbouring places"
        ));
    }
    if let Some(stretch) = moves().find_map(|moves| moves.stretch) {
        let percent = ((stretch - 1.0) * 1e3).round() / 10.0;
        let loss = if percent == 0.0 { "no longer".into() } else { format!("at most {percent} % longer") };
        notes.push(format!(
            "the table of distances is large, so long moves go by way of other places, and are {loss} than the table says"
        ));
    }
    notes
}

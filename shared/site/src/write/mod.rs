//! Writes the files of a site's world, with only the features that the site uses.

mod durations;
mod goal;
mod offers;
mod order;
mod pddl;
mod settings;
mod symbols;
mod travel;
mod work;

use std::collections::BTreeSet;
use std::path::Path;

use lamma_pddl::MAX_TOKENS;
use lamma_pddl::source::MAX_SOURCE_BYTES;
use lamma_world::domain_files;

use self::pddl::{Goal, Pddl};
use self::symbols::Symbols;
use self::work::WorkWriter;
use crate::moves::Network;
use crate::names::{Label, Namer};
use crate::site::Site;

/// The tools that some job needs.
pub(crate) fn used_tools(site: &Site) -> BTreeSet<usize> {
    site.jobs.iter().filter_map(|job| site.verbs[job.verb].tool).collect()
}

/// The name and the text of each file. `None` if lamma could not read them, because they are too large.
pub(crate) fn files(
    site: &Site,
    network: &Network,
    namer: Namer,
    folder: &Path,
) -> Option<Vec<(&'static str, String)>> {
    let (mut pddl, mut symbols) = (Pddl::default(), Symbols::of(site, namer));
    pddl.require(&[":typing", ":durative-actions", ":fluents"]);
    travel::write_travel(&mut pddl, site, network);
    let tools = used_tools(site);
    if !tools.is_empty() {
        symbols.types.push(("tool".into(), "object".into()));
        travel::write_tools(&mut pddl, site, &tools);
    }
    WorkWriter::write(&mut pddl, site, &mut symbols);
    let goal = Goal::of(site, &symbols);
    if !goal.penalties.is_empty() {
        pddl.require(&[":preferences"]);
    }

    let mut labels: Vec<(&Label, &str)> = Vec::new();
    labels.extend(site.places.iter().map(|place| (&place.label, "place")));
    labels.extend(site.robots.iter().map(|robot| (&robot.label, symbols.kinds[&robot.kind].as_str())));
    labels.extend(
        site.objects.iter().zip(&symbols.objects).map(|(object, kind)| (&object.label, kind.as_str())),
    );
    labels.extend(tools.iter().map(|&tool| (&site.tools[tool].label, "tool")));
    let mut objects =
        Vec::from_iter(labels.iter().map(|(label, kind)| (label.name.clone(), (*kind).to_owned())));
    if !tools.is_empty() {
        objects.push(("no-tool".into(), "tool".into()));
    }
    let types = symbols.types.iter().map(|(name, parent)| (symbols.own(name).to_owned(), parent.clone()));
    let domain = symbols.with_own_names(pddl.domain(&Vec::from_iter(types), &objects));
    let problem = symbols.with_own_names(pddl.problem(&objects, &goal));
    let settings = settings::settings(site, network, &symbols, labels.iter().map(|(label, _)| *label));
    if pddl.is_too_large() || ![&domain, &problem, &settings].into_iter().all(|text| is_readable(text)) {
        return None;
    }
    let mut files = domain_files(folder, &domain);
    files.extend([("problem.pddl", problem), ("world.toml", settings)]);
    Some(files)
}

/// Whether a text stays within the parser's limits, with room for the line that marks it as generated.
fn is_readable(text: &str) -> bool {
    const MARGIN: usize = 1_000;
    let is_short = text.len() + MARGIN < MAX_TOKENS;
    let tokens = || text.split_ascii_whitespace().count() + text.matches(['(', ')']).count();
    is_short || text.len() + MARGIN < MAX_SOURCE_BYTES && tokens() + MARGIN < MAX_TOKENS
}

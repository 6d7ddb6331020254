//! Writes the files of a site's world, with only the features that the site uses. A standing team's has those of a [`Form`].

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
pub(crate) use self::symbols::Symbols;
use self::work::WorkWriter;
pub(crate) use self::work::result;
use crate::moves::Network;
use crate::names::Label;
use crate::site::Site;

/// A team on a site with more verbs takes `after` only between those that the site's own jobs order.
const MOST_VERBS_IN_ANY_ORDER: usize = 16;

/// What a standing team's world has beyond the needs of the site's own jobs, since a domain cannot change while the team is up.
/// It always has every verb and tool.
#[derive(Clone)]
pub(crate) struct Form {
    /// Whether any job may have a window, an order, a wait and a `by`, and any robot a shift.
    pub is_general: bool,
    /// For each verb: whether the site's own jobs have it.
    pub is_used: Vec<bool>,
    /// The number of the site's own objects. They come first.
    pub declared: usize,
    /// From this index on, objects have no job, and each verb with a usual duration applies to them.
    pub first_jobless: usize,
}

impl Form {
    fn has_any_order(&self) -> bool {
        self.is_general && self.is_used.len() <= MOST_VERBS_IN_ANY_ORDER
    }
}

/// The part of a world that its jobs decide.
pub(crate) struct Work {
    /// The declarations and the actions.
    pub domain: String,
    /// The initial facts and assignments.
    pub init: BTreeSet<String>,
    pub symbols: Symbols,
}

/// `None` if it is too large.
pub(crate) fn work(site: &Site, mut symbols: Symbols, form: &Form) -> Option<Work> {
    let mut pddl = Pddl::default();
    // Otherwise the first job would make a difference to the domain.
    pddl.require(&[":timed-initial-literals"]);
    WorkWriter::write(&mut pddl, site, &mut symbols, Some(form));
    let init = pddl.init().map(|item| symbols.with_own_names(item.clone())).collect();
    (!pddl.is_too_large()).then(|| Work { domain: pddl.domain(&[], &[]), init, symbols })
}

/// The tools that some job needs.
pub(crate) fn used_tools(site: &Site) -> BTreeSet<usize> {
    site.jobs.iter().filter_map(|job| site.verbs[job.verb].tool).collect()
}

/// The name and the text of each file. `None` if lamma could not read them, because they are too large.
pub(crate) fn files(
    site: &Site,
    network: &Network,
    mut symbols: Symbols,
    form: Option<&Form>,
    folder: &Path,
) -> Option<Vec<(&'static str, String)>> {
    let mut pddl = Pddl::default();
    pddl.require(&[":typing", ":durative-actions", ":fluents"]);
    pddl.has_shifts =
        form.is_some_and(|form| form.is_general) || site.robots.iter().any(|it| it.shift.is_some());
    travel::write_travel(&mut pddl, site, network);
    let tools = match form {
        Some(_) => site.verbs.iter().filter_map(|verb| verb.tool).collect(),
        None => used_tools(site),
    };
    if !tools.is_empty() {
        symbols.types.push(("tool".into(), "object".into()));
        travel::write_tools(&mut pddl, site, &tools);
    }
    WorkWriter::write(&mut pddl, site, &mut symbols, form);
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
    let settings = settings::settings(site, network, &symbols, form, labels.iter().map(|(label, _)| *label));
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

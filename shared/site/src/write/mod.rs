//! Writes the files of a site's world, with only the features that the site uses.

mod goal;
mod pddl;
mod symbols;
mod travel;
mod work;

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use lamma_world::domain_files;

use self::goal::final_place;
use self::pddl::{Goal, Pddl};
use self::symbols::Symbols;
use self::work::{ON_LOST, WorkWriter};
use crate::moves::Network;
use crate::names::Label;
use crate::site::Site;

/// The tools that some job needs.
pub(crate) fn used_tools(site: &Site) -> BTreeSet<usize> {
    site.jobs.iter().filter_map(|job| site.verbs[job.verb].tool).collect()
}

/// The name and the text of each file.
pub(crate) fn files(site: &Site, network: &Network, folder: &Path) -> Vec<(&'static str, String)> {
    let (mut pddl, mut symbols) = (Pddl::default(), Symbols::of(site));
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
    let mut files = domain_files(folder, &pddl.domain(&symbols.types, &objects));
    files.extend([
        ("problem.pddl", pddl.problem(&objects, &goal)),
        ("world.toml", settings(site, labels.iter().map(|(label, _)| *label))),
    ]);
    files
}

fn settings<'a>(site: &Site, labels: impl Iterator<Item = &'a Label>) -> String {
    let mut text = String::from("version = 1\nagent_types = [\"robot\"]\ntime_unit = \"1s\"\n");
    if site.jobs.iter().any(|job| site.verbs[job.verb].is_carry()) {
        let _ = writeln!(text, "on_lost = \"{ON_LOST}\"");
    }
    let respelled = Vec::from_iter(labels.filter(|label| label.is_respelled()));
    if !respelled.is_empty() {
        text.push_str("\n[names]\n");
    }
    for label in respelled {
        let _ = writeln!(text, "{} = [{}]", label.name, toml::Value::from(label.text.as_str()));
    }
    if site.robots.iter().any(|robot| robot.end.is_some()) {
        text.push_str("\n[final_places]\n");
    }
    for robot in &site.robots {
        text.extend(final_place(site, robot).map(|fact| format!("{} = \"{fact}\"\n", robot.label.name)));
    }
    text.push_str("\n[positions]\n");
    for place in &site.places {
        let _ = writeln!(text, "{} = {:?}", place.label.name, place.position);
    }
    text
}

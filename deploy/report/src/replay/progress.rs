//! The jobs that are about work rather than deliveries: where a map shows each, and the robots' tools.

use std::collections::BTreeMap;

use lamma_team::account::{Spans, words};

use super::facts::Goal;
use super::jobs::{Known, Progress};
use super::motion::Motion;
use super::run::Run;

/// An object that is worked on, or a place that is.
pub(crate) struct Target<'a> {
    /// `None` if the place itself is worked on.
    pub name: Option<&'a str>,
    pub place: usize,
    /// See [`Known::since`].
    pub known: Option<f64>,
    pub jobs: Vec<Progress<'a>>,
}

/// The targets by place.
pub(crate) fn targets<'a>(run: &Run, motion: &'a Motion, jobs: Vec<Progress<'a>>) -> Vec<Target<'a>> {
    if run.history.is_household {
        return Vec::new();
    }
    let (site, known) = (&motion.site, Known::of(&jobs));
    let mut targets: BTreeMap<(usize, Option<&str>), Vec<Progress<'_>>> = BTreeMap::new();
    for (name, place) in site.target_names.all().iter().zip(&site.target_places) {
        targets.insert((*place, Some(name)), Vec::new());
    }
    for job in jobs {
        if let Some(key) = target_of(run, motion, job.name, job.done_at) {
            targets.entry(key).or_default().push(job);
        }
    }
    let since = |name: Option<&str>| name.map_or(Some(0.0), |name| known.since(name));
    targets
        .into_iter()
        .map(|((place, name), jobs)| Target { name, place, known: since(name), jobs })
        .collect()
}

/// The place and the object of a job that is no delivery. An object without a place of its own is where the job was done.
fn target_of<'a>(
    run: &Run,
    motion: &'a Motion,
    job: &'a str,
    done_at: Option<usize>,
) -> Option<(usize, Option<&'a str>)> {
    let (site, args) = (&motion.site, words(job).1);
    let moves = |arg: &&str| run.history.names.find(arg).or(motion.thing_names.find(arg)).is_some();
    if let Some(target) = args.iter().find_map(|arg| site.target_names.find(arg)) {
        Some((site.target_places[target], Some(site.target_names.all()[target].as_str())))
    } else if args.iter().any(moves) {
        None
    } else if let Some(place) = args.iter().find_map(|arg| site.places.find(arg)) {
        Some((place, None))
    } else {
        Some((done_at?, args.first().copied()))
    }
}

/// The place at which a map shows that a goal is open, unless the goal has a mark at its target.
pub(crate) fn destination(run: &Run, motion: &Motion, goal: &Goal) -> Option<usize> {
    if goal.positive && !run.history.is_household && target_of(run, motion, &goal.fact, None).is_some() {
        return None;
    }
    words(&goal.fact).1.iter().rev().find_map(|arg| motion.site.places.find(arg))
}

/// For each robot, its tools with the times at which it had them.
pub(crate) fn tools<'a>(run: &'a Run, motion: &Motion) -> Vec<Vec<(&'a str, &'a Spans)>> {
    let mut tools = vec![Vec::new(); run.history.members.len()];
    for (fact, held) in run.facts.all().filter(|_| !motion.site.tools.is_empty()) {
        let (predicate, args) = words(fact);
        let Some((_, offered)) =
            motion.site.tools.iter().find(|(name, _)| name.eq_ignore_ascii_case(predicate))
        else {
            continue;
        };
        // An object that no rack offers stands for having no tool.
        let is_tool = |arg: &str| offered.is_empty() || offered.iter().any(|it| it.eq_ignore_ascii_case(arg));
        let robot = args.iter().find_map(|arg| run.history.names.find(arg));
        let tool = args.iter().find(|arg| run.history.names.find(arg).is_none() && is_tool(arg));
        if let (Some(robot), Some(tool)) = (robot, tool) {
            tools[robot].push((*tool, held));
        }
    }
    tools
}

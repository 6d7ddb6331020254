//! The goals that are about work rather than deliveries: where a map shows each, and when it was running and done.

use std::collections::{BTreeMap, HashMap};

use lamma_team::account::{Kind, Spans, words};

use super::motion::Motion;
use super::run::Run;

/// An object that is worked on, or a place that is.
pub(crate) struct Target<'a> {
    /// `None` if the place itself is worked on.
    pub name: Option<&'a str>,
    pub place: usize,
    pub goals: Vec<Progress<'a>>,
}

pub(crate) struct Progress<'a> {
    pub fact: &'a str,
    pub open: Spans,
    pub running: Spans,
    pub done: Spans,
}

/// The targets by place. An object without a place of its own is shown where its goal was reached.
pub(crate) fn targets<'a>(run: &'a Run, motion: &'a Motion) -> Vec<Target<'a>> {
    if run.history.is_household {
        return Vec::new();
    }
    let site = &motion.site;
    let mut achievers: HashMap<String, Vec<usize>> = HashMap::new();
    for (index, step) in
        run.history.steps.all.iter().enumerate().filter(|(_, step)| step.kind == Kind::Working)
    {
        for fact in &step.applied.change.added {
            achievers.entry(fact.to_lowercase()).or_default().push(index);
        }
    }
    let mut targets: BTreeMap<(usize, Option<&str>), Vec<Progress<'_>>> = BTreeMap::new();
    for (name, place) in site.target_names.all().iter().zip(&site.target_places) {
        targets.insert((*place, Some(name)), Vec::new());
    }
    for (goal, open) in run.facts.goals().filter(|(goal, _)| goal.positive) {
        let args = words(&goal.fact).1;
        let indices = achievers.get(&goal.fact.to_lowercase()).map_or(&[][..], Vec::as_slice);
        let steps = Vec::from_iter(indices.iter().map(|&index| &run.history.steps.all[index]));
        let moves = |arg: &&str| run.history.names.find(arg).or(motion.thing_names.find(arg)).is_some();
        let key = if let Some(target) = args.iter().find_map(|arg| site.target_names.find(arg)) {
            (site.target_places[target], Some(site.target_names.all()[target].as_str()))
        } else if args.iter().any(moves) {
            continue;
        } else if let Some(place) = args.iter().find_map(|arg| site.places.find(arg)) {
            (place, None)
        } else if let Some(place) = indices.first().and_then(|&index| run.whereabouts[index].place) {
            (place, args.first().copied())
        } else {
            continue;
        };
        let times = steps.iter().flat_map(|step| [step.applied.start, step.applied.end]);
        let is_running =
            |time| steps.iter().any(|step| (step.applied.start..step.applied.end).contains(&time));
        let (running, done) = (Spans::wherever(times, is_running), run.facts.held_on_request(goal));
        targets.entry(key).or_default().push(Progress { fact: &goal.fact, open, running, done });
    }
    targets.into_iter().map(|((place, name), goals)| Target { name, place, goals }).collect()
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

//! Which jobs went from whom to whom when the team replanned.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::is_channel;
use serde::Serialize;

use super::history::{History, Planned};
use super::steps::{Kind, SIMULTANEOUS, StepId, partners};

/// A job, or a standing team's mission, that has changed hands.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Handover {
    pub job: String,
    pub from: Vec<String>,
    /// Empty if no robot has taken it over.
    pub to: Vec<String>,
}

/// The robots of each job.
type Owners<'a> = BTreeMap<&'a str, BTreeSet<usize>>;

pub(super) struct Handovers<'a> {
    history: &'a History,
    /// By epoch: the owners of the jobs that were left when it opened, and those in its plan.
    changes: BTreeMap<u64, (Owners<'a>, Owners<'a>)>,
}

impl<'a> Handovers<'a> {
    pub fn new(history: &'a History) -> Self {
        Handovers { history, changes: BTreeMap::new() }
    }

    /// The net change over these epochs: a job that waits for its robot's return has not changed hands.
    pub fn over(&mut self, epochs: &[u64]) -> Vec<Handover> {
        let history = self.history;
        let mut net: BTreeMap<&str, [BTreeSet<usize>; 2]> = BTreeMap::new();
        for &epoch in epochs {
            let (before, after) = self.changes.entry(epoch).or_insert_with(|| owners_around(history, epoch));
            for (job, robots) in &*before {
                if after.get(job) != Some(robots) {
                    net.entry(job).or_insert_with(|| [robots.clone(), BTreeSet::new()]);
                }
            }
            for (job, [_, to]) in &mut net {
                if before.contains_key(job) || after.contains_key(job) {
                    *to = after.get(job).cloned().unwrap_or_default();
                }
            }
        }
        let mut handovers = Vec::new();
        for (job, [before, after]) in net {
            let names = |own: &BTreeSet<usize>, other: &BTreeSet<usize>| {
                Vec::from_iter(own.difference(other).map(|&robot| history.names.all()[robot].clone()))
            };
            let (from, new) = (names(&before, &after), names(&after, &before));
            let to = if new.is_empty() { names(&after, &BTreeSet::new()) } else { new };
            // A dispatcher hands a mission out a few steps at a time, so one without steps is not given up.
            if !from.is_empty() && !(history.has_missions && to.is_empty()) {
                handovers.push(Handover { job: job.to_owned(), from, to });
            }
        }
        handovers
    }
}

fn owners_around(history: &History, epoch: u64) -> (Owners<'_>, Owners<'_>) {
    let (before, after) = (history.plans.range(..epoch).next_back(), history.plans.range(epoch..).next());
    let Some(((_, before), (_, after))) = before.zip(after) else { return Default::default() };
    let start = history.steps.epoch_start(epoch);
    // A running step goes on under the new plan.
    let is_left = |id: StepId| {
        history
            .steps
            .find(id)
            .is_none_or(|step| step.kind == Kind::Aborted && step.applied.end <= start + SIMULTANEOUS)
    };
    (owners(history, before, is_left), owners(history, after, |_| true))
}

fn owners<'a>(history: &'a History, plan: &Planned, counts: impl Fn(StepId) -> bool) -> Owners<'a> {
    let mut owners = Owners::new();
    for &id in &plan.steps {
        let step = &history.steps.planned[&id];
        if step.jobs.is_empty() && !history.has_missions || !counts(id) {
            continue;
        }
        let mut crew = partners(&step.args, id.robot, &history.names);
        crew.extend((!is_channel(&step.robot)).then_some(id.robot));
        // A sub-task's id begins with that of its mission. The idle rule's have a further part.
        let missions = step.subtasks.iter().filter_map(|subtask| Some(subtask.rsplit_once('/')?.0));
        let missions = missions.filter(|id| history.has_missions && !id.starts_with("idle/"));
        let jobs = step.jobs.iter().map(String::as_str).filter(|_| !history.has_missions);
        for job in jobs.chain(missions).filter(|_| !crew.is_empty()) {
            owners.entry(job).or_default().extend(&crew);
        }
    }
    owners
}

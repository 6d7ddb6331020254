//! Which jobs went from whom to whom when the team replanned.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::is_channel;
use serde::Serialize;

use super::answers::{Answers, NO_PLAN};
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

/// What has become of a job over the plans that answered one fault.
#[derive(Clone)]
struct Change {
    from: BTreeSet<usize>,
    to: BTreeSet<usize>,
    /// The last of those plans that concerned it.
    plan: u64,
}

/// For each fault, the net change over the plans that answered it: a job that waits for its robot's return has not changed
/// hands.
pub(super) fn of(history: &History, faults: &[Answers]) -> Vec<Vec<Handover>> {
    let mut by_plan: BTreeMap<u64, Vec<(usize, &BTreeSet<usize>)>> = BTreeMap::new();
    for (fault, answers) in faults.iter().enumerate() {
        for (&plan, struck) in answers {
            by_plan.entry(plan).or_default().push((fault, struck));
        }
    }
    let (mut changes, nobody) = (vec![BTreeMap::<&str, Change>::new(); faults.len()], BTreeSet::new());
    for (plan, answered) in by_plan {
        let (before, after) = owners_around(history, plan);
        for (&job, old) in &before {
            for (fault, from) in causes(&answered, old, after.get(job).unwrap_or(&nobody)) {
                changes[fault].entry(job).or_insert_with(|| Change { from, to: BTreeSet::new(), plan });
            }
        }
        for (fault, _) in answered {
            for (job, change) in &mut changes[fault] {
                if before.contains_key(job) || after.contains_key(job) {
                    (change.to, change.plan) = (after.get(job).unwrap_or(&nobody).clone(), plan);
                }
            }
        }
    }
    let all_owners = LazyCell::new(|| {
        BTreeMap::from_iter(
            history.plans.iter().map(|(&epoch, plan)| (epoch, owners(history, plan, |_| true))),
        )
    });
    let mut all = Vec::new();
    for own in changes {
        let mut handovers = Vec::new();
        for (job, Change { from, to, plan }) in own {
            let to = match to.is_empty() {
                // A dispatcher hands a mission out a few steps at a time, so one without steps is not given up.
                true if history.has_missions => continue,
                // A later plan may take up a job that was left out.
                true => all_owners.range(plan..).find_map(|(_, it)| it.get(job)).unwrap_or(&nobody),
                false => &to,
            };
            handovers.extend(handover(history, job, &from, to));
        }
        all.push(handovers);
    }
    all
}

/// Of the faults that one plan has answered, those that have moved a job, each with the robots that it has moved it from.
///
/// These are the faults of the robots that have lost the job, or else of one that has gained it. A job that has only moved
/// between other robots, to make room, is told with the first fault.
fn causes(
    faults: &[(usize, &BTreeSet<usize>)],
    old: &BTreeSet<usize>,
    new: &BTreeSet<usize>,
) -> Vec<(usize, BTreeSet<usize>)> {
    if old == new {
        return Vec::new();
    }
    let (mut causes, mut others) = (Vec::new(), old.clone());
    for &(fault, struck) in faults {
        let own = BTreeSet::from_iter(others.extract_if(.., |it| struck.contains(it) && !new.contains(it)));
        if !own.is_empty() {
            causes.push((fault, own));
        }
    }
    if causes.is_empty() {
        let has_gained = |struck: &BTreeSet<usize>| new.difference(old).any(|robot| struck.contains(robot));
        let fault = faults.iter().find(|(_, struck)| has_gained(struck)).or(faults.first());
        causes.extend(fault.map(|(fault, _)| (*fault, BTreeSet::new())));
    }
    causes.iter_mut().for_each(|(_, from)| from.extend(&others));
    causes
}

/// `None` if no robot has lost the job.
fn handover(history: &History, job: &str, old: &BTreeSet<usize>, new: &BTreeSet<usize>) -> Option<Handover> {
    let names = |own: &BTreeSet<usize>, other: &BTreeSet<usize>| {
        Vec::from_iter(own.difference(other).map(|&robot| history.names.all()[robot].clone()))
    };
    let (from, joined) = (names(old, new), names(new, old));
    let to = if joined.is_empty() { names(new, &BTreeSet::new()) } else { joined };
    (!from.is_empty()).then(|| Handover { job: job.to_owned(), from, to })
}

/// The owners of the jobs that were left when a plan was made, and those in that plan.
fn owners_around(history: &History, plan: u64) -> (Owners<'_>, Owners<'_>) {
    let before = history.plans.range(..plan).next_back();
    // Until the run has ended, a plan may still come.
    let Some((_, before)) = before.filter(|_| plan != NO_PLAN || history.makespan.is_some()) else {
        return Default::default();
    };
    let start = history.steps.epoch_start(plan);
    let is_left = |id: StepId| match history.steps.find(id) {
        None => true,
        Some(step) if plan == NO_PLAN => !step.is_done(),
        // A running step goes on under the new plan.
        Some(step) => step.kind == Kind::Aborted && step.applied.end <= start + SIMULTANEOUS,
    };
    let after = history.plans.get(&plan).map(|after| owners(history, after, |_| true));
    (owners(history, before, is_left), after.unwrap_or_default())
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

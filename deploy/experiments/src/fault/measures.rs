//! What a run has achieved and used, in logical terms.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lamma_pddl::{Name, parse_ground_atom};
use lamma_protocol::record::{Applied, Entry, Line};
use lamma_protocol::timing::Time;
use lamma_team::error::Failure;
use lamma_team::job_totals::JobTotals;
use lamma_team::run::account::Account;
use lamma_team::run::world::World;
use serde::{Deserialize, Serialize};

use super::monitor::scored;
use super::service::{EndedRun, ServiceTimes};

/// The only move of the household, which has no map.
const HOUSEHOLD_MOVE: &str = "GoToObject";

/// Columns of `runs.csv`, as `docs/studies.md` describes them.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct RunMeasures {
    cost: Option<f64>,
    goal_share: f64,
    travel: Option<f64>,
    travel_max: Option<f64>,
    pub(super) service_time: Option<f64>,
    /// Only a single run reports it.
    #[serde(default)]
    pub(super) service_time_max: Option<f64>,
    replans: usize,
    robots_lost: usize,
    tokens: u64,
    unrequested: Option<usize>,
    /// Stored runs may lack these.
    jobs_done: Option<usize>,
    job_share: Option<f64>,
    reward: Option<f64>,
    reward_share: Option<f64>,
}

impl RunMeasures {
    /// For a run whose logical times do not show what its faults have cost.
    pub(crate) fn without_service_times(self) -> Self {
        RunMeasures { service_time: None, service_time_max: None, ..self }
    }

    pub(super) fn of(run: &EndedRun<'_>, is_completed: bool, folder: &Path) -> Result<Self, Failure> {
        let (lines, parts) = (run.lines, scored(run.parts, run.optional));
        let robots = BTreeSet::from_iter(run.spec.source.robot_names());
        let lost = BTreeSet::from_iter(lines.iter().filter_map(|line| match &line.entry {
            Entry::Lost { robot, .. } => robots.get(robot.as_str()),
            _ => None,
        }));
        let (absent, returned) = (absent_at_end(lines), returned(lines));
        let lost = lost.into_iter().filter(|robot| absent.contains(**robot) || !returned.contains(**robot));
        let travel = match run.world {
            World::Household(_) => Some(travel(lines, |step| {
                Vec::from_iter(
                    step.action.eq_ignore_ascii_case(HOUSEHOLD_MOVE).then(|| Name::new(&step.robot)),
                )
            })),
            World::Team(_) => positions(lines).map(|positions| travel(lines, |step| moved(step, &positions))),
        };
        // A predicate may give the places of loads too.
        let of_robots = |times: BTreeMap<Name, Time>| {
            Vec::from_iter(
                robots.iter().map(|robot| times.get(&Name::new(*robot)).copied().unwrap_or_default()),
            )
        };
        let travel = travel.map(of_robots).unwrap_or_default();
        let reached = parts.iter().filter(|part| part.reached).count();
        let share =
            |some: usize, all: usize| if all == 0 { is_completed.into() } else { some as f64 / all as f64 };
        let (service, jobs) = (ServiceTimes::of(run)?, job_totals(run));
        let reward = jobs.reward.filter(|reward| reward.offered > 0.0);
        Ok(RunMeasures {
            cost: run.result.plan.details.cost,
            goal_share: if is_completed && !run.parts.is_empty() { 1.0 } else { share(reached, parts.len()) },
            travel: travel.iter().copied().reduce(|sum, time| sum + time).map(Time::units),
            travel_max: travel.iter().copied().max().map(Time::units),
            service_time: service.map(|times| times.mean),
            service_time_max: service.map(|times| times.longest),
            replans: lines.iter().filter(|line| matches!(line.entry, Entry::Plan(_))).skip(1).count(),
            robots_lost: lost.count(),
            tokens: Account::read(folder).map_or(0, |account| account.tokens()),
            unrequested: run.result.understood.details.unrequested.as_ref().map(Vec::len),
            jobs_done: Some(jobs.done),
            job_share: Some(share(jobs.done, jobs.total)),
            reward: jobs.collected(),
            reward_share: reward.map(|reward| reward.collected / reward.offered),
        })
    }
}

/// A run that its coordinator has not ended lists no jobs, and must not drop out of a study's means for that.
fn job_totals(run: &EndedRun<'_>) -> JobTotals {
    if !run.result.jobs.is_empty() {
        return JobTotals::of(&run.result.jobs);
    }
    let parts = || run.parts.iter().chain(run.optional);
    JobTotals { done: parts().filter(|part| part.reached).count(), total: parts().count(), reward: None }
}

/// The robots that an outage has left lost at the end of the run.
pub(super) fn absent_at_end(lines: &[Line]) -> BTreeSet<&str> {
    let mut absent = BTreeSet::new();
    for line in lines {
        match &line.entry {
            Entry::Detected { robot, .. } => absent.insert(robot.as_str()),
            Entry::Returned { robot, .. } => absent.remove(robot.as_str()),
            _ => continue,
        };
    }
    absent
}

fn returned(lines: &[Line]) -> BTreeSet<&str> {
    BTreeSet::from_iter(lines.iter().filter_map(|line| match &line.entry {
        Entry::Returned { robot, .. } => Some(robot.as_str()),
        _ => None,
    }))
}

/// The predicates that say where a robot is, with the index of its argument. None in a world without them.
fn positions(lines: &[Line]) -> Option<BTreeMap<Name, usize>> {
    let map = lines.iter().find_map(|line| match &line.entry {
        Entry::Map(map) if !map.robot_at.is_empty() => Some(map),
        _ => None,
    })?;
    Some(map.robot_at.iter().map(|(predicate, at)| (Name::new(predicate), *at)).collect())
}

/// Who gets a new place at this begin or end of a step.
fn moved(step: &Applied, positions: &BTreeMap<Name, usize>) -> Vec<Name> {
    let facts = step.change.added.iter().filter_map(|fact| parse_ground_atom(fact).ok());
    facts.filter_map(|fact| fact.args.get(*positions.get(&fact.predicate)?).cloned()).collect()
}

/// For each robot, the durations of the ended steps that have `moved` it, without their suspensions.
fn travel(lines: &[Line], moved: impl Fn(&Applied) -> Vec<Name>) -> BTreeMap<Name, Time> {
    let key = |step: &Applied| (step.robot.clone(), step.epoch, step.step);
    let (mut at_begin, mut times) = (BTreeMap::new(), BTreeMap::<Name, Time>::new());
    for line in lines {
        if let Entry::Begun { step, .. } = &line.entry {
            at_begin.insert(key(step), (moved(step), step.change.deleted.clone(), Some(step.end)));
        } else if let Entry::Applied(step) = &line.entry {
            let (earlier, taken, unsuspended) = at_begin.remove(&key(step)).unwrap_or_default();
            // Work may take its robot's place away while it lasts.
            let mut end = step.clone();
            end.change.added.retain(|fact| !taken.contains(fact));
            for robot in BTreeSet::from_iter(earlier.into_iter().chain(moved(&end))) {
                let time = times.entry(robot).or_default();
                *time = *time + Time::from_units(unsuspended.unwrap_or(step.end).min(step.end) - step.start);
            }
        }
    }
    times
}

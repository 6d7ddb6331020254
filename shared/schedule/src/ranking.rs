//! Priorities and soft deadlines. Both become *targets*: latest ends that the search keeps like deadlines, and that give way
//! before any job does.
//!
//! The jobs of one priority form a *tier*. Each tier but the lowest is scheduled without the tiers below it, to end as early as
//! it can. Those ends are its targets from then on, so no amount of gain for a lower tier delays it.

use std::collections::{BTreeMap, BTreeSet};

use crate::effort::Effort;
use crate::events::Kind;
use crate::ids::JobId;
use crate::problem::{Job, Load, Operation, Problem, Repair, Time};
use crate::schedule::{NoSchedule, Schedule};

/// So many priorities are told apart. Lower ones form one tier, until the jobs above them are done.
pub const MOST_TIERS: usize = 32;
/// What the end of a job counts for that is urgent or late, relative to the rest of the objective.
const HASTE: f64 = 100.0;
/// The share of the effort that the upper tiers get together.
const FOR_UPPER_TIERS: f64 = 0.5;

type Search<'a> = &'a dyn Fn(&Problem, Effort<'_>) -> Result<Schedule, NoSchedule>;

pub(crate) fn is_ranked(problem: &Problem) -> bool {
    problem.jobs.iter().any(|job| job.due.is_some() || job.priority != problem.jobs[0].priority)
}

pub(crate) fn solve(
    problem: &Problem,
    effort: Effort<'_>,
    search: Search<'_>,
) -> Result<Schedule, NoSchedule> {
    let tiers = tiers(problem);
    let lowest = tiers.iter().copied().max().unwrap_or(0);
    let mut whole = problem.clone();
    rank_losses(&mut whole, &tiers);
    let mut effort = effort;
    // A job that keeps its place could keep a more urgent one from its target.
    if let Repair::Revise { factor, .. } = problem.repair {
        (whole.repair, effort.factor) = (Repair::Restart, effort.factor.max(factor));
    }
    let mut targets =
        BTreeMap::from_iter(JobId::each(&problem.jobs).filter_map(|(id, job)| Some((id, job.due?))));
    for tier in 0..lowest {
        let part = part_down_to(&whole, &tiers, tier);
        let factor = effort.factor.max(1.0) * FOR_UPPER_TIERS / lowest as f64;
        let Ok(schedule) = with_targets(&part, &targets, Effort { factor, ..effort }, search) else {
            continue;
        };
        targets.extend(ends(&schedule).into_iter().filter(|(job, _)| tiers[*job] <= tier));
    }
    let ranked = with_targets(&whole, &targets, effort, search);
    if ranked
        .as_ref()
        .is_ok_and(|schedule| missed(&whole, schedule).all(|job| whole.jobs[job].worth.is_optional))
    {
        return ranked;
    }
    // A target must not cost a required job.
    let required = |schedule: &Schedule| {
        let loss = whole.loss(missed(&whole, schedule));
        (loss.precedence, loss.required)
    };
    match (ranked, search(&whole, effort)) {
        (Ok(ranked), Ok(plain)) => Ok(if required(&plain) < required(&ranked) { plain } else { ranked }),
        (ranked, plain) => ranked.or(plain),
    }
}

/// Each job's tier, from 0 for the highest priority. A job is as urgent as those that wait for it.
fn tiers(problem: &Problem) -> Vec<usize> {
    let mut priorities = Vec::from_iter(problem.jobs.iter().map(|job| job.priority));
    let mut open = Vec::from_iter(JobId::all(priorities.len()));
    while let Some(later) = open.pop() {
        for &first in &problem.jobs[later].after {
            if priorities[first] < priorities[later] {
                priorities[first] = priorities[later];
                open.push(first);
            }
        }
    }
    let levels = Vec::from_iter(BTreeSet::from_iter(priorities.iter().copied()));
    let tier = |priority: &i32| {
        (levels.len() - levels.partition_point(|other| other <= priority)).min(MOST_TIERS - 1)
    };
    priorities.iter().map(tier).collect()
}

/// Makes each job worth more than all jobs of its kind in the tiers below.
fn rank_losses(problem: &mut Problem, tiers: &[usize]) {
    let lowest = tiers.iter().copied().max().unwrap_or(0);
    let (mut required_below, mut rewards_below) = (0.0, 0.0);
    for tier in (0..=lowest).rev() {
        let (precedence, premium) = (required_below, rewards_below);
        for (job, _) in problem.jobs.iter_mut().zip(tiers).filter(|(_, own)| **own == tier) {
            if !job.worth.is_optional {
                job.worth.precedence = precedence;
                required_below += 1.0 + precedence;
            } else if job.worth.reward > 0.0 {
                job.worth.reward += premium;
                rewards_below += job.worth.reward;
            }
        }
    }
}

/// The problem of one tier and those above it. Loads that are on board stay, since they take up room.
fn part_down_to(problem: &Problem, tiers: &[usize], tier: usize) -> Problem {
    let (mut part, urgency) = (problem.clone(), haste(problem));
    for (job, &own) in part.jobs.iter_mut().zip(tiers) {
        if own == tier {
            set_urgency(job, urgency);
        } else if own > tier && !is_aboard(job) {
            job.recipes.clear();
            job.after.clear();
        }
    }
    let is_included = Vec::from_iter(part.jobs.iter().map(|job| !job.recipes.is_empty()));
    part.initial_order.retain(|operation| is_included[operation.job]);
    for robot in &mut part.robots {
        robot.initial.retain(|operation| is_included[operation.job]);
    }
    part
}

/// The best schedule that keeps the targets. Jobs that cannot keep theirs end as early as they can.
fn with_targets(
    problem: &Problem,
    targets: &BTreeMap<JobId, Time>,
    effort: Effort<'_>,
    search: Search<'_>,
) -> Result<Schedule, NoSchedule> {
    let mut kept = targets.clone();
    kept.retain(|&job, target| *target > 0 && !problem.jobs[job].recipes.is_empty());
    let targeted = |kept: &BTreeMap<JobId, Time>| {
        let (mut targeted, urgency) = (problem.clone(), haste(problem));
        for &job in targets.keys() {
            match kept.get(&job) {
                Some(&target) => end_by(&mut targeted.jobs[job], target),
                None => set_urgency(&mut targeted.jobs[job], urgency),
            }
        }
        targeted
    };
    let first = search(&targeted(&kept), effort);
    let is_harmless = |job: JobId| !kept.contains_key(&job) && problem.jobs[job].worth.is_optional;
    if kept.is_empty() || first.as_ref().is_ok_and(|schedule| missed(problem, schedule).all(is_harmless)) {
        return first;
    }
    // As optional jobs, those with targets take only the time that the others' deadlines leave.
    let mut trial = targeted(&kept);
    let rewards: f64 = problem.jobs.iter().map(|job| job.worth.reward).sum();
    for &job in kept.keys() {
        let worth = &mut trial.jobs[job].worth;
        if !worth.is_optional {
            (worth.is_optional, worth.reward) = (true, (1.0 + rewards) * (1.0 + worth.precedence));
            worth.precedence = 0.0;
        }
    }
    match search(&trial, effort) {
        Ok(schedule) => kept.retain(|job, _| !schedule.left_out.contains(job)),
        Err(_) => kept.clear(),
    }
    let second = search(&targeted(&kept), effort);
    match &second {
        Ok(schedule) if missed(problem, schedule).all(|job| !kept.contains_key(&job)) => second,
        _ => search(&targeted(&BTreeMap::new()), effort),
    }
}

/// The jobs that have a recipe, and are left out.
fn missed<'a>(problem: &'a Problem, schedule: &'a Schedule) -> impl Iterator<Item = JobId> {
    schedule.left_out.iter().copied().filter(|&job| !problem.jobs[job].recipes.is_empty())
}

fn ends(schedule: &Schedule) -> BTreeMap<JobId, Time> {
    let mut ends = BTreeMap::new();
    for activity in schedule.activities.iter().flatten() {
        if let Kind::Operation(operation) = activity.kind {
            let end: &mut Time = ends.entry(operation.job).or_default();
            *end = (*end).max(activity.start + activity.duration);
        }
    }
    ends
}

/// An urgency that outweighs the problem's objective.
fn haste(problem: &Problem) -> f64 {
    let urgencies = problem.jobs.iter().flat_map(modes).flatten().map(|operation| operation.urgency);
    HASTE * urgencies.fold(problem.makespan_weight, f64::max)
}

fn modes(job: &Job) -> impl Iterator<Item = &Vec<Operation>> {
    let subjobs = job.recipes.iter().flat_map(|recipe| &recipe.subjobs);
    subjobs.flat_map(|subjob| &subjob.modes).map(|mode| &mode.operations)
}

fn is_aboard(job: &Job) -> bool {
    modes(job)
        .any(|operations| operations.iter().fold(Load::default(), |sum, it| sum + it.load) != Load::default())
}

fn set_urgency(job: &mut Job, urgency: f64) {
    for subjob in job.recipes.iter_mut().filter_map(|recipe| recipe.subjobs.last_mut()) {
        for last in subjob.modes.iter_mut().filter_map(|mode| mode.operations.last_mut()) {
            last.urgency = urgency;
        }
    }
}

fn end_by(job: &mut Job, target: Time) {
    let subjobs = job.recipes.iter_mut().flat_map(|recipe| &mut recipe.subjobs);
    for operation in subjobs.flat_map(|subjob| &mut subjob.modes).flat_map(|mode| &mut mode.operations) {
        operation.latest = operation.latest.min(target - operation.duration);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{RobotId, Site};
    use crate::problem::{Mode, Network, Recipe, Robot, Subjob};

    /// One robot at the start of a row, with a job of 60 ticks every 10 ticks.
    fn row(jobs: usize) -> Problem {
        let mut network = Network::new(jobs + 2);
        for (from, to) in (1..jobs + 2).flat_map(|from| (1..jobs + 2).map(move |to| (from, to))) {
            network.leg_mut(Site(from), Site(to)).time = 10 * from.abs_diff(to) as u32;
        }
        let job = |at: usize| {
            let modes = vec![Mode { group: 0, operations: vec![Operation::at(Site(at + 2), 60)] }];
            let subjobs = vec![Subjob { modes, ..Subjob::default() }];
            Job { recipes: vec![Recipe { subjobs, is_crew: false }], ..Job::default() }
        };
        Problem {
            robots: vec![Robot::at(0, Site(1))],
            groups: vec![vec![RobotId(0)]],
            jobs: (0..jobs).map(job).collect(),
            networks: vec![network],
            makespan_weight: 1.0,
            ..Problem::default()
        }
    }

    /// By job; 0 for one that is left out.
    fn solved(problem: &Problem) -> Vec<Time> {
        let ends = ends(&crate::solve(problem, Effort { factor: 1.0, seed: 0, stop: &|| false }).unwrap());
        JobId::all(problem.jobs.len()).map(|job| ends.get(&job).copied().unwrap_or(0)).collect()
    }

    #[test]
    fn tiers_go_in_their_order_whatever_that_costs() {
        let mut problem = row(7);
        (problem.jobs[6].priority, problem.jobs[3].priority, problem.jobs[0].priority) = (9, 1, -1);
        let ends = solved(&problem);
        assert_eq!((ends[6], ends[3]), (130, 220));
        assert_eq!(ends.iter().max(), Some(&ends[0]));
    }

    #[test]
    fn a_job_is_done_by_its_due_time_or_else_as_early_as_deadlines_allow() {
        let mut problem = row(7);
        problem.jobs[6].due = Some(300);
        assert!(solved(&problem)[6] <= 300);
        problem.jobs[6].due = Some(50);
        assert_eq!(solved(&problem)[6], 130);
        end_by(&mut problem.jobs[0], 80);
        problem.jobs[6].due = Some(140);
        let ends = solved(&problem);
        assert_eq!((ends[0], ends[6]), (70, 190));
    }

    #[test]
    fn a_priority_costs_no_deadline_but_wins_where_not_all_jobs_fit() {
        let mut problem = row(7);
        problem.jobs[6].priority = 1;
        end_by(&mut problem.jobs[0], 80);
        end_by(&mut problem.jobs[1], 150);
        assert!(!solved(&problem).contains(&0));
        end_by(&mut problem.jobs[6], 140);
        let ends = solved(&problem);
        assert_eq!((ends[0], ends[1], ends[6]), (0, 0, 130));
    }
}

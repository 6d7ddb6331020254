//! Assigns whole bids to robots where no structure is recognised. For the scheduler each bid is one operation at a site
//! of its own, and the way there is what the bid is estimated to take longer from where the robot is.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

use lamma_schedule::{
    Effort, Job, Kind, Leg, Mode, NEVER, Network, Operation, Problem, Recipe, Robot, RobotId, Site, Subjob,
};
use lamma_structure::Clock;

use crate::operations::time_weights;

/// A share of the scheduler's usual effort: the times are only estimates.
const EFFORT: f64 = 0.1;

/// One bid's way of doing a lot.
pub(super) struct Estimate {
    /// Its time from each situation that a robot can be in; infinite where it is impossible.
    pub times: Vec<f32>,
    /// The situation after it.
    pub exit: usize,
    /// Under the metric.
    pub cost: f64,
}

/// When a robot is free, and its situation then.
pub(crate) struct Start {
    pub ready: f64,
    pub situation: usize,
}

/// What is to be assigned.
pub(super) struct Assignment {
    pub robots: Vec<Start>,
    /// For each job and robot: which of the estimates holds for it.
    pub jobs: Vec<Vec<Option<u32>>>,
    pub estimates: Vec<Estimate>,
    /// The cost of one unit of makespan.
    pub time_price: f64,
    /// Whether each job's end costs as much instead.
    pub minimises_service: bool,
}

/// A job's place in the result.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot {
    pub job: usize,
    pub robot: usize,
    pub start: f64,
    pub time: f64,
}

impl Assignment {
    /// The slots by start. Jobs that fit nowhere have none.
    pub(crate) fn solve(&self, cancel: &AtomicBool) -> Vec<Slot> {
        let times = self.estimates.iter().flat_map(|estimate| &estimate.times).map(|&time| f64::from(time));
        let clock = Clock::for_times(times, std::iter::empty());
        let problem = self.problem(clock);
        let stop = || cancel.load(Ordering::Relaxed);
        let schedule = lamma_schedule::solve(&problem, Effort { factor: EFFORT, seed: 0, stop: &stop });
        let mut slots = Vec::new();
        for (robot, activities) in schedule.iter().flat_map(|schedule| schedule.activities.iter().enumerate())
        {
            let mut start = self.robots[robot].ready;
            for activity in activities {
                let Kind::Operation(operation) = activity.kind else { continue };
                let end = clock.units(activity.start + activity.duration);
                slots.push(Slot { job: operation.job.0, robot, start, time: end - start });
                start = end;
            }
        }
        slots.sort_by(|a, b| a.start.total_cmp(&b.start));
        slots
    }

    /// The sites are `ANYWHERE`, one for each estimate, and one for each situation that robots start in.
    fn problem(&self, clock: Clock) -> Problem {
        let shortest =
            |estimate: &Estimate| f64::from(estimate.times.iter().copied().fold(f32::MAX, f32::min));
        let shortest: Vec<f64> = self.estimates.iter().map(shortest).collect();
        let mut situations: Vec<usize> = self.estimates.iter().map(|estimate| estimate.exit).collect();
        let mut starts: BTreeMap<usize, Site> = BTreeMap::new();
        let robot = |start: &Start| {
            let site = *starts.entry(start.situation).or_insert_with(|| {
                situations.push(start.situation);
                Site(situations.len())
            });
            Robot { ready: clock.ticks(start.ready), ..Robot::at(0, site) }
        };
        let robots: Vec<Robot> = self.robots.iter().map(robot).collect();
        let mut network = Network::new(situations.len() + 1);
        for (from, &situation) in (1..).map(Site).zip(&situations) {
            for (to, (estimate, shortest)) in (1..).map(Site).zip(self.estimates.iter().zip(&shortest)) {
                let way = f64::from(estimate.times[situation]) - shortest;
                let leg = || Leg { time: clock.ticks(way).min(NEVER) as u32, ..Leg::default() };
                *network.leg_mut(from, to) = if way.is_finite() { leg() } else { Leg::IMPOSSIBLE };
            }
        }
        let (makespan_weight, urgency) =
            time_weights(self.time_price * clock.units(1), self.minimises_service);
        let mut groups: Vec<Vec<RobotId>> = Vec::new();
        let mut known: BTreeMap<Vec<RobotId>, usize> = BTreeMap::new();
        let job = |estimates: &Vec<Option<u32>>| {
            let mut users: BTreeMap<usize, Vec<RobotId>> = BTreeMap::new();
            for (robot, estimate) in RobotId::each(estimates) {
                if let Some(estimate) =
                    estimate.map(|at| at as usize).filter(|&at| shortest[at] < f64::from(f32::MAX))
                {
                    users.entry(estimate).or_default().push(robot);
                }
            }
            let mode = |(estimate, robots): (usize, Vec<RobotId>)| {
                let operation = Operation::at(Site(estimate + 1), clock.ticks(shortest[estimate]).max(1));
                let group = *known.entry(robots).or_insert_with_key(|robots| {
                    groups.push(robots.clone());
                    groups.len() - 1
                });
                Mode {
                    group,
                    operations: vec![Operation { cost: self.estimates[estimate].cost, urgency, ..operation }],
                }
            };
            let modes: Vec<Mode> = users.into_iter().map(mode).collect();
            let recipe = (!modes.is_empty())
                .then(|| Recipe { subjobs: vec![Subjob { modes, ..Subjob::default() }], is_crew: false });
            Job { recipes: Vec::from_iter(recipe), ..Job::default() }
        };
        let jobs = self.jobs.iter().map(job).collect();
        Problem { robots, groups, jobs, networks: vec![network], makespan_weight, ..Problem::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn solve(robots: usize, jobs: Vec<Vec<Option<u32>>>, estimates: Vec<Estimate>) -> Vec<Slot> {
        let robots = (0..robots).map(|_| Start { ready: 0.0, situation: 0 }).collect();
        Assignment { robots, jobs, estimates, time_price: 1.0, minimises_service: false }
            .solve(&AtomicBool::new(false))
    }

    #[test]
    fn local_search_beats_longest_first() {
        let estimates =
            [3.0, 3.0, 2.0, 2.0, 2.0].map(|time| Estimate { times: vec![time], exit: 0, cost: 0.0 });
        let slots = solve(2, (0..5).map(|job| vec![Some(job); 2]).collect(), estimates.into());
        let makespan = slots.iter().map(|slot| slot.start + slot.time).fold(0.0, f64::max);
        assert_eq!((slots.len(), makespan), (5, 6.0));
    }

    #[test]
    fn jobs_are_chained_where_one_ends_and_the_next_begins() {
        let from = |from: usize| Estimate {
            times: (0..4).map(|at| 1.0 + from.abs_diff(at) as f32).collect(),
            exit: from + 1,
            cost: 0.0,
        };
        let jobs = vec![vec![Some(0)], vec![Some(1)], vec![Some(2)], vec![None]];
        let slots = solve(1, jobs, vec![from(2), from(0), from(1)]);
        assert_eq!(slots.iter().map(|slot| slot.job).collect::<Vec<_>>(), [1, 2, 0]);
    }
}

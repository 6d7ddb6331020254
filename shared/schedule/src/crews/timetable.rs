//! From a list of the tasks to their times and crews: the serial schedule generation scheme.
//!
//! The annealing search calls [`Generator::generate`] for each list that it tries. Each task in turn gets the crew that
//! can begin first. A *need* asks for a number of robots from a given set.

use super::matching::{Matching, Needs};
use super::project::Project;
use crate::ids::{ANYWHERE, JobId, RobotId, Site};
use crate::problem::Time;

/// What the search varies.
#[derive(Clone)]
pub(super) struct TaskList {
    /// Each task comes after its predecessors.
    pub order: Vec<JobId>,
    /// By task and robot: how much later the robot counts as coming, so that another is taken.
    pub handicaps: Vec<Vec<Time>>,
}

/// The result for one list. `ends` and `crews` are indexed by task.
#[derive(Clone)]
pub(super) struct Timetable {
    pub ends: Vec<Time>,
    pub crews: Vec<Vec<(RobotId, usize)>>,
    pub makespan: Time,
    /// The mean time at which a robot is done, and the mean of the least makespans that the tasks' ends imply.
    pub mean_finish: f64,
    pub mean_bound: f64,
}

impl Timetable {
    pub fn empty(project: &Project) -> Self {
        let count = project.tasks.len();
        let (ends, crews) = (vec![0; count], vec![Vec::new(); count]);
        Timetable { ends, crews, makespan: 0, mean_finish: 0.0, mean_bound: 0.0 }
    }
}

/// A robot that could take part in the task at hand.
#[derive(Clone, Copy)]
struct Candidate {
    rank: Time,
    arrival: Time,
    robot: RobotId,
    can_fill: Needs,
}

pub(super) struct Generator<'a> {
    project: &'a Project,
    /// By task: the robots that can fill some of its needs.
    able: Vec<Vec<(RobotId, Needs)>>,
    /// By task: the longest chain of its successors.
    pub tails: Vec<Time>,
    /// By robot: its share of all work if each need were spread evenly, relative to the mean.
    demand: Vec<f64>,
    /// By robot: when and where it is free.
    free: Vec<(Time, Site)>,
    candidates: Vec<Candidate>,
    matching: Matching,
    /// The robots that have been looked at, as the measure of effort.
    pub work: u64,
}

impl<'a> Generator<'a> {
    /// `order` has each task after its predecessors.
    pub fn new(project: &'a Project, order: &[JobId]) -> Self {
        debug_assert_eq!(order.len(), project.tasks.len(), "the order must list every task");
        let robots = project.robots.len();
        let mut able = Vec::new();
        let mut demand = vec![0.0; robots];
        for task in &project.tasks {
            let mut can_fill = vec![0; robots];
            for (number, need) in task.needs.iter().enumerate() {
                for &robot in &need.robots {
                    can_fill[robot] |= 1 << number;
                    demand[robot] +=
                        task.duration.max(1) as f64 * need.count as f64 / need.robots.len() as f64;
                }
            }
            able.push(RobotId::each(can_fill).filter(|&(_, needs)| needs != 0).collect());
        }
        let mean = demand.iter().sum::<f64>() / robots as f64;
        demand.iter_mut().for_each(|share| *share /= mean);
        let mut tails = vec![0; order.len()];
        for &task in order.iter().rev() {
            for &earlier in &project.tasks[task].after {
                tails[earlier] = tails[earlier].max(project.tasks[task].duration + tails[task]);
            }
        }
        let (free, candidates, matching) = Default::default();
        Generator { project, able, tails, demand, free, candidates, matching, work: 0 }
    }

    /// Writes the timetable of a list, whose first `kept` tasks are as in `last`. Fails if a task has no crew, or as soon
    /// as the makespan is sure to exceed `limit`.
    pub fn generate(
        &mut self,
        list: &TaskList,
        (kept, last): (usize, &Timetable),
        limit: Time,
        into: &mut Timetable,
    ) -> bool {
        let project = self.project;
        self.free.clear();
        self.free.extend(project.robots.iter().map(|robot| (0, robot.start)));
        let mut bounds = 0.0;
        into.makespan = 0;
        for (position, &id) in list.order.iter().enumerate() {
            let task = &project.tasks[id];
            if position < kept {
                into.ends[id] = last.ends[id];
                into.crews[id].clone_from(&last.crews[id]);
            } else {
                let release = task.after.iter().map(|&earlier| into.ends[earlier]).max().unwrap_or(0);
                let Some(start) = self.choose_crew(id, release, &list.handicaps[id]) else { return false };
                into.ends[id] = start + task.duration;
                into.crews[id].clear();
                into.crews[id].extend(self.matching.crew());
            }
            let end = into.ends[id];
            into.makespan = into.makespan.max(end + self.tails[id]);
            bounds += (end + self.tails[id]) as f64;
            self.work += 1;
            if into.makespan > limit {
                return false;
            }
            for &(robot, _) in &into.crews[id] {
                let site = if task.site == ANYWHERE { self.free[robot].1 } else { task.site };
                self.free[robot] = (end, site);
            }
        }
        let mut finishes = 0.0;
        for (robot, &(time, site)) in RobotId::each(&self.free) {
            let finish = time + project.way(robot, site, project.robots[robot].end);
            into.makespan = into.makespan.max(finish);
            finishes += finish as f64;
        }
        self.work += self.free.len() as u64;
        into.mean_finish = finishes / self.free.len() as f64;
        into.mean_bound = bounds / list.order.len() as f64;
        into.makespan <= limit
    }

    /// Leaves a task's crew in the matching, and gives its start.
    fn choose_crew(&mut self, id: JobId, release: Time, handicaps: &[Time]) -> Option<Time> {
        let Generator { project, able, demand, free, candidates, matching, work, .. } = self;
        let task = &project.tasks[id];
        candidates.clear();
        candidates.extend(able[id].iter().map(|&(robot, can_fill)| {
            let (time, site) = free[robot];
            let arrival = release.max(time + project.way(robot, site, task.site));
            Candidate { rank: arrival + handicaps[robot], arrival, robot, can_fill }
        }));
        *work += candidates.len() as u64;
        let mut fill = |candidates: &mut Vec<Candidate>| {
            candidates.sort_by_key(|candidate| candidate.rank);
            let is_full = matching.fill(&task.needs, candidates.iter().map(|it| (it.robot, it.can_fill)));
            let arrival = |(robot, _): (RobotId, usize)| {
                let (time, site) = free[robot];
                time + project.way(robot, site, task.site)
            };
            is_full.then(|| matching.crew().map(arrival).fold(release, Time::max))
        };
        let start = fill(candidates)?;
        // Of all who can be there by then, the crew takes those whose time the other tasks will miss least.
        candidates.retain(|candidate| candidate.arrival <= start);
        for Candidate { rank, robot, .. } in candidates.iter_mut() {
            let spent = (start + task.duration - free[*robot].0) as f64;
            *rank = (spent * demand[*robot]) as Time + handicaps[*robot];
        }
        fill(candidates)
    }
}

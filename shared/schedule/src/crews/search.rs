//! The search of the scheduler of crews: simulated annealing on the order of the tasks, and on *handicaps*. A handicap
//! makes a robot count as arriving later at one task, so that the task takes another robot. A [`Generator`] turns each
//! order into times and crews.

use std::cmp::Reverse;

use super::matching::Needs;
use super::project::{Assignment, Project};
use super::timetable::{Generator, TaskList, Timetable};
use crate::Random;
use crate::effort::Effort;
use crate::ids::{JobId, RobotId};
use crate::problem::Time;

/// The default effort: the search ends after this many changes for each pair of tasks, or after [`WORK`], whichever is
/// first.
const CHANGES_PER_PAIR: f64 = 100.0;
/// The default limit on the robots looked at in all, which takes a second or two.
const WORK: f64 = 3e7;
/// The first and last temperature, as shares of the first makespan divided by the number of tasks. Colder searches get
/// stuck on small projects, and hotter ones do not settle on large ones.
const HOT: f64 = 0.6;
const COLD: f64 = 0.06;
/// The weight of the robots' mean finish and the tasks' mean bound beside the makespan. Most changes leave the makespan
/// as it is, so it would not guide the search alone.
const SMOOTHING: f64 = 0.5;
/// The share of the changes that concern a crew instead of the order, and the largest handicap as a share of the makespan.
/// Higher values disturb more of the later crews than they gain.
const CREW_CHANGES: f64 = 0.1;
const LARGEST_HANDICAP: f64 = 0.1;
/// Changes between two looks at whether to stop.
const STOP_INTERVAL: u64 = 64;

/// The tasks with their crews, each after its predecessors and its robots' earlier tasks. `None` if some task has no
/// crew or over 64 needs, or if the precedences form a cycle.
pub fn solve(project: &Project, effort: Effort<'_>) -> Option<Vec<Assignment>> {
    if project.tasks.iter().any(|task| task.needs.len() > Needs::BITS as usize) {
        return None;
    }
    let mut order = topological_order(project)?;
    let mut generator = Generator::new(project, &order);
    // The sort is stable, and no task has a longer chain ahead of it than its predecessors have.
    order.sort_by_key(|&task| Reverse(project.tasks[task].duration + generator.tails[task]));
    let list = TaskList { handicaps: vec![vec![0; project.robots.len()]; order.len()], order };
    let mut first = Timetable::empty(project);
    if !generator.generate(&list, (0, &Timetable::empty(project)), Time::MAX, &mut first) {
        return None;
    }
    let (order, best) = anneal(project, &mut generator, list, first, effort);
    Some(order.into_iter().map(|task| Assignment { task, crew: best.crews[task].clone() }).collect())
}

fn topological_order(project: &Project) -> Option<Vec<JobId>> {
    let mut is_listed = vec![false; project.tasks.len()];
    let mut order = Vec::new();
    while order.len() < is_listed.len() {
        let listed = order.len();
        for (id, task) in JobId::each(&project.tasks) {
            if !is_listed[id] && task.after.iter().all(|&earlier| is_listed[earlier]) {
                is_listed[id] = true;
                order.push(id);
            }
        }
        if order.len() == listed {
            return None;
        }
    }
    Some(order)
}

/// The makespan, with terms that reward progress off the critical path too.
fn smoothed(timetable: &Timetable) -> f64 {
    timetable.makespan as f64 + SMOOTHING * (timetable.mean_finish + timetable.mean_bound)
}

fn anneal(
    project: &Project,
    generator: &mut Generator<'_>,
    mut list: TaskList,
    mut current: Timetable,
    effort: Effort<'_>,
) -> (Vec<JobId>, Timetable) {
    let count = list.order.len() as f64;
    let changes = effort.factor * CHANGES_PER_PAIR * count * count;
    let work = effort.factor * WORK;
    let scale = current.makespan as f64 / count;
    let critical_path =
        list.order.first().map_or(0, |&task| project.tasks[task].duration + generator.tails[task]);
    let mut random = Random::new(effort.seed);
    let mut best = (list.order.clone(), current.clone());
    let mut changed = current.clone();
    for number in 0_u64.. {
        let progress = (number as f64 / changes).max(generator.work as f64 / work);
        if progress >= 1.0
            || best.1.makespan <= critical_path
            || number % STOP_INTERVAL == 0 && (effort.stop)()
        {
            break;
        }
        let Some(change) = Change::draw(project, &list, &current, &mut random) else { continue };
        let undo = change.apply(&mut list);
        let tolerance = random.tolerance(scale * HOT * (COLD / HOT).powf(progress));
        // The means seldom make up for more than this, so a longer timetable is not written to its end.
        let limit = current.makespan + (tolerance + scale) as Time;
        let is_written = generator.generate(&list, (change.position(), &current), limit, &mut changed);
        if is_written && smoothed(&changed) <= smoothed(&current) + tolerance {
            std::mem::swap(&mut current, &mut changed);
            if (current.makespan, smoothed(&current)) < (best.1.makespan, smoothed(&best.1)) {
                best = (list.order.clone(), current.clone());
            }
        } else {
            undo.apply(&mut list);
        }
    }
    best
}

/// A change to a list. Tasks are given by their positions.
#[derive(Clone, Copy)]
enum Change {
    Move { from: usize, to: usize },
    Handicap { position: usize, robot: RobotId, time: Time },
}

impl Change {
    fn draw(project: &Project, list: &TaskList, current: &Timetable, random: &mut Random) -> Option<Self> {
        let position = random.below(list.order.len());
        let id = list.order[position];
        let task = &project.tasks[id];
        if random.chance(CREW_CHANGES) {
            let mut avoided =
                RobotId::all(project.robots.len()).filter(|&robot| list.handicaps[id][robot] > 0);
            let count = avoided.clone().count();
            if count > 0 && random.one_in(2) {
                let robot = avoided.nth(random.below(count))?;
                return Some(Change::Handicap { position, robot, time: 0 });
            }
            let &(robot, _) = current.crews[id].get(random.below(current.crews[id].len()))?;
            let time = (random.unit() * LARGEST_HANDICAP * current.makespan as f64) as Time;
            return Some(Change::Handicap { position, robot, time });
        }
        let (before, behind) = (&list.order[..position], &list.order[position + 1..]);
        let first = before.iter().rposition(|other| task.after.contains(other)).map_or(0, |at| at + 1);
        let successor = behind.iter().position(|&other| project.tasks[other].after.contains(&id));
        let last = position + successor.unwrap_or(behind.len());
        let to = first + random.below(last - first + 1);
        (to != position).then_some(Change::Move { from: position, to })
    }

    /// The first position whose task may get another time or crew.
    fn position(self) -> usize {
        match self {
            Change::Move { from, to } => from.min(to),
            Change::Handicap { position, .. } => position,
        }
    }

    /// Makes the change, and returns the change that undoes it.
    fn apply(self, list: &mut TaskList) -> Change {
        match self {
            Change::Move { from, to } => {
                let task = list.order.remove(from);
                list.order.insert(to, task);
                Change::Move { from: to, to: from }
            }
            Change::Handicap { position, robot, time } => {
                let time = std::mem::replace(&mut list.handicaps[list.order[position]][robot], time);
                Change::Handicap { position, robot, time }
            }
        }
    }
}

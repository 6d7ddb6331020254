//! A timetable as each robot's activities.

use super::model::{PRESENCE, Project};
use super::timetable::Timetable;
use crate::events::Kind;
use crate::ids::{JobId, RobotId};
use crate::model::{Recharge, resolve};
use crate::schedule::{Activity, ActivityId, Schedule};

/// Consecutive activities of one robot.
#[derive(Clone, Copy)]
struct Stretch {
    robot: RobotId,
    first: usize,
    last: usize,
}

/// What the routes come to, and where robots meet.
struct Summary {
    cost: f64,
    /// By node: the activities of one of its robots.
    nodes: Vec<Option<Stretch>>,
    /// By resource: the activities that hold it.
    holders: Vec<Vec<Stretch>>,
}

impl Summary {
    /// Has each activity wait for its job's predecessors, and for the last holder of its station or charger.
    fn link(&mut self, project: &Project<'_>, activities: &mut [Vec<Activity>]) {
        let mut pairs = Vec::new();
        for (node, spec) in project.nodes.iter().enumerate() {
            pairs.extend(spec.before.iter().filter_map(|&before| self.nodes[before].zip(self.nodes[node])));
        }
        for holders in &mut self.holders {
            holders.sort_by_key(|it| activities[it.robot][it.first].start);
            pairs.extend(holders.windows(2).map(|pair| (pair[0], pair[1])));
        }
        for (earlier, later) in pairs.into_iter().filter(|(earlier, later)| earlier.robot != later.robot) {
            activities[later.robot][later.first]
                .after
                .push(ActivityId { robot: earlier.robot, index: earlier.last });
        }
    }
}

pub(super) fn schedule(project: &Project<'_>, timetable: &Timetable) -> Schedule {
    let (nodes, holders) =
        (vec![None; project.nodes.len()], vec![Vec::new(); project.problem.resources.len()]);
    let mut summary = Summary { cost: 0.0, nodes, holders };
    let mut activities = Vec::from_iter(
        (0..project.robots()).map(|robot| activities(project, timetable, robot, &mut summary)),
    );
    summary.link(project, &mut activities);

    let left_out = JobId::all(project.jobs.len()).filter(|&job| !timetable.has(project, job)).collect();
    Schedule { activities, left_out, makespan: timetable.totals.makespan, cost: summary.cost }
}

fn activities(
    project: &Project<'_>,
    timetable: &Timetable,
    robot: usize,
    summary: &mut Summary,
) -> Vec<Activity> {
    let spec = &project.problem.robots[robot];
    let network = &project.problem.networks[spec.network];
    let mut all = Vec::new();
    let activity = |kind, start, duration| Activity { kind, start, duration, after: Vec::new() };
    let next = |first: usize, count: usize| Stretch { robot: RobotId(robot), first, last: first + count - 1 };
    let mut stays = timetable.stays[robot].iter().peekable();
    let (mut seat, mut at, mut time, mut visit) = (project.origin(robot), spec.start, spec.ready, 0);
    while seat != project.origin(robot) + 1 {
        seat = timetable.seats[seat].next;
        let (own, changeover) = (&timetable.seats[seat], timetable.tooling.get(seat).map(|it| it.changeover));
        let slot = &timetable.slots[own.node];
        for number in changeover.filter(|&stage| stage != PRESENCE).into_iter().chain([own.stage]) {
            while let Some(stay) = stays.next_if(|stay| stay.recharge.before == visit) {
                let Recharge { charger, repeats, duration, charge, .. } = stay.recharge;
                let (site, leg) =
                    (network.chargers[charger].site, network.leg(at, network.chargers[charger].site));
                time += leg.ticks() + stay.wait;
                for &resource in &network.chargers[charger].holds {
                    summary.holders[resource].push(next(all.len(), 1));
                }
                all.push(activity(Kind::Recharge { charger, repeats, charge }, time, duration));
                summary.cost += f64::from(leg.cost) + network.chargers[charger].cost;
                (at, time) = (resolve(site, at), time + duration);
            }
            let (stage, is_work) = (&project.stages[number], number == own.stage);
            let leg = network.leg(at, stage.spec.site);
            let start = if is_work { slot.start } else { time + leg.ticks() };
            // Each member of a crew stays until the slowest is done.
            let end = if is_work { slot.end } else { start + stage.spec.duration };
            if is_work && !stage.steps.is_empty() {
                let stretch = next(all.len(), stage.steps.len());
                summary.nodes[own.node] = Some(stretch);
                for &resource in &stage.spec.takes {
                    summary.holders[resource].push(stretch);
                }
            }
            for (index, &(kind, offset, duration)) in stage.steps.iter().enumerate() {
                let is_last = index + 1 == stage.steps.len();
                all.push(activity(
                    kind,
                    start + offset,
                    if is_last { end - start - offset } else { duration },
                ));
            }
            summary.cost += f64::from(leg.cost) + stage.spec.cost + stage.spec.urgency * end as f64;
            (at, time, visit) = (resolve(stage.spec.exit, at), end, visit + 1);
        }
    }
    all
}

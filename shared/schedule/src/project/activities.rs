//! A timetable as each robot's activities.

use super::model::{PRESENCE, Project};
use super::timetable::Timetable;
use crate::events::Kind;
use crate::ids::JobId;
use crate::model::{Recharge, resolve};
use crate::problem::Time;
use crate::schedule::{Activity, Schedule};

pub(super) fn schedule(project: &Project<'_>, timetable: &Timetable) -> Schedule {
    let mut cost = 0.0;
    let activities =
        (0..project.robots()).map(|robot| activities(project, timetable, robot, &mut cost)).collect();
    let is_done = |&job: &JobId| project.jobs[job].nodes.clone().any(|node| timetable.is_placed(node));
    let left_out = JobId::all(project.jobs.len()).filter(|job| !is_done(job)).collect();
    Schedule { activities, left_out, makespan: timetable.totals.makespan, cost }
}

fn activities(project: &Project<'_>, timetable: &Timetable, robot: usize, cost: &mut f64) -> Vec<Activity> {
    let spec = &project.problem.robots[robot];
    let network = &project.problem.networks[spec.network];
    let mut all = Vec::new();
    let mut add = |kind, start, duration| all.push(Activity { kind, start, duration, after: Vec::new() });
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
                time += Time::from(leg.time) + stay.wait;
                add(Kind::Recharge { charger, repeats, charge }, time, duration);
                *cost += f64::from(leg.cost) + network.chargers[charger].cost;
                (at, time) = (resolve(site, at), time + duration);
            }
            let (stage, is_work) = (&project.stages[number], number == own.stage);
            let leg = network.leg(at, stage.spec.site);
            let start = if is_work { slot.start } else { time + Time::from(leg.time) };
            // Each member of a crew stays until the slowest is done.
            let end = if is_work { slot.end } else { start + stage.spec.duration };
            for (index, &(kind, offset, duration)) in stage.steps.iter().enumerate() {
                add(
                    kind,
                    start + offset,
                    if index + 1 == stage.steps.len() { end - start - offset } else { duration },
                );
            }
            *cost += f64::from(leg.cost) + stage.spec.cost + stage.spec.urgency * end as f64;
            (at, time, visit) = (resolve(stage.spec.exit, at), end, visit + 1);
        }
    }
    all
}

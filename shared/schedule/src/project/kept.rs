//! The seats with which a search begins.

use std::collections::BTreeMap;

use super::model::{Fit, Project, Variant};
use super::timetable::Timetable;
use crate::events::Kind;
use crate::ids::RobotId;
use crate::problem::{OperationId, Time};
use crate::schedule::Schedule;

/// Agents with their nodes, in the order of the nodes' starts.
pub(super) type Kept = Vec<(usize, Fit)>;

pub(super) fn of_initial_routes(project: &Project<'_>) -> Kept {
    let problem = project.problem;
    let rank = BTreeMap::<OperationId, Time>::from_iter(problem.initial_order.iter().copied().zip(0..));
    let mut operations = BTreeMap::new();
    for (robot, spec) in RobotId::each(&problem.robots) {
        operations.extend(spec.initial.iter().filter_map(|id| Some((*id, (robot, *rank.get(id)?)))));
    }
    seats(project, &operations)
}

pub(super) fn of_schedule(project: &Project<'_>, schedule: &Schedule) -> Kept {
    let mut operations = BTreeMap::new();
    for (robot, activities) in RobotId::each(&schedule.activities) {
        for activity in activities {
            if let Kind::Operation(id) = activity.kind {
                operations.insert(id, (robot, activity.start));
            }
        }
    }
    seats(project, &operations)
}

pub(super) fn of_timetable(timetable: &Timetable) -> Kept {
    let mut kept = Kept::new();
    for &node in &timetable.order {
        let seats = timetable.slots[node].seats().map(|seat| &timetable.seats[seat]);
        kept.extend(seats.map(|seat| (node, Fit { agent: seat.agent, stage: seat.stage })));
    }
    kept
}

/// The seats of these operations, each of which has a robot and a rank. A job is left to the search unless all its robots
/// can still do it.
fn seats(project: &Project<'_>, operations: &BTreeMap<OperationId, (RobotId, Time)>) -> Kept {
    let entry = |stage: usize| match project.stages[stage].steps.first() {
        Some((Kind::Operation(id), ..)) => operations.get(id),
        _ => None,
    };
    let is_kept = |fit: &&Fit| entry(fit.stage).is_some_and(|(robot, _)| robot.0 == fit.agent);
    let crew_of = |variant: &Variant| -> Option<Vec<Fit>> {
        variant.seats.iter().map(|fits| fits.iter().find(is_kept).copied()).collect()
    };
    let mut kept = Vec::new();
    for job in &project.jobs {
        let Some((variant, crew)) = job.variants.iter().find_map(|it| Some((it, crew_of(it)?))) else {
            continue;
        };
        for (half, node) in job.nodes.clone().enumerate() {
            let rank = entry(crew[0].stage + half).map(|&(_, rank)| rank);
            let robots = crew.iter().map(|fit| Fit { stage: fit.stage + half, ..*fit });
            kept.extend(robots.chain(variant.stations[half].iter().copied()).map(|fit| (rank, node, fit)));
        }
    }
    kept.sort_by_key(|&(rank, node, _)| (rank, node));
    kept.into_iter().map(|(_, node, fit)| (node, fit)).collect()
}

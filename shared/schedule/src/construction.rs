//! The first sequencing: jobs of several subjobs are appended to the routes, and resources serve first who comes first.

use crate::edit::{Edit, Turn};
use crate::events::{Action, Itinerary, TAGS};
use crate::ids::{JobId, RobotId};
use crate::model::Model;
use crate::problem::Time;
use crate::route::{Progress, Route, evaluate};
use crate::sequencing::{Clock, EventId, Sequencing, Times};

/// The first choice of vehicle advances by a stride from step to step. Primes spread the rides evenly over the
/// vehicles that go the same way.
const VEHICLE_STRIDE: usize = 7;
const VEHICLE_MODULUS: usize = 251;

/// A subjob at the end of a robot's route.
struct Choice {
    subjob: usize,
    mode: usize,
    robot: RobotId,
    after: Progress,
    /// When each of its operations ends.
    ends: Vec<Time>,
}

/// Appends the jobs that are in no route yet, each subjob to the robot that ends it soonest. Gives them in that order.
pub(crate) fn append_chains(model: &Model<'_>, routes: &mut [Route]) -> Vec<JobId> {
    let mut is_routed = vec![false; model.jobs.len()];
    for &op in routes.iter().flat_map(|route| &route.operations) {
        is_routed[model.job_of(op)] = true;
    }
    let mut progress: Vec<Progress> =
        routes.iter().map(|route| route.gaps[route.operations.len()].before).collect();
    let mut appended = Vec::new();
    for job in JobId::all(model.jobs.len()).filter(|&job| !is_routed[job]) {
        let chains = model.jobs[job].recipes.iter().filter(|subjobs| subjobs.len() > 1);
        let plans = chains.filter_map(|subjobs| {
            subjobs.clone().try_fold(Vec::new(), |mut chosen, subjob| {
                chosen.push(choose(model, routes, &progress, &chosen, subjob)?);
                Some(chosen)
            })
        });
        let Some(plan) = plans.min_by_key(|plan| plan.iter().map(|choice| choice.after.time).max()) else {
            continue;
        };
        for choice in plan {
            routes[choice.robot].operations.extend(model.modes[choice.mode].operations.clone());
            progress[choice.robot] = choice.after;
        }
        appended.push(job);
    }
    appended
}

fn choose(
    model: &Model<'_>,
    routes: &[Route],
    progress: &[Progress],
    chosen: &[Choice],
    subjob: usize,
) -> Option<Choice> {
    let end_of = |step: usize| {
        let mut operations = chosen.iter().flat_map(|c| model.modes[c.mode].operations.clone().zip(&c.ends));
        operations.find(|(op, _)| model.operations[*op].step == step).map_or(0, |(_, end)| *end)
    };
    let mut candidates = Vec::new();
    for mode in model.subjobs[subjob].modes.clone() {
        for &robot in model.robots_of(mode) {
            let own = || chosen.iter().filter(|choice| choice.robot == robot);
            if own().any(|choice| model.subjobs[subjob].apart.contains(&choice.subjob)) {
                continue;
            }
            let mut after = own().next_back().map_or(progress[robot], |c| c.after);
            let mut ends = Vec::new();
            for operation in &model.operations[model.modes[mode].operations.clone()] {
                after.visit(model.network(robot), &operation.spec);
                let released = operation.after.iter().map(|&step| end_of(step)).max().unwrap_or(0);
                after.time = after.time.max(released + operation.spec.duration);
                ends.push(after.time);
            }
            candidates.push(Choice { subjob, mode, robot, after, ends });
        }
    }
    candidates.sort_by_key(|choice| choice.after.time);
    candidates.into_iter().find(|choice| {
        let own = chosen.iter().chain([choice]).filter(|other| other.robot == choice.robot);
        let added = own.flat_map(|other| model.modes[other.mode].operations.clone());
        let operations: Vec<usize> = routes[choice.robot].operations.iter().copied().chain(added).collect();
        evaluate(model, choice.robot, &operations).is_some()
    })
}

/// The sequencing of these routes; `None` if it ends in a deadlock.
pub(crate) fn first_sequencing(
    model: &Model<'_>,
    routes: &[Route],
    appended: &[JobId],
) -> Option<Sequencing> {
    let tags = 0..(model.steps + routes.len()) * TAGS;
    let vehicles: Vec<u8> = tags.map(|tag| (tag / TAGS * VEHICLE_STRIDE % VEHICLE_MODULUS) as u8).collect();
    let itineraries = routes.iter().map(|route| {
        let mut itinerary = Itinerary { operations: route.operations.clone(), ..Itinerary::default() };
        itinerary.update(model, route.robot, &vehicles).then_some(itinerary)
    });
    let itineraries = itineraries.collect::<Option<Vec<_>>>()?;
    let mut clock = Clock::default();
    let mut alone = Times::default();
    if !clock.run(model, &itineraries, None, &mut alone) {
        return None;
    }
    let mut sequencing = Sequencing { itineraries, orders: Vec::new(), vehicles, times: Times::default() };
    // A resource that is handed over with the work may need whole jobs one after the other.
    for ranked in [&[], appended] {
        sequencing.orders = first_come(model, &sequencing.itineraries, &alone, ranked);
        if clock.run(model, &sequencing.itineraries, Some(&sequencing.orders), &mut sequencing.times) {
            return Some(sequencing);
        }
    }
    None
}

/// The takes of each resource by time, and those of the `ranked` jobs after all others. A robot that holds a resource
/// takes further ones with the priority of the first, so that two robots never hold what the other waits for.
fn first_come(
    model: &Model<'_>,
    itineraries: &[Itinerary],
    times: &Times,
    ranked: &[JobId],
) -> Vec<Vec<EventId>> {
    let mut rank_of = vec![0; model.jobs.len()];
    for (&job, rank) in ranked.iter().zip(1..) {
        rank_of[job] = rank;
    }
    let mut takes = vec![Vec::new(); model.problem.resources.len()];
    for (robot, itinerary) in RobotId::each(itineraries) {
        let mut held = 0_usize;
        let mut since = 0;
        for (index, event) in itinerary.events.iter().enumerate() {
            match event.action {
                Action::Take { resource, .. } => {
                    if held == 0 {
                        since = times.moments[robot][index].time;
                    }
                    held += 1;
                    let operation = itinerary.operations.get(itinerary.activities[event.activity].position);
                    let rank = operation.map_or(ranked.len(), |&op| rank_of[model.job_of(op)]);
                    takes[resource].push((rank, since, EventId::new(robot, index)));
                }
                Action::Give { .. } => held = held.saturating_sub(1),
                Action::Await(_) | Action::Signal(_) | Action::Window { .. } => {}
            }
        }
    }
    for takes in &mut takes {
        takes.sort_unstable();
    }
    takes.into_iter().map(|takes| takes.into_iter().map(|(.., event)| event).collect()).collect()
}

/// The sequencing without the jobs that miss a window because they wait for others.
pub(crate) fn without_late_jobs(model: &Model<'_>, mut sequencing: Sequencing) -> Option<Sequencing> {
    while let Some(late) = sequencing.times.late {
        let itinerary = &sequencing.itineraries[late.robot()];
        let activity = itinerary.activities.get(itinerary.events[late.index()].activity);
        let operation = activity.and_then(|activity| itinerary.operations.get(activity.position));
        let job = model.job_of(*operation.or(itinerary.operations.last())?);
        let mut edit = Edit::default();
        for robot in RobotId::all(sequencing.itineraries.len()) {
            if sequencing.itineraries[robot].operations.iter().any(|&op| model.job_of(op) == job) {
                edit.route(&mut sequencing, robot).retain(|&op| model.job_of(op) != job);
            }
        }
        if !edit.finish(model, &mut sequencing, Turn::AsBefore)
            || !Clock::default().run(
                model,
                &sequencing.itineraries,
                Some(&sequencing.orders),
                &mut sequencing.times,
            )
        {
            return None;
        }
    }
    Some(sequencing)
}

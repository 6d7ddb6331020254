//! A schedule as the stops of each robot, and the moves between them where robots are never in each other's way.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_schedule::{Activity, ActivityId, Kind, OperationId, Schedule};
use lamma_structure::{Edge, Interval, JobId, Paths, Place, RobotId, Time};

use super::analysis::Analysis;
use super::chain::Work;
use super::modes::Recipe;
use super::problem::{Frame, Translation};

/// Where a robot does something other than driving.
#[derive(Clone)]
pub(super) struct Stop {
    /// `None` for a robot that does not move.
    pub place: Option<Place>,
    pub exit: Option<Place>,
    pub acts: Vec<GroundAct>,
    /// The work that it is for.
    pub operation: Option<OperationId>,
    pub start: Time,
    pub duration: Time,
    pub window: Interval,
    pub after: Vec<ActivityId>,
    pub energy: f64,
    /// The charge afterwards, if it recharges.
    pub refill: Option<f64>,
}

/// Something that a robot starts at a time.
pub(super) struct Start<'a> {
    pub time: Time,
    pub robot: RobotId,
    pub what: Doing<'a>,
}

pub(super) enum Doing<'a> {
    Move(&'a Edge),
    Stop(&'a Stop),
}

/// For each robot, a stop for each of its activities.
pub(super) fn stops(
    analysis: &Analysis<'_>,
    jobs: &[Vec<Recipe>],
    translation: &Translation<'_>,
    schedule: &Schedule,
) -> Vec<Vec<Stop>> {
    let mut doers: BTreeMap<(JobId, usize), RobotId> = BTreeMap::new();
    for (robot, activities) in RobotId::each(&schedule.activities) {
        for activity in activities {
            if let Kind::Operation(id) = activity.kind {
                doers.insert((id.job, id.subjob), robot);
            }
        }
    }
    // The robots of a step are those that have got the subjobs which share it.
    let cast = |id: OperationId, act: &GroundAct| {
        let subjobs = &jobs[id.job][id.recipe].subjobs;
        let step = subjobs[id.subjob].steps[id.index];
        let doer = |arg: &Name| {
            let subjob = subjobs
                .iter()
                .position(|subjob| subjob.steps.contains(&step) && analysis.name(subjob.robot) == arg)?;
            Some(analysis.name(*doers.get(&(id.job, subjob))?).clone())
        };
        GroundAct {
            action: act.action.clone(),
            args: act.args.iter().map(|arg| doer(arg).unwrap_or_else(|| arg.clone())).collect(),
        }
    };
    let own = |(robot, activities): (RobotId, &Vec<Activity>)| {
        let mut here = analysis.map.starts[robot].filter(|_| analysis.map.is_mobile(robot));
        let stops = activities.iter().map(|activity| {
            let stop = stop(analysis, translation, robot, here, activity, &cast);
            here = stop.exit;
            stop
        });
        stops.collect()
    };
    RobotId::each(&schedule.activities).map(own).collect()
}

/// The stop of a robot that is `here` before the activity. `cast` puts the robots that do an operation into its act.
fn stop(
    analysis: &Analysis<'_>,
    translation: &Translation<'_>,
    robot: RobotId,
    here: Option<Place>,
    activity: &Activity,
    cast: &impl Fn(OperationId, &GroundAct) -> GroundAct,
) -> Stop {
    let idle = Stop {
        place: here,
        exit: here,
        acts: Vec::new(),
        operation: None,
        start: activity.start,
        duration: activity.duration,
        window: Interval::ALWAYS,
        after: activity.after.clone(),
        energy: 0.0,
        refill: None,
    };
    match activity.kind {
        Kind::Operation(id) => {
            let operation = translation.operation(id);
            let spec = translation.spec(id);
            let place = operation.demands.place.or(here);
            let act = match &operation.work {
                Some(Work::Act(act)) => Some(cast(id, act)),
                Some(Work::Visit(_)) | None => None,
            };
            let exit = operation.demands.exit.or(place);
            let window = Interval { from: spec.earliest, until: spec.latest };
            Stop {
                place,
                exit,
                acts: Vec::from_iter(act),
                operation: Some(id),
                window,
                energy: spec.energy,
                ..idle
            }
        }
        Kind::Setup(number) => {
            let step = &translation.setups[number];
            let place = step.place.or(here);
            Stop { place, exit: place, acts: vec![step.act.clone()], energy: step.energy, ..idle }
        }
        Kind::Ride(passage) => {
            let edge = translation.passages[passage];
            Stop {
                place: Some(edge.from),
                exit: Some(edge.to),
                acts: edge.acts().cloned().collect(),
                energy: edge.energy,
                ..idle
            }
        }
        Kind::Recharge { charger, repeats, charge } => {
            let Some(refill) =
                analysis.map.graph(robot).battery.as_ref().map(|battery| &battery.refills[charger])
            else {
                return idle;
            };
            let place = refill
                .place
                .as_ref()
                .and_then(|fact| analysis.map.place(fact))
                .filter(|_| here.is_some())
                .or(here);
            let acts =
                [&refill.dock.before[..], &vec![refill.act.clone(); repeats], &refill.dock.after].concat();
            Stop { place, exit: place, acts, refill: Some(charge), ..idle }
        }
    }
}

/// The stops at their planned times, and the best ways between them.
pub(super) fn on_best_ways<'a: 's, 's>(
    analysis: &Analysis<'_>,
    paths: &mut Paths<'a>,
    stops: &'s [Vec<Stop>],
    frame: &Frame,
) -> Vec<Start<'s>> {
    let mut starts = Vec::new();
    for (robot, stops) in RobotId::each(stops) {
        let mut here = analysis.map.starts[robot];
        let mut time = frame.ready[robot];
        for stop in stops.iter().map(Some).chain([None]) {
            let target = stop.map_or(frame.ends[robot], |stop| stop.place);
            if let Some((from, to)) = here.zip(target) {
                for (_, edge) in paths.edges(analysis.map.graph_of[robot], from, to) {
                    starts.push(Start { time, robot, what: Doing::Move(edge) });
                    time += edge.time + edge.preparation;
                }
            }
            if let Some(stop) = stop {
                starts.push(Start { time: stop.start.max(time), robot, what: Doing::Stop(stop) });
                here = stop.exit.or(here);
                time = stop.start.max(time) + stop.duration;
            }
        }
    }
    starts
}

//! The scheduler's output: what each robot does when, and whom it waits for.

use crate::events::{Action, Kind};
use crate::ids::{JobId, RobotId};
use crate::model::Model;
use crate::problem::Time;
use crate::sequencing::Sequencing;

/// What all robots do. They travel between their activities, and after the last to their ends.
#[derive(Clone, Debug, PartialEq)]
pub struct Schedule {
    /// For each robot, in order.
    pub activities: Vec<Vec<Activity>>,
    /// The jobs that are not done.
    pub left_out: Vec<JobId>,
    /// When the last robot is done.
    pub makespan: Time,
    /// The sum of all costs.
    pub cost: f64,
}

/// What a robot does other than driving.
#[derive(Clone, Debug, PartialEq)]
pub struct Activity {
    /// What it is.
    pub kind: Kind,
    /// When it starts.
    pub start: Time,
    /// With the set-up of a vehicle.
    pub duration: Time,
    /// The activities of other robots that end before it starts.
    pub after: Vec<ActivityId>,
}

/// The position of an activity in a [`Schedule`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActivityId {
    /// Whose.
    pub robot: RobotId,
    /// Which of its activities.
    pub index: usize,
}

impl Schedule {
    pub(crate) fn of(model: &Model<'_>, Sequencing { itineraries, times, .. }: &Sequencing) -> Self {
        let mut is_done = vec![false; model.jobs.len()];
        let mut activities = Vec::new();
        for (robot, itinerary) in RobotId::each(itineraries) {
            for &op in &itinerary.operations {
                is_done[model.job_of(op)] = true;
            }
            let own = itinerary.activities.iter().map(|entry| Activity {
                kind: entry.kind,
                start: times.start(model, robot, entry),
                duration: entry.duration,
                after: Vec::new(),
            });
            let mut own: Vec<Activity> = own.collect();
            for (event, moment) in itinerary.events.iter().zip(&times.moments[robot]) {
                if let Action::Take { .. } | Action::Await(_) = event.action {
                    let activity = &mut own[event.activity];
                    activity.start -= moment.setup;
                    activity.duration += moment.setup;
                    if let Some(other) = moment.follows.filter(|other| other.robot() != robot) {
                        let index = itineraries[other.robot()].events[other.index()].activity;
                        activity.after.push(ActivityId { robot: other.robot(), index });
                    }
                }
            }
            activities.push(own);
        }
        Schedule {
            activities,
            left_out: JobId::all(is_done.len()).filter(|&job| !is_done[job]).collect(),
            makespan: times.makespan(),
            cost: itineraries.iter().map(|itinerary| itinerary.cost).sum(),
        }
    }
}

/// Why there is no schedule. Some may exist all the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoSchedule {
    /// Even without new jobs, a robot cannot keep its initial route or reach its end.
    ImpossibleRoute,
    /// Every order on the shared resources that was tried ends in a deadlock.
    Deadlock,
    /// Waiting for shared resources makes a robot late, and leaving jobs out does not help.
    Late,
    /// Jobs with an order, a crew or a set-up meet a feature that their search lacks.
    Unsupported(&'static str),
}

impl std::fmt::Display for NoSchedule {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            NoSchedule::Unsupported(feature) => {
                return write!(
                    f,
                    "ordered jobs, crews and tools cannot be scheduled together with {feature}"
                );
            }
            NoSchedule::ImpossibleRoute => {
                "a robot has too little time or charge to reach its destination or finish its retained steps"
            }
            NoSchedule::Deadlock => "robots would deadlock while waiting for each other's stations or lifts",
            NoSchedule::Late => "waiting for stations or lifts makes a robot miss a time window",
        })
    }
}

impl std::error::Error for NoSchedule {}

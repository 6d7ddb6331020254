//! The legs of a robot's work, with the distances and the charge that each needs.
//!
//! A *stop* is work that a robot does at a place. The router computes the legs once, without traffic. Its searches use
//! them as heuristics, and to drop states from which the battery would not last.

use lamma_roadmap::{LeastCharge, Pose, PoseGraph};

use crate::action::{Action, FOREVER, Kind, Link, State};
use crate::problem::{ANY_POSE, Objective, Robot, Stop, StopId, Time};
use crate::target::{Metric, Target, Targets};
use crate::work::Work;

/// Absorbs rounding in sums of energies.
const CHARGE_TOLERANCE: f64 = 1e-9;

/// The way to a stop, or from the last stop to the robot's end.
pub(crate) struct Leg {
    /// Where it begins, if the robot is not driven away from there.
    pub origin: usize,
    /// `None` on the last leg.
    pub stop: Option<Link>,
    pub time: Target,
    pub cost: Target,
    energy: Target,
    /// The charge needed on arrival, to get to the next refill or the end.
    reserve: f64,
    /// Where turns use energy: the charge for this leg and the later ones, with their turns.
    with_turns: Option<LeastCharge>,
    /// The least cost of the legs after it.
    pub later_cost: f64,
    /// The stops that list this leg's stop in their `after`.
    pub successors: Vec<StopId>,
}

impl Leg {
    /// The time it takes without traffic.
    pub fn travel(&self) -> Time {
        ticks(self.time.length)
    }

    /// See [`Target::distance`].
    pub(crate) fn time_from(&self, place: usize) -> Time {
        ticks(self.time.distance(place))
    }

    /// See [`Target::bound`].
    pub(crate) fn least_time_from(&self, place: usize) -> Time {
        ticks(self.time.bound(place))
    }

    /// Whether the path and the charge suffice to go on from `state`.
    pub(crate) fn is_feasible(&self, state: &State) -> bool {
        self.is_feasible_without_turns(state)
            && state.charge + CHARGE_TOLERANCE >= self.charge_with_turns(state.place, state.pose)
    }

    fn charge_with_turns(&self, place: usize, pose: Pose) -> f64 {
        self.with_turns.as_ref().map_or(0.0, |least| least.at(place, pose))
    }

    fn is_feasible_without_turns(&self, state: &State) -> bool {
        self.time.bound(state.place).is_finite()
            && (state.charge == f64::INFINITY
                || state.charge + CHARGE_TOLERANCE >= self.energy.distance(state.place) + self.reserve)
    }
}

fn ticks(time: f64) -> Time {
    (time as Time).min(FOREVER)
}

/// The charge needed on arriving at a stop in a pose, for the stop and the legs after it.
fn charge_on_arrival(stop: &Stop, next: &Leg, pose: Pose) -> f64 {
    let onward = next.charge_with_turns(stop.exit, if stop.exit == stop.place { pose } else { ANY_POSE });
    match stop.refill {
        Some(charge) if charge + CHARGE_TOLERANCE < onward => f64::INFINITY,
        Some(_) => stop.energy,
        None => stop.energy + onward,
    }
}

/// A robot's legs in order. They are built from the last to the first, since each depends on those after it.
pub(crate) fn legs_of(
    robot: &Robot,
    objective: Objective,
    targets: &mut Targets,
    poses: Option<&PoseGraph>,
    work: &Work,
) -> Vec<Leg> {
    let has_battery = robot.charge != f64::INFINITY || robot.stops.iter().any(|stop| stop.refill.is_some());
    let mut legs: Vec<Leg> = Vec::new();
    for index in (0..=robot.stops.len()).rev() {
        let stop = robot.stops.get(index);
        let target = stop.map(|stop| stop.place).or(robot.end);
        let with_turns = poses.filter(|_| has_battery).zip(target).map(|(poses, target)| {
            work.spend(poses.size());
            let later = stop.zip(legs.last());
            poses.least_charge(target, |pose| {
                later.map_or(0.0, |(stop, next)| charge_on_arrival(stop, next, pose))
            })
        });
        let origin = robot.stops[..index].last().map_or(robot.start, |stop| stop.exit);
        let mut target_by = |metric| match target {
            // Without a battery, a table of energies would cost a search and decide nothing.
            Some(target) if has_battery || metric != Metric::Energy => {
                targets.of_leg(robot.graph, metric, (origin, target), work)
            }
            _ => targets.anywhere.clone(),
        };
        let (reserve, later_cost) = stop.zip(legs.last()).map_or((0.0, 0.0), |(stop, next)| {
            let onward = if stop.refill.is_some() { 0.0 } else { next.energy.length + next.reserve };
            ((stop.energy + onward).max(0.0), next.cost.length + next.later_cost)
        });
        let time = target_by(Metric::Time);
        legs.push(Leg {
            origin,
            stop: stop.map(|stop| Link {
                kind: Kind::Stop { index, refill: stop.refill },
                from: stop.place,
                to: stop.exit,
                duration: stop.duration,
                vacates: stop.duration,
                turning: 0,
                arrival: (stop.exit != stop.place).then_some(ANY_POSE),
                lane: None,
                cost: 0.0,
                energy: stop.energy,
            }),
            cost: if objective == Objective::Cost { target_by(Metric::Cost) } else { time.clone() },
            time,
            energy: target_by(Metric::Energy),
            reserve,
            with_turns,
            later_cost,
            successors: Vec::new(),
        });
    }
    legs.reverse();
    legs
}

pub(crate) fn is_feasible_alone(robot: &Robot, legs: &[Leg]) -> bool {
    let mut state = State::initial(robot);
    // The first leg's charge with turns covers all legs. The poses at the later ones are not known here.
    let can_turn = legs.first().is_none_or(|leg| leg.is_feasible(&state));
    can_turn
        && legs.iter().all(|leg| {
            let feasible = leg.time.length.is_finite() && leg.is_feasible_without_turns(&state);
            state.charge -= leg.energy.distance(state.place);
            if let Some(link) = &leg.stop {
                state = state.after(&Action { link, start: 0 });
            }
            feasible
        })
}

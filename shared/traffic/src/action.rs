//! The parts of a route, and a robot's state between them.
//!
//! The router's searches share these types. A *stop* is work that a robot does at a place, and a *leg* is the way to
//! its next stop. An [`Action`] here is a timed move or stop, not a PDDL action.

use crate::problem::{Pose, Robot, Routes, Step, Time};

/// Later than any step, and small enough to add to.
pub(crate) const FOREVER: Time = 1 << 60;

/// An edge or a stop.
#[derive(Clone, Copy)]
pub(crate) struct Link {
    pub kind: Kind,
    pub from: usize,
    pub to: usize,
    pub duration: Time,
    pub vacates: Time,
    /// How long the robot turns before it starts, and its pose afterwards unless that stays as it is.
    pub turning: Time,
    pub arrival: Option<Pose>,
    /// Lanes are numbered after the places.
    pub lane: Option<usize>,
    /// What the link adds to the objective. If the objective is the makespan, this is the time spent driving.
    pub cost: f64,
    pub energy: f64,
}

#[derive(Clone, Copy)]
pub(crate) enum Kind {
    Move { edge: usize },
    Stop { index: usize, refill: Option<f64> },
}

/// A link at a time.
#[derive(Clone, Copy)]
pub(crate) struct Action<'m> {
    pub link: &'m Link,
    pub start: Time,
}

impl Action<'_> {
    pub(crate) fn end(&self) -> Time {
        self.start + self.link.duration
    }

    pub(crate) fn stop(&self) -> Option<usize> {
        match self.link.kind {
            Kind::Move { .. } => None,
            Kind::Stop { index, .. } => Some(index),
        }
    }

    pub fn step(&self) -> Step {
        match self.link.kind {
            Kind::Move { edge } => Step::Move { from: self.link.from, edge, start: self.start },
            Kind::Stop { index, .. } => Step::Stop { index, start: self.start },
        }
    }
}

pub(crate) type Route<'m> = Vec<Action<'m>>;

pub(crate) fn finish(route: &[Action]) -> Time {
    route.last().map_or(0, Action::end)
}

pub(crate) fn makespan(routes: &[Route]) -> Time {
    routes.iter().map(|route| finish(route)).max().unwrap_or(0)
}

pub(crate) fn to_routes(routes: &[Route]) -> Routes {
    let steps = routes.iter().map(|route| route.iter().map(Action::step).collect()).collect();
    Routes { steps, makespan: makespan(routes) }
}

pub(crate) fn cost(route: &[Action]) -> f64 {
    route.iter().map(|action| action.link.cost).sum()
}

/// A robot between two actions.
#[derive(Clone, Copy)]
pub(crate) struct State {
    pub place: usize,
    pub pose: Pose,
    pub time: Time,
    pub charge: f64,
    /// The number of stops done.
    pub leg: usize,
}

impl State {
    pub(crate) fn initial(robot: &Robot) -> State {
        State {
            place: robot.start,
            pose: robot.pose,
            time: robot.ready.max(0),
            charge: robot.charge.max(0.0),
            leg: 0,
        }
    }

    pub fn after(&self, action: &Action) -> State {
        let left = self.charge - action.link.energy;
        let (charge, leg) = match action.link.kind {
            Kind::Move { .. } => (left, self.leg),
            Kind::Stop { refill, .. } => (refill.unwrap_or(left), self.leg + 1),
        };
        State {
            place: action.link.to,
            pose: action.link.arrival.unwrap_or(self.pose),
            time: action.end(),
            charge,
            leg,
        }
    }
}

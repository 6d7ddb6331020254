//! What reassignment takes and returns.

use std::ops::Range;

use crate::problem::{Place, Problem, Routes, Stop, StopId};

/// Stops that any of several robots can do, without others in between.
#[derive(Clone, Debug, PartialEq)]
pub struct Trip {
    /// The robot that has it in the problem.
    pub robot: usize,
    /// Indices into that robot's stops. They wait for no other stops, and neither carry nor recharge the robot.
    pub stops: Range<usize>,
    /// The robots that can do it. A robot first does the trips that only it can do, in their order.
    pub candidates: Vec<usize>,
}

impl Trip {
    pub(crate) fn visit(&self, stop: usize, elsewhere: Option<Place>) -> Visit {
        Visit { stop: StopId { robot: self.robot, stop }, elsewhere }
    }
}

/// Whether the load of a trip of two stops can be put down at a place, for another robot to pick it up.
pub type CanHandOver<'a> = &'a dyn Fn(&Trip, Place) -> bool;

/// What a robot does at a stop of reassigned routes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Visit {
    /// The problem's stop.
    pub stop: StopId,
    /// At a hand-over, the place where its work is done instead: first the trip's last stop, then its first.
    pub elsewhere: Option<Place>,
}

impl Visit {
    pub(crate) fn as_stop(self, problem: &Problem) -> Stop {
        let stop = problem.robots[self.stop.robot].stops[self.stop.stop].clone();
        Stop {
            place: self.elsewhere.unwrap_or(stop.place),
            exit: self.elsewhere.unwrap_or(stop.exit),
            ..stop
        }
    }
}

/// Routes in which robots do each other's stops.
#[derive(Clone, Debug, PartialEq)]
pub struct Reassigned {
    /// For each robot, in order.
    pub visits: Vec<Vec<Visit>>,
    /// Their steps count a robot's stops by that list.
    pub routes: Routes,
}

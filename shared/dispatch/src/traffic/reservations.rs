//! The reservation table: who takes room in each *resource* (a place, lane or zone), and when.
//!
//! A robot *rests* where its route ends. It stays there for good, unless another robot's route *displaces* it.

use crate::ids::{Place, RobotId};
use crate::roadmap::{Resource, Roadmap, Time};
use crate::robot::Robot;
use crate::route::Step;

/// A span of time that includes its start and excludes its end.
pub(super) type Interval = (Time, Time);

#[derive(Clone, Copy, Debug)]
pub(super) struct Reservation {
    /// `None` if committed steps end it, so that it cannot change.
    pub robot: Option<RobotId>,
    pub from: Time,
    pub until: Time,
    /// The robot's route ends there. It could have left by `until`, and stays unless it is displaced.
    pub rests: bool,
}

#[derive(Debug, Default)]
pub(super) struct Reservations {
    /// By resource.
    all: Vec<Vec<Reservation>>,
    /// By resource: when the last committed move into it starts. A move that is committed later cannot pass that one.
    opens: Vec<Time>,
}

/// The reservations of a robot's route.
fn reservations_of(roadmap: &Roadmap, id: RobotId, robot: &Robot) -> Vec<(Resource, Reservation)> {
    let Some((first, last)) = robot.place.zip(robot.last_place()) else { return Vec::new() };
    let reservation = |from, until| Reservation { robot: Some(id), from, until, rests: false };
    let mut open = Vec::from_iter(roadmap.resources(first).iter().map(|&it| (it, Time::NEG_INFINITY)));
    let mut all = Vec::with_capacity(open.len() + robot.route.steps.len());
    for step in &robot.route.steps {
        let Some(link) = step.link() else { continue };
        open.extend(roadmap.taken(link).map(|resource| (resource, step.start)));
        for resource in roadmap.released(link) {
            let position = open.iter().position(|(other, _)| *other == resource);
            all.extend(position.map(|at| (resource, reservation(open.swap_remove(at).1, step.end))));
        }
    }
    let end = robot.route.steps.last().map_or(robot.ready, |step| step.end);
    let until = end + time_to_leave(roadmap, robot, last);
    let rest = |from| Reservation { rests: until.is_finite(), ..reservation(from, until) };
    all.extend(open.into_iter().map(|(resource, from)| (resource, rest(from))));
    all
}

/// The least time in which a robot gets off a place; infinite if it cannot leave.
fn time_to_leave(roadmap: &Roadmap, robot: &Robot, place: Place) -> Time {
    let exits = roadmap.moves(robot.graph, place).filter(|_| robot.duty.moves());
    exits.map(|link| (roadmap.longest_turn + link.duration) * robot.pace).fold(Time::INFINITY, Time::min)
}

impl Reservations {
    /// Empties the table, and keeps its memory.
    pub(crate) fn reset(&mut self, roadmap: &Roadmap) {
        self.all.resize_with(roadmap.resource_count(), Vec::new);
        self.all.iter_mut().for_each(Vec::clear);
        self.opens.clear();
        self.opens.resize(roadmap.resource_count(), Time::NEG_INFINITY);
    }

    pub(crate) fn opens(&self, resource: Resource) -> Time {
        self.opens[resource]
    }

    pub(crate) fn note_committed_entry(&mut self, resource: Resource, start: Time) {
        self.opens[resource] = self.opens[resource].max(start);
    }

    pub(crate) fn note_committed_exit(&mut self, resource: Resource, until: Time) {
        self.all[resource].push(Reservation { robot: None, from: Time::NEG_INFINITY, until, rests: false });
    }

    /// Takes note that the first step of a robot's route has been committed, so that no later route can go before it.
    pub(crate) fn commit(&mut self, roadmap: &Roadmap, id: RobotId, step: &Step) {
        let Some(link) = step.link() else { return };
        for resource in roadmap.taken(link) {
            self.note_committed_entry(resource, step.start);
        }
        for resource in roadmap.released(link) {
            // A robot's reservations of one resource are in the order of its route.
            if let Some(first) = self.all[resource].iter_mut().find(|it| it.robot == Some(id)) {
                (first.robot, first.from) = (None, Time::NEG_INFINITY);
            }
        }
    }

    pub fn reserve(&mut self, roadmap: &Roadmap, id: RobotId, robot: &Robot) {
        for (resource, reservation) in reservations_of(roadmap, id, robot) {
            self.all[resource].push(reservation);
        }
    }

    pub(crate) fn withdraw(&mut self, roadmap: &Roadmap, id: RobotId, robot: &Robot) {
        let first = robot.place.into_iter().flat_map(|place| roadmap.resources(place)).copied();
        for resource in first.chain(robot.route.moves().flat_map(|link| roadmap.taken(link))) {
            self.all[resource].retain(|reservation| reservation.robot != Some(id));
        }
    }

    pub fn of(&self, resource: Resource) -> &[Reservation] {
        &self.all[resource]
    }

    /// The robots other than this one whose routes end in a resource.
    pub(crate) fn resting(&self, resource: Resource, id: RobotId) -> impl Iterator<Item = RobotId> {
        let resting = self.all[resource].iter().filter(|reservation| reservation.rests);
        resting.filter_map(|reservation| reservation.robot).filter(move |&other| other != id)
    }

    /// Adds the times at which the other robots leave this one no room in a resource, in no order. Resting robots either
    /// stay, or leave as soon as they can.
    pub(crate) fn full_times(
        &self,
        roadmap: &Roadmap,
        resource: Resource,
        id: RobotId,
        resting_stay: bool,
        times: &mut Vec<Interval>,
    ) {
        let others = self.all[resource].iter().filter(|reservation| reservation.robot != Some(id));
        // Committed moves have no true start here. Before the last of them nobody can enter anyway.
        let intervals = others.map(|it| {
            let until = if it.rests && resting_stay { Time::INFINITY } else { it.until };
            (it.from.max(self.opens[resource]), until)
        });
        let intervals = intervals.filter(|(from, until)| from < until);
        match roadmap.capacity(resource) {
            0 => times.push((Time::NEG_INFINITY, Time::INFINITY)),
            1 => times.extend(intervals),
            capacity => times.extend(overlaps(intervals, capacity)),
        }
    }

    /// The resting robots that leave no room for a robot's route.
    pub(crate) fn displaced(&self, roadmap: &Roadmap, id: RobotId, robot: &Robot) -> Vec<RobotId> {
        let mut displaced = Vec::new();
        let mut times = Vec::new();
        for (resource, own) in reservations_of(roadmap, id, robot) {
            if self.resting(resource, id).next().is_none() {
                continue;
            }
            times.clear();
            self.full_times(roadmap, resource, id, true, &mut times);
            let until = if own.rests { Time::INFINITY } else { own.until };
            if times.iter().any(|full| full.0 < until && own.from < full.1) {
                displaced.extend(self.resting(resource, id));
            }
        }
        displaced
    }
}

/// The times that at least so many intervals have in common.
fn overlaps(intervals: impl Iterator<Item = Interval>, count: usize) -> Vec<Interval> {
    let mut events = Vec::from_iter(intervals.flat_map(|(from, until)| [(from, true), (until, false)]));
    // At one time, ends come before starts.
    events.sort_by(|a, b| a.0.total_cmp(&b.0).then(a.1.cmp(&b.1)));
    let mut overlaps = Vec::new();
    let mut open = 0;
    let mut since = 0.0;
    for (time, is_start) in events {
        if is_start {
            open += 1;
        }
        match is_start {
            true if open == count => since = time,
            false if open == count => overlaps.push((since, time)),
            _ => {}
        }
        if !is_start {
            open -= 1;
        }
    }
    overlaps
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_zone_is_full_only_while_enough_robots_are_in_it() {
        let intervals = [(0.0, 4.0), (2.0, 6.0), (3.0, 5.0), (6.0, 9.0)];
        assert_eq!(overlaps(intervals.into_iter(), 2), [(2.0, 5.0)]);
        assert_eq!(overlaps(intervals.into_iter(), 3), [(3.0, 4.0)]);
    }
}

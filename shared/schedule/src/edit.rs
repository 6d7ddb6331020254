//! A change to a sequencing that can be undone.

use crate::events::{Action, Itinerary};
use crate::ids::RobotId;
use crate::model::Model;
use crate::problem::Time;
use crate::sequencing::{EventId, Sequencing};

/// The work of rebuilding a route, and of each of its operations without and with recharging, in events passed.
const ROUTE_WORK: usize = 10;
const OPERATION_WORK: usize = 6;
const RECHARGING_WORK: usize = 25;

/// When the takes of changed routes get their turn.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Turn {
    /// When they had it before, if they had one.
    AsBefore,
    /// The same, but not before the robot can be there.
    NotBeforeArrival,
    /// The same, but the takes of this subjob wait for this time instead.
    Moved { subjob: usize, time: Time },
}

/// What a change has replaced. The sequencing's times remain those from before the change.
#[derive(Default)]
pub(crate) struct Edit {
    itineraries: Vec<(RobotId, Itinerary)>,
    orders: Vec<(usize, Vec<EventId>)>,
    vehicle: Option<(usize, u8)>,
    /// Buffers to be reused.
    spare_itineraries: Vec<Itinerary>,
    spare_orders: Vec<Vec<EventId>>,
    /// The takes of the changed routes: before, by tag; and now, by resource and priority.
    turns: Vec<(usize, Time)>,
    takes: Vec<(usize, Time, EventId)>,
}

impl Edit {
    /// A robot's operations, to be changed. [`Edit::finish`] must follow.
    pub fn route<'t>(&mut self, sequencing: &'t mut Sequencing, robot: RobotId) -> &'t mut Vec<usize> {
        let itinerary = &mut sequencing.itineraries[robot];
        if !self.is_changed(robot) {
            let mut copy = self.spare_itineraries.pop().unwrap_or_default();
            copy.operations.clone_from(&itinerary.operations);
            self.itineraries.push((robot, std::mem::replace(itinerary, copy)));
        }
        &mut itinerary.operations
    }

    /// A robot's itinerary as it was.
    pub(crate) fn original<'t>(&'t self, sequencing: &'t Sequencing, robot: RobotId) -> &'t Itinerary {
        let saved = self.itineraries.iter().find(|(changed, _)| *changed == robot);
        saved.map_or(&sequencing.itineraries[robot], |(_, itinerary)| itinerary)
    }

    /// A resource's order, to be changed.
    pub(crate) fn order<'t>(
        &mut self,
        sequencing: &'t mut Sequencing,
        resource: usize,
    ) -> &'t mut Vec<EventId> {
        if self.orders.iter().all(|(changed, _)| *changed != resource) {
            let mut copy = self.spare_orders.pop().unwrap_or_default();
            copy.clone_from(&sequencing.orders[resource]);
            self.orders.push((resource, copy));
        }
        &mut sequencing.orders[resource]
    }

    pub(crate) fn set_vehicle(&mut self, sequencing: &mut Sequencing, tag: usize, vehicle: u8) {
        self.vehicle = Some((tag, std::mem::replace(&mut sequencing.vehicles[tag], vehicle)));
    }

    pub(crate) fn is_changed(&self, robot: RobotId) -> bool {
        self.itineraries.iter().any(|(changed, _)| *changed == robot)
    }

    /// Recomputes the changed routes, and puts their takes into the orders. Says whether the routes are possible.
    pub(crate) fn finish(&mut self, model: &Model<'_>, sequencing: &mut Sequencing, turn: Turn) -> bool {
        let Sequencing { itineraries, vehicles, .. } = sequencing;
        if !self.itineraries.iter().all(|&(robot, _)| itineraries[robot].update(model, robot, vehicles)) {
            return false;
        }
        let mut resources = Vec::new();
        self.turns.clear();
        for (robot, old) in &self.itineraries {
            for (event, moment) in old.events.iter().zip(&sequencing.times.moments[*robot]) {
                if let Action::Take { resource, tag, .. } = event.action {
                    self.turns.push((tag, moment.time));
                    resources.push(resource);
                }
            }
        }
        self.turns.sort_unstable();
        self.takes.clear();
        for at in 0..self.itineraries.len() {
            self.estimate_takes(model, sequencing, self.itineraries[at].0, turn);
        }
        self.takes.sort_unstable();
        resources.extend(self.takes.iter().map(|take| take.0));
        resources.sort_unstable();
        resources.dedup();
        for resource in resources {
            self.order(sequencing, resource);
            let mut new = self.takes.iter().filter(|take| take.0 == resource).peekable();
            let order = &mut sequencing.orders[resource];
            let old = &self.orders[self.orders.len() - 1].1;
            order.clear();
            for &other in old.iter().filter(|other| !self.is_changed(other.robot())) {
                while let Some(take) = new.next_if(|take| take.1 < sequencing.times.at(other).time) {
                    order.push(take.2);
                }
                order.push(other);
            }
            order.extend(new.map(|take| take.2));
        }
        true
    }

    fn estimate_takes(&mut self, model: &Model<'_>, sequencing: &Sequencing, robot: RobotId, turn: Turn) {
        let itinerary = &sequencing.itineraries[robot];
        let mut now = model.problem.robots[robot].ready;
        let mut last = -1;
        for (index, event) in itinerary.events.iter().enumerate() {
            now += event.delay;
            match event.action {
                Action::Take { resource, tag, .. } => {
                    let known =
                        self.turns.binary_search_by_key(&tag, |turn| turn.0).ok().map(|at| self.turns[at].1);
                    let operation = itinerary.operations.get(itinerary.activities[event.activity].position);
                    let subjob = operation.map(|&op| model.operations[op].subjob);
                    let priority = match turn {
                        Turn::AsBefore => known.unwrap_or(now),
                        Turn::Moved { subjob: moved, time } if subjob == Some(moved) => now.max(time),
                        Turn::NotBeforeArrival | Turn::Moved { .. } => now.max(known.unwrap_or(0)),
                    };
                    last = priority.max(last + 1);
                    now = now.max(last);
                    self.takes.push((resource, last, EventId::new(robot, index)));
                }
                Action::Await(step) => {
                    now = now.max(sequencing.times.signals[step].map_or(0, |(end, _)| end))
                }
                Action::Window { earliest, .. } => now = now.max(earliest),
                Action::Give { .. } | Action::Signal(_) => {}
            }
        }
    }

    /// What the change has cost, in events passed.
    pub(crate) fn work(&self, sequencing: &Sequencing) -> usize {
        let routes = self.itineraries.iter().map(|&(robot, _)| &sequencing.itineraries[robot]);
        let recharging = |route: &Itinerary| route.activities.len() > route.operations.len();
        let per_operation = |route| if recharging(route) { RECHARGING_WORK } else { OPERATION_WORK };
        routes.map(|route| ROUTE_WORK + route.operations.len() * per_operation(route)).sum()
    }

    pub fn keep(&mut self) {
        self.spare_itineraries.extend(self.itineraries.drain(..).map(|(_, old)| old));
        self.spare_orders.extend(self.orders.drain(..).map(|(_, old)| old));
        self.vehicle = None;
    }

    pub(crate) fn undo(&mut self, sequencing: &mut Sequencing) {
        for (robot, old) in &mut self.itineraries {
            std::mem::swap(old, &mut sequencing.itineraries[*robot]);
        }
        for (resource, old) in &mut self.orders {
            std::mem::swap(old, &mut sequencing.orders[*resource]);
        }
        if let Some((tag, vehicle)) = self.vehicle {
            sequencing.vehicles[tag] = vehicle;
        }
        self.keep();
    }
}

//! A route as the events at which its robot may wait for another, with the fixed delays between them.

use crate::ids::{RobotId, Site};
use crate::model::{Model, Recharge, resolve};
use crate::problem::{NEVER, Network, Operation, OperationId, Time};
use crate::route::evaluate;

/// Takes that one step can have: its own, those of a recharge, and rides on the way to it.
pub(crate) const TAGS: usize = 4;
const RECHARGE_TAG: usize = 1;
const FIRST_RIDE_TAG: usize = 2;

/// The kinds of activity.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// Work on a job.
    Operation(OperationId),
    /// A ride, by the `id` of its [`Passage`](crate::Passage).
    Ride(usize),
    /// A step of a [`Changeover`](crate::Changeover), by the caller's number for it.
    Setup(usize),
    /// A stay at a charger.
    Recharge {
        /// An index into [`Network::chargers`](crate::Network::chargers).
        charger: usize,
        /// How often its action is done.
        repeats: usize,
        /// The charge afterwards.
        charge: f64,
    },
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Action {
    /// Waits for its turn on a resource, and for the set-up to this state. The tag names the take in any route.
    Take {
        resource: usize,
        state: usize,
        tag: usize,
    },
    Give {
        resource: usize,
        state: usize,
    },
    /// Waits for the end of this step.
    Await(usize),
    /// Ends this step.
    Signal(usize),
    Window {
        earliest: Time,
        latest: Time,
    },
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Event {
    /// The time since the event before.
    pub delay: Time,
    pub action: Action,
    /// The activity that it belongs to.
    pub activity: usize,
}

/// An operation, a ride or a recharge. It starts `offset` after the first `events` events.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Entry {
    pub kind: Kind,
    /// The position in the route of the operation that it is, or leads to.
    pub position: usize,
    pub events: usize,
    pub offset: Time,
    pub duration: Time,
}

/// An activity whose delay has a cost.
#[derive(Clone, Copy)]
pub(crate) struct Urgent {
    pub activity: usize,
    pub urgency: f64,
    /// Its start if the robot never waits.
    pub start: Time,
}

#[derive(Clone, Default)]
pub(crate) struct Itinerary {
    pub operations: Vec<usize>,
    pub events: Vec<Event>,
    pub activities: Vec<Entry>,
    /// The time after the last event.
    pub rest: Time,
    pub cost: f64,
    /// The sum of all delays.
    pub busy: Time,
    /// The operations with an urgency.
    pub urgent: Vec<Urgent>,
}

impl Itinerary {
    /// Recomputes the events from the operations. `vehicles` says by tag which one a ride takes. Says whether the route is
    /// possible.
    pub(crate) fn update(&mut self, model: &Model<'_>, robot: RobotId, vehicles: &[u8]) -> bool {
        let Some((outcome, recharges)) = evaluate(model, robot, &self.operations) else { return false };
        self.events.clear();
        self.activities.clear();
        self.urgent.clear();
        self.rest = 0;
        self.busy = 0;
        self.cost = outcome.cost;
        let network = model.network(robot);
        let spec = &model.problem.robots[robot];
        let mut writer =
            Writer { itinerary: self, network, vehicles, at: spec.start, position: 0, tag: 0, rides: 0 };
        let mut recharges = recharges.iter().peekable();
        for position in 0..=writer.itinerary.operations.len() {
            let number = writer.itinerary.operations.get(position).copied();
            let step = number.map_or(model.steps + robot.0, |number| model.operations[number].step);
            writer.position = position;
            writer.tag = step * TAGS;
            writer.rides = 0;
            while let Some(recharge) = recharges.next_if(|recharge| recharge.before == position) {
                writer.recharge(recharge);
            }
            match number {
                Some(number) => {
                    writer.operation(model, number);
                    writer.itinerary.note_urgency(&model.operations[number].spec, spec.ready);
                }
                None => writer.travel(spec.end),
            }
        }
        if spec.horizon < NEVER && outcome.end > 0 {
            writer.event(Action::Window { earliest: 0, latest: spec.horizon }, 0);
        }
        true
    }

    /// For the operation that has just been added.
    fn note_urgency(&mut self, operation: &Operation, ready: Time) {
        if operation.urgency > 0.0 {
            let (activity, start) = (self.activities.len() - 1, ready + self.busy - operation.duration);
            self.urgent.push(Urgent { activity, urgency: operation.urgency, start });
        }
    }
}

struct Writer<'a> {
    itinerary: &'a mut Itinerary,
    network: &'a Network,
    vehicles: &'a [u8],
    at: Site,
    position: usize,
    tag: usize,
    rides: usize,
}

impl Writer<'_> {
    fn pass(&mut self, time: Time) {
        self.itinerary.rest += time;
        self.itinerary.busy += time;
    }

    /// An event of the next activity, or of the one that lies so far `back`.
    fn event(&mut self, action: Action, back: usize) {
        let delay = std::mem::take(&mut self.itinerary.rest);
        self.itinerary.events.push(Event { delay, action, activity: self.itinerary.activities.len() - back });
    }

    fn activity(&mut self, kind: Kind, duration: Time) {
        let events = self.itinerary.events.len();
        let offset = self.itinerary.rest;
        self.itinerary.activities.push(Entry { kind, position: self.position, events, offset, duration });
        self.pass(duration);
    }

    fn travel(&mut self, to: Site) {
        let network = self.network;
        let leg = self.network.leg(self.at, to);
        self.at = resolve(to, self.at);
        let Some(journey) = leg.journey else { return self.pass(leg.ticks()) };
        let journey = &network.journeys[journey.get() as usize - 1];
        for ride in &journey.rides {
            let tag = self.tag + FIRST_RIDE_TAG + self.rides % (TAGS - FIRST_RIDE_TAG);
            let passage = ride.vehicles[usize::from(self.vehicles[tag]) % ride.vehicles.len()];
            self.rides += 1;
            self.pass(ride.approach);
            self.event(Action::Take { resource: passage.resource, state: passage.from, tag }, 0);
            self.activity(Kind::Ride(passage.id), passage.duration);
            self.event(Action::Give { resource: passage.resource, state: passage.to }, 1);
        }
        self.pass(journey.rest);
    }

    fn recharge(&mut self, recharge: &Recharge) {
        let charger = &self.network.chargers[recharge.charger];
        self.travel(charger.site);
        for &resource in &charger.holds {
            self.event(Action::Take { resource, state: 0, tag: self.tag + RECHARGE_TAG }, 0);
        }
        let Recharge { charger: number, repeats, duration, charge, .. } = *recharge;
        self.activity(Kind::Recharge { charger: number, repeats, charge }, duration);
        for &resource in &charger.holds {
            self.event(Action::Give { resource, state: 0 }, 1);
        }
    }

    fn operation(&mut self, model: &Model<'_>, number: usize) {
        let operation = &model.operations[number];
        let spec = &model.operations[number].spec;
        self.travel(spec.site);
        for &step in &operation.after {
            self.event(Action::Await(step), 0);
        }
        for &resource in &spec.takes {
            self.event(Action::Take { resource, state: 0, tag: self.tag }, 0);
        }
        if spec.earliest > 0 || spec.latest < NEVER {
            self.event(Action::Window { earliest: spec.earliest, latest: spec.latest }, 0);
        }
        self.activity(Kind::Operation(operation.id), spec.duration);
        for &resource in &spec.gives {
            self.event(Action::Give { resource, state: 0 }, 1);
        }
        if operation.is_awaited {
            self.event(Action::Signal(operation.step), 1);
        }
        self.at = resolve(spec.exit, self.at);
    }
}

//! Who holds which place, lane or zone when, and the safe intervals that this leaves.
//!
//! The router plans one robot at a time, and enters each route here for the later searches to avoid. A *safe interval*
//! is a longest time span in which a resource has room for one more robot.

use crate::action::{Action, FOREVER, State};
use crate::model::Model;
use crate::problem::{Time, UNLIMITED};
use crate::work::Work;

/// A time span that includes `from` and excludes `until`.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Interval {
    pub from: Time,
    pub until: Time,
}

const ALWAYS: Interval = Interval { from: 0, until: FOREVER };

/// A place, a lane or a zone for an interval.
#[derive(Clone, Copy)]
pub(crate) struct Hold {
    pub resource: usize,
    pub during: Interval,
}

impl Hold {
    pub fn new(resource: usize, from: Time, until: Time) -> Self {
        Hold { resource, during: Interval { from, until } }
    }

    /// The least that any route from `state` holds.
    pub(crate) fn departure(model: &Model, robot: usize, state: &State) -> Vec<Self> {
        let ride = model.legs[robot][state.leg].stop.iter().filter(|stop| stop.from == state.place);
        let vacates =
            model.moves_from(robot, state).iter().chain(ride).map(|link| link.turning + link.vacates).min();
        holds(model, state, &[], vacates.map_or(FOREVER, |vacates| state.time + vacates))
    }
}

/// What a robot holds that does `actions` from `state` and then stays `until` the given time.
pub(crate) fn holds(model: &Model, state: &State, actions: &[Action], until: Time) -> Vec<Hold> {
    let mut holds = Vec::with_capacity(actions.len() + 1);
    let (mut place, mut since, mut in_zone_since) = (state.place, state.time, state.time);
    for action in actions.iter().filter(|action| action.link.to != action.link.from) {
        holds.push(Hold::new(place, since, action.start + action.link.vacates));
        holds.extend(action.link.lane.map(|lane| Hold::new(lane, action.start, action.end())));
        let (left, entered) = model.crossing(action.link);
        holds.extend(left.map(|zone| Hold::new(zone, in_zone_since, action.start + action.link.vacates)));
        in_zone_since = entered.map_or(in_zone_since, |_| action.start);
        (place, since) = (action.link.to, action.start);
    }
    holds.push(Hold::new(place, since, until));
    holds.extend(model.zones[place].map(|zone| Hold::new(zone, in_zone_since, until)));
    holds
}

#[derive(Clone)]
struct Occupancy {
    capacity: u32,
    /// Each with its robot, sorted by start.
    held: Vec<(Interval, usize)>,
    /// The maximal intervals with room for one more robot, in a place's zone too.
    safe: Vec<Interval>,
    /// The zone of a place, and the places of a zone.
    zone: Option<usize>,
    places: Vec<usize>,
}

impl Occupancy {
    fn update(&mut self, ends: &mut Vec<Time>) {
        debug_assert!(self.held.is_sorted_by_key(|(held, _)| held.from), "holds must be sorted by start");
        ends.clear();
        ends.extend(self.held.iter().map(|(held, _)| held.until));
        ends.sort_unstable();
        self.safe.clear();
        let Some(others) = (self.capacity as usize).checked_sub(1) else { return };
        // The resource is full from the start of a hold until all but `others` of the holds so far have ended.
        let mut from = 0;
        for ((held, _), &full_until) in self.held.iter().skip(others).zip(ends.iter()) {
            if held.from < full_until {
                if from < held.from {
                    self.safe.push(Interval { from, until: held.from });
                }
                from = full_until;
            }
        }
        if from < FOREVER {
            self.safe.push(Interval { from, until: FOREVER });
        }
    }
}

#[derive(Clone)]
pub(crate) struct Reservations<'w> {
    occupancies: Vec<Occupancy>,
    scratch: Vec<Time>,
    work: &'w Work<'w>,
}

impl<'w> Reservations<'w> {
    /// Each robot holds its start until it is ready.
    pub fn new(model: &Model, work: &'w Work<'w>) -> Self {
        work.spend(model.capacity.len());
        let occupancy = |&capacity| Occupancy {
            capacity,
            held: Vec::new(),
            safe: vec![ALWAYS],
            zone: None,
            places: Vec::new(),
        };
        let mut occupancies: Vec<Occupancy> = model.capacity.iter().map(occupancy).collect();
        for (place, zone) in
            model.zones.iter().enumerate().filter_map(|(place, zone)| Some((place, (*zone)?)))
        {
            occupancies[place].zone = Some(zone);
            occupancies[zone].places.push(place);
        }
        let mut reservations = Reservations { occupancies, scratch: Vec::new(), work };
        for robot in 0..model.robots.len() {
            let start = model.start(robot);
            reservations.add(robot, &holds(model, &State { time: 0, ..start }, &[], start.time));
        }
        reservations
    }

    pub fn add(&mut self, robot: usize, holds: &[Hold]) {
        self.change(holds, |held, new| {
            held.insert(held.partition_point(|(other, _)| other.from < new.from), (new, robot));
        });
    }

    pub fn remove(&mut self, robot: usize, holds: &[Hold]) {
        self.change(holds, |held, old| held.retain(|&other| other != (old, robot)));
    }

    fn change(&mut self, holds: &[Hold], change: impl Fn(&mut Vec<(Interval, usize)>, Interval)) {
        for hold in holds {
            let occupancy = &mut self.occupancies[hold.resource];
            if occupancy.capacity != UNLIMITED && hold.during.from < hold.during.until {
                change(&mut occupancy.held, hold.during);
                self.update(hold.resource);
            }
        }
    }

    fn update(&mut self, resource: usize) {
        let occupancy = &mut self.occupancies[resource];
        occupancy.update(&mut self.scratch);
        self.work.spend(1 + occupancy.held.len() / 16);
        if let Some(zone) = occupancy.zone {
            let pairs = self
                .safe(resource)
                .iter()
                .flat_map(|own| self.safe(zone).iter().map(move |other| (own, other)));
            let both = pairs.map(|(a, b)| Interval { from: a.from.max(b.from), until: a.until.min(b.until) });
            self.occupancies[resource].safe = both.filter(|both| both.from < both.until).collect();
        }
        for at in 0..self.occupancies[resource].places.len() {
            self.update(self.occupancies[resource].places[at]);
        }
    }

    pub(crate) fn safe(&self, resource: usize) -> &[Interval] {
        &self.occupancies[resource].safe
    }

    /// The first time from `earliest` on when the resource has room for `duration`.
    pub(crate) fn first_gap(&self, resource: usize, earliest: Time, duration: Time) -> Time {
        let safe = self.safe(resource);
        let later = &safe[safe.partition_point(|safe| safe.until < earliest + duration)..];
        later
            .iter()
            .find(|safe| safe.until - safe.from >= duration)
            .map_or(FOREVER, |safe| safe.from.max(earliest))
    }

    /// The robots that leave no room for `hold`.
    pub(crate) fn blockers(&self, hold: &Hold) -> impl Iterator<Item = usize> {
        let Interval { from, until } = hold.during;
        let fits = self.first_gap(hold.resource, from, until - from) == from;
        let held = if fits { &[][..] } else { &self.occupancies[hold.resource].held };
        held.iter().filter(move |(held, _)| held.from < until && from < held.until).map(|&(_, robot)| robot)
    }
}

//! Who holds which place or lane when, and the safe intervals that this leaves.

use crate::action::{Action, FOREVER, State};
use crate::model::Model;
use crate::problem::{Time, UNLIMITED};
use crate::work::Work;

/// Half-open.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Interval {
    pub from: Time,
    pub until: Time,
}

const ALWAYS: Interval = Interval { from: 0, until: FOREVER };

/// A place or a lane for an interval.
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
    pub fn departure(model: &Model, robot: usize, state: &State) -> Self {
        let ride = model.legs[robot][state.leg].stop.iter().filter(|stop| stop.from == state.place);
        let vacates = model.moves(robot, state.place).iter().chain(ride).map(|link| link.vacates).min();
        Hold::new(state.place, state.time, vacates.map_or(FOREVER, |vacates| state.time + vacates))
    }
}

/// What a robot holds that does `actions` from `state` and then stays `until` the given time.
pub(crate) fn holds(state: &State, actions: &[Action], until: Time) -> Vec<Hold> {
    let mut holds = Vec::with_capacity(actions.len() + 1);
    let (mut place, mut since) = (state.place, state.time);
    for action in actions.iter().filter(|action| action.link.to != action.link.from) {
        holds.push(Hold::new(place, since, action.start + action.link.vacates));
        holds.extend(action.link.lane.map(|lane| Hold::new(lane, action.start, action.end())));
        (place, since) = (action.link.to, action.start);
    }
    holds.push(Hold::new(place, since, until));
    holds
}

#[derive(Clone)]
struct Timeline {
    capacity: u32,
    /// Each with its robot, sorted by start.
    held: Vec<(Interval, usize)>,
    /// The maximal intervals with room for one more robot.
    safe: Vec<Interval>,
}

impl Timeline {
    fn update(&mut self, ends: &mut Vec<Time>) {
        ends.clear();
        ends.extend(self.held.iter().map(|(held, _)| held.until));
        ends.sort_unstable();
        self.safe.clear();
        let Some(others) = (self.capacity as usize).checked_sub(1) else { return };
        // It is full from the start of a hold until all but `others` of the holds so far have ended.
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
    timelines: Vec<Timeline>,
    scratch: Vec<Time>,
    work: &'w Work<'w>,
}

impl<'w> Reservations<'w> {
    /// Each robot holds its start until it is ready.
    pub fn new(model: &Model, work: &'w Work<'w>) -> Self {
        work.spend(model.capacity.len());
        let timeline = |&capacity| Timeline { capacity, held: Vec::new(), safe: vec![ALWAYS] };
        let timelines = model.capacity.iter().map(timeline).collect();
        let mut reservations = Reservations { timelines, scratch: Vec::new(), work };
        for robot in 0..model.robots.len() {
            let start = model.start(robot);
            reservations.add(robot, &[Hold::new(start.place, 0, start.time)]);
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
            let timeline = &mut self.timelines[hold.resource];
            if timeline.capacity != UNLIMITED && hold.during.from < hold.during.until {
                change(&mut timeline.held, hold.during);
                timeline.update(&mut self.scratch);
                self.work.spend(1 + timeline.held.len() / 16);
            }
        }
    }

    pub fn safe(&self, resource: usize) -> &[Interval] {
        &self.timelines[resource].safe
    }

    /// The first time from `earliest` on when the resource has room for `duration`.
    pub fn first_gap(&self, resource: usize, earliest: Time, duration: Time) -> Time {
        let safe = self.safe(resource);
        let later = &safe[safe.partition_point(|safe| safe.until < earliest + duration)..];
        later
            .iter()
            .find(|safe| safe.until - safe.from >= duration)
            .map_or(FOREVER, |safe| safe.from.max(earliest))
    }

    /// The robots that leave no room for `hold`.
    pub fn blockers(&self, hold: &Hold) -> impl Iterator<Item = usize> {
        let Interval { from, until } = hold.during;
        let fits = self.first_gap(hold.resource, from, until - from) == from;
        let held = if fits { &[][..] } else { &self.timelines[hold.resource].held };
        held.iter().filter(move |(held, _)| held.from < until && from < held.until).map(|&(_, robot)| robot)
    }
}

//! One robot's route among reservations, by safe-interval path planning (Phillips and Likhachev, ICRA 2011).
//!
//! A search node is a place, one of its safe intervals, the robot's pose and the number of stops done. A node keeps every label that
//! no other beats in time, in charge and, where it counts, in cost.
//!
//! The router calls [`Search::run`] for one robot at a time. A *stop* is work that the robot does at a place, a *leg*
//! is the way to a stop or to its end, and a *link* is a move or a stop.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use lamma_roadmap::Random;

use crate::action::{Action, FOREVER, Link, Route, State};
use crate::model::Model;
use crate::problem::{Time, UNLIMITED};
use crate::reservations::Reservations;
use crate::work::Work;

/// In a larger team, a robot does not park at the nearest place at any price. Routes then pass each place so often that
/// the search for it would visit thousands of safe intervals.
const LARGE_TEAM: usize = 500;
/// In a large team: how many moves a parking robot makes to avoid one robot that is still to pass its place. Values from
/// 2 to 6 give about the same routes, and a greater one finds them sooner.
const MOVES_PER_PASSER: usize = 6;

/// Bounds on the start of a stop.
#[derive(Clone, Copy)]
pub(crate) struct Window {
    pub earliest: Time,
    pub latest: Time,
}

/// Where the robot stays for ever after the stops.
#[derive(Clone, Copy)]
pub(crate) enum Goal<'a> {
    /// At its end.
    End,
    /// At the nearest place from which it can go on later, or in a [`LARGE_TEAM`] at a near one.
    Park { avoid: &'a dyn Fn(usize) -> bool },
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Criterion {
    /// Each stop as early as the rest of the route allows.
    Time,
    Cost,
}

pub(crate) struct Query<'a> {
    pub robot: usize,
    pub from: State,
    /// One for each stop to do.
    pub windows: &'a [Window],
    pub goal: Goal<'a>,
    pub criterion: Criterion,
    pub deadline: Time,
    pub cost_limit: f64,
}

struct Label<'m> {
    state: State,
    cost: f64,
    /// The number of links that lead to it.
    depth: u32,
    /// The end of its safe interval.
    until: Time,
    /// The label before it, and the link from there.
    parent: Option<(usize, &'m Link)>,
    /// The next label of the same place and interval.
    sibling: Option<usize>,
    dominated: bool,
}

/// The memory of a search, kept for the next.
pub(crate) struct Search<'m, 'w> {
    model: &'m Model<'m>,
    work: &'w Work<'w>,
    random: Random,
    labels: Vec<Label<'m>>,
    open: BinaryHeap<Reverse<(u128, usize)>>,
    /// By place reached: where its safe intervals begin in `latest_labels`.
    offsets: Vec<Option<usize>>,
    latest_labels: Vec<Option<usize>>,
    /// For each leg of the query, the window of its stop or of the arrival at the goal.
    windows: Vec<Window>,
}

impl<'m, 'w> Search<'m, 'w> {
    pub fn new(model: &'m Model, work: &'w Work, random: &mut Random) -> Self {
        Search {
            model,
            work,
            random: Random::new(random.bits().into()),
            labels: Vec::new(),
            open: BinaryHeap::new(),
            offsets: vec![None; model.capacity.len()],
            latest_labels: Vec::new(),
            windows: Vec::new(),
        }
    }

    /// `None` if there is no route, or the work is over. The robot's own holds must not be in `reserved`.
    pub fn run(&mut self, reserved: &Reservations, query: &Query) -> Option<Route<'m>> {
        self.labels.drain(..).for_each(|label| self.offsets[label.state.place] = None);
        self.latest_labels.clear();
        self.open.clear();
        self.set_windows(reserved, query)?;
        let safe = reserved.safe(query.from.place);
        let interval = safe.iter().position(|safe| (safe.from..safe.until).contains(&query.from.time))?;
        self.offer(reserved, query, query.from, interval, None);

        let model = self.model;
        while let Some(Reverse((_, index))) = self.open.pop() {
            let Label { state, until, dominated, .. } = self.labels[index];
            if dominated {
                continue;
            }
            self.work.spend(2);
            if self.work.is_over() {
                return None;
            }
            let window = query.windows.get(state.leg - query.from.leg);
            // The robot stays at its goal, so nobody may have reserved that place for later.
            if window.is_none() && until == FOREVER && self.is_goal(query, &state) {
                return Some(self.route_to(reserved, index));
            }
            let stop =
                model.legs[query.robot][state.leg].stop.as_ref().filter(|stop| stop.from == state.place);
            if let Some((stop, &window)) = stop.zip(window) {
                self.follow(reserved, query, index, stop, window);
            }
            for link in model.moves_from(query.robot, &state) {
                self.follow(reserved, query, index, link, Window { earliest: 0, latest: FOREVER });
            }
        }
        None
    }

    /// Tightens each window by those after it. `None` if the robot's end is taken for ever.
    fn set_windows(&mut self, reserved: &Reservations, query: &Query) -> Option<()> {
        let mut arrival = Window { earliest: 0, latest: query.deadline };
        if let (Goal::End, Some(end)) = (query.goal, self.model.robots[query.robot].end) {
            arrival.earliest = reserved.safe(end).last().filter(|safe| safe.until == FOREVER)?.from;
        }
        self.windows.clear();
        self.windows.extend(query.windows.iter().chain([&arrival]));
        let legs = &self.model.legs[query.robot][query.from.leg..];
        // A label that is too late for a later stop is then dropped at once, and not only when it gets there.
        for index in (0..query.windows.len()).rev() {
            let gap = legs[index].stop.as_ref().map_or(0, |stop| stop.duration) + legs[index + 1].travel();
            self.windows[index].latest = self.windows[index].latest.min(self.windows[index + 1].latest - gap);
        }
        self.windows.iter().all(|window| window.earliest <= window.latest).then_some(())
    }

    fn is_goal(&self, query: &Query, state: &State) -> bool {
        match query.goal {
            Goal::End => self.model.is_done(query.robot, state.leg, state.place),
            Goal::Park { avoid } => !avoid(state.place),
        }
    }

    /// Takes `link` from a label into each safe interval that it can reach, as early as possible.
    fn follow(
        &mut self,
        reserved: &Reservations,
        query: &Query,
        parent: usize,
        link: &'m Link,
        window: Window,
    ) {
        let Label { state, until, .. } = self.labels[parent];
        let earliest = (state.time + link.turning).max(window.earliest);
        // The origin stays taken for a part of the move, which has to fit into its safe interval too.
        let latest = window.latest.min(until - link.vacates).min(query.deadline - link.duration);
        let safe = reserved.safe(link.to);
        let first = safe.partition_point(|safe| safe.until <= earliest + link.duration);
        for (interval, safe) in safe.iter().enumerate().skip(first) {
            let mut start = earliest.max(safe.from);
            if let Some(lane) = link.lane {
                start = reserved.first_gap(lane, start, link.duration);
            }
            if start > latest {
                break;
            }
            if start + link.duration < safe.until {
                self.offer(
                    reserved,
                    query,
                    state.after(&Action { link, start }),
                    interval,
                    Some((parent, link)),
                );
            }
        }
    }

    /// Opens a label, unless it is hopeless or dominated.
    fn offer(
        &mut self,
        reserved: &Reservations,
        query: &Query,
        state: State,
        interval: usize,
        parent: Option<(usize, &'m Link)>,
    ) {
        let leg = &self.model.legs[query.robot][state.leg];
        let window = self.windows[state.leg - query.from.leg];
        let stops_left = query.from.leg + query.windows.len() - state.leg;
        let parking = stops_left == 0 && matches!(query.goal, Goal::Park { .. });
        let cost = parent.map_or(0.0, |(parent, link)| self.labels[parent].cost + link.cost);
        let (distance, total_cost) = if parking {
            (0, cost)
        } else {
            (leg.least_time_from(state.place), cost + leg.cost.bound(state.place) + leg.later_cost)
        };
        let arrival = (state.time + distance).max(window.earliest);
        // A robot that is ready only after the deadline may still stay where it is.
        let is_late = arrival > window.latest && parent.is_some();
        if is_late || total_cost > query.cost_limit || !leg.is_feasible(&state) {
            return;
        }

        let safe = reserved.safe(state.place);
        let offset = *self.offsets[state.place].get_or_insert_with(|| {
            self.latest_labels.resize(self.latest_labels.len() + safe.len(), None);
            self.latest_labels.len() - safe.len()
        });
        let sibling = self.latest_labels[offset + interval];
        let cost_counts = query.criterion == Criterion::Cost || query.cost_limit.is_finite();
        // The earlier label can wait for the later one, since both are in the same safe interval.
        let dominates = |(one, one_cost): (&State, f64), (other, other_cost): (&State, f64)| {
            one.leg == other.leg
                && one.pose == other.pose
                && one.time <= other.time
                && one.charge >= other.charge
                && (one_cost <= other_cost || !cost_counts)
        };
        let mut next = sibling;
        let mut compared = 0;
        while let Some(other) = next.map(|index| &mut self.labels[index]) {
            if dominates((&other.state, other.cost), (&state, cost)) {
                return;
            }
            other.dominated |= dominates((&state, cost), (&other.state, other.cost));
            next = other.sibling;
            compared += 1;
        }
        self.work.spend(1 + compared / 8);

        // Single precision is enough for an order, and its bits sort as the numbers do.
        let bits = |value: f64| u128::from((value as f32).abs().to_bits());
        let (time, total) = (bits((arrival - query.from.time) as f64), bits(total_cost));
        let stops_left = stops_left.min(u16::MAX.into()) as u128;
        // By time, fewer stops left come first: the search goes on from the first arrival at a stop, and returns to
        // later ones only if that leads nowhere.
        let depth = parent.map_or(0, |(parent, _)| self.labels[parent].depth + 1);
        let rank = match query.criterion {
            // The estimate leads to quiet places and to late intervals, so the search grows with the route that it finds.
            Criterion::Time if parking && self.model.robots.len() > LARGE_TEAM => {
                let passers = safe.len() - interval - usize::from(safe[safe.len() - 1].until == FOREVER);
                bits(f64::from(depth) + (MOVES_PER_PASSER * passers) as f64) << 32 | time
            }
            Criterion::Time if parking => stops_left << 64 | total << 32 | time,
            Criterion::Time => stops_left << 64 | time << 32 | total,
            Criterion::Cost => total << 48 | stops_left << 32 | time,
        };
        // Of equal labels the one nearest to the target comes first. Chance decides the rest, so that another attempt
        // takes another of the equally good ways.
        let key = rank << 48 | bits(distance as f64) << 16 | u128::from(self.random.bits() >> 16);
        self.open.push(Reverse((key, self.labels.len())));
        self.latest_labels[offset + interval] = Some(self.labels.len());
        self.labels.push(Label {
            state,
            cost,
            depth,
            until: safe[interval].until,
            parent,
            sibling,
            dominated: false,
        });
    }

    /// The actions that lead to a label. Waits are moved back to places where the robot is in nobody's way.
    fn route_to(&self, reserved: &Reservations, last: usize) -> Route<'m> {
        let mut route = Vec::new();
        let mut origins_safe_until = Vec::new();
        let mut label = &self.labels[last];
        while let Some((parent, link)) = label.parent {
            route.push(Action { link, start: label.state.time - link.duration });
            label = &self.labels[parent];
            origins_safe_until.push(label.until);
        }
        route.reverse();
        origins_safe_until.reverse();

        let mut can_wait_aside = false;
        let mut delayable = Vec::new();
        for (index, action) in route.iter().enumerate().take(route.len().saturating_sub(1)) {
            can_wait_aside |= self.model.capacity[action.link.from] == UNLIMITED;
            can_wait_aside &= action.stop().is_none();
            if can_wait_aside && self.model.capacity[action.link.to] != UNLIMITED {
                delayable.push(index);
            }
        }
        for index in delayable.into_iter().rev() {
            let link = route[index].link;
            let next = route[index + 1];
            let start = (next.start - next.link.turning - link.duration)
                .min(origins_safe_until[index] - link.vacates);
            if link.lane.is_none_or(|lane| reserved.first_gap(lane, start, link.duration) == start) {
                route[index].start = start;
            }
        }
        route
    }
}

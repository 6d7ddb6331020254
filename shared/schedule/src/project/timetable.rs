//! A solution: the list of nodes, each agent's route, and the times that follow from them.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::ops::Range;
use std::rc::Rc;

use super::margins::{Limits, Margins, limits};
use super::model::{Fit, PRESENCE, Project};
use crate::ids::{ANYWHERE, JobId, Site};
use crate::model::Recharge;
use crate::problem::{Load, NEVER, Time};

/// A node's demands with its present agents, and its times.
#[derive(Clone, Copy, Default)]
pub(super) struct Slot {
    pub first_seat: usize,
    /// How many of its seats are filled. None are while it is removed.
    pub filled: usize,
    pub earliest: Time,
    pub duration: Time,
    pub due: Time,
    pub start: Time,
    pub end: Time,
    /// The longest path from its start to the end of the schedule.
    pub tail: Time,
    /// The latest start that makes no node later than it is.
    pub latest: Time,
    /// Its index in the list.
    pub position: usize,
}

impl Slot {
    #[inline]
    pub(crate) fn seats(&self) -> Range<usize> {
        self.first_seat..self.first_seat + self.filled
    }
}

/// An agent's visit to a node.
#[derive(Clone, Copy, Default)]
pub(super) struct Seat {
    pub node: usize,
    pub agent: usize,
    pub stage: usize,
    /// The seats before and after it in the agent's route, and their nodes.
    pub previous: usize,
    pub next: usize,
    pub previous_node: usize,
    /// Where it begins, and where the agent is afterwards.
    pub site: Site,
    pub at: Site,
    /// The way to it: straight, with its changeover and recharges, and the wait for chargers on top of that.
    pub direct: Time,
    pub leg: Time,
    pub wait: Time,
    /// The weight of its node and of all later ones in the route.
    pub later: f64,
    /// For how much longer the robot could drive on the way to it without a further recharge.
    pub range: Time,
    pub has_stays: bool,
    pub preference: Preference,
}

/// Whether a changeover for a later seat is made on the way to this one. The shortest detour is not always the best: the
/// robot may have time to spare on another leg.
#[derive(Clone, Copy, Default, PartialEq)]
pub(super) enum Preference {
    #[default]
    IfShortest,
    Always,
    Never,
}

/// A robot's load at a seat.
#[derive(Clone, Copy, Default)]
pub(super) struct Cargo {
    /// After the seat.
    pub load: Load,
    /// How much more this seat and all later ones allow.
    pub room: Load,
}

/// A robot's set-up at a seat.
#[derive(Clone, Copy, Default)]
pub(super) struct Tooling {
    /// During the seat.
    pub state: usize,
    /// The need of this seat, or else of the next one that has any.
    pub need: Option<usize>,
    /// The stage of the changeover on the way to this seat, or [`PRESENCE`].
    pub changeover: usize,
    /// The detour for `need`: on the way to this seat, and on a later leg.
    pub here: Time,
    pub later: Time,
}

/// A recharge on the way to a seat.
#[derive(Clone, Copy)]
pub(super) struct Stay {
    pub seat: usize,
    pub recharge: Recharge,
    /// From the robot's departure until its arrival at the charger, without waits.
    pub offset: Time,
    pub wait: Time,
}

/// What follows from one agent's route alone.
#[derive(Clone, Copy, Default)]
pub(super) struct RouteTotals {
    /// The sum of its legs, and of those without the time at racks and chargers.
    pub on_the_way: Time,
    pub driving: Time,
    /// How many overloads and missing set-ups it has, and whether its battery runs flat.
    pub faults: usize,
}

#[derive(Clone, Copy, Default)]
pub(super) struct Totals {
    pub makespan: Time,
    pub lateness: Time,
    /// How much the nodes lack of the margins that they should have, but need not.
    pub haste: Time,
    /// The weighted sum of the nodes' ends.
    pub completion: f64,
}

#[derive(Default)]
pub(super) struct Timetable {
    /// The nodes of the jobs, in a topological order of the precedences and the routes.
    pub order: Vec<usize>,
    /// By node.
    pub slots: Vec<Slot>,
    /// These three are by seat. The last two are empty in a project without loads or set-ups.
    pub seats: Vec<Seat>,
    pub cargo: Vec<Cargo>,
    pub tooling: Vec<Tooling>,
    /// By agent.
    pub stays: Vec<Vec<Stay>>,
    pub routes: Vec<RouteTotals>,
    pub totals: Totals,
    /// The slots' `due` has these taken off.
    margins: Option<Rc<Margins>>,
    /// By resource: when chargers hold it, in order. Only [`Timetable::find_starts`] uses it.
    bookings: Vec<Vec<(Time, Time)>>,
}

impl Timetable {
    /// All nodes are removed. As far as the precedences allow, they are listed by `rank`. Those on a cycle, and after
    /// one, are not listed.
    pub fn new(project: &Project<'_>, rank: &[usize]) -> Self {
        let mut timetable = Timetable::default();
        let mut waiting = Vec::from_iter(project.nodes.iter().map(|node| node.before.len()));
        let ready = (0..waiting.len()).filter(|&node| waiting[node] == 0);
        let mut ready = BinaryHeap::from_iter(ready.map(|node| Reverse((rank[node], node))));
        timetable.slots = vec![Slot::default(); project.nodes.len()];
        while let Some(Reverse((_, node))) = ready.pop() {
            timetable.slots[node].position = timetable.order.len();
            timetable.order.push(node);
            for &later in &project.nodes[node].after {
                waiting[later] -= 1;
                if waiting[later] == 0 {
                    ready.push(Reverse((rank[later], later)));
                }
            }
        }
        for node in 0..project.nodes.len() {
            timetable.clear(project, node);
        }
        timetable.seats = vec![Seat::default(); project.seats];
        for (agent, spec) in project.agents.iter().enumerate() {
            let (node, origin) = (project.origin_node(agent), project.origin(agent));
            let slot = Slot { filled: 1, due: spec.horizon, ..Slot::default() };
            timetable.slots.push(Slot { first_seat: origin, start: spec.ready, end: spec.ready, ..slot });
            timetable.slots.push(Slot { first_seat: origin + 1, position: usize::MAX, ..slot });
            let seat =
                Seat { agent, previous: origin, previous_node: node, next: origin + 1, ..Seat::default() };
            timetable.seats.push(Seat { node, stage: PRESENCE, at: spec.start, ..seat });
            let site = project.stages[spec.end].spec.site;
            timetable.seats.push(Seat { node: node + 1, stage: spec.end, site, ..seat });
        }
        let seats = timetable.seats.len();
        timetable.cargo = vec![Cargo::default(); if project.has_loads { seats } else { 0 }];
        timetable.tooling = vec![Tooling::default(); if project.has_setups { seats } else { 0 }];
        timetable.stays = vec![Vec::new(); project.agents.len()];
        timetable.routes = vec![RouteTotals::default(); project.agents.len()];
        timetable
    }

    /// Becomes a copy of another timetable, and reuses its own buffers for that.
    pub(crate) fn adopt(&mut self, other: &Timetable) {
        self.order.clone_from(&other.order);
        self.slots.clone_from(&other.slots);
        self.seats.clone_from(&other.seats);
        self.cargo.clone_from(&other.cargo);
        self.tooling.clone_from(&other.tooling);
        self.stays.clone_from(&other.stays);
        self.routes.clone_from(&other.routes);
        self.totals = other.totals;
        self.margins.clone_from(&other.margins);
    }

    /// The times are out of date afterwards.
    pub(crate) fn set_margins(&mut self, project: &Project<'_>, margins: Option<Margins>) {
        self.margins = margins.map(Rc::new);
        for node in 0..self.slots.len() {
            // A job that is given up has no deadline.
            if self.is_placed(node) || self.slots[node].due < NEVER {
                self.slots[node].due = self.limits(project, node).wanted;
            }
        }
    }

    /// The latest ends of a node with its present agents.
    fn limits(&self, project: &Project<'_>, node: usize) -> Limits {
        let seats = self.slots[node].seats().map(|seat| &self.seats[seat]);
        let seats = seats.map(|seat| (seat.agent, project.stages[seat.stage].due));
        limits(project, self.margins.as_deref(), node, seats)
    }

    /// Adds what a node ends after its slot's `due`.
    #[inline]
    fn count_lateness(&self, project: &Project<'_>, node: usize, totals: &mut Totals) {
        let Slot { end, due, .. } = self.slots[node];
        if end > due {
            let binding = if self.margins.is_some() { self.limits(project, node).binding } else { due };
            totals.lateness += (end - binding).max(0);
            totals.haste += end.min(binding) - due;
        }
    }

    /// Whether a placed node ends after its binding limit.
    pub(crate) fn is_late(&self, project: &Project<'_>, node: usize) -> bool {
        let slot = &self.slots[node];
        slot.filled > 0 && slot.end > slot.due && slot.end > self.limits(project, node).binding
    }

    #[inline]
    pub(crate) fn is_placed(&self, node: usize) -> bool {
        self.slots[node].filled > 0
    }

    #[inline]
    pub(crate) fn has(&self, project: &Project<'_>, job: JobId) -> bool {
        project.jobs[job].nodes.clone().next().is_some_and(|node| self.is_placed(node))
    }

    pub(crate) fn faults(&self) -> usize {
        self.routes.iter().map(|route| route.faults).sum()
    }

    /// Gives a node the demands of one that is removed, and is to be inserted.
    pub(crate) fn clear(&mut self, project: &Project<'_>, node: usize) {
        let (spec, slot) = (&project.nodes[node], &mut self.slots[node]);
        (slot.first_seat, slot.filled) = (spec.first_seat, 0);
        (slot.earliest, slot.duration, slot.due) = (spec.earliest, spec.duration, spec.due);
        if self.margins.is_some() {
            self.slots[node].due = self.limits(project, node).wanted;
        }
    }

    /// Takes a node out of its agents' routes. Their ways are then out of date.
    pub fn remove(&mut self, project: &Project<'_>, node: usize) {
        for seat in self.slots[node].seats() {
            let Seat { previous, previous_node, next, .. } = self.seats[seat];
            self.seats[previous].next = next;
            (self.seats[next].previous, self.seats[next].previous_node) = (previous, previous_node);
        }
        self.clear(project, node);
    }

    /// Frees the other nodes from the demands of a removed job that is left out.
    pub(crate) fn give_up(&mut self, project: &Project<'_>, job: JobId) {
        for slot in &mut self.slots[project.jobs[job].nodes.clone()] {
            (slot.earliest, slot.duration, slot.due) = (0, 1, NEVER);
            (slot.end, slot.tail, slot.latest) = (slot.start + 1, 1, NEVER - 1);
        }
    }

    /// Takes up a job that was given up, and gives it the times that a pass would.
    pub(crate) fn take_up(&mut self, project: &Project<'_>, job: JobId) {
        let nodes = project.jobs[job].nodes.clone();
        for node in nodes.clone() {
            self.clear(project, node);
            let ready = project.nodes[node].before.iter().map(|&before| self.slots[before].end).max();
            let slot = &mut self.slots[node];
            slot.start = slot.earliest.max(ready.map_or(0, |end| end + project.nodes[node].wait));
            slot.end = slot.start + slot.duration;
        }
        for node in nodes.rev() {
            self.find_tail(project, node);
        }
    }

    /// Adds an agent to a node. In the agent's route, the node comes where the list has it.
    pub(crate) fn seat(
        &mut self,
        project: &Project<'_>,
        node: usize,
        Fit { agent, stage }: Fit,
        preference: Preference,
    ) {
        let (spec, slot) = (&project.stages[stage], &mut self.slots[node]);
        let (seat, position) = (slot.first_seat + slot.filled, slot.position);
        slot.filled += 1;
        slot.earliest = slot.earliest.max(spec.spec.earliest);
        slot.duration = slot.duration.max(spec.spec.duration);
        slot.due = slot.due.min(spec.due);
        let mut next = self.seats[project.origin(agent)].next;
        while self.slots[self.seats[next].node].position < position {
            next = self.seats[next].next;
        }
        let Seat { previous, previous_node, .. } = self.seats[next];
        let site = spec.spec.site;
        self.seats[seat] = Seat {
            node,
            agent,
            stage,
            previous,
            previous_node,
            next,
            site,
            at: ANYWHERE,
            preference,
            ..Seat::default()
        };
        self.seats[previous].next = seat;
        (self.seats[next].previous, self.seats[next].previous_node) = (seat, node);
        if self.margins.is_some() {
            self.slots[node].due = self.limits(project, node).wanted;
        }
    }

    /// Starts every node as early as its window, its predecessors and its agents allow.
    pub(crate) fn find_starts(&mut self, project: &Project<'_>) {
        self.bookings.resize(project.problem.resources.len(), Vec::new());
        for (bookings, resource) in self.bookings.iter_mut().zip(&project.problem.resources) {
            bookings.clear();
            bookings.extend((resource.ready > 0).then_some((0, resource.ready)));
        }
        let mut totals = Totals::default();
        for index in 0..self.order.len() {
            let node = self.order[index];
            let (spec, slot) = (&project.nodes[node], &self.slots[node]);
            let (mut start, seats) = (slot.earliest, slot.seats());
            for &before in &spec.before {
                start = start.max(self.slots[before].end + spec.wait);
            }
            for seat in seats {
                start = start.max(self.arrival(project, seat));
            }
            let slot = &mut self.slots[node];
            (slot.start, slot.end) = (start, start + slot.duration);
            if slot.filled > 0 {
                totals.completion += spec.weight * slot.end as f64;
                self.count_lateness(project, node, &mut totals);
            }
        }
        for agent in 0..project.agents.len() {
            let (origin, finish) = (project.origin(agent), project.origin(agent) + 1);
            let is_idle = self.seats[finish].previous == origin && self.seats[finish].leg == 0;
            let end = if is_idle { 0 } else { self.arrival(project, finish) };
            let slot = &mut self.slots[project.origin_node(agent) + 1];
            (slot.start, slot.end, slot.latest) = (end, end, slot.due.max(end));
            totals.makespan = totals.makespan.max(end);
            self.count_lateness(project, project.origin_node(agent) + 1, &mut totals);
        }
        self.totals = totals;
    }

    #[inline]
    fn arrival(&mut self, project: &Project<'_>, seat: usize) -> Time {
        let own = &self.seats[seat];
        let (departure, leg) = (self.slots[own.previous_node].end, own.leg);
        if own.has_stays {
            departure + leg + self.book_chargers(project, seat, departure)
        } else {
            departure + leg
        }
    }

    /// Gives each recharge on the way to a seat the first time at which its charger is free. Returns the whole wait.
    fn book_chargers(&mut self, project: &Project<'_>, seat: usize, departure: Time) -> Time {
        let agent = self.seats[seat].agent;
        let chargers = &project.problem.networks[project.agents[agent].network].chargers;
        let mut waited = 0;
        for stay in self.stays[agent].iter_mut().filter(|stay| stay.seat == seat) {
            let (holds, duration) = (&chargers[stay.recharge.charger].holds, stay.recharge.duration);
            let arrival = departure + stay.offset + waited;
            let mut start = arrival;
            loop {
                let tried = start;
                for &(from, until) in holds.iter().flat_map(|&resource| &self.bookings[resource]) {
                    if from < start + duration && start < until {
                        start = until;
                    }
                }
                if start == tried || holds.len() == 1 {
                    break;
                }
            }
            for &resource in holds {
                let bookings = &mut self.bookings[resource];
                bookings
                    .insert(bookings.partition_point(|&(from, _)| from < start), (start, start + duration));
            }
            stay.wait = start - arrival;
            waited += stay.wait;
        }
        self.seats[seat].wait = waited;
        waited
    }

    /// Sorts the list by the starts, and finds the tails and the latest starts.
    pub(crate) fn find_tails(&mut self, project: &Project<'_>) {
        // The list is nearly sorted, so insertion sort takes about one pass.
        for index in 1..self.order.len() {
            let node = self.order[index];
            let (start, mut at) = (self.slots[node].start, index);
            while at > 0 && self.slots[self.order[at - 1]].start > start {
                self.order[at] = self.order[at - 1];
                at -= 1;
            }
            self.order[at] = node;
        }
        for position in (0..self.order.len()).rev() {
            let node = self.order[position];
            self.find_tail(project, node);
            self.slots[node].position = position;
        }
    }

    #[inline]
    fn find_tail(&mut self, project: &Project<'_>, node: usize) {
        let slot = &self.slots[node];
        let (mut tail, mut due) = (0, slot.due);
        for &later in &project.nodes[node].after {
            let (wait, later) = (project.nodes[later].wait, &self.slots[later]);
            (tail, due) = (tail.max(wait + later.tail), due.min(later.latest - wait));
        }
        for seat in slot.seats() {
            let next = &self.seats[self.seats[seat].next];
            let (way, later) = (next.leg + next.wait, &self.slots[next.node]);
            (tail, due) = (tail.max(way + later.tail), due.min(later.latest - way));
        }
        let slot = &mut self.slots[node];
        slot.tail = tail + slot.duration;
        slot.latest = (due - slot.duration).max(slot.start);
    }
}

//! The price of putting a node between two seats of a route. A *gap* is named by the seat before it.

use super::aim::Prices;
use super::model::{Fit, Project};
use super::timetable::Timetable;
use crate::ids::Site;
use crate::model::resolve;
use crate::problem::{Operation, Time};

/// One agent's part in an insertion.
#[derive(Clone, Copy, Default)]
pub(super) struct Gap {
    pub seat: usize,
    pub fit: Fit,
    /// From the node's end to the next seat.
    pub onward: Time,
    /// What it adds to the agent's time on the way.
    pub added: Time,
    pub span: Span,
}

/// What some agents, or its predecessors and successors, demand of a node.
#[derive(Clone, Copy, Default)]
pub(super) struct Span {
    pub start: Time,
    pub duration: Time,
    /// The longest path after its end.
    pub tail: Time,
    /// Its latest end.
    pub due: Time,
    /// The part of the price that does not depend on the other agents.
    pub price: f64,
}

impl Span {
    /// Of a removed node, by its place in the order alone.
    pub fn of(timetable: &Timetable, node: usize) -> Span {
        let slot = &timetable.slots[node];
        let (start, duration) = (slot.start, slot.duration);
        Span { start, duration, tail: slot.tail - duration, due: slot.latest + duration, price: 0.0 }
    }

    #[inline]
    pub fn with(&self, other: &Span) -> Span {
        Span {
            start: self.start.max(other.start),
            duration: self.duration.max(other.duration),
            tail: self.tail.max(other.tail),
            due: self.due.min(other.due),
            price: self.price + other.price,
        }
    }

    #[inline]
    pub(crate) fn end(&self) -> Time {
        self.start + self.duration
    }
}

/// Prices the gaps for one job. It needs the timetable's starts and tails.
pub(super) struct Pricer<'a> {
    pub project: &'a Project<'a>,
    pub timetable: &'a Timetable,
    pub prices: Prices,
    /// The longest path through the job while it is removed, and its price.
    own_path: Time,
    own_price: f64,
    weight: f64,
}

impl<'a> Pricer<'a> {
    pub fn new(
        project: &'a Project<'a>,
        timetable: &'a Timetable,
        prices: Prices,
        first: usize,
        last: usize,
    ) -> Self {
        let own_path = timetable.slots[first].start + timetable.slots[first].tail;
        Pricer {
            project,
            timetable,
            prices,
            own_path,
            own_price: prices.path(own_path),
            weight: project.nodes[last].weight,
        }
    }

    /// The whole price of a node with so many agents.
    #[inline]
    pub fn total(&self, span: &Span, agents: usize) -> f64 {
        let (end, length) = (span.end(), span.end() + span.tail);
        span.price
            + agents as f64 * self.prices.path(length)
            + self.prices.end(length, end, span.due, self.weight)
    }

    /// A lower bound of the price of a path of this length through the job.
    pub(crate) fn least_path(&self, length: Time) -> f64 {
        self.prices.path(length).max(self.own_price)
    }

    /// Whether the agent's load after a seat allows a stage.
    #[inline]
    pub fn has_room(&self, seat: usize, spec: &Operation) -> bool {
        self.timetable.cargo.get(seat).is_none_or(|cargo| cargo.load.fits(&spec.most_load))
    }

    #[inline]
    pub fn gap(&self, seat: usize, fit: Fit) -> Gap {
        let own = &self.timetable.seats[seat];
        self.gap_from(seat, own.at, self.timetable.slots[own.node].end, fit)
    }

    /// The gap for an agent that sets out from another site, or at another time, than it does now.
    #[inline]
    pub(crate) fn gap_from(&self, seat: usize, from: Site, departure: Time, fit: Fit) -> Gap {
        let Pricer { project, timetable, prices, .. } = self;
        let (stage, travel) = (&project.stages[fit.stage], project.travel_of(fit.agent));
        let (own, spec) = (&timetable.seats[seat], &stage.spec);
        let next = &timetable.seats[own.next];
        let (following, old) = (&timetable.slots[next.node], next.leg + next.wait);
        let exit = resolve(spec.exit, from);
        let mut approach = travel.to(from, spec.site);
        let mut onward = travel.from(exit, next.site) + old - next.direct;
        if project.has_setups && (spec.setup.is_some() || timetable.tooling[own.next].here > 0) {
            let (before, after) = self.changeovers(seat, spec, from, exit);
            (approach, onward) = (approach + before, onward + after);
        }
        if approach + onward - old > next.range {
            onward += travel.recharge;
        }
        let (start, added) = ((departure + approach).max(spec.earliest), approach + onward - old);
        let price = match prices.sum {
            Some((per_distance, per_end)) => {
                let push = (start + spec.duration + onward - following.start).max(0);
                per_distance * travel.distance_per_tick * added as f64 + per_end * next.later * push as f64
            }
            None => {
                // The agent's old path is replaced. Slack up to the job's own path costs less, since that path exists anyway.
                let path = timetable.slots[own.node].end + old + following.tail;
                let saved = prices.path(path);
                let slack = if self.own_path > path { self.own_price - saved } else { 0.0 };
                prices.detour * added as f64 - saved - (1.0 - prices.slack) * slack
            }
        };
        let (tail, due) = (onward + following.tail, stage.due.min(following.latest - onward));
        Gap { seat, fit, onward, added, span: Span { start, duration: spec.duration, tail, due, price } }
    }

    /// Under a sum: what a job's second node adds to the price of the first in the same gap. Both prices count the push
    /// of the later seats from the old times, and the first has `replaced` ticks of way that the second saves.
    pub(crate) fn sum_in_one_gap(&self, first: &Gap, second: &Gap, replaced: Time) -> f64 {
        let per_distance = self.prices.sum.map_or(0.0, |(per_distance, _)| per_distance);
        let per_tick = per_distance * self.project.travel_of(first.fit.agent).distance_per_tick;
        second.span.price - first.span.price + per_tick * (first.added - replaced) as f64
    }

    /// What changeovers add to the ways to a stage and from it.
    fn changeovers(&self, seat: usize, spec: &Operation, from: Site, exit: Site) -> (Time, Time) {
        let Pricer { project, timetable, .. } = self;
        let own = &timetable.seats[seat];
        let (robot, next, target) = (own.agent, timetable.tooling[own.next], timetable.seats[own.next].site);
        let (mut before, mut state) = (0, timetable.tooling[seat].state);
        if let Some(need) = spec.setup {
            let detour = project.detour(robot, state, need, from, spec.site);
            (before, state) = (detour.time, detour.state);
        }
        let Some(need) = next.need else { return (before, 0) };
        let mut after = project.detour(robot, state, need, exit, target).time;
        if next.later > 0 {
            after = after.min(next.later);
        }
        if spec.setup.is_none() {
            let early = project.detour(robot, state, need, from, spec.site).time;
            if early < after {
                (before, after) = (early, 0);
            }
        }
        (before, after - next.here - next.later)
    }
}

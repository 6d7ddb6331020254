//! Chooses the agents of a node that has several seats.
//!
//! A cut sweeps through the list, and each agent has one gap at the cut. A better crew must use a gap that the cut has
//! just opened, and its other seats are filled greedily.

use std::ops::Range;

use super::choice::{Barred, Choice, Side};
use super::gap::{Gap, Pricer, Span};
use super::model::{Fit, Variant};
use crate::Random;
use crate::matching::Matching;

/// The price of a gap in which the robot's load forbids the node.
const BARRED: f64 = 1e30;

/// The buffers of a sweep. A *candidate* is an agent for one seat and its twins.
#[derive(Default)]
pub(super) struct Sweep {
    /// By candidate: its gap at the cut, and its seat.
    gaps: Vec<Gap>,
    seat_of: Vec<usize>,
    /// By seat, the stations last.
    candidates: Vec<Range<usize>>,
    /// By agent.
    candidates_of: Vec<Vec<usize>>,
    matching: Matching,
    /// How many gaps and crews have been priced.
    pub work: u64,
}

impl Sweep {
    /// Replaces `best` by each better crew.
    pub fn choose(
        &mut self,
        pricer: &Pricer<'_>,
        (node, number, variant): (usize, usize, &Variant),
        (sides, barred): (&[Side], &Barred),
        best: &mut Choice,
        random: &mut Random,
    ) {
        let timetable = pricer.timetable;
        self.list_candidates(pricer, variant);
        for candidate in 0..self.gaps.len() {
            let mut seat = pricer.project.origin(self.gaps[candidate].fit.agent);
            while sides[timetable.seats[timetable.seats[seat].next].node] == Side::Ancestor {
                seat = timetable.seats[seat].next;
            }
            self.open(pricer, candidate, seat, barred);
        }
        let alone = Span::of(timetable, node);
        let mut try_candidate = |sweep: &mut Sweep, candidate: usize| {
            let Some((span, price)) = sweep.complete(pricer, &alone, candidate, best.price) else { return };
            if best.is_replaced(price, span.start, number, random) {
                sweep.list_crew(variant, &mut best.gaps);
            }
        };
        for candidate in 0..self.gaps.len() {
            try_candidate(self, candidate);
        }
        for &other in timetable.order.iter().filter(|&&other| sides[other] == Side::Free) {
            let seats = timetable.slots[other].seats();
            for seat in seats.clone() {
                let agent = timetable.seats[seat].agent;
                for index in 0..self.candidates_of[agent].len() {
                    self.open(pricer, self.candidates_of[agent][index], seat, barred);
                }
            }
            for seat in seats {
                let agent = timetable.seats[seat].agent;
                for index in 0..self.candidates_of[agent].len() {
                    let candidate = self.candidates_of[agent][index];
                    try_candidate(self, candidate);
                }
            }
        }
    }

    fn list_candidates(&mut self, pricer: &Pricer<'_>, variant: &Variant) {
        for gap in self.gaps.drain(..) {
            self.candidates_of[gap.fit.agent].clear();
        }
        self.candidates_of.resize(pricer.project.agents.len(), Vec::new());
        self.seat_of.clear();
        self.candidates.clear();
        let robots = variant.seats.iter().map(Vec::as_slice);
        for (seat, fits) in robots.chain(variant.stations[0].chunks(1)).enumerate() {
            if let Some(&twin) = variant.twins.get(seat).filter(|&&twin| twin != seat) {
                self.candidates.push(self.candidates[twin].clone());
                continue;
            }
            self.candidates.push(self.gaps.len()..self.gaps.len() + fits.len());
            for &fit in fits {
                self.candidates_of[fit.agent].push(self.gaps.len());
                self.gaps.push(Gap { fit, ..Gap::default() });
                self.seat_of.push(seat);
            }
        }
    }

    #[inline]
    fn open(&mut self, pricer: &Pricer<'_>, candidate: usize, seat: usize, barred: &Barred) {
        let fit = self.gaps[candidate].fit;
        let mut gap = pricer.gap(seat, fit);
        if !pricer.has_room(seat, &pricer.project.stages[fit.stage].spec)
            || barred.agents.contains(&fit.agent)
            || barred.gaps.contains(&seat)
        {
            gap.span.price = BARRED;
        }
        self.gaps[candidate] = gap;
        self.work += 2;
    }

    /// Fills the other seats around one candidate. `None` as soon as the price reaches `limit`.
    fn complete(
        &mut self,
        pricer: &Pricer<'_>,
        alone: &Span,
        anchor: usize,
        limit: f64,
    ) -> Option<(Span, f64)> {
        let limit = limit.min(BARRED / 2.0);
        let mut span = alone.with(&self.gaps[anchor].span);
        let mut price = pricer.total(&span, 1);
        if price >= limit {
            return None;
        }
        let (seats, own) = (self.candidates.len(), self.seat_of[anchor]);
        self.matching.reset(seats, pricer.project.agents.len());
        self.matching.pin(own, self.gaps[anchor].fit.agent, anchor - self.candidates[own].start);
        for (count, seat) in (2..).zip((0..seats).filter(|&seat| seat != own)) {
            let (gaps, mut cheapest) = (&self.gaps[self.candidates[seat].clone()], None);
            self.work += gaps.len() as u64 / 2 + 1;
            price = f64::INFINITY;
            for (option, gap) in
                gaps.iter().enumerate().filter(|(_, gap)| self.matching.is_free(gap.fit.agent))
            {
                let total = pricer.total(&span.with(&gap.span), count);
                if total < price {
                    (price, cheapest) = (total, Some(option));
                }
            }
            if let Some(option) = cheapest {
                self.matching.assign(seat, gaps[option].fit.agent, option);
                span = span.with(&gaps[option].span);
            } else {
                let options =
                    |seat: usize| self.gaps[self.candidates[seat].clone()].iter().map(|gap| gap.fit.agent);
                self.matching.fill(seat, &options).then_some(())?;
                span = (0..seats)
                    .filter_map(|seat| self.chosen(seat))
                    .fold(*alone, |span, gap| span.with(&gap.span));
                price = pricer.total(&span, count);
            }
            if price >= limit {
                return None;
            }
        }
        Some((span, price))
    }

    fn chosen(&self, seat: usize) -> Option<&Gap> {
        Some(&self.gaps[self.candidates[seat].start + self.matching.option(seat)?])
    }

    /// The gaps of the latest crew, each with the stage of its own seat.
    fn list_crew(&self, variant: &Variant, gaps: &mut Vec<Gap>) {
        gaps.clear();
        for seat in 0..self.candidates.len() {
            let Some((gap, option)) = self.chosen(seat).zip(self.matching.option(seat)) else { continue };
            let fit: Fit = variant.seats.get(seat).map_or(gap.fit, |fits| fits[option]);
            gaps.push(Gap { fit, ..*gap });
        }
    }
}

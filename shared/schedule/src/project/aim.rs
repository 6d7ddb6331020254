//! What solutions and insertions are compared by.

use super::model::Project;
use super::timetable::Timetable;
use crate::Random;
use crate::problem::{NEVER, Time};

/// No position is taken at this price or above.
pub(super) const REFUSED: f64 = 1e20;
/// The makespan alone has wide plateaus. The guide therefore mixes it with the 8-norm of all robots' ends, in this
/// share, and adds the mean time on the way with the second weight.
const PEAK: f64 = 0.15;
const ON_THE_WAY: f64 = 0.2;
/// What a tick of lateness counts for, in ticks of makespan. An insertion pays three times as much, since it sees only
/// the worst of the nodes that it makes late.
const LATENESS: f64 = 3.0;
/// So many ticks that a margin lacks count as one tick of lateness.
const HASTE: Time = 4;
/// An insertion pays so much on average for added time on the way, for passing the makespan, and for the slack of other
/// nodes that it uses up. Each round draws its own prices, up to twice these.
const DETOUR: f64 = 0.3;
const OVERRUN: f64 = 1.0;
const SLACK: f64 = 0.15;
/// The most squarings of a path's share of the makespan.
const MOST_SQUARINGS: usize = 4;
/// What a tick beyond the cap counts for.
const OVER_THE_CAP: f64 = 2.0;
/// The most that a tick of a job's end counts for in a selection, in ticks of travel.
const EARLY_END: f64 = 0.3;
/// Steps take longer than planned, so a job should end this share of the time before its deadline. If all jobs ended just in
/// time, polishing would count that as so many times the travel.
const CUSHION: f64 = 0.3;
const TIGHTNESS: f64 = 2.0;

#[derive(Clone, Copy)]
pub(super) enum Aim {
    Makespan,
    /// A sum of the distance, the weighted ends of the nodes and their lack of slack, within a cap on the makespan.
    Sum {
        per_distance: f64,
        per_end: f64,
        per_makespan: f64,
        per_lateness: f64,
        per_tightness: f64,
        cap: Time,
    },
}

/// A solution's rank. Less is better.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(super) struct Score {
    pub faults: usize,
    pub lateness: Time,
    pub haste: Time,
    makespan: Time,
    /// What annealing follows. It has all of the above as penalties.
    pub guide: f64,
}

impl Score {
    pub(crate) fn is_feasible(&self) -> bool {
        self.faults == 0 && self.lateness == 0
    }
}

fn distance(project: &Project<'_>, timetable: &Timetable) -> f64 {
    let mut sum = 0.0;
    for (robot, route) in timetable.routes[..project.robots()].iter().enumerate() {
        sum += route.driving as f64 * project.travel_of(robot).distance_per_tick;
    }
    sum
}

/// The sum over the nodes with deadlines: 1 for one that ends just in time, and 0 for one that has its cushion.
fn tightness(project: &Project<'_>, timetable: &Timetable) -> f64 {
    let mut sum = 0.0;
    for slot in timetable.slots[..project.nodes.len()].iter().filter(|slot| slot.due < NEVER) {
        let lack = 1.0 - (slot.due - slot.end).max(0) as f64 / (CUSHION * slot.due.max(1) as f64);
        sum += lack.max(0.0).powi(2);
    }
    sum
}

impl Aim {
    /// The aim of a project whose jobs are urgent.
    pub(crate) fn service(project: &Project<'_>) -> Aim {
        let urgency = project.stages.iter().map(|stage| stage.spec.urgency).fold(0.0, f64::max);
        let mean_leg = 1.0 / project.travel.iter().map(|it| it.distance_per_tick).fold(0.0, f64::max);
        Aim::Sum {
            per_distance: SLACK * mean_leg,
            per_end: 1.0,
            per_makespan: project.problem.makespan_weight / urgency,
            per_lateness: LATENESS * (1.0 + project.nodes.len() as f64 / project.robots() as f64),
            per_tightness: 0.0,
            cap: NEVER,
        }
    }

    /// Less travel and earlier ends, in equal shares of this solution's, and slack before deadlines, at its makespan.
    pub(crate) fn polish(project: &Project<'_>, timetable: &Timetable) -> Aim {
        let cap = timetable.totals.makespan;
        let deadlines = timetable.slots[..project.nodes.len()].iter().filter(|slot| slot.due < NEVER).count();
        Aim::Sum {
            per_distance: cap as f64 / distance(project, timetable).max(1.0),
            per_end: cap as f64 / timetable.totals.completion.max(1.0),
            per_makespan: 0.0,
            per_lateness: OVER_THE_CAP * LATENESS,
            per_tightness: if deadlines > 0 { TIGHTNESS * cap as f64 / deadlines as f64 } else { 0.0 },
            cap,
        }
    }

    /// Needs the starts.
    pub(crate) fn score(&self, project: &Project<'_>, timetable: &Timetable) -> Score {
        let (totals, faults) = (timetable.totals, timetable.faults());
        let (length, lateness) =
            (totals.makespan.max(1) as f64, (totals.lateness + totals.haste / HASTE) as f64);
        let (makespan, guide) = match *self {
            Aim::Makespan => {
                let (mut powers, mut on_the_way) = (0.0, 0);
                for robot in 0..project.robots() {
                    let share = timetable.slots[project.origin_node(robot) + 1].end as f64 / length;
                    let square = share * share;
                    powers += square * square * square * square;
                    on_the_way += timetable.routes[robot].on_the_way;
                }
                let robots = project.robots() as f64;
                let norm = (powers / robots).sqrt().sqrt().sqrt();
                let ends = length * (PEAK + (1.0 - PEAK) * norm);
                (totals.makespan, ends + ON_THE_WAY * on_the_way as f64 / robots + LATENESS * lateness)
            }
            Aim::Sum { per_distance, per_end, per_makespan, per_lateness, per_tightness, cap } => {
                let excess = (totals.makespan - cap).max(0);
                let mut sum = per_distance * distance(project, timetable) + per_end * totals.completion;
                if per_tightness > 0.0 {
                    sum += per_tightness * tightness(project, timetable);
                }
                (excess, sum + per_makespan * length + per_lateness * lateness + OVER_THE_CAP * excess as f64)
            }
        };
        Score {
            faults,
            lateness: totals.lateness,
            haste: totals.haste,
            makespan,
            guide: guide * (1.0 + faults as f64),
        }
    }

    /// The usual prices, for a makespan of about `scale`.
    pub(crate) fn prices(&self, scale: Time) -> Prices {
        let mut prices = Prices {
            scale: scale.max(1),
            per_scale: 1.0 / scale.max(1) as f64,
            weight: scale.max(1) as f64 / 4.0,
            squarings: 2,
            detour: DETOUR,
            overrun: 0.0,
            slack: SLACK,
            lateness: 3.0 * LATENESS,
            sum: None,
        };
        if let Aim::Sum { per_distance, per_end, per_lateness, cap, .. } = *self {
            prices.sum = Some((per_distance, per_end));
            (prices.scale, prices.overrun) = (cap, 3.0 * OVER_THE_CAP);
            prices.lateness = prices.lateness.max(per_lateness);
        }
        prices
    }

    /// The prices of one round.
    pub(crate) fn drawn_prices(&self, scale: Time, random: &mut Random) -> Prices {
        let mut prices = self.prices(scale);
        if prices.sum.is_none() {
            prices.squarings = 1 + random.below(MOST_SQUARINGS) as u32;
            prices.weight = prices.scale as f64 / f64::from(1 << prices.squarings);
            prices.detour *= 2.0 * random.unit();
            prices.slack *= 2.0 * random.unit();
            prices.overrun = if random.one_in(2) { 2.0 * OVERRUN * random.unit() } else { 0.0 };
        }
        prices
    }
}

/// What an insertion pays.
#[derive(Clone, Copy)]
pub(super) struct Prices {
    scale: Time,
    per_scale: f64,
    weight: f64,
    squarings: u32,
    pub detour: f64,
    overrun: f64,
    pub slack: f64,
    pub lateness: f64,
    /// Under [`Aim::Sum`]: the prices of distance and of a node's end, which replace those of the paths.
    pub sum: Option<(f64, f64)>,
}

impl Prices {
    /// The prices of one round of a selection. Nothing may be late, and a job should leave room for as many others as it can.
    pub(crate) fn on_time(project: &Project<'_>, random: &mut Random) -> Prices {
        let per_tick = project.travel.iter().map(|it| it.distance_per_tick).fold(0.0, f64::max);
        let per_end = if random.one_in(2) { EARLY_END * random.unit() } else { 0.0 };
        let sum = Some((1.0 / per_tick.max(f64::MIN_POSITIVE), per_end));
        Prices { sum, lateness: 10.0 * REFUSED, ..Aim::Makespan.prices(NEVER) }
    }

    pub(crate) fn refuses_lateness(&self) -> bool {
        self.lateness >= REFUSED
    }

    /// A convex price of a path's length, with the slope 1 at the makespan.
    #[inline]
    pub fn path(&self, length: Time) -> f64 {
        if self.sum.is_some() {
            return 0.0;
        }
        let mut share = length as f64 * self.per_scale;
        for _ in 0..self.squarings {
            share *= share;
        }
        share * self.weight
    }

    /// The price of a node of this weight that ends at `end`, on a path of this length.
    #[inline]
    pub(crate) fn end(&self, length: Time, end: Time, due: Time, weight: f64) -> f64 {
        let late =
            self.overrun * (length - self.scale).max(0) as f64 + self.lateness * (end - due).max(0) as f64;
        late + self.sum.map_or(0.0, |(_, per_end)| per_end * weight * end as f64)
    }
}

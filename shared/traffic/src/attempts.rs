//! Repeats the planners with other priorities, until there are routes and then for shorter ones.

use lamma_roadmap::Random;

use crate::action::{self, Route};
use crate::kept::Kept;
use crate::model::Model;
use crate::problem::{Objective, StopId, Time};
use crate::work::Work;
use crate::{lacam, prioritised, retime, service};

/// The effort allowed for the first routes is this, and for each leg that of a few searches of the whole map.
const BASE_EFFORT: u64 = 10_000_000;
const EFFORT_PER_LEG_AND_PLACE: u64 = 40;
/// A smaller map counts as having this many places.
const SMALL_MAP: u64 = 250;
/// LaCAM's routes are much longer, so it runs only after so many attempts.
const ATTEMPTS_BEFORE_LACAM: usize = 2;
/// The search ends after so many attempts without a gain.
const PATIENCE: usize = 200;

fn effort_for_first(model: &Model) -> u64 {
    let places = (model.capacity.len() as u64).max(SMALL_MAP);
    BASE_EFFORT + EFFORT_PER_LEG_AND_PLACE * model.leg_count() as u64 * places
}

/// The kept routes, with the legs that they lack.
pub(crate) fn repaired<'m>(
    model: &'m Model,
    kept: &Kept<'m>,
    work: &Work,
    random: &mut Random,
) -> Option<Vec<Route<'m>>> {
    work.allow(effort_for_first(model) / 4);
    retime::compact(model, &prioritised::repair(model, kept, work, random)?)
}

pub(crate) fn first<'m>(model: &'m Model, work: &Work, random: &mut Random) -> Option<Vec<Route<'m>>> {
    let effort = effort_for_first(model);
    let limit = work.spent() + effort;
    let mut head_starts: Vec<Vec<Time>> = model.legs.iter().map(|legs| vec![0; legs.len()]).collect();
    let mut lacam_effort = effort / 100;
    for attempt in 1..=PATIENCE {
        // No single order of priorities may use up the effort.
        work.allow(effort / 4);
        match prioritised::plan(model, &head_starts, work, random) {
            Ok(routes) => return retime::compact(model, &routes),
            Err(stuck) => {
                // Old head starts fade, or else all legs would end up with one and the order would stop changing.
                head_starts.iter_mut().flatten().for_each(|head_start| *head_start -= *head_start / 16);
                for StopId { robot, stop } in stuck {
                    // The cause may be the leg itself, or a delay on one before it.
                    let first = if random.one_in(2) { stop } else { random.below(stop + 1) };
                    let gain = noise(model, random);
                    head_starts[robot][first..=stop].iter_mut().for_each(|head_start| *head_start += gain);
                }
            }
        }
        // Each run starts afresh with twice the effort, since a bad start can hold it up for long.
        if attempt >= ATTEMPTS_BEFORE_LACAM && attempt.is_power_of_two() {
            work.allow(lacam_effort);
            lacam_effort *= 2;
            if let Some(routes) = lacam::plan(model, work, random) {
                return Some(routes);
            }
        }
        if work.was_cancelled() || work.spent() >= limit {
            break;
        }
    }
    None
}

/// The shortest of `routes` and of those planned with random priorities.
pub(crate) fn best<'m>(
    model: &'m Model,
    mut routes: Vec<Route<'m>>,
    effort: u64,
    work: &Work,
    random: &mut Random,
) -> Vec<Route<'m>> {
    // These restarts are judged by times alone.
    if model.objective == Objective::Cost {
        return routes;
    }
    let is_service = model.objective == Objective::Service;
    let value =
        |routes: &[Route]| if is_service { service::of_all(routes) } else { action::makespan(routes) as f64 };
    let bound = if is_service { service::bound(model) } else { model.timing.lower_bound as f64 };
    work.allow(effort);
    let mut stalled = 0;
    while stalled < PATIENCE && !work.is_over() && value(&routes) > bound {
        let scale = 1 + random.below(4) as Time;
        let head_starts: Vec<_> =
            model.legs.iter().map(|legs| vec![noise(model, random) / scale; legs.len()]).collect();
        let planned = prioritised::plan(model, &head_starts, work, random).ok();
        match planned.and_then(|planned| retime::compact(model, &planned)) {
            Some(shorter) if value(&shorter) < value(&routes) => (routes, stalled) = (shorter, 0),
            _ => stalled += 1,
        }
    }
    routes
}

/// Up to a quarter of the least makespan, or a few ticks.
fn noise(model: &Model, random: &mut Random) -> Time {
    ((model.timing.lower_bound / 4 + 4) as f64 * random.unit()) as Time
}

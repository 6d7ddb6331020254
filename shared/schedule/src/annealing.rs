//! Simulated annealing on the timeline, with changes along the critical path (van Laarhoven, Aarts & Lenstra, "Job shop
//! scheduling by simulated annealing", Oper. Res. 40, 1992).

use crate::edit::Edit;
use crate::effort::Effort;
use crate::model::Model;
use crate::neighbourhood::Neighbourhood;
use crate::random::Random;
use crate::timeline::{Clock, Timeline, Times};

/// The default effort: changes for each pair of operations, and events passed in all.
const CHANGES_PER_PAIR: f64 = 150.0;
const WORK: f64 = 1.3e8;
/// The first and last temperature, as shares of the time that a robot spends on an operation.
/// Where only orders can change, every change is to the critical path, and most cost much.
const ROUTES: (f64, f64) = (0.3, 0.03);
const ORDERS: (f64, f64) = (0.7, 0.12);
/// What a tick of lateness costs, in ticks of makespan.
const LATENESS: f64 = 10.0;

/// The best timeline found.
pub(crate) fn search(
    model: &Model<'_>,
    mut timeline: Timeline,
    effort: Effort<'_>,
    random: &mut Random,
) -> Timeline {
    let count = timeline.itineraries.iter().map(|itinerary| itinerary.operations.len()).sum::<usize>() as f64;
    let changes = effort.factor * CHANGES_PER_PAIR * count * (count - 1.0);
    let busy: f64 = timeline.itineraries.iter().map(|itinerary| itinerary.busy as f64).sum();
    let per_tick = model.problem.makespan_weight + cost(&timeline) / busy.max(1.0);
    let scale = per_tick * (busy / count).max(model.mean_duration());
    let rank = |timeline: &Timeline| {
        let makespan = model.problem.makespan_weight * timeline.times.makespan() as f64;
        (
            timeline.times.lateness,
            cost(timeline) + makespan,
            smoothed(model, timeline, &timeline.times, per_tick),
        )
    };
    let (mut best, mut least) = (timeline.clone(), rank(&timeline));
    let mut value = least.2;
    let (mut clock, mut times, mut edit) = (Clock::default(), Times::default(), Edit::default());
    let mut neighbourhood = Neighbourhood::new(model, &timeline);
    let events: usize = timeline.itineraries.iter().map(|itinerary| itinerary.events.len() + 2).sum();
    let mut work = 0.0;
    let (hot, cold) = if neighbourhood.changes_routes() { ROUTES } else { ORDERS };
    for change in 0_u64.. {
        let progress = (change as f64 / changes).max(work / (effort.factor * WORK));
        if changes <= 0.0 || progress >= 1.0 || change % 256 == 0 && (effort.stop)() {
            break;
        }
        let proposed = neighbourhood.propose(&mut timeline, &mut edit, random);
        work += 10.0 + edit.work(&timeline) as f64 + if proposed { events as f64 } else { 0.0 };
        if !proposed || !clock.run(model, &timeline.itineraries, Some(&timeline.orders), &mut times) {
            edit.undo(&mut timeline);
            continue;
        }
        let changed = smoothed(model, &timeline, &times, per_tick);
        if changed > value + random.tolerance(scale * hot * (cold / hot).powf(progress)) {
            edit.undo(&mut timeline);
            continue;
        }
        edit.keep();
        std::mem::swap(&mut timeline.times, &mut times);
        neighbourhood.follow(&timeline);
        value = changed;
        let ranked = rank(&timeline);
        if ranked < least {
            (best, least) = (timeline.clone(), ranked);
            work += 4.0 * events as f64;
        }
    }
    best
}

fn cost(timeline: &Timeline) -> f64 {
    timeline.itineraries.iter().map(|itinerary| itinerary.cost).sum()
}

/// The objective, with terms that reward progress off the critical path too: other robots' ends, and less work.
fn smoothed(model: &Model<'_>, timeline: &Timeline, times: &Times, per_tick: f64) -> f64 {
    let (makespan, robots) = (times.makespan().max(1) as f64, times.ends.len().max(1) as f64);
    let powers: f64 = times.ends.iter().map(|&end| (end as f64 / makespan).powi(4)).sum();
    let norm = makespan * (powers / robots).sqrt().sqrt();
    let busy: f64 = timeline.itineraries.iter().map(|itinerary| itinerary.busy as f64).sum();
    let time = 0.6 * makespan + 0.4 * norm + 0.4 * busy / robots;
    cost(timeline) + model.problem.makespan_weight * time + per_tick * LATENESS * times.lateness as f64
}

//! Simulated annealing on the sequencing, with changes along the critical path (van Laarhoven, Aarts & Lenstra, "Job shop
//! scheduling by simulated annealing", Oper. Res. 40, 1992).

use crate::Random;
use crate::edit::Edit;
use crate::effort::Effort;
use crate::ids::RobotId;
use crate::model::Model;
use crate::neighbourhood::Neighbourhood;
use crate::sequencing::{Clock, Sequencing, Times};

/// The first and last temperature, as shares of the time that a robot spends on an operation.
struct Cooling {
    hot: f64,
    cold: f64,
}

/// The weights and limits of the search.
struct Parameters {
    /// The default effort: changes for each pair of operations, and events passed in all.
    changes_per_pair: f64,
    work: f64,
    routes: Cooling,
    /// Where only orders can change, every change is to the critical path, and most cost much.
    orders: Cooling,
    /// What a tick of lateness costs, in ticks of makespan.
    lateness: f64,
    /// The weights of the makespan, of the 4-norm of all ends, and of a robot's mean busy time.
    makespan: f64,
    ends: f64,
    busy: f64,
}

const PARAMETERS: Parameters = Parameters {
    changes_per_pair: 150.0,
    work: 9e7,
    routes: Cooling { hot: 0.3, cold: 0.03 },
    orders: Cooling { hot: 0.7, cold: 0.12 },
    lateness: 10.0,
    makespan: 0.6,
    ends: 0.4,
    busy: 0.4,
};

/// The work of a proposal, and of keeping a best sequencing for each of its events, in events passed.
const PROPOSAL_WORK: f64 = 10.0;
const COPY_WORK: f64 = 4.0;
/// The work of timing a robot's start and end, in events passed.
const ROBOT_WORK: usize = 2;
/// Changes between two looks at whether to stop.
const STOP_INTERVAL: u64 = 256;

/// The best sequencing found.
pub(crate) fn search(
    model: &Model<'_>,
    mut sequencing: Sequencing,
    effort: Effort<'_>,
    random: &mut Random,
) -> Sequencing {
    let count =
        sequencing.itineraries.iter().map(|itinerary| itinerary.operations.len()).sum::<usize>() as f64;
    let changes = effort.factor * PARAMETERS.changes_per_pair * count * (count - 1.0);
    let busy: f64 = sequencing.itineraries.iter().map(|itinerary| itinerary.busy as f64).sum();
    let per_tick = model.problem.makespan_weight + cost(&sequencing) / busy.max(1.0);
    let scale = per_tick * (busy / count).max(model.mean_duration());
    let rank = |sequencing: &Sequencing| {
        let makespan = model.problem.makespan_weight * sequencing.times.makespan() as f64;
        (
            sequencing.times.lateness,
            cost(sequencing) + cost_of_waits(model, sequencing, &sequencing.times) + makespan,
            smoothed(model, sequencing, &sequencing.times, per_tick),
        )
    };
    let mut best = sequencing.clone();
    let mut least = rank(&sequencing);
    let mut value = least.2;
    let mut clock = Clock::default();
    let mut times = Times::default();
    let mut edit = Edit::default();
    let mut neighbourhood = Neighbourhood::new(model, &sequencing);
    let events: usize =
        sequencing.itineraries.iter().map(|itinerary| itinerary.events.len() + ROBOT_WORK).sum();
    let mut work = 0.0;
    let Cooling { hot, cold } =
        if neighbourhood.changes_routes() { PARAMETERS.routes } else { PARAMETERS.orders };
    for change in 0_u64.. {
        let progress = (change as f64 / changes).max(work / (effort.factor * PARAMETERS.work));
        if changes <= 0.0 || progress >= 1.0 || change % STOP_INTERVAL == 0 && (effort.stop)() {
            break;
        }
        let proposed = neighbourhood.propose(&mut sequencing, &mut edit, random);
        work += PROPOSAL_WORK + edit.work(&sequencing) as f64 + if proposed { events as f64 } else { 0.0 };
        if !proposed || !clock.run(model, &sequencing.itineraries, Some(&sequencing.orders), &mut times) {
            edit.undo(&mut sequencing);
            continue;
        }
        let changed = smoothed(model, &sequencing, &times, per_tick);
        if changed > value + random.tolerance(scale * hot * (cold / hot).powf(progress)) {
            edit.undo(&mut sequencing);
            continue;
        }
        edit.keep();
        std::mem::swap(&mut sequencing.times, &mut times);
        neighbourhood.follow(&sequencing);
        value = changed;
        let ranked = rank(&sequencing);
        if ranked < least {
            best = sequencing.clone();
            least = ranked;
            work += COPY_WORK * events as f64;
        }
    }
    best
}

fn cost(sequencing: &Sequencing) -> f64 {
    sequencing.itineraries.iter().map(|itinerary| itinerary.cost).sum()
}

/// What urgent operations cost beyond that, since their robots wait for others.
fn cost_of_waits(model: &Model<'_>, sequencing: &Sequencing, times: &Times) -> f64 {
    let mut cost = 0.0;
    for (robot, itinerary) in RobotId::each(&sequencing.itineraries) {
        for urgent in &itinerary.urgent {
            let start = times.start(model, robot, &itinerary.activities[urgent.activity]);
            cost += urgent.urgency * (start - urgent.start) as f64;
        }
    }
    cost
}

/// The objective, with terms that reward progress off the critical path too: other robots' ends, and less work.
fn smoothed(model: &Model<'_>, sequencing: &Sequencing, times: &Times, per_tick: f64) -> f64 {
    let makespan = times.makespan().max(1) as f64;
    let robots = times.ends.len().max(1) as f64;
    let powers: f64 = times.ends.iter().map(|&end| (end as f64 / makespan).powi(4)).sum();
    let norm = makespan * (powers / robots).sqrt().sqrt();
    let busy: f64 = sequencing.itineraries.iter().map(|itinerary| itinerary.busy as f64).sum();
    let time = PARAMETERS.makespan * makespan + PARAMETERS.ends * norm + PARAMETERS.busy * busy / robots;
    cost(sequencing)
        + cost_of_waits(model, sequencing, times)
        + model.problem.makespan_weight * time
        + per_tick * PARAMETERS.lateness * times.lateness as f64
}

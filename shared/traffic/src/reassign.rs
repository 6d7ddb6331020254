//! Gives trips to other robots where traffic has made the schedule's choice a bad one.
//!
//! On a crowded map, getting one robot past the others takes longer than the work, and the robot in the way could have done
//! the trip itself, or the rest of it. So trips are routed one after the other, each by the robots that are near when its
//! turn comes. Retiming lets them overlap. The search then routes the end of the order again, with other random choices.

use lamma_roadmap::Random;

use crate::action;
use crate::model::Model;
use crate::problem::{Problem, Step, StopId, Time};
use crate::trips::{CanHandOver, Reassigned, Trip, Visit};
use crate::turns::{Router, Situation, Turn};
use crate::work::Work;
use crate::{improve, retime};

/// How wide the search is.
struct Parameters {
    /// The turns that are routed for each choice.
    tried: usize,
    /// Those are picked by the arrival of the nearest robot, give or take up to this multiple of the trip's length.
    noise: f64,
    /// The most robots that one pushes aside before it hands its load over.
    most_pushes: usize,
    /// What driving beyond the trip itself counts for, relative to a later end of the trip.
    detour_weight: f64,
    /// The search ends after so many orders for each trip without a gain.
    patience: usize,
    /// It also ends if, after this share of its effort, its best order takes so many times as long as the known routes.
    trial: f64,
    hopeless: f64,
    /// The share of the effort that is left for improving the routes.
    polishing: f64,
}

const PARAMETERS: Parameters = Parameters {
    tried: 4,
    noise: 1.0,
    most_pushes: 1,
    detour_weight: 0.4,
    patience: 10,
    trial: 0.2,
    hopeless: 1.15,
    polishing: 0.2,
};

/// Routes with a makespan below `known`; `None` if none were found within `effort`. The trips must cover all stops.
pub fn reassign(
    problem: &Problem,
    trips: &[Trip],
    can_hand_over: CanHandOver<'_>,
    known: Time,
    effort: u64,
    cancelled: &(dyn Fn() -> bool + Sync),
) -> Option<Reassigned> {
    let work = Work::new(cancelled);
    let mut random = Random::new(0);
    let polishing = (effort as f64 * PARAMETERS.polishing) as u64;
    let model = Model::new(problem, &work).ok()?;
    let router = Router::new(problem, &model, can_hand_over, &work);
    let mut reassigner = Reassigner { model: &model, trips, router, work: &work, limit: effort - polishing };
    let turns =
        Vec::from_iter(reassigner.best_order(known, &mut random)?.into_iter().map(|choice| choice.turn));

    let (reassigned, visits) = with_new_stops(problem, &turns);
    let model = Model::new(&reassigned, &work).ok()?;
    let mut done = vec![0; visits.len()];
    let links = turns.iter().flat_map(|turn| &turn.steps).map(|&(robot, step)| match step {
        Step::Move { from, edge, .. } => Some((robot, model.edge(robot, from, edge)?)),
        Step::Stop { .. } => {
            done[robot] += 1;
            Some((robot, model.legs[robot][done[robot] - 1].stop.as_ref()?))
        }
    });
    // The turns' own times are estimates. Only their order is kept, and each step starts as early as that allows.
    let routes = retime::schedule(&model, links.collect::<Option<Vec<_>>>()?.into_iter())?;
    let routes = improve::improve(&model, routes, polishing, &work, &mut random);
    (!work.was_cancelled() && action::makespan(&routes) < known)
        .then(|| Reassigned { visits, routes: action::to_routes(&routes) })
}

/// The problem in which each robot has the stops that the turns give it, and what those stand for.
fn with_new_stops(problem: &Problem, turns: &[Turn]) -> (Problem, Vec<Vec<Visit>>) {
    let mut reassigned = problem.clone();
    reassigned.robots.iter_mut().for_each(|robot| robot.stops.clear());
    let mut visits = vec![Vec::new(); problem.robots.len()];
    for turn in turns {
        let robots = turn.steps.iter().filter(|(_, step)| matches!(step, Step::Stop { .. }));
        let mut previous: Option<StopId> = None;
        for (&(robot, _), &visit) in robots.zip(&turn.visits) {
            let mut stop = visit.as_stop(problem);
            // After a hand-over, the next robot has to wait until the load is there.
            stop.after.extend(previous.filter(|previous| previous.robot != robot));
            previous = Some(StopId { robot, stop: visits[robot].len() });
            reassigned.robots[robot].stops.push(stop);
            visits[robot].push(visit);
        }
    }
    (reassigned, visits)
}

/// A trip with its turn, or at last the ways to the robots' ends.
#[derive(Clone)]
struct Choice {
    trip: Option<usize>,
    turn: Turn,
}

fn makespan(order: &[Choice]) -> Time {
    order.last().map_or(0, |last| last.turn.after.makespan())
}

struct Reassigner<'a> {
    model: &'a Model<'a>,
    trips: &'a [Trip],
    router: Router<'a>,
    work: &'a Work<'a>,
    /// The work after which the search ends.
    limit: u64,
}

impl Reassigner<'_> {
    fn best_order(&mut self, known: Time, random: &mut Random) -> Option<Vec<Choice>> {
        let mut best: Option<Vec<Choice>> = None;
        let mut stalled = 0;
        while !self.is_over() && stalled < PARAMETERS.patience * self.trips.len() {
            let bound = best.as_deref().map_or(Time::MAX, makespan);
            let is_tried = self.work.spent() as f64 > PARAMETERS.trial * self.limit as f64;
            if is_tried && bound as f64 > PARAMETERS.hopeless * known as f64 {
                return None;
            }
            let choices = best.as_deref().unwrap_or_default();
            // A turn starts from where the turns before it have left the robots, so only a prefix can be kept.
            let kept = choices[..random.below(choices.len())].to_vec();
            stalled += 1;
            if let Some(order) = self.complete(kept, bound, random) {
                stalled = if makespan(&order) < bound { 0 } else { stalled };
                best = Some(order);
            }
        }
        best
    }

    fn is_over(&self) -> bool {
        self.work.was_cancelled() || self.work.spent() >= self.limit
    }

    /// Adds the remaining trips and the ways to the ends; `None` if that fails or takes longer than `bound`.
    fn complete(&mut self, mut order: Vec<Choice>, bound: Time, random: &mut Random) -> Option<Vec<Choice>> {
        let start = Situation::at_start(self.model);
        let mut open = Vec::from_iter(0..self.trips.len());
        open.retain(|&trip| order.iter().all(|choice| choice.trip != Some(trip)));
        while makespan(&order) <= bound {
            let now = order.last().map_or(&start, |last| &last.turn.after);
            if open.is_empty() {
                let turn = self.router.homeward(now, random)?;
                order.push(Choice { trip: None, turn });
                return (makespan(&order) <= bound).then_some(order);
            }
            let choice = self.choose(now, &open, random)?;
            open.retain(|&trip| choice.trip != Some(trip));
            order.push(choice);
        }
        None
    }

    /// The best of a few turns for trips that begin near a robot.
    fn choose(&mut self, now: &Situation, open: &[usize], random: &mut Random) -> Option<Choice> {
        let mut own_trips = vec![None; now.places.len()];
        for &trip in open.iter().rev().filter(|&&trip| self.trips[trip].candidates.len() == 1) {
            own_trips[self.trips[trip].robot] = Some(trip);
        }
        let mut near = Vec::new();
        for &index in open {
            let trip = &self.trips[index];
            let mut robots = trip.candidates.clone();
            self.work.spend(robots.len());
            robots.retain(|&robot| own_trips[robot].is_none_or(|own| own == index));
            let leg = &self.model.legs[trip.robot][trip.stops.start];
            let arrival = |&robot: &usize| now.ready[robot] + leg.time_from(now.places[robot]);
            let Some(arrival) = robots.iter().map(arrival).min() else { continue };
            let noise = PARAMETERS.noise * (2.0 * random.unit() - 1.0) * self.length(trip) as f64;
            near.push((arrival + noise as Time, index, robots));
        }
        near.sort_by_key(|(arrival, ..)| *arrival);
        let mut choices = Vec::new();
        // With few trips left, the same trip is tried again with other random choices.
        for (_, index, robots) in near.iter().cycle().take(near.len().max(PARAMETERS.tried)) {
            if choices.len() == PARAMETERS.tried || self.is_over() {
                break;
            }
            let trip = &self.trips[*index];
            let pushes = random.below(PARAMETERS.most_pushes + 1);
            let Some(turn) = self.router.trip(now, trip, robots, pushes, random) else { continue };
            let length = self.length(trip);
            let detours = turn.after.driving - now.driving - length;
            // Without the trip's own length, or else short trips would always win.
            let delay = (turn.end - length) as f64 + PARAMETERS.detour_weight * detours as f64;
            choices.push((delay, Choice { trip: Some(*index), turn }));
        }
        choices.into_iter().min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, choice)| choice)
    }

    /// The time from a trip's first stop to the end of its last, without traffic.
    fn length(&self, trip: &Trip) -> Time {
        let stops = &self.model.robots[trip.robot].stops[trip.stops.clone()];
        let legs = &self.model.legs[trip.robot][trip.stops.start + 1..trip.stops.end];
        stops.iter().map(|stop| stop.duration).chain(legs.iter().map(|leg| leg.travel())).sum()
    }
}

//! Jobs to robots and into an order, for the smallest makespan, where a job's time depends on the job before it.
//!
//! Longest job first into the cheapest position, then local search by ruin and recreate (Schrimpf et al., "Record
//! breaking optimization results using the ruin and recreate principle", J. Comput. Phys. 159, 2000). The effort is a
//! count and the random numbers have a fixed seed.

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{RngCore, SeedableRng};

/// Rounds of local search for each job, and positions tried in all of them together.
const ROUNDS_PER_JOB: usize = 60;
const POSITIONS: usize = 16_000_000;
/// Jobs taken out in one round, at most.
const RUIN: usize = 6;

/// One way of doing a job.
pub(super) struct Way {
    /// Its time from each situation that a robot can be in; infinite where it is impossible.
    pub times: Vec<f32>,
    /// The situation after it.
    pub exit: usize,
}

pub(super) struct Problem {
    /// For each robot: when it is free, and its situation then.
    pub robots: Vec<(f64, usize)>,
    /// For each job and robot: which of `ways` it would take.
    pub jobs: Vec<Vec<Option<u32>>>,
    pub ways: Vec<Way>,
}

/// A job's place in the result.
#[derive(Clone, Copy, Debug)]
pub(super) struct Slot {
    pub job: usize,
    pub robot: usize,
    pub start: f64,
    pub time: f64,
}

#[derive(Clone, Default)]
struct Route {
    /// Jobs with their ways.
    jobs: Vec<(usize, usize)>,
    end: f64,
}

/// Late ends weigh so much more than early ones that the sum follows the makespan, without its plateaus.
fn weight(end: f64) -> f64 {
    let cube = end * end * end;
    cube * cube
}

impl Problem {
    /// The slots by start. Jobs that fit nowhere have none.
    pub fn solve(&self) -> Vec<Slot> {
        let mut routes: Vec<Route> =
            self.robots.iter().map(|&(end, _)| Route { jobs: Vec::new(), end }).collect();
        let shortest: Vec<f32> =
            self.ways.iter().map(|way| way.times.iter().copied().fold(f32::MAX, f32::min)).collect();
        let length = |ways: &Vec<Option<u32>>| {
            ways.iter().flatten().map(|&w| shortest[w as usize]).fold(f32::MAX, f32::min)
        };
        let lengths: Vec<f32> = self.jobs.iter().map(length).collect();
        let mut jobs: Vec<usize> = (0..self.jobs.len()).collect();
        jobs.sort_by(|&a, &b| lengths[b].total_cmp(&lengths[a]));
        jobs.retain(|&job| self.insert(&mut routes, job, &mut Vec::new()));
        let mut random = SplitMix64::seed_from_u64(0);
        let rounds = ROUNDS_PER_JOB * jobs.len().saturating_sub(1);
        let mut best = (score(&routes), routes.clone());
        for _ in 0..rounds.min(POSITIONS / (RUIN / 2 * (jobs.len() + routes.len()))) {
            if self.ruin_and_recreate(&mut routes, &mut random) && score(&routes) < best.0 {
                best = (score(&routes), routes.clone());
            }
        }
        let mut slots: Vec<Slot> =
            best.1.iter().enumerate().flat_map(|(robot, route)| self.slots(robot, route)).collect();
        slots.sort_by(|a, b| a.start.total_cmp(&b.start));
        slots
    }

    fn slots(&self, robot: usize, route: &Route) -> impl Iterator<Item = Slot> {
        route.jobs.iter().scan(self.robots[robot], move |(now, situation), &(job, way)| {
            let slot = Slot { job, robot, start: *now, time: f64::from(self.ways[way].times[*situation]) };
            (*now, *situation) = (slot.start + slot.time, self.ways[way].exit);
            Some(slot)
        })
    }

    /// Puts a job where it adds least, and notes the route as it was.
    fn insert(&self, routes: &mut [Route], job: usize, undo: &mut Vec<(usize, Route)>) -> bool {
        let (mut least, mut best) = (f64::INFINITY, None);
        for (robot, (route, way)) in routes.iter().zip(&self.jobs[job]).enumerate() {
            let Some(way) = way.map(|way| way as usize) else { continue };
            let (own, mut situation) = (&self.ways[way], self.robots[robot].1);
            for at in 0..=route.jobs.len() {
                let mut more = own.times[situation];
                if let Some(next) = route.jobs.get(at).map(|&(_, next)| &self.ways[next]) {
                    more += next.times[own.exit] - next.times[situation];
                    situation = next.exit;
                }
                let end = route.end + f64::from(more);
                let cost = weight(end) - weight(route.end);
                if cost <= least
                    && cost.is_finite()
                    && (cost < least || best.is_some_and(|(r, _, _, _)| r == robot))
                {
                    (least, best) = (cost, Some((robot, at, way, end)));
                }
            }
        }
        let Some((robot, at, way, end)) = best else { return false };
        undo.push((robot, routes[robot].clone()));
        routes[robot].jobs.insert(at, (job, way));
        routes[robot].end = end;
        true
    }

    /// Takes a few jobs out and puts them in again. Keeps the result, and says so, unless it is worse.
    fn ruin_and_recreate(&self, routes: &mut [Route], random: &mut SplitMix64) -> bool {
        let mut below = |count: usize| (random.next_u64() % count as u64) as usize;
        let busy: Vec<usize> = (0..routes.len()).filter(|&robot| !routes[robot].jobs.is_empty()).collect();
        let last = busy.iter().copied().max_by(|&a, &b| routes[a].end.total_cmp(&routes[b].end));
        let (before, mut undo, mut removed) = (score(routes).1, Vec::new(), Vec::new());
        let mut robot = last.filter(|_| below(3) == 0).unwrap_or_else(|| busy[below(busy.len())]);
        for _ in 0..2 + below(RUIN - 1) {
            let route = &mut routes[robot];
            if !route.jobs.is_empty() {
                undo.push((robot, route.clone()));
                removed.push(route.jobs.remove(below(route.jobs.len())).0);
                route.end =
                    self.robots[robot].0 + self.slots(robot, route).map(|slot| slot.time).sum::<f64>();
            }
            if route.jobs.is_empty() || below(3) > 0 {
                robot = busy[below(busy.len())];
            }
        }
        let placed = (1..=removed.len())
            .rev()
            .all(|left| self.insert(routes, removed.swap_remove(below(left)), &mut undo));
        let kept = placed && score(routes).1 <= before;
        if !kept {
            undo.into_iter().rev().for_each(|(robot, route)| routes[robot] = route);
        }
        kept
    }
}

fn score(routes: &[Route]) -> (f64, f64) {
    routes.iter().fold((0.0, 0.0), |(last, sum), route| (f64::max(last, route.end), sum + weight(route.end)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn makespan(slots: &[Slot]) -> f64 {
        slots.iter().map(|slot| slot.start + slot.time).fold(0.0, f64::max)
    }

    #[test]
    fn local_search_beats_longest_first() {
        let ways = [3.0, 3.0, 2.0, 2.0, 2.0].map(|time| Way { times: vec![time], exit: 0 });
        let jobs = (0..5).map(|job| vec![Some(job); 2]).collect();
        let slots = Problem { robots: vec![(0.0, 0); 2], jobs, ways: ways.into() }.solve();
        assert_eq!((slots.len(), makespan(&slots)), (5, 6.0));
    }

    #[test]
    fn jobs_are_chained_where_one_ends_and_the_next_begins() {
        let way = |from: usize| Way {
            times: (0..4).map(|at| 1.0 + from.abs_diff(at) as f32).collect(),
            exit: from + 1,
        };
        let jobs = vec![vec![Some(0)], vec![Some(1)], vec![Some(2)], vec![None]];
        let slots = Problem { robots: vec![(0.0, 0)], jobs, ways: vec![way(2), way(0), way(1)] }.solve();
        assert_eq!(slots.iter().map(|slot| slot.job).collect::<Vec<_>>(), [1, 2, 0]);
    }
}

//! Routes for the jobs that one robot does alone.
//!
//! Strings of neighbouring operations are removed and their jobs inserted again, under simulated annealing. Jobs that fit
//! nowhere count by how often they have been left out (Christiaens & Vanden Berghe, "Slack induction by string removals for
//! vehicle routing problems", Transp. Sci. 54, 2020).

use std::cell::OnceCell;

use crate::Random;
use crate::classes::Classes;
use crate::concern;
use crate::effort::Effort;
use crate::ids::{JobId, RobotId};
use crate::insertion::{Inserter, Insertion, Weighing};
use crate::model::Model;
use crate::problem::{NEVER, Operation, Time};
use crate::route::Route;

/// The weights and limits of the search.
struct Parameters {
    /// The default effort: rounds for each pair of jobs, and positions looked at in all.
    rounds_per_pair: f64,
    work: f64,
    /// The share of the effort that routes get where annealing on the sequencing follows.
    coupled_share: f64,
    /// How much longer the search goes on while jobs are left out.
    persistence: f64,
    /// Jobs removed in a round on average, and from one route at most.
    mean_removed: usize,
    longest_string: usize,
    /// A long route counts as several: it may lose a further string for each so many operations.
    operations_per_string: usize,
    /// A second bound on the strings of a round, drawn below this, makes small rounds commoner.
    string_bound: usize,
    /// The shares of rounds that begin at a job of the longest route, and that remove jobs from anywhere.
    critical_share: f64,
    scattered_share: f64,
    /// Neighbours that are kept for each job.
    neighbours: usize,
    /// Beyond so many jobs, a search for the least cost tries a job only in the routes of its nearest neighbours, and its
    /// work grows with the jobs.
    many_jobs: usize,
    nearest: usize,
    /// The share of those insertions that try all routes all the same.
    far_share: f64,
    /// Beyond so many robots, the first routes are built without trying each job in each route.
    many_robots: usize,
    /// The first and last temperature, as shares of what a job adds to the objective on average.
    hot: f64,
    cold: f64,
    /// The exponent of the norm of all ends that stands in for the makespan.
    norm: i32,
    /// The squarings of a [`Weighing`]: in the first construction, and at most in a round.
    first_squarings: u32,
    most_squarings: usize,
}

const PARAMETERS: Parameters = Parameters {
    rounds_per_pair: 25.0,
    work: 4e7,
    coupled_share: 0.5,
    persistence: 5.0,
    mean_removed: 10,
    longest_string: 10,
    operations_per_string: 20,
    string_bound: 16,
    critical_share: 0.3,
    scattered_share: 0.15,
    neighbours: 64,
    many_jobs: 200,
    nearest: 16,
    far_share: 0.05,
    many_robots: 999,
    hot: 0.5,
    cold: 0.01,
    norm: 16,
    first_squarings: 3,
    most_squarings: 4,
};

/// The work of a round, and of updating one operation of a route, in positions looked at.
const ROUND_WORK: u64 = 100;
const UPDATE_WORK: u64 = 4;
/// Passing over so many robots is as much work as one position.
const ROBOTS_PER_POSITION: u64 = 4;
/// Rounds between two looks at whether to stop.
const STOP_INTERVAL: u64 = 64;

/// The order in which removed jobs are inserted again.
#[derive(Clone, Copy)]
enum Order {
    HeaviestFirst,
    LongestFirst,
    ShortestFirst,
    TightestWindowFirst,
    MostOftenLeftOutFirst,
    Random,
}

/// Each round draws one of these.
const ORDERS: [Order; 10] = {
    use Order::*;
    [
        HeaviestFirst,
        HeaviestFirst,
        LongestFirst,
        LongestFirst,
        ShortestFirst,
        TightestWindowFirst,
        MostOftenLeftOutFirst,
        Random,
        Random,
        Random,
    ]
};

#[derive(Clone)]
struct Solution {
    routes: Vec<Route>,
    /// For each job.
    robot_of: Vec<Option<RobotId>>,
    left_out: Vec<JobId>,
}

impl Solution {
    fn makespan(&self) -> Time {
        self.routes.iter().map(|route| route.outcome.end).max().unwrap_or(0)
    }

    fn cost(&self) -> f64 {
        self.routes.iter().map(|route| route.outcome.cost).sum()
    }

    fn objective(&self, model: &Model<'_>) -> f64 {
        self.cost() + model.problem.makespan_weight * self.makespan() as f64
    }

    /// The objective with a high norm of all ends in place of the makespan.
    fn smoothed(&self, model: &Model<'_>) -> f64 {
        let scale = self.makespan().max(1) as f64;
        let powers = self.routes.iter().map(|route| (route.outcome.end as f64 / scale).powi(PARAMETERS.norm));
        self.cost()
            + model.problem.makespan_weight
                * scale
                * powers.sum::<f64>().powf(1.0 / f64::from(PARAMETERS.norm))
    }

    /// Copies what differs from `other`: these routes and jobs.
    fn adopt(&mut self, other: &Solution, robots: &[RobotId], jobs: &[JobId]) {
        for &robot in robots {
            self.routes[robot].clone_from(&other.routes[robot]);
        }
        for &job in jobs {
            self.robot_of[job] = other.robot_of[job];
        }
        self.left_out.clone_from(&other.left_out);
    }
}

struct Search<'a> {
    model: &'a Model<'a>,
    random: &'a mut Random,
    inserter: Inserter,
    /// The jobs that may be moved.
    jobs: Vec<JobId>,
    /// For each job: its end if it were the only one, its nearest jobs once they are asked for, and in how many rounds it was left out.
    alone: Vec<Time>,
    neighbours: Vec<OnceCell<Vec<JobId>>>,
    absences: Vec<u64>,
    /// For each job: whether it fits only after a robot has set down the load with which it starts.
    needs_unloading: Vec<bool>,
    /// What the present round has changed.
    touched: Vec<RobotId>,
    removed: Vec<JobId>,
    /// Whether jobs are tried only in the routes of their neighbours, and for each robot whether its route is one.
    stays_near: bool,
    is_near: Vec<bool>,
}

/// The best routes found; `None` if an initial route is impossible.
pub(crate) fn search(model: &Model<'_>, effort: Effort<'_>, random: &mut Random) -> Option<Vec<Route>> {
    let routes = RobotId::each(&model.initial).map(|(robot, route)| Route::new(model, robot, route.clone()));
    let routes: Vec<Route> = routes.collect::<Option<_>>()?;
    let mut robot_of = concern::robots_of_jobs(model, &routes);
    JobId::all(model.jobs.len()).filter(|&job| model.jobs[job].is_fixed).for_each(|job| robot_of[job] = None);
    let initial = model.problem.moves_initial.then(|| routes.clone());
    let mut current = Solution { routes, robot_of, left_out: Vec::new() };
    let classes =
        (current.routes.len() > PARAMETERS.many_robots).then(|| Classes::new(model, &current.routes));
    let mut search = Search::new(model, random, &current, classes.as_ref());
    // The end of a job that needs unloading comes from one order of the unloads, and so bounds nothing.
    let bounding = search.jobs.iter().filter(|&&job| !search.needs_unloading[job]);
    let bound = bounding.map(|&job| search.alone[job]).fold(current.makespan(), Time::max);
    // Nor does a job's end in the initial routes where other jobs may make room for it. The search is then content with
    // the makespan of those routes.
    let enough = if initial.is_some() { current.makespan() } else { bound };
    search.removed = search.jobs.iter().copied().filter(|&job| current.robot_of[job].is_none()).collect();
    if search.removed.is_empty() {
        return Some(current.routes);
    }
    search.removed.sort_by_key(|&job| (search.needs_unloading[job], std::cmp::Reverse(search.alone[job])));
    let weighing = Weighing::new(model, bound, PARAMETERS.first_squarings);
    match classes {
        Some(classes) => search.fill_idle_first(&mut current, &weighing, classes, bound),
        None => search.recreate(&mut current, &weighing, false),
    }
    let mut candidate = current.clone();
    let mut best = current.clone();
    let count = search.jobs.len() as f64;
    let factor = if model.is_coupled { effort.factor * PARAMETERS.coupled_share } else { effort.factor };
    let rounds = factor * PARAMETERS.rounds_per_pair * count * (count - 1.0);
    // For the makespan, the best robot for a job is often a distant one with little to do.
    let is_for_cost = current.cost()
        > model.problem.makespan_weight * current.makespan() as f64 * current.routes.len() as f64;
    search.stays_near = is_for_cost && search.jobs.len() > PARAMETERS.many_jobs;
    let size = if search.stays_near { count / PARAMETERS.many_jobs as f64 } else { 1.0 };
    let work = factor * size * PARAMETERS.work;
    let busy = current.routes.iter().filter(|route| !route.operations.is_empty()).count().max(1) as f64;
    let scale =
        (current.cost() + model.problem.makespan_weight * current.makespan() as f64 * busy.sqrt()) / count;
    let mut value = current.smoothed(model);
    let mut least = best.objective(model);
    // Only the effort since all jobs have fitted cools the search.
    let mut complete_since = 0.0;
    for round in 0_u64.. {
        let spent = (round as f64 / rounds).max(search.inserter.work as f64 / work);
        if !best.left_out.is_empty() {
            complete_since = spent.min(PARAMETERS.persistence);
        }
        let progress = spent - complete_since;
        let is_optimal = best.left_out.is_empty() && least <= model.problem.makespan_weight * enough as f64;
        if rounds <= 0.0 || progress >= 1.0 || is_optimal || round % STOP_INTERVAL == 0 && (effort.stop)() {
            break;
        }
        let accepted = search.ruin(&mut candidate) && {
            search.order_removed();
            let squarings = 1 + search.random.below(PARAMETERS.most_squarings) as u32;
            let weighing = Weighing::new(model, current.makespan(), squarings);
            search.recreate(&mut candidate, &weighing, true);
            let temperature = scale * PARAMETERS.hot * (PARAMETERS.cold / PARAMETERS.hot).powf(progress);
            let tolerated = value + search.random.tolerance(temperature);
            search
                .prefers_left_out(&candidate, &current)
                .unwrap_or_else(|| candidate.smoothed(model) < tolerated)
        };
        if accepted {
            current.adopt(&candidate, &search.touched, &search.removed);
            value = current.smoothed(model);
            if (current.left_out.len(), current.objective(model)) < (best.left_out.len(), least) {
                best.clone_from(&current);
                least = best.objective(model);
            }
        } else {
            candidate.adopt(&current, &search.touched, &search.removed);
        }
        for &job in &current.left_out {
            search.absences[job] += 1;
        }
        search.inserter.work += ROUND_WORK + current.routes.len() as u64;
    }
    if let Some(initial) = initial {
        concern::restore_unconcerned(model, initial, &mut best.routes);
    }
    Some(best.routes)
}

fn first_operation<'a>(model: &'a Model<'_>, job: JobId) -> &'a Operation {
    let mode = &model.modes[model.jobs[job].solo_modes[0]];
    &model.operations[mode.operations.start].spec
}

/// The routes with those of the jobs that begin by setting a load down.
fn unloaded(model: &Model<'_>, routes: &[Route], jobs: &[JobId], weighing: &Weighing) -> Vec<Route> {
    let mut routes = routes.to_vec();
    for &job in jobs {
        if first_operation(model, job).load.0.iter().any(|&amount| amount < 0.0)
            && let Some(insertion) = Inserter::default().best(model, &routes, job, weighing, |_| true, None)
        {
            let mut route = routes[insertion.robot].clone();
            insertion.apply(model, &mut route.operations);
            if route.update(model) {
                routes[insertion.robot] = route;
            }
        }
    }
    routes
}

impl<'a> Search<'a> {
    fn new(
        model: &'a Model<'a>,
        random: &'a mut Random,
        start: &Solution,
        classes: Option<&Classes>,
    ) -> Self {
        let mut inserter = Inserter::default();
        let mut alone = vec![0; model.jobs.len()];
        let mut jobs = Vec::new();
        // With such a scale, the earliest end wins.
        let weighing = Weighing::new(model, 1, 0);
        let mut unfit = Vec::new();
        for job in JobId::all(model.jobs.len()).filter(|&job| !model.jobs[job].is_fixed) {
            if let Some(robot) = start.robot_of[job] {
                alone[job] = start.routes[robot].outcome.end;
                jobs.push(job);
                continue;
            }
            let earliest = match classes {
                Some(classes) => inserter.best_of_classes(model, &start.routes, job, &weighing, classes),
                None => inserter.best(model, &start.routes, job, &weighing, |_| true, None),
            };
            if let Some(insertion) = earliest {
                alone[job] = insertion.outcome.end;
                jobs.push(job);
            } else if !model.jobs[job].solo_modes.is_empty() {
                unfit.push(job);
            }
        }
        let mut needs_unloading = vec![false; model.jobs.len()];
        if !unfit.is_empty() {
            let new = Vec::from_iter(jobs.iter().copied().filter(|&job| start.robot_of[job].is_none()));
            let routes = unloaded(model, &start.routes, &new, &weighing);
            for job in unfit {
                if let Some(insertion) =
                    Inserter::default().best(model, &routes, job, &weighing, |_| true, None)
                {
                    alone[job] = insertion.outcome.end;
                    needs_unloading[job] = true;
                    jobs.push(job);
                }
            }
        }
        let neighbours = vec![OnceCell::new(); model.jobs.len()];
        let absences = vec![0; model.jobs.len()];
        Search {
            model,
            random,
            inserter,
            jobs,
            alone,
            neighbours,
            absences,
            needs_unloading,
            touched: Vec::new(),
            removed: Vec::new(),
            stays_near: false,
            is_near: Vec::new(),
        }
    }

    /// Removes a string from each of a few routes near one job. Says whether the routes are still possible.
    fn ruin(&mut self, solution: &mut Solution) -> bool {
        let model = self.model;
        self.touched.clear();
        self.removed.clear();
        self.removed.append(&mut solution.left_out);
        let busy = solution.routes.iter().filter(|route| !route.operations.is_empty());
        let longest = self.jobs.len().div_ceil(busy.clone().count().max(1)).min(PARAMETERS.longest_string);
        // The number of strings and their lengths are both drawn evenly, so each is half of its bound on average.
        let most_strings = 4 * PARAMETERS.mean_removed / (1 + longest) - 1;
        let drawn = self.random.below(most_strings);
        let strings = 1 + drawn.min(self.random.below(PARAMETERS.string_bound));
        let last = busy
            .max_by_key(|route| route.outcome.end)
            .filter(|_| self.random.chance(PARAMETERS.critical_share));
        let critical = last.map(|route| model.job_of(self.random.pick(&route.operations)));
        let seed =
            critical.filter(|&job| !model.jobs[job].is_fixed).unwrap_or_else(|| self.random.pick(&self.jobs));
        // Where jobs have no places, or the routes are short, nearness says little.
        let at_random = self.random.chance(PARAMETERS.scattered_share);
        let neighbours = self.neighbours[seed].get_or_init(|| nearest(model, seed, &self.jobs));
        for rank in 0..=neighbours.len() {
            let job = match rank {
                0 => seed,
                _ if at_random => self.random.pick(&self.jobs),
                _ => neighbours[rank - 1],
            };
            let Some(robot) = solution.robot_of[job] else { continue };
            let route = &mut solution.routes[robot];
            let cuts = self.touched.iter().filter(|&&other| other == robot).count();
            if cuts > route.operations.len() / PARAMETERS.operations_per_string {
                continue;
            }
            let length = 1 + self.random.below(longest.min(route.operations.len()));
            let at = route.operations.iter().rposition(|&op| model.job_of(op) == job).unwrap_or(0);
            let first = at.saturating_sub(self.random.below(length)).min(route.operations.len() - length);
            for job in route.operations[first..first + length].iter().map(|&op| model.job_of(op)) {
                self.removed.extend(solution.robot_of[job].take().map(|_| job));
            }
            let stays = |job: JobId| model.jobs[job].is_fixed || solution.robot_of[job].is_some();
            route.operations.retain(|&op| stays(model.job_of(op)));
            self.touched.push(robot);
            self.inserter.work += UPDATE_WORK * route.operations.len() as u64;
            if !route.update(model) {
                return false;
            }
            if self.touched.len() == strings {
                break;
            }
        }
        true
    }

    fn order_removed(&mut self) {
        let model = self.model;
        let opening = |job: JobId| first_operation(model, job);
        self.random.shuffle(&mut self.removed);
        match self.random.pick(&ORDERS) {
            Order::HeaviestFirst => {
                self.removed.sort_by(|&a, &b| opening(b).load.0[0].total_cmp(&opening(a).load.0[0]))
            }
            Order::LongestFirst => self.removed.sort_by_key(|&job| std::cmp::Reverse(self.alone[job])),
            Order::ShortestFirst => self.removed.sort_by_key(|&job| self.alone[job]),
            Order::TightestWindowFirst => {
                self.removed.sort_by_key(|&job| opening(job).latest - opening(job).earliest)
            }
            Order::MostOftenLeftOutFirst => {
                self.removed.sort_by_key(|&job| std::cmp::Reverse(self.absences[job]))
            }
            Order::Random => {}
        }
    }

    fn recreate(&mut self, solution: &mut Solution, weighing: &Weighing, blinking: bool) {
        for at in 0..self.removed.len() {
            let job = self.removed[at];
            let insertion = self.best_near(solution, job, weighing).or_else(|| {
                let random = blinking.then_some(&mut *self.random);
                self.inserter.best(self.model, &solution.routes, job, weighing, |_| true, random)
            });
            if let Some(robot) = self.insert(solution, job, insertion)
                && !self.touched.contains(&robot)
            {
                self.touched.push(robot);
            }
        }
    }

    /// The first routes of a large team. A job goes to an idle robot that does it at no cost by `bound`, which no
    /// makespan is below. Only the other jobs are tried in all routes.
    fn fill_idle_first(
        &mut self,
        solution: &mut Solution,
        weighing: &Weighing,
        mut classes: Classes,
        bound: Time,
    ) {
        let model = self.model;
        for job in std::mem::take(&mut self.removed) {
            classes.drop_busy(model, &solution.routes, job);
            let idle = self.inserter.best_of_classes(model, &solution.routes, job, weighing, &classes);
            let insertion = idle
                .filter(|insertion| insertion.outcome.end <= bound && insertion.outcome.cost == 0.0)
                .or_else(|| self.inserter.best(model, &solution.routes, job, weighing, |_| true, None));
            self.insert(solution, job, insertion);
        }
    }

    /// Inserts a job and gives its robot, or leaves the job out.
    fn insert(
        &mut self,
        solution: &mut Solution,
        job: JobId,
        insertion: Option<Insertion>,
    ) -> Option<RobotId> {
        if let Some(insertion) = insertion {
            let route = &mut solution.routes[insertion.robot];
            insertion.apply(self.model, &mut route.operations);
            self.inserter.work += UPDATE_WORK * route.operations.len() as u64;
            if route.update(self.model) {
                debug_assert!(
                    insertion.has_predicted(self.model, route),
                    "a route ends as its price has predicted"
                );
                solution.robot_of[job] = Some(insertion.robot);
                return Some(insertion.robot);
            }
            // Gaps are only estimates around an operation that is done anywhere.
            route.operations.retain(|&op| self.model.job_of(op) != job);
        }
        solution.left_out.push(job);
        None
    }

    /// The best insertion into an empty route, one that this round has changed, or one of the job's nearest neighbours.
    fn best_near(&mut self, solution: &Solution, job: JobId, weighing: &Weighing) -> Option<Insertion> {
        if !self.stays_near || self.random.chance(PARAMETERS.far_share) {
            return None;
        }
        self.is_near.clear();
        self.is_near.extend(solution.routes.iter().map(|route| route.operations.is_empty()));
        let neighbours = self.neighbours[job].get_or_init(|| nearest(self.model, job, &self.jobs));
        let neighbours = neighbours.iter().take(PARAMETERS.nearest);
        for robot in
            neighbours.filter_map(|&other| solution.robot_of[other]).chain(self.touched.iter().copied())
        {
            self.is_near[robot] = true;
        }
        self.inserter.work += self.is_near.len() as u64 / ROBOTS_PER_POSITION;
        self.inserter.best(
            self.model,
            &solution.routes,
            job,
            weighing,
            |robot| self.is_near[robot],
            Some(self.random),
        )
    }

    /// Whether the candidate is better by the jobs that it leaves out; `None` if they do not decide.
    fn prefers_left_out(&self, candidate: &Solution, current: &Solution) -> Option<bool> {
        let absences =
            |solution: &Solution| solution.left_out.iter().map(|&job| 1 + self.absences[job]).sum::<u64>();
        let new = absences(candidate);
        let old = absences(current);
        (new != old).then_some(candidate.left_out.len() < current.left_out.len() || new < old)
    }
}

/// The jobs that are nearest to one, in that order.
fn nearest(model: &Model<'_>, job: JobId, jobs: &[JobId]) -> Vec<JobId> {
    let mut near = Vec::from_iter(jobs.iter().map(|&other| (distance(model, job, other), other)));
    if near.len() > PARAMETERS.neighbours {
        near.select_nth_unstable(PARAMETERS.neighbours);
        near.truncate(PARAMETERS.neighbours);
    }
    near.sort_unstable();
    // Not `into_iter`, which would keep the room for all jobs.
    near.iter().map(|&(_, other)| other).collect()
}

/// How far apart two jobs begin and end.
fn distance(model: &Model<'_>, a: JobId, b: JobId) -> Time {
    let [mode, other] = [a, b].map(|job| model.jobs[job].solo_modes[0]);
    let Some(&robot) = model.robots_of(mode).first() else { return NEVER };
    let [own, other] = [mode, other].map(|mode| &model.operations[model.modes[mode].operations.clone()]);
    let ends = [(&own[0], &other[0]), (&own[own.len() - 1], &other[other.len() - 1])];
    ends.iter().map(|(a, b)| model.network(robot).leg(a.spec.site, b.spec.site).ticks()).sum()
}

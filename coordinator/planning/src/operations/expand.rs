//! From the jobs to a valid sequence of steps: scheduled, routed, and replayed on the real state.
//!
//! The auction calls [`solve`] with a *catalogue*: the jobs with their *recipes*, which are the work steps from bids. A
//! *frame* holds the deadlines, and the robots' start times and final places. The schedule becomes each robot's *stops*
//! (work at a place), and the router or the shortest ways give the moves between them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{Countdown, GroundAct, GroundCondition, Literal, WorldState};
use lamma_schedule::Loss;
use lamma_schedule::{Effort, OperationId, Repair, Schedule};
use lamma_structure::{JobId, Paths, Place, RobotId, Time, compared, personal, requirements};

use super::analysis::{Analysis, Goal};
use super::catalogue::Catalogue;
use super::homeward::last_place;
use super::problem::{Frame, Settings, Translation, translate};
use super::sandbox::instances;
use super::searching::send_searchers;
use super::setups::with_setups;
use super::stops::{Doing, Start, Stop, on_best_ways, stops};
use super::traffic::Traffic;
use super::trips::trips;
use super::unfit::Unfit;
use crate::plan::cut_short::CutShort;
use crate::plan::draft::{Applied, is_done_already};
use crate::plan::request::Request;
use crate::plan::stages::PlanningStage;

/// The router's effort at the scheduler's default effort. More shortens the routes, and delays the plan.
const ROUTING: f64 = 6.5e6;
/// The router's effort where robots wait for a plan that the next mission will replace.
const ONLINE_ROUTING: f64 = 2e4;
/// Takes the place of `ROUTING` after an arrival, where the effort is that of a repair. Only a crowded map uses it up.
const ARRIVAL_ROUTING: f64 = 3e7;
/// The scheduler does not see traffic, so a task with few jobs is scheduled several times, and the best routed result
/// counts. The number of schedules is this budget divided by the number of jobs, up to [`MOST_RESTARTS`].
const RESTARTED_JOBS: usize = 64;
const MOST_RESTARTS: usize = 8;
/// With fewer jobs than this, one schedule is enough.
const LEAST_RESTARTED_JOBS: usize = 3;
/// Where traffic makes the schedule this many times longer, the router tries to give the jobs to other robots.
const CROWDED: f64 = 1.5;
/// Where traffic makes the service time this many times longer, moving jobs may have done more harm than good.
const DELAYED: f64 = 1.25;
/// The scheduler's rounds grow with the square of the jobs. After an arrival, its effort times that square is at least
/// this, so that a quick repair of two or three jobs still finds the exchange between two robots.
const LEAST_ARRIVAL_EFFORT: f64 = 10.0;
/// The share of the router's effort that giving jobs to other robots gets.
const REASSIGNING: f64 = 0.3;
/// The share of the effort for a search that starts from the last schedule, with all its jobs open.
const RESTART: f64 = 0.1;
/// Up to so many required jobs may have been left out for the reserve of a battery.
const FEW_LEFT_OUT: usize = 2;

/// What the search may spend.
#[derive(Clone, Copy)]
pub(crate) struct Budget<'a> {
    /// A multiple of the default effort.
    pub factor: f64,
    /// See [`Request::is_online`](crate::plan::request::Request::is_online).
    pub is_online: bool,
    /// When this has run out, the search ends with what it has.
    pub countdown: Countdown,
    pub cut_short: &'a CutShort,
    pub cancel: &'a AtomicBool,
}

impl<'a> Budget<'a> {
    /// The effort that a request asks for, with half of the time that is left.
    pub fn new(request: &'a Request, countdown: Countdown, cancel: &'a AtomicBool) -> Self {
        let bought = request.extra_time().map_or(1.0, |time| time.as_secs_f64().max(1.0));
        Budget {
            factor: request.effort_factor() * bought,
            is_online: request.is_online,
            countdown: countdown.left().map_or(countdown, |left| Countdown::from(left / 2)),
            cut_short: &request.cut_short,
            cancel,
        }
    }

    /// Whether a search that could go on must end.
    pub(crate) fn is_over(&self) -> bool {
        let is_time_up = || self.countdown.left().is_some_and(|left| left.is_zero());
        self.cancel.load(Ordering::Relaxed) || self.cut_short.set_if(is_time_up())
    }
}

/// Steps that do the jobs.
#[derive(Default)]
pub(crate) struct Solution {
    /// Applied one after the other, and the state that they lead to.
    pub steps: Vec<Applied>,
    pub end: WorldState,
    /// The first operation of each subjob, with its robot.
    pub subjobs: Vec<(OperationId, RobotId)>,
    /// For each robot: the first place that it has to be at.
    pub targets: Vec<Option<Place>>,
    /// The jobs that have a recipe and fit nowhere.
    pub left_out: Vec<JobId>,
    /// Those of them whose loads are on board. The schedule counts on their room, so there are no steps if there are any.
    pub stuck: Vec<JobId>,
    loss: Loss,
    /// The objective, with the times as they are routed.
    value: f64,
    makespan: Time,
    /// Whether traffic has made the service time much longer than in the schedule.
    is_delayed: bool,
    /// Whether the router has chosen the robots.
    is_reassigned: bool,
    /// Whether the scheduler was free to move the kept jobs, so that a search from scratch would add little.
    pub is_revised: bool,
}

/// The solution that leaves out least. Where jobs are left out or a step fails, the next attempt asks for less.
pub(crate) fn solve(
    catalogue: &mut Catalogue<'_>,
    frame: &Frame,
    budget: Budget<'_>,
) -> Result<Solution, Unfit> {
    let has_kept = catalogue.recipes.iter().flatten().any(|recipe| !recipe.chain.kept.is_empty());
    let has_chargers = catalogue
        .analysis
        .map
        .graphs
        .iter()
        .filter_map(|graph| graph.battery.as_ref())
        .any(|b| !b.refills.is_empty());
    let keeps_routes = has_kept && !catalogue.analysis.has_hidden_state;
    let counts_turns =
        (0..catalogue.analysis.map.graphs.len()).any(|graph| catalogue.analysis.map.turns_use_energy(graph));
    let moves_jobs = catalogue.analysis.has_arrivals && !frame.is_assigned;
    let mut settings =
        Settings { keeps_routes, moves_jobs, keeps_reserve: has_chargers, interleaves: true, counts_turns };
    let jobs = catalogue.recipes.iter().filter(|recipes| !recipes.is_empty()).count();
    let is_worth_it = catalogue.analysis.map.has_traffic()
        && jobs >= LEAST_RESTARTED_JOBS
        && budget.factor >= 1.0
        && !budget.is_online;
    let restarts = if is_worth_it { (RESTARTED_JOBS / jobs).clamp(1, MOST_RESTARTS) } else { 1 };
    let mut best: Option<Solution> = None;
    let mut failure = Unfit::InvalidPlan;
    loop {
        let seeds = if settings.keeps_routes { 1 } else { restarts };
        let solution =
            best_of(catalogue, frame, settings, budget, seeds as u64).map_err(|unfit| failure = unfit).ok();
        let has_failed = solution.is_none();
        best = [best, solution]
            .into_iter()
            .flatten()
            .reduce(|old, new| if new.loss < old.loss { new } else { old });
        // Less caution with the batteries saves little time, and does not make up for many jobs or an optional one.
        let is_short_of_time = |best: &Solution| {
            best.loss.required == 0
                || best.loss.required > FEW_LEFT_OUT && !catalogue.analysis.model.timing.literals.is_empty()
        };
        settings = match settings {
            _ if best.as_ref().is_some_and(|best| best.loss == Loss::default())
                || failure == Unfit::NoBetter
                || budget.cancel.load(Ordering::Relaxed) =>
            {
                break;
            }
            Settings { keeps_routes: true, .. } if !best.as_ref().is_some_and(|best| best.is_revised) => {
                Settings { keeps_routes: false, ..settings }
            }
            _ if best.as_ref().is_some_and(is_short_of_time) => break,
            Settings { interleaves: true, .. } if has_failed => Settings { interleaves: false, ..settings },
            Settings { keeps_reserve: true, .. } => Settings { keeps_reserve: false, ..settings },
            Settings { counts_turns: true, .. } if !has_failed || failure != Unfit::NoRoutes => {
                Settings { counts_turns: false, ..settings }
            }
            Settings { .. } => break,
        };
    }
    // If a job uses an action that fits no recognised pattern, that action is reported as the root cause.
    let acts = catalogue.recipes.iter().flatten().flat_map(|recipe| recipe.chain.acts());
    best.ok_or_else(|| catalogue.analysis.unfit_among(acts.map(|act| &act.action)).unwrap_or(failure))
}

/// For each of these jobs: whether the scheduler finds room for it if there are no others. Empty if it cannot tell.
pub(crate) fn fit_alone(
    catalogue: &mut Catalogue<'_>,
    frame: &Frame,
    jobs: &[JobId],
) -> BTreeMap<JobId, bool> {
    if jobs.is_empty() {
        return BTreeMap::new();
    }
    let verdicts = lamma_schedule::fit_alone(&unkept_problem(catalogue, frame), jobs);
    jobs.iter().copied().zip(verdicts.unwrap_or_default()).collect()
}

/// The robots that lack the time or the charge for the way to their final places, even without jobs.
pub(crate) fn cannot_finish(catalogue: &mut Catalogue<'_>, frame: &Frame) -> Vec<RobotId> {
    let mut problem = unkept_problem(catalogue, frame);
    problem.jobs.clear();
    problem.robots.iter_mut().for_each(|robot| robot.keeps_reserve = false);
    lamma_schedule::cannot_finish(&problem)
}

/// The scheduler's problem without the routes of the last plan.
fn unkept_problem(catalogue: &mut Catalogue<'_>, frame: &Frame) -> lamma_schedule::Problem {
    let Catalogue { analysis, goals, recipes, paths, .. } = catalogue;
    let settings = Settings {
        keeps_routes: false,
        moves_jobs: false,
        keeps_reserve: true,
        interleaves: true,
        counts_turns: false,
    };
    translate(analysis, (goals, recipes), paths, frame, settings).problem
}

/// The best solution of so many schedules. The first failure ends the series.
fn best_of(
    catalogue: &mut Catalogue<'_>,
    frame: &Frame,
    settings: Settings,
    budget: Budget<'_>,
    seeds: u64,
) -> Result<Solution, Unfit> {
    let mut best = attempt(catalogue, frame, settings, budget, 0)?;
    // If the router's choice of robots has beaten one schedule, other seeds are unlikely to beat the router.
    if best.is_reassigned {
        return Ok(best);
    }
    let has_moved = |&(id, robot): &(OperationId, RobotId)| {
        let recipe = &catalogue.recipes[id.job][id.recipe];
        !recipe.chain.kept.is_empty() && recipe.subjobs[id.subjob].robot != robot
    };
    let may_keep_all = settings.keeps_routes && best.is_delayed && best.subjobs.iter().any(has_moved);
    let without_moves = may_keep_all.then_some((Settings { moves_jobs: false, ..settings }, 0));
    for (settings, seed) in (1..seeds).map(|seed| (settings, seed)).chain(without_moves) {
        let Ok(solution) = attempt(catalogue, frame, settings, budget, seed) else { break };
        if (solution.loss, solution.value) < (best.loss, best.value) {
            best = solution;
        }
    }
    Ok(best)
}

fn attempt(
    catalogue: &mut Catalogue<'_>,
    frame: &Frame,
    settings: Settings,
    budget: Budget<'_>,
    seed: u64,
) -> Result<Solution, Unfit> {
    let Catalogue { analysis, goals, recipes, paths, carriers, .. } = catalogue;
    let cancelled = || budget.cancel.load(Ordering::Relaxed);
    let stop = || budget.is_over();
    let mut translation = translate(analysis, (goals, recipes), paths, frame, settings);
    let is_revised =
        frame.repair != Repair::Extend && lamma_schedule::is_searched_as_project(&translation.problem);
    let mut factor = budget.factor;
    if frame.repair == Repair::Restart && is_revised && !analysis.has_arrivals {
        factor *= RESTART;
    } else if frame.repair == Repair::Restart && !is_revised {
        // Any other search would fix these routes.
        translation.problem.initial_order.clear();
        translation.problem.robots.iter_mut().for_each(|robot| robot.initial.clear());
    }
    let translation = &translation;
    let jobs = recipes.iter().filter(|recipes| !recipes.is_empty()).count().max(1) as f64;
    let least = if settings.moves_jobs { LEAST_ARRIVAL_EFFORT / (jobs * jobs) } else { 0.0 };
    let effort = Effort { factor: factor.max(least), seed, stop: &stop };
    let schedule = &lamma_schedule::solve(&translation.problem, effort)?;
    if frame.to_beat.is_some_and(|limit| schedule.makespan >= limit) {
        return Err(Unfit::NoBetter);
    }
    let left_out = Vec::from_iter(schedule.left_out.iter().copied().filter(|&job| !recipes[job].is_empty()));
    let loss = translation.problem.loss(left_out.iter().copied());
    let may_wait = |job: JobId| frame.worths[job].is_optional || !analysis.model.timing.literals.is_empty();
    let stuck =
        Vec::from_iter(left_out.iter().copied().filter(|&job| carriers[job].is_some() && may_wait(job)));
    if !stuck.is_empty() {
        return Ok(Solution { left_out, stuck, loss, is_revised, ..Solution::default() });
    }
    let stops = with_setups(analysis, goals, paths, stops(analysis, recipes, translation, schedule));
    let mut frame = with_searchers(frame, analysis, paths, &stops);
    for (robot, home) in frame.homeward.clone() {
        frame.ends[robot] = last_place(analysis, paths, &frame, (robot, home), &stops[robot]);
    }
    let frame = &frame;
    let scheduled = Scheduled { analysis, goals, frame, translation, schedule, left_out, loss, is_revised };
    if !analysis.map.has_traffic() && !analysis.map.has_poses() || PlanningStage::Router.is_off() {
        return scheduled.solution(&stops, on_best_ways(analysis, paths, &stops, frame));
    }
    let effort = match (analysis.has_arrivals, budget.is_online) {
        (true, _) => ARRIVAL_ROUTING * budget.factor,
        (false, true) => ONLINE_ROUTING,
        (false, false) => ROUTING * budget.factor,
    };
    let effort = if stop() { 0.0 } else { effort };
    let traffic = Traffic::new(analysis, &translation.problem.robots, &stops, frame);
    let routed = traffic
        .route(&stops, effort as u64, &cancelled)
        .and_then(|starts| scheduled.solution(&stops, starts));
    let makespan = routed.as_ref().map_or(Time::MAX, |routed| routed.makespan);
    let is_crowded = makespan as f64 > CROWDED * schedule.makespan as f64;
    let may_choose = !frame.is_assigned && !settings.keeps_routes && !PlanningStage::Reassignment.is_off();
    if is_crowded && may_choose && seed == 0 && !budget.is_online && !stop() {
        let effort = (REASSIGNING * effort) as u64;
        if let Some(better) = scheduled.reassigned(&traffic, &stops, makespan, effort, &cancelled) {
            return Ok(better);
        }
    }
    routed
}

/// The frame in which the robots without work end where something hidden may be found. A battery is not spent on that.
fn with_searchers(
    frame: &Frame,
    analysis: &Analysis<'_>,
    paths: &mut Paths<'_>,
    stops: &[Vec<Stop>],
) -> Frame {
    let map = &analysis.map;
    let is_spare = |&robot: &RobotId| {
        stops[robot].is_empty() && frame.ends[robot].is_none() && map.graph(robot).battery.is_none()
    };
    let spare = Vec::from_iter(analysis.all_robots().filter(is_spare));
    let visited = BTreeSet::from_iter(stops.iter().flatten().filter_map(|stop| stop.place));
    let is_open = |place: &Place| !visited.contains(place) && !frame.ends.contains(&Some(*place));
    let finds = analysis
        .finds
        .iter()
        .map(|(place, expected)| (*place, *expected))
        .filter(|(place, _)| is_open(place));
    let mut frame = frame.clone();
    for (robot, place) in send_searchers(map, paths, finds, &spare) {
        frame.ends[robot] = Some(place);
    }
    frame
}

/// A schedule that is still to be routed.
struct Scheduled<'a> {
    analysis: &'a Analysis<'a>,
    goals: &'a [Goal],
    frame: &'a Frame,
    translation: &'a Translation<'a>,
    schedule: &'a Schedule,
    left_out: Vec<JobId>,
    loss: Loss,
    is_revised: bool,
}

impl Scheduled<'_> {
    /// The solution of these stops and moves, if its steps are valid.
    fn solution(&self, stops: &[Vec<Stop>], mut starts: Vec<Start<'_>>) -> Result<Solution, Unfit> {
        let Scheduled { analysis, goals, frame, .. } = *self;
        let ends = starts.iter().map(|start| match start.what {
            Doing::Move(edge) => start.time + edge.time + edge.preparation,
            Doing::Stop(stop) => start.time + stop.duration,
        });
        let makespan = ends.max().unwrap_or(0);
        if frame.to_beat.is_some_and(|limit| makespan >= limit) {
            return Err(Unfit::NoBetter);
        }
        starts.sort_by_key(|start| start.time);
        let mut replay = Replay { analysis, goals, state: analysis.world.state.clone(), steps: Vec::new() };
        starts.iter().try_for_each(|start| replay.start(start))?;
        for robot in analysis.all_robots().filter(|_| analysis.map.has_poses()) {
            replay.take_final_pose(robot, frame.ends[robot]);
        }
        if let Some(robot) = frame.reserves.stranded(analysis, &replay.state) {
            return Err(Unfit::Stranded { robot: analysis.name(robot).clone() });
        }
        let subjobs = RobotId::each(stops).flat_map(|(robot, stops)| {
            stops.iter().filter_map(move |stop| Some((stop.operation.filter(|id| id.index == 0)?, robot)))
        });
        let target =
            |(stops, end): (&Vec<Stop>, &Option<Place>)| stops.first().and_then(|stop| stop.place).or(*end);
        let delay = |start: &Start<'_>| match start.what {
            Doing::Stop(Stop { operation: Some(id), start: planned, .. }) => {
                self.translation.spec(*id).urgency * (start.time - planned) as f64
            }
            Doing::Stop(_) | Doing::Move(_) => 0.0,
        };
        let cost = self.schedule.cost + starts.iter().map(delay).sum::<f64>();
        Ok(Solution {
            is_delayed: cost > DELAYED * self.schedule.cost,
            value: cost + self.translation.problem.makespan_weight * makespan as f64,
            makespan,
            is_reassigned: false,
            is_revised: self.is_revised,
            steps: replay.steps,
            end: replay.state,
            subjobs: subjobs.collect(),
            targets: stops.iter().zip(&frame.ends).map(target).collect(),
            left_out: self.left_out.clone(),
            stuck: Vec::new(),
            loss: self.loss,
        })
    }

    /// The same jobs, by the robots that the router chooses, if that beats a `known` makespan.
    /// Hand-overs are left out if they turn out not to work.
    fn reassigned(
        &self,
        traffic: &Traffic<'_>,
        stops: &[Vec<Stop>],
        known: Time,
        effort: u64,
        cancelled: &(dyn Fn() -> bool + Sync),
    ) -> Option<Solution> {
        let trips = trips(self.analysis, self.translation, stops)?;
        for hands_over in [true, false] {
            let (stops, routes) = traffic.reassign(stops, &trips, hands_over, known, effort, cancelled)?;
            let Ok(solution) = self.solution(&stops, traffic.starts(&stops, &routes)) else {
                continue;
            };
            if solution
                .subjobs
                .iter()
                .all(|(id, _)| self.goals[id.job].lot.holds(self.analysis.model, &solution.end))
            {
                return Some(Solution { is_reassigned: true, ..solution });
            }
        }
        None
    }
}

/// Does the steps on the real state, and mends what the schedule does not know: turns, doors, lifts, and which slot is free.
struct Replay<'a> {
    analysis: &'a Analysis<'a>,
    goals: &'a [Goal],
    state: WorldState,
    steps: Vec<Applied>,
}

impl Replay<'_> {
    fn start(&mut self, &Start { robot, ref what, .. }: &Start<'_>) -> Result<(), Unfit> {
        let analysis = self.analysis;
        if !matches!(what, Doing::Stop(stop) if stop.refill.is_some() || stop.acts.is_empty()) {
            self.undock(robot);
        }
        if let Doing::Stop(Stop { operation: Some(id), .. }) = what {
            self.wait_before(id.job, robot);
        }
        match what {
            Doing::Move(edge) => {
                // A loaded robot may need another action for the same move.
                let graph = analysis.map.graph(robot);
                let parallel = graph.incoming[edge.to]
                    .iter()
                    .map(|&other| &graph.edges[other])
                    .filter(|other| other.from == edge.from);
                [*edge]
                    .into_iter()
                    .chain(parallel)
                    .find_map(|edge| {
                        edge.acts().try_for_each(|act| self.prepare_and_do(act, robot, Some(edge.from)))
                    })
                    .ok_or_else(|| self.failure(&edge.act, robot))
            }
            Doing::Stop(stop) => stop.acts.iter().try_for_each(|act| {
                if self.is_needless_docking(act, robot) {
                    return Ok(());
                }
                if stop.refill.is_some() && analysis.map.roles.docking.actions.contains(&act.action) {
                    self.free_station(robot, stop.place);
                }
                let goal = stop.operation.map(|id| &self.goals[id.job]);
                self.prepare_and_do(act, robot, stop.place)
                    .or_else(|| self.mend(act, robot, goal))
                    .ok_or_else(|| self.failure(act, robot))
            }),
        }
    }

    /// Does the steps without a robot that a job still waits for. They get their own, earlier times with the whole plan.
    fn wait_before(&mut self, job: JobId, robot: RobotId) {
        for wait in &self.goals[job].waits {
            if self.analysis.action(&wait.act, robot).is_some_and(|step| !is_done_already(&self.state, &step))
            {
                self.apply(&wait.act, robot);
            }
        }
    }

    /// Takes a robot off the dock that it has started on.
    fn undock(&mut self, robot: RobotId) {
        let analysis = self.analysis;
        let battery = analysis.map.graph(robot).battery.as_ref();
        let refill = battery.and_then(|battery| battery.dock_of(analysis.name(robot), &self.state));
        for act in refill.iter().flat_map(|refill| &refill.dock.after) {
            if !self.is_needless_docking(act, robot) {
                self.apply(act, robot);
            }
        }
    }

    /// Takes the robots off their docks that have started at the place where this one is about to dock.
    fn free_station(&mut self, robot: RobotId, place: Option<Place>) {
        let analysis = self.analysis;
        for other in analysis.all_robots().filter(|&it| it != robot && analysis.map.starts[it] == place) {
            self.undock(other);
        }
    }

    fn is_needless_docking(&self, act: &GroundAct, robot: RobotId) -> bool {
        self.analysis.map.roles.docking.actions.contains(&act.action)
            && self.analysis.action(act, robot).is_some_and(|step| is_done_already(&self.state, &step))
    }

    /// Why a step fails: for a number without a value, for a robot's tool or the like, or else for another job.
    fn failure(&self, act: &GroundAct, robot: RobotId) -> Unfit {
        let action = act.action.clone();
        let Some(step) = self.analysis.action(act, robot) else { return Unfit::StepFails { action } };
        let has_no_value = |number: &GroundAtom| !self.state.values.contains_key(number);
        if let Some(number) = compared(&step.precondition).find(has_no_value) {
            return Unfit::NoValue { action, number };
        }
        let mut missing = requirements(&step.precondition);
        missing.retain(|literal| self.state.facts.contains(&literal.atom) != literal.holds);
        let cause = self.analysis.map.roles.unfit.iter().find(|unfit| {
            matches!(unfit, lamma_structure::Unfit::SecondState { predicate, .. }
                if missing.iter().any(|literal| literal.atom.predicate == *predicate))
        });
        cause.map_or(Unfit::StepFails { action }, |cause| Unfit::Action(cause.clone()))
    }

    fn apply(&mut self, act: &GroundAct, robot: RobotId) -> Option<()> {
        let model = self.analysis.model;
        let step = model.step(&self.analysis.by(act, robot))?;
        self.steps.push(Applied::to(model, &mut self.state, step)?);
        Some(())
    }

    fn prepare_and_do(&mut self, act: &GroundAct, robot: RobotId, place: Option<Place>) -> Option<()> {
        let analysis = self.analysis;
        self.apply(act, robot).or_else(|| {
            let step = analysis.model.step(&analysis.by(act, robot))?;
            let as_it_stands = analysis.map.without_turn(&step.action, &self.state);
            if as_it_stands.is_some_and(|act| self.apply(&act, robot).is_some()) {
                return Some(());
            }
            self.turn_for(robot, &step.action.precondition);
            let required = requirements(&step.action.precondition);
            // The step says where the robot is, which may be a cabin that it has just boarded.
            let mut positions = required.into_iter().filter(|literal| literal.holds);
            let here =
                positions.find_map(|literal| analysis.map.place_of(&literal.atom, analysis.name(robot)));
            let place = &analysis.map.places[here.or(place)?];
            let enabling = analysis.map.graph(robot).enablers.for_action(place, &step.action, &self.state)?;
            enabling.iter().chain([act]).try_for_each(|act| self.apply(act, robot))
        })
    }

    /// Turns a robot as a condition needs it to, if it can.
    fn turn_for(&mut self, robot: RobotId, condition: &GroundCondition) -> Option<()> {
        let (map, name) = (&self.analysis.map, self.analysis.name(robot));
        let turns = map.turns_for(map.graph(robot), name, condition, &self.state)?;
        turns.into_iter().try_for_each(|turn| self.apply(turn, robot))
    }

    /// Turns a robot to the posture that the goal asks for. A pose that it cannot turn to is left to the other
    /// allocators.
    fn take_final_pose(&mut self, robot: RobotId, end: Option<Place>) {
        let (analysis, name) = (self.analysis, self.analysis.name(robot));
        let place = end.map(|end| Literal { atom: personal(&analysis.map.places[end], name), holds: true });
        let posture = analysis.final_postures.iter().filter(|it| it.atom.args.contains(name)).cloned();
        self.turn_for(
            robot,
            &GroundCondition::And(posture.chain(place).map(GroundCondition::Literal).collect()),
        );
    }

    /// Does the step with another slot or item, or leaves it out if it is not needed any more.
    fn mend(&mut self, act: &GroundAct, robot: RobotId, goal: Option<&Goal>) -> Option<()> {
        let analysis = self.analysis;
        let Some(goal) = goal else {
            // A battery that is fuller than planned may refuse a refill, but a dock that stays empty explains nothing.
            let step = analysis.action(act, robot)?;
            let is_undocked = requirements(&step.precondition).into_iter().any(|it| {
                analysis.map.roles.docking.has(&it.atom.predicate)
                    && self.state.facts.contains(&it.atom) != it.holds
            });
            return (analysis.map.roles.refills.contains(&act.action) && !is_undocked).then_some(());
        };
        let is_fixed = |arg: &Name| goal.lot.objects.contains(arg) || analysis.places.contains(arg);
        let others = instances(analysis, &self.state, act, robot, is_fixed);
        others
            .iter()
            .find_map(|other| self.apply(other, robot))
            .or_else(|| is_done_already(&self.state, &analysis.action(act, robot)?).then_some(()))
    }
}

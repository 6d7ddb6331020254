//! Translates jobs into a `lamma_schedule::Problem`, and keeps what is needed to read its schedule back.
//!
//! A job has alternative *recipes*, each a list of *subjobs* for one robot. A subjob has alternative *modes*, each a
//! list of operations. A *site* is a place that an operation, a robot or a charger uses. A *counter* is something that
//! limits what a robot carries, such as its free slots; each is a dimension of the scheduler's load.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU32;

use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAction;
use lamma_schedule as schedule;
use lamma_schedule::Worth;
use lamma_schedule::{ANYWHERE, DIMENSIONS, Leg, Load, NEVER, OfCharge, OperationId, Site};
use lamma_structure::{Battery, Edge, Interval, JobId, Paths, Place, Refill, RobotId, Time, personal};

use super::analysis::{Analysis, Goal};
use super::chain::Work;
use super::changeovers::{Changeovers, Sequence, SetupStep};
use super::demands::{Counter, Demands};
use super::modes::{Mode, Recipe, Subjob};
use super::reserve::Reserves;
use super::resources::Resources;
use crate::plan::pending::{pending, release};
use crate::plan::value::BESIDE_SERVICE;

/// What a tick of makespan counts for where the metric does not count time, relative to a typical cost.
const TIE_BREAK: f64 = 1e-9;
/// The most combinations of time windows that one mode is tried in. Each becomes a further mode for the scheduler.
const MOST_WINDOWS: usize = 16;

/// What differs from one attempt to the next.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Settings {
    /// Kept steps stay with their robots, in their order.
    pub keeps_routes: bool,
    /// They may move all the same, where that helps to fit in a new job.
    pub moves_jobs: bool,
    /// Robots end where they can still reach a charger.
    pub keeps_reserve: bool,
    /// A robot may work on several jobs at once.
    pub interleaves: bool,
    /// The energy of a way includes its turns, from the worst pose.
    pub counts_turns: bool,
}

/// What the robots are to do beside the jobs.
#[derive(Clone)]
pub(crate) struct Frame {
    /// For each robot: when it can begin, and where it must end.
    pub ready: Vec<Time>,
    pub ends: Vec<Option<Place>>,
    /// The robots whose final places are out of reach, with those places. They go as far as they can after their jobs.
    pub homeward: Vec<(RobotId, Place)>,
    /// For each job: when it must be done.
    pub deadlines: Vec<Option<Time>>,
    /// Whether new jobs wait for the kept ones.
    pub kept_first: bool,
    /// Whether the jobs have their robots, so that the router may not choose others.
    pub is_assigned: bool,
    /// For each job whose place in its robot's order is given: that place, and the robot.
    pub turns: Vec<Option<(usize, RobotId)>>,
    pub reserves: Reserves,
    /// For each job: those that end before it starts, and what it is worth.
    pub order: Vec<Vec<JobId>>,
    pub worths: Vec<Worth>,
    /// For each job: its priority, and when it is due.
    pub urgencies: Vec<(i32, Option<Time>)>,
    /// In a project, in place of `turns`. For each job: those that a robot of it has to start first.
    pub follows: Vec<Vec<JobId>>,
    pub changeovers: Changeovers,
    /// Whether the schedule is carried out as it is, so that it is worth polishing.
    pub is_final: bool,
    pub repair: schedule::Repair,
    /// See [`Request::spread`](crate::plan::request::Request::spread).
    pub spread: f64,
    /// The makespan below which a schedule is worth routing and replaying, if another plan is at hand.
    pub to_beat: Option<Time>,
}

/// A problem, and what its numbers stand for.
pub(super) struct Translation<'a> {
    pub problem: schedule::Problem,
    /// For each job, recipe and subjob: the modes of the problem.
    modes: Vec<Vec<Vec<Vec<&'a Mode>>>>,
    /// The edge of each passage.
    pub passages: Vec<&'a Edge>,
    /// The steps of the changeovers.
    pub setups: Vec<SetupStep>,
}

impl<'a> Translation<'a> {
    pub fn mode(&self, id: OperationId) -> &'a Mode {
        self.modes[id.job][id.recipe][id.subjob][id.mode]
    }

    pub fn operation(&self, id: OperationId) -> &'a super::modes::Operation {
        &self.mode(id).operations[id.index]
    }

    pub fn spec(&self, id: OperationId) -> &schedule::Operation {
        &self.problem.jobs[id.job].recipes[id.recipe].subjobs[id.subjob].modes[id.mode].operations[id.index]
    }
}

struct Translator<'a> {
    analysis: &'a Analysis<'a>,
    settings: Settings,
    changeovers: &'a Changeovers,
    /// The site of each place. Sites count from 1, since 0 is `ANYWHERE`.
    sites: BTreeMap<Place, Site>,
    resources: Resources<'a>,
    /// For each dimension of the load: its counter, and whether that is negated to turn a lower limit into an upper
    /// one.
    dimensions: Vec<(&'a Counter, bool)>,
    groups: BTreeMap<&'a [RobotId], usize>,
}

pub(super) fn translate<'a>(
    analysis: &'a Analysis<'a>,
    (goals, jobs): (&[Goal], &'a [Vec<Recipe>]),
    paths: &mut Paths<'_>,
    frame: &'a Frame,
    settings: Settings,
) -> Translation<'a> {
    let mut translator = Translator::new(analysis, jobs, frame, settings);
    let mut translation = Translation {
        problem: schedule::Problem::default(),
        modes: Vec::new(),
        passages: Vec::new(),
        setups: frame.changeovers.steps.clone(),
    };
    let per_tick = analysis.model.objective.per_tick(analysis.map.clock);
    let (makespan_weight, urgency) = time_weights(per_tick, analysis.model.minimises_service);
    for (id, (recipes, deadline)) in JobId::each(jobs.iter().zip(&frame.deadlines)) {
        let (after, worth) = (frame.order[id].clone(), frame.worths[id]);
        let follows = frame.follows.get(id.0).cloned().unwrap_or_default();
        let (wait, ready) = wait_of(analysis, &goals[id]);
        let (priority, due) = frame.urgencies[id];
        let mut job = schedule::Job { after, follows, wait, worth, priority, due, recipes: Vec::new() };
        let urgency = if worth == Worth::IMPLIED { 0.0 } else { urgency };
        let mut modes = Vec::new();
        for recipe in recipes {
            let (mut subjobs, own): (Vec<_>, Vec<_>) =
                recipe.subjobs.iter().map(|subjob| translator.subjob(subjob, *deadline)).unzip();
            for mode in subjobs.iter_mut().flat_map(|subjob| &mut subjob.modes) {
                mode.operations[0].earliest = mode.operations[0].earliest.max(ready);
            }
            let last_modes = subjobs.last_mut().into_iter().flat_map(|subjob| &mut subjob.modes);
            last_modes.filter_map(|mode| mode.operations.last_mut()).for_each(|last| last.urgency = urgency);
            job.recipes.push(schedule::Recipe { subjobs, is_crew: recipe.is_crew });
            modes.push(own);
        }
        translation.problem.jobs.push(job);
        translation.modes.push(modes);
    }
    let networks = (0..analysis.map.graphs.len())
        .map(|graph| translator.network(paths, graph, &mut translation.passages));
    translation.problem.networks = networks.collect();
    let mut robots: Vec<_> = analysis.all_robots().map(|robot| translator.robot(robot, frame)).collect();
    translator.start_with_loads(jobs, &mut robots);
    if settings.keeps_routes {
        translation.problem.initial_order = keep_routes(jobs, &translation, &mut robots);
    }
    keep_turns(frame, &translation, &mut robots);
    let vehicles = analysis.map.vehicles.iter().map(|vehicle| {
        let count = vehicle.states.len();
        let row = |from: usize| {
            (0..count)
                .map(move |to| vehicle.setup.get(from).and_then(|row| row.get(to)).copied().unwrap_or(NEVER))
        };
        schedule::Resource {
            ready: 0,
            state: vehicle.state,
            setup: (0..count).map(|from| row(from).collect()).collect(),
        }
    });
    let problem = &mut translation.problem;
    let others =
        translator.resources.ready_times().map(|ready| schedule::Resource { ready, ..Default::default() });
    problem.resources = vehicles.chain(others).collect();
    problem.setups = translator.setups();
    problem.groups = vec![Vec::new(); translator.groups.len()];
    for (robots, group) in translator.groups {
        problem.groups[group] = robots.to_vec();
    }
    problem.makespan_weight = makespan_weight;
    problem.moves_initial = settings.moves_jobs;
    (problem.repair, problem.spread) = (frame.repair, frame.spread);
    problem.is_polished = frame.is_final;
    problem.robots = robots;
    problem.initial_first = frame.kept_first;
    translation
}

/// The ticks that a job waits after the jobs before it, and its earliest start if those are done or running.
fn wait_of(analysis: &Analysis<'_>, goal: &Goal) -> (Time, Time) {
    let (mut wait, mut since) = (0, 0);
    for step in &goal.waits {
        wait = wait.max(analysis.map.clock.ticks(step.end) + 1);
        let action = analysis.world.instantiate(&step.act);
        since = since.max(action.map_or(0, |action| released(analysis, &action, &[])));
    }
    (wait, since + wait)
}

/// When the running steps let a step start.
fn released(analysis: &Analysis<'_>, action: &GroundAction, pools: &[&GroundAtom]) -> Time {
    let ticks = analysis.map.clock.ticks(release(analysis.model, action, pools));
    if ticks > 0 { ticks + analysis.gap() } else { 0 }
}

/// The scheduler's costs of a tick of makespan and of a tick until a job's end, from the metric's cost of a tick.
pub(crate) fn time_weights(per_tick: f64, minimises_service: bool) -> (f64, f64) {
    if minimises_service { (BESIDE_SERVICE * per_tick, per_tick) } else { (per_tick.max(TIE_BREAK), 0.0) }
}

impl<'a> Translator<'a> {
    fn new(
        analysis: &'a Analysis<'a>,
        jobs: &'a [Vec<Recipe>],
        frame: &'a Frame,
        settings: Settings,
    ) -> Self {
        let map = &analysis.map;
        let mobile = analysis.all_robots().filter(|&robot| map.is_mobile(robot));
        let mut places: BTreeSet<Place> =
            mobile.flat_map(|robot| [map.starts[robot], frame.ends[robot]]).flatten().collect();
        let mut limited: BTreeMap<(&Counter, bool), usize> = BTreeMap::new();
        for recipes in jobs {
            let modes = recipes.iter().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes);
            for demands in modes.flat_map(|mode| &mode.operations).map(|operation| &operation.demands) {
                places.extend(demands.place.iter().chain(&demands.exit));

                for limit in &demands.limits {
                    *limited.entry((&limit.counter, limit.is_lower)).or_default() += 1;
                }
            }
        }

        for refill in
            map.graphs.iter().filter_map(|graph| graph.battery.as_ref()).flat_map(|battery| &battery.refills)
        {
            places.extend(refill.place.as_ref().and_then(|fact| map.place(fact)));
        }
        places.extend(frame.changeovers.steps.iter().filter_map(|step| step.place));
        let mut dimensions: Vec<_> = limited.keys().copied().collect();
        dimensions.sort_by_key(|dimension| std::cmp::Reverse(limited[dimension]));
        let interleaves = settings.interleaves && dimensions.len() <= DIMENSIONS;
        dimensions.truncate(DIMENSIONS);
        Translator {
            analysis,
            settings: Settings { interleaves, ..settings },
            changeovers: &frame.changeovers,
            sites: places.into_iter().zip((1..).map(Site)).collect(),
            resources: Resources::new(analysis, jobs),
            dimensions,
            groups: BTreeMap::new(),
        }
    }

    fn site(&self, place: Option<Place>) -> Site {
        place.and_then(|place| self.sites.get(&place).copied()).unwrap_or(ANYWHERE)
    }

    fn setups(&self) -> Vec<schedule::Setups> {
        let step = |&number: &usize| {
            let SetupStep { place, duration, energy, .. } = self.changeovers.steps[number];
            (number, schedule::Operation { energy, ..schedule::Operation::at(self.site(place), duration) })
        };
        let changeover = |(steps, state): &Sequence| schedule::Changeover {
            steps: steps.iter().map(step).collect(),
            state: *state,
        };
        let mut all = Vec::new();
        for (robot, table) in &self.changeovers.tables {
            let mut setups =
                schedule::Setups { network: self.analysis.map.graph_of[*robot], changeovers: Vec::new() };
            for by_need in table {
                setups
                    .changeovers
                    .push(by_need.iter().map(|ways| ways.iter().map(changeover).collect()).collect());
            }
            all.push(setups);
        }
        all
    }

    fn load(&self, amount: impl Fn(&Counter) -> f64) -> Load {
        let signed = |&(counter, is_negated): &(&Counter, bool)| {
            if is_negated { -amount(counter) } else { amount(counter) }
        };
        Load(std::array::from_fn(|at| self.dimensions.get(at).map_or(0.0, signed)))
    }

    /// A subjob with a mode for each unit of its resources and each combination of its operations' windows.
    fn subjob(&mut self, subjob: &'a Subjob, deadline: Option<Time>) -> (schedule::Subjob, Vec<&'a Mode>) {
        let mut modes = Vec::new();
        let mut origins = Vec::new();
        let choices = subjob
            .modes
            .iter()
            .flat_map(|mode| (0..self.resources.choices(mode)).map(move |choice| (mode, choice)));
        for (mode, choice) in choices {
            let next = self.groups.len();
            let group = *self.groups.entry(&mode.robots[..]).or_insert(next);
            let mut timed = vec![Vec::<schedule::Operation>::new()];
            let mut held = 0;
            for (at, operation) in mode.operations.iter().enumerate() {
                let mut plain = self.operation(mode, at, choice);
                held += plain.takes.len() as isize - plain.gives.len() as isize;
                plain.tied = at + 1 < mode.operations.len()
                    && (held > 0 || subjob.is_joint || !self.settings.interleaves);
                let latest = deadline.map_or(NEVER, |deadline| deadline + 1 - plain.duration);
                let within = |before: &Vec<schedule::Operation>, window: &Interval| {
                    let own = schedule::Operation {
                        earliest: window.from.max(plain.earliest),
                        latest: window.until.min(latest),
                        ..plain.clone()
                    };
                    before
                        .iter()
                        .all(|earlier| earlier.earliest <= own.latest)
                        .then(|| [before.clone(), vec![own]].concat())
                };
                let pairs = timed
                    .iter()
                    .flat_map(|before| operation.demands.windows.iter().map(move |window| (before, window)));
                let longer: Vec<_> =
                    pairs.filter_map(|(before, window)| within(before, window)).take(MOST_WINDOWS).collect();
                // A mode that no window allows stays, so that the subjob has one; the scheduler finds it impossible.
                let never = schedule::Operation { latest: -1, ..plain.clone() };
                timed = if longer.is_empty() {
                    vec![[timed.swap_remove(0), vec![never]].concat()]
                } else {
                    longer
                };
            }
            origins.extend(timed.iter().map(|_| mode));
            modes.extend(timed.into_iter().map(|operations| schedule::Mode { group, operations }));
        }
        (schedule::Subjob { modes, after: subjob.after.clone(), apart: subjob.apart.clone() }, origins)
    }

    fn operation(&self, mode: &Mode, at: usize, choice: usize) -> schedule::Operation {
        let Demands { duration, cost, energy, least_level, loads, limits, takes, gives, exit, setup, .. } =
            &mode.operations[at].demands;
        // A step that needs no place is done where the subjob's previous or next one is.
        let earlier = mode.operations[..at].iter().rev().filter_map(|operation| operation.demands.exit);
        let later = mode.operations[at..].iter().filter_map(|operation| operation.demands.place);
        let place = mode.operations[at].demands.place.or(earlier.chain(later).next());
        let most = |at: usize| {
            let own = limits
                .iter()
                .filter(|limit| self.dimensions.get(at) == Some(&(&limit.counter, limit.is_lower)));
            own.map(|limit| limit.most).fold(f64::INFINITY, f64::min)
        };
        let floor =
            self.analysis.map.graph(mode.robots[0]).battery.as_ref().map_or(0.0, |battery| battery.floor);
        let takes = self.resources.of(takes, choice);
        let units = takes.iter().map(|&resource| self.resources.ready(resource));
        schedule::Operation {
            earliest: units.fold(self.release(mode, at), Time::max),
            exit: self.site(exit.or(place)),
            cost: *cost,
            load: self
                .load(|counter| loads.iter().filter(|load| load.0 == *counter).map(|load| load.1).sum()),
            most_load: Load(std::array::from_fn(most)),
            energy: *energy,
            least_charge: (least_level - floor).max(0.0),
            takes,
            gives: self.resources.of(gives, choice),
            setup: self.changeovers.needs.get(setup).copied(),
            ..schedule::Operation::at(self.site(place), *duration)
        }
    }

    /// When the running steps have left the facts that an operation uses.
    fn release(&self, mode: &Mode, at: usize) -> Time {
        let (analysis, operation) = (self.analysis, &mode.operations[at]);
        let action = match &operation.work {
            Some(Work::Act(act)) if !pending(analysis.model).is_empty() => {
                // In a crew's step, this robot may have another seat.
                analysis.action(act, mode.robots[0]).or_else(|| analysis.world.instantiate(act))
            }
            _ => None,
        };
        let pools = Vec::from_iter(operation.demands.pools.iter().map(|(counter, _)| counter));
        action.map_or(0, |action| released(analysis, &action, &pools))
    }

    fn network(
        &self,
        paths: &mut Paths<'_>,
        graph: usize,
        passages: &mut Vec<&'a Edge>,
    ) -> schedule::Network {
        let map = &self.analysis.map;
        let mut network = schedule::Network::new(self.sites.len() + 1);
        let mut rides: BTreeMap<(Place, Place), Vec<schedule::Passage>> = BTreeMap::new();
        for edge in &map.graphs[graph].edges {
            if let Some(ride) = edge.ride {
                let passage = schedule::Passage {
                    id: passages.len(),
                    resource: ride.vehicle,
                    from: ride.from,
                    to: ride.to,
                    duration: edge.time,
                };
                rides.entry((edge.from, edge.to)).or_default().push(passage);
                passages.push(edge);
            }
        }
        let pairs = self.sites.iter().flat_map(|to| self.sites.iter().map(move |from| (from, to)));
        let cells = if self.settings.counts_turns { map.cells() } else { Vec::new() };
        let poses = if self.settings.counts_turns { map.pose_graph(graph, &cells) } else { None };
        for (&to, &target) in self.sites.iter().filter(|_| !map.graphs[graph].edges.is_empty()) {
            let least = poses.as_ref().map(|poses| poses.least_charge(cells[to.0], |_| 0.0));
            let way_from = paths.all_to(graph, to);
            for (&from, &origin) in &self.sites {
                let with_turns = least.as_ref().and_then(|least| least.in_worst_pose(cells[from.0]));
                let leg = way_from(from).map(|way| Leg {
                    time: way.time,
                    cost: way.cost,
                    energy: with_turns.map_or(way.energy, |energy| energy.max(way.energy)),
                    journey: None,
                });
                *network.leg_mut(origin, target) = leg.unwrap_or(Leg::IMPOSSIBLE);
            }
        }
        for ((&from, &origin), (&to, &target)) in pairs.take_while(|_| !rides.is_empty()) {
            let mut journey = schedule::Journey::default();
            for (_, edge) in paths.edges(graph, from, to) {
                match rides.get(&(edge.from, edge.to)).filter(|_| edge.ride.is_some()) {
                    Some(vehicles) => {
                        journey.rides.push(schedule::Ride {
                            approach: std::mem::take(&mut journey.rest),
                            vehicles: vehicles.clone(),
                        });
                    }
                    None => journey.rest += edge.time + edge.preparation,
                }
            }
            if !journey.rides.is_empty() {
                network.journeys.push(journey);
                network.leg_mut(origin, target).journey = NonZeroU32::new(network.journeys.len() as u32);
            }
        }
        if let Some(battery) = &map.graphs[graph].battery {
            network.chargers = battery.refills.iter().map(|refill| self.charger(battery, refill)).collect();
        }
        network
    }

    /// A refill as the scheduler's charger. The scheduler counts charge from the battery's floor, its least usable
    /// level.
    fn charger(&self, battery: &Battery, refill: &Refill) -> schedule::Charger {
        let from_floor = |(constant, factor): (f64, f64), less: f64| OfCharge {
            constant: constant + factor * battery.floor - less,
            factor,
        };
        let place = refill.place.as_ref().map(|fact| self.analysis.map.place(fact));
        let is_off_the_map = place == Some(None);
        schedule::Charger {
            site: self.site(place.flatten()),
            most_charge: if is_off_the_map { f64::NEG_INFINITY } else { refill.most - battery.floor },
            charge: from_floor(refill.level, battery.floor),
            duration: from_floor(refill.duration, 0.0),
            cost: refill.cost,
            holds: self.resources.of(&refill.holds, 0),
        }
    }

    fn robot(&self, robot: RobotId, frame: &Frame) -> schedule::Robot {
        let analysis = self.analysis;
        let map = &self.analysis.map;
        let name = self.analysis.name(robot);
        let state = analysis.world.state;
        let charge = map
            .graph(robot)
            .battery
            .as_ref()
            .and_then(|battery| Some(battery.level(name, state)? - battery.floor));
        let reserve = frame.reserves.robots[robot];
        let (setups, setup_state) = frame.changeovers.states.get(robot.0).copied().unwrap_or_default();
        schedule::Robot {
            network: map.graph_of[robot],
            start: self.site(map.starts[robot].filter(|_| map.is_mobile(robot))),
            end: self.site(frame.ends[robot]),
            ready: analysis.first_start(robot, frame.ready[robot]),
            horizon: map.shifts[robot].until.min(NEVER),
            load: self.load(|counter| match counter {
                Counter::Number(function) => {
                    state.values.get(&personal(function, name)).copied().unwrap_or(0.0)
                }
                Counter::Facts(_) => 0.0,
            }),
            charge: charge.unwrap_or(f64::INFINITY),
            keeps_reserve: self.settings.keeps_reserve || reserve.is_binding,
            spare: if self.settings.keeps_reserve { reserve.spare } else { 0.0 },
            final_charge: reserve.final_charge,
            initial: Vec::new(),
            setups,
            state: setup_state,
        }
    }

    /// Adds to each robot's initial load what it already carries: the slots or hands that its carried jobs will free.
    fn start_with_loads(&self, jobs: &[Vec<Recipe>], robots: &mut [schedule::Robot]) {
        let subjobs = jobs.iter().filter_map(|recipes| recipes.first()).flat_map(|recipe| &recipe.subjobs);
        for subjob in subjobs.filter(|subjob| subjob.is_loaded) {
            let loads = || subjob.modes[0].operations.iter().flat_map(|operation| &operation.demands.loads);
            let given = |counter: &Counter| {
                loads()
                    .filter(|load| load.0 == *counter && matches!(counter, Counter::Facts(_)))
                    .map(|load| load.1)
                    .sum()
            };
            robots[subjob.robot].load = robots[subjob.robot].load - self.load(given);
        }
    }
}

/// Makes the jobs with a given order the robots' initial routes. A job of several parts is left to the scheduler.
fn keep_turns(frame: &Frame, translation: &Translation<'_>, robots: &mut [schedule::Robot]) {
    let mut turns = Vec::from_iter(JobId::each(&frame.turns).filter_map(|(job, turn)| Some(((*turn)?, job))));
    turns.sort_unstable();
    for ((_, robot), job) in turns {
        let ways = translation.modes[job].iter().enumerate().filter(|(_, subjobs)| subjobs.len() == 1);
        let mut modes =
            ways.flat_map(|(recipe, subjobs)| subjobs[0].iter().enumerate().map(move |it| (recipe, it)));
        if let Some((recipe, (mode, spec))) = modes.find(|(_, (_, spec))| spec.robots.contains(&robot)) {
            let operations =
                (0..spec.operations.len()).map(|index| OperationId { job, recipe, subjob: 0, mode, index });
            robots[robot].initial.extend(operations);
        }
    }
}

/// Makes the kept steps the robots' initial routes. Returns their operations in the order of the last plan.
fn keep_routes(
    jobs: &[Vec<Recipe>],
    translation: &Translation<'_>,
    robots: &mut [schedule::Robot],
) -> Vec<OperationId> {
    let mut kept: Vec<(usize, OperationId, RobotId)> = Vec::new();
    for (job, recipes) in JobId::each(jobs) {
        let Some(recipe) = recipes.first().filter(|recipe| !recipe.chain.kept.is_empty()) else { continue };
        let own = recipe.subjobs.iter().enumerate().map(|(subjob, spec)| {
            let mode = translation.modes[job][0][subjob]
                .iter()
                .position(|mode| mode.robots.contains(&spec.robot))?;
            let id = move |index| OperationId { job, recipe: 0, subjob, mode, index };
            Some(
                spec.steps
                    .iter()
                    .enumerate()
                    .map(move |(index, &step)| (recipe.chain.kept[step], id(index), spec.robot)),
            )
        });
        kept.extend(own.collect::<Option<Vec<_>>>().into_iter().flatten().flatten());
    }
    kept.sort_unstable();
    for &(_, id, robot) in &kept {
        robots[robot].initial.push(id);
    }
    kept.into_iter().map(|(_, id, _)| id).collect()
}

//! A problem as the search of a project reads it: nodes with seats, the agents that can fill them, and travel times.

use std::collections::BTreeMap;
use std::ops::Range;

use super::stage::Stage;
use crate::events::Kind;
use crate::ids::{ANYWHERE, JobId, RobotId, Site};
use crate::model::{resolve, split};
use crate::problem::{Load, NEVER, Network, OperationId, Problem, Time, widened};
use crate::schedule::NoSchedule;

/// The stage of every station, and of the end of a route without a final place.
pub(super) const PRESENCE: usize = 0;

pub(super) struct Project<'a> {
    pub problem: &'a Problem,
    /// By [`JobId`].
    pub jobs: Vec<Job>,
    /// The nodes of the jobs. Each agent's origin and finish are numbered after them, and have one seat each.
    pub nodes: Vec<Node>,
    /// How many seats the nodes of the jobs have.
    pub seats: usize,
    pub stages: Vec<Stage>,
    /// The robots, and then a station for each resource.
    pub agents: Vec<Agent>,
    /// By network.
    pub travel: Vec<Travel>,
    /// As [`Setups::changeovers`](crate::Setups::changeovers): the stage of each changeover, and the state after it.
    changeovers: Vec<Vec<Vec<Vec<(usize, usize)>>>>,
    pub has_loads: bool,
    pub has_setups: bool,
    /// Whether the jobs' ends count, and not only the makespan.
    pub has_urgency: bool,
    /// Whether gaps are priced with the true times, and not with estimates of changeovers and recharges.
    pub has_exact_prices: bool,
}

#[derive(Default)]
pub(super) struct Job {
    /// None if it has no recipe. With two, one robot does both, and other work may come between them.
    pub nodes: Range<usize>,
    pub variants: Vec<Variant>,
    /// What its robot carries at the start and sets down in this job.
    pub aboard: Option<Load>,
    /// A bit for each robot that can take part, by its number modulo 64.
    pub robots: u64,
    /// The jobs that come after it.
    pub dependants: Vec<JobId>,
}

/// One way to do a job, such as at one of several stations.
pub(super) struct Variant {
    /// For each robot that it needs: those that can be it.
    pub seats: Vec<Vec<Fit>>,
    /// For each seat: the first seat with the same robots and demands.
    pub twins: Vec<usize>,
    /// For each node: the stations that it occupies.
    pub stations: [Vec<Fit>; 2],
}

/// An agent that can fill a seat, and its stage there. The stage of a job's second node is the next one.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Fit {
    pub agent: usize,
    pub stage: usize,
}

pub(super) struct Node {
    pub job: JobId,
    pub first_seat: usize,
    pub before: Vec<usize>,
    pub after: Vec<usize>,
    /// The least time from the ends of the nodes before it to its start.
    pub wait: Time,
    /// What holds in every variant: the earliest start, the least duration and the latest end.
    pub earliest: Time,
    pub duration: Time,
    pub due: Time,
    /// What its end counts for among the ends of all jobs.
    pub weight: f64,
}

pub(super) struct Agent {
    pub network: usize,
    pub start: Site,
    /// The stage of its finish.
    pub end: usize,
    pub ready: Time,
    pub horizon: Time,
    pub has_battery: bool,
    /// The jobs whose loads it carries at the start.
    pub aboard: Vec<JobId>,
}

/// A network's times in both directions, so that the ways to and from one site each lie together in memory.
pub(super) struct Travel {
    sites: usize,
    by_origin: Vec<u32>,
    by_target: Vec<u32>,
    /// Makes a time into a distance that does not depend on the robots' speed.
    pub distance_per_tick: f64,
    pub energy_per_tick: f64,
    /// What a further recharge is expected to take, with its detour.
    pub recharge: Time,
}

impl Travel {
    fn of(network: &Network) -> Travel {
        let sites = network.sites;
        let by_origin = Vec::from_iter(network.legs.iter().map(|leg| leg.time));
        let by_target = (0..sites * sites).map(|at| by_origin[at % sites * sites + at / sites]).collect();
        let (mut count, mut time, mut energy) = (0.0, 0.0, 0.0);
        for leg in network.legs.iter().filter(|leg| (1..=NEVER).contains(&leg.ticks())) {
            count += 1.0;
            time += f64::from(leg.time);
            energy += f64::from(leg.energy);
        }
        let mean = if time > 0.0 { time / count } else { 1.0 };
        let stay = network.chargers.iter().map(|charger| charger.duration.at(0.0)).reduce(f64::min);
        let detour = mean / (network.chargers.len() as f64 + 1.0).sqrt() / 2.0;
        Travel {
            sites,
            by_origin,
            by_target,
            distance_per_tick: 1.0 / mean,
            energy_per_tick: energy / time.max(1.0),
            recharge: stay.map_or(NEVER, |stay| (stay + detour) as Time),
        }
    }

    /// The time of a leg, for a caller that asks for many from the same origin.
    #[inline]
    pub fn from(&self, origin: Site, target: Site) -> Time {
        widened(self.by_origin[origin.0 * self.sites + target.0])
    }

    /// The same for many legs to one target.
    #[inline]
    pub fn to(&self, origin: Site, target: Site) -> Time {
        widened(self.by_target[target.0 * self.sites + origin.0])
    }
}

/// A changeover on a leg.
#[derive(Clone, Copy)]
pub(super) struct Detour {
    /// What it adds to the leg. [`NEVER`] if there is no changeover.
    pub time: Time,
    /// [`PRESENCE`] if none is needed.
    pub stage: usize,
    pub state: usize,
}

impl<'a> Project<'a> {
    pub fn new(problem: &'a Problem) -> Result<Self, NoSchedule> {
        if problem.networks.iter().any(|network| !network.journeys.is_empty()) {
            return Err(NoSchedule::Unsupported("lifts"));
        }
        let mut project = Project {
            problem,
            jobs: Vec::new(),
            nodes: Vec::new(),
            seats: 0,
            stages: vec![Stage::presence(ANYWHERE)],
            agents: Vec::new(),
            travel: problem.networks.iter().map(Travel::of).collect(),
            changeovers: Vec::new(),
            has_loads: false,
            has_setups: !problem.setups.is_empty(),
            has_urgency: false,
            has_exact_prices: problem.setups.is_empty()
                && problem.robots.iter().all(|it| it.charge.is_infinite()),
        };
        project.add_agents();
        project.add_changeovers()?;
        for job in JobId::all(problem.jobs.len()) {
            project.add_job(job)?;
        }
        project.link_jobs();
        project.has_loads = project.stages.iter().any(|stage| stage.spec.load != Load::default());
        let most_urgent = project.nodes.iter().map(|node| node.weight).fold(0.0, f64::max);
        project.has_urgency = most_urgent > 0.0;
        for (number, node) in project.nodes.iter_mut().enumerate() {
            let is_last = number + 1 == project.jobs[node.job].nodes.end;
            node.weight = if project.has_urgency { node.weight / most_urgent } else { f64::from(is_last) };
        }
        let chargers = problem.networks.iter().flat_map(|network| &network.chargers);
        let is_station = |resource| project.stages.iter().any(|stage| stage.spec.takes.contains(resource));
        if chargers.flat_map(|charger| &charger.holds).any(is_station) {
            return Err(NoSchedule::Unsupported("a station that is also a charger"));
        }
        Ok(project)
    }

    fn add_agents(&mut self) {
        for robot in &self.problem.robots {
            self.stages.push(Stage::presence(robot.end));
            self.agents.push(Agent {
                network: robot.network,
                start: robot.start,
                end: self.stages.len() - 1,
                ready: robot.ready,
                horizon: robot.horizon,
                has_battery: robot.charge.is_finite(),
                aboard: Vec::new(),
            });
        }
        for resource in &self.problem.resources {
            self.agents.push(Agent {
                network: 0,
                start: ANYWHERE,
                end: PRESENCE,
                ready: resource.ready,
                horizon: NEVER,
                has_battery: false,
                aboard: Vec::new(),
            });
        }
    }

    fn add_changeovers(&mut self) -> Result<(), NoSchedule> {
        for setups in &self.problem.setups {
            let network = &self.problem.networks[setups.network];
            let mut table = Vec::new();
            for by_need in &setups.changeovers {
                let mut row = vec![Vec::new(); by_need.len()];
                for (need, changeovers) in by_need.iter().enumerate() {
                    for changeover in changeovers {
                        let steps = changeover.steps.iter().map(|(id, step)| (Kind::Setup(*id), step));
                        let stage = if changeover.steps.is_empty() { PRESENCE } else { self.stages.len() };
                        row[need].push((stage, changeover.state));
                        self.stages.push(Stage::of(network, steps)?);
                    }
                }
                table.push(row);
            }
            self.changeovers.push(table);
        }
        Ok(())
    }

    fn add_job(&mut self, id: JobId) -> Result<(), NoSchedule> {
        let recipes = &self.problem.jobs[id].recipes;
        let mut modes = recipes.iter().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes);
        // A mode that cannot be split makes the job one node in all modes.
        let is_pair = modes.all(|mode| split(&mode.operations) < mode.operations.len());
        let mut variants = Vec::new();
        for (number, recipe) in recipes.iter().enumerate() {
            if recipe.subjobs.len() > 1 && !recipe.is_crew {
                return Err(NoSchedule::Unsupported("jobs that are handed over"));
            }
            let mut seats = Vec::new();
            for subjob in 0..recipe.subjobs.len() {
                seats.push(
                    self.fits(OperationId { job: id, recipe: number, subjob, mode: 0, index: 0 }, is_pair)?,
                );
            }
            variants.extend(self.variants(seats, is_pair));
        }
        let first = self.nodes.len();
        for half in (0..1 + usize::from(is_pair)).take_while(|_| !variants.is_empty()) {
            self.add_node(id, &variants, half);
        }
        let fits = || variants.iter().flat_map(|variant| &variant.seats).flatten();
        let mut job = Job { nodes: first..self.nodes.len(), ..Job::default() };
        job.robots = fits().fold(0, |bits, fit| bits | 1 << (fit.agent % 64));
        if let Some(fit) = fits().next().filter(|first| fits().all(|other| other.agent == first.agent)) {
            let stages = &self.stages[fit.stage..fit.stage + job.nodes.len()];
            let change = stages.iter().fold(Load::default(), |sum, stage| sum + stage.spec.load);
            if change != Load::default() && change.fits(&Load::default()) && !is_pair {
                job.aboard = Some(Load::default() - change);
                self.agents[fit.agent].aboard.push(id);
            }
        }
        self.jobs.push(Job { variants, ..job });
        Ok(())
    }

    /// The robots that can do a subjob, in each of its modes.
    fn fits(&mut self, subjob: OperationId, is_pair: bool) -> Result<Vec<Fit>, NoSchedule> {
        let problem = self.problem;
        let modes = &problem.jobs[subjob.job].recipes[subjob.recipe].subjobs[subjob.subjob].modes;
        let mut fits = Vec::new();
        for (mode, spec) in modes.iter().enumerate() {
            let mut stages = BTreeMap::new();
            for &robot in &problem.groups[spec.group] {
                let network = problem.robots[robot].network;
                let stage = *stages.entry(network).or_insert(self.stages.len());
                if stage == self.stages.len() {
                    let count = spec.operations.len();
                    let middle = if is_pair { split(&spec.operations) } else { count };
                    for part in [0..middle, middle..count].into_iter().filter(|part| !part.is_empty()) {
                        let step = |index| {
                            (Kind::Operation(OperationId { mode, index, ..subjob }), &spec.operations[index])
                        };
                        self.stages.push(Stage::of(&problem.networks[network], part.map(step))?);
                    }
                }
                if self.can_do(robot, &self.stages[stage..=stage + usize::from(is_pair)]) {
                    fits.push(Fit { agent: robot.0, stage });
                }
            }
        }
        Ok(fits)
    }

    /// Whether a robot could do these stages in time if it had nothing else to do.
    fn can_do(&self, robot: RobotId, stages: &[Stage]) -> bool {
        let spec = &self.problem.robots[robot];
        let travel = &self.travel[spec.network];
        let (mut at, mut time) = (spec.start, spec.ready);
        for stage in stages {
            time = (time + travel.from(at, stage.spec.site)).max(stage.spec.earliest) + stage.spec.duration;
            at = resolve(stage.spec.exit, at);
            let is_set_up = |need| self.detour(robot.0, spec.state, need, at, at).time < NEVER;
            if time > stage.due || !stage.spec.setup.is_none_or(is_set_up) {
                return false;
            }
        }
        time + travel.from(at, spec.end) <= spec.horizon
    }

    /// The variants of a recipe with these seats: one for each set of stations that its first seat can take.
    fn variants(&self, mut seats: Vec<Vec<Fit>>, is_pair: bool) -> Vec<Variant> {
        let mut by_stations: BTreeMap<[&[usize]; 2], Vec<Fit>> = BTreeMap::new();
        for fit in seats.first_mut().map(std::mem::take).unwrap_or_default() {
            let second = if is_pair { &self.stages[fit.stage + 1].spec.takes[..] } else { &[] };
            by_stations.entry([&self.stages[fit.stage].spec.takes, second]).or_default().push(fit);
        }
        let mut variants = Vec::new();
        for (resources, leaders) in by_stations {
            let mut seats = seats.clone();
            seats[0] = leaders;
            if seats.iter().any(Vec::is_empty) {
                continue;
            }
            // Seats are filled in this order, so that a scarce robot is not taken for a seat that others can fill.
            seats.sort_by_key(Vec::len);
            let is_same = |a: &Fit, b: &Fit| {
                let (one, other) = (&self.stages[a.stage], &self.stages[b.stage]);
                a.agent == b.agent && one.spec == other.spec && one.due == other.due
            };
            let are_twins = |a: &Vec<Fit>, b: &Vec<Fit>| {
                a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_same(a, b))
            };
            let twin = |(seat, fits)| seats.iter().position(|other| are_twins(other, fits)).unwrap_or(seat);
            let station = |resource: &usize| Fit { agent: self.robots() + resource, stage: PRESENCE };
            variants.push(Variant {
                twins: seats.iter().enumerate().map(twin).collect(),
                stations: resources.map(|resources| resources.iter().map(station).collect()),
                seats,
            });
        }
        variants
    }

    fn add_node(&mut self, job: JobId, variants: &[Variant], half: usize) {
        let (mut earliest, mut duration, mut due, mut weight, mut seats) = (NEVER, NEVER, 0, 0.0_f64, 0);
        for variant in variants {
            let (mut own_earliest, mut own_duration, mut own_due) = (0, 1, NEVER);
            for fits in &variant.seats {
                let stages = || fits.iter().map(|fit| &self.stages[fit.stage + half]);
                own_earliest = own_earliest.max(stages().map(|it| it.spec.earliest).min().unwrap_or(0));
                own_duration = own_duration.max(stages().map(|it| it.spec.duration).min().unwrap_or(0));
                own_due = own_due.min(stages().map(|it| it.due).max().unwrap_or(NEVER));
                weight = stages().map(|it| it.spec.urgency).fold(weight, f64::max);
            }
            (earliest, duration, due) =
                (earliest.min(own_earliest), duration.min(own_duration), due.max(own_due));
            seats = seats.max(variant.seats.len() + variant.stations[half].len());
        }
        let (before, after) = (Vec::new(), Vec::new());
        let wait = if half == 0 { self.problem.jobs[job].wait } else { 0 };
        self.nodes.push(Node {
            job,
            first_seat: self.seats,
            before,
            after,
            wait,
            earliest,
            duration,
            due,
            weight,
        });
        self.seats += seats;
    }

    fn link_jobs(&mut self) {
        for (id, job) in JobId::each(&self.problem.jobs) {
            for &earlier in &job.after {
                self.jobs[earlier].dependants.push(id);
            }
        }
        for (id, job) in JobId::each(&self.jobs).filter(|(_, job)| !job.nodes.is_empty()) {
            let earlier =
                self.problem.jobs[id].after.iter().filter_map(|&other| self.jobs[other].nodes.clone().last());
            let listed = self.problem.jobs[id]
                .follows
                .iter()
                .filter_map(|&other| self.jobs[other].nodes.clone().next());
            let earlier = earlier.chain(listed);
            let inner = (job.nodes.len() == 2).then_some((job.nodes.start, job.nodes.start + 1));
            for (first, second) in earlier.map(|node| (node, job.nodes.start)).chain(inner) {
                self.nodes[first].after.push(second);
                self.nodes[second].before.push(first);
            }
        }
    }

    pub fn robots(&self) -> usize {
        self.problem.robots.len()
    }

    /// The node at which an agent's route begins. The next node is its finish.
    #[inline]
    pub(crate) fn origin_node(&self, agent: usize) -> usize {
        self.nodes.len() + 2 * agent
    }

    /// The seat of that node. The next seat is that of the finish.
    #[inline]
    pub(crate) fn origin(&self, agent: usize) -> usize {
        self.seats + 2 * agent
    }

    #[inline]
    pub(crate) fn travel_of(&self, agent: usize) -> &Travel {
        &self.travel[self.agents[agent].network]
    }

    /// The quickest way for a robot in this state to meet a need on the leg between two sites.
    #[inline]
    pub(crate) fn detour(&self, robot: usize, state: usize, need: usize, from: Site, to: Site) -> Detour {
        let travel = self.travel_of(robot);
        let mut best = Detour { time: NEVER, stage: PRESENCE, state };
        for &(stage, state) in &self.changeovers[self.problem.robots[robot].setups][state][need] {
            if stage == PRESENCE {
                return Detour { time: 0, stage, state };
            }
            let spec = &self.stages[stage].spec;
            let by_way =
                travel.to(from, spec.site) + spec.duration + travel.from(resolve(spec.exit, from), to);
            let time = by_way - travel.from(from, to);
            if time < best.time {
                best = Detour { time, stage, state };
            }
        }
        best
    }
}

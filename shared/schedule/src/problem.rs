//! The scheduler's input: robots, jobs and their operations, travel, and shared resources.

use crate::ids::{ANYWHERE, JobId, RobotId, Site};

/// A point in time or a duration, in ticks.
pub type Time = i64;
/// The latest time, over a century in milliseconds. A leg that is impossible takes longer than this.
pub const NEVER: Time = 1 << 42;

/// How many kinds of load a robot can have.
pub const DIMENSIONS: usize = 4;
/// Loads are sums of floats, so they may exceed a limit by rounding.
const LOAD_TOLERANCE: f64 = 1e-9;

/// What a robot carries: weight, volume, occupied slots.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Load(pub [f64; DIMENSIONS]);

impl Load {
    /// No limit.
    pub const UNLIMITED: Load = Load([f64::INFINITY; DIMENSIONS]);

    /// The least in each dimension.
    pub(crate) fn min(self, other: Load) -> Load {
        Load(std::array::from_fn(|at| self.0[at].min(other.0[at])))
    }

    /// Whether it is within the limit in every dimension.
    pub(crate) fn fits(&self, limit: &Load) -> bool {
        self.0.iter().zip(limit.0).fold(true, |fits, (load, limit)| fits & (*load <= limit + LOAD_TOLERANCE))
    }
}

impl std::ops::Add for Load {
    type Output = Load;

    fn add(self, other: Load) -> Load {
        Load(std::array::from_fn(|at| self.0[at] + other.0[at]))
    }
}

impl std::ops::Sub for Load {
    type Output = Load;

    fn sub(self, other: Load) -> Load {
        Load(std::array::from_fn(|at| self.0[at] - other.0[at]))
    }
}

/// What is to be scheduled. The objective is the sum of all costs, plus the makespan times `makespan_weight`. The costs
/// include each operation's end times its `urgency`.
#[derive(Clone, Debug, Default)]
pub struct Problem {
    /// The team.
    pub robots: Vec<Robot>,
    /// Sets of robots that can do the same operations in the same time.
    pub groups: Vec<Vec<RobotId>>,
    /// The work.
    pub jobs: Vec<Job>,
    /// One for each way of getting around.
    pub networks: Vec<Network>,
    /// What one robot uses at a time.
    pub resources: Vec<Resource>,
    /// One for each set of robots that are set up in the same way.
    pub setups: Vec<Setups>,
    /// The operations of all initial routes, in the order of their starts.
    pub initial_order: Vec<OperationId>,
    /// The cost of one tick of makespan. It must be positive.
    pub makespan_weight: f64,
    /// Whether new work comes after a robot's initial route, instead of anywhere in it.
    pub initial_first: bool,
    /// Whether the jobs of the initial routes may be moved, as far as that makes room for the other jobs.
    pub moves_initial: bool,
    /// What becomes of the initial routes in a project.
    pub repair: Repair,
    /// The standard deviation of the steps' real durations, as a share of the planned ones.
    pub spread: f64,
    /// Whether a schedule of independent jobs is then changed for less travel and earlier ends, at the same makespan. That
    /// is always done for a project.
    pub is_polished: bool,
}

/// How the search of a project treats the initial routes.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Repair {
    /// It only adds jobs to them.
    #[default]
    Extend,
    /// It adds jobs, and then searches on from there with this multiple of the default effort. Other jobs then move if that
    /// saves a job, or if it `may_improve` the objective clearly.
    Revise { factor: f64, may_improve: bool },
    /// They are only where the search starts.
    Restart,
}

/// A member of the team.
#[derive(Clone, Debug)]
pub struct Robot {
    /// An index into [`Problem::networks`].
    pub network: usize,
    /// Where it is.
    pub start: Site,
    /// Where it must be at the end.
    pub end: Site,
    /// When it can begin.
    pub ready: Time,
    /// When it must be done.
    pub horizon: Time,
    /// What it carries at the start.
    pub load: Load,
    /// The energy that it can use before it recharges; infinite without a battery.
    pub charge: f64,
    /// Whether it must be able to reach a charger at the end.
    pub keeps_reserve: bool,
    /// What it keeps beyond that, also on arrival at a charger.
    pub spare: f64,
    /// The least charge at the end.
    pub final_charge: f64,
    /// Operations that stay with this robot, in this order.
    pub initial: Vec<OperationId>,
    /// An index into [`Problem::setups`], if there are any, and the robot's state there.
    pub setups: usize,
    /// See [`Robot::setups`].
    pub state: usize,
}

impl Robot {
    /// A robot without a load, a battery or a final place, which is available at all times.
    pub fn at(network: usize, start: Site) -> Self {
        Robot {
            network,
            start,
            end: ANYWHERE,
            ready: 0,
            horizon: NEVER,
            load: Load::default(),
            charge: f64::INFINITY,
            keeps_reserve: false,
            spare: 0.0,
            final_charge: 0.0,
            initial: Vec::new(),
            setups: 0,
            state: 0,
        }
    }
}

/// How some robots change a state that operations need, such as their tool.
#[derive(Clone, Debug, Default)]
pub struct Setups {
    /// The network of these robots.
    pub network: usize,
    /// By state and [need](Operation::setup): the alternative ways to meet the need. One without steps says that the state
    /// meets it already.
    pub changeovers: Vec<Vec<Vec<Changeover>>>,
}

/// Steps that change a robot's state.
#[derive(Clone, Debug, Default)]
pub struct Changeover {
    /// Each with the caller's number for it.
    pub steps: Vec<(usize, Operation)>,
    /// The state afterwards.
    pub state: usize,
}

/// A goal, with the alternative ways to reach it.
#[derive(Clone, Debug, Default)]
pub struct Job {
    /// Exactly one is carried out.
    pub recipes: Vec<Recipe>,
    /// The jobs that end before it starts. It is left out if one of them is.
    pub after: Vec<JobId>,
    /// The jobs whose first operations come before its own, if they are done at all.
    pub follows: Vec<JobId>,
    /// The least time between the end of the jobs before it and its start.
    pub wait: Time,
    /// What leaving it out costs.
    pub worth: Worth,
    /// Jobs of a higher priority end as early as they can, whatever that costs the others.
    pub priority: i32,
    /// When it should end. It is done later if that cannot be kept.
    pub due: Option<Time>,
}

/// What a job is done for. By default it is required.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Worth {
    /// An optional job never takes the place of a required one.
    pub is_optional: bool,
    /// What it earns.
    pub reward: f64,
    /// Of a required job: how many required jobs of the lowest priority it outweighs. The scheduler sets it.
    pub precedence: f64,
}

impl Worth {
    /// Of a job that is done only for the sake of those after it.
    pub const IMPLIED: Worth = Worth { is_optional: true, reward: 0.0, precedence: 0.0 };
}

/// What a schedule forgoes. It counts before the objective, and less is better.
#[derive(Clone, Copy, Debug, Default, PartialEq, PartialOrd)]
pub struct Loss {
    /// The sum of the precedences.
    pub precedence: f64,
    /// The number of required jobs.
    pub required: usize,
    /// The sum of the rewards.
    pub reward: f64,
}

impl Problem {
    /// What leaving out these jobs forgoes.
    pub fn loss(&self, left_out: impl IntoIterator<Item = JobId>) -> Loss {
        let mut loss = Loss::default();
        for job in left_out {
            let worth = self.jobs[job].worth;
            loss.required += usize::from(!worth.is_optional);
            loss.reward += worth.reward;
            loss.precedence += worth.precedence;
        }
        loss
    }
}

/// One way to do a job.
#[derive(Clone, Debug, Default)]
pub struct Recipe {
    /// All are carried out. They are in the order of their first operations.
    pub subjobs: Vec<Subjob>,
    /// Whether the subjobs are the seats of a crew. Each then has one operation and a robot of its own. They start
    /// together, and end when the longest does.
    pub is_crew: bool,
}

/// The part of a job that one robot does: operations, in order.
#[derive(Clone, Debug, Default)]
pub struct Subjob {
    /// Exactly one is carried out. All have the same number of operations, at least one.
    pub modes: Vec<Mode>,
    /// Pairs of one of its operations and an operation of another subjob that ends before it starts.
    pub after: Vec<(usize, SubjobOperation)>,
    /// Earlier subjobs that overlap with it, and so need another robot.
    pub apart: Vec<usize>,
}

/// An operation within a recipe, in whichever mode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SubjobOperation {
    /// An index into [`Recipe::subjobs`].
    pub subjob: usize,
    /// An index into [`Mode::operations`].
    pub index: usize,
}

/// How the robots of one group do a subjob.
#[derive(Clone, Debug, PartialEq)]
pub struct Mode {
    /// An index into [`Problem::groups`].
    pub group: usize,
    /// In order.
    pub operations: Vec<Operation>,
}

/// One step of work.
#[derive(Clone, Debug, PartialEq)]
pub struct Operation {
    /// Where it starts.
    pub site: Site,
    /// Where it leaves the robot.
    pub exit: Site,
    /// At least one tick.
    pub duration: Time,
    /// What it adds to the objective.
    pub cost: f64,
    /// What each tick until its end adds to the objective.
    pub urgency: f64,
    /// Its earliest start.
    pub earliest: Time,
    /// Its latest start.
    pub latest: Time,
    /// What it adds to the robot's load.
    pub load: Load,
    /// The greatest load with which it can start.
    pub most_load: Load,
    /// The energy that it uses.
    pub energy: f64,
    /// The least charge with which it can start.
    pub least_charge: f64,
    /// Resources that it takes at its start.
    pub takes: Vec<usize>,
    /// Resources that it gives back at its end.
    pub gives: Vec<usize>,
    /// Whether the subjob's next operation must be the robot's next.
    pub tied: bool,
    /// What it needs of the robot's state: an index into each state's list in [`Setups::changeovers`].
    pub setup: Option<usize>,
}

impl Operation {
    /// An operation without loads, windows and resources.
    pub fn at(site: Site, duration: Time) -> Self {
        Operation {
            site,
            exit: site,
            duration,
            cost: 0.0,
            urgency: 0.0,
            earliest: 0,
            latest: NEVER,
            load: Load::default(),
            most_load: Load::UNLIMITED,
            energy: 0.0,
            least_charge: 0.0,
            takes: Vec::new(),
            gives: Vec::new(),
            tied: false,
            setup: None,
        }
    }
}

/// The position of an operation in a [`Problem`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct OperationId {
    pub job: JobId,
    pub recipe: usize,
    pub subjob: usize,
    pub mode: usize,
    pub index: usize,
}

/// How some robots travel and recharge.
#[derive(Clone, Debug, Default)]
pub struct Network {
    /// The number of sites, [`ANYWHERE`] included.
    pub sites: usize,
    /// The best way from each site to each, by origin. They obey the triangle inequality.
    pub legs: Vec<Leg>,
    /// The legs that use shared vehicles.
    pub journeys: Vec<Journey>,
    /// Where and how the battery is filled.
    pub chargers: Vec<Charger>,
}

impl Network {
    /// A network of so many sites whose legs are all empty.
    pub fn new(sites: usize) -> Self {
        Network { sites, legs: vec![Leg::default(); sites * sites], ..Network::default() }
    }

    #[inline]
    pub(crate) fn leg(&self, from: Site, to: Site) -> Leg {
        self.legs[from.0 * self.sites + to.0]
    }

    /// The leg between two sites, to be changed.
    #[inline]
    pub fn leg_mut(&mut self, from: Site, to: Site) -> &mut Leg {
        &mut self.legs[from.0 * self.sites + to.0]
    }
}

/// The way from one site to another. It is small, since there is one for each pair.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Leg {
    /// In ticks, with the usual set-up time of its vehicles.
    pub time: u32,
    /// What it adds to the objective.
    pub cost: f32,
    /// The energy that it uses.
    pub energy: f32,
    /// One more than an index into [`Network::journeys`], if it uses a shared vehicle.
    pub journey: Option<std::num::NonZeroU32>,
}

impl Leg {
    /// There is no way.
    pub const IMPOSSIBLE: Leg = Leg { time: u32::MAX, cost: 0.0, energy: 0.0, journey: None };

    #[inline]
    pub(crate) fn ticks(&self) -> Time {
        widened(self.time)
    }
}

/// The time of a leg, beyond [`NEVER`] if it is impossible.
#[inline]
pub(crate) fn widened(time: u32) -> Time {
    if time == Leg::IMPOSSIBLE.time { NEVER + 1 } else { time.into() }
}

/// A leg with shared vehicles, such as lifts.
#[derive(Clone, Debug, Default)]
pub struct Journey {
    /// In order.
    pub rides: Vec<Ride>,
    /// The driving time after the last.
    pub rest: Time,
}

/// One use of a vehicle.
#[derive(Clone, Debug)]
pub struct Ride {
    /// The driving time before it.
    pub approach: Time,
    /// The vehicles that go this way; at least one.
    pub vehicles: Vec<Passage>,
}

/// A ride in one vehicle.
#[derive(Clone, Copy, Debug)]
pub struct Passage {
    /// The caller's number for it.
    pub id: usize,
    /// The vehicle.
    pub resource: usize,
    /// The state that the vehicle must be in.
    pub from: usize,
    /// Its state afterwards.
    pub to: usize,
    /// Without the set-up.
    pub duration: Time,
}

/// Something that one robot uses at a time.
#[derive(Clone, Debug, Default)]
pub struct Resource {
    /// When a step of an earlier plan gives it back.
    pub ready: Time,
    /// Its state at the start.
    pub state: usize,
    /// The time from each state to each, which the next user spends waiting. Empty if it has no states.
    pub setup: Vec<Vec<Time>>,
}

/// A linear function of the charge.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct OfCharge {
    /// The value at no charge.
    pub constant: f64,
    /// The slope.
    pub factor: f64,
}

impl OfCharge {
    /// The value at this charge.
    pub fn at(self, charge: f64) -> f64 {
        self.constant + self.factor * charge
    }
}

/// One action that fills a battery. It may be repeated.
#[derive(Clone, Debug, PartialEq)]
pub struct Charger {
    /// Where.
    pub site: Site,
    /// The greatest charge with which it can start.
    pub most_charge: f64,
    /// The charge afterwards.
    pub charge: OfCharge,
    /// In ticks.
    pub duration: OfCharge,
    /// What it adds to the objective.
    pub cost: f64,
    /// Resources that it holds meanwhile.
    pub holds: Vec<usize>,
}

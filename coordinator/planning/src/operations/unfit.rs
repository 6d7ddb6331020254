//! Why jobs were not scheduled.

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_schedule::NoSchedule;
use lamma_structure::written;
use thiserror::Error;

/// A reason for which the scheduler leaves jobs to other allocators. None of them says that a job is impossible.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum Unfit {
    /// The world has no map, because of this action.
    #[error(transparent)]
    World(lamma_structure::Unfit),
    /// A job needs this action, which fits no pattern.
    #[error(transparent)]
    Action(lamma_structure::Unfit),
    /// With `--travel`, the household's durations are not in its actions.
    #[error("travel times come from a table outside the domain")]
    TravelTable,
    /// Agents of a factored task do not know each other's names for things, so their steps cannot be compared.
    #[error("the agents of a factored task do not use the same names for objects and facts")]
    Factored,
    /// A team of one, or a method without decomposition.
    #[error("the goal is not divided into jobs")]
    Undivided,
    /// The recovery policy plans nothing again.
    #[error("the recovery policy does not replan the remaining steps")]
    KeptOnly,
    /// A bid sees the job's objects and the nearest places of each sort, and that was not enough.
    #[error("no robot found a plan for {goal} on the simplified map that is used for bids")]
    NoBid { goal: String },
    /// The steps of a bid are not valid in the whole world, or miss their goal.
    #[error("the plan in a robot's bid for {goal} is not valid on the full map")]
    InvalidBid { goal: String },
    /// In MA-PDDL another agent among the parameters may act meanwhile, but a robot of the scheduler does one thing.
    #[error("`{}` involves a second agent that could perform another action at the same time", written(.action))]
    BusyPartner { action: Name },
    /// The next job would depend on this one. Let a later step of the job restore the fact.
    #[error("`{}` changes `{predicate}`, which the scheduler does not recognise as a position on a map or as \
         a robot state that each job restores", written(.action))]
    RobotLeftChanged { action: Name, predicate: Name },
    /// Robots join a task by steps of their own, and one of these does not fit.
    #[error("no crew could be formed: {0}")]
    Crew(String),
    /// Such as several tools at once, in any combination.
    #[error("`{}` gives a robot too many different states", written(.action))]
    TooManySetups { action: Name },
    /// The steps have no duration, or no time window, for any robot.
    #[error("no robot has a valid duration and time window for the steps that start with `{}`", written(.action))]
    NoMode { action: Name },
    /// A job has steps, but no robot has the time, the room or the charge for them.
    #[error("{goal} does not fit into any robot's route")]
    LeftOut { goal: String },
    /// All jobs are needed, and some do not end in time.
    #[error("{why}")]
    Late { why: String, is_proved: bool },
    /// See [`NoSchedule`].
    #[error(transparent)]
    Schedule(#[from] NoSchedule),
    /// The router is incomplete, and may give up on tight windows, batteries or dead ends.
    #[error("no collision-free routes were found")]
    NoRoutes,
    #[error("its schedule is no shorter than the plan at hand")]
    NoBetter,
    /// Even without traffic, the robot lacks the way, the charge or the time for a stop.
    #[error("{robot} cannot reach one of its stops")]
    Unreachable { robot: Name },
    /// Jobs interfere through a fact that the scheduler does not know to be shared.
    #[error("a `{}` step would fail at its scheduled time", written(.action))]
    StepFails { action: Name },
    /// The problem's `:init` lacks the number.
    #[error("`{}` reads {number}, which has no value", written(.action))]
    NoValue { action: Name, number: GroundAtom },
    /// The plan's steps cannot be put in order, or miss a goal.
    #[error("the scheduled steps do not form a valid plan")]
    InvalidPlan,
    /// In a standing team, a robot must always be able to reach a charger.
    #[error("the schedule leaves {robot} with too little charge to reach a charger")]
    Stranded { robot: Name },
    /// The other jobs were scheduled.
    #[error("{count} of {total} jobs were passed to the sequential auction, because {cause}")]
    SomeJobs { count: usize, total: usize, cause: Box<Unfit> },
}

impl Unfit {
    /// The action that is the cause, if one is.
    pub fn action(&self) -> Option<&Name> {
        match self {
            Unfit::World(unfit) | Unfit::Action(unfit) => Some(unfit.action()),
            Unfit::BusyPartner { action }
            | Unfit::RobotLeftChanged { action, .. }
            | Unfit::TooManySetups { action }
            | Unfit::NoMode { action }
            | Unfit::NoValue { action, .. }
            | Unfit::StepFails { action } => Some(action),
            Unfit::SomeJobs { cause, .. } => cause.action(),
            _ => None,
        }
    }

    /// Whether it holds for any jobs in this world.
    pub(crate) fn is_of_the_world(&self) -> bool {
        matches!(self, Unfit::World(_) | Unfit::TravelTable)
    }
}

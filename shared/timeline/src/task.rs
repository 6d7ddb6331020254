//! The input and output of [`search`](crate::search()): a team's task, the plan to start from, the options, and the
//! resulting steps. *Effort* is counted work, not time.

use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, Domain, GroundAtom, TypedName};
use lamma_pddl::{Name, Timing};
use thiserror::Error;

/// A mutex group: for each of its predicates, the positions of the arguments that name the state variable.
pub type Invariant = BTreeMap<Name, Vec<usize>>;

/// A team's task. The first parameter of each action is the robot that does it.
///
/// It is serialised without the fields that a PDDL domain and problem state.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Task {
    /// The actions of all robots.
    #[serde(skip)]
    pub domain: Domain,
    /// Empty if every step takes one unit of time.
    #[serde(skip)]
    pub timing: Timing,
    /// Beside the domain's constants.
    #[serde(skip)]
    pub objects: Vec<TypedName>,
    /// The robots that can act. Each does one step at a time.
    pub robots: Vec<Robot>,
    /// The actions that do not occupy their actor.
    pub equipment_actions: Vec<Name>,
    /// What holds at the start.
    #[serde(skip)]
    pub facts: BTreeSet<GroundAtom>,
    /// The numbers at the start.
    #[serde(skip)]
    pub values: BTreeMap<GroundAtom, f64>,
    /// The time of the start, on the clock of the timed literals.
    pub now: f64,
    /// The facts and numbers that steps of an earlier plan still use.
    pub pending: Vec<Pending>,
    /// What is to be reached.
    pub goals: Vec<Goal>,
    /// What is minimised.
    pub prices: Prices,
    /// The facts and numbers of each goal whose service time counts. If there are any, the sum of the times at which
    /// these goals are reached takes the place of the makespan.
    pub served: Vec<Vec<GroundAtom>>,
    /// Whether a robot among another's parameters is busy meanwhile.
    pub partners_are_busy: bool,
    /// Mutex groups that guide the search. A wrong one costs quality, but makes no plan invalid.
    #[serde(skip)]
    pub invariants: Vec<Invariant>,
}

/// A robot of the team.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Robot {
    /// Its object.
    pub name: Name,
    /// The actions of its own domain.
    pub skills: Vec<Name>,
    /// For how long from the plan's start it is still busy with an earlier step.
    pub busy_for: f64,
    /// The multiple of their durations that its steps take. The times of the result do not include it.
    pub pace: f64,
}

/// A fact or number that a running step uses. [`Task::facts`] and [`Task::values`] have its value after that step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pending {
    /// The fact or number.
    pub atom: GroundAtom,
    /// The time from the plan's start until it has that value.
    pub readable: f64,
    /// The time from the plan's start until another step may change it.
    pub writable: f64,
}

/// A condition that the plan is to reach.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Goal {
    /// It is cut into jobs, unless it is optional.
    pub condition: Condition,
    /// What missing it adds to the objective. `None` if it is required.
    pub penalty: Option<f64>,
    /// Earlier goals of the task, by their positions, that are reached before this one.
    pub after: Vec<usize>,
    /// Whether it must still hold at the end.
    pub is_lasting: bool,
    /// The robots that may reach it. `None` for all.
    pub robots: Option<Vec<Name>>,
}

impl Goal {
    /// It must hold at the end.
    pub fn required(condition: Condition) -> Self {
        Goal { condition, penalty: None, after: Vec::new(), is_lasting: true, robots: None }
    }

    /// It holds at the end, or the penalty is paid.
    pub fn optional(condition: Condition, penalty: f64) -> Self {
        Goal { penalty: Some(penalty), ..Goal::required(condition) }
    }
}

/// A linear objective. The makespan breaks ties.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Prices {
    /// The cost of one unit of makespan.
    pub time: f64,
    /// The cost of adding one to a function.
    pub functions: BTreeMap<GroundAtom, f64>,
}

impl Default for Prices {
    /// The makespan.
    fn default() -> Self {
        Prices { time: 1.0, functions: BTreeMap::new() }
    }
}

/// What a search begins with. Steps are in the order of their starts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Start {
    /// No steps.
    Empty,
    /// The jobs that these steps do stay as they are, and the others are inserted among them.
    Kept(Vec<PlannedStep>),
    /// This plan is edited, unless inserting all jobs anew gives a better one.
    Rival(Vec<PlannedStep>),
}

/// How long and how a search runs.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Options {
    /// The seed of the search's random choices.
    pub seed: u64,
    /// The multiple of the task's normal effort that improves the first plan.
    pub share: f64,
    /// The most effort of insertion. Where the search finds parts of jobs for idle robots, or turns to forward search, it takes
    /// up to eight times as much in all.
    pub limit: Option<u64>,
    /// More work follows, so robots end where they can refill what they have used up.
    pub keeps_reserve: bool,
    /// Whether forward search may run. Benchmarks switch it off to measure what it gains.
    pub uses_forward_search: bool,
}

/// A step of a plan. Times count from the start.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PlannedStep {
    /// Its action.
    pub action: Name,
    /// The actor comes first.
    pub args: Vec<Name>,
    /// When it starts.
    pub start: f64,
    /// `None` for an instantaneous action.
    #[serde(skip)]
    pub duration: Option<f64>,
}

/// Why there is no plan. None of these proves that the task has none.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum Failure {
    /// Derived predicates are replaced by their definitions, which must end.
    #[error("the derived predicate `{0}` is recursive")]
    RecursivePredicate(Name),
    /// The task names something that it does not declare.
    #[error("`{0}` is not declared")]
    Undeclared(Name),
    /// Quantifiers make a condition too large to write out.
    #[error("a condition of `{0}` is too large to expand")]
    TooLarge(Name),
    /// The search has found no steps for this part of the goal.
    #[error("no steps were found for {0}")]
    Unreached(String),
    /// The plan to start from does not fit onto the timelines, one step after the other.
    #[error("step {0} of the given plan does not fit on the timelines")]
    Unplaced(usize),
}

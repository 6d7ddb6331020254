//! Grounding, heuristics, search, validation and partial-order plans for PDDL tasks.
//!
//! For users: [`plan()`] solves classical and numeric tasks within [`Limits`], and [`timed::TemporalPlanner`] temporal
//! ones. [`validate()`] and [`TimedInterpreter::validate`] check plans, and an [`Interpreter`] applies actions to states. The rest
//! serves lamma's other crates.
//!
//! ```
//! use lamma_pddl::{Source, parse_domain, parse_problem};
//! use lamma_planner::{Limits, Outcome, plan};
//!
//! let domain = "(define (domain lamp) (:predicates (on)) (:action press :effect (on)))";
//! let problem = "(define (problem dark) (:domain lamp) (:init) (:goal (on)))";
//! let domain = parse_domain(&Source::new("domain", domain)).expect("valid PDDL").value;
//! let problem = parse_problem(&Source::new("problem", problem)).expect("valid PDDL").value;
//! let outcome = plan(&domain, &problem, &Limits::default(), &false.into());
//! assert!(matches!(outcome, Ok(Outcome::Found(plan)) if plan.acts[0].action == "press"));
//! ```

mod clock;
mod csr;
mod explain;
mod fact;
mod gave_up;
pub mod ground;
mod ground_error;
pub mod heuristic;
mod id_table;
pub mod interpreter;
mod lifted;
pub mod makespan;
mod numeric;
pub mod partial_order;
pub mod plan;
mod random;
mod rounding;
mod sas;
pub mod search;
mod session;
mod successor;
pub mod task;
pub mod timed;
pub mod travel;
pub mod validate;
mod validator;

pub use clock::VirtualClock;
pub use explain::{Explainer, explain_failure};
pub use ground::{GroundError, GroundLimits, ground};
pub use interpreter::condition::compares;
pub use interpreter::monitor::{Breach, Instance, Monitor, Monitors, PROBLEM, Snapshot};
pub use interpreter::undo::UndoLog;
pub use interpreter::{GroundAction, GroundCondition, GroundEffect, Interpreter, WorldState};
pub use makespan::{Makespan, MakespanLimits, Milestone, Need, Schedule, Scheduler};
pub use plan::{GroundAct, Literal, Plan, TimedStep};
pub use sas::write_sas;
pub use search::{
    Anytime, Countdown, Engine, GaveUp, Limits, Outcome, SearchOptions, Unsolvable, hmax_unit,
    never_together, plan, plan_with, solve, solve_anytime,
};
pub use task::{FactId, OperatorId, State, Task};
pub use timed::Improving;
pub use timed::footprint::clash;
pub use timed::halves::cut;
pub use timed::running::{AfterRunning, Running};
pub use timed::spacing::spaced_out;
pub use timed::{TimedVerdict, schedule};
pub use travel::Travel;
pub use validate::plan_text::WrittenPlan;
pub use validate::{Verdict, read_plan, read_timed_plan, validate, write_plan, write_timed_plan};
pub use validator::{Invalid, Judgement, PlanSteps, Valid, Validator};

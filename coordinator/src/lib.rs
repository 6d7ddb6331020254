//! The coordinator: understands, allocates, combines and follows through.
//!
//! The paper's modules (LaMMA-P, section III) map to modules: the Precondition Identifier is
//! [`decompose`]; Task Allocator, Problem Generator and Sub-Plan Combiner are the [`auction`]. The state machine that
//! calls on them is [`machine`].
//!
//! For users: [`Coordinator`] with its [`CoordinatorConfig`] and [`Options`], and the [`result`] of a run. The rest serves
//! lamma's other crates.
//!
//! ```
//! use lamma_coordinator::Understanding;
//!
//! let goal = lamma_pddl::parse_condition("(and (at tote1 bay3) (closed gate))").unwrap();
//! let score = Understanding::of_goal(&goal).goal.judge(|fact| fact.to_string() == "(closed gate)");
//! assert_eq!(score.missing, ["(at tote1 bay3)"]);
//! ```

pub mod allocate;
pub mod auction;
mod baselines;
mod compat;
mod exports;
mod fleet;
mod household;
pub mod job;
mod language;
pub mod machine;
pub mod mission;
mod operations;
mod optimise;
mod plan;
mod proof;
pub mod standing;
pub mod team;

pub use exports::*;
pub use fleet::patience::Patience;
pub use job::{CoordinatorDone, CoordinatorJob};
pub use language::author::Author;
pub use machine::work::{Work, WorkDone};
pub use machine::{Coordinator, CoordinatorConfig, Objective, Options, Recovery, Responsive};
pub use mission::Mission;
pub use mission::method::{Method, Steps};
pub use mission::understand::{GoalGroup, GoalItem, ScoreGoal, Subgoal, Understanding, Understood};
pub use plan::allocation::AllocationRule;
pub use team::{Member, Relaxation, Team};

//! The coordinator: turns an instruction or goal into sub-goals, auctions them, combines the robots' plans and
//! supervises their execution.
//!
//! For users: a [`Coordinator`] with its [`CoordinatorConfig`] and [`Options`], driven as [`Responsive`], and the
//! [`result`] of a run. The rest serves lamma's other crates.
//!
//! The paper's modules (LaMMA-P, section III) map to modules: the Precondition Identifier is
//! [`decompose`]; Task Allocator, Problem Generator and Sub-Plan Combiner are the [`auction`]. The state machine that
//! calls on them is [`machine`].
//!
//! ```
//! use lamma_coordinator::Understanding;
//!
//! let goal = lamma_pddl::parse_condition("(and (at tote1 bay3) (closed gate))").unwrap();
//! let score = Understanding::of_goal(&goal).goal.judge(|fact| fact.to_string() == "(closed gate)");
//! assert_eq!(score.missing, ["(at tote1 bay3)"]);
//! ```

pub mod auction;
mod baselines;
#[cfg_attr(
    not(test),
    deprecated(note = "no command uses this; run a team with `lamma_team`, or drive `Responsive`")
)]
mod compat;
mod dispatch;
mod exports;
mod fleet;
mod household;
mod language;
pub mod machine;
pub mod mission;
mod operations;
mod optimise;
mod plan;
#[doc(hidden)]
pub mod products;
mod proof;
pub mod standing;
pub mod team;

pub use exports::*;
pub use fleet::patience::Patience;
pub use language::author::Author;
pub use machine::work::{Work, WorkDone};
pub use machine::{Coordinator, CoordinatorConfig, Objective, Options, Recovery, Responsive};
pub use mission::Mission;
pub use mission::method::{Method, Steps};
pub use mission::released::{Understanding, Understood};
pub use mission::understand::{GoalGroup, GoalItem, ScoreGoal, Subgoal};
pub use plan::allocation::AllocationRule;
pub use plan::request::Effort;
pub use team::{Member, Relaxation, Team};

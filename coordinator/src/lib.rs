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
pub mod allocation;
pub mod assign;
pub mod auction;
pub mod award;
pub mod bans;
pub mod bound;
pub mod combine;
mod costs;
pub mod decompose;
mod fleet;
pub mod house;
mod hurry;
pub mod job;
pub mod joint;
pub mod machine;
pub mod merge;
pub mod method;
pub mod mission;

mod operations;
pub mod parts;
mod phase;
mod plan;
pub mod problem;
mod reason;
pub mod result;
mod sequence;
pub mod shorten;
pub mod split;
pub mod standing;
pub mod team;
mod text;
pub mod timed;
mod travel_bound;
pub mod understand;
mod waiting;
mod work;
mod world_view;
pub mod written;

pub use allocation::AllocationRule;
pub use fleet::patience::Patience;
pub use job::{Author, CoordinatorDone, CoordinatorJob};
pub use machine::{Coordinator, CoordinatorConfig, Objective, Options, Recovery, Responsive};
pub use method::{Method, Steps};
pub use mission::Mission;
pub use team::{Member, Relaxation, Team};
pub use understand::{GoalGroup, GoalItem, ScoreGoal, Subgoal, Understanding, Understood};
pub use work::{Work, WorkDone};

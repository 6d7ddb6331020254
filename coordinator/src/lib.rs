//! The coordinator: turns an instruction or goal into sub-goals, auctions them, combines the robots' plans and
//! supervises their execution.
//!
//! The program begins in `deploy/lamma/src/programs/coordinator.rs`.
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
//!
//! This crate only gives items their public paths. The code lies in four crates, each of which uses only those after it:
//! `lamma-standing`, `lamma-machine`, `lamma-rolling` and `lamma-planning`.
#![allow(deprecated, reason = "released items stay at their paths")]

pub use lamma_machine::compat::job::{CoordinatorDone, CoordinatorJob};
pub use lamma_machine::fleet::patience::Patience;
pub use lamma_machine::language::author::Author;
pub use lamma_machine::machine::work::{Work, WorkDone};
pub use lamma_machine::machine::{Coordinator, CoordinatorConfig, Objective, Options, Recovery, Responsive};
#[doc(hidden)]
pub use lamma_machine::products;
pub use lamma_planning::mission::Mission;
pub use lamma_planning::mission::method::{Method, Steps};
pub use lamma_planning::mission::released::{Understanding, Understood};
pub use lamma_planning::mission::understand::{GoalGroup, GoalItem, ScoreGoal, Subgoal};
pub use lamma_planning::plan::allocation::AllocationRule;
pub use lamma_planning::plan::request::Effort;
pub use lamma_planning::team::{Member, Relaxation, Team};

/// The auction in one process.
pub mod allocate {
    pub use lamma_machine::compat::allocate::allocate;
}

/// What the allocator is asked, and what it answers.
pub mod allocation {
    pub use lamma_machine::compat::allocate::AllocateInput;
    pub use lamma_planning::plan::allocation::*;
}

/// Assignment of work with known costs.
pub mod assign {
    pub use lamma_machine::compat::assign::*;
}

/// The auction, which makes the team's plan from the robots' bids.
pub mod auction {
    pub use lamma_planning::auction::reach;
}

/// Why a robot was given a part of a sub-task.
pub mod award {
    pub use lamma_planning::plan::award::*;
}

/// Prohibitions.
pub mod bans {
    pub use lamma_machine::compat::bans::*;
    pub use lamma_planning::mission::action_ban::Ban;
    pub use lamma_planning::mission::released::restrict;
}

/// Lower bounds of the makespan.
pub mod bound {
    pub use lamma_planning::proof::bound::*;
}

/// The team's plan, ready to be handed out.
pub mod combine {
    pub use lamma_machine::compat::combine::*;
    pub use lamma_machine::compat::team_plan::TeamPlan;
    pub use lamma_planning::plan::team_plan::{PackageEnd, TimedStep, ground_act, world_state};
}

/// From an instruction to sub-goals in PDDL.
pub mod decompose {
    pub use lamma_machine::household::decompose::*;
    pub use lamma_machine::language::world::*;
    pub use lamma_planning::mission::instruction::*;
}

/// A household's team.
pub mod house {
    pub use lamma_machine::household::team::{reset_on_return, team, travel};
}

/// The owner of the language model, and the jobs of a coordinator that is driven directly.
pub mod job {
    pub use lamma_machine::compat::job::*;
    pub use lamma_machine::language::author::Author;
}

/// Planning for the whole team at once.
pub mod joint {
    pub use lamma_machine::compat::joint::{JointInput, JointPlan, plan_jointly};
}

/// The coordinator's state machine.
pub mod machine {
    pub use lamma_machine::machine::{
        Coordinator, CoordinatorConfig, Objective, Options, Recovery, Responsive,
    };
}

/// Robots' plans, one after the other.
pub mod merge {
    pub use lamma_machine::baselines::merge::*;
}

/// Ways from an instruction to a plan.
pub mod method {
    pub use lamma_planning::mission::method::*;
}

/// What a team is asked to do.
pub mod mission {
    pub use lamma_planning::mission::Mission;
}

/// The independent parts of a goal.
pub mod parts {
    pub use lamma_planning::mission::parts::{condition_from, independent_parts};
}

/// PDDL problems from the state of the world.
pub mod problem {
    pub use lamma_machine::compat::problem::*;
    pub use lamma_planning::team::problem::joint_problem;
}

/// The result of a run.
pub mod result {
    pub use lamma_planning::mission::result::*;
}

/// Central improvement of a plan.
pub mod shorten {
    pub use lamma_machine::compat::shorten::*;
    pub use lamma_machine::household::team::household_limits;
}

/// A joint plan, cut where robots hand over.
pub mod split {
    pub use lamma_machine::compat::split::*;
    pub use lamma_planning::mission::parts::condition_of;
    pub use lamma_planning::team::problem::team_plan;
}

/// A team that stays up and takes missions as they come.
pub mod standing {
    pub use lamma_standing::*;
}

/// The robots with their domains.
pub mod team {
    pub use lamma_planning::team::{Member, Relaxation, Team};
}

/// Plans with durations, numbers or timed literals.
pub mod timed {
    pub use lamma_machine::compat::joint::plan_timed as plan_jointly;
    pub use lamma_machine::compat::team_plan::{end_state, schedule};
    pub use lamma_planning::plan::timed::ScheduleError;
}

/// Sub-goals, and the goal that an outcome is judged by.
pub mod understand {
    pub use lamma_planning::mission::released::{Understanding, Understood, ignored};
    pub use lamma_planning::mission::understand::*;
}

/// Plans that a language model has written.
pub mod written {
    pub use lamma_machine::baselines::written::*;
}

/// For lamma's own command and tests; no interface.
#[doc(hidden)]
pub mod internal {

    pub use lamma_machine::fleet::receipts::Receipts;
    pub use lamma_machine::language::interpreted::Interpreted;
    pub use lamma_machine::language::known::known_facts;
    pub use lamma_machine::machine::{PlanFile, Tidy};
    pub use lamma_planning::auction::alone::plan;
    pub use lamma_planning::auction::inspect::{Inspection, Recognised, Unrecognised, inspect};
    pub use lamma_planning::conduct::on_request::forbid_unrequested;
    pub use lamma_planning::mission::reading::Choice;
    pub use lamma_planning::plan::given::{GIVEN, GivenPlan};
    pub use lamma_planning::plan::own_methods::{
        AllocatorRequest, Assignment, OfferedRobot, OpenJob, OwnAllocator, OwnMethods, TravelTimes, Withheld,
    };
    pub use lamma_planning::plan::stages::{switch_off, who_planned};
    pub use lamma_planning::plan::team_plan::TeamPlan;
}

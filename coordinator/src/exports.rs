//! The public paths of items that lie in private folders. Code of this crate names the folders instead.
#![allow(deprecated, reason = "released items stay at their paths")]

pub use crate::compat::job::{CoordinatorDone, CoordinatorJob};

/// The auction in one process.
pub mod allocate {
    pub use crate::compat::allocate::allocate;
}

/// What the allocator is asked, and what it answers.
pub mod allocation {
    pub use crate::compat::allocate::AllocateInput;
    pub use crate::plan::allocation::*;
}

/// Assignment of work with known costs.
pub mod assign {
    pub use crate::compat::assign::*;
}

/// Why a robot was given a part of a sub-task.
pub mod award {
    pub use crate::plan::award::*;
}

/// Prohibitions.
pub mod bans {
    pub use crate::compat::bans::*;
    pub use crate::mission::action_ban::Ban;
    pub use crate::mission::released::restrict;
}

/// Lower bounds of the makespan.
pub mod bound {
    pub use crate::proof::bound::*;
}

/// The team's plan, ready to be handed out.
pub mod combine {
    pub use crate::compat::combine::*;
    pub use crate::compat::team_plan::TeamPlan;
    pub use crate::plan::team_plan::{PackageEnd, TimedStep, ground_act, world_state};
}

/// From an instruction to sub-goals in PDDL.
pub mod decompose {
    pub use crate::household::decompose::*;
    pub use crate::language::world::*;
    pub use crate::mission::instruction::*;
}

/// A household's team.
pub mod house {
    pub use crate::household::team::{reset_on_return, team, travel};
}

/// The owner of the language model, and the jobs of a coordinator that is driven directly.
pub mod job {
    pub use crate::compat::job::*;
    pub use crate::language::author::Author;
}

/// Planning for the whole team at once.
pub mod joint {
    pub use crate::compat::joint::{JointInput, JointPlan, plan_jointly};
}

/// Robots' plans, one after the other.
pub mod merge {
    pub use crate::baselines::merge::*;
}

/// Ways from an instruction to a plan.
pub mod method {
    pub use crate::mission::method::*;
}

/// The independent parts of a goal.
pub mod parts {
    pub use crate::mission::parts::{condition_from, independent_parts};
}

/// PDDL problems from the state of the world.
pub mod problem {
    pub use crate::compat::problem::*;
    pub use crate::team::problem::joint_problem;
}

/// The result of a run.
pub mod result {
    pub use crate::mission::result::*;
}

/// Central improvement of a plan.
pub mod shorten {
    pub use crate::compat::shorten::*;
    pub use crate::household::team::household_limits;
}

/// A joint plan, cut where robots hand over.
pub mod split {
    pub use crate::compat::split::*;
    pub use crate::mission::parts::condition_of;
    pub use crate::team::problem::team_plan;
}

/// Plans with durations, numbers or timed literals.
pub mod timed {
    pub use crate::compat::joint::plan_timed as plan_jointly;
    pub use crate::compat::team_plan::{end_state, schedule};
    pub use crate::plan::timed::ScheduleError;
}

/// Sub-goals, and the goal that an outcome is judged by.
pub mod understand {
    pub use crate::mission::released::{Understanding, Understood};
    pub use crate::mission::understand::*;
}

/// Plans that a language model has written.
pub mod written {
    pub use crate::baselines::written::*;
}

/// For lamma's own command and tests; no interface.
#[doc(hidden)]
pub mod internal {
    pub use lamma_bidding::internal::mark_cut_short;

    pub use crate::auction::alone::plan;
    pub use crate::auction::inspect::{Inspection, Recognised, Unrecognised, inspect};
    pub use crate::language::interpreted::Interpreted;
    pub use crate::language::known::known_facts;
    pub use crate::mission::reading::Choice;
    pub use crate::plan::own_methods::{OpenJob, OwnAllocator, OwnMethods};
    pub use crate::plan::stages::{switch_off, who_planned};
    pub use crate::plan::team_plan::TeamPlan;
}

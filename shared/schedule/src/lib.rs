//! Assigns jobs to robots and sequences their operations. Internal to lamma, and no interface.
//!
//! The scheduler knows nothing of PDDL. It first builds routes by ruin and recreate, as if robots never waited for each
//! other. Where they share resources or hand work over, simulated annealing then improves the routes and the order on
//! each resource together. Effort is counted and the random numbers have a fixed seed, so a problem always gives the same
//! schedule. Tasks that need several robots at once go to [`crews`] instead.
#![doc(hidden)]

mod annealing;
mod classes;
mod concern;
mod construction;
pub mod crews;
mod edit;
mod effort;
mod events;
mod ids;
mod insertion;
mod model;
mod neighbourhood;
mod problem;
mod recharging;
mod route;
mod route_cache;
mod ruin_recreate;
mod schedule;
mod sequencing;
#[cfg(test)]
mod tests;

pub use effort::Effort;
pub use events::Kind;
pub use ids::{ANYWHERE, JobId, RobotId, Site};
use lamma_roadmap::Random;
pub use problem::*;
pub use schedule::{Activity, ActivityId, NoSchedule, Schedule};

use model::Model;

/// The best schedule that is found, with the jobs that fit nowhere left out.
pub fn solve(problem: &Problem, effort: Effort<'_>) -> Result<Schedule, NoSchedule> {
    let model = Model::new(problem);
    let mut random = Random::new(effort.seed);
    let mut routes = ruin_recreate::search(&model, effort, &mut random).ok_or(NoSchedule::ImpossibleRoute)?;
    let appended = construction::append_chains(&model, &mut routes);
    let mut sequencing =
        construction::first_sequencing(&model, &routes, &appended).ok_or(NoSchedule::Deadlock)?;
    if model.is_coupled {
        sequencing = annealing::search(&model, sequencing, effort, &mut random);
    }
    let sequencing = construction::without_late_jobs(&model, sequencing).ok_or(NoSchedule::Late)?;
    Ok(Schedule::of(&model, &sequencing))
}

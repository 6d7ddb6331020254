//! The user's own allocator and planners: commands that workers run, each in a process group of its own.

mod allocator;
mod assignment;
mod planner;
mod planners;
mod process;

use lamma_planning::mission::method::{Method, Steps};
use lamma_planning::plan::own_methods::OwnMethods;

use crate::error::Failure;
pub(crate) use allocator::allocator;
pub(crate) use planner::with_own_planners;
use planners::Planners;

/// Refuses what cannot be used with this team and method.
pub(crate) fn check(own: &OwnMethods, method: Method, team: &[&str]) -> Result<(), Failure> {
    if !own.is_empty() && method.steps != Steps::Planned {
        return Err(Failure::bad_input(
            "--planner and --allocator command:… cannot be used with this method, because its steps are \
             written by a language model, not planned by the robots",
        ));
    }
    Planners::parse(own).and_then(|planners| planners.check(team)).map_err(Failure::bad_input)
}

//! Assigns a stream of jobs to robots and moves them, a few steps at a time. Internal to lamma, and no interface.
//!
//! Only the next few steps of each robot are committed. Everything after them is an intention that costs little to revise:
//! who does which job (`assign`, `batch`), and the rest of each robot's route (`traffic`).
//!
//! The crate knows nothing of PDDL. Its caller, the [`Floor`], judges and commits each step, so a step that the model here
//! gets wrong is refused and another one is tried. [`Dispatcher::stalled`] names the jobs that need a planner.

mod admission;
mod assign;
mod assignment;
mod batch;
mod battery;
mod chargers;
mod dispatcher;
mod distances;
mod effort;
mod floor;
mod ids;
mod job;
mod matching;
mod nearby;
mod recharging;
mod reserves;
mod roadmap;
mod robot;
mod route;
#[cfg(test)]
mod tests;
mod traffic;

pub use battery::Levels;
pub use dispatcher::{Dispatcher, Prospect};
pub use floor::{Cause, Floor, Limits, Progress, Reached, Refusal};
pub use ids::{JobId, Place, Pose, RobotId};
pub use job::{Begun, Job, Obstruction, Purpose, Stop, Urgency, Visit};
pub use roadmap::{Battery, Closures, Graph, Link, LinkId, Retry, Roadmap, Time, Zone};
pub use robot::Duty;

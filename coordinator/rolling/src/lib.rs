//! Between PDDL and the dispatcher: a plan that is extended a few steps at a time while the robots carry it out.
//!
//! Jobs come from the robots' bids, and the dispatcher decides who does them and which way to go. Each step is applied to
//! the *projection*, the state after all steps so far, and judged by the rules' monitors before it is committed. So the
//! committed steps are always a valid plan, whatever the dispatcher has got wrong. A planner's whole plan is appended in the
//! same way.
//!
//! Internal to lamma, and no interface.

mod charges;
mod closures;
mod floor;
mod independence;
mod interludes;
mod jobs;
mod obstacles;
mod order;
mod outage;
mod pending;
mod probe;
mod projection;
mod restrictions;
mod results;
mod rolling;
mod rules;
mod scope;
mod sequence;
mod site;
mod stays;
mod time_bounds;
mod timed_plan;
mod whole_plan;
mod work_log;

pub use floor::Availability;
pub use lamma_dispatch::{Duty, Retry, Urgency};
pub use outage::{FailingStep, Outage};
pub use pending::{Committed, Kind};
pub use projection::{Semantics, Unended};
pub use rolling::{Outlook, RollingPlan, Situation};
pub use rules::Restraints;
pub use whole_plan::{Misfit, Ordering, Thrift, WholePlan};

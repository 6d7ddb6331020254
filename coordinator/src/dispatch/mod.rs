//! Between PDDL and the dispatcher: a plan that is extended a few steps at a time while the robots carry it out.
//!
//! Jobs come from the robots' bids, and the dispatcher decides who does them and which way to go. Each step is applied to
//! the *projection*, the state after all steps so far, before it is committed. So the committed steps are always a valid
//! plan, whatever the dispatcher has got wrong.

mod floor;
mod order;
mod projection;
mod restrictions;
mod rolling;
mod site;

pub(crate) use lamma_dispatch::{Duty, Urgency};
pub(crate) use projection::{Committed, Kind, Semantics};
pub(crate) use rolling::{Outlook, RollingPlan};

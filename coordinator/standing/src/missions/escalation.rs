//! How far a dispatched mission is among the planners.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_rolling::Outage;

pub(crate) use super::retry::Approach;
use super::retry::Tries;

#[derive(Clone, Debug, Default)]
pub(crate) struct Escalation {
    pub approach: Approach,
    pub tries: Tries,
    /// Its bids came to nothing while something was broken, and may serve it after the repair.
    pub is_due_to_fault: bool,
    /// The robots that are free soonest have no plan for it.
    pub needs_any_robot: bool,
    /// The outages that a plan has run into. The next plan is made to do without them.
    pub obstacles: BTreeSet<Outage>,
    /// The objects of the outdated plans. The dispatcher leaves these robots and places alone.
    pub reserved: BTreeSet<Name>,
}

impl Escalation {
    pub fn to(approach: Approach) -> Escalation {
        Escalation { approach, ..Escalation::default() }
    }
}

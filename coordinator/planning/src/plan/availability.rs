//! The times from which a new plan may use a fact or a number.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;

/// Times count from the plan's start.
#[derive(Clone, Debug, Default)]
pub(crate) struct Availability {
    /// From when on it has its value.
    pub readable: f64,
    /// From when on another step may change it.
    pub writable: f64,
    /// For a counter, such as a station's free slots: when each running step gives its unit back.
    pub returns: Vec<f64>,
}

pub(crate) type Pending = BTreeMap<GroundAtom, Availability>;

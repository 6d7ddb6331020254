//! What a standing team tells the coordinator about a round of a project.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::Condition;
use lamma_pddl::{Name, Urgency};
use lamma_planning::auction::Request;

/// What a project's round knows of its missions.
#[derive(Clone, Debug, Default)]
pub struct Orders {
    /// By the id of a sub-goal: the logical time of its submission, and how urgent it is.
    pub arrived: BTreeMap<String, f64>,
    pub urgencies: BTreeMap<String, Urgency>,
    /// The sub-goals that an earlier plan has left out.
    pub given_up: BTreeSet<usize>,
    /// Where the robots go after their work.
    pub final_places: BTreeMap<Name, Condition>,
    /// The ids of the missions that are new.
    pub news: Vec<String>,
    /// The team had no work before them, so this plan is like a run's first.
    pub is_first: bool,
    /// The kept steps are the result of a search that has just ended, and need only be fitted to the present state.
    pub is_searched: bool,
}

/// What a standing team adds to a run's request.
#[derive(Debug)]
pub(crate) struct Terms {
    /// It has the team's own rules, reserves and running steps.
    pub standing: Request,
    pub orders: Orders,
}

//! What the allocator is asked and what it answers: the terms that allocation, combination and the reasons
//! for failure share.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::Condition;
use lamma_planner::GroundAct;
use serde::{Deserialize, Serialize};

use crate::jobs::index::JobIndex;
use crate::plan::award::Award;
use crate::team::Team;

/// How finely sub-tasks are cut before they are given out. The coarser cuts are what remains when a finer one
/// did not lead to a plan: they lose parallelism and gain certainty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Cut {
    /// Independent parts of a sub-task may go to different robots.
    #[default]
    Parts,
    /// A sub-task stays whole.
    Whole,
    /// The team plans as one actor, sub-task after sub-task, keeping what is reached; what it finds out of
    /// reach is out of reach.
    Team,
}

impl Cut {
    /// The next coarser one.
    pub fn coarser(self) -> Option<Cut> {
        match self {
            Cut::Parts => Some(Cut::Whole),
            Cut::Whole => Some(Cut::Team),
            Cut::Team => None,
        }
    }
}

/// Who decides which robot gets a sub-task.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum AllocationRule {
    /// The shortest makespan, over everybody's bids.
    #[default]
    Shortest,
    /// The language model, where it named robots in its reading: nobody else is asked, whether they can do it or not.
    AsAdvised,
}

/// What one robot plans for at once.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PackageSpec {
    /// Whose.
    pub member: usize,
    /// Its goal.
    pub goal: Condition,
    /// The sub-tasks it serves, by index.
    pub subgoals: Vec<usize>,
    /// Packages it is planned after: by order asked for, by hand-over, or because they are the same
    /// robot's earlier work.
    pub after: Vec<usize>,
    /// Those among them whose order the instruction asks for.
    pub asked_after: Vec<usize>,
    /// A plan to fall back on when the robot's own planning fails.
    #[serde(with = "crate::mission::text::acts")]
    pub fallback: Option<Vec<GroundAct>>,
}

/// The result.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Allocation {
    /// The packages; every `after` points backwards.
    pub packages: Vec<PackageSpec>,
    /// A lower bound of the makespan, in steps.
    pub lower_bound: f64,
    /// Why each part went where it went, where robots have bid.
    #[serde(skip)]
    pub awards: Vec<Award>,
    /// Sub-tasks that are kept to the members whom the person has named for them.
    pub kept_to: BTreeMap<usize, BTreeSet<usize>>,
    /// Why others do what somebody was named for.
    pub notes: Vec<String>,
}

impl Allocation {
    /// The members that serve a sub-task.
    pub fn members_of(&self, subgoal: usize) -> Vec<usize> {
        let mut members: Vec<usize> =
            self.packages.iter().filter(|p| p.subgoals.contains(&subgoal)).map(|p| p.member).collect();
        members.sort_unstable();
        members.dedup();
        members
    }

    /// Who works on each sub-task that is served: whole crews, but no robot that only drives out of the way.
    pub fn workers_by_subgoal(&self, team: &Team, index: &JobIndex) -> BTreeMap<usize, BTreeSet<usize>> {
        let members = BTreeMap::from_iter(team.members.iter().map(|member| &member.name).zip(0..));
        let mut workers: BTreeMap<usize, BTreeSet<usize>> = BTreeMap::new();
        for package in &self.packages {
            let acts = package.fallback.as_deref().unwrap_or_default();
            let work = Vec::from_iter(acts.iter().filter(|act| !index.is_move(&act.action)));
            if work.is_empty() && !acts.is_empty() && package.goal.conjuncts().is_empty() {
                continue;
            }
            let crew = work.iter().flat_map(|act| &act.args).filter_map(|arg| members.get(arg).copied());
            for &subgoal in &package.subgoals {
                workers.entry(subgoal).or_default().extend(crew.clone().chain([package.member]));
            }
        }
        workers
    }
}

/// Why there is no allocation.
#[derive(Clone, Debug, PartialEq)]
pub enum NoAllocation {
    /// Proved: from the world as it is, neither a member nor all together can do it.
    Infeasible(String),
    /// Not the way it was tried; another cut may lead there.
    NotThisWay(String),
    /// Not found within the limits.
    GaveUp(String),
}

//! The rows of the table, and how they are found.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::{GroundCondition, Literal};
use lamma_protocol::timing::Time;

use crate::mission::result::JobId;

#[derive(Clone, Debug)]
pub struct Job {
    /// Such as `treat victim3`. No other job of the table has it.
    pub name: String,
    /// What holds when it is done. A disjunction or an `exists` is one job.
    pub goal: Condition,
    pub ground: GroundCondition,
    /// The sub-goal that plans for it. `None` for a reward that is not worth planning for, and for a part of a benchmark's goal
    /// that the instruction's reading lacks.
    pub subgoal: Option<usize>,
    pub need: Need,
    pub reward: Option<f64>,
    /// The time before which the team does not know of it.
    pub arrives: Time,
    /// The job whose end reveals it.
    pub found_by: Option<JobId>,
}

/// What a job means for the outcome.
#[derive(Clone, Debug, PartialEq)]
pub enum Need {
    Required,
    Optional,
    /// Where this robot ends. It lapses while the robot is lost, and has no row in the result.
    FinalPlace(Name),
}

#[derive(Clone, Debug, Default)]
pub struct Jobs {
    rows: Vec<Job>,
    names: BTreeSet<String>,
    by_goal: BTreeMap<Condition, JobId>,
    by_literal: BTreeMap<Literal, Vec<JobId>>,
    /// The predicates and functions of a site's domain. The site's author has written none of them.
    pub(super) generated: Option<BTreeSet<Name>>,
}

impl std::ops::Index<JobId> for Jobs {
    type Output = Job;

    fn index(&self, id: JobId) -> &Job {
        &self.rows[id.0]
    }
}

impl Jobs {
    /// Adds a row. The others keep their ids. A job that is there already only gains the new one's reward.
    pub fn add(&mut self, mut job: Job) -> JobId {
        if let Some(id) = self.find(&job.goal).filter(|_| !matches!(job.need, Need::FinalPlace(_))) {
            if let Some(reward) = job.reward {
                *self.rows[id.0].reward.get_or_insert(0.0) += reward;
            }
            return id;
        }
        let id = JobId(self.rows.len());
        if self.names.contains(&job.name) {
            job.name = job.goal.to_string();
        }
        self.names.insert(job.name.clone());
        self.by_goal.insert(job.goal.clone(), id);
        for literal in BTreeSet::from_iter(job.ground.literals()) {
            self.by_literal.entry(literal.clone()).or_default().push(id);
        }
        self.rows.push(job);
        id
    }

    pub(super) fn rows_mut(&mut self) -> &mut [Job] {
        &mut self.rows
    }

    pub fn iter(&self) -> impl Iterator<Item = (JobId, &Job)> {
        self.rows.iter().enumerate().map(|(at, job)| (JobId(at), job))
    }

    /// The job with exactly this goal.
    pub fn find(&self, goal: &Condition) -> Option<JobId> {
        self.by_goal.get(goal).copied()
    }

    /// The jobs whose goals mention a literal.
    pub fn wanting(&self, literal: &Literal) -> &[JobId] {
        self.by_literal.get(literal).map_or(&[], Vec::as_slice)
    }

    /// Whether the jobs come from a site file, whose author knows no PDDL.
    pub fn is_site(&self) -> bool {
        self.generated.is_some()
    }
}

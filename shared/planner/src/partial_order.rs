//! A team's steps, and the orderings among them.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::interpreter::GroundAction;
use crate::plan::Literal;

/// A step of a team's plan.
#[derive(Clone, Debug)]
pub struct TeamStep {
    /// Who does it: an index into the team.
    pub agent: usize,
    /// What is done.
    pub action: Arc<GroundAction>,
}

/// Steps in a valid linear order, and for each the steps that must come before it.
#[derive(Clone, Debug)]
pub struct PartialOrder {
    /// The steps, in the linear order they were given.
    pub steps: Vec<TeamStep>,
    /// How long each step takes.
    pub durations: Vec<f64>,
    /// Direct predecessors of each step, by index; transitively reduced.
    pub before: Vec<BTreeSet<usize>>,
    /// Why the order is as it is: who makes what true for whom.
    pub links: Vec<CausalLink>,
}

/// One step relies on what another made true.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CausalLink {
    /// The step that made the literal true; none if it was so at the start.
    pub producer: Option<usize>,
    /// The step that needs it; one past the last step stands for the goal.
    pub consumer: usize,
    /// What is needed.
    pub literal: Literal,
}

impl PartialOrder {
    /// The earliest start of each step when everybody acts as soon as the order allows, in steps.
    pub(crate) fn earliest_starts(&self) -> Vec<f64> {
        let mut starts: Vec<f64> = Vec::with_capacity(self.steps.len());
        for before in &self.before {
            let start = before.iter().map(|&p| starts[p] + self.durations[p]).fold(0.0, f64::max);
            starts.push(start);
        }
        starts
    }

    /// When the last step ends.
    pub fn makespan(&self) -> f64 {
        self.earliest_starts()
            .iter()
            .zip(&self.durations)
            .map(|(start, duration)| start + duration)
            .fold(0.0, f64::max)
    }

    /// For each step: the other agents it waits for, and how many of their steps must be done.
    pub fn gates(&self) -> Vec<Vec<(usize, u32)>> {
        let mut count: Vec<u32> = Vec::new();
        let mut position = Vec::with_capacity(self.steps.len());
        for step in &self.steps {
            if step.agent >= count.len() {
                count.resize(step.agent + 1, 0);
            }
            count[step.agent] += 1;
            position.push(count[step.agent]);
        }
        let gate = |i: usize| {
            let mut needed: std::collections::BTreeMap<usize, u32> = Default::default();
            for &p in &self.before[i] {
                let other = self.steps[p].agent;
                if other != self.steps[i].agent {
                    let done = needed.entry(other).or_insert(0);
                    *done = (*done).max(position[p]);
                }
            }
            needed.into_iter().collect()
        };
        (0..self.steps.len()).map(gate).collect()
    }
}

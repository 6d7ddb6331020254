//! Milestones: the moments at which all facts of a sub-goal hold together, in the middle of a plan.
//!
//! While a plan is ordered, each milestone is a step without effects whose precondition is the sub-goal. The causal links
//! then protect it like any other precondition. Afterwards, the steps behind it wait for those before it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_planner::interpreter::GroundExpr;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, GroundCondition};

use super::model::Model;
use crate::mission::understand::Subgoal;

#[derive(Clone, Debug)]
pub struct Milestone {
    pub subgoal: usize,
    pub goal: GroundCondition,
    /// How many steps of the sequence are done when it is reached.
    pub position: usize,
    /// The milestones that it follows, by index.
    pub after: Vec<usize>,
    /// The steps that first change one of its facts again.
    pub undoers: BTreeSet<usize>,
}

/// For each sub-goal, whether the final state cannot show that it was reached in its turn: it is intermediate, or an
/// intermediate one follows it.
pub(crate) fn needs_milestone(subgoals: &[Subgoal]) -> Vec<bool> {
    let mut needs = Vec::from_iter(subgoals.iter().map(|subgoal| !subgoal.lasting));
    for (index, subgoal) in subgoals.iter().enumerate().rev() {
        if needs[index] {
            subgoal.after.iter().for_each(|&earlier| needs[earlier] = true);
        }
    }
    needs
}

/// Pairs of a running step that serves a milestone's sub-goal, and a step that undoes the milestone.
pub(super) fn after_running(model: &Model, milestones: &[Milestone]) -> Vec<(usize, usize)> {
    let mut pairs = Vec::new();
    for (position, running) in model.running.iter().enumerate() {
        for milestone in milestones.iter().filter(|it| running.subgoals.contains(&it.subgoal)) {
            pairs.extend(milestone.undoers.iter().map(|&step| (position, step)));
        }
    }
    pairs
}

/// A sequence of steps with its milestones among them.
pub(super) struct Interleaved {
    pub steps: Vec<TeamStep>,
    /// For each of these, its index among the plan's own steps; `None` for a milestone.
    own: Vec<Option<usize>>,
    /// The pairs of an earlier and a later milestone, as positions in `steps`.
    pub orderings: Vec<(usize, usize)>,
}

impl Interleaved {
    /// The milestones are in the order in which they are reached.
    pub fn new(model: &Model, steps: &[TeamStep], milestones: &[Milestone]) -> Self {
        let mut all = Interleaved { steps: Vec::new(), own: Vec::new(), orderings: Vec::new() };
        // Only the interpreter can make a ground action, so a small one is emptied.
        let candidates = if milestones.is_empty() { &[] } else { steps };
        let smallest = candidates.iter().min_by_key(|step| step.action.effects.len());
        let blank = smallest.and_then(|step| model.interpreter.instantiate(&step.action.act).ok());
        let mut positions = Vec::new();
        for at in 0..=steps.len() {
            while let Some(milestone) = milestones.get(positions.len()).filter(|it| it.position == at)
                && let Some(mut action) = blank.clone()
            {
                action.act = GroundAct { action: "milestone".into(), args: Vec::new() };
                action.precondition = milestone.goal.clone();
                action.effects.clear();
                action.duration = GroundExpr::Number(0.0);
                let position = all.steps.len();
                all.orderings.extend(milestone.after.iter().map(|&earlier| (positions[earlier], position)));
                // Each has an agent of its own, since the steps of one agent count as ordered.
                let agent = model.team.members.len() + positions.len();
                positions.push(position);
                all.steps.push(TeamStep { agent, action: Arc::new(action) });
                all.own.push(None);
            }
            if let Some(step) = steps.get(at) {
                all.steps.push(step.clone());
                all.own.push(Some(at));
            }
        }
        all
    }

    /// For each of these steps, its value among those of the plan's own steps; `None` for a milestone.
    pub fn spread<'v, T>(&self, values: &'v [T]) -> impl Iterator<Item = Option<&'v T>> {
        self.own.iter().map(|own| own.map(|at| &values[at]))
    }

    /// The precedence constraints among the plan's own steps that follow from those among all.
    pub(crate) fn without_milestones(&self, before: Vec<BTreeSet<usize>>) -> Vec<BTreeSet<usize>> {
        if self.own.iter().all(Option::is_some) {
            return before;
        }
        // For each milestone, the last step of each agent that comes before it.
        let mut awaited: BTreeMap<usize, BTreeMap<usize, usize>> = BTreeMap::new();
        let mut result = Vec::new();
        for (at, direct) in before.into_iter().enumerate() {
            let mut steps = BTreeSet::new();
            for earlier in direct {
                match awaited.get(&earlier) {
                    Some(last) => steps.extend(last.values()),
                    None => steps.extend([earlier]),
                }
            }
            if self.own[at].is_some() {
                result.push(steps.into_iter().filter_map(|step| self.own[step]).collect());
            } else {
                awaited.insert(at, steps.into_iter().map(|step| (self.steps[step].agent, step)).collect());
            }
        }
        result
    }
}

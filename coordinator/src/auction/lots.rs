//! Lots: the parts of sub-goals that are auctioned one by one.

use std::collections::BTreeSet;

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::{GroundCondition, WorldState};

use super::model::Model;
use crate::allocation::{Cut, NoAllocation};
use crate::parts::{condition_from, independent_parts};
use crate::understand::Subgoal;

/// Facts about one object stay together up to so many. More of them are a list of jobs, such as totes for one dock.
const MOST_TOGETHER: usize = 4;

#[derive(Clone, Debug)]
pub(super) struct Lot {
    pub subgoal: usize,
    pub goal: Condition,
    /// The same, without what is static.
    pub ground: GroundCondition,
    /// The objects that it names.
    pub objects: BTreeSet<Name>,
}

impl Lot {
    pub fn new(model: &Model, subgoal: usize, mut ground: GroundCondition) -> Self {
        let goal = condition_from(&ground);
        model.fold(&mut ground);
        Lot { subgoal, objects: named_objects(&goal), goal, ground }
    }

    pub fn holds(&self, model: &Model, state: &WorldState) -> bool {
        model.interpreter.holds(state, &self.ground)
    }

    /// Several at once, counted to the sub-goal of the first.
    pub fn all<'a>(lots: impl IntoIterator<Item = &'a Lot>) -> Lot {
        let all = Vec::from_iter(lots);
        Lot {
            subgoal: all.first().map_or(0, |lot| lot.subgoal),
            goal: Condition::And(all.iter().map(|lot| lot.goal.clone()).collect()),
            ground: GroundCondition::And(all.iter().map(|lot| lot.ground.clone()).collect()),
            objects: all.iter().flat_map(|lot| &lot.objects).cloned().collect(),
        }
    }

    /// A lot for each conjunct, if there are several.
    pub fn split(&self, model: &Model) -> Vec<Lot> {
        match model.interpreter.ground_condition(&self.goal) {
            Ok(GroundCondition::And(parts)) if parts.len() > 1 => {
                parts.into_iter().map(|part| Lot::new(model, self.subgoal, part)).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// The lots of all sub-goals, in their order. Each sub-goal has at least one.
pub(super) fn lots(model: &Model, subgoals: &[Subgoal], cut: Cut) -> Result<Vec<Lot>, NoAllocation> {
    let mut lots = Vec::new();
    for (index, subgoal) in subgoals.iter().enumerate() {
        let ground = model.interpreter.ground_condition(&subgoal.goal);
        let ground = ground.map_err(|e| NoAllocation::GaveUp(format!("\"{}\": {e}", subgoal.text)))?;
        let parts = if cut == Cut::Parts { independent_parts(&ground) } else { Vec::new() };
        if parts.is_empty() {
            lots.push(Lot::new(model, index, ground));
        }
        for part in parts {
            let parts = match part {
                GroundCondition::And(parts) if parts.len() > MOST_TOGETHER || is_list(&parts) => parts,
                whole => vec![whole],
            };
            lots.extend(parts.into_iter().map(|part| Lot::new(model, index, part)));
        }
    }
    Ok(lots)
}

/// Whether all are facts of one predicate.
fn is_list(parts: &[GroundCondition]) -> bool {
    parts.windows(2).all(|pair| match pair {
        [GroundCondition::Literal(a), GroundCondition::Literal(b)] => {
            a.holds && b.holds && a.atom.predicate == b.atom.predicate
        }
        _ => false,
    })
}

/// For each sub-goal, how many others must be reached one after the other before it.
pub(super) fn depths(subgoals: &[Subgoal]) -> Vec<usize> {
    let mut depths: Vec<usize> = Vec::with_capacity(subgoals.len());
    for subgoal in subgoals {
        depths.push(subgoal.after.iter().filter_map(|&p| Some(depths.get(p)? + 1)).max().unwrap_or(0));
    }
    depths
}

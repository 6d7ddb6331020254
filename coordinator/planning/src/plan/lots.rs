//! Lots: the parts of sub-goals that are auctioned one by one.
//!
//! Each sub-goal is grounded, and its derived predicates are unfolded. Under `Cut::Parts`, its conjuncts are then
//! grouped by the object that they are about; otherwise it stays one lot. The work for one lot is a job.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use lamma_bidding::schema::{atoms, named_objects};
use lamma_pddl::Name;
use lamma_pddl::ast::{Axiom, Condition, Term, TypedName};
use lamma_planner::{GroundCondition, Literal, WorldState};
use lamma_structure::{Subjects, fillers};

use super::model::Model;
use crate::mission::parts::{condition_from, parts_by};
use crate::mission::understand::Subgoal;
use crate::plan::allocation::{Cut, NoAllocation};

/// Facts about one object stay together up to so many. More of them are a list of jobs, such as totes for one dock.
const MOST_TOGETHER: usize = 4;
/// How many derived predicates deep a goal is unfolded.
pub(crate) const UNFOLDINGS: usize = 4;

#[derive(Clone, Debug)]
pub struct Lot {
    pub subgoal: usize,
    pub goal: Condition,
    /// `goal` in ground form, with its static parts evaluated.
    pub ground: GroundCondition,
    /// The objects that it names.
    pub objects: BTreeSet<Name>,
    /// Whether it is wanted only for the sake of other lots.
    pub is_implied: bool,
}

impl Lot {
    pub fn new(model: &Model, subgoal: usize, mut ground: GroundCondition) -> Self {
        let goal = condition_from(&ground);
        model.statics().fold(&mut ground);
        Lot { subgoal, objects: named_objects(&goal), goal, ground, is_implied: false }
    }

    pub fn holds(&self, model: &Model, state: &WorldState) -> bool {
        model.interpreter.holds(state, &self.ground)
    }

    /// The conjunction of several lots. It belongs to the sub-goal of the first.
    pub fn all<'a>(lots: impl IntoIterator<Item = &'a Lot>) -> Lot {
        let all = Vec::from_iter(lots);
        Lot {
            subgoal: all.first().map_or(0, |lot| lot.subgoal),
            goal: Condition::And(all.iter().map(|lot| lot.goal.clone()).collect()),
            ground: GroundCondition::And(all.iter().map(|lot| lot.ground.clone()).collect()),
            objects: all.iter().flat_map(|lot| &lot.objects).cloned().collect(),
            is_implied: false,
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
pub fn lots(model: &Model, subgoals: &[Subgoal], cut: Cut) -> Result<Vec<Lot>, NoAllocation> {
    let subjects = LazyCell::new(|| Subjects::of(&model.team.domain));
    let mut lots = Vec::new();
    for (index, subgoal) in subgoals.iter().enumerate() {
        let ground = model.interpreter.ground_condition(&subgoal.goal);
        let ground = ground.map_err(|e| NoAllocation::GaveUp(format!("\"{}\": {e}", subgoal.text)))?;
        let ground = if model.derived.is_empty() { ground } else { unfolded(model, ground, UNFOLDINGS) };
        let parts = match cut {
            // The domain is analysed only if there is something to group.
            Cut::Parts if ground.literals().len() < 2 => parts(&ground, &Subjects::default()),
            Cut::Parts => parts(&ground, &subjects),
            _ => Vec::new(),
        };
        if parts.is_empty() {
            lots.push(Lot::new(model, index, ground));
        }
        lots.extend(parts.into_iter().map(|part| Lot::new(model, index, part)));
    }
    Ok(lots)
}

/// The parts of a goal that become lots.
pub fn parts(goal: &GroundCondition, subjects: &Subjects) -> Vec<GroundCondition> {
    let split = |part| match part {
        GroundCondition::And(parts) if parts.len() > MOST_TOGETHER || is_list(&parts) => parts,
        whole => vec![whole],
    };
    parts_by(goal, subjects).into_iter().flat_map(split).collect()
}

/// The conjunction with each derived fact replaced by what it is derived from, where that is a conjunction too. "The hall
/// is finished" is then a list of tiles, which several robots can share.
pub(crate) fn unfolded(model: &Model, goal: GroundCondition, depth: usize) -> GroundCondition {
    match goal {
        GroundCondition::And(parts) => {
            GroundCondition::And(parts.into_iter().map(|part| unfolded(model, part, depth)).collect())
        }
        GroundCondition::Literal(literal) if depth > 0 && model.derived.contains(&literal.atom.predicate) => {
            match definition(model, &literal) {
                Some(body @ (GroundCondition::And(_) | GroundCondition::Literal(_))) => {
                    unfolded(model, body, depth - 1)
                }
                _ => GroundCondition::Literal(literal),
            }
        }
        other => other,
    }
}

/// What a derived literal means, unless its predicate is recursive.
pub(crate) fn definition(model: &Model, literal: &Literal) -> Option<GroundCondition> {
    let axioms = model.team.domain.axioms.iter().filter(|axiom| axiom.head.name == literal.atom.predicate);
    let mut bodies = Vec::new();
    for Axiom { head, body } in axioms {
        let typed = head.params.iter().zip(&literal.atom.args);
        if atoms(body).any(|atom| atom.predicate == head.name)
            || !typed.clone().all(|(param, arg)| fillers(&model.interpreter, param).contains(arg))
        {
            return None;
        }
        let bound = |param: &TypedName, arg: &Name| {
            Condition::Equal(Term::Variable(param.name.clone()), Term::Constant(arg.clone()))
        };
        let body =
            Condition::And(typed.map(|(param, arg)| bound(param, arg)).chain([body.clone()]).collect());
        bodies.push(Condition::Exists(head.params.clone(), Box::new(body)));
    }
    let meaning =
        if literal.holds { Condition::Or(bodies) } else { Condition::Not(Box::new(Condition::Or(bodies))) };
    let mut ground = model.interpreter.ground_condition(&meaning).ok()?;
    model.statics().fold(&mut ground);
    Some(simplified(ground))
}

/// The condition without conjunctions and disjunctions of one part.
fn simplified(condition: GroundCondition) -> GroundCondition {
    match condition {
        GroundCondition::And(mut parts) | GroundCondition::Or(mut parts) if parts.len() == 1 => {
            simplified(parts.remove(0))
        }
        GroundCondition::And(parts) => GroundCondition::And(parts.into_iter().map(simplified).collect()),
        other => other,
    }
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
pub(crate) fn depths(subgoals: &[Subgoal]) -> Vec<usize> {
    let mut depths: Vec<usize> = Vec::with_capacity(subgoals.len());
    for subgoal in subgoals {
        depths.push(subgoal.after.iter().filter_map(|&p| Some(depths.get(p)? + 1)).max().unwrap_or(0));
    }
    depths
}

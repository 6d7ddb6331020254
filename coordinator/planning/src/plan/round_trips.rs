//! Finds steps that a robot undoes with its next one: it picks a load up and puts it down, or drives there and back.
//!
//! A search that removes and inserts jobs can leave such pairs wherever they do not lengthen the plan.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::GroundAct;
use lamma_planner::interpreter::Outcome;
use lamma_timeline::PlannedStep;

use super::model::Model;

/// The facts that a step changes for good, with their new values.
type Changes = BTreeSet<(GroundAtom, bool)>;

/// The steps without such pairs, and then without only the pairs of work steps, since a robot in traffic may drive there
/// and back to give way. Other steps may need the state in between, so each result has to be validated.
pub(crate) fn without_round_trips(model: &Model, steps: &[PlannedStep]) -> Vec<Vec<PlannedStep>> {
    let mut candidates = Vec::from_iter([true, false].map(|with_moves| undone(model, steps, with_moves)));
    candidates.retain(|needless| !needless.is_empty());
    candidates.dedup();
    let without = |needless: BTreeSet<usize>| {
        let rest = steps.iter().enumerate().filter(|(at, _)| !needless.contains(at));
        rest.map(|(_, step)| step.clone()).collect()
    };
    candidates.into_iter().map(without).collect()
}

/// The indices of the pairs. Once a pair is taken out, its neighbours may form another.
fn undone(model: &Model, steps: &[PlannedStep], with_moves: bool) -> BTreeSet<usize> {
    let mut by_robot: BTreeMap<Option<&Name>, Vec<(usize, Changes)>> = BTreeMap::new();
    let mut needless = BTreeSet::new();
    for (at, step) in steps.iter().enumerate() {
        let act = GroundAct { action: step.action.clone(), args: step.args.clone() };
        // A partner has come for this step, so its way there and back is no pair.
        for partner in step.args.iter().skip(1) {
            by_robot.remove(&Some(partner));
        }
        let earlier = by_robot.entry(step.args.first()).or_default();
        let own = changes(model, &act).filter(|_| with_moves || !model.is_move(&act)).unwrap_or_default();
        let opposite = Changes::from_iter(own.iter().map(|(fact, holds)| (fact.clone(), !holds)));
        match earlier.pop_if(|(_, last)| !own.is_empty() && *last == opposite) {
            Some((last, _)) => needless.extend([last, at]),
            None => earlier.push((at, own)),
        }
    }
    needless
}

fn changes(model: &Model, act: &GroundAct) -> Option<Changes> {
    let mut all = Changes::new();
    for effect in &model.step(act)?.action.effects {
        if let Outcome::Literal(literal) = &effect.outcome {
            all.insert((literal.atom.clone(), literal.holds));
        }
    }
    // A step gives back what it holds while it runs.
    let is_lasting = |(fact, holds): &&(GroundAtom, bool)| !all.contains(&(fact.clone(), !holds));
    Some(all.iter().filter(is_lasting).cloned().collect())
}

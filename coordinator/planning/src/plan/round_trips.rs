//! Finds work that a robot undoes with its next step, such as picking a load up and putting it down again.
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

/// The steps without such pairs, or `None` if they have none. Another robot may need the state between the two steps of
/// a pair, so the result has to be validated.
pub(crate) fn without_round_trips(model: &Model, steps: &[PlannedStep]) -> Option<Vec<PlannedStep>> {
    let mut since_move: BTreeMap<&Name, Vec<(usize, Changes)>> = BTreeMap::new();
    let mut needless = BTreeSet::new();
    for (at, step) in steps.iter().enumerate() {
        let act = GroundAct { action: step.action.clone(), args: step.args.clone() };
        let earlier = since_move.entry(step.args.first()?).or_default();
        if model.is_move(&act) {
            earlier.clear();
            continue;
        }
        let own = changes(model, &act)?;
        let opposite = Changes::from_iter(own.iter().map(|(fact, holds)| (fact.clone(), !holds)));
        match earlier.pop_if(|(_, last)| !own.is_empty() && *last == opposite) {
            Some((last, _)) => needless.extend([last, at]),
            None => earlier.push((at, own)),
        }
    }
    let rest = steps.iter().enumerate().filter(|(at, _)| !needless.contains(at));
    (!needless.is_empty()).then(|| rest.map(|(_, step)| step.clone()).collect())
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

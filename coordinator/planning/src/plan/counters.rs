//! Numbers that steps only count up and down within bounds, such as the robots in a place.
//!
//! Such a counter is a semaphore: a step that uses up room waits only for the steps that have made that room, and steps
//! that cannot cross a bound commute.

use std::collections::{BTreeMap, VecDeque};

use lamma_pddl::ast::{AssignOp, GroundAtom};
use lamma_planner::interpreter::Outcome;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAction, GroundCondition, WorldState};
use lamma_structure::{Linear, margins, shift};

use super::access::{Accesses, Mode, Resource, reads, reads_number};
use super::model::Model;
use super::numbering::AtomId;

/// Less room than this is rounding.
const TOLERANCE: f64 = 1e-9;

/// What one step does with a counter.
struct Use {
    step: usize,
    shift: f64,
    /// What its precondition requires to be at least 0.
    margins: Vec<Linear>,
}

/// For each counter that several robots change: the pairs of an earlier and a later step that keep it within its bounds.
pub(super) fn counters<'a>(
    model: &Model,
    start: &WorldState,
    steps: &[TeamStep],
    accesses: &'a [Accesses<AtomId>],
) -> BTreeMap<&'a Resource<AtomId>, Vec<(usize, usize)>> {
    let mut users: BTreeMap<&Resource<AtomId>, Vec<usize>> = BTreeMap::new();
    for (at, accesses) in accesses.iter().enumerate().take(steps.len()) {
        let numbers = accesses.iter().filter(|(resource, _)| matches!(resource, Resource::Atom(_)));
        numbers.for_each(|(resource, _)| users.entry(resource).or_default().push(at));
    }
    let counter = |(resource, mut users): (&'a Resource<AtomId>, Vec<usize>)| {
        let Resource::Atom(counter) = resource else { return None };
        users.dedup();
        users.iter().find(|&&at| steps[at].agent != steps[users[0]].agent)?;
        let counter = &model.numbering.atom(*counter);
        let uses = users.into_iter().map(|at| Use::of(model, at, &steps[at].action, counter));
        let (uses, initial) = (uses.collect::<Option<Vec<_>>>()?, *start.values.get(counter)?);
        let [lower, upper] = [1.0, -1.0].map(|sign| semaphore(counter, initial, &uses, sign));
        Some((resource, [lower?, upper?].concat()))
    };
    users.into_iter().filter_map(counter).collect()
}

impl Use {
    /// `None` unless the action always adds the same amount, and reads the counter only to compare it with constants.
    fn of(model: &Model, step: usize, action: &GroundAction, counter: &GroundAtom) -> Option<Use> {
        let (mut others, mut bounds) = (Accesses::new(), Vec::new());
        let mut parts = vec![&action.precondition];
        while let Some(part) = parts.pop() {
            if let GroundCondition::And(inner) = part {
                parts.extend(inner);
                continue;
            }
            let own = margins(part);
            let is_bound = |margin: &Linear| margin.factors.len() == 1 && margin.factor(counter) != 0.0;
            match matches!(part, GroundCondition::Compare(..)) && own.first().is_some_and(is_bound) {
                true => bounds.extend(own),
                false => reads(model, part, None, &mut others),
            }
        }
        reads_number(model, &action.duration, &mut others);
        for effect in &action.effects {
            reads(model, &effect.condition, None, &mut others);
            let Outcome::Assign(op, target, value) = &effect.outcome else { continue };
            reads_number(model, value, &mut others);
            let counts = matches!(op, AssignOp::Increase | AssignOp::Decrease) && effect.condition.is_true();
            if target == counter && !counts {
                return None;
            }
        }
        let shift = shift(action, counter).filter(|shift| shift.factors.is_empty())?.constant;
        let is_read = others.contains(&(Resource::Atom(counter.clone()), Mode::Read));
        (!is_read).then_some(Use { step, shift, margins: bounds })
    }
}

/// The orderings that keep `sign` times the counter above one floor, which satisfies all its lower bounds. `None` if the
/// plan itself goes below that floor.
fn semaphore(counter: &GroundAtom, initial: f64, uses: &[Use], sign: f64) -> Option<Vec<(usize, usize)>> {
    let floors = uses.iter().flat_map(|own| {
        let bounds = own.margins.iter().filter(|margin| sign * margin.factor(counter) > 0.0);
        bounds.map(|margin| -margin.constant / margin.factor(counter).abs() + (sign * own.shift).min(0.0))
    });
    let Some(floor) = floors.reduce(f64::max) else { return Some(Vec::new()) };
    let spare = Some(sign * initial - floor).filter(|spare| *spare > -TOLERANCE)?;
    // The room above the floor, oldest first, each part with the step that has made it.
    let mut room = VecDeque::from([(spare, None)]);
    let mut orderings = Vec::new();
    for own in uses {
        let mut needed = -sign * own.shift;
        if needed < 0.0 {
            room.push_back((-needed, Some(own.step)));
        }
        while needed > TOLERANCE {
            let (amount, maker) = room.pop_front()?;
            orderings.extend(maker.map(|maker| (maker, own.step)));
            if amount > needed + TOLERANCE {
                room.push_front((amount - needed, maker));
            }
            needed -= amount;
        }
    }
    Some(orderings)
}

//! What the interpreter finds when it applies a step of a plan, with numbered facts.
//!
//! A new plan is interpreted once. Its times, its trace and its order are then read from the steps' *footprints*.

use lamma_planner::interpreter::{Change, Violation};
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAction, GroundCondition, WorldState};

use super::access::{Accesses, Mode, Resource, accesses};
use super::model::Model;
use super::numbering::AtomId;

/// What a step has used and changed at its position in a plan. The numbers are those of the plan's [`Model`].
#[derive(Clone)]
pub(crate) struct Footprint {
    pub accesses: Box<[(Resource<AtomId>, Mode)]>,
    /// The facts that have changed, and whether each holds afterwards.
    pub facts: Box<[(AtomId, bool)]>,
    /// The functions that were assigned, with their new values.
    pub values: Box<[(AtomId, f64)]>,
}

impl Footprint {
    /// Does the step. On a violation the state stays as it was.
    pub fn apply(model: &Model, state: &mut WorldState, step: &TeamStep) -> Result<Footprint, Violation> {
        let accesses = accesses(model, state, step);
        Ok(Footprint::new(model, accesses, &model.interpreter.apply(state, &step.action)?))
    }

    /// Does the step even if its precondition fails. A step of a timed plan may rely on another that runs meanwhile.
    pub(crate) fn force(model: &Model, state: &mut WorldState, step: &TeamStep) -> Footprint {
        let accesses = accesses(model, state, step);
        let change = model.interpreter.apply(state, &step.action).or_else(|_| {
            let mut forced = GroundAction::clone(&step.action);
            forced.precondition = GroundCondition::TRUE;
            model.interpreter.apply(state, &forced)
        });
        Footprint::new(model, accesses, &change.unwrap_or_default())
    }

    fn new(model: &Model, accesses: Accesses<AtomId>, change: &Change) -> Footprint {
        let added = change.added.iter().map(|fact| (model.numbering.number(fact), true));
        let deleted = change.deleted.iter().map(|fact| (model.numbering.number(fact), false));
        let values = change.values.iter().map(|(function, value)| (model.numbering.number(function), *value));
        Footprint {
            accesses: accesses.into_iter().collect(),
            facts: added.chain(deleted).collect(),
            values: values.collect(),
        }
    }

    pub(crate) fn changes_nothing(&self) -> bool {
        self.facts.is_empty() && self.values.is_empty()
    }

    /// Repeats the step's changes to the atoms that are wanted.
    pub(crate) fn redo(&self, model: &Model, state: &mut WorldState, is_wanted: impl Fn(AtomId) -> bool) {
        for &(id, holds) in self.facts.iter().filter(|(id, _)| is_wanted(*id)) {
            let fact = model.numbering.atom(id);
            if holds {
                state.facts.insert(fact);
            } else {
                state.facts.remove(&fact);
            }
        }
        let values = self.values.iter().filter(|(id, _)| is_wanted(*id));
        state.values.extend(values.map(|&(id, value)| (model.numbering.atom(id), value)));
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use lamma_pddl::ast::{Condition, GroundAtom};
    use lamma_pddl::parse_condition;
    use lamma_tiers::{Tier, in_both_tiers};

    use super::*;
    use crate::mission::understand::Subgoal;
    use crate::plan::access::numbered;
    use crate::plan::draft::Draft;
    use crate::plan::lots::Lot;
    use crate::plan::order::{Demands, order_applied};
    use crate::plan::walks::{Walker, requests};

    const GOALS: [&str; 7] = [
        "(at b y)",
        "(and (lit x) (not (at a x)))",
        "(or (wet z) (at c z))",
        "(and (wet x) (wet y))",
        "(< (water) 2)",
        "(>= (rags) 3)",
        "(shiny x)",
    ];

    /// Three intermediate sub-goals in a row, each as one lot.
    fn mission(model: &Model, walker: &mut Walker) -> (Vec<Subgoal>, Vec<Lot>) {
        let mut part = |index: usize| {
            let goal: Condition = parse_condition(GOALS[walker.below(GOALS.len())]).unwrap();
            let lot = Lot::new(model, index, model.interpreter.ground_condition(&goal).unwrap());
            let subgoal = Subgoal {
                id: String::new(),
                text: String::new(),
                goal,
                after: Vec::from_iter(index.checked_sub(1)),
                lasting: false,
                advice: Vec::new(),
                meant_for: Vec::new(),
                words: Vec::new(),
                final_place: None,
            };
            (subgoal, lot)
        };
        (0..3).map(&mut part).unzip()
    }

    /// The state before each step and after the last, from actions that are instantiated anew.
    fn plain_states(model: &Model, draft: &Draft) -> Vec<WorldState> {
        let mut states = vec![model.start.clone()];
        for act in draft.acts() {
            let mut state = states.last().unwrap().clone();
            model.interpreter.apply(&mut state, &model.interpreter.instantiate(act).unwrap()).unwrap();
            states.push(state);
        }
        states
    }

    in_both_tiers!(footprints_give_the_states_and_milestones_of_the_plain_interpreter);
    fn footprints_give_the_states_and_milestones_of_the_plain_interpreter(tier: Tier) {
        let (mut walker, mut reached_later) = (Walker(2), 0);
        for request in requests() {
            let model = &Model::new(&request).unwrap();
            for _ in 0..tier.pick(30, 1000) {
                let (steps, end) = walker.walk(model);
                let draft = Draft::of(model, steps.iter().map(|step| &step.action.act)).unwrap();
                let states = plain_states(model, &draft);
                assert_eq!((&draft.state, states.last().unwrap()), (&end, &end));

                let mut state = model.start.clone();
                for (at, footprint) in draft.footprints.iter().enumerate() {
                    let named = numbered(model, &accesses(model, &states[at], &draft.steps[at]));
                    assert_eq!(BTreeSet::from_iter(&named), BTreeSet::from_iter(&footprint.accesses));
                    footprint.redo(model, &mut state, |_| true);
                    assert_eq!(state, states[at + 1]);
                }

                let (subgoals, lots) = mission(model, &mut walker);
                let mut from = 0;
                let first_states = lots.iter().map_while(|lot| {
                    from += states[from..].iter().position(|state| lot.holds(model, state))?;
                    Some(from)
                });
                let expected = Vec::from_iter(first_states);
                let milestones = draft.trace(model, &subgoals, &lots).milestones;
                assert_eq!(Vec::from_iter(milestones.iter().map(|it| it.position)), expected);
                reached_later += expected.iter().filter(|&&position| position > 0).count();
            }
        }
        assert!(reached_later > 20, "only {reached_later} sub-goals are reached by a step");
    }

    in_both_tiers!(the_numbers_of_facts_decide_neither_trace_nor_order);
    fn the_numbers_of_facts_decide_neither_trace_nor_order(tier: Tier) {
        let mut walker = Walker(3);
        for request in requests() {
            for _ in 0..tier.pick(10, 300) {
                let models = [(); 2].map(|()| Model::new(&request).unwrap());
                for _ in 0..20 {
                    let spot = ["x", "y", "z"][walker.below(3)];
                    models[1].numbering.number(&match walker.below(3) {
                        0 => GroundAtom::new("at", [["a", "b", "c"][walker.below(3)], spot]),
                        1 => GroundAtom::new("lit", [spot]),
                        _ => GroundAtom::new("wet", [spot]),
                    });
                }
                let (steps, _) = walker.walk(&models[0]);
                let (subgoals, lots) = mission(&models[0], &mut walker);
                let [one, other] = models.each_ref().map(|model| {
                    let draft = Draft::of(model, steps.iter().map(|step| &step.action.act)).unwrap();
                    let trace = draft.trace(model, &subgoals, &lots);
                    let (orderings, milestones) = (&trace.orderings, &trace.milestones);
                    let demands = Demands { goal: &GroundCondition::TRUE, orderings, milestones };
                    let Draft { steps, durations, footprints, end, .. } = draft;
                    let order = order_applied(model, &model.start, steps, durations, &footprints, &demands);
                    (order.before, end, trace.orderings, trace.serves, trace.achievers)
                });
                assert_eq!(one, other);
            }
        }
    }
}

//! Where a plan reaches each lot, and which lot each step serves. Both are read from the plan itself, so they hold
//! whoever made it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::GroundCondition;
use lamma_planner::partial_order::TeamStep;

use super::access::{Accesses, Resource, read, reads, written};
use super::footprint::Footprint;
use super::lots::Lot;
use super::milestone::{Milestone, needs_milestone};
use super::model::Model;
use super::numbering::{AtomId, Map};
use crate::mission::understand::Subgoal;

#[derive(Clone)]
pub struct Trace {
    /// For each lot that comes to hold in its turn: the steps that made it so. If its sub-goal needs a milestone, it
    /// has to go on holding until the sub-goal's other lots do.
    pub achievers: Vec<Option<BTreeSet<usize>>>,
    /// For each step, the lots that it serves.
    pub serves: Vec<BTreeSet<usize>>,
    /// Pairs of steps whose order the sub-goals ask for.
    pub orderings: Vec<(usize, usize)>,
    /// Whether no lot's last step comes before that of a sub-goal which it follows.
    pub is_in_order: bool,
    /// In the order in which they are reached.
    pub milestones: Vec<Milestone>,
}

impl Trace {
    /// The trace of steps from the model's start, which are applied whether or not their preconditions hold.
    pub fn new(model: &Model, subgoals: &[Subgoal], lots: &[Lot], steps: &[TeamStep]) -> Self {
        let mut state = model.start.clone();
        let footprints = Vec::from_iter(steps.iter().map(|step| Footprint::force(model, &mut state, step)));
        Trace::of(model, subgoals, lots, steps, &footprints)
    }

    /// The same for steps that have been applied already.
    pub(crate) fn of(
        model: &Model,
        subgoals: &[Subgoal],
        lots: &[Lot],
        steps: &[TeamStep],
        footprints: &[Footprint],
    ) -> Self {
        let mut trace = Trace {
            achievers: vec![None; lots.len()],
            serves: vec![BTreeSet::new(); steps.len()],
            orderings: Vec::new(),
            is_in_order: true,
            milestones: Vec::new(),
        };
        let mut watchers: Map<Resource<AtomId>, Vec<usize>> = Map::default();
        let mut open: Vec<BTreeSet<usize>> = vec![BTreeSet::new(); subgoals.len()];
        for (index, lot) in lots.iter().enumerate() {
            let mut watched = Accesses::new();
            reads(model, &lot.ground, None, &mut watched);
            watched.into_iter().for_each(|(resource, _)| watchers.entry(resource).or_default().push(index));
            open[lot.subgoal].insert(index);
        }
        let mut followers: Vec<Vec<usize>> = vec![Vec::new(); subgoals.len()];
        for (index, subgoal) in subgoals.iter().enumerate() {
            subgoal.after.iter().for_each(|&earlier| followers[earlier].push(index));
        }
        // For each sub-goal, the steps after which it and all before it are reached.
        let mut marks: Vec<BTreeSet<usize>> = vec![BTreeSet::new(); subgoals.len()];
        let (lots_of, needs_milestone) = (open.clone(), needs_milestone(subgoals));
        // By sub-goal, and by the resources that nothing has changed since: indices of milestones.
        let mut milestone_of: BTreeMap<usize, usize> = BTreeMap::new();
        let mut supported: Map<Resource<AtomId>, Vec<usize>> = Map::default();
        // Only what the lots read is kept up to date in this state.
        let (mut state, mut writer) = (model.start.clone(), Map::default());
        let reads_derived = watchers.contains_key(&Resource::<AtomId>::Derived);
        let is_watched = |id: AtomId| reads_derived || watchers.contains_key(&Resource::Atom(id));
        let mut consumers = Consumers::new(steps.len());
        let achievers = |lot: &Lot, state: &_, writer: &Map<Resource<AtomId>, usize>| -> BTreeSet<usize> {
            let mut used = Accesses::<AtomId>::new();
            reads(model, &lot.ground, Some(state), &mut used);
            read(&used).filter_map(|resource| writer.get(resource).copied()).collect()
        };
        let mut touched: BTreeSet<usize> = (0..lots.len()).collect();
        for at in 0..=steps.len() {
            while let Some(index) = touched.pop_first() {
                let (lot, subgoal) = (&lots[index], &subgoals[lots[index].subgoal]);
                let due =
                    open[lot.subgoal].contains(&index) && subgoal.after.iter().all(|&p| open[p].is_empty());
                if !due || !lot.holds(model, &state) {
                    continue;
                }
                let earlier: BTreeSet<usize> =
                    subgoal.after.iter().flat_map(|&p| &marks[p]).copied().collect();
                let all = achievers(lot, &state, &writer);
                let own: BTreeSet<usize> = all.difference(&earlier).copied().collect();
                trace.is_in_order &= own.is_empty() || earlier.last() < own.last();
                for &step in &own {
                    trace.orderings.extend(earlier.range(..step).map(|&before| (before, step)));
                    trace.serves[step].insert(index);
                }
                marks[lot.subgoal].extend(all.iter().chain(earlier.iter().filter(|e| Some(*e) > own.last())));
                trace.achievers[index] = Some(own);
                open[lot.subgoal].remove(&index);
                if needs_milestone[lot.subgoal] && open[lot.subgoal].is_empty() {
                    let parts = lots_of[lot.subgoal].iter().map(|&part| lots[part].ground.clone());
                    let goal = GroundCondition::And(parts.collect());
                    let mut used = Accesses::new();
                    reads(model, &goal, Some(&state), &mut used);
                    for resource in read(&used) {
                        supported.entry(*resource).or_default().push(trace.milestones.len());
                    }
                    let after = subgoal.after.iter().filter_map(|p| milestone_of.get(p).copied()).collect();
                    milestone_of.insert(lot.subgoal, trace.milestones.len());
                    let (subgoal, undoers) = (lot.subgoal, BTreeSet::new());
                    trace.milestones.push(Milestone { subgoal, goal, position: at, after, undoers });
                }
                touched.extend(followers[lot.subgoal].iter().flat_map(|&s| &open[s]));
            }
            let Some(footprint) = footprints.get(at) else { break };
            consumers.note(at, footprint, &writer);
            let mut undone = BTreeSet::new();
            for resource in written(&footprint.accesses) {
                writer.insert(*resource, at);
                touched.extend(watchers.get(resource).into_iter().flatten());
                undone.extend(supported.swap_remove(resource).into_iter().flatten());
            }
            for milestone in undone {
                let Milestone { subgoal, undoers, .. } = &mut trace.milestones[milestone];
                undoers.insert(at);
                trace.orderings.extend(marks[*subgoal].iter().map(|&before| (before, at)));
            }
            footprint.redo(model, &mut state, is_watched);
            // The apple has left the sink before the tap has run, so it has to be put there again.
            for &index in &touched {
                let lot = &lots[index];
                let is_waiting = needs_milestone[lot.subgoal] && !open[lot.subgoal].is_empty();
                if is_waiting && trace.achievers[index].is_some() && !lot.holds(model, &state) {
                    trace.achievers[index] = None;
                    open[lot.subgoal].insert(index);
                }
            }
        }
        for (index, lot) in lots.iter().enumerate().filter(|(_, lot)| subgoals[lot.subgoal].lasting) {
            // What was undone and done again.
            let again = achievers(lot, &state, &writer).into_iter().filter(|_| lot.holds(model, &state));
            for step in again {
                if trace.serves[step].is_empty() {
                    trace.serves[step].insert(index);
                }
            }
        }
        trace.attribute(model, steps, &consumers);
        trace
    }

    /// A step that achieves no lot serves what the first step that relies on it serves, or else its robot's next one.
    /// A move serves the next one first: another robot may only wait for the place that it leaves.
    fn attribute(&mut self, model: &Model, steps: &[TeamStep], consumers: &Consumers) {
        let mut next = BTreeMap::new();
        for (at, step) in steps.iter().enumerate().rev() {
            let own = next.insert(step.agent, at);
            let consumer = consumers.of_facts[at].or(consumers.of_anything[at]);
            let yields = model.is_move(&step.action.act)
                && consumer.is_some_and(|later| steps[later].agent != step.agent);
            let later = if yields { own.or(consumer) } else { consumer.or(own) };
            if let Some(later) = later.filter(|_| self.serves[at].is_empty()) {
                self.serves[at] = self.serves[later].clone();
            }
        }
    }
}

/// For each step, the first later one that reads what it has written.
struct Consumers {
    /// Only a fact that a step has changed shows its purpose. Every step of a robot may use its battery, or mark it as free.
    of_facts: Vec<Option<usize>>,
    of_anything: Vec<Option<usize>>,
    changed_by: Map<AtomId, usize>,
}

impl Consumers {
    fn new(steps: usize) -> Self {
        Consumers { of_facts: vec![None; steps], of_anything: vec![None; steps], changed_by: Map::default() }
    }

    fn note(&mut self, at: usize, footprint: &Footprint, writer: &Map<Resource<AtomId>, usize>) {
        for resource in read(&footprint.accesses) {
            let Some(&producer) = writer.get(resource) else { continue };
            self.of_anything[producer].get_or_insert(at);
            if let Resource::Atom(atom) = resource
                && let Some(&changer) = self.changed_by.get(atom)
            {
                self.of_facts[changer].get_or_insert(at);
            }
        }
        self.changed_by.extend(footprint.facts.iter().map(|&(atom, _)| (atom, at)));
    }
}

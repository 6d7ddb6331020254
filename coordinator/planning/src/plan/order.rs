//! Orders the steps of a sequential plan only where it must (deordering: Bäckström, "Computational aspects of reordering
//! plans", JAIR 9, 1998). Every interleaving of the result is valid, passes the milestones in
//! their order and reaches the goal.
//!
//! Each step is ordered against its nearest neighbours only, so the time is linear in the plan.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::interpreter::Violation;
use lamma_planner::partial_order::{PartialOrder, TeamStep};
use lamma_planner::{GroundCondition, WorldState};

use super::access::{Accesses, Mode, Resource};
use super::causal::{Explanation, Link};
use super::counters::counters;
use super::footprint::Footprint;
use super::milestone::{Interleaved, Milestone};
use super::model::Model;
use super::numbering::{AtomId, Map};

/// Up to so many steps times robots, constraints that follow from others are removed.
const MOST_REDUCED: usize = 2_000_000;

/// What must hold beyond the steps' own conditions.
pub struct Demands<'a> {
    pub goal: &'a GroundCondition,
    /// Pairs of an earlier and a later step.
    pub orderings: &'a [(usize, usize)],
    /// What must hold on the way, in the order in which it is reached.
    pub milestones: &'a [Milestone],
}

/// For each step, those that must end before it starts.
type Precedence = [BTreeSet<usize>];

/// The partial order of steps that are valid one after the other from `start`.
pub fn order(
    model: &Model,
    start: &WorldState,
    steps: &[TeamStep],
    demands: &Demands<'_>,
) -> Result<PartialOrder, Violation> {
    let (mut state, mut durations, mut footprints) = (start.clone(), Vec::new(), Vec::new());
    for step in steps {
        durations.push(model.interpreter.duration(&state, &step.action)?);
        footprints.push(Footprint::apply(model, &mut state, step)?);
    }
    Ok(order_applied(model, start, steps.to_vec(), durations, &footprints, demands))
}

/// The same for steps that have been applied already.
pub(super) fn order_applied(
    model: &Model,
    start: &WorldState,
    steps: Vec<TeamStep>,
    durations: Vec<f64>,
    footprints: &[Footprint],
    demands: &Demands<'_>,
) -> PartialOrder {
    let interleaved = Interleaved::new(model, &steps, demands.milestones);
    let explanation =
        Explanation::new(model, start, &interleaved.steps, interleaved.spread(footprints), demands.goal);
    let mut before = precedence(model, start, &interleaved.steps, &explanation);
    for &(earlier, later) in &interleaved.orderings {
        before[later].insert(earlier);
    }
    let mut before = interleaved.without_milestones(before);
    for &(earlier, later) in demands.orderings.iter().filter(|(earlier, later)| earlier < later) {
        before[later].insert(earlier);
    }
    reduce(&steps, &mut before);
    PartialOrder { steps, durations, before, links: Vec::new() }
}

/// For each step, those that its conditions and the goal make it wait for.
fn precedence(
    model: &Model,
    start: &WorldState,
    steps: &[TeamStep],
    explanation: &Explanation<'_>,
) -> Vec<BTreeSet<usize>> {
    let mut before = vec![BTreeSet::new(); steps.len()];
    for (links, threats) in explanation.needed_facts() {
        protect(steps, links, threats, &mut before);
    }
    let counters = counters(model, start, steps, &explanation.accesses);
    counters.values().flatten().for_each(|&(earlier, later)| before[later].extend([earlier]));
    keep_conflicts_in_order(
        steps,
        &explanation.accesses,
        |resource| counters.contains_key(resource),
        &mut before,
    );
    before
}

/// Orders the producers of one fact before their consumers. A threat stays after the consumers before it, and before the
/// next producer; one between a producer and a consumer has been confronted.
fn protect(steps: &[TeamStep], links: &[Link], threats: &[usize], before: &mut Precedence) {
    // For each producer, the last consumer of each robot. The goal has no robot.
    let mut consumers: BTreeMap<Option<usize>, BTreeMap<Option<usize>, usize>> = BTreeMap::new();
    for &Link { consumer, producer } in links {
        let robot = steps.get(consumer).map(|step| step.agent);
        consumers.entry(producer).or_default().insert(robot, consumer);
        if let Some(before) = before.get_mut(consumer) {
            before.extend(producer);
        }
    }
    for &threat in threats {
        let earlier =
            consumers.range(..Some(threat)).next_back().into_iter().flat_map(|(_, last)| last.values());
        if earlier.clone().any(|&consumer| consumer > threat) {
            continue;
        }
        before[threat].extend(earlier.filter(|&&consumer| consumer != threat));
        match consumers.range(Some(threat)..).next() {
            Some((&Some(producer), _)) if producer != threat => drop(before[producer].insert(threat)),
            _ => {}
        }
    }
}

/// The steps that last used one resource in one way, and those before them: the last of each robot.
#[derive(Default)]
struct Users {
    mode: Option<Mode>,
    current: BTreeMap<usize, usize>,
    previous: BTreeMap<usize, usize>,
}

/// Steps that use a robot, derived facts or a number other than a counter in conflicting ways keep their order.
fn keep_conflicts_in_order(
    steps: &[TeamStep],
    accesses: &[Accesses<AtomId>],
    is_counter: impl Fn(&Resource<AtomId>) -> bool,
    before: &mut Precedence,
) {
    let mut users: Map<&Resource<AtomId>, Users> = Map::default();
    for (at, (step, accesses)) in steps.iter().zip(accesses).enumerate() {
        for (resource, mode) in accesses.iter().filter(|(resource, _)| !is_counter(resource)) {
            let users = users.entry(resource).or_default();
            if users.mode.replace(*mode).is_some_and(|last| last.conflicts(*mode)) {
                users.previous = std::mem::take(&mut users.current);
            }
            before[at].extend(users.previous.values().filter(|&&earlier| earlier != at));
            users.current.insert(step.agent, at);
        }
    }
}

/// The transitive reduction, by vector clocks.
fn reduce(steps: &[TeamStep], before: &mut Precedence) {
    let robots = steps.iter().map(|step| step.agent + 1).max().unwrap_or(0);
    if steps.len() * robots > MOST_REDUCED {
        return;
    }
    // For each step and robot: one more than the robot's last step that is known to be done by then.
    let mut clocks: Vec<Vec<u32>> = Vec::with_capacity(steps.len());
    for (at, direct) in before.iter_mut().enumerate() {
        let mut clock = vec![0; robots];
        for earlier in std::mem::take(direct).into_iter().rev() {
            if clock[steps[earlier].agent] <= earlier as u32 {
                clock.iter_mut().zip(&clocks[earlier]).for_each(|(own, other)| *own = (*own).max(*other));
                direct.insert(earlier);
            }
        }
        clock[steps[at].agent] = at as u32 + 1;
        clocks.push(clock);
    }
}

#[cfg(test)]
mod tests {
    use lamma_planner::Literal;
    use lamma_tiers::{Tier, in_both_tiers};

    use super::*;
    use crate::plan::walks::{Walker, requests};

    in_both_tiers!(every_interleaving_of_a_random_walk_is_valid_and_reaches_its_goal);
    fn every_interleaving_of_a_random_walk_is_valid_and_reaches_its_goal(tier: Tier) {
        let mut walker = Walker(1);
        let (mut parallel, mut all) = (0.0, 0.0);
        for request in requests() {
            let model = Model::new(&request).unwrap();
            for _ in 0..tier.pick(10, 300) {
                let (steps, state) = walker.walk(&model);
                let facts = state.facts.iter().filter(|_| walker.below(2) == 0);
                let literals =
                    facts.map(|atom| GroundCondition::Literal(Literal { atom: atom.clone(), holds: true }));
                let goal = GroundCondition::And(literals.collect());
                let demands = Demands { goal: &goal, orderings: &[], milestones: &[] };
                let order = order(&model, &model.start, &steps, &demands).unwrap();
                (parallel, all) = (parallel + order.makespan(), all + steps.len() as f64);
                for _ in 0..10 {
                    let (mut now, mut done) = (model.start.clone(), BTreeSet::new());
                    while done.len() < steps.len() {
                        let is_ready = |at: &usize| !done.contains(at) && order.before[*at].is_subset(&done);
                        let ready = Vec::from_iter((0..steps.len()).filter(is_ready));
                        let next = ready[walker.below(ready.len())];
                        model.interpreter.apply(&mut now, &steps[next].action).unwrap();
                        done.insert(next);
                    }
                    assert!(model.interpreter.holds(&now, &goal) && now.values == state.values, "{goal}");
                }
            }
        }
        assert!(
            tier.is_quick() || parallel < 0.9 * all,
            "{parallel} of {all} steps are done one after the other"
        );
    }
}

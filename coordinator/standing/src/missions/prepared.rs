//! A plan that a standing team has made for one mission while the others go on, kept until it is handed out.
//!
//! For an ordered mission, `steps_for` cuts out the part that its next sub-goals need. A *gate* is a precedence
//! constraint.

use lamma_planner::WorldState;
use lamma_planning::plan::team_plan::{TeamPlan, TimedStep};
use lamma_protocol::message::{Gate, Step};
use lamma_protocol::{Awaited, Waits};

/// A plan for one mission, and the state that it starts from.
#[derive(Debug)]
pub(crate) struct Prepared {
    pub plan: TeamPlan,
    pub state: WorldState,
}

impl Prepared {
    /// Whether it only has robots look for what is hidden.
    pub(crate) fn is_search(&self) -> bool {
        self.plan.ends.is_empty() && !self.plan.timeline.is_empty()
    }

    /// The steps that these sub-goals need.
    pub(crate) fn steps_for(&self, subgoals: &[usize]) -> Vec<&TimedStep> {
        let TeamPlan { steps, timeline, ends, .. } = &self.plan;
        let own = ends.iter().filter(|end| end.subgoals.iter().any(|it| subgoals.contains(it)));
        let mut wanted = Vec::from_iter(own.map(|end| (end.member, end.done.index())));
        let mut counts = vec![0; steps.len()];
        while let Some((member, count)) = wanted.pop() {
            let gates = steps[member].iter().take(count).skip(counts[member]).flat_map(awaited_steps);
            wanted.extend(gates.map(|gate| (gate.agent.index(), gate.done.index())));
            counts[member] = counts[member].max(count);
        }
        let is_needed = |step: &&TimedStep| step.index.index() < counts[step.member];
        // A plan that keeps to the clock does not say what a step waits for, so all that begins meanwhile is needed.
        if steps.iter().flatten().any(|step| step.slot.is_some_and(|slot| !slot.flexible)) {
            let end = timeline.iter().filter(is_needed).map(|it| it.start + it.duration).fold(0.0, f64::max);
            return timeline.iter().filter(|step| is_needed(step) || step.start < end).collect();
        }
        timeline.iter().filter(is_needed).collect()
    }
}

/// The steps that `step` waits for before it can begin or end.
fn awaited_steps(step: &Step) -> impl Iterator<Item = Gate> {
    let Waits { begin, end } = step.waits.clone();
    let overlapping = begin.into_iter().chain(end).filter_map(|awaited| match awaited {
        Awaited::Begin(gate) | Awaited::End(gate) => Some(gate),
        Awaited::Literal(_) | Awaited::LiteralsUntil(_) | Awaited::Earlier(_) => None,
    });
    step.gates.iter().copied().chain(overlapping)
}

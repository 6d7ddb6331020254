//! The team's plan as it is handed out: each robot's steps, with gates and times.
//!
//! A *gate* is a precedence constraint: a step waits until another robot has done so many steps. A *package* is a run
//! of one member's steps that serve the same parts of the goal.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_planner::partial_order::PartialOrder;
use lamma_protocol::message::{Act, Gate, Step};
use lamma_protocol::{AgentId, Awaited, StepIndex, Waits};
use serde::{Deserialize, Serialize};

use crate::team::Team;

/// The team's plan, ready to be handed out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TeamPlan {
    /// Each member's steps, in roster order.
    pub steps: Vec<Vec<Step>>,
    /// All steps in a valid linear order, with their earliest start.
    pub timeline: Vec<TimedStep>,
    /// When each package is done.
    pub ends: Vec<PackageEnd>,
    /// The logical time at which the last step ends if everybody acts as soon as the order allows.
    pub makespan: f64,
}

/// The packages of a plan that have steps, by their ends.
pub struct Jobs(BTreeMap<(usize, StepIndex), usize>);

impl TeamPlan {
    pub fn jobs(&self) -> Jobs {
        let ends = self.ends.iter().enumerate().filter(|(_, end)| !end.idle);
        Jobs(ends.map(|(job, end)| ((end.member, end.done), job)).collect())
    }
}

impl Jobs {
    /// The position in [`TeamPlan::ends`] of the package that has this step.
    pub fn of(&self, member: usize, step: StepIndex) -> Option<usize> {
        Some(*self.0.range((member, step.next())..(member + 1, StepIndex(0))).next()?.1)
    }
}

/// A package is done when its member has done so many steps.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PackageEnd {
    /// The sub-tasks it serves, by index.
    pub subgoals: Vec<usize>,
    /// The member that does the package.
    pub member: usize,
    /// Steps of the member up to its end.
    pub done: StepIndex,
    /// Whether the package has no steps of its own, since nothing was left to do for it.
    pub idle: bool,
    /// The sub-task after which it tidies up. `subgoals` may have a later one, whose end waits for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub restores: Option<usize>,
}

/// A step on the timeline.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TimedStep {
    /// Earliest start.
    pub start: f64,
    /// How long it takes.
    pub duration: f64,
    /// Which member.
    pub member: usize,
    /// Which of its steps.
    pub index: StepIndex,
    /// What is done.
    pub act: Act,
}

/// The order as steps with gates, for each member.
pub fn team_plan(team: &Team, order: &PartialOrder, ends: Vec<PackageEnd>) -> TeamPlan {
    TeamPlan { ends, ..team_plan_after(team, order, &vec![BTreeSet::new(); order.steps.len()], &[]) }
}

/// Like [`team_plan`], after steps that are still running. `awaited` has those that each step waits for, as indices
/// into their `ends`.
pub(crate) fn team_plan_after(
    team: &Team,
    order: &PartialOrder,
    awaited: &[BTreeSet<usize>],
    ends: &[f64],
) -> TeamPlan {
    let gates = order.gates();
    let mut starts: Vec<f64> = Vec::with_capacity(order.steps.len());
    for (before, awaited) in order.before.iter().zip(awaited) {
        let own = before.iter().map(|&earlier| starts[earlier] + order.durations[earlier]);
        starts.push(own.chain(awaited.iter().map(|&running| ends[running])).fold(0.0, f64::max));
    }
    let mut steps: Vec<Vec<Step>> = vec![Vec::new(); team.members.len()];
    let mut timeline = Vec::with_capacity(order.steps.len());
    for (i, step) in order.steps.iter().enumerate() {
        let ground = &step.action.act;
        let act = Act::new(&ground.action, &ground.args);
        let gates = gates[i]
            .iter()
            .map(|&(agent, done)| Gate { agent: AgentId(agent as u16), done: StepIndex(done) });
        let index = StepIndex(steps[step.agent].len() as u32);
        let (start, duration) = (starts[i], order.durations[i]);
        timeline.push(TimedStep { start, duration, member: step.agent, index, act: act.clone() });
        let waits =
            Waits { begin: awaited[i].iter().copied().map(Awaited::Earlier).collect(), end: Vec::new() };
        steps[step.agent].push(Step { waits, ..Step::new(act, gates.collect()) });
    }
    timeline.sort_by(|a, b| a.start.total_cmp(&b.start).then(a.member.cmp(&b.member)));
    let makespan = timeline.iter().map(|step| step.start + step.duration).fold(0.0, f64::max);
    TeamPlan { steps, timeline, ends: Vec::new(), makespan }
}

/// The act as the planner knows it.
pub fn ground_act(act: &Act) -> lamma_planner::GroundAct {
    lamma_planner::GroundAct::new(act.action.as_str(), act.args.iter().map(String::as_str))
}

/// The state of the world from its facts.
pub fn world_state(facts: &BTreeSet<GroundAtom>) -> WorldState {
    WorldState { facts: facts.clone(), values: Default::default() }
}

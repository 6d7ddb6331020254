//! Planning for the whole team at once, without an auction. Deprecated released API, which wraps
//! `optimise::plan_jointly`.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::Timing;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::{Countdown, MakespanLimits};
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::optimise;
use lamma_planning::plan::allocation::{Allocation, Cut, NoAllocation, PackageSpec};
use lamma_planning::plan::lots::lots;
use lamma_planning::plan::model::Model;
use lamma_planning::plan::request::{Effort, Request};
use lamma_planning::plan::task::DecomposedTask;
use lamma_planning::plan::team_plan::PackageEnd;
use lamma_planning::team::Team;
use lamma_protocol::StepIndex;

use super::team_plan::TeamPlan;

/// What there is to plan.
#[derive(Clone, Debug)]
pub struct JointInput {
    /// The team.
    pub team: Arc<Team>,
    /// Members that are alive, by index.
    pub available: Vec<usize>,
    /// What holds now.
    pub facts: BTreeSet<GroundAtom>,
    /// What shall hold at the end.
    pub goal: Condition,
    /// How long the search may take, in milliseconds.
    pub time_ms: u64,
    /// What may be spent on a shorter schedule and a better bound once a plan is found.
    pub makespan: MakespanLimits,
}

/// The team's plan and what is known about it.
#[derive(Clone, Debug, PartialEq)]
pub struct JointPlan {
    /// The plan, ready to be handed out.
    pub plan: TeamPlan,
    /// Who takes part, and the bound.
    pub allocation: Allocation,
    /// What holds at its end.
    pub end: BTreeSet<GroundAtom>,
}

/// Plans. The same input gives the same plan, unless the time runs out.
pub fn plan_jointly(input: &JointInput, cancel: &AtomicBool) -> Result<JointPlan, NoAllocation> {
    plan_timed(input, &Timing::default(), 0.0, cancel)
}

/// Plans any task for the whole team at the time `now`. The current numbers are those of `input.team`.
///
/// A robot does one step at a time, unless one step needs another. "Infeasible" is proved of the task as written.
pub fn plan_timed(
    input: &JointInput,
    timing: &Timing,
    now: f64,
    cancel: &AtomicBool,
) -> Result<JointPlan, NoAllocation> {
    let request = Request {
        timing: Arc::new(timing.clone()),
        available: Vec::from_iter(BTreeSet::from_iter(input.available.iter().copied())),
        now,
        subgoals: MissionSpec::of_goal(&input.goal).subgoals,
        ma_pddl: true,
        improvement: Some(input.makespan.clone()),
        effort: Effort::Thorough,
        ..Request::new(input.team.clone(), input.team.state(input.facts.clone()))
    };
    let model = Model::new(&request).map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
    let task = DecomposedTask::new(&request, &model, lots(&model, &request.subgoals, Cut::Whole)?, cancel);
    let plan = optimise::plan_jointly(&task, Countdown::from(Duration::from_millis(input.time_ms)))?;
    Ok(JointPlan::of(TeamPlan::of(plan.schedule), &input.goal, plan.end.facts, plan.bound))
}

impl JointPlan {
    /// Every robot that has steps gets one package, for the whole goal.
    fn of(mut plan: TeamPlan, goal: &Condition, end: BTreeSet<GroundAtom>, lower_bound: f64) -> Self {
        let mut packages = Vec::new();
        for (member, steps) in plan.steps.iter().enumerate().filter(|(_, steps)| !steps.is_empty()) {
            packages.push(PackageSpec {
                member,
                goal: goal.clone(),
                subgoals: vec![0],
                after: Vec::new(),
                asked_after: Vec::new(),
                fallback: None,
            });
            plan.ends.push(PackageEnd {
                subgoals: vec![0],
                member,
                done: StepIndex(steps.len() as u32),
                idle: false,
            });
        }
        JointPlan { plan, allocation: Allocation { packages, lower_bound, ..Allocation::default() }, end }
    }
}

//! How short a team's plan can be: the joint task, and bounds of its makespan.
//!
//! The *joint task* has the actions of all available robots, so that one search plans for them together. `Scheduler`
//! here is the planner's search for short parallel schedules, not the coordinator's scheduler of jobs. A *floor* is a
//! lower bound.

pub(crate) mod critical_path;

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::heuristic::{Costs, Estimate, Heuristic, LandmarkCut};
use lamma_planner::{GroundLimits, Makespan, MakespanLimits, Milestone, OperatorId, Plan, Scheduler, Task};

use crate::plan::stages::PlanningStage;
use crate::proof::travel_bound::travel_floor;
use crate::team::Team;
use crate::team::problem::joint_problem;

/// The most sets of robots whose work is examined for a bound. More may raise the bound, and take longer.
const SETS: usize = 32;
/// Large tasks get fewer sets: the number of sets times the number of operators stays near this limit.
const OPERATORS_IN_ALL_SETS: usize = 50_000;

/// The task of the whole team as one actor, grounded.
#[derive(Debug)]
pub struct JointTask {
    /// The task.
    pub task: Task,
    /// Whose each operator is: an index into the team.
    pub member_of: Vec<u32>,
    members: u32,
    /// Whether some steps occupy no robot. The robots' work then bounds nothing.
    has_equipment: bool,
}

impl JointTask {
    /// Grounds the task of the `available` members. Errors in words if it cannot be grounded or some operator
    /// is nobody's.
    pub fn new(
        team: &Team,
        available: &[usize],
        facts: &BTreeSet<GroundAtom>,
        goal: &Condition,
    ) -> Result<Self, String> {
        JointTask::within(team, available, facts, goal, &GroundLimits::default())
    }

    /// As [`JointTask::new`], under these limits on grounding.
    pub(crate) fn within(
        team: &Team,
        available: &[usize],
        facts: &BTreeSet<GroundAtom>,
        goal: &Condition,
        limits: &GroundLimits<'_>,
    ) -> Result<Self, String> {
        let (domain, skills) = team.joint(available);
        let problem = joint_problem(team, facts, &skills, goal);
        let task = lamma_planner::ground::ground(&domain, &problem, limits).map_err(|e| e.to_string())?;
        let operators = (0..task.operators.len() as u32).map(OperatorId);
        let member_of = operators
            .map(|operator| {
                let act = task.act(operator);
                let member = act.args.first().and_then(|name| team.member(name));
                member
                    .map(|m| m as u32)
                    .ok_or_else(|| format!("the first argument of {act} is not a team member"))
            })
            .collect::<Result<_, _>>()?;
        let has_equipment = team.equipment_actions().next().is_some();
        Ok(JointTask { task, member_of, members: available.len() as u32, has_equipment })
    }

    /// The cheap lower bound: the larger of two admissible ones.
    ///
    /// - The depth of the relaxed plan of the whole team (h_max with unit costs, Bonet & Geffner, "Planning as
    ///   heuristic search", AIJ 129, 2001): in every time step each robot does at most one action, and without
    ///   deletes nothing gets in the way.
    /// - The work, shared out: the landmark cut (Helmert & Domshlak, ICAPS 2009) bounds the number of actions of
    ///   any plan, and so many robots do at most so many actions in a time step.
    ///
    /// `None` if the goal is out of reach.
    pub fn floor(&self) -> Option<u32> {
        let depth = lamma_planner::hmax_unit(&self.task)?;
        if self.has_equipment {
            return Some(depth);
        }
        let work = match LandmarkCut::new(&self.task, Costs::Unit).estimate(&self.task.init, &mut Vec::new())
        {
            Estimate::Cost(actions) => actions,
            Estimate::DeadEnd => 0,
        };
        Some(depth.max(work.div_ceil(self.members.max(1))))
    }

    /// A shorter schedule than the plan's, which takes `makespan` steps, and a bound of at least `floor` (a proved
    /// one). `None` if the goal is out of reach.
    pub(crate) fn improve(
        &self,
        plan: &Plan,
        makespan: u32,
        floor: u32,
        limits: &MakespanLimits,
        cancel: &AtomicBool,
    ) -> Option<Makespan> {
        let scheduler = Scheduler::new(&self.task, &self.member_of)?;
        // A bound above a plan that is known would be a fault of the proof; never print one.
        let from = floor.max(self.work(&scheduler)).min(makespan);
        if from == makespan {
            return Some(self.proved(Makespan { lower_bound: Some(from), schedule: None }, floor));
        }
        let operators = self.task.trace(plan).unwrap_or_default();
        let uses_auction = !PlanningStage::GoalAuction.is_off();
        Some(
            self.proved(
                scheduler.improve_with(uses_auction, &operators, makespan, from, limits, cancel),
                floor,
            ),
        )
    }

    /// The scheduler gives every step to a robot, so with equipment it proves no more than the `known` bound.
    fn proved(&self, found: Makespan, known: u32) -> Makespan {
        let lower_bound =
            found.lower_bound.map(|bound| if self.has_equipment { bound.min(known) } else { bound });
        Makespan { lower_bound, ..found }
    }

    /// The bound from the work of some of the team.
    fn work(&self, scheduler: &Scheduler<'_>) -> u32 {
        scheduler.work((OPERATORS_IN_ALL_SETS / self.task.operators.len().max(1)).clamp(1, SETS))
    }

    /// [`JointTask::floor`], or [`travel_floor`] if that says more.
    pub(crate) fn floor_of(&self, team: &Team, facts: &BTreeSet<GroundAtom>) -> Option<u32> {
        let travelled = team.travel.as_ref().and_then(|travel| travel_floor(&self.task, travel, team, facts));
        Some(self.floor()?.max(travelled.unwrap_or(0)))
    }

    /// The shortest schedule of at least `from` (a proved bound) and less than `below` steps that keeps the order
    /// of `milestones`, or how far the bound could be raised within the limits. `None` if the goal is out of reach.
    pub fn shortest(
        &self,
        milestones: &[Milestone],
        from: u32,
        below: Option<u32>,
        limits: &MakespanLimits,
        cancel: &AtomicBool,
    ) -> Option<Makespan> {
        self.shortest_without(&[], milestones, from, below, limits, cancel)
    }

    /// [`JointTask::shortest`], without the operators that are `left_out` (one flag for each, or none at all).
    pub(crate) fn shortest_without(
        &self,
        left_out: &[bool],
        milestones: &[Milestone],
        from: u32,
        below: Option<u32>,
        limits: &MakespanLimits,
        cancel: &AtomicBool,
    ) -> Option<Makespan> {
        let mut scheduler = Scheduler::in_order(&self.task, &self.member_of, milestones)?;
        scheduler.leave_out(|operator| left_out.get(operator.index()).is_some_and(|out| *out));
        let least = from.max(self.work(&scheduler)).min(below.unwrap_or(u32::MAX));
        Some(self.proved(scheduler.shortest(least, below, limits, cancel), from))
    }
}

/// [`JointTask::floor_of`] a team in a state; `None` if the goal is out of reach.
pub fn makespan_lower_bound(
    team: &Team,
    available: &[usize],
    facts: &BTreeSet<GroundAtom>,
    goal: &Condition,
) -> Option<u32> {
    JointTask::new(team, available, facts, goal).ok()?.floor_of(team, facts)
}

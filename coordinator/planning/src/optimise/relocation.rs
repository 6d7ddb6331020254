//! Local search on the steps themselves, for where the fewest steps are not the best plan: ways take time, or steps cost.
//!
//! Some consecutive steps of a robot are left out, done at another place of the order, or done by another robot. The
//! first change that gives a better plan is kept, until none does or the budget is spent.

use std::collections::BTreeMap;

use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, WorldState};

use super::milestones::{Reserved, may_replan};
use super::space::Space;
use super::{Optimiser, Proposal};
use crate::mission::result::Origin;
use crate::plan::Plan;
use crate::plan::draft::Draft;
use crate::plan::stages::PlanningStage;

/// The most steps that are moved together: going somewhere, taking something, and bringing it elsewhere through a door.
const LONGEST_BLOCK: usize = 6;
/// Steps that are replayed in all: a fraction of a second.
const BUDGET: usize = 30_000;
/// Checking and ordering a plan replays it about so often.
const REPLAYS: usize = 4;
/// The budget does not get a longer plan far.
const MOST_STEPS: usize = 200;

pub(crate) struct Relocation;

impl Optimiser for Relocation {
    fn stage(&self) -> PlanningStage {
        PlanningStage::Relocation
    }

    fn suits(&self, space: &Space<'_>, plan: &Plan) -> bool {
        let task = space.task;
        (space.team.travel.is_some() || !task.model.objective.is_makespan())
            && plan.steps.len() <= MOST_STEPS
            && may_replan(task)
            && task.request.subgoals.iter().all(|subgoal| subgoal.after.is_empty())
    }

    fn propose(&self, space: &Space<'_>, plan: &Plan) -> Proposal {
        let mut search = Search { space, reserved: Reserved::of(space.task), budget: BUDGET };
        let mut best: Option<Plan> = None;
        while let Some(better) = search.better(best.as_ref().unwrap_or(plan)) {
            best = Some(better);
        }
        Proposal { plan: best, bound: 0 }
    }
}

struct Search<'a> {
    space: &'a Space<'a>,
    reserved: Reserved,
    budget: usize,
}

impl Search<'_> {
    /// The steps are tried in their given order, and then in the order of their starts. Only there can a robot that waits
    /// for another one take over the step that it waits for.
    fn better(&mut self, plan: &Plan) -> Option<Plan> {
        self.first_better(&plan.steps, plan).or_else(|| {
            let in_time = Draft::of(self.space.task.model, &plan.acts())?;
            let is_same = in_time.acts().eq(plan.steps.iter().map(|step| &step.action.act));
            if is_same { None } else { self.first_better(&in_time.steps, plan) }
        })
    }

    fn first_better(&mut self, order: &[TeamStep], plan: &Plan) -> Option<Plan> {
        let model = self.space.task.model;
        let mut states = vec![model.start.clone()];
        for step in order {
            let mut next = states.last()?.clone();
            model.interpreter.apply(&mut next, &step.action).ok()?;
            states.push(next);
        }
        for block in blocks(order) {
            let moved = Vec::from_iter(block.iter().map(|&at| order[at].clone()));
            let rest = (0..order.len()).filter(|at| !block.contains(at));
            let rest = Vec::from_iter(rest.map(|at| order[at].clone()));
            let by_each = Vec::from_iter(self.space.members.iter().filter_map(|&m| self.done_by(m, &moved)));
            let insertions =
                (0..=rest.len()).flat_map(|at| by_each.iter().map(move |steps| (at, &steps[..])));
            for (at, inserted) in [(block[0], &[][..])].into_iter().chain(insertions) {
                if self.budget == 0 || self.space.is_over() {
                    return None;
                }

                let (steps, first) = ([&rest[..at], inserted, &rest[at..]].concat(), at.min(block[0]));
                let changed = self.evaluate(&steps, &states[..=first], plan);
                if let Some(better) = changed.filter(|changed| changed.score(model) < plan.score(model)) {
                    return Some(better);
                }
            }
        }
        None
    }

    /// The same steps by a member, if it can and may do them.
    fn done_by(&self, member: usize, steps: &[TeamStep]) -> Option<Vec<TeamStep>> {
        let model = self.space.task.model;
        let step = |step: &TeamStep| {
            let mut act: GroundAct = step.action.act.clone();
            act.args[0] = model.name(member).clone();
            let step = model.step(&act)?;
            let effects = Vec::from_iter(step.action.literal_effects().map(|(_, effect)| effect));
            let is_allowed = !self.reserved.forbids(member, effects.into_iter());
            is_allowed.then_some(step)
        };
        steps.iter().map(step).collect()
    }

    /// The plan of these steps, if they are one and may beat `best`. `states` are those before its first steps.
    fn evaluate(&mut self, steps: &[TeamStep], states: &[WorldState], best: &Plan) -> Option<Plan> {
        let (task, model) = (self.space.task, self.space.task.model);
        let mut state = states.last()?.clone();
        let mut busy: BTreeMap<usize, f64> = BTreeMap::new();
        for (at, step) in steps.iter().enumerate() {
            let time = busy.entry(step.agent).or_default();
            *time += model.interpreter.duration(states.get(at).unwrap_or(&state), &step.action).ok()?;
            if model.objective.is_makespan() && *time > best.makespan() {
                return None;
            }
            if at + 1 >= states.len() {
                self.budget = self.budget.saturating_sub(1);
                model.interpreter.apply(&mut state, &step.action).ok()?;
            }
        }
        let cost = model.objective.between(&model.start, &state, busy.into_values().fold(0.0, f64::max));
        if cost > best.score(model).objective
            || !task.lasting().all(|lot| task.lots[lot].holds(model, &state))
        {
            return None;
        }
        self.budget = self.budget.saturating_sub(REPLAYS * steps.len());
        let draft = Draft::of(model, steps.iter().map(|step| &step.action.act))?;
        Plan::new(task, draft, best.origin.max(Origin::Improved)).ok()
    }
}

/// The positions of consecutive steps of one robot, the longest first: an errand is better moved whole.
fn blocks(steps: &[TeamStep]) -> Vec<Vec<usize>> {
    let mut by_robot: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    steps.iter().enumerate().for_each(|(at, step)| by_robot.entry(step.agent).or_default().push(at));
    let of_length =
        |length| by_robot.values().flat_map(move |own| own.windows(length).map(<[usize]>::to_vec));
    (1..=LONGEST_BLOCK).rev().flat_map(of_length).collect()
}

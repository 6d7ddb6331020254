//! Central planning: a shorter plan than the robots' where the task is small, and the fallback where they have none.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_bidding::schema::effects;
use lamma_pddl::ast::{Condition, Effect};
use lamma_planner::{
    Countdown, GroundAct, GroundLimits, Limits, MakespanLimits, Outcome, Plan, SearchOptions,
};

use super::market::Market;
use super::schedule::Scheduled;
use crate::mission::result::Origin;
use crate::optimise::joint::JointInput;
use crate::optimise::shorten::{Shorten, Wanted, shorten};
use crate::plan::allocation::{AllocationRule, NoAllocation};
use crate::plan::draft::Draft;
use crate::plan::merge::Merger;
use crate::plan::team_plan::{TeamPlan, ground_act};
use crate::plan::timed;
use crate::plan::trace::Trace;
use crate::proof::bound::JointTask;
use crate::team::Team;

/// Robots that a plan is improved among. Of a larger team: those that act and the next best bidders, up to `FEW`.
const MOST_ROBOTS: usize = 12;
const FEW: usize = 5;
/// The largest task that is improved, in instances of actions and effects.
const INSTANCES: usize = 300_000;
/// A shortest schedule is searched from below only for plans up to this makespan.
const HORIZON: f64 = 30.0;
/// What one joint search may cost as a second opinion: operators times expanded states.
const SECOND_OPINION: u64 = 20_000_000;
/// A temporal or numeric task is planned jointly as well up to so many operators, with so many expanded states.
const TIMED_OPERATORS: usize = 150;
const TIMED: u64 = 50_000;
/// The same for a plan of the scheduler, in steps.
const TIMED_STEPS: usize = 24;

impl Market<'_> {
    /// The plan or a shorter one, and a lower bound. Whatever fails here leaves the plan as it is.
    pub fn improve(&self, mut best: Scheduled, countdown: Countdown) -> Scheduled {
        let Some(limits) = self.request.improvement.as_ref().filter(|_| !best.steps.is_empty()) else {
            return best;
        };
        // The scheduler's plans are beaten only where an exact search gets through: on few steps.
        let is_short = if self.model.timing.is_empty() {
            best.plan.makespan <= HORIZON
        } else {
            best.steps.len() <= TIMED_STEPS
        };
        if self.is_scheduled && !is_short && !self.request.ma_pddl && limits.time.is_none()
            || !self.model.objective.is_makespan()
        {
            return best;
        }
        // Half of the time is left for carrying the plan out.
        let time = [limits.time, countdown.left().map(|left| left / 2)].into_iter().flatten().min();
        let (asked_for, limits) = (limits.time.is_some(), MakespanLimits { time, ..limits.clone() });
        let Some(members) = self.improvers(&best, asked_for) else { return best };
        let goal = self.final_goal();
        let hidden: BTreeSet<_> =
            self.focus.bystanders(self.model, &goal.objects, &members).into_iter().collect();
        let whole = members.len() == self.request.available.len();
        let (mut team, mut state) = (Team::clone(&self.model.team), self.request.state.clone());
        if !whole {
            team.objects.retain(|object| !hidden.contains(&object.name));
            state.facts.retain(|fact| !fact.args.iter().any(|arg| hidden.contains(arg)));
        }
        let instances = if asked_for { 20 * INSTANCES } else { INSTANCES };
        let grounding =
            GroundLimits { instances, ..Limits { time, ..Limits::default() }.for_grounding(self.cancel) };
        let Ok(joint) = JointTask::within(&team, &members, &state.facts, &goal.goal, &grounding) else {
            return best;
        };
        let free = self.request.is_unconstrained();
        let timed = !self.model.timing.is_empty() || team.domain.actions.iter().any(|a| a.duration.is_some());
        let mut bound = if timed { 0 } else { joint.floor_of(&team, &state.facts).unwrap_or(0) };
        if timed || joint.task.has_numbers() {
            if free && whole && (asked_for || joint.task.operators.len() <= TIMED_OPERATORS) {
                let shorter = self
                    .plan_jointly(time.unwrap_or(Duration::MAX), (!asked_for).then_some(TIMED))
                    .ok()
                    .filter(|other| other.plan.makespan < 0.99 * best.plan.makespan);
                best = shorter.map_or(best, |other| Scheduled { origin: Origin::Improved, ..other });
            }
        } else if free && team.travel.is_none() && (self.request.ma_pddl || !has_conditional_effects(&team)) {
            bound = self.improve_in_windows(&mut best, &joint, bound, &limits);
        } else if let Ok(interpreter) = team.interpreter()
            && (asked_for || team.travel.is_some() || best.plan.makespan <= HORIZON)
        {
            let merger = Merger { steps: best.steps.clone(), ..Merger::new(state) };
            let how =
                Shorten { available: members, bound: f64::from(bound), wanted: self.milestones(), limits };
            let shorter =
                shorten(&team, &interpreter, &merger, best.plan.clone(), &goal.goal, &how, self.cancel);
            if shorter.packages.is_some() {
                self.consider(&mut best, &acts(&shorter.plan));
            }
            bound = shorter.bound as u32;
        }
        // What is proved of some robots is no bound for all.
        best.bound = f64::from(if whole { bound } else { 0 }).min(best.plan.makespan);
        best
    }

    fn improvers(&self, plan: &Scheduled, asked_for: bool) -> Option<Vec<usize>> {
        let available = &self.request.available;
        if asked_for || available.len() <= if self.request.ma_pddl { MOST_ROBOTS } else { FEW } {
            return Some(available.clone());
        }
        let mut members: BTreeSet<usize> = plan.steps.iter().map(|step| step.agent).collect();
        // After a fault, the robots that it does not concern keep their plans.
        if members.len() > FEW || !self.request.kept.is_empty() {
            return None;
        }
        let mut idle = available.clone();
        idle.sort_by_key(|member| {
            std::cmp::Reverse(self.books.iter().filter(|b| b.bids.contains_key(member)).count())
        });
        for member in idle {
            members.extend((members.len() < FEW).then_some(member));
        }
        Some(Vec::from_iter(members))
    }

    /// The sub-goals for the scheduler, if none of them is over before the end.
    fn milestones(&self) -> Option<Vec<Wanted>> {
        let subgoals = &self.request.subgoals;
        let wanted = subgoals.iter().enumerate().map(|(index, subgoal)| {
            let lots = self.wanted().map(|lot| &self.lots[lot]).filter(|lot| lot.subgoal == index);
            let restricted =
                self.named.contains_key(&index) || self.request.rule == AllocationRule::AsAdvised;
            Wanted {
                goal: Condition::And(lots.map(|lot| lot.goal.clone()).collect()),
                after: subgoal.after.clone(),
                by: restricted.then(|| self.eligible(index).into_iter().collect()),
            }
        });
        let lasting = subgoals.iter().all(|subgoal| subgoal.lasting || subgoal.goal == Condition::TRUE);
        (lasting && self.request.cut == crate::plan::allocation::Cut::Parts).then(|| wanted.collect())
    }

    /// Reschedules parts of the better of this plan and a joint one. Gives a bound of at least `floor`.
    fn improve_in_windows(
        &self,
        best: &mut Scheduled,
        joint: &JointTask,
        floor: u32,
        limits: &MakespanLimits,
    ) -> u32 {
        if best.plan.makespan <= f64::from(floor) {
            return floor;
        }
        let (operators, countdown) =
            (joint.task.operators.len(), Countdown::from(limits.time.unwrap_or(Duration::MAX)));
        let expansions = Some(SECOND_OPINION / operators.max(1_000) as u64);
        let search = Limits { expansions, time: limits.time, ..Limits::default() };
        if let Outcome::Found(plan) =
            lamma_planner::solve(&joint.task, &SearchOptions::default(), &search, self.cancel)
        {
            self.consider(best, &plan.acts);
        }
        let makespan = best.plan.makespan as u32;
        let limits = if self.request.ma_pddl { limits.worth(operators, makespan) } else { limits.clone() };
        let limits = MakespanLimits { time: countdown.left(), ..limits };
        let plan = Plan { acts: acts(&best.plan), cost: 0.0 };
        let Some(found) = joint.improve(&plan, makespan, floor, &limits, self.cancel) else { return floor };
        if let Some(schedule) = found.schedule {
            self.consider(best, &joint.task.plan(&Vec::from_iter(schedule.operators())).acts);
        }
        found.lower_bound.unwrap_or(floor).max(floor)
    }

    /// Takes these acts if they are a shorter plan.
    fn consider(&self, best: &mut Scheduled, acts: &[GroundAct]) {
        let draft = Draft::of(self.model, acts).map(|draft| self.without_needless_errands(draft));
        let other = draft.and_then(|draft| self.schedule(draft, best.origin.max(Origin::Improved)).ok());
        if let Some(other) = other.filter(|other| other.plan.makespan < best.plan.makespan) {
            *best = other;
        }
    }

    /// One search for the whole team and the whole final goal.
    pub fn plan_jointly(&self, time: Duration, expansions: Option<u64>) -> Result<Scheduled, NoAllocation> {
        let (model, request) = (self.model, self.request);
        let input = JointInput {
            team: model.team.clone(),
            available: request.available.clone(),
            facts: request.state.facts.clone(),
            goal: self.final_goal().goal,
            time_ms: u64::try_from(time.as_millis()).unwrap_or(u64::MAX),
            makespan: request
                .improvement
                .clone()
                .unwrap_or(MakespanLimits { time: Some(Duration::ZERO), ..Default::default() }),
        };
        let joint = crate::optimise::temporal::plan_within(
            &input,
            &model.timing,
            request.now,
            expansions,
            self.cancel,
        )?;
        let (acts, bound) = (acts(&joint.plan), joint.allocation.lower_bound);
        if model.timing.is_empty() {
            let draft =
                Draft::of(model, &acts).ok_or(NoAllocation::GaveUp("the joint plan is not valid".into()))?;
            let scheduled = self.schedule(draft, Origin::Joint).map_err(|e| NoAllocation::GaveUp(e.why))?;
            return Ok(Scheduled { bound, ..scheduled });
        }
        let end = timed::end_state(&model.team, &model.timing, &request.state, request.now, &joint.plan);
        let end = end.map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
        let steps: Vec<_> = acts.iter().filter_map(|act| model.step(act)).collect();
        let mut trace = Trace::new(model, &request.subgoals, &self.lots, &steps);
        // Steps that must overlap cannot be traced one after the other.
        let untraced: BTreeSet<usize> = self.wanted().filter(|&lot| trace.achievers[lot].is_none()).collect();
        trace.serves.iter_mut().filter(|lots| lots.is_empty()).for_each(|lots| lots.clone_from(&untraced));
        Ok(Scheduled { plan: joint.plan, steps, trace, end, origin: Origin::Joint, bound })
    }
}

fn acts(plan: &TeamPlan) -> Vec<GroundAct> {
    plan.timeline.iter().map(|step| ground_act(&step.act)).collect()
}

/// Such a task's windows are too large to be rescheduled one by one.
fn has_conditional_effects(team: &Team) -> bool {
    team.domain
        .actions
        .iter()
        .flat_map(|action| effects(&action.effect))
        .any(|e| matches!(e, Effect::When(..)))
}

//! A task as the search on timelines takes it, and that search's steps as a [`Plan`].

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain, GroundAtom};
use lamma_planner::plan::TimedStep;
use lamma_planner::timed::Constraints;
use lamma_planner::{GroundAct, WorldState};
use lamma_structure::Objective;
use lamma_timeline::{Goal, Pending, PlannedStep, Prices, Robot};

use super::Plan;
use super::access::{Accesses, Resource, reads};
use super::draft::Draft;
use super::left_out::LeftOut;
use super::lots::Lot;
use super::milestone;
use super::pending::pending;
use super::running;
use super::task::DecomposedTask;
use super::timed::{TimedTask, dispatch};
use super::trace::Trace;
use crate::jobs::Cause;
use crate::mission::result::Origin;

const OUT_OF_ORDER: &str = "the parts of the mission are not completed in the required order";

impl DecomposedTask<'_> {
    pub(crate) fn on_timelines(&self) -> lamma_timeline::Task {
        let (request, model) = (self.request, self.model);
        let robot = |&member: &usize| Robot {
            name: model.name(member).clone(),
            skills: model.skills(member).map(|action| action.name.clone()).collect(),
            busy_for: running::occupying(model, member).map(|(_, left)| left).fold(0.0, f64::max),
            pace: model.pace(member),
        };
        let pending = pending(model).iter().map(|(atom, available)| Pending {
            atom: atom.clone(),
            readable: available.readable,
            writable: available.writable,
        });
        lamma_timeline::Task {
            domain: Domain::clone(&model.team.domain),
            timing: model.timing.clone(),
            objects: model.team.objects.clone(),
            robots: request.available.iter().map(robot).collect(),
            equipment_actions: model.team.equipment_actions().cloned().collect(),
            facts: request.state.facts.clone(),
            values: request.state.values.clone(),
            now: request.now,
            pending: pending.collect(),
            goals: self.goals(),
            served: if model.minimises_service { self.served() } else { Vec::new() },
            prices: Prices { time: model.objective.time, functions: model.objective.prices.clone() },
            partners_are_busy: model.partners_are_busy || !model.timing.is_empty(),
            invariants: lamma_structure::invariants(&model.team.domain),
        }
    }

    /// The facts and numbers of each lot that is to be reached.
    fn served(&self) -> Vec<Vec<GroundAtom>> {
        let atoms = |lot: usize| {
            let mut used = Accesses::new();
            reads(self.model, &self.lots[lot].ground, None, &mut used);
            let atoms = used.into_iter().filter_map(|(resource, _)| match resource {
                Resource::Atom(atom) => Some(atom),
                Resource::Robot(_) | Resource::Derived => None,
            });
            atoms.collect()
        };
        self.wanted().map(atoms).collect()
    }

    /// The first has all that is only required at the end. Each sub-goal with an order or named robots is one more.
    pub(crate) fn goals(&self) -> Vec<Goal> {
        let subgoals = &self.request.subgoals;
        let optional = self.optional_goals();
        let mut parts = vec![Vec::new(); subgoals.len()];
        for lot in self.wanted().map(|lot| &self.lots[lot]) {
            let is_required =
                |part: &&Condition| !optional.iter().any(|(goal, _)| goal.conjuncts().contains(part));
            parts[lot.subgoal].extend(lot.goal.conjuncts().into_iter().filter(is_required).cloned());
        }
        let followed = BTreeSet::from_iter(subgoals.iter().flat_map(|subgoal| &subgoal.after));
        let mut free = Vec::new();
        let mut goals = vec![Goal::required(Condition::TRUE)];
        let mut positions = BTreeMap::new();
        for (index, (subgoal, parts)) in subgoals.iter().zip(parts).enumerate() {
            let eligible = self.eligible(index);
            let is_for_all = eligible.len() == self.request.available.len();
            let is_followed = followed.contains(&index);
            // A standing team's next mission may undo a goal, but this plan has no reason to.
            let is_lasting = subgoal.lasting || self.request.is_online && !is_followed;
            if is_for_all && is_lasting && !is_followed && subgoal.after.is_empty() {
                free.extend(parts);
                continue;
            }
            let names = eligible.into_iter().map(|member| self.model.name(member).clone());
            goals.push(Goal {
                after: subgoal.after.iter().filter_map(|earlier| positions.get(earlier).copied()).collect(),
                is_lasting,
                robots: (!is_for_all).then(|| names.collect()),
                ..Goal::required(Condition::And(parts))
            });
            positions.insert(index, goals.len() - 1);
        }
        goals[0].condition = Condition::And(free);
        goals.extend(optional.into_iter().map(|(goal, penalty)| Goal::optional(goal, penalty)));
        goals
    }

    /// Whether the plan has to do more than reach a final state.
    pub(crate) fn has_demands(&self) -> bool {
        self.goals().iter().skip(1).any(|goal| goal.penalty.is_none())
    }

    /// Each with its penalty in the unit of the model's objective. Without a metric to weigh them by, all are required.
    pub(crate) fn optional_goals(&self) -> Vec<(Condition, f64)> {
        /// What a unit of time costs where the metric counts only violations: it breaks ties.
        const LEAST_TIME_PRICE: f64 = 1e-6;
        if !self.model.rewards.is_empty() {
            let lots = self.wanted().map(|lot| (&self.lots[lot], self.worth(&self.lots[lot])));
            let optional = lots.filter(|(_, worth)| worth.is_optional);
            return optional
                .map(|(lot, worth)| (lot.goal.clone(), worth.reward / LEAST_TIME_PRICE))
                .collect();
        }
        let Some(metric) = self.request.metric.as_ref().filter(|_| self.model.unused_metric.is_none()) else {
            return Vec::new();
        };
        let value = |makespan| Objective::value(metric, &self.request.state, makespan).unwrap_or(0.0);
        let unit = if self.model.objective.is_makespan() {
            (value(1.0) - value(0.0)).abs().max(LEAST_TIME_PRICE)
        } else {
            1.0
        };
        self.request.constraints.optional.iter().map(|(goal, price)| (goal.clone(), price / unit)).collect()
    }

    /// What the optional goals cost that do not hold in this state.
    pub(crate) fn penalties(&self, end: &WorldState) -> f64 {
        self.optional_goals()
            .iter()
            .filter(|(goal, _)| !self.holds(goal, end))
            .map(|(_, penalty)| penalty)
            .sum()
    }

    fn holds(&self, goal: &Condition, state: &WorldState) -> bool {
        let interpreter = &self.model.interpreter;
        interpreter.ground_condition(goal).is_ok_and(|goal| interpreter.holds(state, &goal))
    }

    /// Checks steps with the interpreter. Lots that they miss for the sake of the objective are left out from now on.
    pub(crate) fn plan_of(
        &mut self,
        steps: &[PlannedStep],
        goals: &[Goal],
        origin: Origin,
    ) -> Result<Plan, String> {
        let required = goals.iter().filter(|goal| goal.is_lasting && goal.penalty.is_none());
        let required = &Condition::And(required.map(|goal| goal.condition.clone()).collect());
        let (request, model) = (self.request, self.model);
        let acts = Vec::from_iter(
            steps.iter().map(|step| GroundAct { action: step.action.clone(), args: step.args.clone() }),
        );
        let is_available = |name: &Name| {
            model.member(name).is_some_and(|member| request.available.binary_search(&member).is_ok())
        };
        if let Some(act) = acts.iter().find(|act| model.step(act).is_none() || !is_available(&act.args[0])) {
            return Err(format!("no robot in the team can perform {act}"));
        }
        if model.timing.is_empty() {
            let draft = Draft::of(model, &acts).ok_or("a step is not possible")?;
            let end = model.whole(&draft.state);
            self.holds(required, &end).then_some(()).ok_or("the goal does not hold at the end")?;
            self.leave_out_missed(&end);
            self.orderings(&acts)?;
            return Plan::new(self, draft, origin).map_err(|invalid| invalid.why);
        }
        let timed = TimedTask::of(self).map_err(|error| error.to_string())?;
        let actors = |act: &GroundAct| timed.actors(act);
        let orderings = self.orderings(&acts)?;
        let step = |(step, act): (&PlannedStep, GroundAct)| TimedStep {
            start: request.now + step.start,
            act,
            duration: step.duration,
        };
        let steps = Vec::from_iter(steps.iter().zip(acts).map(step));
        let end_of = |step: &TimedStep| step.start + step.duration.unwrap_or(0.0);
        if orderings.iter().any(|&(earlier, later)| end_of(&steps[earlier]) > steps[later].start) {
            return Err(OUT_OF_ORDER.into());
        }
        let after_running = self.after_running(&steps);
        let constraints =
            Constraints::default().actors(&actors).orderings(&orderings).after_running(&after_running);
        let (schedule, end) =
            dispatch(&timed, &steps, &constraints, required).map_err(|error| error.to_string())?;
        self.leave_out_missed(&end);
        Ok(Plan::with_times(self, schedule, end, origin))
    }

    /// The pairs of steps whose order the mission asks for. Fails unless the steps keep its order and its named robots.
    pub fn orderings(&self, acts: &[GroundAct]) -> Result<Vec<(usize, usize)>, String> {
        if !self.has_demands() {
            return Ok(Vec::new());
        }
        let steps = Vec::from_iter(acts.iter().filter_map(|act| self.model.step(act)));
        let trace = Trace::new(self.model, &self.request.subgoals, &self.lots, &steps);
        if !trace.is_in_order {
            return Err(OUT_OF_ORDER.into());
        }
        let optional = self.optional_goals();
        for lot in self.wanted() {
            let Lot { subgoal, goal, .. } = &self.lots[lot];
            let Some(achievers) = &trace.achievers[lot] else {
                optional.iter().find(|(own, _)| own.conjuncts().contains(&goal)).ok_or(OUT_OF_ORDER)?;
                continue;
            };
            let eligible = self.eligible(*subgoal);
            if achievers.iter().any(|&step| !eligible.contains(&steps[step].agent)) {
                return Err(format!("{goal} is achieved by a robot that was not specified for it"));
            }
        }
        Ok(trace.orderings)
    }

    /// The pairs of a running step and one of these steps whose order the mission asks for.
    fn after_running(&self, steps: &[TimedStep]) -> Vec<(usize, usize)> {
        let (model, subgoals) = (self.model, &self.request.subgoals);
        if model.running.is_empty() || !self.has_demands() {
            return Vec::new();
        }
        let steps = Vec::from_iter(steps.iter().filter_map(|step| model.step(&step.act)));
        let trace = Trace::new(model, subgoals, &self.lots, &steps);
        let ordered = running::orderings(model, subgoals, &self.lots, &trace);
        [ordered, milestone::after_running(model, &trace.milestones)].concat()
    }

    fn leave_out_missed(&mut self, end: &WorldState) {
        let missed = self.lasting().filter(|&lot| !self.lots[lot].holds(self.model, end));
        let missed = BTreeMap::from_iter(missed.map(|lot| (lot, LeftOut::new(Cause::NotWorthIt, false))));
        self.left_out.extend(missed);
    }
}

impl Plan {
    pub(crate) fn planned_steps(&self) -> Vec<PlannedStep> {
        let step = |step: &super::team_plan::TimedStep| PlannedStep {
            action: Name::new(&step.act.action),
            args: step.act.args.iter().map(Name::new).collect(),
            start: step.start,
            duration: None,
        };
        self.schedule.timeline.iter().map(step).collect()
    }
}

impl Draft {
    /// One after the other.
    pub(crate) fn planned_steps(&self) -> Vec<PlannedStep> {
        let mut start = 0.0;
        let mut steps = Vec::new();
        for (act, duration) in self.acts().zip(&self.durations) {
            steps.push(PlannedStep {
                action: act.action.clone(),
                args: act.args.clone(),
                start,
                duration: None,
            });
            start += duration;
        }
        steps
    }
}

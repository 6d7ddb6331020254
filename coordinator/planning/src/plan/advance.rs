//! Moves each restoring step forward, to just after the last use of what it restores. Goals alone would have a robot
//! close all doors in a final tour.

use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, Literal, WorldState};

use super::Plan;
use super::draft::Draft;
use super::eliminate::without_needless_steps;
use super::model::Model;
use super::task::DecomposedTask;
use super::team_plan::TimedStep;
use crate::conduct::restore::holds;
use crate::mission::deadlines::late_under;

/// A plan may grow by one unit of time if that restores something more than this many units sooner.
const PATIENCE: f64 = 2.0;
/// The valid positions that are compared for one step. Each comparison orders the whole plan.
const MOST_TRIES: usize = 3;
/// The work for all literals together, in replayed steps.
const EFFORT: usize = 200_000;
/// Dependent steps of a timed plan are a thousandth apart, which makes no difference.
const NOISE: f64 = 0.05;

/// The plan with the steps that restore these literals as early as is worthwhile. The task has a lot for each.
pub(crate) fn advanced(task: &DecomposedTask<'_>, mut plan: Plan, literals: &[Literal]) -> Plan {
    let mut effort = EFFORT;
    for literal in literals {
        // In the order of starts, a position in the sequence is a point in time.
        let Some(draft) = Draft::of(task.model, &plan.acts()) else { break };
        if let Some(better) =
            Advance::of(task, &draft.steps, literal).and_then(|it| it.best(&plan, &mut effort))
        {
            plan = Plan { bound: plan.bound.min(better.makespan()), ..better };
        }
    }
    plan
}

/// How many of the mission's deadlines a plan misses.
pub(crate) fn missed_deadlines(task: &DecomposedTask<'_>, plan: &Plan) -> usize {
    let end = |step: &TimedStep| task.request.now + step.start + step.duration;
    let steps = Vec::from_iter(plan.acts().into_iter().zip(plan.schedule.timeline.iter().map(end)));
    late_under(&task.request.bans, &task.model.interpreter, &steps).len()
}

/// The search for a better position of one restoring step.
struct Advance<'a> {
    task: &'a DecomposedTask<'a>,
    literal: &'a Literal,
    steps: &'a [TeamStep],
    /// The first position at which the literal is undone for the last time, and the state there.
    first: usize,
    state: WorldState,
    /// The position of the step that restores it.
    last: usize,
}

impl<'a> Advance<'a> {
    fn of(task: &'a DecomposedTask<'a>, steps: &'a [TeamStep], literal: &'a Literal) -> Option<Self> {
        let mut state = task.model.start.clone();
        let (mut undone, mut found) = ((0, state.clone()), None);
        for (at, step) in steps.iter().enumerate() {
            let held = holds(literal, &state.facts);
            task.model.interpreter.apply(&mut state, &step.action).ok()?;
            match (held, holds(literal, &state.facts)) {
                (true, false) => undone = (at + 1, state.clone()),
                (false, true) => found = Some(at),
                _ => {}
            }
        }
        let (first, state) = undone;
        Some(Advance { task, literal, steps, first, state, last: found.filter(|last| *last >= first)? })
    }

    /// The plan with the step at the earliest position that is better than its present one.
    fn best(&self, plan: &Plan, effort: &mut usize) -> Option<Plan> {
        let (model, mut state, mut tries) = (self.task.model, self.state.clone(), 0);
        let restoring = &self.steps[self.last].action.act;
        let robots = self.robots();
        for at in self.first..=self.last {
            for &robot in &robots {
                let act = with_actor(model, restoring, robot);
                let Some(inserted) = self.insertion(at, &state, robot, &act) else { continue };
                *effort = effort.checked_sub(self.steps.len())?;
                let Some(draft) = self.with(at, &state, &inserted) else { continue };
                let other = Plan::new(self.task, draft, plan.origin).ok();
                if let Some(other) = other.filter(|other| self.is_better((other, &act), (plan, restoring))) {
                    return Some(other);
                }
                tries += 1;
                if tries == MOST_TRIES {
                    return None;
                }
            }
            model.interpreter.apply(&mut state, &self.steps[at].action).ok()?;
        }
        None
    }

    /// The robots that use the literal's objects, since only those are likely to be there.
    fn robots(&self) -> Vec<usize> {
        let mut robots = Vec::new();
        for step in self.steps[..=self.last].iter().rev() {
            let uses = step.action.act.args.iter().any(|arg| self.literal.atom.args.contains(arg));
            if (uses || robots.is_empty()) && !robots.contains(&step.agent) {
                robots.push(step.agent);
            }
        }
        robots
    }

    /// The steps with which a robot restores the literal at this position: `act` alone if it can do that where it is.
    /// A robot that is about to put the object somewhere else takes it to its place instead, and comes back.
    fn insertion(
        &self,
        at: usize,
        state: &WorldState,
        robot: usize,
        act: &GroundAct,
    ) -> Option<Vec<GroundAct>> {
        let (model, next) = (self.task.model, &self.steps[at]);
        if at == self.last && next.agent == robot {
            return None;
        }
        if model.interpreter.check(state, &model.step(act)?.action).is_ok() {
            return Some(vec![act.clone()]);
        }
        let subject = self.literal.atom.args.first().filter(|_| self.literal.holds)?;
        let puts_aside = next.action.act.action == act.action && next.action.act.args.contains(subject);
        if next.agent != robot || !puts_aside {
            return None;
        }
        let mut own = self.steps[..at].iter().rev().filter(|step| step.agent == robot);
        let back = &own.find(|step| model.moves.contains(&step.action.act.action))?.action.act;
        let mut there = back.clone();
        *there.args.last_mut()? = self.literal.atom.args.last()?.clone();
        Some(vec![there, act.clone(), back.clone()])
    }

    /// The steps with `inserted` before position `at`, and without those that this makes impossible or needless.
    fn with(&self, at: usize, state: &WorldState, inserted: &[GroundAct]) -> Option<Draft> {
        let (model, mut state) = (self.task.model, state.clone());
        let mut steps = self.steps[..at].to_vec();
        for act in inserted {
            let step = model.step(act)?;
            model.interpreter.apply(&mut state, &step.action).ok()?;
            steps.push(step);
        }
        let mut has_dropped = false;
        for (_, step) in self.steps.iter().enumerate().skip(at).filter(|(index, _)| *index != self.last) {
            // Fetching the object again would undo the literal.
            let undoes = |(_, effect): (_, &Literal)| effect.holds != self.literal.holds;
            let fetches = self.literal.holds && step.action.effects_on(&self.literal.atom).any(undoes);
            if !fetches && model.interpreter.apply(&mut state, &step.action).is_ok() {
                steps.push(step.clone());
            } else if self.literal.holds {
                has_dropped = true;
            } else {
                return None;
            }
        }
        self.task.trace(&steps, &state)?;
        let draft = Draft::of(model, steps.iter().map(|step| &step.action.act))?;
        Some(self.without_approach(draft, has_dropped))
    }

    /// Removes the moves that only led to the step's former position.
    fn without_approach(&self, draft: Draft, has_dropped: bool) -> Draft {
        let (model, robot) = (self.task.model, self.steps[self.last].agent);
        let own = self.steps[..self.last].iter().rev().filter(|step| step.agent == robot);
        let approach = own.take_while(|step| model.moves.contains(&step.action.act.action)).count();
        // Recharging for later work is not needless, so with numbers only the moves at the robot's end are removed.
        if draft.state.values.is_empty() && (approach > 0 || has_dropped) {
            return without_needless_steps(self.task, draft);
        }
        let mut steps = draft.steps.clone();
        for _ in 0..approach {
            match steps.iter().rposition(|step| step.agent == robot) {
                Some(at) if model.moves.contains(&steps[at].action.act.action) => drop(steps.remove(at)),
                _ => break,
            }
        }
        let shorter = Draft::of(model, steps.iter().map(|step| &step.action.act));
        shorter.filter(|it| self.task.trace(&it.steps, &it.state).is_some()).unwrap_or(draft)
    }

    /// Compares two plans, each with its restoring step.
    fn is_better(&self, (new, new_act): (&Plan, &GroundAct), (old, old_act): (&Plan, &GroundAct)) -> bool {
        let model = self.task.model;
        let start = |plan: &Plan, act: &GroundAct| {
            let at = plan.acts().iter().rposition(|other| other == act);
            at.map_or(0.0, |at| plan.schedule.timeline[at].start)
        };
        let sooner = start(old, old_act) - start(new, new_act);
        let longer = new.makespan() - old.makespan();
        let costs_more =
            !model.objective.is_makespan() && new.score(model).objective > old.score(model).objective;
        if costs_more || missed_deadlines(self.task, new) > missed_deadlines(self.task, old) {
            return false;
        }
        if longer > NOISE {
            return sooner > PATIENCE * longer + NOISE;
        }
        sooner > NOISE || sooner > -NOISE && (longer < -NOISE || new.steps.len() < old.steps.len())
    }
}

fn with_actor(model: &Model, act: &GroundAct, robot: usize) -> GroundAct {
    let mut act = act.clone();
    if let Some(actor) = act.args.first_mut() {
        *actor = model.name(robot).clone();
    }
    act
}

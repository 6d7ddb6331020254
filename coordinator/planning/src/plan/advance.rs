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
use crate::conduct::restore::{holds, subject};
use crate::mission::deadlines::late_under;

/// A plan may grow by one unit of time if that saves more than this many units of waiting and of work.
const PATIENCE: f64 = 2.0;
/// The valid positions that are compared for one step. Each comparison orders the whole plan.
const MOST_TRIES: usize = 4;
/// In a plan with more steps, all restoring steps are moved before the result is compared.
pub(crate) const LONG: usize = 100;
/// The work for all literals together, in replayed steps.
const EFFORT: usize = 300_000;
/// Dependent steps of a timed plan are a thousandth apart, which makes no difference.
pub(super) const NOISE: f64 = 0.05;

/// The plan with the steps that restore these literals as early as is worthwhile. The task has a lot for each.
pub(crate) fn advanced(task: &DecomposedTask<'_>, mut plan: Plan, literals: &[Literal]) -> Plan {
    let bound = plan.bound;
    if plan.steps.len() > LONG {
        plan = all_at_once(task, &plan, literals).unwrap_or(plan);
    } else {
        let mut effort = EFFORT;
        for literal in literals {
            plan = one_step(task, &plan, literal, &mut effort).unwrap_or(plan);
            plan = in_its_place_between_uses(task, &plan, literal).unwrap_or(plan);
        }
    }
    Plan { bound: bound.min(plan.makespan()), ..plan }
}

/// How many of the mission's deadlines a plan misses.
pub(crate) fn missed_deadlines(task: &DecomposedTask<'_>, plan: &Plan) -> usize {
    let end = |step: &TimedStep| task.request.now + step.start + step.duration;
    let steps = plan.acts().into_iter().zip(plan.schedule.timeline.iter().map(end));
    late_under(&task.request.bans, &task.model.interpreter, steps).len()
}

/// The steps in the order of their starts, so that a position among them is a point in time.
pub(super) fn in_time(task: &DecomposedTask<'_>, plan: &Plan) -> Option<Draft> {
    Draft::of(task.model, &plan.acts())
}

fn one_step(task: &DecomposedTask<'_>, plan: &Plan, literal: &Literal, effort: &mut usize) -> Option<Plan> {
    let start = |plan: &Plan, act: &GroundAct| {
        let at = plan.acts().iter().rposition(|other| other == act);
        at.map_or(0.0, |at| plan.schedule.timeline[at].start)
    };
    let draft = in_time(task, plan)?;
    let advance = Advance::of(task, &draft.steps, literal)?;
    let before = start(plan, advance.act());
    advance.first_accepted(effort, |draft, act| {
        let other = Plan::new(task, draft, plan.origin).ok()?;
        let sooner = before - start(&other, act);
        let (new, old) = (other.score(task.model), plan.score(task.model));
        let saves = new.work < old.work - NOISE || new.makespan < old.makespan - NOISE;
        let gains = sooner > NOISE || sooner > -NOISE && saves;
        (gains && is_affordable(task, &other, plan, sooner)).then_some(other)
    })
}

fn all_at_once(task: &DecomposedTask<'_>, plan: &Plan, literals: &[Literal]) -> Option<Plan> {
    let (mut draft, mut effort) = (in_time(task, plan)?, EFFORT);
    for literal in literals {
        let Some(left) = effort.checked_sub(draft.steps.len()) else { break };
        effort = left;
        let advance = Advance::of(task, &draft.steps, literal);
        draft =
            advance.and_then(|it| it.first_accepted(&mut effort, |draft, _| Some(draft))).unwrap_or(draft);
    }
    Plan::new(task, draft, plan.origin).ok().filter(|other| is_affordable(task, other, plan, 0.0))
}

/// Whether a plan that restores something so much `sooner` may replace the old one.
fn is_affordable(task: &DecomposedTask<'_>, new: &Plan, old: &Plan, sooner: f64) -> bool {
    let (after, before) = (new.score(task.model), old.score(task.model));
    let longer = after.makespan - before.makespan;
    let is_worth_it = longer <= NOISE || sooner + before.work - after.work > PATIENCE * longer + NOISE;
    is_worth_it && is_as_good_but_for_time(task, new, old)
}

/// Whether a plan has no worse metric, and misses no more deadlines.
pub(super) fn is_as_good_but_for_time(task: &DecomposedTask<'_>, new: &Plan, old: &Plan) -> bool {
    let model = task.model;
    let costs_more =
        !model.objective.is_makespan() && new.score(model).objective > old.score(model).objective;
    !costs_more && missed_deadlines(task, new) <= missed_deadlines(task, old)
}

/// The plan in which an object that is put aside between two uses goes to its own place, if that is no longer. A
/// planner frees a hand wherever it can, such as by putting the knife into a bowl.
fn in_its_place_between_uses(task: &DecomposedTask<'_>, plan: &Plan, literal: &Literal) -> Option<Plan> {
    let ([subject, .., home], true) = (literal.atom.args.as_slice(), literal.holds) else { return None };
    let (model, draft) = (task.model, in_time(task, plan)?);
    let advance = Advance::of(task, &draft.steps, literal)?;
    let position = advance.act().args.iter().position(|arg| arg == home)?;
    let mut acts = Vec::from_iter(draft.acts().cloned());
    let puts_aside = |act: &GroundAct| advance.is_like(act) && act.args[position] != *home;
    let put = acts[..advance.last].iter().position(puts_aside)?;
    let aside = std::mem::replace(&mut acts[put].args[position], home.clone());
    let fetch = (put + 1..acts.len())
        .find(|&at| acts[at].args.contains(subject) && acts[at].args.contains(&aside))?;
    let approach = advance.last_move(fetch, draft.steps[fetch].agent).filter(|&at| at > put);
    for at in approach.into_iter().chain([fetch]) {
        acts[at].args.iter_mut().filter(|arg| **arg == aside).for_each(|arg| *arg = home.clone());
    }
    let draft = Draft::of(model, &acts).or_else(|| {
        let detour = advance.detour(put, draft.steps[put].agent, &acts[put])?;
        acts.splice(put..=put, detour);
        Draft::of(model, &acts)
    })?;
    let other = Plan::new(task, without_needless_steps(task, draft), plan.origin).ok()?;
    is_affordable(task, &other, plan, 0.0).then_some(other)
}

/// The search for a better position of one restoring step.
struct Advance<'a> {
    task: &'a DecomposedTask<'a>,
    literal: &'a Literal,
    steps: &'a [TeamStep],
    /// The first position that is worth a try, and the state there.
    first: usize,
    state: WorldState,
    /// The position of the step that restores the literal.
    last: usize,
}

impl<'a> Advance<'a> {
    fn of(task: &'a DecomposedTask<'a>, steps: &'a [TeamStep], literal: &'a Literal) -> Option<Self> {
        let model = task.model;
        let mut state = model.start.clone();
        let (mut first, mut found) = (0, None);
        for (at, TeamStep { action, .. }) in steps.iter().enumerate() {
            let held = holds(literal, &state.facts);
            model.interpreter.apply(&mut state, action).ok()?;
            // A door is needed as long as work names it. An object is also named when it is only put aside.
            let uses = !literal.holds
                && !model.is_move(&action.act)
                && subject(&model.roles, &literal.atom)
                    .is_some_and(|subject| action.act.args.contains(subject));
            match (held, holds(literal, &state.facts)) {
                (false, true) => found = Some((first, at)),
                (_, false) if held || uses => first = at + 1,
                _ => {}
            }
        }
        let (first, last) = found?;
        let mut state = model.start.clone();
        for step in &steps[..first] {
            model.interpreter.apply(&mut state, &step.action).ok()?;
        }
        Some(Advance { task, literal, steps, first, state, last })
    }

    fn act(&self) -> &'a GroundAct {
        &self.steps[self.last].action.act
    }

    /// Whether a step does to the literal's object what the restoring step does, perhaps somewhere else.
    fn is_like(&self, act: &GroundAct) -> bool {
        let subject = subject(&self.task.model.roles, &self.literal.atom);
        act.action == self.act().action && subject.is_some_and(|subject| act.args.contains(subject))
    }

    /// Offers the valid sequences to `accept`, the earliest position first, each with its restoring step.
    fn first_accepted<T>(
        &self,
        effort: &mut usize,
        accept: impl Fn(Draft, &GroundAct) -> Option<T>,
    ) -> Option<T> {
        let (model, mut state, mut tries) = (self.task.model, self.state.clone(), 0);
        let robots = self.robots();
        for at in self.first..=self.last {
            for &robot in &robots {
                let act = with_actor(model, self.act(), robot);
                let Some(inserted) = self.insertion(at, &state, robot, &act) else { continue };
                *effort = effort.checked_sub(self.steps.len())?;
                let Some(draft) = self.with(at, &state, &inserted) else { continue };
                if let Some(accepted) = accept(self.without_approach(draft, effort), &act) {
                    return Some(accepted);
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

    /// The robots that use the literal's objects, the last user first. Only those are likely to be there.
    fn robots(&self) -> Vec<usize> {
        let uses =
            |step: &&TeamStep| step.action.act.args.iter().any(|it| self.literal.atom.args.contains(it));
        let users =
            self.steps[..self.first].iter().rev().chain(&self.steps[self.first..self.last]).filter(uses);
        let mut robots = Vec::new();
        for step in users.chain([&self.steps[self.last]]) {
            if !robots.contains(&step.agent) {
                robots.push(step.agent);
            }
        }
        robots
    }

    /// The steps with which a robot restores the literal at this position: `act` alone if it can do that where it is, or
    /// else a detour. An object is taken to its place only instead of putting it aside.
    fn insertion(
        &self,
        at: usize,
        state: &WorldState,
        robot: usize,
        act: &GroundAct,
    ) -> Option<Vec<GroundAct>> {
        let (model, next) = (self.task.model, &self.steps[at]);
        let is_possible = |act: &GroundAct| {
            model.step(act).is_some_and(|step| model.interpreter.check(state, &step.action).is_ok())
        };
        if at == self.last && next.agent == robot || model.step(act).is_none() {
            return None;
        }
        if is_possible(act) {
            return Some(vec![act.clone()]);
        }
        let may_leave = !self.literal.holds || next.agent == robot && self.is_like(&next.action.act);
        let detour = self.detour(at, robot, act).filter(|_| may_leave && self.steps.len() <= LONG);
        detour.filter(|steps| is_possible(&steps[0]))
    }

    /// One move to where the literal's last argument is, `act`, and one move back. On a map these moves are invalid.
    fn detour(&self, at: usize, robot: usize, act: &GroundAct) -> Option<Vec<GroundAct>> {
        let back = &self.steps[self.last_move(at, robot)?].action.act;
        let mut there = back.clone();
        *there.args.last_mut()? = self.literal.atom.args.last()?.clone();
        Some(vec![there, act.clone(), back.clone()])
    }

    fn last_move(&self, before: usize, robot: usize) -> Option<usize> {
        self.steps[..before]
            .iter()
            .rposition(|it| it.agent == robot && self.task.model.is_move(&it.action.act))
    }

    /// The steps with `inserted` before position `at`. An object that is back in its place is not fetched again.
    fn with(&self, at: usize, state: &WorldState, inserted: &[GroundAct]) -> Option<Draft> {
        let (model, mut state) = (self.task.model, state.clone());
        let mut steps = self.steps[..at].to_vec();
        for act in inserted {
            let step = model.step(act)?;
            model.interpreter.apply(&mut state, &step.action).ok()?;
            steps.push(step);
        }
        for (_, step) in self.steps.iter().enumerate().skip(at).filter(|(index, _)| *index != self.last) {
            let fetches =
                self.literal.holds && step.action.effects_on(&self.literal.atom).any(|(_, it)| !it.holds);
            if !fetches && model.interpreter.apply(&mut state, &step.action).is_ok() {
                steps.push(step.clone());
            } else if !self.literal.holds {
                return None;
            }
        }
        self.task.trace(&steps, &state)?;
        Draft::of(model, steps.iter().map(|step| &step.action.act))
    }

    /// Removes the moves that only led to the step's former position.
    fn without_approach(&self, draft: Draft, effort: &mut usize) -> Draft {
        let (model, robot) = (self.task.model, self.steps[self.last].agent);
        let own = self.steps[..self.last].iter().rev().filter(|step| step.agent == robot);
        let approach = own.take_while(|step| model.is_move(&step.action.act)).count();
        if approach == 0 && draft.steps.len() == self.steps.len() {
            return draft;
        }
        // Recharging for later work is not needless, so with numbers only the robot's last moves are removed.
        if draft.state.values.is_empty() && self.steps.len() <= LONG {
            *effort = effort.saturating_sub(self.steps.len().pow(2) / 2);
            return without_needless_steps(self.task, draft);
        }
        let mut steps = draft.steps.clone();
        for _ in 0..approach {
            match steps.iter().rposition(|step| step.agent == robot) {
                Some(at) if model.is_move(&steps[at].action.act) => drop(steps.remove(at)),
                _ => break,
            }
        }
        let shorter = Draft::of(model, steps.iter().map(|step| &step.action.act));
        shorter.filter(|it| self.task.trace_of(it).is_some()).unwrap_or(draft)
    }
}

pub(super) fn with_actor(model: &Model, act: &GroundAct, robot: usize) -> GroundAct {
    let mut act = act.clone();
    if let Some(actor) = act.args.first_mut() {
        *actor = model.name(robot).clone();
    }
    act
}

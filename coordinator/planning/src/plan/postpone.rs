//! Has an appliance run only while it is needed. The shortest plan may start the coffee machine before the mug is there,
//! or let a tap run while the pot is fetched.
//!
//! Here an *appliance* is a literal of `[restore]` that the plan undoes and restores, and that no other step requires to be
//! undone. That tells it from a door.

use lamma_planner::{GroundAct, Literal};

use super::Plan;
use super::advance::{LONG, NOISE, in_time, is_as_good_but_for_time, with_actor};
use super::draft::Draft;
use super::eliminate::without_needless_steps;
use super::task::DecomposedTask;
use crate::conduct::restore::holds;

/// The valid sequences that are compared for one appliance. Each comparison orders the whole plan.
const MOST_TRIES: usize = 6;
/// How many times the duration of switching on a plan may grow by, for each appliance.
const TOLERATED: f64 = 2.0;

/// The plan in which the appliances among these literals are switched on as late as possible.
pub(crate) fn postponed(task: &DecomposedTask<'_>, mut plan: Plan, literals: &[Literal]) -> Plan {
    if plan.steps.len() > LONG {
        return plan;
    }
    for literal in literals.iter().filter(|literal| !literal.holds) {
        if let Some(later) = Use::of(task, &plan, literal).and_then(|it| it.shortest(&plan)) {
            plan = Plan { bound: plan.bound.min(later.makespan()), ..later };
        }
    }
    plan
}

/// The last use of an appliance in a plan.
struct Use<'a> {
    task: &'a DecomposedTask<'a>,
    literal: &'a Literal,
    /// The plan's steps in the order of their starts, and the robot of each.
    acts: Vec<GroundAct>,
    robots: Vec<usize>,
    /// The positions of the steps that switch it.
    on: usize,
    off: usize,
}

impl<'a> Use<'a> {
    fn of(task: &'a DecomposedTask<'a>, plan: &Plan, literal: &'a Literal) -> Option<Self> {
        let (on, off) = switching_steps(task, plan, literal)?;
        let robots = in_time(task, plan)?.steps.iter().map(|step| step.agent).collect();
        let this = Use { task, literal, acts: plan.acts(), robots, on, off };
        let others = this.acts.iter().enumerate().filter(|(at, _)| ![on, off].contains(at));
        Draft::of(task.model, others.map(|(_, act)| act))?;
        Some(this)
    }

    /// The plan in which it runs for the shortest time, if that is worth a change.
    fn shortest(&self, plan: &Plan) -> Option<Plan> {
        let (task, duration) = (self.task, plan.schedule.timeline[self.on].duration);
        let running = |plan: &Plan| {
            let (on, off) = switching_steps(task, plan, self.literal)?;
            Some(plan.schedule.timeline[off].start - plan.schedule.timeline[on].start)
        };
        let before = running(plan).filter(|time| *time > duration + NOISE)?;
        let sequences = (self.on + 1..self.off).rev().flat_map(|at| self.sequences(at));
        let drafts = sequences.filter_map(|acts| Draft::of(task.model, &acts));
        let valid = drafts.filter(|draft| task.trace_of(draft).is_some()).take(MOST_TRIES);
        let plans =
            valid.filter_map(|it| Plan::new(task, without_needless_steps(task, it), plan.origin).ok());
        let rated = plans.filter_map(|other| {
            let time = running(&other).filter(|time| *time < before - NOISE)?;
            let is_short = other.makespan() <= plan.makespan() + TOLERATED * duration + NOISE;
            (is_short && is_as_good_but_for_time(task, &other, plan))
                .then(|| (time + other.makespan(), other))
        });
        rated.min_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, other)| other)
    }

    /// The sequences in which the robot of the step at a position switches the appliance on right after it, and perhaps
    /// off again. It does so where it is, or with one move there and one back. On a map those moves are invalid.
    fn sequences(&self, after: usize) -> Vec<Vec<GroundAct>> {
        let (model, robot) = (self.task.model, self.robots[after]);
        if model.is_move(&self.acts[after]) {
            return Vec::new();
        }
        let [on, off] = [self.on, self.off].map(|at| with_actor(model, &self.acts[at], robot));
        let own_move = |at: &usize| self.robots[*at] == robot && model.is_move(&self.acts[*at]);
        let move_to = |target: Option<_>| {
            let mut act = self.acts[(0..after).rfind(own_move)?].clone();
            *act.args.last_mut()? = Clone::clone(target?);
            Some(act)
        };
        let detour = move_to(self.literal.atom.args.last()).zip(move_to(self.acts[after].args.last()));
        let mut sequences = Vec::new();
        for (switching, dropped) in [(vec![on.clone(), off], [self.on, self.off]), (vec![on], [self.on; 2])] {
            let with_detour =
                detour.clone().map(|(there, back)| [vec![there], switching.clone(), vec![back]].concat());
            for inserted in [switching].into_iter().chain(with_detour) {
                let kept = |at: &usize| !dropped.contains(at);
                let part = |range: std::ops::Range<usize>| range.filter(kept).map(|at| self.acts[at].clone());
                sequences.push(
                    part(0..after + 1).chain(inserted).chain(part(after + 1..self.acts.len())).collect(),
                );
            }
        }
        sequences
    }
}

/// The positions, in the order of their starts, of the steps that last undo and restore a literal.
fn switching_steps(task: &DecomposedTask<'_>, plan: &Plan, literal: &Literal) -> Option<(usize, usize)> {
    let mut state = task.model.start.clone();
    let (mut undone, mut found) = (None, None);
    for (at, step) in in_time(task, plan)?.steps.iter().enumerate() {
        let held = holds(literal, &state.facts);
        task.model.interpreter.apply(&mut state, &step.action).ok()?;
        match (held, holds(literal, &state.facts)) {
            (true, false) => undone = Some(at),
            (false, true) => found = undone.map(|undone| (undone, at)),
            _ => {}
        }
    }
    found
}

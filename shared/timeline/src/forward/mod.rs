//! Forward search for the whole task, guided by relaxed plans (Hoffmann and Nebel, JAIR 2001).
//!
//! Insertion plans a whole job at once, so its robots wait for each other, and it finds nothing where its rules for
//! bringing conditions about end. Here all goals advance side by side in the order of time, as under a dispatcher, and the
//! relaxed plan says which steps are of use. One pass makes a plan without branching. A hill climber varies the policy, its
//! priority rule, from pass to pass.

mod auxiliary;
mod bans;
mod carry_out;
mod cast;
mod choice;
mod exploration;
mod goals;
mod pass;
mod policy;
mod progress;
mod relaxed_plan;
mod reserve;
mod state;
mod threats;

use lamma_roadmap::Random;

use crate::ground::relaxation::Relaxation;
use crate::ids::{Fluent, Map};
use crate::improve::service_time;
use crate::plan::timelines::Step;
use crate::search::model::Model;
use crate::task::{Options, Task};
use crate::value::{NEVER, Ticks};
use exploration::Exploration;
use goals::Goals;
use pass::Pass;
pub(crate) use policy::PRESET_POLICIES;
use policy::{PassSummary, Policy};
use state::State;

/// Building the relaxation gets this part of the effort that is allowed, up to a cap, since a pass takes about ten times as
/// much.
const RELAXATION_PART: u64 = 8;
const MOST_FOR_RELAXATION: u64 = 8_000_000;
/// The search ends after so many passes without a plan, unless one has had a plan.
const MOST_FAILURES: usize = 24;
/// A pass that keeps failing would take the effort of many. It gets so many times that of the costliest one with a plan.
const TIMES_COSTLIEST: u64 = 2;
/// A pass is given up once it is longer than the best plan by this part.
const SLACK: Ticks = 16;

pub(crate) struct ForwardSearch {
    graph: Relaxation,
    goals: Goals,
    /// Its own, so that insertion makes the same choices with and without it.
    random: Random,
    /// The one that is varied, with what its pass has shown.
    policy: Policy,
    summary: PassSummary,
    /// The hill climber's score for that policy, once a pass has a plan.
    guide: Option<f64>,
    best: Option<(Ticks, Vec<Step>)>,
    passes: usize,
    costliest: u64,
}

impl ForwardSearch {
    /// `None` if the task is too large for the effort that is allowed, or the relaxation does not reach its goal.
    pub fn new(task: &Task, model: &mut Model, options: Options) -> Option<Self> {
        let allowed = model.effort_limit.saturating_sub(model.ground.effort) / RELAXATION_PART;
        let graph = Relaxation::new(task, &mut model.ground, allowed.min(MOST_FOR_RELAXATION))?;
        let goals = Goals::new(task, &graph, &model.ground, options.keeps_reserve);
        let mut exploration = Exploration::new(&graph, |rule| graph.rules[rule].duration);
        exploration.run(&mut State::new(&graph, model));
        let mut order = Vec::from_iter(goals.nodes.iter().copied());
        (!order.is_empty() && order.iter().all(|&goal| exploration.is_reached(goal))).then_some(())?;
        // The longest come first.
        order.sort_by_key(|&goal| -(exploration.labels[goal].time + exploration.labels[goal].work));
        Some(ForwardSearch {
            policy: Policy::new(&graph, &model.ground, order),
            graph,
            goals,
            random: Random::new(options.seed),
            summary: PassSummary::default(),
            guide: None,
            best: None,
            passes: 0,
            costliest: 0,
        })
    }

    /// The makespan or service time of the best plan, with the costs of its steps.
    pub(crate) fn objective(&self) -> Option<Ticks> {
        self.best.as_ref().map(|(objective, _)| *objective)
    }

    /// Those of the best plan.
    pub fn steps(&self) -> &[Step] {
        self.best.as_ref().map_or(&[], |(_, steps)| steps)
    }

    /// Makes passes until one has a plan, within the model's limit of effort.
    pub(crate) fn find_plan(&mut self, model: &mut Model, is_late: &dyn Fn() -> bool) {
        while self.best.is_none() && self.passes < MOST_FAILURES && self.pass(model, is_late) {}
    }

    /// Makes at most so many more, if there is a plan.
    pub(crate) fn improve(&mut self, model: &mut Model, most_passes: usize, is_late: &dyn Fn() -> bool) {
        let last = self.passes.saturating_add(most_passes);
        while self.best.is_some() && self.passes < last && self.pass(model, is_late) {}
    }

    /// `false` if too little effort or time is left for it.
    fn pass(&mut self, model: &mut Model, is_late: &dyn Fn() -> bool) -> bool {
        if model.ground.effort + self.costliest / 2 >= model.effort_limit || is_late() {
            return false;
        }
        let policy = self.policy.next(self.passes, self.best.is_some(), &self.summary, &mut self.random);
        self.passes += 1;
        self.try_policy(model, policy, is_late);
        true
    }

    fn try_policy(&mut self, model: &mut Model, policy: Policy, is_late: &dyn Fn() -> bool) {
        let began = model.ground.effort;
        let left = model.effort_limit - began;
        let allowed = if self.best.is_some() { left.min(TIMES_COSTLIEST * self.costliest) } else { left };
        let horizon = self.objective().map_or(NEVER, |objective| objective + objective / SLACK);
        let must_stop = |effort: u64| effort - began > allowed || is_late();
        let result = Pass::new(&self.graph, &self.goals, model, &policy).run(horizon, &must_stop);
        let Some((steps, summary)) = result else { return };
        self.costliest = self.costliest.max(model.ground.effort - began);
        let makespan = steps.iter().map(|step| step.end() + 1).max().unwrap_or(0);
        let time = match &model.ground.served[..] {
            [] => makespan,
            served => {
                let changes = last_changes(&steps);
                service_time(served, makespan, |fluent| changes.get(&fluent).copied().unwrap_or(0))
            }
        };
        let objective = time + steps.iter().map(|step| step.operator.cost).sum::<Ticks>();
        // Most changes leave the makespan as it is. The late ends of all steps tell them apart.
        let ends =
            steps.iter().map(|step| (step.end() as f64).powi(4)).sum::<f64>() / steps.len().max(1) as f64;
        let guide = objective as f64 + ends.sqrt().sqrt();
        if self.guide.is_none_or(|least| guide <= least) {
            (self.guide, self.policy, self.summary) = (Some(guide), policy, summary);
        }
        if self.objective().is_none_or(|least| objective < least) {
            self.best = Some((objective, steps));
        }
    }
}

/// When the steps last write each fluent.
fn last_changes(steps: &[Step]) -> Map<Fluent, Ticks> {
    let mut changes: Map<Fluent, Ticks> = Map::default();
    for step in steps {
        for write in &step.operator.writes {
            let last = changes.entry(write.fluent).or_default();
            *last = (step.start + step.operator.offset(write.at)).max(*last);
        }
    }
    changes
}

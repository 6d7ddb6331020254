//! The team's plan while it grows: a valid sequence of steps, the state after it, and when each resource is free.

use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, GroundAction, WorldState};

use super::access::{Mode, Resource, numbered};
use super::footprint::Footprint;
use super::lots::Lot;
use super::model::Model;
use super::numbering::{AtomId, Map};
use super::running::occupations;
use super::trace::Trace;
use crate::mission::understand::Subgoal;

/// A plan, or a tentative continuation of one.
#[derive(Clone)]
pub struct Draft {
    pub steps: Vec<TeamStep>,
    pub durations: Vec<f64>,
    pub(crate) footprints: Vec<Footprint>,
    pub state: WorldState,
    /// When its last step ends if each starts as early as it can, and goes at its robot's pace.
    pub end: f64,
    /// What its steps cost under the metric.
    pub cost: f64,
    /// When the last access of each mode ends.
    busy: Map<Resource<AtomId>, [f64; Mode::ALL.len()]>,
}

/// A step that the interpreter has applied.
pub(crate) struct Applied {
    step: TeamStep,
    /// `None` if it has no value.
    duration: Option<f64>,
    footprint: Footprint,
}

impl Applied {
    /// Does the step, if it is possible.
    pub fn to(model: &Model, state: &mut WorldState, step: TeamStep) -> Option<Applied> {
        let duration = model.interpreter.duration(state, &step.action).ok();
        let footprint = Footprint::apply(model, state, &step).ok()?;
        Some(Applied { step, duration, footprint })
    }
}

impl Draft {
    /// No steps yet.
    pub fn at(state: &WorldState) -> Self {
        Draft::without_steps(state.clone())
    }

    fn without_steps(state: WorldState) -> Self {
        Draft {
            steps: Vec::new(),
            durations: Vec::new(),
            footprints: Vec::new(),
            state,
            end: 0.0,
            cost: 0.0,
            busy: Map::default(),
        }
    }

    /// The start of a plan, at which running steps keep their robots and facts busy.
    pub fn start(model: &Model) -> Self {
        let mut draft = Draft::at(&model.start);
        for occupation in occupations(model) {
            draft.occupy(&numbered(model, &occupation.accesses), occupation.left);
        }
        draft
    }

    fn occupy(&mut self, accesses: &[(Resource<AtomId>, Mode)], until: f64) {
        for &(resource, mode) in accesses {
            let busy = &mut self.busy.entry(resource).or_default()[mode as usize];
            *busy = busy.max(until);
        }
    }

    /// The plan of these acts from the start, if it is valid.
    pub fn of<'a>(model: &Model, acts: impl IntoIterator<Item = &'a GroundAct>) -> Option<Draft> {
        Draft::start(model).extended(model, &Draft::at(&WorldState::default()), acts)
    }

    /// The acts as a continuation of this plan, if they are valid there.
    pub(crate) fn trial<'a>(
        &self,
        model: &Model,
        acts: impl IntoIterator<Item = &'a GroundAct>,
    ) -> Option<Draft> {
        Draft::at(&self.state).extended(model, self, acts)
    }

    /// This continuation of `base`, with more acts. An act that another robot has made needless is left out: robots
    /// that bid at the same time may both plan to open one door.
    pub(crate) fn extended<'a>(
        mut self,
        model: &Model,
        base: &Draft,
        acts: impl IntoIterator<Item = &'a GroundAct>,
    ) -> Option<Draft> {
        for act in acts {
            let step = model.step(act)?;
            match Applied::to(model, &mut self.state, step.clone()) {
                Some(applied) => self.push(model, base, applied)?,
                None if is_done_already(&self.state, &step.action) => {
                    model.interpreter.duration(&self.state, &step.action).ok()?;
                }
                None => return None,
            }
        }
        Some(self)
    }

    /// The continuation of this plan by steps that have been applied to its state, and have led to `end`.
    pub(crate) fn trial_of(&self, model: &Model, steps: Vec<Applied>, end: WorldState) -> Option<Draft> {
        let mut trial = Draft::without_steps(end);
        steps.into_iter().try_for_each(|applied| trial.push(model, self, applied))?;
        Some(trial)
    }

    /// Adds a step to this continuation of `base`, unless it has changed nothing. Fails if it has no duration.
    fn push(&mut self, model: &Model, base: &Draft, applied: Applied) -> Option<()> {
        let (step, duration, footprint) = (applied.step, applied.duration?, applied.footprint);
        if !footprint.changes_nothing() {
            let ready = base.ready(&footprint.accesses).max(self.ready(&footprint.accesses));
            let end = ready + duration * model.pace(step.agent);
            self.occupy(&footprint.accesses, end);
            self.end = self.end.max(end);
            self.cost += model.objective.cost(&step.action);
            self.steps.push(step);
            self.durations.push(duration);
            self.footprints.push(footprint);
        }
        Some(())
    }

    /// Makes a continuation part of the plan.
    pub(crate) fn append(&mut self, trial: Draft) {
        self.steps.extend(trial.steps);
        self.durations.extend(trial.durations);
        self.footprints.extend(trial.footprints);
        self.state = trial.state;
        self.end = self.end.max(trial.end);
        self.cost += trial.cost;
        for (resource, ends) in trial.busy {
            self.busy.entry(resource).or_default().iter_mut().zip(ends).for_each(|(a, b)| *a = a.max(b));
        }
    }

    fn ready(&self, accesses: &[(Resource<AtomId>, Mode)]) -> f64 {
        let waits = accesses.iter().filter_map(|(resource, mode)| {
            let ends = Mode::ALL.iter().zip(self.busy.get(resource)?);
            Some(ends.filter(|(other, _)| other.conflicts(*mode)).map(|(_, end)| *end))
        });
        waits.flatten().fold(0.0, f64::max)
    }

    /// When a member has done its steps.
    pub fn free(&self, member: usize) -> f64 {
        self.busy.get(&Resource::<AtomId>::Robot(member)).map_or(0.0, |ends| ends[Mode::Exclusive as usize])
    }

    /// The sum of all durations.
    pub(crate) fn work(&self) -> f64 {
        self.durations.iter().sum()
    }

    /// The best of some continuations: by the objective, then the one that ends first, then the one with least work.
    pub(crate) fn best(model: &Model, trials: impl IntoIterator<Item = Draft>) -> Option<Draft> {
        let rank = |trial: &Draft| [trial.cost + model.objective.time * trial.end, trial.end, trial.work()];
        trials.into_iter().min_by(|a, b| rank(a).partial_cmp(&rank(b)).unwrap_or(std::cmp::Ordering::Equal))
    }

    /// Where a plan that begins at the model's start reaches the lots.
    pub(crate) fn trace(&self, model: &Model, subgoals: &[Subgoal], lots: &[Lot]) -> Trace {
        Trace::of(model, subgoals, lots, &self.steps, &self.footprints)
    }

    pub fn acts(&self) -> impl Iterator<Item = &GroundAct> + Clone {
        self.steps.iter().map(|step| &step.action.act)
    }
}

/// Whether everything that the action is sure to bring about holds.
pub fn is_done_already(state: &WorldState, action: &GroundAction) -> bool {
    let mut certain = action.literal_effects().filter(|(condition, _)| condition.is_true()).peekable();
    certain.peek().is_some() && certain.all(|(_, effect)| state.facts.contains(&effect.atom) == effect.holds)
}

//! The team's plan while it grows: a valid sequence of steps, the state after it, and when each resource is free.

use std::collections::BTreeMap;

use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, GroundAction, WorldState};

use super::access::{Accesses, Mode, Resource, accesses};
use super::model::Model;
use super::running::occupations;

/// A plan, or a tentative continuation of one.
#[derive(Clone)]
pub struct Draft {
    pub steps: Vec<TeamStep>,
    pub durations: Vec<f64>,
    pub state: WorldState,
    /// When its last step ends if each starts as early as it can, and goes at its robot's pace.
    pub end: f64,
    /// What its steps cost under the metric.
    pub cost: f64,
    /// When the last access of each mode ends.
    busy: BTreeMap<Resource, [f64; Mode::ALL.len()]>,
}

impl Draft {
    /// No steps yet.
    pub fn at(state: &WorldState) -> Self {
        Draft {
            steps: Vec::new(),
            durations: Vec::new(),
            state: state.clone(),
            end: 0.0,
            cost: 0.0,
            busy: BTreeMap::new(),
        }
    }

    /// The start of a plan, at which running steps keep their robots and facts busy.
    pub fn start(model: &Model) -> Self {
        let mut draft = Draft::at(&model.start);
        for occupation in occupations(model) {
            draft.occupy(occupation.accesses.clone(), occupation.left);
        }
        draft
    }

    fn occupy(&mut self, accesses: Accesses, until: f64) {
        for (resource, mode) in accesses {
            let busy = &mut self.busy.entry(resource).or_default()[mode as usize];
            *busy = busy.max(until);
        }
    }

    /// The plan of these acts from the start, if it is valid.
    pub fn of<'a>(model: &Model, acts: impl IntoIterator<Item = &'a GroundAct>) -> Option<Draft> {
        Draft::start(model).extended(model, &Draft::at(&WorldState::default()), acts)
    }

    /// The acts as a continuation of this plan, if they are valid there.
    pub fn trial<'a>(&self, model: &Model, acts: impl IntoIterator<Item = &'a GroundAct>) -> Option<Draft> {
        Draft::at(&self.state).extended(model, self, acts)
    }

    /// This continuation of `base`, with more acts. An act that another robot has made needless is left out: robots
    /// that bid at the same time may both plan to open one door.
    pub fn extended<'a>(
        mut self,
        model: &Model,
        base: &Draft,
        acts: impl IntoIterator<Item = &'a GroundAct>,
    ) -> Option<Draft> {
        for act in acts {
            let step = model.step(act)?;
            let accesses = accesses(model, &self.state, &step);
            let duration = model.interpreter.duration(&self.state, &step.action).ok()?;
            match model.interpreter.apply(&mut self.state, &step.action) {
                Ok(change) if change != Default::default() => {}
                Err(_) if !is_done_already(&self.state, &step.action) => return None,
                Ok(_) | Err(_) => continue,
            }
            let end = base.ready(&accesses).max(self.ready(&accesses)) + duration * model.pace(step.agent);
            self.occupy(accesses, end);
            self.end = self.end.max(end);
            self.cost += model.objective.cost(&step.action);
            self.steps.push(step);
            self.durations.push(duration);
        }
        Some(self)
    }

    /// Makes a continuation part of the plan.
    pub fn append(&mut self, trial: Draft) {
        self.steps.extend(trial.steps);
        self.durations.extend(trial.durations);
        self.state = trial.state;
        self.end = self.end.max(trial.end);
        self.cost += trial.cost;
        for (resource, ends) in trial.busy {
            self.busy.entry(resource).or_default().iter_mut().zip(ends).for_each(|(a, b)| *a = a.max(b));
        }
    }

    fn ready(&self, accesses: &Accesses) -> f64 {
        let waits = accesses.iter().filter_map(|(resource, mode)| {
            let ends = Mode::ALL.iter().zip(self.busy.get(resource)?);
            Some(ends.filter(|(other, _)| other.conflicts(*mode)).map(|(_, end)| *end))
        });
        waits.flatten().fold(0.0, f64::max)
    }

    /// When a member has done its steps.
    pub fn free(&self, member: usize) -> f64 {
        self.busy.get(&Resource::Robot(member)).map_or(0.0, |ends| ends[Mode::Exclusive as usize])
    }

    /// The sum of all durations.
    pub fn work(&self) -> f64 {
        self.durations.iter().sum()
    }

    /// The best of some continuations: by the objective, then the one that ends first, then the one with least work.
    pub fn best(model: &Model, trials: impl IntoIterator<Item = Draft>) -> Option<Draft> {
        let rank = |trial: &Draft| [trial.cost + model.objective.time * trial.end, trial.end, trial.work()];
        trials.into_iter().min_by(|a, b| rank(a).partial_cmp(&rank(b)).unwrap_or(std::cmp::Ordering::Equal))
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

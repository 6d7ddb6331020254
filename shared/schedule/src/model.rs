//! The problem with its operations, modes and subjobs numbered in flat lists.
//!
//! All searches of the scheduler work on this [`Model`]. A job has alternative *recipes*, each a list of *subjobs* for
//! one robot. A subjob has alternative *modes*, each a list of operations for a group of robots. A *route* is one
//! robot's sequence of operations, and a *site* is a numbered location.

use std::cell::RefCell;
use std::ops::Range;

use crate::ids::{ANYWHERE, JobId, RobotId, Site};
use crate::problem::{Network, Operation, OperationId, Problem, Time};
use crate::route_cache::RouteCache;

pub(crate) struct Model<'a> {
    pub problem: &'a Problem,
    pub operations: Vec<FlatOperation>,
    pub modes: Vec<FlatMode>,
    pub subjobs: Vec<FlatSubjob>,
    pub jobs: Vec<FlatJob>,
    /// The number of steps. A step is the same operation in all modes of a subjob.
    pub steps: usize,
    /// Whether robots may have to wait for each other.
    pub is_coupled: bool,
    /// For each robot: its initial route.
    pub initial: Vec<Vec<usize>>,
    pub recharging: RefCell<RouteCache<Planned>>,
}

pub(crate) struct FlatOperation {
    pub spec: Operation,
    pub id: OperationId,
    pub subjob: usize,
    pub step: usize,
    /// Steps of other subjobs that end before it starts.
    pub after: Vec<usize>,
    /// Whether a step of another subjob waits for it.
    pub is_awaited: bool,
}

pub(crate) struct FlatMode {
    pub group: usize,
    pub operations: Range<usize>,
    /// The operations from this one on may be inserted later in a route than those before.
    pub split: usize,
}

pub(crate) struct FlatSubjob {
    pub modes: Range<usize>,
    /// Subjobs that need another robot.
    pub apart: Vec<usize>,
}

pub(crate) struct FlatJob {
    /// The subjobs of each recipe.
    pub recipes: Vec<Range<usize>>,
    /// The modes of the recipes that have a single subjob.
    pub solo_modes: Vec<usize>,
    /// Whether it is in the initial routes, and stays there.
    pub is_fixed: bool,
}

/// What a route comes to.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Outcome {
    /// When the robot is done; 0 if it does nothing.
    pub end: Time,
    pub cost: f64,
}

/// A stay at a charger.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Recharge {
    /// The position in the route of the operation that follows it.
    pub before: usize,
    pub charger: usize,
    pub repeats: usize,
    pub duration: Time,
    /// The charge afterwards.
    pub charge: f64,
}

/// The outcome of a route with its recharging; `None` if it is impossible.
pub(crate) type Planned = Option<(Outcome, Vec<Recharge>)>;

impl<'a> Model<'a> {
    pub fn new(problem: &'a Problem) -> Self {
        let mut model = Model {
            problem,
            operations: Vec::new(),
            modes: Vec::new(),
            subjobs: Vec::new(),
            jobs: Vec::new(),
            steps: 0,
            is_coupled: false,
            initial: Vec::new(),
            recharging: RefCell::default(),
        };
        for (job, spec) in JobId::each(&problem.jobs) {
            let recipes: Vec<_> =
                (0..spec.recipes.len()).map(|recipe| model.add_recipe(job, recipe)).collect();
            let solo = recipes.iter().filter(|subjobs| subjobs.len() == 1);
            let solo_modes = solo.flat_map(|subjobs| model.subjobs[subjobs.start].modes.clone()).collect();
            model.jobs.push(FlatJob { recipes, solo_modes, is_fixed: false });
        }
        for robot in &problem.robots {
            for id in &robot.initial {
                model.jobs[id.job].is_fixed = !(problem.moves_initial && model.is_movable(id));
            }
            model.initial.push(robot.initial.iter().map(|id| model.number(id)).collect());
        }
        model.is_coupled = !problem.resources.is_empty() || model.operations.iter().any(|op| op.is_awaited);
        model
    }

    fn add_recipe(&mut self, job: JobId, recipe: usize) -> Range<usize> {
        let subjobs = &self.problem.jobs[job].recipes[recipe].subjobs;
        let first_subjob = self.subjobs.len();
        let mut first_steps = Vec::new();
        for subjob in subjobs {
            first_steps.push(self.steps);
            self.steps += subjob.modes.first().map_or(0, |mode| mode.operations.len());
        }
        let awaited: Vec<usize> = subjobs
            .iter()
            .flat_map(|subjob| &subjob.after)
            .map(|(_, op)| first_steps[op.subjob] + op.index)
            .collect();
        for (subjob, spec) in subjobs.iter().enumerate() {
            let first_mode = self.modes.len();
            for (mode, way) in spec.modes.iter().enumerate() {
                let first = self.operations.len();
                for (index, operation) in way.operations.iter().enumerate() {
                    let earlier = spec.after.iter().filter(|(own, _)| *own == index);
                    let step = first_steps[subjob] + index;
                    self.operations.push(FlatOperation {
                        spec: operation.clone(),
                        id: OperationId { job, recipe, subjob, mode, index },
                        subjob: first_subjob + subjob,
                        step,
                        after: earlier.map(|(_, op)| first_steps[op.subjob] + op.index).collect(),
                        is_awaited: awaited.contains(&step),
                    });
                }
                let operations = first..self.operations.len();
                self.modes.push(FlatMode {
                    group: way.group,
                    operations,
                    split: first + split(&way.operations),
                });
            }
            let later = (0..subjobs.len()).filter(|&other| subjobs[other].apart.contains(&subjob));
            let apart = spec.apart.iter().copied().chain(later).map(|other| first_subjob + other).collect();
            self.subjobs.push(FlatSubjob { modes: first_mode..self.modes.len(), apart });
        }
        first_subjob..self.subjobs.len()
    }

    /// Whether the job of an operation is for one robot alone, and has no load on board yet.
    fn is_movable(&self, id: &OperationId) -> bool {
        let first = &self.operations[self.number(&OperationId { index: 0, ..*id })].spec;
        self.jobs[id.job].recipes[id.recipe].len() == 1 && first.load.0.iter().all(|&amount| amount >= 0.0)
    }

    fn number(&self, id: &OperationId) -> usize {
        let subjob = &self.subjobs[self.jobs[id.job].recipes[id.recipe].start + id.subjob];
        self.modes[subjob.modes.start + id.mode].operations.start + id.index
    }

    pub(crate) fn network(&self, robot: RobotId) -> &'a Network {
        &self.problem.networks[self.problem.robots[robot].network]
    }

    pub(crate) fn robots_of(&self, mode: usize) -> &'a [RobotId] {
        &self.problem.groups[self.modes[mode].group]
    }

    pub(crate) fn job_of(&self, operation: usize) -> JobId {
        self.operations[operation].id.job
    }

    /// The mean duration of an operation, by the first mode of each subjob.
    pub(crate) fn mean_duration(&self) -> f64 {
        let first = self.operations.iter().filter(|op| op.id.mode == 0);
        first.map(|op| op.spec.duration).sum::<Time>() as f64 / self.steps.max(1) as f64
    }
}

/// The index at which other work may be inserted into a mode: after the operations at its first site, and those tied to
/// them.
pub(crate) fn split(operations: &[Operation]) -> usize {
    let apart = |pair: &[Operation]| !pair[0].tied && pair[1].site != pair[0].exit;
    operations.windows(2).position(apart).map_or(operations.len(), |at| at + 1)
}

/// `site`, or where the robot is if that is anywhere.
#[inline]
pub(crate) fn resolve(site: Site, here: Site) -> Site {
    if site == ANYWHERE { here } else { site }
}

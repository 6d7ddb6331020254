//! The problem with its operations, modes and tasks numbered in flat lists.

use std::ops::Range;

use crate::problem::{ANYWHERE, Leg, Network, Operation, OperationId, Problem, Site, Time};

pub(crate) struct Model<'a> {
    pub problem: &'a Problem,
    pub operations: Vec<FlatOperation>,
    pub modes: Vec<FlatMode>,
    pub tasks: Vec<FlatTask>,
    pub jobs: Vec<FlatJob>,
    /// The number of steps. A step is the same operation in all modes of a task.
    pub steps: usize,
    /// Whether robots may have to wait for each other.
    pub is_coupled: bool,
    /// For each robot: its initial route.
    pub initial: Vec<Vec<usize>>,
}

pub(crate) struct FlatOperation {
    pub spec: Operation,
    pub id: OperationId,
    pub task: usize,
    pub step: usize,
    /// Steps of other tasks that end before it starts.
    pub after: Vec<usize>,
    /// Whether a step of another task waits for it.
    pub is_awaited: bool,
}

pub(crate) struct FlatMode {
    pub group: usize,
    pub operations: Range<usize>,
    /// The operations from this one on may be inserted later in a route than those before.
    pub split: usize,
}

pub(crate) struct FlatTask {
    pub modes: Range<usize>,
    /// Tasks that need another robot.
    pub apart: Vec<usize>,
}

pub(crate) struct FlatJob {
    /// The tasks of each recipe.
    pub recipes: Vec<Range<usize>>,
    /// The modes of the recipes that have a single task.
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

impl<'a> Model<'a> {
    pub fn new(problem: &'a Problem) -> Self {
        let mut model = Model {
            problem,
            operations: Vec::new(),
            modes: Vec::new(),
            tasks: Vec::new(),
            jobs: Vec::new(),
            steps: 0,
            is_coupled: false,
            initial: Vec::new(),
        };
        for (job, spec) in problem.jobs.iter().enumerate() {
            let recipes: Vec<_> =
                (0..spec.recipes.len()).map(|recipe| model.add_recipe(job, recipe)).collect();
            let solo = recipes.iter().filter(|tasks| tasks.len() == 1);
            let solo_modes = solo.flat_map(|tasks| model.tasks[tasks.start].modes.clone()).collect();
            model.jobs.push(FlatJob { recipes, solo_modes, is_fixed: false });
        }
        for robot in &problem.robots {
            for id in &robot.initial {
                model.jobs[id.job].is_fixed = true;
            }
            model.initial.push(robot.initial.iter().map(|id| model.number(id)).collect());
        }
        model.is_coupled = !problem.resources.is_empty() || model.operations.iter().any(|op| op.is_awaited);
        model
    }

    fn add_recipe(&mut self, job: usize, recipe: usize) -> Range<usize> {
        let tasks = &self.problem.jobs[job].recipes[recipe].tasks;
        let first_task = self.tasks.len();
        let mut first_steps = Vec::new();
        for task in tasks {
            first_steps.push(self.steps);
            self.steps += task.modes.first().map_or(0, |mode| mode.operations.len());
        }
        let awaited: Vec<usize> = tasks
            .iter()
            .flat_map(|task| &task.after)
            .map(|(_, op)| first_steps[op.task] + op.index)
            .collect();
        for (task, spec) in tasks.iter().enumerate() {
            let first_mode = self.modes.len();
            for (mode, way) in spec.modes.iter().enumerate() {
                let first = self.operations.len();
                for (index, operation) in way.operations.iter().enumerate() {
                    let earlier = spec.after.iter().filter(|(own, _)| *own == index);
                    let step = first_steps[task] + index;
                    self.operations.push(FlatOperation {
                        spec: operation.clone(),
                        id: OperationId { job, recipe, task, mode, index },
                        task: first_task + task,
                        step,
                        after: earlier.map(|(_, op)| first_steps[op.task] + op.index).collect(),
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
            let later = (0..tasks.len()).filter(|&other| tasks[other].apart.contains(&task));
            let apart = spec.apart.iter().copied().chain(later).map(|other| first_task + other).collect();
            self.tasks.push(FlatTask { modes: first_mode..self.modes.len(), apart });
        }
        first_task..self.tasks.len()
    }

    fn number(&self, id: &OperationId) -> usize {
        let task = &self.tasks[self.jobs[id.job].recipes[id.recipe].start + id.task];
        self.modes[task.modes.start + id.mode].operations.start + id.index
    }

    pub fn network(&self, robot: usize) -> &'a Network {
        &self.problem.networks[self.problem.robots[robot].network]
    }

    pub fn robots_of(&self, mode: usize) -> &'a [usize] {
        &self.problem.groups[self.modes[mode].group]
    }

    pub fn job_of(&self, operation: usize) -> usize {
        self.operations[operation].id.job
    }

    /// The mean duration of an operation, by the first mode of each task.
    pub fn mean_duration(&self) -> f64 {
        let first = self.operations.iter().filter(|op| op.id.mode == 0);
        first.map(|op| op.spec.duration).sum::<Time>() as f64 / self.steps.max(1) as f64
    }
}

/// Other work may go after the operations at a task's first site.
fn split(operations: &[Operation]) -> usize {
    let apart = |pair: &[Operation]| !pair[0].tied && pair[1].site != pair[0].exit;
    operations.windows(2).position(apart).map_or(operations.len(), |at| at + 1)
}

impl Network {
    #[inline]
    pub(crate) fn leg(&self, from: Site, to: Site) -> Leg {
        self.legs[from * self.sites + to]
    }
}

/// `site`, or where the robot is if that is anywhere.
#[inline]
pub(crate) fn resolve(site: Site, here: Site) -> Site {
    if site == ANYWHERE { here } else { site }
}

//! A team plan that can be edited. Internal to lamma, and no interface.
//!
//! Each fact and number has a timeline of values and readers, and a step goes into any gap where it fits. Doors, lifts,
//! machines, cells and precedence are then one mechanism, and nothing has to be recognised. A plan is built by inserting
//! one job after the other, and improved by removing a few jobs and bidding for them again.
//!
//! The search is incomplete and proves nothing, and its plans are checked by the interpreter. Effort is counted, so the
//! same task and seed give the same plan.
#![doc(hidden)]

mod ground;
mod ids;
mod improve;
mod jobs;
mod plan;
mod search;
mod task;
#[cfg(test)]
mod tests;
mod value;

pub use task::{Failure, Goal, Invariant, Options, PlannedStep, Prices, Robot, Start, Task};

use improve::Editor;

/// The normal effort is the least of: so much for each pair of jobs, for the square root of their number, for each pair of
/// steps, and in all. Ten million take about a second.
const PER_JOB_PAIR: f64 = 55_000.0;
const PER_ROOT_OF_JOBS: f64 = 6_000_000.0;
const PER_STEP_PAIR: f64 = 3_000.0;
const MOST_EFFORT: f64 = 120_000_000.0;
/// What a first plan may take for each job, and at least.
const FIRST_PLAN_PER_JOB: u64 = 500_000;
const FIRST_PLAN: u64 = 2_000_000;
/// A limit counts so many times where robots without a job can take parts of the jobs, since that is likely to pay.
const WITH_PARTS: u64 = 8;

/// The best plan that the search finds, in the order of the steps' starts. It ends early, with the best so far, once `stop` says so.
pub fn search(
    task: &Task,
    start: &Start,
    options: Options,
    stop: &dyn Fn() -> bool,
) -> Result<Vec<PlannedStep>, Failure> {
    let mut editor = Editor::new(task, options, stop)?;
    let mut limit = options.limit.unwrap_or(u64::MAX);
    let first_plan = FIRST_PLAN + FIRST_PLAN_PER_JOB * editor.job_count() as u64;
    editor.allow(first_plan.min(limit));
    match start {
        Start::Empty => editor.construct(),
        Start::Kept(steps) => {
            editor.import(steps, true)?;
            editor.construct();
        }
        Start::Rival(steps) => {
            editor.construct();
            editor.consider(steps);
        }
    }
    let has_idle_robots = editor.job_count() < task.robots.len();
    if editor.subdivide() {
        limit = limit.saturating_mul(if has_idle_robots { WITH_PARTS } else { 1 });
        editor.allow(first_plan.min(limit.saturating_sub(editor.effort())));
        editor.construct_anew();
    }
    let jobs = editor.job_count() as f64;
    let steps = (editor.step_count() as f64).max(jobs);
    let normal =
        [PER_JOB_PAIR * jobs * jobs.max(4.0), PER_ROOT_OF_JOBS * jobs.sqrt(), PER_STEP_PAIR * steps * steps]
            .into_iter()
            .fold(MOST_EFFORT, f64::min);
    editor.allow(((normal * options.share) as u64).min(limit.saturating_sub(editor.effort())));
    editor.improve();
    editor.solution()
}

//! The stages of one search, and the effort that each gets.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use crate::improve::{Editor, ListScheduler};
use crate::task::{Failure, Options, PlannedStep, Start, Task};

/// The normal effort is the least of: so much for each pair of jobs, for the square root of their number, for each pair of
/// steps, and in all. Ten million take about a second.
const PER_JOB_PAIR: f64 = 55_000.0;
const PER_ROOT_OF_JOBS: f64 = 6_000_000.0;
const PER_STEP_PAIR: f64 = 3_000.0;
const MOST_EFFORT: f64 = 120_000_000.0;
/// What a first plan may take for each job, and at least.
const FIRST_PLAN_PER_JOB: u64 = 500_000;
const FIRST_PLAN: u64 = 2_000_000;
/// A search takes at most so many times its limit. It goes beyond the limit only where that is likely to pay: for
/// patterns, and where robots without a job can take parts of the jobs.
const MOST_LIMITS: u64 = 8;

/// What calls of the general planner may take where insertion has found no plan.
const PLANNER: u64 = 20_000_000;
/// The same in a brief search: a repair, or one with less than this share of the normal effort, as in a standing team.
const BRIEF_PLANNER: u64 = 4_000_000;
const BRIEF_SHARE: f64 = 0.04;
/// Where the edits get more effort than this, and there is no total, list scheduling goes on only if it is ahead.
const SMALL_EFFORT: f64 = 3_000_000.0;
/// List scheduling keeps nothing of the last plan, so there a repair needs at least this share of the normal effort.
const LEAST_SHARE: f64 = 0.15;
/// So many steps of a total count as one job.
const STEPS_OF_A_ROUND: usize = 8;
/// Where insertion has a plan, list scheduling gets these shares of the normal effort, one after the other: for its first
/// passes, for the patterns of the edited plan, and to explore and to improve, if it is promising.
const FIRST_PASSES: f64 = 0.08;
const EXPLORATION: f64 = 0.2;
const IMPROVEMENT: f64 = 0.5;
/// Its plan may be so many times as long as the edited one to be explored, and then to be improved.
const PROMISING: f64 = 1.25;
const CLOSE: f64 = 1.08;
/// The share of the normal effort for edits of its plan. Those of a first plan get no more if that is so many times as long.
const POLISH: f64 = 0.25;
const HOPELESS: f64 = 1.75;

/// The best plan that the search finds, in the order of the steps' starts. It ends early, with the best so far, once no
/// time is left or `cancel` is set.
pub fn search(
    task: &Task,
    start: &Start,
    options: Options,
    time_left: &dyn Fn() -> Duration,
    cancel: &AtomicBool,
) -> Result<Vec<PlannedStep>, Failure> {
    let mut editor = Editor::new(task, options, time_left, cancel)?;
    let is_repair = matches!(start, Start::Kept(_));
    let is_brief = is_repair || options.share < BRIEF_SHARE;
    let mut limit = options.limit.unwrap_or(u64::MAX);
    editor.most_effort = limit.saturating_mul(MOST_LIMITS);
    let first_plan = FIRST_PLAN + FIRST_PLAN_PER_JOB * editor.job_count() as u64;
    let first_passes = |editor: &mut Editor<'_>| {
        let mut list = ListScheduler::new(editor, options.seed);
        editor.allow(first_plan + if is_brief { BRIEF_PLANNER } else { PLANNER });
        editor.allow_time(0.75);
        // A repair that needs the planner is better made afresh, without kept steps in its way.
        list.construct(editor, !is_repair);
        editor.allow_time(1.0);
        list
    };

    editor.allow(first_plan.min(limit));
    if let Start::Kept(steps) = start {
        editor.import(steps, true)?;
    }
    let has_given_up = !editor.construct(true);
    let mut is_solved = editor.score().missing == 0;
    let is_too_hard = !is_solved && (has_given_up || editor.is_over());
    if let Start::Rival(steps) = start {
        editor.consider(steps);
    }
    let mut list = None;
    // A rival plan without teamwork shows a task that suits edits, although a short search has no first plan for it.
    if is_too_hard && (editor.score().missing > 0 || editor.has_teamwork()) {
        let before = editor.effort();
        let patterns = first_passes(&mut editor);
        if patterns.suits_task() && patterns.ratio(&editor) < 1.0 {
            improve_and_offer(&mut editor, patterns, options);
            return editor.solution();
        }
        list = Some(patterns);
        // Nothing speaks for patterns, so insertion gets all its effort.
        limit = limit.saturating_add(editor.effort() - before);
        if editor.score().missing > 0 {
            editor.allow(first_plan.min(limit.saturating_sub(editor.effort())));
            editor.construct(false);
            is_solved = editor.score().missing == 0;
        }
    }
    let has_idle_robots = editor.job_count() < task.robots.len();
    if editor.subdivide() {
        limit = limit.saturating_mul(if has_idle_robots { MOST_LIMITS } else { 1 });
        editor.allow(first_plan.min(limit.saturating_sub(editor.effort())));
        editor.construct_anew();
        is_solved |= editor.score().missing == 0 && !matches!(start, Start::Rival(_));
    }
    let left = limit.saturating_sub(editor.effort()) as f64;
    let effort = (normal_effort(editor.job_count(), editor.step_count()) * options.share).min(left);
    let may_compete = (!is_brief || editor.has_totals()) && editor.has_teamwork();
    if is_solved && may_compete {
        edit_and_list(&mut editor, effort, options.seed);
        return editor.solution();
    }
    // Edits often insert what a first plan has missed, and list scheduling takes nothing from their effort.
    editor.allow(effort as u64);
    editor.allow_time(if list.is_none() && editor.score().missing > 0 { 0.6 } else { 1.0 });
    editor.improve();
    editor.allow_time(1.0);
    if list.is_none() && (editor.score().missing > 0 || may_compete) {
        list = Some(first_passes(&mut editor));
    }
    if let Some(list) = list.filter(|list| editor.has_totals() || list.ratio(&editor) < PROMISING) {
        improve_and_offer(&mut editor, list, options);
    }
    editor.solution()
}

/// Improves the plan of list scheduling, if it has one, and takes it if it is better than the editor's.
fn improve_and_offer(editor: &mut Editor<'_>, mut list: ListScheduler, options: Options) {
    let Some(steps) = list.best.as_ref().map(|best| best.step_count()) else { return };
    let normal = normal_effort(editor.job_count().max(steps / STEPS_OF_A_ROUND), steps);
    let effort = ((normal * options.share.max(LEAST_SHARE)) as u64).min(options.limit.unwrap_or(u64::MAX));
    editor.allow(effort);
    list.compare_patterns(editor);
    list.explore(editor);
    list.improve(editor);
    if list.offer(editor) {
        editor.allow((POLISH * effort as f64) as u64);
        editor.improve();
    }
}

/// Edits the plan of insertion, and lets list scheduling compete with it for as long as that seems to pay.
fn edit_and_list(editor: &mut Editor<'_>, effort: f64, seed: u64) {
    let share = |share: f64| (share * effort) as u64;
    editor.tighten();
    let mut list = ListScheduler::new(editor, seed);
    // A pass seldom takes a quarter of what the first plans of insertion have taken.
    editor.allow((editor.effort() / 4).clamp(share(FIRST_PASSES), share(IMPROVEMENT)));
    list.construct(editor, false);
    let ratio = list.ratio(editor);
    editor.allow(share(if ratio * HOPELESS < 1.0 { POLISH } else { 1.0 }));
    let has_totals = editor.has_totals();
    let is_likely = if has_totals { ratio < PROMISING } else { ratio * PROMISING < 1.0 };
    editor.allow_time(if is_likely { 0.6 } else { 1.0 });
    editor.improve();
    editor.allow_time(1.0);
    if list.best.is_none() {
        return;
    }
    editor.allow(share(FIRST_PASSES));
    list.compare_patterns(editor);
    if !has_totals && effort > SMALL_EFFORT && list.ratio(editor) >= 1.0 {
        return;
    }
    if list.ratio(editor) < PROMISING {
        editor.allow(share(EXPLORATION));
        list.explore(editor);
        list.improve(editor);
    }
    if list.ratio(editor) < CLOSE {
        editor.allow(share(IMPROVEMENT));
        list.improve(editor);
    }
    if list.offer(editor) {
        editor.allow(share(POLISH));
        editor.improve();
    }
}

fn normal_effort(jobs: usize, steps: usize) -> f64 {
    let (jobs, steps) = (jobs as f64, steps.max(jobs) as f64);
    [PER_JOB_PAIR * jobs * jobs.max(4.0), PER_ROOT_OF_JOBS * jobs.sqrt(), PER_STEP_PAIR * steps * steps]
        .into_iter()
        .fold(MOST_EFFORT, f64::min)
}

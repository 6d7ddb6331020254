//! The stages of one search, and the effort that each gets.

use std::ops::RangeInclusive;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use crate::forward::{ForwardSearch, PRESET_POLICIES};
use crate::improve::Editor;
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
/// forward search, and where robots without a job can take parts of the jobs.
const MOST_LIMITS: u64 = 8;

/// What forward search may take for a first plan where insertion has none. A search with a small share of the normal
/// effort, as in a standing team, must give up sooner on a goal that is out of reach.
const FORWARD_ALONE: RangeInclusive<f64> = 20_000_000.0..=80_000_000.0;
const FORWARD_PER_SHARE: f64 = 800_000_000.0;
/// The same where insertion has one, as a share of the effort for edits.
const FORWARD_FIRST_SHARE: f64 = 0.6;
/// Where robots work less than this share of their time in that plan, forward search gets what it would get alone. That does
/// not hold for a search with less than this share of the normal effort: a standing team's robots may just have no work.
const POOR_UTILISATION: f64 = 0.3;
const BRIEF_SHARE: f64 = 0.04;
/// The share of the time that forward search takes at most while insertion is still to follow.
const FORWARD_TIME: f64 = 0.75;
/// Its first plan follows no more than a preset, so where it plans alone it gets at least this share of the normal effort.
const LEAST_SHARE: f64 = 0.15;
/// The share of the normal effort for a few more passes, which show how forward search compares to insertion.
const TRIAL_SHARE: f64 = 0.1;
/// Forward search works step by step, so for its effort so many steps count as one job.
const STEPS_OF_A_JOB: usize = 2;
/// Edits are not worth their effort for a first plan that is so many times as long as that of forward search.
const HOPELESS: f64 = 1.3;
/// Forward search goes on if its plan is at most so many times as long as the edited one, with this share of the effort.
const PROMISING: f64 = 1.2;
const SECOND_SHARE: f64 = 0.7;
/// The share of the effort for edits of its plan.
const POLISH: f64 = 0.25;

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
    let mut limit = options.limit.unwrap_or(u64::MAX);
    editor.most_effort = limit.saturating_mul(MOST_LIMITS);
    let first_plan = FIRST_PLAN + FIRST_PLAN_PER_JOB * editor.job_count() as u64;
    editor.allow(first_plan.min(limit));
    if let Start::Kept(steps) = start {
        editor.import(steps, true)?;
    }
    let has_given_up = !editor.construct(true);
    let is_too_hard = editor.score().missing > 0 && (has_given_up || editor.is_over());
    if let Start::Rival(steps) = start {
        editor.consider(steps);
    }
    // Forward search keeps nothing of the last plan, so a repair that needs it is made afresh.
    let mut forward = Forward { task, options, search: None, may_begin: !matches!(start, Start::Kept(_)) };
    let alone =
        (FORWARD_PER_SHARE * options.share).clamp(*FORWARD_ALONE.start(), *FORWARD_ALONE.end()) as u64;
    // A rival plan without teamwork shows a task that suits edits, although a short search has no first plan for it.
    if is_too_hard && (editor.score().missing > 0 || editor.has_teamwork()) {
        let before = editor.effort();
        forward.begin(&mut editor, alone, FORWARD_TIME);
        if forward.offer(&mut editor) && editor.has_teamwork() {
            forward.improve(&mut editor, options.share.max(LEAST_SHARE));
            // Edits would mostly fail as the first plan has, but only they place the jobs that are still open.
            if editor.penalties() > 0 || editor.score().missing > 0 {
                editor.allow(first_plan.min(limit));
                editor.improve();
            }
            return editor.solution();
        }
        // Nothing speaks for forward search, so insertion gets all its effort.
        limit = limit.saturating_add(editor.effort() - before);
        editor.allow(first_plan.min(limit.saturating_sub(editor.effort())));
        if editor.score().missing > 0 {
            editor.construct(false);
        } else {
            editor.construct_anew();
        }
    }
    let has_idle_robots = editor.job_count() < task.robots.len();
    if editor.subdivide() {
        limit = limit.saturating_mul(if has_idle_robots { MOST_LIMITS } else { 1 });
        editor.allow(first_plan.min(limit.saturating_sub(editor.effort())));
        editor.construct_anew();
    }
    let left = limit.saturating_sub(editor.effort()) as f64;
    let effort = (normal_effort(editor.job_count(), editor.step_count()) * options.share).min(left);
    let was_complete = editor.score().missing == 0;
    if was_complete && editor.has_teamwork() {
        editor.tighten();
        // A pass seldom takes more than the first plans of insertion have taken.
        let allowed = ((FORWARD_FIRST_SHARE * effort) as u64).max(editor.effort());
        let is_poor = options.share >= BRIEF_SHARE && editor.utilisation() < POOR_UTILISATION;
        forward.begin(&mut editor, if is_poor { allowed.max(alone) } else { allowed }, FORWARD_TIME);
        if forward.ratio(&editor) * HOPELESS < 1.0 && forward.offer(&mut editor) {
            forward.finish(&mut editor, 1.0);
            return editor.solution();
        }
    }
    // Edits often insert what a first plan has missed, and forward search takes nothing from their effort.
    editor.allow(effort as u64);
    let may_follow = forward.may_begin && editor.score().missing > 0 || forward.ratio(&editor) < 1.0;
    editor.allow_time(if may_follow { 0.5 } else { 1.0 });
    editor.improve();
    editor.allow_time(1.0);
    if editor.score().missing > 0 || !was_complete && editor.has_teamwork() {
        forward.begin(&mut editor, alone, 1.0);
    }
    if forward.ratio(&editor) < PROMISING {
        forward.finish(&mut editor, SECOND_SHARE);
    }
    editor.solution()
}

/// Forward search as a rival of the editor's plan.
struct Forward<'a> {
    task: &'a Task,
    options: Options,
    search: Option<ForwardSearch>,
    may_begin: bool,
}

impl Forward<'_> {
    /// A first plan within this effort, and a few more passes. Only the first call does anything.
    fn begin(&mut self, editor: &mut Editor<'_>, effort: u64, share_of_time: f64) {
        if !std::mem::take(&mut self.may_begin) {
            return;
        }
        editor.allow(effort);
        editor.allow_time(share_of_time);
        self.search = editor.with_model(|model, is_late| {
            (!is_late()).then_some(())?;
            let mut search = ForwardSearch::new(self.task, model, self.options)?;
            search.find_plan(model, is_late);
            let normal = normal_effort(self.task.robots.len(), search.steps().len()) * self.options.share;
            model.effort_limit =
                model.effort_limit.min(model.ground.effort.saturating_add((TRIAL_SHARE * normal) as u64));
            search.improve(model, PRESET_POLICIES - 1, is_late);
            Some(search)
        });
        editor.allow_time(1.0);
    }

    /// How many times as much as the editor's plan its best one costs; 0 if only it has a complete one, and infinite
    /// if it has none.
    fn ratio(&self, editor: &Editor<'_>) -> f64 {
        let score = editor.score();
        match self.search.as_ref().and_then(ForwardSearch::objective) {
            None => f64::INFINITY,
            Some(_) if score.missing > 0 => 0.0,
            Some(objective) => (objective + editor.penalties()) as f64 / score.objective.max(1) as f64,
        }
    }

    /// Replaces the editor's plan if its own is better, and says so.
    fn offer(&self, editor: &mut Editor<'_>) -> bool {
        self.ratio(editor) < 1.0
            && self.search.as_ref().is_some_and(|search| editor.consider_placed(search.steps()))
    }

    /// Goes on with this share of the normal effort, which it returns, and takes its plan if that is better.
    fn improve(&mut self, editor: &mut Editor<'_>, share: f64) -> u64 {
        let Some(search) = &mut self.search else { return 0 };
        let steps = search.steps().len();
        let normal = normal_effort(editor.job_count().max(steps / STEPS_OF_A_JOB), steps);
        let effort = ((share * normal) as u64).min(self.options.limit.unwrap_or(u64::MAX));
        editor.allow(effort);
        editor.with_model(|model, is_late| search.improve(model, usize::MAX, is_late));
        self.offer(editor);
        effort
    }

    /// The same with this part of the search's share, and then the better plan is edited.
    fn finish(&mut self, editor: &mut Editor<'_>, share: f64) {
        editor.allow_time(1.0 - POLISH);
        let effort = self.improve(editor, share * self.options.share);
        editor.allow_time(1.0);
        editor.allow((POLISH * effort as f64) as u64);
        editor.improve();
    }
}

fn normal_effort(jobs: usize, steps: usize) -> f64 {
    let (jobs, steps) = (jobs as f64, steps.max(jobs) as f64);
    [PER_JOB_PAIR * jobs * jobs.max(4.0), PER_ROOT_OF_JOBS * jobs.sqrt(), PER_STEP_PAIR * steps * steps]
        .into_iter()
        .fold(MOST_EFFORT, f64::min)
}

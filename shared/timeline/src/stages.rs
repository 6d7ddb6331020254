//! The stages of one search, and the effort that each gets.
//!
//! Two planners compete. *Insertion* builds a plan job by job in the [`Editor`], and improves it by *edits*: jobs are
//! removed and inserted again. *Forward search* builds a whole plan in each *pass*, under a *policy* for its choices.
//! It is tried where insertion fails, or where the plan has *teamwork*: robots wait for each other or for machines,
//! share out a total, or undo what others restore. A *rival* is a plan that the caller wants beaten. *Effort* is
//! counted work, not time.

use std::ops::RangeInclusive;
use std::sync::atomic::AtomicBool;

use crate::forward::{ForwardSearch, PRESET_POLICIES};
use crate::improve::Editor;
use crate::task::{Failure, Options, PlannedStep, Start, Task};
use crate::time_limit::TimeLimit;

/// The normal effort is the least of: so much for each pair of jobs, for the square root of their number, for each pair of
/// steps, and in all. Ten million take about a second.
const PER_JOB_PAIR: f64 = 55_000.0;
const PER_ROOT_OF_JOBS: f64 = 4_200_000.0;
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
/// What forward search may take for a first plan where insertion already has a plan, as a share of the effort for
/// edits. With less, it may end just short of a plan that is much better.
const FORWARD_FIRST_SHARE: f64 = 0.85;
/// If robots work less than this share of their time in insertion's first plan, forward search gets as much effort as
/// if insertion had no plan.
const POOR_UTILISATION: f64 = 0.3;
/// A search with less than this share of the normal effort ignores [`POOR_UTILISATION`]: a standing team's robots may
/// just have no work.
const BRIEF_SHARE: f64 = 0.04;
/// If robots work more than this share of their time in a rival plan, forward search is unlikely to beat it by much.
const GOOD_UTILISATION: f64 = 0.5;
/// The share of the time that forward search takes at most while insertion is still to follow.
const FORWARD_TIME: f64 = 0.75;
/// Where forward search plans alone, it gets at least this share of the normal effort to improve on its preset policies.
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
/// The effort for editing the best plan after forward search, as a share of the effort of forward search.
const POLISH: f64 = 0.25;

/// The best plan that the search finds, in the order of the steps' starts. It ends early, with the best so far, once no
/// time is left or `cancel` is set.
pub fn search(
    task: &Task,
    start: &Start,
    options: Options,
    time_limit: &TimeLimit<'_>,
    cancel: &AtomicBool,
) -> Result<Vec<PlannedStep>, Failure> {
    let mut stages = Stages::new(Editor::new(task, options, time_limit, cancel)?, task, start, options);
    let is_too_hard = stages.construct(start)?;
    if is_too_hard && stages.plan_forward_alone() {
        return stages.editor.solution();
    }
    stages.subdivide(task.robots.len());
    let effort = stages.effort_for_edits();
    let was_complete = stages.is_complete();
    if was_complete && stages.editor.has_teamwork() && stages.try_forward_first(effort) {
        return stages.editor.solution();
    }
    stages.edit(effort);
    stages.try_forward_last(was_complete);
    stages.editor.solution()
}

struct Stages<'a> {
    editor: Editor<'a>,
    forward: Forward<'a>,
    /// The share of the normal effort.
    share: f64,
    /// The effort for all stages together, for a first plan by insertion, and for one by forward search alone.
    limit: u64,
    first_plan: u64,
    alone: u64,
}

impl<'a> Stages<'a> {
    fn new(mut editor: Editor<'a>, task: &'a Task, start: &Start, options: Options) -> Self {
        let limit = options.limit.unwrap_or(u64::MAX);
        editor.most_effort = limit.saturating_mul(MOST_LIMITS);
        let alone = (FORWARD_PER_SHARE * options.share).clamp(*FORWARD_ALONE.start(), *FORWARD_ALONE.end());
        // Forward search keeps nothing of the last plan, so a repair that needs it is made afresh.
        let may_begin = options.uses_forward_search && !matches!(start, Start::Kept(_));
        Stages {
            first_plan: FIRST_PLAN + FIRST_PLAN_PER_JOB * editor.job_count() as u64,
            editor,
            forward: Forward { task, options, search: None, may_begin },
            share: options.share,
            limit,
            alone: alone as u64,
        }
    }

    fn is_complete(&self) -> bool {
        self.editor.score().missing == 0
    }

    fn effort_left(&self) -> u64 {
        self.limit.saturating_sub(self.editor.effort())
    }

    /// Makes a first plan by insertion, and says whether the task seems too hard for that.
    fn construct(&mut self, start: &Start) -> Result<bool, Failure> {
        self.editor.allow(self.first_plan.min(self.limit));
        if let Start::Kept(steps) = start {
            self.editor.import(steps, true)?;
        }
        let has_given_up = !self.editor.construct(true);
        let has_failed = !self.is_complete() && (has_given_up || self.editor.is_over());
        if let Start::Rival(steps) = start {
            self.editor.consider(steps);
            // A search with a limit looks for a large gain, and forward search would take most of its time.
            let is_busy = self.is_complete() && self.editor.utilisation() > GOOD_UTILISATION;
            if has_failed && self.limit < u64::MAX && (is_busy || self.editor.only_moves_robots()) {
                self.forward.may_begin = false;
            }
        }
        // A rival plan without teamwork shows a task that suits edits, although a short search has no first plan for it.
        Ok(has_failed && (!self.is_complete() || self.editor.has_teamwork()))
    }

    /// Says whether the search ends with the plan of forward search. Otherwise insertion has another attempt.
    fn plan_forward_alone(&mut self) -> bool {
        let before = self.editor.effort();
        self.forward.begin(&mut self.editor, self.alone, FORWARD_TIME);
        if self.forward.offer(&mut self.editor) && self.editor.has_teamwork() {
            self.forward.improve(&mut self.editor, self.share.max(LEAST_SHARE));
            // Edits would mostly fail as the first plan has, but only they place the jobs that are still open.
            if self.editor.penalties() > 0 || !self.is_complete() {
                self.editor.allow(self.first_plan.min(self.limit));
                self.editor.improve();
            }
            return true;
        }
        // Nothing speaks for forward search, so insertion gets all its effort.
        self.limit = self.limit.saturating_add(self.editor.effort() - before);
        self.editor.allow(self.first_plan.min(self.effort_left()));
        if self.is_complete() {
            self.editor.construct_anew();
        } else {
            self.editor.construct(false);
        }
        false
    }

    /// Divides the jobs into parts where that is possible, and inserts these.
    fn subdivide(&mut self, robots: usize) {
        let has_idle_robots = self.editor.job_count() < robots;
        if self.editor.subdivide() {
            self.limit = self.limit.saturating_mul(if has_idle_robots { MOST_LIMITS } else { 1 });
            self.editor.allow(self.first_plan.min(self.effort_left()));
            self.editor.construct_anew();
        }
    }

    fn effort_for_edits(&self) -> f64 {
        let normal = normal_effort(self.editor.job_count(), self.editor.step_count());
        (normal * self.share).min(self.effort_left() as f64)
    }

    /// Says whether the search ends with the plan of forward search, since edits with this effort would not catch up.
    fn try_forward_first(&mut self, effort: f64) -> bool {
        let Stages { editor, forward, .. } = self;
        editor.tighten();
        // A pass seldom takes more than the first plans of insertion have taken.
        let allowed = ((FORWARD_FIRST_SHARE * effort) as u64).max(editor.effort());
        let is_poor = self.share >= BRIEF_SHARE && editor.utilisation() < POOR_UTILISATION;
        forward.begin(editor, if is_poor { allowed.max(self.alone) } else { allowed }, FORWARD_TIME);
        let has_won = forward.ratio(editor) * HOPELESS < 1.0 && forward.offer(editor);
        if has_won {
            forward.finish(editor, 1.0);
        }
        has_won
    }

    /// Improves the plan by edits, with this effort. Edits often insert jobs that the first plan has missed. Where
    /// forward search may follow, they take at most half of the time.
    fn edit(&mut self, effort: f64) {
        self.editor.allow(effort as u64);
        let may_follow =
            self.forward.may_begin && !self.is_complete() || self.forward.ratio(&self.editor) < 1.0;
        self.editor.allow_time(if may_follow { 0.5 } else { 1.0 });
        self.editor.improve();
        self.editor.allow_time(1.0);
    }

    /// Forward search begins if insertion has done badly, and goes on if its plan is close to the edited one.
    fn try_forward_last(&mut self, had_first_plan: bool) {
        if !self.is_complete() || !had_first_plan && self.editor.has_teamwork() {
            self.forward.begin(&mut self.editor, self.alone, 1.0);
        }
        if self.forward.ratio(&self.editor) < PROMISING {
            self.forward.finish(&mut self.editor, SECOND_SHARE);
        }
    }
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

    /// The cost of the best plan of forward search, divided by the cost of the editor's plan. It is 0 if only forward
    /// search has a complete plan, and infinite if forward search has none.
    fn ratio(&self, editor: &Editor<'_>) -> f64 {
        let score = editor.score();
        match self.search.as_ref().and_then(ForwardSearch::objective) {
            None => f64::INFINITY,
            Some(_) if score.missing > 0 => 0.0,
            Some(objective) => (objective + editor.penalties()) as f64 / score.objective.max(1) as f64,
        }
    }

    /// Replaces the editor's plan by that of forward search if this is better, and returns whether it did.
    fn offer(&self, editor: &mut Editor<'_>) -> bool {
        self.ratio(editor) < 1.0
            && self.search.as_ref().is_some_and(|search| editor.consider_placed(search.steps()))
    }

    /// Continues forward search with this share of the normal effort, and offers its plan to the editor. Returns the
    /// effort allowed.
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

    /// Continues forward search with `share` times the search's own share of the effort, and then edits the better
    /// plan.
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

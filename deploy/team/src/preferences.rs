//! Chooses which preferences of a PDDL 3 problem to keep, by planning for sets of them and comparing the metric.
//!
//! The choice rests on bounded searches, so it is not proved to be the best.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_pddl::internal::Hints;
use lamma_planner::internal::{PlanSteps, Snapshot, Valid};
use lamma_planner::timed::{TemporalOutcome, TemporalPlanner};
use lamma_planner::{Limits, Outcome, SearchOptions, TimedStep, ground, solve, solve_anytime};

use crate::constrained_task::{ConstrainedTask, SearchTask};

/// Up to so many preferences every set is tried. Of more, one at a time is added or dropped while that pays.
const EXHAUSTIVE: usize = 5;
const EXPANSIONS: u64 = 20_000;
const ONE_SEARCH: Duration = Duration::from_secs(2);
/// What the choice may take without a time limit, and at most.
pub const LONGEST_CHOICE: Duration = Duration::from_secs(20);

/// The part of a time limit that the choice gets.
pub fn share_of(limit: Duration) -> Duration {
    (limit / 2).min(LONGEST_CHOICE)
}

/// The preferences to plan for.
pub struct Choice {
    /// See [`ConstrainedTask::preferences`].
    pub kept: Vec<bool>,
    /// Whether any search has found a plan.
    pub has_plan: bool,
    /// Whether the time ran out before all sets were tried that would have been.
    pub is_cut_short: bool,
    /// The preferences beside the kept ones of which nothing is known, since no search with them has ended.
    pub untried: Vec<usize>,
}

/// Chooses within `time`, and calls `better` with each plan that is better than all before.
pub fn choose(task: &ConstrainedTask<'_>, time: Duration, better: &mut dyn FnMut(PlanSteps<'_>)) -> Choice {
    let worthwhile = task.worthwhile();
    let open = Vec::from_iter((0..worthwhile.len()).filter(|&at| worthwhile[at]));
    let none = vec![false; worthwhile.len()];
    let mut chooser = Chooser {
        task,
        is_exhaustive: open.len() <= EXHAUSTIVE,
        worthwhile,
        deadline: Instant::now() + time,
        tried: BTreeSet::new(),
        decided: none.clone(),
        value: f64::INFINITY,
        choice: Choice { kept: none.clone(), has_plan: false, is_cut_short: false, untried: Vec::new() },
        better,
    };
    if open.is_empty() {
        return chooser.choice;
    }
    chooser.improves(none.clone());
    chooser.improves(chooser.worthwhile.clone());
    if chooser.is_exhaustive {
        for set in 0..1_usize << open.len() {
            let mut kept = none.clone();
            open.iter().enumerate().for_each(|(bit, &at)| kept[at] = set >> bit & 1 == 1);
            chooser.improves(kept);
        }
        return chooser.finish();
    }
    // Until a whole round has changed nothing.
    let mut unchanged = 0;
    for &at in open.iter().cycle() {
        if unchanged == open.len() || chooser.choice.is_cut_short {
            break;
        }
        let mut kept = chooser.choice.kept.clone();
        kept[at] = !kept[at];
        unchanged = if chooser.improves(kept) { 1 } else { unchanged + 1 };
    }
    chooser.finish()
}

struct Chooser<'a> {
    task: &'a ConstrainedTask<'a>,
    worthwhile: Vec<bool>,
    is_exhaustive: bool,
    deadline: Instant,
    tried: BTreeSet<Vec<bool>>,
    /// The preferences of the sets whose search has ended with a plan or a proof.
    decided: Vec<bool>,
    /// The metric of the best plan, with the sign that makes less better.
    value: f64,
    choice: Choice,
    better: &'a mut dyn FnMut(PlanSteps<'_>),
}

impl Chooser<'_> {
    fn finish(mut self) -> Choice {
        let is_untried = |at: &usize| self.worthwhile[*at] && !self.decided[*at] && !self.choice.kept[*at];
        self.choice.untried = (0..self.decided.len()).filter(is_untried).collect();
        self.choice
    }

    fn decide(&mut self, kept: &[bool]) {
        self.decided.iter_mut().zip(kept).for_each(|(decided, kept)| *decided |= kept);
    }

    /// Plans for a set, and says whether that gives the best plan so far.
    fn improves(&mut self, kept: Vec<bool>) -> bool {
        let left = self.deadline.saturating_duration_since(Instant::now());
        if !self.tried.insert(kept.clone()) {
            return false;
        } else if left.is_zero() {
            self.choice.is_cut_short = true;
            return false;
        }
        let limits =
            Limits { expansions: Some(EXPANSIONS), time: Some(left.min(ONE_SEARCH)), ..Limits::default() };
        let SearchTask { domain, problem, timing, .. } = self.task.for_search(&kept, Hints::All);
        let cancel = AtomicBool::new(false);
        if !timing.is_empty() {
            let accepts = |steps: &[TimedStep]| self.task.accepts(steps);
            let outcome =
                TemporalPlanner::new(&domain, &problem, &timing).accepting(&accepts).plan(&limits, &cancel);
            if matches!(
                outcome,
                Ok(TemporalOutcome::Found(_) | TemporalOutcome::Unsolvable(_) | TemporalOutcome::NotFound)
            ) {
                self.decide(&kept);
            }
            return matches!(outcome, Ok(TemporalOutcome::Found(plan)) if self.offer(PlanSteps::Timed(&plan.steps), kept));
        }
        let grounding = limits.for_grounding(&cancel);
        let Ok(grounded) = ground(&domain, &problem, &grounding) else { return false };
        let limits = limits.after(&grounding);
        let outcome = match self.is_exhaustive {
            true => solve_anytime(&grounded, &limits, &cancel, &mut |_| {}).outcome,
            false => solve(&grounded, &SearchOptions::default(), &limits, &cancel),
        };
        if !matches!(outcome, Outcome::GaveUp(_)) {
            self.decide(&kept);
        }
        matches!(outcome, Outcome::Found(plan) if self.offer(PlanSteps::Sequence(&plan.acts), kept))
    }

    fn offer(&mut self, plan: PlanSteps<'_>, mut kept: Vec<bool>) -> bool {
        let Ok(judgement) = self.task.validator.judge(plan) else { return false };
        let (Ok(Valid { cost, .. }), Some(end)) = (&judgement.verdict, &judgement.end) else { return false };
        let minimises = self.task.task.problem.metric.as_ref().is_none_or(|metric| metric.minimize);
        let value = if minimises { *cost } else { -cost };
        if value >= self.value {
            return false;
        }
        // The plan may keep more than it was asked to.
        let last = Snapshot { state: end, ..self.task.validator.start() };
        for (at, preference) in judgement.monitors.preferences(last).iter().enumerate() {
            kept[at] = self.worthwhile[at] && !preference.is_violated;
        }
        self.value = value;
        self.choice.kept = kept;
        self.choice.has_plan = true;
        (self.better)(plan);
        true
    }
}

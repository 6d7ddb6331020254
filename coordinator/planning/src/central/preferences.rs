//! Chooses which preferences of a PDDL 3 problem to keep, by planning for sets of them and comparing the metric.
//!
//! `lamma plan` and the loading of a run's world call it before the real planning. The choice rests on bounded
//! searches, so it is not proved to be the best.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::Hints;
use lamma_planner::timed::{TemporalOutcome, TemporalPlanner};
use lamma_planner::{
    Countdown, GroundLimits, Limits, Outcome, PlanSteps, SearchOptions, Snapshot, TimedStep, Valid, ground,
    solve, solve_anytime,
};

use super::constrained_task::{ConstrainedTask, Occupancy, SearchTask};

/// The largest team whose preferences about the last state are chosen before it plans.
pub const MOST_ROBOTS: usize = 3;
/// Up to so many preferences every set is tried; each further preference would double their number. Beyond it, one
/// preference at a time is added or dropped while that improves the metric.
const EXHAUSTIVE: usize = 5;
/// The most states that one search expands, and the largest task for it, in instances of actions and effects.
const EXPANSIONS: u64 = 20_000;
const INSTANCES: usize = 500_000;
/// The work of one search and of all, in operators times expanded states. One search takes up to about two seconds. More
/// work tries more sets, and delays the first step.
const ONE_SEARCH: u64 = 200_000_000;
const ALL_SEARCHES: u64 = 10 * ONE_SEARCH;
/// What a state costs apart from the operators, in the same unit.
const WORK_OF_A_STATE: u64 = 1_000;
/// A search that ends with its first plan counts as having expanded so many states.
const EXPANSIONS_TO_A_PLAN: u64 = 1_000;
/// The time for the choice without a time limit: only its counted work ends it.
pub const LONGEST_CHOICE: Duration = Duration::MAX;

/// The part of a time limit that the choice gets.
pub fn share_of(limit: Duration) -> Duration {
    limit / 2
}

/// The preferences to plan for.
pub struct Choice {
    /// For each of [`ConstrainedTask::preferences`], whether it is to be kept.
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
        countdown: Countdown::from(time),
        work_left: ALL_SEARCHES,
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
        if unchanged == open.len() || chooser.choice.is_cut_short || chooser.work_left == 0 {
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
    countdown: Countdown,
    work_left: u64,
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

    fn spend(&mut self, work: u64) {
        self.work_left = self.work_left.saturating_sub(work);
    }

    fn decide(&mut self, kept: &[bool]) {
        self.decided.iter_mut().zip(kept).for_each(|(decided, kept)| *decided |= kept);
    }

    /// Plans for a set, and says whether that gives the best plan so far.
    fn improves(&mut self, kept: Vec<bool>) -> bool {
        let time = self.countdown.left();
        if !self.tried.insert(kept.clone()) || self.work_left == 0 {
            return false;
        } else if time.is_some_and(|left| left.is_zero()) {
            self.choice.is_cut_short = true;
            return false;
        }
        let SearchTask { domain, problem, timing, .. } = self.task.for_search(&kept, Hints::All);
        let cancel = AtomicBool::new(false);
        let limits = Limits { time, ..Limits::default() };
        let grounding = GroundLimits { instances: INSTANCES, ..limits.for_grounding(&cancel) };
        let Ok(grounded) = ground(&domain, &problem, &grounding) else {
            self.spend(ONE_SEARCH);
            return false;
        };
        let per_state = WORK_OF_A_STATE + grounded.operators.len() as u64;
        let expansions = EXPANSIONS.min(ONE_SEARCH / per_state);
        let limits = Limits { expansions: Some(expansions), ..limits.after(&grounding) };
        if !timing.is_empty() {
            let task = self.task;
            let accepts = |steps: &[TimedStep]| task.accepts(steps);
            let countdown = self.countdown;
            let outcome = Occupancy::new(&domain, &problem, &timing, &task.robots).search(|constraints| {
                self.spend(expansions * per_state);
                let time = countdown.left();
                let planner = TemporalPlanner::new(&domain, &problem, &timing).constraints(constraints);
                planner.accepting(&accepts).plan(&Limits { time, ..limits }, &cancel)
            });
            if matches!(
                outcome,
                Ok(TemporalOutcome::Found(_) | TemporalOutcome::Unsolvable(_) | TemporalOutcome::NotFound)
            ) {
                self.decide(&kept);
            }
            return matches!(outcome, Ok(TemporalOutcome::Found(plan)) if self.offer(PlanSteps::Timed(&plan.steps), kept));
        }
        let outcome = match self.is_exhaustive {
            true => solve_anytime(&grounded, &limits, &cancel, &mut |_| {}).outcome,
            false => solve(&grounded, &SearchOptions::default(), &limits, &cancel),
        };
        let was_quick = !self.is_exhaustive && !matches!(outcome, Outcome::GaveUp(_));
        self.spend(per_state * if was_quick { expansions.min(EXPANSIONS_TO_A_PLAN) } else { expansions });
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

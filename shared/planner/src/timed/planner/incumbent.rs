//! The best plan so far. Nothing becomes it without passing the validator on the task as written.

use std::collections::BTreeMap;

use lamma_pddl::Name;

use super::compile::{Origin, Part};
use super::input::Input;
use super::prefix::Prefix;
use crate::interpreter::InterpretError;
use crate::plan::{GroundAct, TimedStep};
use crate::timed::clock::{SEPARATION, seconds, ticks};
use crate::timed::verdict::TimedVerdict;

/// Steps that may be validated while the durations of one plan are shortened.
const SHORTENING_STEPS: usize = 20_000;

/// A valid timed plan.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedPlan {
    /// The steps, in the order of their starts.
    pub steps: Vec<TimedStep>,
    /// The value of the metric, or without one the number of steps.
    pub cost: f64,
    /// When the last step ends.
    pub makespan: f64,
}

type Sequence = Vec<(GroundAct, Option<f64>)>;

pub(super) struct Incumbent<'a> {
    pub best: Option<TimedPlan>,
    /// Why a plan could not be judged.
    pub error: Option<InterpretError>,
    input: &'a Input<'a>,
    accepts: &'a dyn Fn(&[TimedStep]) -> bool,
    better: &'a mut dyn FnMut(&TimedPlan),
}

impl<'a> Incumbent<'a> {
    pub fn new(
        input: &'a Input<'a>,
        accepts: &'a dyn Fn(&[TimedStep]) -> bool,
        better: &'a mut dyn FnMut(&TimedPlan),
    ) -> Self {
        Incumbent { best: None, error: None, input, accepts, better }
    }

    /// Offers a scheduled plan; says whether it is valid.
    pub(crate) fn offer(&mut self, prefix: &Prefix<'_>, origins: &BTreeMap<Name, Origin>) -> bool {
        let mut steps: BTreeMap<usize, TimedStep> = BTreeMap::new();
        for entry in &prefix.timetable.entries {
            let act = prefix.task.act(entry.operator);
            let (origin, start) = (&origins[&act.action], prefix.timetable.entries[entry.start].time);
            let length = match origin.part {
                Part::Instant => None,
                Part::Whole => Some(entry.length),
                Part::End => Some(entry.time - start),
                Part::Start | Part::Literal(_) => continue,
            };
            let act = GroundAct { action: origin.action.clone(), ..act };
            steps
                .insert(entry.start, TimedStep { start: seconds(start), act, duration: length.map(seconds) });
        }
        let is_chosen = |act| self.input.timed.action(act).is_ok_and(|action| action.is_flexible());
        let sequence: Sequence = steps
            .values()
            .map(|step| (step.act.clone(), step.duration.filter(|_| is_chosen(&step.act))))
            .collect();
        let steps: Vec<TimedStep> = steps.into_values().collect();
        let valid = self.offer_steps(steps.clone()) || self.offer_delayed(&steps);
        // The interpreter's own schedule knows which conditional effects fire, and may be shorter.
        self.offer_shortened(sequence) || valid
    }

    /// Offers a sequential plan; says whether it is valid.
    pub(crate) fn offer_sequence(&mut self, sequence: &Sequence) -> bool {
        let Input { timed, state, now, constraints, .. } = self.input;
        timed
            .schedule(state, *now, sequence, &constraints.orderings(&[]))
            .is_ok_and(|steps| self.offer_steps(steps))
    }

    /// Shortens each chosen duration by bisection: a robot charges no longer than the plan needs.
    fn offer_shortened(&mut self, mut sequence: Sequence) -> bool {
        if !self.offer_sequence(&sequence) {
            return false;
        }
        let mut trials = SHORTENING_STEPS / sequence.len().max(1);
        for step in (0..sequence.len()).rev() {
            let Some(duration) = sequence[step].1 else { continue };
            let (mut too_short, mut enough) = (0, ticks(duration));
            // Most durations cannot be shortened at all, which the first trial shows.
            let mut trial = enough - 1;
            while trial > too_short && trials > 0 {
                trials -= 1;
                sequence[step].1 = Some(seconds(trial));
                if self.fits(&sequence) {
                    enough = trial
                } else {
                    too_short = trial
                }
                trial = too_short.midpoint(enough);
            }
            sequence[step].1 = Some(seconds(enough));
        }
        sequence.iter().all(|step| step.1.is_none()) || self.offer_sequence(&sequence)
    }

    /// Whether the sequence is valid without relying on the tolerance for durations.
    fn fits(&self, sequence: &Sequence) -> bool {
        let Input { timed, state, now, constraints, problem, .. } = self.input;
        let Ok(steps) = timed.schedule(state, *now, sequence, &constraints.orderings(&[])) else {
            return false;
        };
        timed
            .validate_from(problem, *now, &steps, 0.99 * SEPARATION)
            .is_ok_and(|found| found.verdict.is_valid() && (self.accepts)(&steps))
    }

    /// A goal that a timed literal achieves holds only if the plan lasts until then.
    fn offer_delayed(&mut self, steps: &[TimedStep]) -> bool {
        let end = |at: &usize| ticks(steps[*at].start + steps[*at].duration.unwrap_or(0.0));
        let Some(last) = (0..steps.len()).max_by_key(end) else { return false };
        let delays = self.input.literals().iter().map(|literal| ticks(literal.time) + 1 - end(&last));
        delays.filter(|&delay| delay > 0).any(|delay| {
            let mut steps = steps.to_vec();
            steps[last].start = seconds(ticks(steps[last].start) + delay);
            self.offer_steps(steps)
        })
    }

    fn offer_steps(&mut self, mut steps: Vec<TimedStep>) -> bool {
        steps.sort_by(|a, b| a.start.total_cmp(&b.start));
        let Input { timed, problem, now, .. } = self.input;
        let verdict = timed.validate_from(problem, *now, &steps, SEPARATION).map(|found| found.verdict);
        let Ok(TimedVerdict::Valid { cost, makespan, .. }) = verdict else {
            self.error = verdict.err();
            return false;
        };
        if !(self.accepts)(&steps) {
            return false;
        }
        let sign = problem.metric.as_ref().map_or(0.0, |metric| if metric.minimize { 1.0 } else { -1.0 });
        let rank = |plan: &TimedPlan| (sign * plan.cost, plan.makespan, plan.steps.len());
        let plan = TimedPlan { steps, cost, makespan };
        if self.best.as_ref().is_none_or(|best| rank(&plan) < rank(best)) {
            let plan = self.with_zero_durations(&plan).unwrap_or(plan);
            (self.better)(&plan);
            self.best = Some(plan);
        }
        true
    }

    /// The search gives every durative step at least one tick. Other validators want a duration of 0 as it is.
    fn with_zero_durations(&self, plan: &TimedPlan) -> Option<TimedPlan> {
        let is_one_tick = |step: &TimedStep| step.duration.is_some_and(|duration| ticks(duration) == 1);
        plan.steps.iter().find(|step| is_one_tick(step))?;
        let mut steps = plan.steps.clone();
        steps.iter_mut().filter(|step| is_one_tick(step)).for_each(|step| step.duration = Some(0.0));
        let Input { timed, problem, now, .. } = self.input;
        match timed.validate_from(problem, *now, &steps, 0.99 * SEPARATION).ok()?.verdict {
            TimedVerdict::Valid { cost, makespan, .. } if (self.accepts)(&steps) => {
                Some(TimedPlan { steps, cost, makespan })
            }
            _ => None,
        }
    }
}

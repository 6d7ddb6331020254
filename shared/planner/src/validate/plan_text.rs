//! Plans as text, in the formats of the planning competitions: an action a line, `(action argument …)`, or with its start
//! and its duration, `0.000: (action argument …) [1.000]`. Comments run from `;` to the end of the line. A plan is also
//! found in the saved output of a planner.

mod line;
mod output;

use std::fmt::{self, Write};

use lamma_pddl::Source;
use lamma_pddl::diagnostic::Report;

use crate::plan::{GroundAct, Plan, TimedStep};

/// What the cost of a plan counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CostKind {
    /// Actions.
    Unit,
    /// The problem's metric.
    Metric,
}

impl fmt::Display for CostKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            CostKind::Unit => "unit cost",
            CostKind::Metric => "general cost",
        })
    }
}

/// The plan as text, its cost in a comment at the end: `; cost = 7 (unit cost)`.
pub fn write_plan(plan: &Plan, kind: CostKind) -> String {
    let mut text = String::new();
    for act in &plan.acts {
        // Writing to a string does not fail.
        let _ = writeln!(text, "{act}");
    }
    let _ = writeln!(text, "; cost = {} ({kind})", plan.cost);
    text
}

/// The plan with its times as text, and its cost as [`write_plan`] has it.
pub fn write_timed_plan(steps: &[TimedStep], cost: f64, kind: CostKind) -> String {
    let mut text = String::new();
    for TimedStep { start, act, duration } in steps {
        // Writing to a string does not fail.
        let _ = match duration {
            Some(duration) => writeln!(text, "{start:.3}: {act} [{duration:.3}]"),
            None => writeln!(text, "{start:.3}: {act}"),
        };
    }
    let _ = writeln!(text, "; cost = {cost} ({kind})");
    text
}

/// The acts of a plan. With time stamps at all of them they are in the order of time; those that start at the same
/// time stay in the order of the text. Of a planner's output with several plans, the last complete one is read.
pub fn read_plan(source: &Source) -> Result<Vec<GroundAct>, Report> {
    let WrittenPlan { acts, timed, .. } = WrittenPlan::read(source)?;
    let Some(mut steps) = timed else { return Ok(acts) };
    steps.sort_by(|a, b| a.start.total_cmp(&b.start));
    Ok(steps.into_iter().map(|step| step.act).collect())
}

/// The steps of a plan with times, in the order of the text; `None` if a step has no time, so that the plan is a sequence
/// for [`read_plan`].
pub fn read_timed_plan(source: &Source) -> Result<Option<Vec<TimedStep>>, Report> {
    Ok(WrittenPlan::read(source)?.timed)
}

/// The plan in a file.
#[derive(Debug)]
pub struct WrittenPlan {
    /// In the order of the text.
    pub acts: Vec<GroundAct>,
    /// The same steps with their times, if each has one.
    pub timed: Option<Vec<TimedStep>>,
    /// Which part of the file was read, if it has more than one plan and comments.
    pub note: Option<String>,
}

impl WrittenPlan {
    /// Whether a planner's output has any step, if only a malformed one.
    pub fn has_steps(text: &str) -> bool {
        output::has_steps(text)
    }

    /// Reads a plan file, or the last complete plan in a planner's output.
    pub fn read(source: &Source) -> Result<WrittenPlan, Report> {
        let (steps, note) = output::last_plan(source)?;
        let timed = |step: &line::Step| {
            Some(TimedStep { start: step.start?, act: step.act.clone(), duration: step.duration })
        };
        let timed = if steps.is_empty() { None } else { steps.iter().map(timed).collect() };
        Ok(WrittenPlan { acts: steps.into_iter().map(|step| step.act).collect(), timed, note })
    }
}

#[cfg(test)]
mod tests;

//! `lamma validate`: the validator alone.

use lamma_pddl::{Report, Source};
use lamma_planner::timed::TimedInterpreter;
use lamma_planner::{TimedVerdict, Verdict, read_plan, read_timed_plan};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::pddl_task::{PddlTask, read_source, read_task};
use serde_json::{Value, json};

use crate::cli::{Format, ValidateArgs};
use crate::out::say;

/// Checks the plan; 0 if it is valid, 1 with the reason if not.
pub fn validate(args: &ValidateArgs) -> Result<u8, Failure> {
    let (mut task, plan) = (read_task(&args.domain, &args.problem)?, read_source(&args.plan)?);
    let violated = count_violations(&mut task, &plan, args.tolerance)?;
    let (valid, mut answer) = judge(&task, &plan, args.tolerance)?;
    if valid && !task.constraints.preferences.all.is_empty() {
        answer["violated"] = json!(violated);
    }
    match args.format {
        Format::Text => say(answer["reason"].as_str().unwrap_or_default()),
        Format::Json => {
            answer["outcome"] = json!(if valid { "success" } else { "goal_not_reached" });
            answer["valid"] = json!(valid);
            answer["diagnostics"] = json!(task.warnings);
            say(answer);
        }
    }
    Ok(if valid { exit::SUCCESS } else { exit::NOT_REACHED })
}

/// The names of the preferences that the plan violates. The task's metric gets their counts.
fn count_violations(task: &mut PddlTask, plan: &Source, tolerance: f64) -> Result<Vec<String>, Failure> {
    let (preferences, goal) = (task.constraints.preferences.clone(), task.problem.goal.clone());
    let mut kept = Vec::new();
    for preference in &preferences.all {
        task.problem.goal = preference.kept.clone();
        kept.push(judge(task, plan, tolerance)?.0);
    }
    task.problem.goal = goal;
    if !kept.is_empty() {
        task.problem.metric = preferences.metric(&|at| kept[at]);
    }
    Ok(preferences
        .all
        .iter()
        .zip(kept)
        .filter(|(_, kept)| !kept)
        .map(|(it, _)| it.name.to_string())
        .collect())
}

/// Whether the plan is valid, and what there is to say about it. With times its actions happen at those, else one after
/// the other.
fn judge(task: &PddlTask, source: &Source, tolerance: f64) -> Result<(bool, Value), Failure> {
    let unreadable = |report: Report| Failure::diagnosed(&report, task.warnings.clone());
    let steps = read_timed_plan(source).map_err(unreadable)?;
    if steps.is_some() || task.is_timed() {
        let timed = TimedInterpreter::new(task.domain(), &task.problem.objects, &task.timing)
            .map_err(Failure::bad_input)?;
        let validation = match steps {
            Some(steps) => timed.validate(&task.problem, &steps, tolerance),
            None => timed.validate_sequence(&task.problem, &read_plan(source).map_err(unreadable)?),
        };
        let validation = validation.map_err(Failure::bad_input)?;
        let (cost, makespan, step) = match &validation.verdict {
            TimedVerdict::Valid { cost, makespan, .. } => (Some(*cost), Some(*makespan), None),
            TimedVerdict::Impossible { step, .. } => (None, None, Some(step + 1)),
            TimedVerdict::GoalNotReached { .. } => (None, None, None),
        };
        let answer =
            json!({ "reason": validation.to_string(), "cost": cost, "step": step, "makespan": makespan });
        return Ok((validation.verdict.is_valid(), answer));
    }
    let acts = read_plan(source).map_err(unreadable)?;
    let verdict = lamma_planner::validate(task.domain(), &task.problem, &acts).map_err(Failure::bad_input)?;
    let (cost, step) = match &verdict {
        Verdict::Valid { cost, .. } => (Some(*cost), None),
        Verdict::Impossible { step, .. } => (None, Some(step + 1)),
        Verdict::GoalNotReached { .. } => (None, None),
    };
    Ok((verdict.is_valid(), json!({ "reason": verdict.to_string(), "cost": cost, "step": step })))
}

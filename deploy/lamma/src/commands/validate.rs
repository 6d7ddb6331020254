//! `lamma validate`: the validator alone.

use lamma_pddl::{Name, Report};
use lamma_planner::{PlanSteps, WrittenPlan};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::pddl_task::{read_source, read_written};
use serde_json::json;

use crate::cli::{Format, ValidateArgs};
use crate::out::say;

/// Checks the plan; 0 if it is valid, 1 with the reason if not. With times its actions happen at those, else one after
/// the other.
pub fn validate(args: &ValidateArgs) -> Result<u8, Failure> {
    let (task, warnings) = read_written(&args.domain, &args.problem)?;
    let source = read_source(&args.plan)?;
    let unreadable = |report: Report| Failure::diagnosed(&report, warnings.clone());
    let WrittenPlan { acts, timed: steps, note, .. } = WrittenPlan::read(&source).map_err(unreadable)?;
    note.iter().for_each(|note| eprintln!("note: {note}"));
    let plan = steps.as_deref().map_or(PlanSteps::Sequence(&acts), PlanSteps::Timed);
    let validator = task.validator().map_err(Failure::bad_input)?.tolerance(args.tolerance);
    let verdict = validator.judge(plan).map_err(Failure::bad_input)?.verdict;

    let reason = verdict.as_ref().map_or_else(ToString::to_string, ToString::to_string);
    let valid = verdict.as_ref().ok();
    match args.format {
        Format::Text => say(reason),
        Format::Json => {
            let mut answer = json!({
                "reason": reason,
                "cost": valid.map(|valid| valid.cost),
                "step": verdict.as_ref().err().and_then(|invalid| Some(invalid.step()? + 1)),
            });
            if steps.is_some() || !task.timing.is_empty() {
                answer["makespan"] = json!(valid.and_then(|valid| valid.makespan));
            }
            if let Some(valid) = valid.filter(|_| task.constraints.has_preferences()) {
                answer["violated"] = json!(Vec::from_iter(valid.violated.iter().map(Name::as_str)));
            }
            answer["outcome"] = json!(if valid.is_some() { "success" } else { "goal_not_reached" });
            answer["valid"] = json!(valid.is_some());
            answer["diagnostics"] = json!(warnings);
            say(answer);
        }
    }
    Ok(if valid.is_some() { exit::SUCCESS } else { exit::NOT_REACHED })
}

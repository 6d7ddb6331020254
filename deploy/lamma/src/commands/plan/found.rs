//! A plan that was found, with its true cost as the plain interpreter sees it: a sequence of actions, or where the domain
//! has durative ones, actions with their times.

use lamma_planner::validate::CostKind;
use lamma_planner::{GroundAct, Plan, PlanSteps, TimedStep, Validator, write_plan, write_timed_plan};
use lamma_team::error::Failure;
use serde_json::{Value, json};

/// A valid plan.
pub enum Found {
    /// One action after the other.
    Sequence(Plan),
    /// Some at once.
    Timed { steps: Vec<TimedStep>, cost: f64, makespan: f64 },
}

impl Found {
    /// A plan that search has found, validated.
    pub fn new(validator: &Validator<'_>, plan: PlanSteps<'_>) -> Result<Found, Failure> {
        let verdict = validator.judge(plan).map_err(Failure::fault)?.verdict;
        let valid =
            verdict.map_err(|wrong| Failure::fault(format!("the planner found an invalid plan: {wrong}")))?;
        let (cost, makespan) = (valid.cost, valid.makespan.unwrap_or_default());
        Ok(match plan {
            PlanSteps::Sequence(acts) => Found::Sequence(Plan { acts: acts.to_vec(), cost }),
            PlanSteps::Timed(steps) => Found::Timed { steps: steps.to_vec(), cost, makespan },
        })
    }

    pub(crate) fn cost(&self) -> f64 {
        match self {
            Found::Sequence(Plan { cost, .. }) | Found::Timed { cost, .. } => *cost,
        }
    }

    /// The number of actions.
    pub fn len(&self) -> usize {
        match self {
            Found::Sequence(plan) => plan.acts.len(),
            Found::Timed { steps, .. } => steps.len(),
        }
    }

    pub fn text(&self, kind: CostKind) -> String {
        match self {
            Found::Sequence(plan) => write_plan(plan, kind),
            Found::Timed { steps, cost, .. } => write_timed_plan(steps, *cost, kind),
        }
    }

    pub fn json(&self, kind: CostKind) -> Value {
        let action = |act: &GroundAct| {
            let args: Vec<&str> = act.args.iter().map(|arg| arg.as_str()).collect();
            json!({ "action": act.action.as_str(), "args": args })
        };
        let timed = |step: &TimedStep| {
            let mut value = action(&step.act);
            value["start"] = json!(step.start);
            value["duration"] = json!(step.duration.unwrap_or_default());
            value
        };
        let actions: Vec<Value> = match self {
            Found::Sequence(plan) => plan.acts.iter().map(action).collect(),
            Found::Timed { steps, .. } => steps.iter().map(timed).collect(),
        };
        let mut plan = json!({
            "actions": actions,
            "length": self.len(),
            "cost": self.cost(),
            "cost_kind": kind.to_string(),
        });
        if let Found::Timed { makespan, .. } = self {
            plan["makespan"] = json!(makespan);
        }
        plan
    }
}

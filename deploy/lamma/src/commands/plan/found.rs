//! A plan that was found, with its true cost as the plain interpreter sees it: a sequence of actions, or where the domain
//! has durative ones, actions with their times.

use std::borrow::Cow;

use lamma_pddl::ast::Problem;
use lamma_planner::timed::{SEPARATION, TimedInterpreter, TimedPlan, TimedVerdict};
use lamma_planner::validate::CostKind;
use lamma_planner::{GroundAct, Plan, TimedStep, Verdict, validate, write_plan, write_timed_plan};
use lamma_team::error::Failure;
use lamma_team::pddl_task::PddlTask;
use serde_json::{Value, json};

/// A valid plan.
pub enum Found {
    /// One action after the other.
    Sequence(Plan),
    /// Some at once.
    Timed { steps: Vec<TimedStep>, cost: f64, makespan: f64 },
}

impl Found {
    /// The plan of a classical search, validated.
    pub fn new(task: &PddlTask, plan: &Plan) -> Result<Found, Failure> {
        // It may keep more preferences than were asked of it.
        let (preferences, mut problem) = (&task.constraints.preferences, Cow::Borrowed(&task.problem));
        if !preferences.all.is_empty() {
            let keeps = |at: usize| {
                let problem = Problem { goal: preferences.all[at].kept.clone(), ..task.problem.clone() };
                validate(task.domain(), &problem, &plan.acts).is_ok_and(|verdict| verdict.is_valid())
            };
            problem.to_mut().metric = preferences.metric(&keeps);
        }
        match validate(task.domain(), &problem, &plan.acts).map_err(Failure::fault)? {
            Verdict::Valid { cost, .. } => Ok(Found::Sequence(Plan { acts: plan.acts.clone(), cost })),
            wrong => Err(Failure::fault(format!("the planner found an invalid plan: {wrong}"))),
        }
    }

    /// A plan of the temporal planner, which has validated it.
    pub fn timed(task: &PddlTask, plan: &TimedPlan) -> Result<Found, Failure> {
        // It too may keep more preferences than were asked of it.
        let (preferences, mut cost) = (&task.constraints.preferences, plan.cost);
        if !preferences.all.is_empty() {
            let timed = TimedInterpreter::new(task.domain(), &task.problem.objects, &task.timing)
                .map_err(Failure::fault)?;
            let verdict =
                |problem: Problem| timed.validate(&problem, &plan.steps, SEPARATION).map(|it| it.verdict);
            let keeps = |at: usize| {
                verdict(Problem { goal: preferences.all[at].kept.clone(), ..task.problem.clone() })
                    .is_ok_and(|it| it.is_valid())
            };
            let counted = Problem { metric: preferences.metric(&keeps), ..task.problem.clone() };
            if let TimedVerdict::Valid { cost: whole, .. } = verdict(counted).map_err(Failure::fault)? {
                cost = whole;
            }
        }
        Ok(Found::Timed { steps: plan.steps.clone(), cost, makespan: plan.makespan })
    }

    pub fn cost(&self) -> f64 {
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

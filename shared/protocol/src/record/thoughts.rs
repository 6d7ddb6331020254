//! What the coordinator has understood and decided.

use serde::{Deserialize, Serialize};

use super::jobs::JobResult;

/// See [`Entry::Understood`](super::Entry::Understood).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Understood {
    /// In the order of the instruction.
    pub subtasks: Vec<Subtask>,
    /// What was taken for granted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assumptions: Vec<String>,
    /// What nobody may do.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub bans: Vec<String>,
}

/// A sub-task.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Subtask {
    /// `s1`
    pub id: String,
    /// In words.
    pub text: String,
    /// What shall hold, in PDDL.
    pub goal: String,
    /// Sub-tasks that it follows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<String>,
    /// Words of the instruction that speak of it, where the reader knows them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub words: Vec<String>,
}

/// See [`Entry::Awarded`](super::Entry::Awarded).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Awarded {
    /// The sub-task's id.
    pub subtask: String,
    /// The part of it that this is about, in PDDL.
    pub goal: String,
    /// Who does it.
    pub winner: String,
    /// Who could do it alone, and in how many steps.
    pub bids: Vec<Bid>,
    /// Who could not, and why.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unable: Vec<Unable>,
    /// Why the winner won, in words.
    pub why: String,
}

/// A robot's offer.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Bid {
    /// Whose.
    pub robot: String,
    /// What its own plan for it costs, in time steps.
    pub cost: u64,
}

/// A robot that made no offer.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Unable {
    /// Who.
    pub robot: String,
    /// Skills that others use for it and this one lacks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lacks: Vec<String>,
    /// The planner's reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
}

/// See [`Entry::Plan`](super::Entry::Plan).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    /// The epoch that it is for.
    pub epoch: u64,
    /// When its last step ends, in steps from its start.
    pub makespan: f64,
    /// No plan from its start is shorter.
    pub bound: f64,
    /// Its steps, by start.
    pub steps: Vec<PlannedStep>,
}

/// A step of the team's plan.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlannedStep {
    /// Who.
    pub robot: String,
    /// Which of its steps.
    pub step: u32,
    /// The earliest start, in steps from the plan's.
    pub start: f64,
    /// How long it takes.
    pub duration: f64,
    /// What to do.
    pub action: String,
    /// With what.
    pub args: Vec<String>,
    /// Steps of others that must be done before.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<Gate>,
    /// Sub-tasks that it serves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub subtasks: Vec<String>,
    /// The jobs that it does. The way there does none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<String>,
}

/// Another robot's step.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Gate {
    /// Whose.
    pub robot: String,
    /// Which.
    pub step: u32,
}

/// See [`Entry::Model`](super::Entry::Model).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Model {
    /// `offline`, `openai gpt-4o`.
    pub model: String,
    /// `decompose` or `write`.
    pub asked_to: String,
    /// How long it took with all tries, in microseconds.
    pub us: u64,
    /// Requests that were answered; none for what is no model.
    #[serde(default)]
    pub requests: u64,
    /// Tokens sent.
    #[serde(default)]
    pub prompt_tokens: u64,
    /// Tokens received.
    #[serde(default)]
    pub completion_tokens: u64,
    /// Whether the tokens are an estimate.
    #[serde(default, skip_serializing_if = "is_false")]
    pub estimated: bool,
}

/// See [`Entry::Outcome`](super::Entry::Outcome).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Outcome {
    /// `success`, `goal_not_reached`, `infeasible`, `gave_up`, `needs_clarification` or `error`.
    pub outcome: String,
    /// Why, unless it is a success.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Facts of the goal.
    pub total: u32,
    /// Those that hold.
    pub reached: u32,
    /// Those that do not, in words.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing: Vec<String>,
    /// In steps, of what was applied.
    pub makespan: f64,
    /// No plan of this team from this start is shorter.
    pub bound: f64,
    /// `sr`, `gcr`, `exe`, and after a success `ru` and `eff`.
    pub metrics: Vec<(String, f64)>,
    /// What has become of each job.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs: Vec<JobResult>,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn is_false(flag: &bool) -> bool {
    !flag
}

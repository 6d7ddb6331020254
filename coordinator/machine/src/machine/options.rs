//! Optional settings of the coordinator.

use lamma_planning::mission::reading::Choice;
use lamma_planning::plan::own_methods::OwnMethods;
use lamma_planning::plan::request::Effort;
use serde::{Deserialize, Serialize};

/// Settings beside [`CoordinatorConfig`](super::CoordinatorConfig). Start from `Options::default()` and pass them to
/// [`Coordinator::with_options`](super::Coordinator::with_options).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Options {
    /// How long to wait for a paused or unreachable robot that nobody can replace, in milliseconds.
    pub return_timeout_ms: u64,
    /// Whether the coordinator looks for a shorter plan than the robots' bids add up to.
    pub improve: bool,
    /// Whether the reachable part of a goal is carried out even if no fault has made the rest unreachable.
    pub best_effort: bool,
    /// What is done after a fault.
    pub recovery: Recovery,
    /// How long the choice of preferences took before the run began, in milliseconds. It counts as part of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choice_ms: Option<u64>,
    /// The least time between two repetitions of a message to or from a robot, in milliseconds, where that is longer
    /// than usual.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeat_ms: Option<u64>,
    /// The reading that is carried out if the instruction leads to a question.
    #[serde(rename = "reading", skip_serializing_if = "Option::is_none")]
    pub choice: Option<Choice>,
    /// Whether the reading of an instruction is only offered. By default, a guess is offered if there are executors.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirm: Option<bool>,
    /// What a plan is chosen by.
    pub objective: Objective,
    /// How much work goes into a plan.
    #[serde(skip_serializing_if = "is_normal")]
    pub effort: Effort,
    /// Whether the team puts back what the world's `[restore]` lists.
    #[serde(skip_serializing_if = "is_off")]
    pub tidy: Tidy,
    /// The user's own allocator and planners.
    #[serde(skip_serializing_if = "OwnMethods::is_empty")]
    pub own_methods: OwnMethods,
    /// The plan of `--execute-plan`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub given_plan: Option<PlanFile>,
    /// Steps are made to fail for as long as the run lasts, so their number does not show that it is hopeless.
    #[serde(skip)]
    pub has_failure_rate: bool,
    /// The greatest standard deviation of the steps' durations, as a share of the planned ones.
    #[serde(skip)]
    pub spread: f64,
    /// A chat model is asked, and the run fails where that leaves a part of its work undone.
    #[serde(skip)]
    pub is_model_alone: bool,
    /// The simulator holds requests back for faults at logical times, so a robot that waits may not be to blame.
    #[serde(skip)]
    pub is_sequenced: bool,
}

fn is_normal(effort: &Effort) -> bool {
    *effort == Effort::Normal
}

fn is_off(tidy: &Tidy) -> bool {
    *tidy == Tidy::Off
}

/// A plan as the user has written it. A run keeps the text, so that a restarted coordinator or another host needs no file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanFile {
    pub name: String,
    pub text: String,
}

/// After which missions a team tidies up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Tidy {
    /// After none, as in experiments. It is also what a stored run without the setting means.
    #[default]
    Off,
    /// After all but a household's PDDL goals, unless a model's or the user's method makes the plans.
    Default,
    On,
}

/// What the coordinator minimises.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Objective {
    /// The problem's `:metric`, and then the makespan. Without a metric, the makespan, or the mean service time if goals
    /// arrive.
    #[default]
    Metric,
    /// The makespan, whatever the metric.
    Makespan,
}

impl std::str::FromStr for Objective {
    type Err = serde::de::value::Error;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        Objective::deserialize(serde::de::value::StrDeserializer::new(&name.to_ascii_lowercase()))
    }
}

impl Default for Options {
    fn default() -> Self {
        Options {
            return_timeout_ms: 10_000,
            improve: true,
            best_effort: false,
            recovery: Recovery::Repair,
            choice_ms: None,
            repeat_ms: None,
            choice: None,
            confirm: None,
            objective: Objective::Metric,
            tidy: Tidy::Off,
            effort: Effort::Normal,
            own_methods: OwnMethods::default(),
            given_plan: None,
            has_failure_rate: false,
            spread: 0.0,
            is_model_alone: false,
            is_sequenced: false,
        }
    }
}

/// What the coordinator does after a robot is lost or a step fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Recovery {
    /// The jobs that the fault does not concern are finished, and the others are dropped.
    None,
    /// Like `None`, but a failed step is tried again.
    Retry,
    /// Everything that is left is auctioned again.
    Replan,
    /// Only what the fault concerns is auctioned again.
    #[default]
    Repair,
}

impl Recovery {
    /// All policies, the weakest first.
    pub const ALL: [Recovery; 4] = [Recovery::None, Recovery::Retry, Recovery::Replan, Recovery::Repair];
}

impl std::fmt::Display for Recovery {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.serialize(f)
    }
}

impl std::str::FromStr for Recovery {
    type Err = serde::de::value::Error;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        Recovery::deserialize(serde::de::value::StrDeserializer::new(&name.to_ascii_lowercase()))
    }
}

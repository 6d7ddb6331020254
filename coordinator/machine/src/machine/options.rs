//! Optional settings of the coordinator.

use lamma_planning::mission::reading::Choice;
use lamma_planning::plan::own_methods::OwnMethods;
use lamma_planning::plan::request::Effort;
use serde::{Deserialize, Serialize};

/// Settings beside [`CoordinatorConfig`](super::CoordinatorConfig). Start from `Options::default()` and pass them to
/// [`Coordinator::with_options`](super::Coordinator::with_options).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default)]
#[non_exhaustive]
pub struct Options {
    /// How long to wait for a paused or unreachable robot that nobody can replace, in milliseconds.
    pub return_timeout_ms: u64,
    /// Whether the coordinator looks for a shorter plan than the robots' bids add up to.
    pub improve: bool,
    /// Whether the reachable part of a goal is carried out even if no fault has made the rest unreachable.
    pub best_effort: bool,
    /// What is done after a fault.
    pub recovery: Recovery,
    /// How many robots a standing team's bus has room for, if more than it has.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub robot_slots: Option<u16>,
    /// How long the choice of preferences took before the run began, in milliseconds. It counts as part of the run.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub choice_ms: Option<u64>,
    /// The least time between two repetitions of a message to or from a robot, in milliseconds, where that is longer
    /// than usual.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeat_ms: Option<u64>,
    /// The reading that is carried out if the instruction leads to a question.
    #[doc(hidden)]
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
    /// Whether the places of a household's items are unknown until a robot sees them.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub hide: bool,
    /// Whether the team puts back what the world's `[restore]` lists.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "is_off")]
    pub tidy: Tidy,
    /// The user's own allocator and planners.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "OwnMethods::is_empty")]
    pub own_methods: OwnMethods,
    /// For the paper's ablation: a chat model is not told the robots' domains.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub withholds_domains: bool,
    /// A chat model's sampling temperature, if the user has set one.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lm_temperature: Option<f64>,
    /// When the goals arrive, as `--arrivals` takes it.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub arrivals: Option<String>,
    /// The plan of `--execute-plan`.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub given_plan: Option<PlanFile>,
    /// A PDDL goal by which a household's run is judged, however its instruction is read.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub judged_by: Option<String>,
    /// Steps are made to fail for as long as the run lasts, so their number does not show that it is hopeless.
    #[doc(hidden)]
    #[serde(skip)]
    pub has_failure_rate: bool,
    /// The user has asked that the built-in model stand in for a chat model even in an experiment.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub falls_back: bool,
    /// A chat model is asked, and the run fails where that leaves a part of its work undone.
    #[doc(hidden)]
    #[serde(skip)]
    pub is_model_alone: bool,
    /// The simulator holds requests back for faults at logical times, so a robot that waits may not be to blame.
    #[doc(hidden)]
    #[serde(skip)]
    pub is_sequenced: bool,
    /// Simulated steps continue through arrivals and faults at logical times, and a failed step uses up its duration.
    /// Otherwise the team waits for all running steps, and failures take no time. Stored runs without it mean the latter.
    #[doc(hidden)]
    #[serde(default)]
    pub steps_continue: bool,
    /// Repairs are planned as when the frozen fault suites were released. A run without `steps_continue` implies this.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub frozen_repairs: bool,
    /// Faults that a step triggers strike at a logical time, and a run reports its faults on the wall clock. Otherwise the
    /// team waits after the former. Stored runs without it mean the latter.
    #[doc(hidden)]
    #[serde(default)]
    pub sequences_step_faults: bool,
    /// How long a simulated robot may be silent before it counts as lost, in logical time.
    #[doc(hidden)]
    #[serde(skip_serializing_if = "is_zero")]
    pub detection_delay: f64,
}

impl Options {
    pub(crate) fn has_frozen_repairs(&self) -> bool {
        self.frozen_repairs || !self.steps_continue
    }
}

fn is_normal(effort: &Effort) -> bool {
    *effort == Effort::Normal
}

fn is_zero(number: &f64) -> bool {
    *number == 0.0
}

fn is_off(tidy: &Tidy) -> bool {
    *tidy == Tidy::Off
}

/// A plan as the user has written it. A run keeps the text, so that a restarted coordinator or another host needs no file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[doc(hidden)]
pub struct PlanFile {
    pub name: String,
    pub text: String,
}

/// After which missions a team tidies up.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[doc(hidden)]
pub enum Tidy {
    /// After none, as in experiments and in the stored runs of releases before 0.1.8.
    #[default]
    Off,
    /// After all but a household's PDDL goals, unless a model's or the user's method makes the plans.
    Default,
    On,
}

/// What the coordinator minimises.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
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
            robot_slots: None,
            choice_ms: None,
            repeat_ms: None,
            choice: None,
            confirm: None,
            objective: Objective::Metric,
            hide: false,
            tidy: Tidy::Off,
            effort: Effort::Normal,
            own_methods: OwnMethods::default(),
            withholds_domains: false,
            lm_temperature: None,
            arrivals: None,
            given_plan: None,
            judged_by: None,
            has_failure_rate: false,
            falls_back: false,
            is_model_alone: false,
            is_sequenced: false,
            steps_continue: true,
            frozen_repairs: false,
            sequences_step_faults: true,
            detection_delay: 0.0,
        }
    }
}

/// What the coordinator does after a robot is lost or a step fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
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

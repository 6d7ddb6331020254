//! The optional settings of a run: the key `options` of `run.json`.

use lamma_machine::machine::Options;
use serde::{Deserialize, Serialize};

/// The coordinator's settings, and those of the launcher, the simulator and the language model.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RunOptions {
    #[serde(flatten)]
    pub coordinator: Options,
    /// How many robots a standing team's bus has room for, if more than it has.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub robot_slots: Option<u16>,
    /// Whether the places of a household's items are unknown until a robot sees them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub hide: bool,
    /// For the paper's ablation: a chat model is not told the robots' domains.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub withholds_domains: bool,
    /// A chat model's sampling temperature, if the user has set one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lm_temperature: Option<f64>,
    /// When the goals arrive, as `--arrivals` takes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub arrivals: Option<String>,
    /// A PDDL goal by which a run is judged, however its instruction is read.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub judged_by: Option<String>,
    /// The user has asked that the built-in model stand in for a chat model even in an experiment.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub falls_back: bool,
    /// How long a simulated robot may be silent before it counts as lost, in logical time.
    #[serde(skip_serializing_if = "is_zero")]
    pub detection_delay: f64,
}

fn is_zero(number: &f64) -> bool {
    *number == 0.0
}

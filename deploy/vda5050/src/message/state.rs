//! The VDA 5050 `state` message in any version, as far as the master control needs it.
//!
//! The keys that say whether an order is done are required. Other keys may be missing or `null`, and unknown
//! ones are ignored.

use std::fmt;

use serde::{Deserialize, Deserializer};

use super::{excerpt, stands_for};
use crate::step::{Drive, Node};

/// The errors with which a vehicle rejects an order: before 3.0, and since. They need not name the order.
const REJECTIONS: [&str; 16] = [
    "validationError",
    "orderError",
    "orderUpdateError",
    "noRouteError",
    "VALIDATION_FAILURE",
    "UNSUPPORTED_PARAMETER",
    "INVALID_ORDER",
    "INVALID_ORDER_ACTION",
    "INSUFFICIENT_MEMORY",
    "OUTDATED_ORDER_UPDATE",
    "ORDER_UPDATE_FOLLOWING_CANCEL",
    "OTHER_ORDER_ACTIVE",
    "START_NODE_OUT_OF_RANGE",
    "NO_ROUTE_TO_TARGET",
    "MOBILE_ROBOT_NOT_AVAILABLE",
    "UNKNOWN_MAP_ID",
];
/// The rejections that a vehicle may also report of an order that it has taken.
const NO_ROUTE: [&str; 2] = ["noRouteError", "NO_ROUTE_TO_TARGET"];
/// The errors that answer a repeated order, or an instant action that the vehicle had no use for.
const REMARKS: [&str; 4] =
    ["noOrderToCancel", "NO_ORDER_TO_CANCEL", "SAME_ORDER_UPDATE_ID", "INVALID_INSTANT_ACTION"];

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct State {
    /// Empty after a restart.
    #[serde(default, deserialize_with = "or_default")]
    pub order_id: String,
    #[serde(default, deserialize_with = "or_default")]
    pub order_update_id: u64,
    #[serde(default, deserialize_with = "or_default")]
    pub last_node_id: String,
    #[serde(default, deserialize_with = "or_default")]
    pub last_node_sequence_id: u64,
    #[serde(default)]
    pub distance_since_last_node: Option<f64>,
    node_states: Vec<Element>,
    edge_states: Vec<Element>,
    action_states: Vec<ActionState>,
    #[serde(default, deserialize_with = "or_default")]
    pub instant_action_states: Vec<ActionState>,
    pub driving: bool,
    #[serde(default, deserialize_with = "or_default")]
    pub paused: bool,
    pub operating_mode: String,
    #[serde(default, rename = "agvPosition", alias = "mobileRobotPosition")]
    pose: Option<Pose>,
    #[serde(default, rename = "batteryState", alias = "powerSupply", deserialize_with = "or_default")]
    pub battery: Battery,
    /// `None` if the vehicle cannot tell.
    #[serde(default)]
    loads: Option<Vec<serde::de::IgnoredAny>>,
    #[serde(default, deserialize_with = "or_default")]
    pub errors: Vec<VehicleError>,
    #[serde(default, rename = "safetyState", deserialize_with = "or_default")]
    pub safety: Safety,
}

/// A node or an edge that is still to be traversed.
#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Element {
    sequence_id: u64,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct ActionState {
    pub action_id: String,
    pub action_status: ActionStatus,
    #[serde(default, alias = "actionResult")]
    result_description: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub(crate) enum ActionStatus {
    Finished,
    Failed,
    /// It has failed, and the vehicle waits to be told whether to try again.
    Retriable,
    Waiting,
    #[serde(other)]
    Running,
}

impl ActionStatus {
    pub(crate) fn has_ended(self) -> bool {
        matches!(self, ActionStatus::Finished | ActionStatus::Failed)
    }

    pub fn has_failed(self) -> bool {
        matches!(self, ActionStatus::Failed | ActionStatus::Retriable)
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Pose {
    x: Option<f64>,
    y: Option<f64>,
    #[serde(default, deserialize_with = "or_default")]
    map_id: String,
    #[serde(default, alias = "localized")]
    position_initialized: Option<bool>,
}

#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Battery {
    #[serde(rename = "batteryCharge", alias = "stateOfCharge")]
    pub percent: Option<f64>,
    #[serde(deserialize_with = "or_default")]
    pub charging: bool,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct Safety {
    #[serde(alias = "activeEmergencyStop")]
    e_stop: Option<String>,
    #[serde(deserialize_with = "or_default")]
    pub field_violation: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(crate) struct VehicleError {
    pub error_type: String,
    error_level: String,
    error_description: Option<String>,
    #[serde(deserialize_with = "or_default")]
    error_references: Vec<Reference>,
}

#[derive(Clone, Debug, Default, PartialEq, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Reference {
    reference_key: String,
    reference_value: serde_json::Value,
}

fn or_default<'de, D: Deserializer<'de>, T: Default + Deserialize<'de>>(from: D) -> Result<T, D::Error> {
    Ok(Option::deserialize(from)?.unwrap_or_default())
}

impl State {
    pub(crate) fn is_automatic(&self) -> bool {
        matches!(self.operating_mode.as_str(), "AUTOMATIC" | "SEMIAUTOMATIC")
    }

    pub(crate) fn is_emergency_stopped(&self) -> bool {
        self.safety.e_stop.as_ref().is_some_and(|kind| kind != "NONE")
    }

    /// Whether nothing is left of its order.
    pub(crate) fn is_idle(&self) -> bool {
        self.node_states.is_empty()
            && self.edge_states.is_empty()
            && self.action_states.iter().all(|action| action.action_status.has_ended())
    }

    /// Whether its order has one node, which it has traversed.
    pub(crate) fn is_at_only_node(&self) -> bool {
        self.last_node_sequence_id == 0 && self.node_states.is_empty()
    }

    /// Whether it stays where it is until it gets an order.
    pub(crate) fn stands(&self) -> bool {
        self.is_idle() && !self.driving
    }

    pub(crate) fn fatal_error(&self) -> Option<&VehicleError> {
        self.errors.iter().find(|error| error.error_level == "FATAL")
    }

    /// The actions of its order, and the instant ones.
    pub(crate) fn actions(&self) -> impl Iterator<Item = &ActionState> {
        self.action_states.iter().chain(&self.instant_action_states)
    }

    pub fn action(&self, id: &str) -> Option<&ActionState> {
        self.actions().find(|action| stands_for(&action.action_id, id))
    }

    /// Forgets the actions with these ids. Before 3.0, instant actions are listed among those of the order.
    pub(crate) fn ignore_actions(&mut self, is_ignored: impl Fn(&str) -> bool) {
        self.action_states.retain(|action| !is_ignored(&action.action_id));
    }

    /// What it says about an action that has failed.
    pub(crate) fn explain(&self, action: &ActionState) -> String {
        let is_about =
            |error: &&VehicleError| error.reference("actionId").as_ref() == Some(&action.action_id);
        let error = self.errors.iter().find(is_about).map(ToString::to_string);
        let result = || action.result_description.as_deref().map(excerpt);
        error.or_else(result).unwrap_or("FAILED".into())
    }

    pub(crate) fn load_count(&self) -> Option<i64> {
        self.loads.as_ref().map(|loads| loads.len() as i64)
    }

    /// The id of the edge that fits its load. `None` if that matters, and it does not list its loads.
    pub(crate) fn edge_for<'a>(&self, drive: &'a Drive) -> Option<&'a str> {
        match &drive.loaded_edge {
            Some(loaded) if self.load_count()? > 0 => Some(loaded),
            _ => Some(&drive.edge),
        }
    }

    /// Whether this node of its order is the last that it has traversed.
    ///
    /// A vehicle that has just taken an order still shows the last sequence id of the order before.
    pub(crate) fn has_just_passed(&self, node: &Node, sequence: u64) -> bool {
        self.last_node_sequence_id == sequence
            && self.last_node_id == node.id
            && self.node_states.iter().all(|ahead| ahead.sequence_id > sequence)
    }

    pub(crate) fn map(&self) -> Option<&str> {
        self.pose.as_ref().map(|pose| pose.map_id.as_str()).filter(|map| !map.is_empty())
    }

    /// A vehicle that knows only nodes is always localised.
    pub(crate) fn is_localised(&self) -> bool {
        self.pose.as_ref().is_none_or(|pose| pose.position_initialized != Some(false))
    }

    /// `None` for a vehicle that knows only nodes.
    pub(crate) fn position(&self) -> Option<[f64; 2]> {
        let pose = self.pose.as_ref()?;
        Some([pose.x?, pose.y?])
    }

    pub(crate) fn distance_to(&self, node: &Node) -> Option<f64> {
        let ([x, y], [node_x, node_y]) = (self.position()?, node.position?);
        Some((x - node_x).hypot(y - node_y))
    }

    /// Where it says that it is, for people.
    pub(crate) fn whereabouts(&self) -> String {
        let last = format!("last node `{}`", excerpt(&self.last_node_id));
        match self.position() {
            Some([x, y]) => format!("{last}, at {x:.1} {y:.1} on `{}`", excerpt(self.map().unwrap_or(""))),
            None => last,
        }
    }
}

impl VehicleError {
    /// The vehicle cannot go on with its order, but takes a new one.
    pub(crate) fn is_critical(&self) -> bool {
        self.error_level == "CRITICAL"
    }

    /// Whether it is about a message, and so says nothing about the vehicle's way.
    pub(crate) fn is_about_message(&self) -> bool {
        let error_type = self.error_type.as_str();
        self.is_rejection() && !NO_ROUTE.contains(&error_type) || REMARKS.contains(&error_type)
    }

    pub(crate) fn is_rejection(&self) -> bool {
        REJECTIONS.contains(&self.error_type.as_str())
    }

    pub fn reference(&self, key: &str) -> Option<String> {
        let value = &self.error_references.iter().find(|it| it.reference_key == key)?.reference_value;
        Some(value.as_str().map_or_else(|| value.to_string(), String::from))
    }
}

impl fmt::Display for VehicleError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&excerpt(&self.error_type))?;
        let references = ["actionType", "actionParameter", "parameter"].map(|key| self.reference(key));
        let mut details = self.error_description.iter().chain(references.iter().flatten());
        details.try_for_each(|detail| write!(f, ", {}", excerpt(detail)))
    }
}

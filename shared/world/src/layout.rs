//! `[layout]` in `world.toml`: what vehicles call the world's places, lanes and actions.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The site's own names. Whatever is not listed goes by its PDDL name.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Layout {
    /// The map of the places that name none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub map: Option<String>,
    /// By the place's name.
    pub places: BTreeMap<String, LayoutNode>,
    /// By `FROM TO`.
    pub lanes: BTreeMap<String, LayoutEdge>,
    /// By `ACTION`, or by `ACTION PLACE` for one place only.
    pub actions: BTreeMap<String, LayoutAction>,
}

/// A place as vehicles know it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LayoutNode {
    /// The node's id in the layout file.
    pub id: String,
    /// The map or level that it is on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub map: Option<String>,
    /// In metres on its map, where that differs from `[positions]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub position: Option<[f64; 2]>,
}

/// A lane as vehicles know it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LayoutEdge {
    /// The edge's id in the layout file.
    pub id: String,
    /// In metres a second.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_speed: Option<f64>,
}

/// A PDDL action as vehicles know it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LayoutAction {
    /// The vehicle's name for it, such as `pick`, `drop` or `startCharging`.
    #[serde(rename = "type")]
    pub action_type: String,
    /// Sent with it unchanged.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub parameters: BTreeMap<String, serde_json::Value>,
}

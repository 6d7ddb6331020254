//! `[layout]` in `world.toml`: what vehicles call the world's places, lanes and actions.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use serde::{Deserialize, Serialize};

use crate::error::{advise_on_stale_place, unknown};

/// The site's own names. Places and lanes that are not listed go by their PDDL names.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Layout {
    /// The map of the places that name none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub map: Option<String>,
    /// So far from a node a vehicle still stands at it, in metres, where the place does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tolerance: Option<f64>,
    /// By the place's name.
    pub places: BTreeMap<String, LayoutNode>,
    /// By `FROM TO`, or by `FROM TO TYPE` for the robots of one type only.
    pub lanes: BTreeMap<String, LayoutEdge>,
    /// By `ACTION`, by `ACTION PLACE` for one place only, or by `ACTION PLACE TYPE` for the robots of one type there.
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
    /// So far from it a vehicle still stands at it, in metres.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tolerance: Option<f64>,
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
    /// The parallel edge that a vehicle with a load takes instead.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loaded_id: Option<String>,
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
    /// The `blockingType` of an action on an edge: `NONE`, `SOFT` or `HARD`, in any letter case.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub blocking: Option<String>,
}

impl Layout {
    /// Checks that every name is one of the world's, and that every value can go into an order.
    pub(crate) fn check(
        &self,
        objects: &BTreeSet<&Name>,
        actions: &BTreeSet<&Name>,
        types: &BTreeSet<&Name>,
    ) -> Result<(), String> {
        let known = |table: &str, name: &str, kind: &str, all: &BTreeSet<&Name>| match all
            .contains(&Name::new(name))
        {
            true => Ok(()),
            false => Err(unknown(table, name, kind, all.iter().copied())),
        };
        let is_unusable = |metres: f64| !metres.is_finite() || metres <= 0.0;
        if self.tolerance.is_some_and(is_unusable) {
            return Err("[layout] tolerance: expected a positive number of metres, such as 0.5".into());
        }
        for (name, node) in &self.places {
            known("[layout.places]", name, "object", objects).map_err(advise_on_stale_place)?;
            if node.tolerance.is_some_and(is_unusable) {
                return Err(format!(
                    "[layout.places] {name}: the tolerance, if set, must be a positive \
                    number of metres"
                ));
            }
            if node.id.is_empty() || !node.position.iter().flatten().all(|value| value.is_finite()) {
                return Err(format!(
                    "[layout.places] {name}: expected an id and, optionally, a position of two finite numbers"
                ));
            }
        }
        for (key, edge) in &self.lanes {
            let words = Vec::from_iter(key.split_whitespace());
            let ([from, to] | [from, to, _]) = words[..] else {
                return Err(format!("[layout.lanes] \"{key}\": expected two places in the form \"FROM TO\""));
            };
            words[2..].iter().try_for_each(|kind| known("[layout.lanes]", kind, "type of robot", types))?;
            known("[layout.lanes]", from, "object", objects)?;
            known("[layout.lanes]", to, "object", objects)?;
            if edge.loaded_id.as_ref().is_some_and(String::is_empty) {
                return Err(format!("[layout.lanes] \"{key}\": set loaded_id to an edge id, or omit it"));
            }
            if edge.id.is_empty() || edge.max_speed.is_some_and(|speed| !speed.is_finite() || speed <= 0.0) {
                return Err(format!(
                    "[layout.lanes] \"{key}\": expected an id and, optionally, a positive max_speed"
                ));
            }
        }
        for (key, action) in &self.actions {
            let words: Vec<&str> = key.split_whitespace().collect();
            if !(1..=3).contains(&words.len()) || action.action_type.is_empty() {
                return Err(format!(
                    "[layout.actions] \"{key}\": expected \"ACTION\" or \"ACTION PLACE\", with a type"
                ));
            }
            let is_blocking_type =
                |text: &String| ["NONE", "SOFT", "HARD"].iter().any(|known| known.eq_ignore_ascii_case(text));
            if !action.blocking.as_ref().is_none_or(is_blocking_type) {
                return Err(format!(
                    "[layout.actions] \"{key}\": blocking must be \"NONE\", \"SOFT\" or \"HARD\""
                ));
            }
            known("[layout.actions]", words[0], "action", actions)?;
            words
                .get(1)
                .into_iter()
                .try_for_each(|place| known("[layout.actions]", place, "object", objects))?;
            words
                .get(2)
                .into_iter()
                .try_for_each(|kind| known("[layout.actions]", kind, "type of robot", types))?;
        }
        Ok(())
    }
}

/// Checks `[vehicles]`: each key is a robot, and no two robots have one vehicle.
pub(crate) fn check_vehicles(
    vehicles: &BTreeMap<String, String>,
    robots: &BTreeSet<&Name>,
) -> Result<(), String> {
    let is_level = |level: &str| {
        !level.trim().is_empty() && !level.contains(['+', '#']) && !level.contains(char::is_control)
    };
    for (robot, vehicle) in vehicles {
        if !robots.contains(&Name::new(robot)) {
            return Err(unknown("[vehicles]", robot, "robot", robots.iter().copied()));
        }
        if vehicle.split('/').count() > 2 || !vehicle.split('/').all(is_level) {
            return Err(format!(
                "[vehicles] {robot}: expected \"MANUFACTURER/SERIAL\" or \"SERIAL\", without + or #"
            ));
        }
    }
    let named: BTreeMap<Name, &str> =
        vehicles.iter().map(|(robot, it)| (Name::new(robot), it.as_str())).collect();
    let mut by_serial: BTreeMap<String, Vec<(Option<&str>, &Name)>> = BTreeMap::new();
    for &robot in robots {
        let vehicle = named.get(robot).copied().unwrap_or(robot.as_str());
        let (maker, serial) =
            vehicle.split_once('/').map_or((None, vehicle), |(maker, serial)| (Some(maker), serial));
        let rivals = by_serial.entry(serial.to_lowercase()).or_default();
        let may_be_same =
            |other: Option<&str>| maker.zip(other).is_none_or(|(a, b)| a.eq_ignore_ascii_case(b));
        if let Some((_, other)) = rivals.iter().find(|(other, _)| may_be_same(*other)) {
            return Err(format!("[vehicles]: {other} and {robot} both map to the vehicle `{serial}`"));
        }
        rivals.push((maker, robot));
    }
    Ok(())
}

//! The parts of a VDA 5050 factsheet that orders must keep to: limits, optional fields and actions, in any
//! version. Many vehicles send none, and get the default, which rules nothing out.
//!
//! By the standard, a field or an action that is not listed is not supported. A list without any entry is taken to be
//! incomplete, and rules nothing out.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde_json::Value;

use super::numerals::IdLimits;

/// The interval between orders is capped at this many seconds. A longer one is taken to be in the wrong unit.
const LONGEST_INTERVAL_S: f64 = 10.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Factsheet {
    /// The most edges in the base.
    pub edges: Option<usize>,
    /// The least time between two order messages.
    pub order_interval: Duration,
    pub ids: IdLimits,
    /// The vehicle's top speed, in metres a second.
    pub top_speed: Option<f64>,
    pub charging: Charging,
    /// Every part of the names of the supported optional fields, in lower case. `None` if no field is listed.
    supported: Option<BTreeSet<String>>,
    /// The last parts of the names of the fields that the vehicle requires, in lower case.
    required: BTreeSet<String>,
    navigation: Navigation,
    /// The declared actions, by their types.
    actions: BTreeMap<String, Declaration>,
}

/// How the vehicle wants its battery to be treated, since 3.0. The levels are in percent.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Charging {
    /// At or below this level, it should only be sent to a charger.
    pub critical: Option<f64>,
    /// The desired levels, between which a charge ends.
    pub least: Option<f64>,
    pub most: Option<f64>,
    pub least_time: Duration,
}

impl Charging {
    /// Vehicles write 0 for a level that they do not set. A critical level that no charge could exceed is a mistake.
    fn parse(charging: &Value) -> Charging {
        let level = |key: &str| charging[key].as_f64().filter(|level| *level > 0.0 && *level < 100.0);
        let most = level("maximumDesiredChargingLevel");
        let seconds = charging["minimumChargingTime"].as_f64().unwrap_or(0.0);
        Charging {
            critical: level("criticalLowChargingLevel").filter(|low| most.is_none_or(|most| *low < most)),
            least: level("minimumDesiredChargingLevel"),
            most,
            least_time: Duration::from_secs_f64(seconds.clamp(0.0, f64::from(u32::MAX))),
        }
    }

    /// The level beyond which it is not charged.
    pub(crate) fn top(&self) -> f64 {
        self.most.unwrap_or(100.0)
    }

    /// The level at which a charge ends that the domain takes to this one.
    pub(crate) fn target(&self, level: f64) -> f64 {
        level.max(self.least.unwrap_or(0.0)).min(self.top())
    }
}

/// How the vehicle finds its way.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Navigation {
    Free,
    /// Only along lines on the floor.
    Guided,
    #[default]
    Other,
}

/// What the factsheet says of one type of action. An empty list rules nothing out.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Declaration {
    scopes: Vec<String>,
    pub blocking_types: Vec<String>,
    /// For each key, whether it is required.
    pub parameters: BTreeMap<String, bool>,
}

/// Where an action stands.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Scope {
    Instant,
    Node,
    Edge,
}

/// A value under its key before 3.0, or under the one since.
fn either<'a>(object: &'a Value, old: &str, new: &str) -> &'a Value {
    object.get(old).unwrap_or(&object[new])
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

fn texts(list: &Value) -> Vec<String> {
    items(list).filter_map(Value::as_str).map(str::to_owned).collect()
}

/// A limit of the factsheet; `None` if it is missing or zero, which means no limit.
fn limit(value: &Value) -> Option<usize> {
    usize::try_from(value.as_u64()?).ok().filter(|most| *most > 0)
}

impl Factsheet {
    pub fn parse(payload: &[u8]) -> Factsheet {
        let sheet: Value = serde_json::from_slice(payload).unwrap_or_default();
        let limits = &sheet["protocolLimits"];
        let strings = either(limits, "maxStringLens", "maximumStringLengths");
        let interval = either(&limits["timing"], "minOrderInterval", "minimumOrderInterval");
        let top_speed = either(&sheet["physicalParameters"], "speedMax", "maximumSpeed").as_f64();
        let features = &sheet["protocolFeatures"];
        let actions = items(either(features, "agvActions", "mobileRobotActions"));
        let mut factsheet = Factsheet {
            edges: most_edges(either(limits, "maxArrayLens", "maximumArrayLengths")),
            order_interval: Duration::from_secs_f64(
                interval.as_f64().unwrap_or(0.0).clamp(0.0, LONGEST_INTERVAL_S),
            ),
            ids: IdLimits {
                length: limit(either(strings, "idLen", "maximumIdLength")),
                is_numerical: strings["idNumericalOnly"] == true,
            },
            top_speed: top_speed.filter(|speed| *speed > 0.0),
            charging: Charging::parse(&sheet["mobileRobotConfiguration"]["batteryCharging"]),
            navigation: Navigation::of(&texts(&sheet["typeSpecification"]["navigationTypes"])),
            actions: actions.filter_map(Declaration::parse).collect(),
            ..Factsheet::default()
        };
        items(&features["optionalParameters"]).for_each(|field| factsheet.add_field(field));
        factsheet
    }

    /// Vehicles spell the names' beginnings in many ways, such as `order.nodes.` and `node.`.
    fn add_field(&mut self, field: &Value) {
        let Some(name) = field["parameter"].as_str().map(str::to_lowercase) else { return };
        let supported = self.supported.get_or_insert_default();
        // A state has a `nodePosition` too.
        if name.starts_with("state.") {
            return;
        }
        supported.extend(name.split('.').map(str::to_owned));
        if field["support"] == "REQUIRED" {
            self.required.extend(name.rsplit('.').next().map(str::to_owned));
        }
    }

    pub(crate) fn supports(&self, field: &str) -> bool {
        self.supported.as_ref().is_none_or(|fields| fields.contains(&field.to_lowercase()))
    }

    pub fn requires(&self, field: &str) -> bool {
        self.required.contains(&field.to_lowercase())
    }

    /// Whether its nodes have a `nodePosition`. One that navigates freely could not do without.
    pub(crate) fn takes_positions(&self) -> bool {
        match self.navigation {
            Navigation::Free => true,
            Navigation::Guided if self.supported.is_none() => false,
            Navigation::Guided | Navigation::Other => self.supports("nodePosition"),
        }
    }

    /// Whether an order can allow it to stand beside its first node.
    pub(crate) fn takes_deviation(&self) -> bool {
        self.takes_positions() && self.supports("allowedDeviationXY")
    }

    /// Whether the vehicle cannot drive faster than this anyway.
    pub(crate) fn is_within(&self, speed: f64) -> bool {
        self.top_speed.is_some_and(|top| top <= speed)
    }

    pub(super) fn declaration(&self, action_type: &str) -> Option<&Declaration> {
        self.actions.get(action_type)
    }

    /// Whether it takes an action in any scope.
    pub(crate) fn knows(&self, action_type: &str) -> bool {
        self.actions.is_empty() || self.actions.contains_key(action_type)
    }

    pub fn takes(&self, action_type: &str, scope: Scope) -> bool {
        let name = match scope {
            Scope::Instant => "INSTANT",
            Scope::Node => "NODE",
            Scope::Edge => "EDGE",
        };
        let scopes = self.declaration(action_type).map_or(&[][..], |declared| &declared.scopes);
        self.knows(action_type) && (scopes.is_empty() || scopes.iter().any(|own| own == name))
    }
}

fn most_edges(arrays: &Value) -> Option<usize> {
    let most = |key: &str| limit(&arrays[key]);
    let by_nodes = ["order.nodes", "state.nodeStates"].into_iter().filter_map(most).map(|nodes| nodes - 1);
    let edges = ["order.edges", "state.edgeStates"].into_iter().filter_map(most).chain(by_nodes).min()?;
    Some(edges.max(1))
}

impl Navigation {
    fn of(types: &[String]) -> Navigation {
        if types.iter().any(|it| it == "AUTONOMOUS" || it == "FREELY_NAVIGATING") {
            Navigation::Free
        } else if types == ["PHYSICAL_LINE_GUIDED"] {
            Navigation::Guided
        } else {
            Navigation::Other
        }
    }
}

impl Declaration {
    /// Reads an entry of the list of actions, and returns it with the action's type.
    fn parse(action: &Value) -> Option<(String, Declaration)> {
        let parameter = |it: &Value| Some((it["key"].as_str()?.to_owned(), it["isOptional"] == false));
        let declaration = Declaration {
            scopes: texts(&action["actionScopes"]),
            blocking_types: texts(&action["blockingTypes"]),
            parameters: items(&action["actionParameters"]).filter_map(parameter).collect(),
        };
        Some((action["actionType"].as_str()?.to_owned(), declaration))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn positions_go_to_a_vehicle_that_lists_or_needs_them() {
        for (navigation, fields, takes_them) in [
            ("VIRTUAL_LINE_GUIDED", vec![], true),
            ("VIRTUAL_LINE_GUIDED", vec!["order.edges.maxSpeed"], false),
            ("VIRTUAL_LINE_GUIDED", vec!["state.nodeStates.nodePosition"], false),
            ("VIRTUAL_LINE_GUIDED", vec!["order.nodes.nodePosition.theta"], true),
            ("PHYSICAL_LINE_GUIDED", vec![], false),
            ("PHYSICAL_LINE_GUIDED", vec!["node.nodePosition"], true),
            ("AUTONOMOUS", vec!["order.edges.maxSpeed"], true),
        ] {
            let listed = Vec::from_iter(fields.iter().map(|name| json!({"parameter": name})));
            let sheet = json!({
                "typeSpecification": {"navigationTypes": [navigation]},
                "protocolFeatures": {"optionalParameters": listed},
            });
            let factsheet = Factsheet::parse(sheet.to_string().as_bytes());
            assert_eq!(factsheet.takes_positions(), takes_them, "{navigation} {fields:?}");
        }
    }
}

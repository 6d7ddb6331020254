//! Orders and instant actions, in each version's words.

use serde_json::{Map, Value, json};

use super::{Factsheet, State, Version};
use crate::step::{Action, Node, Step, StepKind};

/// A vehicle that stands nearer to the first node than this, in metres, needs no allowed deviation.
const EXACT: f64 = 0.05;
/// The allowed deviation exceeds the vehicle's distance by at least so many metres.
const MARGIN: f64 = 0.1;
/// The map of a node, if neither the layout nor the vehicle names one.
const DEFAULT_MAP: &str = "map";

/// What every message begins with.
pub(crate) struct Header<'a> {
    pub id: u32,
    pub timestamp: String,
    pub version: Version,
    /// As the vehicle writes it.
    pub version_text: &'a str,
    pub manufacturer: &'a str,
    pub serial: &'a str,
}

/// An order or an update. All of it is released.
pub(crate) struct OrderMessage<'a> {
    pub id: &'a str,
    pub update: u64,
    pub first: &'a Node,
    /// The sequence id of the first node.
    pub sequence: u64,
    /// Moves, or one step of work.
    pub steps: Vec<&'a Step>,
    /// Work is on a repetition of the first node, behind an edge that no layout has.
    pub repeats_node: bool,
}

impl Header<'_> {
    pub fn with(&self, body: Value) -> Vec<u8> {
        let mut message = body;
        message["headerId"] = json!(self.id);
        message["timestamp"] = json!(self.timestamp);
        message["version"] = json!(self.version_text);
        message["manufacturer"] = json!(self.manufacturer);
        message["serialNumber"] = json!(self.serial);
        message.to_string().into_bytes()
    }
}

impl OrderMessage<'_> {
    /// The message without its header.
    pub fn body(&self, version: Version, state: &State, factsheet: &Factsheet) -> Value {
        let mut nodes = vec![self.first_node(version, state, factsheet)];
        let mut edges = Vec::new();
        for (sequence, step) in (self.sequence + 1..).step_by(2).zip(&self.steps) {
            match &step.kind {
                StepKind::Drive(drive) => {
                    let id = state.edge_for(drive).unwrap_or(&drive.edge);
                    let mut json = edge(id, [&drive.from, &drive.to], sequence, version);
                    let field = if version == Version::V3_0 { "maximumSpeed" } else { "maxSpeed" };
                    // A limit that matters is never dropped: the vehicle's rejection then shows the problem.
                    let is_sent = |speed: &f64| factsheet.supports(field) || !factsheet.is_within(*speed);
                    if let Some(speed) = drive.max_speed.filter(is_sent) {
                        json[field] = json!(speed);
                    }
                    if let Some(it) = &drive.action {
                        json["actions"] = json!([action(&step.id, it, it.blocking.as_deref(), version)]);
                    }
                    edges.push(json);
                    nodes.push(node(&drive.to, sequence + 1, state));
                }
                StepKind::Work(work) => {
                    if self.repeats_node {
                        let id = format!("{0}-{0}", self.first.id);
                        edges.push(edge(&id, [self.first, self.first], sequence, version));
                        nodes.push(node(self.first, sequence + 1, state));
                    }
                    let last = nodes.len() - 1;
                    nodes[last]["actions"] = json!([action(&step.id, &work.action, None, version)]);
                }
            }
        }
        json!({"orderId": self.id, "orderUpdateId": self.update, "nodes": nodes, "edges": edges})
    }

    /// A new order allows its first node the deviation that covers the vehicle.
    fn first_node(&self, version: Version, state: &State, factsheet: &Factsheet) -> Value {
        let mut first = node(self.first, self.sequence, state);
        let is_needed =
            |far: &f64| self.update == 0 && *far > EXACT && factsheet.supports("allowedDeviationXY");
        let Some(distance) = state.distance_to(self.first).filter(is_needed) else { return first };
        let deviation = self.first.tolerance.max(distance + MARGIN);
        first["nodePosition"]["allowedDeviationXY"] = match version {
            Version::V2_0 | Version::V2_1 => json!(deviation),
            Version::V3_0 => json!({"a": deviation, "b": deviation, "theta": 0}),
        };
        if version == Version::V2_0 {
            // The schema of 2.0 has this name, and its text the other.
            first["nodePosition"]["allowedDeviationXy"] = json!(deviation);
        }
        first
    }
}

fn node(node: &Node, sequence: u64, state: &State) -> Value {
    let mut json = json!({"nodeId": node.id, "sequenceId": sequence, "released": true, "actions": []});
    if let Some([x, y]) = node.position {
        let map = node.map.as_deref().or(state.map()).unwrap_or(DEFAULT_MAP);
        json["nodePosition"] = json!({"x": x, "y": y, "mapId": map});
    }
    json
}

fn edge(id: &str, [from, to]: [&Node; 2], sequence: u64, version: Version) -> Value {
    let mut edge = json!({"edgeId": id, "sequenceId": sequence, "released": true, "actions": []});
    if version != Version::V3_0 {
        edge["startNodeId"] = json!(from.id);
        edge["endNodeId"] = json!(to.id);
    }
    edge
}

fn action(id: &str, action: &Action, blocking: Option<&str>, version: Version) -> Value {
    let mut parameters = Map::from_iter(action.parameters.clone());
    let handles_load = matches!(action.action_type.as_str(), Action::PICK | Action::DROP);
    if handles_load && version != Version::V3_0 {
        // Both are required before 3.0. The values are the standard's first examples.
        parameters.entry("stationType").or_insert(json!("floor"));
        parameters.entry("loadType").or_insert(json!("EPAL"));
    }
    let parameters =
        Vec::from_iter(parameters.iter().map(|(key, value)| json!({"key": key, "value": value})));
    json!({
        "actionId": id,
        "actionType": action.action_type,
        "blockingType": blocking.unwrap_or("HARD"),
        "actionParameters": parameters,
    })
}

/// Instant actions without parameters, each given by its id and its type.
pub(crate) fn instant_actions(header: &Header<'_>, actions: &[(String, &str)]) -> Vec<u8> {
    let is_old = header.version == Version::V2_0;
    let action = |(id, action_type): &(String, &str)| {
        let mut json = json!({"actionId": id, "actionType": action_type, "blockingType": "NONE"});
        if is_old {
            // The schema of 2.0 has this name, and its text the other.
            json["actionName"] = json!(action_type);
        }
        json
    };
    let actions = Vec::from_iter(actions.iter().map(action));
    let mut body = json!({"actions": actions});
    if is_old {
        // vda-5050-lib reads the list under its name in 1.1.
        body["instantActions"] = json!(actions);
    }
    header.with(body)
}

//! Orders and instant actions, in each version's words.

use serde_json::{Map, Value, json};

use super::state::TOLERANCE;
use super::{State, Version};
use crate::step::{Action, Node, Step, StepKind};

/// A vehicle that stands nearer to the first node than this, in metres, needs no allowed deviation.
const EXACT: f64 = 0.05;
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
    /// Each adds an edge and a node.
    pub legs: Vec<&'a Step>,
}

struct Leg<'a> {
    edge: Value,
    end: Value,
    to: &'a Node,
}

impl Header<'_> {
    fn with(&self, body: Value) -> Vec<u8> {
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
    pub fn encode(&self, header: &Header<'_>, state: &State) -> Vec<u8> {
        let version = header.version;
        let mut first = node(self.first, self.sequence, state);
        if self.update == 0 && state.distance_to(self.first).is_some_and(|far| far > EXACT) {
            first["nodePosition"]["allowedDeviationXY"] = match version {
                Version::V2_0 | Version::V2_1 => json!(TOLERANCE),
                Version::V3_0 => json!({"a": TOLERANCE, "b": TOLERANCE, "theta": 0}),
            };
            if version == Version::V2_0 {
                // The schema of 2.0 has this name, and its text the other.
                first["nodePosition"]["allowedDeviationXy"] = json!(TOLERANCE);
            }
        }
        let mut nodes = vec![first];
        let mut edges = Vec::new();
        let mut from = self.first;
        for (sequence, step) in (self.sequence + 1..).step_by(2).zip(&self.legs) {
            let Leg { edge, end, to } = leg(step, from, sequence, version, state);
            edges.push(edge);
            nodes.push(end);
            from = to;
        }
        header.with(json!({"orderId": self.id, "orderUpdateId": self.update, "nodes": nodes, "edges": edges}))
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

/// The edge that a step takes from a node, and the node at its end.
///
/// Work is on a repetition of the node: vda5050-sdk never begins an action on a node that it has traversed already.
fn leg<'a>(step: &'a Step, from: &'a Node, sequence: u64, version: Version, state: &State) -> Leg<'a> {
    let (to, id) = match &step.kind {
        StepKind::Drive(drive) => (&drive.to, state.edge_for(drive).unwrap_or(&drive.edge).to_owned()),
        StepKind::Work(_) => (from, format!("{0}-{0}", from.id)),
    };
    let mut edge = json!({"edgeId": id, "sequenceId": sequence, "released": true, "actions": []});
    let mut end = node(to, sequence + 1, state);
    if version != Version::V3_0 {
        edge["startNodeId"] = json!(from.id);
        edge["endNodeId"] = json!(to.id);
    }
    match &step.kind {
        StepKind::Drive(drive) => {
            if let Some(speed) = drive.max_speed {
                edge[if version == Version::V3_0 { "maximumSpeed" } else { "maxSpeed" }] = json!(speed);
            }
            edge["actions"] = drive.action.iter().map(|it| action(&step.id, it, version)).collect();
        }
        StepKind::Work(work) => end["actions"] = json!([action(&step.id, &work.action, version)]),
    }
    Leg { edge, end, to }
}

fn action(id: &str, action: &Action, version: Version) -> Value {
    let mut parameters = Map::from_iter(action.parameters.clone());
    let handles_load = matches!(action.action_type.as_str(), Action::PICK | Action::DROP);
    if handles_load && parameters.is_empty() && version != Version::V3_0 {
        // Both are required before 3.0. The values are the standard's first examples.
        parameters.insert("stationType".into(), json!("floor"));
        parameters.insert("loadType".into(), json!("EPAL"));
    }
    let parameters =
        Vec::from_iter(parameters.iter().map(|(key, value)| json!({"key": key, "value": value})));
    json!({
        "actionId": id,
        "actionType": action.action_type,
        "blockingType": "HARD",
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

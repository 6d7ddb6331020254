//! Writes the JSON of VDA 5050 orders and instant actions for the master control, as the vehicle's version
//! and factsheet require. *Work* is any step but a move, and a *numeral* is an id hashed to digits.

use serde_json::{Map, Value, json};

use super::{Factsheet, State, Version};
use crate::step::{Action, Drive, Node, Step, StepKind};

/// A vehicle that stands nearer to the first node than this, in metres, needs no allowed deviation.
const EXACT: f64 = 0.05;
/// The allowed deviation exceeds the vehicle's distance by at least this many metres.
const MARGIN: f64 = 0.1;
/// The map of a node, if neither the layout nor the vehicle names one.
const DEFAULT_MAP: &str = "map";
/// Default parameters of `pick` and `drop`, which require both before 3.0. The values are the standard's
/// first examples.
pub(super) const LOAD_DEFAULTS: [(&str, &str); 2] = [("stationType", "floor"), ("loadType", "EPAL")];
/// The blocking types of actions, the strictest first.
const BLOCKING_TYPES: [&str; 4] = ["HARD", "SOFT", "SINGLE", "NONE"];

/// What every message begins with.
pub(crate) struct Header<'a> {
    pub id: u32,
    pub timestamp: String,
    pub version: Version,
    /// The version as the vehicle writes it.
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
        let writer = Writer { version, state, factsheet };
        let deviation = writer.deviation_from(self.first).filter(|_| self.update == 0);
        let mut nodes = vec![writer.node(self.first, self.sequence, deviation)];
        let mut edges = Vec::new();
        for (sequence, step) in (self.sequence + 1..).step_by(2).zip(&self.steps) {
            match &step.kind {
                StepKind::Drive(drive) => {
                    edges.push(writer.drive(&step.id, drive, sequence));
                    nodes.push(writer.node(&drive.to, sequence + 1, None));
                }
                StepKind::Work(work) if is_left_to_charger(&work.action, factsheet) => {}
                StepKind::Work(work) => {
                    if self.repeats_node {
                        let ends = [self.first, self.first];
                        edges.push(writer.edge(&default_edge_id(ends), ends, sequence));
                        nodes.push(writer.node(self.first, sequence + 1, None));
                    }
                    let last = nodes.len() - 1;
                    nodes[last]["actions"] = json!([writer.action(&step.id, &work.action, None)]);
                }
            }
        }
        json!({"orderId": self.id, "orderUpdateId": self.update, "nodes": nodes, "edges": edges})
    }
}

/// Whether an action is a charge that the vehicle has to begin by itself, as on contacts. Its order has only the node.
pub(crate) fn is_left_to_charger(action: &Action, factsheet: &Factsheet) -> bool {
    action.action_type == Action::CHARGE && !factsheet.knows(Action::CHARGE)
}

/// The length of a move in a straight line, in metres.
pub(super) fn length_of(drive: &Drive) -> Option<f64> {
    let ([x, y], [to_x, to_y]) = (drive.from.position?, drive.to.position?);
    Some((to_x - x).hypot(to_y - y))
}

/// The id of an edge that has none in the layout.
fn default_edge_id([from, to]: [&Node; 2]) -> String {
    format!("{}-{}", from.id, to.id)
}

/// Writes the parts of an order as one vehicle takes them.
struct Writer<'a> {
    version: Version,
    state: &'a State,
    factsheet: &'a Factsheet,
}

impl Writer<'_> {
    /// The deviation that covers the vehicle, if it needs one to begin at this node.
    fn deviation_from(&self, first: &Node) -> Option<f64> {
        let distance = self.state.distance_to(first)?;
        (distance > EXACT && self.factsheet.takes_deviation()).then(|| first.tolerance.max(distance + MARGIN))
    }

    fn node(&self, node: &Node, sequence: u64, deviation: Option<f64>) -> Value {
        let mut json = json!({"nodeId": node.id, "sequenceId": sequence, "released": true, "actions": []});
        let Some([x, y]) = node.position.filter(|_| self.factsheet.takes_positions()) else { return json };
        let map = node.map.as_deref().or(self.state.map()).unwrap_or(DEFAULT_MAP);
        let mut position = json!({"x": x, "y": y, "mapId": map});
        // Zero means the vehicle's own precision, as does a missing field.
        if let Some(deviation) = deviation.or(self.factsheet.requires("allowedDeviationXY").then_some(0.0)) {
            position["allowedDeviationXY"] = match self.version {
                Version::V2_0 | Version::V2_1 => json!(deviation),
                Version::V3_0 => json!({"a": deviation, "b": deviation, "theta": 0}),
            };
            if self.version == Version::V2_0 {
                // The JSON schema of 2.0 spells the key this way, and the standard's text with `XY`, so both
                // are sent.
                position["allowedDeviationXy"] = json!(deviation);
            }
        }
        if self.factsheet.requires("allowedDeviationTheta") {
            position["allowedDeviationTheta"] = json!(std::f64::consts::PI);
        }
        json["nodePosition"] = position;
        json
    }

    fn speed_field(&self) -> &'static str {
        if self.version == Version::V3_0 { "maximumSpeed" } else { "maxSpeed" }
    }

    fn edge(&self, id: &str, ends: [&Node; 2], sequence: u64) -> Value {
        // The vehicle may know an id of the layout, but none that is made up here.
        let ids = self.factsheet.ids;
        let id = if !ids.allows(id) && id == default_edge_id(ends) { ids.numeral(id) } else { id.to_owned() };
        let mut edge = json!({"edgeId": id, "sequenceId": sequence, "released": true, "actions": []});
        if self.version != Version::V3_0 {
            edge["startNodeId"] = json!(ends[0].id);
            edge["endNodeId"] = json!(ends[1].id);
        }
        edge
    }

    fn drive(&self, step: &str, drive: &Drive, sequence: u64) -> Value {
        let factsheet = self.factsheet;
        let id = self.state.edge_for(drive).unwrap_or(&drive.edge);
        let mut edge = self.edge(id, [&drive.from, &drive.to], sequence);
        let field = self.speed_field();
        // A limit that matters is never dropped: the vehicle's rejection then shows the problem.
        let limit = drive.max_speed.filter(|speed| factsheet.supports(field) || !factsheet.is_within(*speed));
        if let Some(speed) = limit.or(factsheet.top_speed.filter(|_| factsheet.requires(field))) {
            edge[field] = json!(speed);
        }
        if let Some(length) = length_of(drive).filter(|_| factsheet.requires("length")) {
            edge["length"] = json!(length);
        }
        if let Some(action) = &drive.action {
            edge["actions"] = json!([self.action(step, action, action.blocking.as_deref())]);
        }
        edge
    }

    fn action(&self, step: &str, action: &Action, blocking: Option<&str>) -> Value {
        let id = self.factsheet.ids.numeral_of_step(step).unwrap_or_else(|| step.to_owned());
        let declared = self.factsheet.declaration(&action.action_type);
        let is_listed = |own: &&str| declared.is_some_and(|it| it.blocking_types.iter().any(|it| it == own));
        let strictest = BLOCKING_TYPES.into_iter().find(is_listed).unwrap_or(BLOCKING_TYPES[0]);
        let blocking = blocking.unwrap_or(strictest);
        let mut json = json!({"actionId": id, "actionType": action.action_type, "blockingType": blocking});
        let parameters = self.parameters(action);
        if !parameters.is_empty() || self.factsheet.supports("actionParameters") {
            json["actionParameters"] =
                parameters.iter().map(|(key, value)| json!({"key": key, "value": value})).collect();
        }
        json
    }

    /// An action's parameters. Those that the world gives are never dropped. Defaults are added only if the
    /// vehicle takes them.
    fn parameters(&self, action: &Action) -> Map<String, Value> {
        let mut parameters = Map::from_iter(action.parameters.clone());
        let declared = self.factsheet.declaration(&action.action_type).map(|it| &it.parameters);
        let is_standard = self.version != Version::V3_0;
        for (key, value) in LOAD_DEFAULTS.into_iter().filter(|_| action.handles_load()) {
            let is_wanted = match declared.filter(|keys| !keys.is_empty()) {
                Some(keys) => keys.get(key).is_some_and(|is_required| *is_required || is_standard),
                None => is_standard && self.factsheet.supports("actionParameters"),
            };
            if is_wanted {
                parameters.entry(key).or_insert(json!(value));
            }
        }
        parameters
    }
}

/// A guess at an instant action's blocking type. Most vehicles take `NONE`. Those built on libVDA5050++ discard a pause
/// or a cancellation unless it is `HARD`, and their factsheets do not say so.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Guess {
    None,
    Hard,
}

impl Guess {
    pub fn other(self) -> Guess {
        if self == Guess::None { Guess::Hard } else { Guess::None }
    }
}

/// The blocking type of an instant action. 3.0 fixes it. Before, it is the mildest that the factsheet lists.
pub(crate) fn instant_blocking_type(
    version: Version,
    factsheet: &Factsheet,
    action_type: &str,
) -> Option<&'static str> {
    if version == Version::V3_0 {
        return Some("NONE");
    }
    let listed = &factsheet.declaration(action_type)?.blocking_types;
    BLOCKING_TYPES.into_iter().rfind(|own| listed.iter().any(|it| it == own))
}

/// Instant actions without parameters, each given by its id and its type. One whose blocking type is not known gets `guess`.
pub(crate) fn instant_actions(
    header: &Header<'_>,
    factsheet: &Factsheet,
    actions: &[(String, &str)],
    guess: Guess,
) -> Vec<u8> {
    let guess = if guess == Guess::Hard { "HARD" } else { "NONE" };
    let is_old = header.version == Version::V2_0;
    let action = |(id, action_type): &(String, &str)| {
        let blocking = instant_blocking_type(header.version, factsheet, action_type).unwrap_or(guess);
        let mut json = json!({"actionId": id, "actionType": action_type, "blockingType": blocking});
        if is_old {
            // The JSON schema of 2.0 has `actionName`, and the standard's text `actionType`, so both are
            // sent.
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

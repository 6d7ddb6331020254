//! A vehicle in any version, with a true position and load, and the habits that were measured on real implementations.

use std::collections::VecDeque;

use serde_json::{Value, json};

use crate::step::Node;

/// Ticks that an action takes.
const ACTION_TICKS: u32 = 3;
/// Ticks between two states without a change.
const HEARTBEAT_TICKS: u32 = 300;
/// Nodes lie in rows of so many, and so many metres apart. A vehicle drives one metre in a tick.
pub const COLUMNS: usize = 4;
pub const SPACING: f64 = 4.0;

/// What it does with an action on the first node of an order.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum FirstNode {
    #[default]
    Acts,
    /// It waits for ever, if its last node has the sequence id 0 too.
    Waits,
    Ignores,
}

/// How its charging goes with `stopCharging` and with orders.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Supply {
    /// It takes no order until it has been told to stop. All others take orders while they charge.
    #[default]
    Switched,
    Lane,
    RefusesStop,
    IgnoresStop,
}

/// What it does on `startPause` and `stopPause`.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Pausing {
    #[default]
    Obeys,
    Fails,
    Ignores,
}

/// Something that keeps it from driving to a node.
#[derive(Clone)]
pub struct Obstacle {
    pub before: String,
    /// The vehicle stops so many metres from that node.
    pub distance: f64,
    pub level: &'static str,
}

#[derive(Default)]
pub struct Model {
    pub version: &'static str,
    /// Its last node: `n0`, `n1` and so on.
    pub at: String,
    pub position: [f64; 2],
    pub mode: &'static str,
    pub is_off: bool,
    pub is_unlocalised: bool,
    /// It gives only the distance from its last node.
    pub lacks_position: bool,
    pub is_field_violated: bool,
    pub battery: f64,
    /// Percent in a tick, and the level beyond which the battery does not rise.
    pub charging_rate: f64,
    pub top_level: f64,
    pub is_charging: bool,
    pub supply: Supply,
    pub is_paused: bool,
    pub pausing: Pausing,
    /// It discards a pause, its end and a cancellation of any other blocking type, and counts them.
    pub blocking_type: Option<&'static str>,
    pub discarded: usize,
    /// It lists what it discards as failed.
    pub fails_discarded: bool,
    pub loads: usize,
    pub reports_loads: bool,
    /// Whether a pick finds a load.
    pub finds_load: bool,
    /// A pick takes it so many metres off its node.
    pub docking: f64,
    pub lists_requests: bool,
    pub factsheet: Option<Value>,
    pub first_node: FirstNode,
    /// It takes no edge from a node to itself.
    pub checks_edges: bool,
    /// From the arrival of an order to the decision on it.
    pub thinking_ticks: u32,
    pub rejects: Option<&'static str>,
    pub rejects_once: bool,
    /// Its rejections name no order, and each replaces the last.
    pub is_terse: bool,
    pub fails_actions: bool,
    /// An action that fails waits for an intervention.
    pub is_retriable: bool,
    /// Its running action does not advance.
    pub is_jammed: bool,
    /// It stays in front of an edge whose action has failed.
    pub halts: bool,
    pub obstacle: Option<Obstacle>,
    /// The type of the error with which it reports that.
    pub obstacle_error: &'static str,
    pub errors: Vec<Value>,
    /// The types of the instant actions that it got, without `stateRequest`.
    pub instant_types: Vec<String>,
    /// The ids of the edges that it has entered, and of the actions that it has begun and finished.
    pub entered: Vec<String>,
    pub begun: Vec<String>,
    pub finished: Vec<String>,
    /// The ids of the edges that it has driven to within the tolerance of their end.
    pub driven: Vec<String>,
    ticks: u32,
    inbox: VecDeque<(u32, Value)>,
    order: (String, u64),
    is_cancelled: bool,
    last_sequence: u64,
    nodes: VecDeque<Value>,
    edges: VecDeque<Value>,
    is_on_edge: bool,
    is_driving: bool,
    actions: Vec<Value>,
    instant_actions: Vec<Value>,
    running: Option<(Value, u32)>,
}

pub fn spot(node: usize) -> [f64; 2] {
    [SPACING * (node % COLUMNS) as f64, SPACING * (node / COLUMNS) as f64]
}

pub fn position(node: &str) -> [f64; 2] {
    spot(node[1..].parse().unwrap())
}

pub fn distance(a: [f64; 2], b: [f64; 2]) -> f64 {
    (a[0] - b[0]).hypot(a[1] - b[1])
}

fn has_ended(action: &Value) -> bool {
    action["actionStatus"] == "FINISHED" || action["actionStatus"] == "FAILED"
}

impl Model {
    pub fn new(version: &'static str) -> Model {
        Model {
            version,
            at: "n0".into(),
            mode: "AUTOMATIC",
            battery: 50.0,
            charging_rate: 1.0,
            top_level: 100.0,
            finds_load: true,
            lists_requests: true,
            obstacle_error: "pathBlocked",
            ..Model::default()
        }
    }

    pub(crate) fn topic(&self, kind: &str) -> String {
        format!("{}/maker/R1/{kind}", if self.is_new() { "vda5050/v3" } else { "uagv/v2" })
    }

    fn is_new(&self) -> bool {
        self.version.starts_with('3')
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.nodes.is_empty() && self.actions.iter().all(has_ended)
    }

    pub fn count(&self, instant_type: &str) -> usize {
        self.instant_types.iter().filter(|it| *it == instant_type).count()
    }

    pub(crate) fn put_at(&mut self, node: usize) {
        self.at = format!("n{node}");
        self.position = position(&self.at);
    }

    /// As `cancelOrder` and manual mode do.
    pub(crate) fn clear_order(&mut self) {
        self.nodes.clear();
        self.edges.clear();
        self.running = None;
        self.is_on_edge = false;
        self.is_driving = false;
        self.is_cancelled = true;
        for action in self.actions.iter_mut().filter(|action| !has_ended(action)) {
            action["actionStatus"] = json!("FAILED");
        }
    }

    pub(crate) fn restart(&mut self) {
        self.clear_order();
        self.order = Default::default();
        self.last_sequence = 0;
        self.inbox.clear();
        self.actions.clear();
        self.instant_actions.clear();
        self.errors.clear();
        self.is_charging = false;
    }

    pub fn receive(&mut self, topic: &str, message: &Value) {
        if topic == self.topic("order") {
            self.inbox.push_back((self.ticks + self.thinking_ticks, message.clone()));
            self.decide();
            return;
        }
        assert_eq!(topic, self.topic("instantActions"));
        for action in message["actions"].as_array().unwrap() {
            let action_type = action["actionType"].as_str().unwrap();
            if ["startPause", "stopPause", "cancelOrder"].contains(&action_type)
                && self.blocking_type.is_some_and(|only| action["blockingType"] != only)
            {
                self.discarded += 1;
                let failure = json!({"actionId": action["actionId"], "actionStatus": "FAILED"});
                self.instant_actions.extend(self.fails_discarded.then_some(failure));
                continue;
            }
            let mut status = "FINISHED";
            match action_type {
                "stopCharging" if self.supply == Supply::RefusesStop => status = "FAILED",
                "stopCharging" if self.supply == Supply::IgnoresStop => {}
                "stopCharging" => self.is_charging = false,
                "startPause" | "stopPause" if self.pausing == Pausing::Fails => status = "FAILED",
                "startPause" | "stopPause" if self.pausing == Pausing::Ignores => {}
                "startPause" | "stopPause" => self.is_paused = action_type == "startPause",
                "cancelOrder" if self.is_idle() => {}
                "cancelOrder" => self.clear_order(),
                "clearInstantActions" => self.instant_actions.clear(),
                other => assert!(["stateRequest", "factsheetRequest"].contains(&other)),
            }
            self.instant_types.extend((action_type != "stateRequest").then(|| action_type.to_owned()));
            if self.lists_requests {
                self.instant_actions.push(json!({"actionId": action["actionId"], "actionStatus": status}));
            }
        }
    }

    fn decide(&mut self) -> bool {
        let due = self.inbox.iter().take_while(|(due, _)| *due <= self.ticks).count();
        for (_, order) in Vec::from_iter(self.inbox.drain(..due)) {
            self.consider(&order);
        }
        due > 0
    }

    fn consider(&mut self, order: &Value) {
        let id = (order["orderId"].as_str().unwrap().to_owned(), order["orderUpdateId"].as_u64().unwrap());
        let (nodes, edges) = (order["nodes"].as_array().unwrap(), order["edges"].as_array().unwrap());
        let is_update = id.0 == self.order.0;
        if is_update && id.1 <= self.order.1 {
            return;
        }
        let first = &nodes[0];
        let base_end = self.nodes.back().map(|node| (node["nodeId"].clone(), node["sequenceId"].clone()));
        let base_end = base_end.unwrap_or((json!(self.at), json!(self.last_sequence)));
        let allowed = &first["nodePosition"]["allowedDeviationXY"];
        let allowed = allowed.as_f64().or(allowed["a"].as_f64()).unwrap_or(0.1);
        let is_near = distance(self.position, position(first["nodeId"].as_str().unwrap())) <= allowed;
        let fits = match is_update {
            true => !self.is_cancelled && base_end == (first["nodeId"].clone(), first["sequenceId"].clone()),
            false => id.1 == 0 && self.is_idle() && is_near,
        };
        let is_invented =
            self.checks_edges && nodes.windows(2).any(|ends| ends[0]["nodeId"] == ends[1]["nodeId"]);
        let is_held = self.is_charging && self.supply == Supply::Switched;
        let is_ready = !is_held && !self.is_field_violated && self.mode == "AUTOMATIC";
        let rejects = if self.rejects_once { self.rejects.take() } else { self.rejects };
        if let Some(error) = rejects.or((!fits || is_invented || !is_ready).then_some("orderError")) {
            return self.reject(error, id);
        }
        if self.is_idle() {
            self.actions.clear();
            self.errors.clear();
        }
        self.order = id;
        self.is_cancelled = false;
        let skips_first = is_update || self.first_node == FirstNode::Ignores;
        let parts = nodes[usize::from(skips_first)..].iter().chain(edges);
        for action in parts.flat_map(|it| it["actions"].as_array().unwrap()) {
            self.actions.push(json!({"actionId": action["actionId"], "actionStatus": "WAITING"}));
        }
        self.nodes.extend(nodes[1..].iter().cloned());
        self.edges.extend(edges.iter().cloned());
        if !is_update {
            let waits = self.first_node == FirstNode::Waits && self.last_sequence == 0;
            self.traverse(first, !skips_first && !waits);
        }
    }

    fn reject(&mut self, error: &str, (order, update): (String, u64)) {
        let mut error = json!({"errorType": error, "errorLevel": "WARNING"});
        if !self.is_terse {
            let references = [("orderId", order), ("orderUpdateId", update.to_string())];
            error["errorReferences"] =
                json!(references.map(|(key, value)| json!({"referenceKey": key, "referenceValue": value})));
        }
        self.errors.retain(|old| old["errorType"] != error["errorType"]);
        self.errors.push(error);
    }

    /// True if it sends its state.
    pub(crate) fn tick(&mut self) -> bool {
        self.ticks += 1;
        if self.is_off {
            return false;
        }
        let has_decided = self.decide();
        let level = self.battery;
        if self.is_charging {
            self.battery = (level + self.charging_rate).min(self.top_level);
        }
        let has_changed = self.advance();
        has_changed
            || has_decided
            || level.round() != self.battery.round()
            || self.ticks.is_multiple_of(HEARTBEAT_TICKS)
    }

    fn advance(&mut self) -> bool {
        if self.is_paused {
            return std::mem::take(&mut self.is_driving);
        }
        if self.is_jammed && self.running.is_some() {
            return false;
        }
        if let Some((action, ticks)) = self.running.take() {
            match ticks {
                0 => self.finish(&action),
                _ => self.running = Some((action, ticks - 1)),
            }
            return ticks == 0;
        }
        let was_driving = std::mem::take(&mut self.is_driving);
        let Some(node) = self.nodes.front().cloned() else { return was_driving };
        let id = node["nodeId"].as_str().unwrap();
        let target = position(id);
        let left = distance(self.position, target);
        if let Some(Obstacle { level, .. }) =
            self.obstacle.as_ref().filter(|it| it.before == id && left <= it.distance)
        {
            let error = json!({"errorType": self.obstacle_error, "errorLevel": level});
            let is_new = !self.errors.contains(&error);
            self.errors.extend(is_new.then_some(error));
            return is_new || was_driving;
        }
        if self.is_field_violated
            || self.is_unlocalised
            || self.errors.iter().any(|it| it["errorLevel"] == "CRITICAL")
        {
            return was_driving;
        }
        if !self.is_on_edge && id != self.at {
            if let Some(action) = self.edges[0]["actions"].get(0).cloned() {
                self.finish(&action);
                if self.fails_actions && self.halts {
                    return true;
                }
            }
            self.entered.push(self.edges[0]["edgeId"].as_str().unwrap().into());
            self.is_on_edge = true;
        }
        if left > Node::TOLERANCE && left - 1.0 <= Node::TOLERANCE {
            self.driven.push(self.edges[0]["edgeId"].as_str().unwrap().into());
        }
        if left > 1.0 {
            self.position =
                [0, 1].map(|axis| self.position[axis] + (target[axis] - self.position[axis]) / left);
            self.is_driving = true;
            return !was_driving;
        }
        self.position = target;
        self.nodes.pop_front();
        self.edges.pop_front();
        self.is_on_edge = false;
        self.is_driving = !self.nodes.is_empty();
        self.traverse(&node, true);
        true
    }

    fn traverse(&mut self, node: &Value, acts: bool) {
        self.at = node["nodeId"].as_str().unwrap().into();
        self.last_sequence = node["sequenceId"].as_u64().unwrap();
        if let Some(action) = node["actions"].get(0).filter(|_| acts) {
            self.begun.push(action["actionId"].as_str().unwrap().into());
            self.set_status(action, "RUNNING");
            self.running = Some((action.clone(), ACTION_TICKS));
        }
    }

    fn set_status(&mut self, action: &Value, status: &str) {
        let state = self.actions.iter_mut().find(|it| it["actionId"] == action["actionId"]).unwrap();
        state["actionStatus"] = json!(status);
    }

    /// A drop finishes even without a load.
    fn finish(&mut self, action: &Value) {
        let action_type = action["actionType"].as_str().unwrap();
        if self.fails_actions || action_type == "pick" && !self.finds_load {
            return self.set_status(action, if self.is_retriable { "RETRIABLE" } else { "FAILED" });
        }
        self.set_status(action, "FINISHED");
        self.finished.push(action["actionId"].as_str().unwrap().into());
        match action_type {
            "pick" => {
                self.loads += 1;
                self.position[1] += self.docking;
            }
            "drop" => self.loads = self.loads.saturating_sub(1),
            "startCharging" => self.is_charging = true,
            _ => {}
        }
    }

    pub fn state(&self) -> Value {
        // A position that is not valid is the map's origin.
        let is_valid = self.mode != "STARTUP" && !self.is_unlocalised;
        let [x, y] = if is_valid { self.position } else { [0.0, 0.0] };
        let brief = |parts: &VecDeque<Value>| {
            Vec::from_iter(parts.iter().map(|it| json!({"sequenceId": it["sequenceId"]})))
        };
        let mut state = json!({
            "version": self.version, "orderId": self.order.0, "orderUpdateId": self.order.1,
            "lastNodeId": self.at, "lastNodeSequenceId": self.last_sequence,
            "nodeStates": brief(&self.nodes), "edgeStates": brief(&self.edges), "actionStates": self.actions,
            "driving": self.is_driving, "paused": self.is_paused, "operatingMode": self.mode, "errors": self.errors,
            "safetyState": {"fieldViolation": self.is_field_violated},
        });
        if self.reports_loads {
            state["loads"] = json!(vec![json!({}); self.loads]);
        }
        let (level, localised) = (self.battery.round(), !self.is_unlocalised);
        if self.is_new() {
            state["mobileRobotPosition"] = json!({"x": x, "y": y, "mapId": "hall", "localized": localised});
            state["powerSupply"] = json!({"stateOfCharge": level, "charging": self.is_charging});
            state["instantActionStates"] = json!(self.instant_actions);
        } else {
            state["agvPosition"] = json!({"x": x, "y": y, "mapId": "hall", "positionInitialized": localised});
            state["batteryState"] = json!({"batteryCharge": level, "charging": self.is_charging});
            let recent = self.instant_actions.iter().rev().take(2);
            state["actionStates"] = self.actions.iter().chain(recent).cloned().collect();
        }
        if self.lacks_position {
            state[if self.is_new() { "mobileRobotPosition" } else { "agvPosition" }] = Value::Null;
            state["distanceSinceLastNode"] = json!(distance(self.position, position(&self.at)));
        }
        state
    }
}

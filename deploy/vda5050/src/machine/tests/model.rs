//! A vehicle in any version, with the habits that were measured on real implementations.

use std::collections::VecDeque;

use serde_json::{Value, json};

/// Ticks that an edge, and an action, take.
const BUSY_TICKS: u32 = 3;

#[derive(Default)]
pub struct Model {
    pub version: &'static str,
    /// It is at `n0`, `n1` and so on, or on its way from there.
    pub at: String,
    pub mode: &'static str,
    pub battery: f64,
    pub is_charging: bool,
    pub loads: usize,
    pub reports_loads: bool,
    pub lists_requests: bool,
    pub rejects: Option<&'static str>,
    /// Its rejections name no order, and each replaces the last.
    pub is_terse: bool,
    pub fails_actions: bool,
    /// It stays in front of an edge whose action has failed.
    pub halts: bool,
    pub cancellations: usize,
    pub errors: Vec<Value>,
    /// The ids of the edges that it has entered, and of the actions that it has begun and finished.
    pub entered: Vec<String>,
    pub begun: Vec<String>,
    pub finished: Vec<String>,
    order: (String, u64),
    last_sequence: u64,
    nodes: VecDeque<Value>,
    edges: VecDeque<Value>,
    actions: Vec<Value>,
    instant_actions: Vec<Value>,
    running: Option<Value>,
    busy: u32,
}

pub fn position(node: &str) -> [f64; 2] {
    [2.0 * node[1..].parse::<f64>().unwrap(), 0.0]
}

impl Model {
    pub fn new(version: &'static str) -> Model {
        let at = "n0".into();
        Model { version, at, mode: "AUTOMATIC", battery: 50.0, lists_requests: true, ..Model::default() }
    }

    pub fn topic(&self, kind: &str) -> String {
        format!("{}/maker/R1/{kind}", if self.is_new() { "vda5050/v3" } else { "uagv/v2" })
    }

    fn is_new(&self) -> bool {
        self.version.starts_with('3')
    }

    pub fn is_idle(&self) -> bool {
        self.nodes.is_empty() && self.running.is_none()
    }

    /// As `cancelOrder` and manual mode do.
    pub fn clear_order(&mut self) {
        self.nodes.clear();
        self.edges.clear();
        self.running = None;
        self.busy = 0;
        for action in self.actions.iter_mut().filter(|action| action["actionStatus"] != "FINISHED") {
            action["actionStatus"] = json!("FAILED");
        }
    }

    pub fn restart(&mut self) {
        self.clear_order();
        self.order = Default::default();
        self.last_sequence = 0;
        self.actions.clear();
        self.instant_actions.clear();
        self.errors.clear();
        self.is_charging = false;
    }

    pub fn receive(&mut self, topic: &str, message: &Value) {
        if topic == self.topic("order") {
            return self.take_order(message);
        }
        assert_eq!(topic, self.topic("instantActions"));
        for action in message["actions"].as_array().unwrap() {
            match action["actionType"].as_str().unwrap() {
                "stopCharging" => self.is_charging = false,
                "cancelOrder" => {
                    self.cancellations += 1;
                    self.clear_order();
                }
                "clearInstantActions" => self.instant_actions.clear(),
                other => assert_eq!(other, "stateRequest"),
            }
            if self.lists_requests {
                self.instant_actions
                    .push(json!({"actionId": action["actionId"], "actionStatus": "FINISHED"}));
            }
        }
    }

    fn take_order(&mut self, order: &Value) {
        let id = (order["orderId"].as_str().unwrap().to_owned(), order["orderUpdateId"].as_u64().unwrap());
        let nodes = order["nodes"].as_array().unwrap();
        let is_update = id.0 == self.order.0;
        if is_update && id.1 <= self.order.1 {
            return;
        }
        let base_end = self.nodes.back().map(|node| (node["nodeId"].clone(), node["sequenceId"].clone()));
        let base_end = base_end.unwrap_or((json!(self.at), json!(self.last_sequence)));
        let fits = match is_update {
            true => base_end == (nodes[0]["nodeId"].clone(), nodes[0]["sequenceId"].clone()),
            false => self.is_idle() && nodes[0]["nodeId"] == self.at,
        };
        let rejection =
            self.rejects.or((!fits || self.is_charging || self.mode != "AUTOMATIC").then_some("orderError"));
        if let Some(error) = rejection.filter(|_| self.is_terse) {
            self.errors = vec![json!({"errorType": error, "errorLevel": "WARNING"})];
            return;
        }
        if let Some(error) = rejection {
            let references = [("orderId", id.0), ("orderUpdateId", id.1.to_string())];
            let references =
                references.map(|(key, value)| json!({"referenceKey": key, "referenceValue": value}));
            self.errors
                .push(json!({"errorType": error, "errorLevel": "WARNING", "errorReferences": references}));
            return;
        }
        if self.is_idle() {
            self.actions.clear();
            self.errors.clear();
        }
        self.order = id;
        let edges = order["edges"].as_array().unwrap();
        for action in nodes.iter().chain(edges).flat_map(|it| it["actions"].as_array().unwrap()) {
            self.actions.push(json!({"actionId": action["actionId"], "actionStatus": "WAITING"}));
        }
        self.nodes.extend(nodes[usize::from(is_update)..].iter().cloned());
        self.edges.extend(edges.iter().cloned());
    }

    /// True if its state has changed.
    pub fn tick(&mut self) -> bool {
        if self.is_charging {
            self.battery = (self.battery + 1.0).min(100.0);
        }
        if self.busy > 1 {
            self.busy -= 1;
            return false;
        }
        let has_waited = std::mem::take(&mut self.busy) == 1;
        if let Some(action) = self.running.take() {
            self.finish(&action);
        } else if let Some(node) = self.nodes.front() {
            let is_here = node["nodeId"] == self.at;
            if !is_here && !has_waited {
                if let Some(action) = self.edges[0]["actions"].get(0).cloned() {
                    self.finish(&action);
                    if self.fails_actions && self.halts {
                        return true;
                    }
                }
                self.entered.push(self.edges[0]["edgeId"].as_str().unwrap().into());
                self.busy = BUSY_TICKS;
            } else {
                self.traverse();
            }
        } else {
            return self.is_charging;
        }
        true
    }

    fn traverse(&mut self) {
        let node = self.nodes.pop_front().unwrap();
        self.at = node["nodeId"].as_str().unwrap().into();
        self.last_sequence = node["sequenceId"].as_u64().unwrap();
        self.edges.retain(|edge| edge["sequenceId"].as_u64().unwrap() > self.last_sequence);
        if let Some(action) = node["actions"].get(0) {
            self.begun.push(action["actionId"].as_str().unwrap().into());
            self.running = Some(action.clone());
            self.busy = BUSY_TICKS;
        }
    }

    fn finish(&mut self, action: &Value) {
        let state = self.actions.iter_mut().find(|it| it["actionId"] == action["actionId"]).unwrap();
        state["actionStatus"] = json!(if self.fails_actions { "FAILED" } else { "FINISHED" });
        if self.fails_actions {
            return;
        }
        self.finished.push(action["actionId"].as_str().unwrap().into());
        match action["actionType"].as_str().unwrap() {
            "pick" => self.loads += 1,
            "startCharging" => self.is_charging = true,
            _ => {}
        }
    }

    pub fn state(&self) -> Value {
        let [x, y] = position(&self.at);
        let mut state = json!({
            "version": self.version, "orderId": self.order.0, "orderUpdateId": self.order.1,
            "lastNodeId": self.at, "lastNodeSequenceId": self.last_sequence,
            "nodeStates": self.nodes, "edgeStates": self.edges, "actionStates": self.actions,
            "driving": self.busy > 0 && self.running.is_none(), "operatingMode": self.mode, "errors": self.errors,
        });
        if self.reports_loads {
            state["loads"] = json!(vec![json!({}); self.loads]);
        }
        if self.is_new() {
            state["mobileRobotPosition"] = json!({"x": x, "y": y, "mapId": "hall", "localized": true});
            state["powerSupply"] = json!({"stateOfCharge": self.battery, "charging": self.is_charging});
            state["instantActionStates"] = json!(self.instant_actions);
        } else {
            state["agvPosition"] = json!({"x": x, "y": y, "mapId": "hall", "positionInitialized": true});
            state["batteryState"] = json!({"batteryCharge": self.battery, "charging": self.is_charging});
            let recent = self.instant_actions.iter().rev().take(5);
            state["actionStates"] = self.actions.iter().chain(recent).cloned().collect();
        }
        state
    }
}

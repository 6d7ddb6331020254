//! The lines that the page shows as text. Each kind has a limit, and all lines are counted.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::Plan;
use serde_json::{Value, json};

/// Of each kind of failure.
const MOST_FAILURES: usize = 2_000;
/// Of other lines, and of the items of a list.
const MOST_OTHERS: usize = 200;
const MOST_BIDS: usize = 8;

#[derive(Default)]
pub(crate) struct Notes {
    lines: Vec<Value>,
    /// Of the kinds that replace their earlier lines.
    latest: BTreeMap<String, Value>,
    pub counts: BTreeMap<String, usize>,
}

impl Notes {
    pub fn count(&mut self, kind: &str) -> usize {
        let count = self.counts.entry(kind.into()).or_default();
        *count += 1;
        *count
    }

    pub fn add(&mut self, mut line: Value) {
        let kind = kind_of(&line);
        let most = match kind.as_str() {
            "awarded" | "plan" | "model" | "stage" => MOST_OTHERS,
            _ => MOST_FAILURES,
        };
        if self.count(&kind) > most {
            return;
        }
        if kind == "awarded" {
            if let Some(bids) = line["bids"].as_array_mut() {
                bids.sort_by_key(|bid| bid["cost"].as_u64());
            }
            line["bids_left_out"] = truncate(&mut line, "bids", MOST_BIDS).into();
            if let left_out @ 1.. = truncate(&mut line, "unable", MOST_BIDS) {
                line["unable_left_out"] = left_out.into();
            }
        }
        self.lines.push(line);
    }

    /// Notes which robots work on each sub-task.
    pub(crate) fn add_plan(&mut self, t: u64, plan: &Plan) {
        let mut robots: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for step in &plan.steps {
            for subtask in &step.subtasks {
                robots.entry(subtask).or_default().insert(&step.robot);
            }
        }
        let robots: BTreeMap<_, _> = robots.into_iter().take(MOST_OTHERS).collect();
        self.add(json!({"t": t, "kind": "plan", "robots": robots}));
    }

    pub(crate) fn replace(&mut self, mut line: Value) {
        truncate(&mut line, "team", 0);
        let lists = ["subtasks", "added", "deleted", "literals"];
        line["left_out"] =
            lists.map(|list| truncate(&mut line, list, MOST_OTHERS)).iter().sum::<usize>().into();
        self.latest.insert(kind_of(&line), line);
    }

    pub fn has(&self, kind: &str) -> bool {
        self.latest.contains_key(kind)
    }

    pub fn remove(&mut self, kind: &str) {
        self.latest.remove(kind);
    }

    pub(crate) fn lines(&self) -> Vec<&Value> {
        self.latest.values().chain(&self.lines).collect()
    }
}

fn kind_of(line: &Value) -> String {
    line["kind"].as_str().unwrap_or_default().into()
}

/// Shortens a list of the line, and gives the number of items removed.
fn truncate(line: &mut Value, key: &str, most: usize) -> usize {
    let items = line.get_mut(key).and_then(Value::as_array_mut);
    items.map_or(0, |items| items.drain(most.min(items.len())..).count())
}

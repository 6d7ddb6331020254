//! The lines that the page shows as text. Each kind has a limit, and all lines are counted.

use std::collections::BTreeMap;

use serde_json::Value;

/// Of arrivals, deviations and replans.
const MOST_EVENTS: usize = 2_000;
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
    /// `line` is asked for only if there is room for it.
    pub fn add(&mut self, kind: &str, line: impl FnOnce() -> Option<Value>) {
        let most = if matches!(kind, "awarded" | "model" | "stage") { MOST_OTHERS } else { MOST_EVENTS };
        let count = self.counts.entry(kind.into()).or_default();
        *count += 1;
        let Some(mut line) = (*count <= most).then(line).flatten() else { return };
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

    pub(crate) fn replace(&mut self, mut line: Value) {
        truncate(&mut line, "team", 0);
        truncate(&mut line, "jobs", 0);
        let lists = ["subtasks", "added", "deleted", "literals"];
        line["left_out"] =
            lists.map(|list| truncate(&mut line, list, MOST_OTHERS)).iter().sum::<usize>().into();
        self.latest.insert(kind_of(&line), line);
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

//! The limits in a vehicle's factsheet. Many vehicles send none.

use std::time::Duration;

use serde_json::Value;

/// Longer intervals between orders are taken to be in the wrong unit.
const LONGEST_INTERVAL_S: f64 = 10.0;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct Limits {
    /// The most edges in the base.
    pub edges: Option<usize>,
    /// The least time between two order messages.
    pub order_interval: Duration,
}

impl Limits {
    pub fn parse(payload: &[u8]) -> Limits {
        let sheet: Value = serde_json::from_slice(payload).unwrap_or_default();
        let limits = &sheet["protocolLimits"];
        let arrays = limits.get("maxArrayLens").unwrap_or(&limits["maximumArrayLengths"]);
        // Zero means that there is no limit.
        let most = |key: &str| arrays[key].as_u64().filter(|most| *most > 0);
        let nodes = ["order.nodes", "state.nodeStates"].into_iter().filter_map(most).map(|nodes| nodes - 1);
        let edges = ["order.edges", "state.edgeStates"].into_iter().filter_map(most).chain(nodes).min();
        let timing = &limits["timing"];
        let interval = timing.get("minOrderInterval").unwrap_or(&timing["minimumOrderInterval"]);
        Limits {
            edges: edges.and_then(|edges| usize::try_from(edges.max(1)).ok()),
            order_interval: Duration::from_secs_f64(
                interval.as_f64().unwrap_or(0.0).clamp(0.0, LONGEST_INTERVAL_S),
            ),
        }
    }
}

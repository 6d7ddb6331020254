//! What is read of a vehicle's factsheet. Many vehicles send none.

use std::time::Duration;

use serde_json::Value;

/// Longer intervals between orders are taken to be in the wrong unit.
const LONGEST_INTERVAL_S: f64 = 10.0;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Factsheet {
    /// The most edges in the base.
    pub edges: Option<usize>,
    /// The least time between two order messages.
    pub order_interval: Duration,
    /// In metres a second.
    top_speed: Option<f64>,
    /// The last parts of the names of the optional fields that the vehicle supports, in lower case.
    optional_fields: Vec<String>,
}

impl Factsheet {
    pub fn parse(payload: &[u8]) -> Factsheet {
        let sheet: Value = serde_json::from_slice(payload).unwrap_or_default();
        let limits = &sheet["protocolLimits"];
        let arrays = limits.get("maxArrayLens").unwrap_or(&limits["maximumArrayLengths"]);
        // Zero means that there is no limit.
        let most = |key: &str| arrays[key].as_u64().filter(|most| *most > 0);
        let nodes = ["order.nodes", "state.nodeStates"].into_iter().filter_map(most).map(|nodes| nodes - 1);
        let edges = ["order.edges", "state.edgeStates"].into_iter().filter_map(most).chain(nodes).min();
        let timing = &limits["timing"];
        let interval = timing.get("minOrderInterval").unwrap_or(&timing["minimumOrderInterval"]);
        let physical = &sheet["physicalParameters"];
        let top_speed = physical.get("speedMax").unwrap_or(&physical["maximumSpeed"]).as_f64();
        let optional = sheet["protocolFeatures"]["optionalParameters"].as_array().into_iter().flatten();
        let names = optional.filter_map(|it| it["parameter"].as_str()?.rsplit('.').next());
        Factsheet {
            top_speed: top_speed.filter(|speed| *speed > 0.0),
            optional_fields: names.map(str::to_lowercase).collect(),
            edges: edges.and_then(|edges| usize::try_from(edges.max(1)).ok()),
            order_interval: Duration::from_secs_f64(
                interval.as_f64().unwrap_or(0.0).clamp(0.0, LONGEST_INTERVAL_S),
            ),
        }
    }

    /// A factsheet that lists no optional field at all is taken to be incomplete.
    pub fn supports(&self, field: &str) -> bool {
        self.optional_fields.is_empty() || self.optional_fields.contains(&field.to_lowercase())
    }

    /// Whether the vehicle cannot drive faster than this anyway.
    pub fn is_within(&self, speed: f64) -> bool {
        self.top_speed.is_some_and(|top| top <= speed)
    }
}

//! JSON schemas in the subset that services enforce in strict mode.

use serde_json::{Value, json};

/// A closed object in which every property is required.
pub fn object(properties: Value) -> Value {
    let required: Vec<&String> = properties.as_object().into_iter().flat_map(|map| map.keys()).collect();
    json!({"type": "object", "additionalProperties": false, "required": required, "properties": properties})
}

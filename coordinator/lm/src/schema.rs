//! JSON schemas in the subset that services enforce in strict mode.

use serde_json::{Value, json};

/// A closed object in which every property is required.
pub fn object(properties: Value) -> Value {
    let required: Vec<&String> = properties.as_object().into_iter().flat_map(|map| map.keys()).collect();
    json!({"type": "object", "additionalProperties": false, "required": required, "properties": properties})
}

/// The schema with every property required, a type on every list of names, and no upper bounds on arrays.
pub fn strict(mut schema: Value) -> Value {
    match &mut schema {
        Value::Array(items) => items.iter_mut().for_each(|item| *item = strict(item.take())),
        Value::Object(map) => {
            map.values_mut().for_each(|value| *value = strict(value.take()));
            map.remove("maxItems");
            if map.contains_key("enum") {
                map.insert("type".into(), json!("string"));
            }
            if let Some(Value::Object(properties)) = map.get("properties") {
                map.insert("required".into(), properties.keys().cloned().collect());
            }
        }
        _ => {}
    }
    schema
}

//! Fits the examples of a prompt to the schema that is sent with it.
//!
//! A strict schema requires every key, and some keys exist only for some instructions. A small model that has to write a
//! key of which it has seen no example fills it with nonsense.
//!
//! The chat client calls [`fitted`] on the messages of each question before it sends them.

use serde_json::{Map, Value, json};

use crate::prompting::order;

/// The messages, with each example answer completed and its keys in the schema's order. An example that is no
/// JSON stays as it is.
pub(crate) fn fitted(messages: &[Value], schema: &Value) -> Vec<Value> {
    let mut messages = messages.to_vec();
    for message in messages.iter_mut().filter(|message| message["role"] == "assistant") {
        let Ok(mut answer) = serde_json::from_str(message["content"].as_str().unwrap_or_default()) else {
            continue;
        };
        complete(&mut answer, schema, schema);
        message["content"] = order::text(&answer).into();
    }
    messages
}

/// The schemas among which a value may choose, with references resolved.
fn alternatives<'s>(schema: &'s Value, root: &'s Value) -> Vec<&'s Value> {
    if let Some(target) = schema["$ref"].as_str().and_then(|path| root.pointer(path.strip_prefix('#')?)) {
        return alternatives(target, root);
    }
    match schema["anyOf"].as_array() {
        Some(choices) => choices.iter().flat_map(|choice| alternatives(choice, root)).collect(),
        None => vec![schema],
    }
}

/// Answers have a numbered key for each part of their question, and an example has its own number of parts.
fn is_numbered(key: &str) -> bool {
    key.parse::<usize>().is_ok()
}

fn property<'s>(properties: &'s Map<String, Value>, key: &str) -> Option<&'s Value> {
    properties.get(if is_numbered(key) { "1" } else { key })
}

fn complete(value: &mut Value, schema: &Value, root: &Value) {
    let choices = alternatives(schema, root);
    match value {
        Value::Array(items) => {
            let Some(of_item) = choices.iter().find_map(|choice| choice.get("items")) else { return };
            items.iter_mut().for_each(|item| complete(item, of_item, root));
        }
        Value::Object(given) => {
            let mut shapes = choices.iter().filter_map(|choice| choice["properties"].as_object());
            let Some(shape) = shapes.find(|shape| given.keys().all(|key| property(shape, key).is_some()))
            else {
                return;
            };
            for (key, inner) in given.iter_mut() {
                if let Some(of_inner) = property(shape, key) {
                    complete(inner, of_inner, root);
                }
            }
            for (key, of_key) in shape.iter().filter(|(key, _)| !is_numbered(key)) {
                if let Some(default) = default(of_key, root) {
                    given.entry(key).or_insert(default);
                }
            }
        }
        _ => {}
    }
}

/// The value that means the same as leaving the key out, if the schema has one.
fn default(schema: &Value, root: &Value) -> Option<Value> {
    let of_choice = |choice: &Value| match choice["type"].as_str() {
        Some("null") => Some(Value::Null),
        Some("boolean") => Some(json!(false)),
        Some("array") => Some(json!([])),
        // An enum that begins with "1" is a count, whose default is one.
        _ => choice["enum"].get(0).filter(|first| **first == "1").cloned(),
    };
    alternatives(schema, root).into_iter().find_map(of_choice)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::prompting::schema::object;

    #[test]
    fn an_example_gets_the_keys_of_its_own_alternative_and_keeps_its_number_of_parts() {
        let name = json!({"type": "string"});
        let put = object(json!({"put": name, "many": {"enum": ["1", "all"]}, "other": {"type": "boolean"}}));
        let make = object(json!({"make": name, "using": {"anyOf": [{"type": "null"}, name]}}));
        let facts = json!({"$ref": "#/$defs/facts"});
        let mut schema = object(json!({"1": facts, "2": facts, "unused": {"type": "array", "items": name}}));
        schema["$defs"] = json!({"facts": {"type": "array", "items": {"anyOf": [put, make]}}});
        let fit =
            |answer: &str| fitted(&[json!({"role": "assistant", "content": answer})], &schema).remove(0);
        assert_eq!(
            fit(r#"{"1": [{"other": true, "put": "Egg"}, {"make": "Egg"}]}"#)["content"],
            r#"{"1":[{"put":"Egg","many":"1","other":true},{"make":"Egg","using":null}],"unused":[]}"#
        );
        assert_eq!(fit("No JSON")["content"], "No JSON");
    }
}

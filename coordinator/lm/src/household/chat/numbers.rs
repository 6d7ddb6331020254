//! Helpers for prompts whose items are numbered, and for the JSON schemas of their answers, which have a key
//! for each item: `{"1": …, "2": …}`.

use lamma_chat::json::json_part;
use serde_json::{Map, Value, json};

/// The most names that the enums in a schema of lists have together. OpenAI refuses more than 1,000, and
/// limits their total length from 250 on.
const MOST_VALUES: usize = 250;

/// A line for each part, with its number.
pub fn numbered<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    let lines: Vec<String> = (1..).zip(lines).map(|(number, line)| format!("{number}. {line}")).collect();
    lines.join("\n")
}

/// The schema of an object that has a `value` for each number from 1 to `count`.
pub fn schema(count: usize, value: &Value) -> Value {
    schema_of(vec![value.clone(); count])
}

/// The schema of an object that has a list of these names for each number from 1 to `count`. `list` is the
/// schema of such a list without its `items`.
pub fn schema_of_lists(count: usize, mut list: Value, names: &[String]) -> Value {
    let name = json!({"enum": names});
    if count * names.len() <= MOST_VALUES {
        list["items"] = name;
        return schema(count, &list);
    }
    list["items"] = json!({"$ref": "#/$defs/name"});
    let mut schema = schema(count, &list);
    schema["$defs"] =
        json!({"name": if names.len() <= MOST_VALUES { name } else { json!({"type": "string"}) }});
    schema
}

/// The schema of an object in which each number has a kind of value of its own.
pub fn schema_of(values: Vec<Value>) -> Value {
    let numbers: Vec<String> = (1..=values.len()).map(|number| number.to_string()).collect();
    let properties: Map<String, Value> = numbers.iter().cloned().zip(values).collect();
    json!({"type": "object", "additionalProperties": false, "required": numbers, "properties": properties})
}

/// The JSON object in an answer.
pub fn object(text: &str) -> Result<&str, Vec<String>> {
    json_part(text).ok_or_else(|| vec!["the answer contains no JSON object".to_owned()])
}

//! Parts of a question have numbers, and the answer says something of each: `{"1": …, "2": …}`.

use serde_json::{Map, Value, json};

use crate::answer::json_part;

/// A line for each part, with its number.
pub fn numbered<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    let lines: Vec<String> = (1..).zip(lines).map(|(number, line)| format!("{number}. {line}")).collect();
    lines.join("\n")
}

/// The schema of an object that has one value of a kind for each of so many numbers.
pub fn schema(count: usize, value: &Value) -> Value {
    schema_of(vec![value.clone(); count])
}

/// The same, where each number has a kind of its own.
pub fn schema_of(values: Vec<Value>) -> Value {
    let numbers: Vec<String> = (1..=values.len()).map(|number| number.to_string()).collect();
    let properties: Map<String, Value> = numbers.iter().cloned().zip(values).collect();
    json!({"type": "object", "additionalProperties": false, "required": numbers, "properties": properties})
}

/// The JSON object in an answer.
pub fn object(text: &str) -> Result<&str, Vec<String>> {
    json_part(text).ok_or_else(|| vec!["the answer holds no JSON object".to_owned()])
}

//! The values of a file, whatever its format.

use super::number::Notation;
use crate::error::Origin;

#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub at: Origin,
    pub value: Value,
}

#[derive(Clone, Debug)]
pub(crate) enum Value {
    /// JSON's `null`, which is the same as leaving the key out.
    Null,
    Flag(bool),
    Number(f64),
    Text(String),
    /// A cell of a CSV file, and how its column writes numbers.
    Cell(String, Notation),
    List(Vec<Node>),
    /// In the order of the file. A key may occur twice.
    Table(Vec<Entry>),
}

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub key: String,
    pub node: Node,
}

impl Node {
    /// A value that has been parsed elsewhere, and is all in one place.
    pub fn of_json(json: &serde_json::Value, at: &Origin) -> Node {
        use serde_json::Value as Json;
        let value = match json {
            Json::Null => Value::Null,
            Json::Bool(flag) => Value::Flag(*flag),
            Json::Number(number) => Value::Number(number.as_f64().unwrap_or(f64::NAN)),
            Json::String(text) => Value::Text(text.clone()),
            Json::Array(items) => Value::List(items.iter().map(|item| Node::of_json(item, at)).collect()),
            Json::Object(entries) => Value::Table(
                entries
                    .iter()
                    .map(|(key, json)| Entry { key: key.clone(), node: Node::of_json(json, at) })
                    .collect(),
            ),
        };
        Node { at: at.clone(), value }
    }
}

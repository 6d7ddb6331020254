//! The record as an MCAP file: a channel of JSON messages for each kind of line, and `/log` with the same in words.

use std::collections::BTreeMap;
use std::io::Cursor;

use lamma_protocol::record::{Begin, Line, RawLine};
use mcap::records::MessageHeader;
use mcap::{McapResult, WriteOptions, Writer};
use serde_json::{Map, Value, json};

use crate::look::wording::{Level, sentence};

/// The file. Times are those of the day.
pub fn recording(begin: &Begin, lines: Vec<RawLine>) -> McapResult<Vec<u8>> {
    let options = WriteOptions::new().compression(None).library(format!("lamma {}", begin.lamma));
    let mut writer = Writer::with_options(Cursor::new(Vec::new()), options)?;
    let mut schemas: BTreeMap<String, Value> = BTreeMap::new();
    let messages: Vec<(String, Line, Value)> = lines
        .into_iter()
        .filter_map(|line| {
            let json = viewable(line.json()?);
            let line = line.parse()?;
            let kind = json["kind"].as_str()?.to_string();
            let schema = schemas.entry(kind.clone()).or_insert_with(|| json!({}));
            describe(schema, &json);
            Some((kind, line, json))
        })
        .collect();
    let mut channels = BTreeMap::new();
    for (kind, schema) in &mut schemas {
        complete(schema);
        let schema =
            writer.add_schema(&format!("lamma.{kind}"), "jsonschema", schema.to_string().as_bytes())?;
        channels.insert(
            kind.as_str(),
            writer.add_channel(schema, &format!("/{kind}"), "json", &BTreeMap::new())?,
        );
    }
    let log = writer.add_schema("foxglove.Log", "jsonschema", log_schema().to_string().as_bytes())?;
    let log = writer.add_channel(log, "/log", "json", &BTreeMap::new())?;
    for (sequence, (kind, line, json)) in (0..).zip(&messages) {
        let time = (begin.clock.unix_us + line.t) * 1000;
        let header = |channel_id| MessageHeader { channel_id, sequence, log_time: time, publish_time: time };
        writer.write_to_known_channel(&header(channels[kind.as_str()]), json.to_string().as_bytes())?;
        if let Some((level, text)) = sentence(&line.entry) {
            // The levels of `foxglove.Log`: 1 debug, 2 info, 3 warning.
            let level = match level {
                Level::Debug => 1,
                Level::Info => 2,
                Level::Warn => 3,
            };
            let timestamp = json!({"sec": time / 1_000_000_000, "nsec": time % 1_000_000_000});
            let said = json!({"timestamp": timestamp, "level": level, "message": text, "name": line.by, "file": "", "line": 0});
            writer.write_to_known_channel(&header(log), said.to_string().as_bytes())?;
        }
    }
    writer.finish()?;
    Ok(writer.into_inner().into_inner())
}

/// The value without nulls and arrays of arrays, which Lichtblick and Foxglove reject: name-value pairs become an
/// object, and other inner arrays objects keyed by index.
fn viewable(value: Value) -> Value {
    let pair = |item: &Value| match item.as_array()?.as_slice() {
        [Value::String(name), number @ Value::Number(_)] => Some((name.clone(), number.clone())),
        _ => None,
    };
    let indexed = |item| match item {
        Value::Array(inner) => inner.into_iter().enumerate().map(|(i, v)| (format!("_{i}"), v)).collect(),
        other => other,
    };
    match value {
        Value::Array(items) => match items.iter().map(pair).collect::<Option<Map<_, _>>>() {
            Some(pairs) if !pairs.is_empty() => pairs.into(),
            _ => items.into_iter().map(indexed).map(viewable).collect(),
        },
        Value::Object(fields) => {
            fields.into_iter().filter(|(_, v)| !v.is_null()).map(|(name, v)| (name, viewable(v))).collect()
        }
        other => other,
    }
}

/// Viewers need exactly one type everywhere: always-empty arrays get one, fields with several stay undeclared.
fn complete(schema: &mut Value) {
    if schema["type"].is_null() {
        schema["type"] = "string".into();
    }
    schema.get_mut("items").into_iter().for_each(complete);
    if let Some(Value::Object(fields)) = schema.get_mut("properties") {
        fields.retain(|_, field| {
            !["/type", "/items/type"].iter().any(|at| field.pointer(at).is_some_and(Value::is_array))
        });
        fields.values_mut().for_each(complete);
    }
}

/// Widens a JSON schema so that it holds the value too.
fn describe(schema: &mut Value, value: &Value) {
    let kind = match value {
        Value::Null => return,
        Value::Bool(_) => "boolean",
        // A whole number may have a fraction in the next message.
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    };
    let types = &mut schema["type"];
    match types {
        Value::Null => *types = kind.into(),
        Value::String(known) if known != kind => *types = json!([known, kind]),
        Value::Array(known) if known.iter().all(|known| known != kind) => known.push(kind.into()),
        _ => {}
    }
    match value {
        Value::Array(items) => {
            let inner =
                schema.as_object_mut().map(|schema| schema.entry("items").or_insert_with(|| json!({})));
            if let Some(inner) = inner {
                items.iter().for_each(|item| describe(inner, item));
            }
        }
        Value::Object(fields) => {
            let known =
                schema.as_object_mut().map(|schema| schema.entry("properties").or_insert_with(|| json!({})));
            if let Some(Value::Object(known)) = known {
                for (name, value) in fields {
                    describe(known.entry(name).or_insert_with(|| Value::Object(Map::new())), value);
                }
            }
        }
        _ => {}
    }
}

fn log_schema() -> Value {
    let integer = json!({"type": "integer"});
    let text = json!({"type": "string"});
    json!({
        "title": "foxglove.Log",
        "type": "object",
        "properties": {
            "timestamp": {"type": "object", "title": "time", "properties": {"sec": integer, "nsec": integer}},
            "level": integer, "message": text, "name": text, "file": text, "line": integer,
        }
    })
}

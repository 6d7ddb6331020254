//! Rows as JSON, without what their files' notation adds: units, decimal commas and other files.

use std::fmt::Write;

use jiff::Timestamp;
use serde_json::{Map, Value as Json, json};

use super::Tables;
use super::row::Row;
use super::table::Table;
use crate::error::Result;
use crate::read::{Node, Quantity, Value};
use crate::site::Site;

/// The cells of a row.
pub(crate) type Keys = Map<String, Json>;

/// The keys whose times a standing team also takes as timestamps.
const MOMENTS: [&str; 4] = ["earliest", "deadline", "due", "shift"];

/// A time such as `2027-01-09T15:00:00Z`.
pub(crate) fn timestamp(text: &str) -> Option<Timestamp> {
    text.trim().parse().ok()
}

fn as_json(node: &Node) -> Json {
    match &node.value {
        Value::Null => Json::Null,
        Value::Flag(flag) => json!(flag),
        Value::Number(number) => number_as_json(*number),
        Value::Text(text) | Value::Cell(text, _) => json!(text.trim()),
        Value::List(items) => items.iter().map(as_json).collect(),
        Value::Table(entries) => {
            entries.iter().map(|entry| (entry.key.clone(), as_json(&entry.node))).collect()
        }
    }
}

/// Equal numbers have one form, so that rows can be compared.
fn number_as_json(number: f64) -> Json {
    if number.fract() == 0.0 && number.abs() < 1e15 { json!(number as i64) } else { json!(number) }
}

impl Row {
    pub fn keys(&self) -> Result<Keys> {
        let mut keys = Keys::new();
        for (key, node) in self.cells() {
            let value = match (*key, self.timestamps(key, node)?) {
                (_, Some(timestamps)) => timestamps,
                ("shift", _) => self.interval(key)?.into_iter().flatten().map(number_as_json).collect(),
                ("takes", _) if let Some(pairs) = self.named_durations(key)? => {
                    pairs.into_iter().map(|(kind, seconds)| (kind.text, number_as_json(seconds))).collect()
                }
                _ if Quantity::of(key).is_some() => self.signed(key)?.map_or(Json::Null, number_as_json),
                _ => as_json(node),
            };
            keys.insert((*key).to_owned(), value);
        }
        Ok(keys)
    }

    /// The timestamp under a key, or the two of a shift. `None` if it has no date.
    fn timestamps(&self, key: &str, node: &Node) -> Result<Option<Json>> {
        let texts: Vec<String> = match as_json(node) {
            Json::String(text) => text.split(';').map(String::from).collect(),
            Json::Array(items) => {
                items.iter().map(|it| it.as_str().map_or_else(|| it.to_string(), String::from)).collect()
            }
            _ => Vec::new(),
        };
        let has_date = |text: &String| {
            text.trim().get(..10).is_some_and(|date| date.parse::<jiff::civil::Date>().is_ok())
        };
        if !MOMENTS.contains(&key) || !texts.iter().any(has_date) {
            return Ok(None);
        }
        match (key, texts.iter().map(|text| timestamp(text)).collect::<Option<Vec<_>>>().as_deref()) {
            ("shift", Some([start, end])) if start < end => {
                Ok(Some(json!([start.to_string(), end.to_string()])))
            }
            ("shift", Some(_)) => Err(self.error_at(&node.at, "`shift` must be a start and a later end")),
            (_, Some([time])) => Ok(Some(json!(time.to_string()))),
            _ => Err(self.error_at(
                &node.at,
                format!(
                    "`{key}` is `{}`: write each timestamp with its time and its offset from UTC, such as \
                     2027-01-09T15:00:00+01:00",
                    texts.join(";")
                ),
            )),
        }
    }
}

impl Tables {
    /// The entries of a site file in JSON that says the same, each followed by a comma. The rows keep their order.
    pub fn entries_as_json(&self, site: &Site) -> Result<String> {
        let Tables { top, places, kinds, robots, tools, work, jobs, .. } = self;
        let mut text = String::new();
        for (key, node) in top.cells().iter().filter(|(key, _)| ["lanes", "chargers"].contains(key)) {
            let _ = writeln!(text, "\"{key}\": {},", as_json(node));
        }
        let mut ways = vec![Map::new(); if site.distances.is_empty() { 0 } else { site.places.len() }];
        for lane in &site.distances {
            let [from, to] = [lane.from, lane.to].map(|place| site.places[place].label.text.clone());
            ways[lane.from].insert(to, number_as_json(lane.length));
            ways[lane.to].entry(from).or_insert(Json::Null);
        }
        let ways = site.places.iter().zip(ways).map(|(place, ways)| (place.label.text.as_str(), ways));
        write_table(&mut text, "distances", ways.collect());
        let tables = [
            ("places", places),
            ("kinds", kinds),
            ("robots", robots),
            ("tools", tools),
            ("work", work),
            ("jobs", jobs),
        ];
        for (name, table) in tables {
            write_table(&mut text, name, rows_of(table)?);
        }
        Ok(text)
    }
}

fn rows_of(table: &Table) -> Result<Vec<(&str, Keys)>> {
    table.iter().map(|(label, row)| Ok((label.text.as_str(), row.keys()?))).collect()
}

fn write_table(text: &mut String, name: &str, rows: Vec<(&str, Keys)>) {
    let lines = Vec::from_iter(
        rows.into_iter().map(|(name, keys)| format!("  {}: {}", json!(name), Json::Object(keys))),
    );
    if !lines.is_empty() {
        let _ = writeln!(text, "\"{name}\": {{\n{}}},", lines.join(",\n"));
    }
}

//! What is particular to a site file that a model has drafted: its list of the rules that it leaves out, and its numbers,
//! which are compared with the user's description.

use std::path::Path;

use lamma_world::{WorldError, printable};

use crate::check::number;
use crate::read::{Node, Quantity, Value, parse, plain_key, read_text};

/// The comment above the list, and the start of each of its lines.
const HEADING: &str = "# This file does not express these rules:";
const BULLET: &str = "# - ";
/// A description cannot give the distances between more places than this.
const MOST_PLACES: usize = 300;

/// The text of a site file in TOML, with the rules as comments at its end. Its world then names them in each result.
pub fn with_left_out(text: &str, rules: &[String]) -> String {
    if rules.is_empty() {
        return text.to_owned();
    }
    let lines = rules.iter().map(|rule| format!("{BULLET}{}\n", rule.replace(char::is_control, " ")));
    format!("{text}\n{HEADING}\n{}", String::from_iter(lines))
}

/// The rules that a site file lists in this way. Whoever generates its world reports if it cannot be read.
pub fn left_out_rules(file: &Path) -> Vec<String> {
    left_out_in(&read_text(file).unwrap_or_default())
}

pub(crate) fn left_out_in(text: &str) -> Vec<String> {
    let lines = text.lines().map(str::trim).skip_while(|line| *line != HEADING);
    lines.filter_map(|line| line.strip_prefix(BULLET)).map(printable).collect()
}

/// A number of a site file.
#[derive(Clone, Copy, Debug)]
pub struct SiteNumber {
    /// `None` for the distance between two places, which follows from their coordinates.
    pub line: Option<usize>,
    /// Its size in its unit.
    pub value: f64,
    /// `s`, `m`, `m/s` or `kg`, or empty.
    pub unit: &'static str,
}

/// The numbers of a site file that names no CSV file.
pub fn numbers(file: &Path) -> Result<Vec<SiteNumber>, WorldError> {
    let Value::Table(tables) = parse(file, &read_text(file)?)?.value else { return Ok(Vec::new()) };
    let (mut found, mut points) = (Vec::new(), Vec::new());
    for table in &tables {
        let (Value::Table(rows), name) = (&table.node.value, plain_key(&table.key)) else { continue };
        for row in rows {
            let first = found.len();
            match &row.node.value {
                Value::Table(cells) if name != "distances" => {
                    for cell in cells {
                        if let Some(quantity) = Quantity::of(&plain_key(&cell.key)) {
                            collect(&cell.node, quantity, &mut found);
                        }
                    }
                }
                _ => collect(&row.node, Quantity::Length, &mut found),
            }
            if let ("places", [x @ SiteNumber { unit: "m", .. }, y]) = (name.as_str(), &found[first..]) {
                points.push([x.value, y.value]);
            }
        }
    }
    points.truncate(MOST_PLACES);
    for (index, a) in points.iter().enumerate() {
        for b in &points[..index] {
            found.push(SiteNumber { line: None, value: (a[0] - b[0]).hypot(a[1] - b[1]), unit: "m" });
        }
    }
    Ok(found)
}

fn collect(node: &Node, quantity: Quantity, found: &mut Vec<SiteNumber>) {
    let unit = match quantity {
        Quantity::Time => "s",
        Quantity::Length => "m",
        Quantity::Speed => "m/s",
        Quantity::Weight => "kg",
        Quantity::Angle | Quantity::Points => "",
    };
    let mut add = |value: &Value| {
        found.extend(number(value, quantity).map(|value| SiteNumber {
            line: Some(node.at.line),
            value,
            unit,
        }));
    };
    match &node.value {
        Value::List(items) => items.iter().for_each(|item| collect(item, quantity, found)),
        Value::Table(entries) => entries.iter().for_each(|entry| collect(&entry.node, quantity, found)),
        // A shift, or the durations of several kinds.
        Value::Text(text) if quantity == Quantity::Time => {
            for part in text.split([';', '-', '–']) {
                add(&Value::Text(part.rsplit('=').next().unwrap_or(part).to_owned()));
            }
        }
        value => add(value),
    }
}

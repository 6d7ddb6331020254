//! The tables of a site file: named rows, written in the file itself or in a CSV file.

use std::path::{Path, PathBuf};

use indexmap::IndexMap;

use super::row::Row;
use crate::error::{Result, list, suggest};
use crate::names::Label;
use crate::read::{Entry, Node, Value, read_csv};

/// What a table holds.
pub(super) struct Schema {
    pub table: &'static str,
    /// What one row describes.
    pub noun: &'static str,
    pub keys: &'static [&'static str],
    pub most_rows: usize,
}

pub(super) const PLACES: Schema =
    Schema { table: "places", noun: "place", keys: &["x", "y"], most_rows: 10_000 };
pub(super) const KINDS: Schema = Schema {
    table: "kinds",
    noun: "kind",
    keys: &["skills", "speed", "flies", "payload", "range", "recharge"],
    most_rows: 250,
};
pub(super) const ROBOTS: Schema =
    Schema { table: "robots", noun: "robot", keys: &["kind", "at", "end"], most_rows: 10_000 };
pub(super) const TOOLS: Schema =
    Schema { table: "tools", noun: "tool", keys: &["at", "takes"], most_rows: 250 };
pub(super) const WORK: Schema = Schema {
    table: "work",
    noun: "verb",
    keys: &["takes", "after", "crew", "tool", "stations", "done"],
    most_rows: 250,
};
pub(super) const JOBS: Schema = Schema {
    table: "jobs",
    noun: "job",
    keys: &["at", "takes", "after", "earliest", "deadline", "reward", "from", "to", "weight"],
    most_rows: 100_000,
};

/// The keys at the top of a site file.
pub(super) const TOP_KEYS: [&str; 8] =
    ["places", "kinds", "robots", "jobs", "work", "tools", "lanes", "chargers"];

/// The rows of a table, in the order of the file, under their PDDL names.
pub(super) struct Table {
    schema: &'static Schema,
    rows: IndexMap<String, (Label, Row)>,
}

/// The CSV file that a table's value names. Its path is relative to the site file.
pub(super) fn csv_file(node: &Node) -> Option<PathBuf> {
    let Value::Text(name) = &node.value else { return None };
    Some(node.at.file.parent().unwrap_or(Path::new("")).join(name.trim()))
}

impl Table {
    pub fn take(top: &mut Row, schema: &'static Schema) -> Result<Table> {
        let Schema { table, noun, keys, most_rows } = schema;
        let mut rows: IndexMap<String, (Label, Row)> = IndexMap::new();
        for Entry { key, node } in top.take(table).map_or(Ok(Vec::new()), |node| entries(node, table))? {
            if rows.len() == *most_rows {
                return Err(node.at.error(format!("a site can have at most {most_rows} rows in [{table}]")));
            }
            let label = Label::new(&key, &node.at)?;
            if is_misplaced(&label, &node) {
                return Err(node.at.error(format!(
                    "`{key}` is inside [{table}]: move this line to the top of the file, above the first table"
                )));
            }
            if let Some((first, _)) = rows.get(&label.name) {
                let (other, line) = (&first.text, first.at.seen_from(&label.at));
                return Err(node
                    .at
                    .error(format!("{noun} `{key}` has the same name as `{other}` on {line}: rename one")));
            }
            let node = if *table == PLACES.table { with_named_coordinates(node, &label)? } else { node };
            let row = Row::new(format!("{noun} `{}`", label.text), node, keys)?;
            rows.insert(label.name.clone(), (label, row));
        }
        Ok(Table { schema, rows })
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Label, &Row)> {
        self.rows.values().map(|(label, row)| (label, row))
    }

    /// The index of the row that `user` refers to.
    pub fn find(&self, label: &Label, user: &Row) -> Result<usize> {
        self.rows.get_index_of(&label.name).ok_or_else(|| {
            let Schema { table, noun, .. } = self.schema;
            let known = || self.iter().map(|(label, _)| label.text.as_str());
            let choice = if self.rows.is_empty() {
                String::new()
            } else {
                format!(", or use one of {}", list(known()))
            };
            let hint = suggest(&label.text, known(), format!("add it to [{table}]{choice}"));
            user.error_at(&label.at, format!("there is no {noun} `{}`; {hint}", label.text))
        })
    }

    /// The row that a key of `user` refers to, if it has that key.
    pub(crate) fn find_key(&self, user: &Row, key: &str) -> Result<Option<usize>> {
        user.name(key)?.map(|label| self.find(&label, user)).transpose()
    }

    /// The rows that a list in `user` refers to, each once.
    pub(crate) fn find_all(&self, user: &Row, key: &str) -> Result<Vec<usize>> {
        let mut found =
            user.names(key)?.iter().map(|label| self.find(label, user)).collect::<Result<Vec<_>>>()?;
        found.sort_unstable();
        found.dedup();
        Ok(found)
    }
}

fn entries(node: Node, table: &str) -> Result<Vec<Entry>> {
    match (csv_file(&node), node.value) {
        (Some(file), _) if file.is_file() => read_csv(&file),
        (Some(file), _) => Err(node.at.error(format!(
            "`{table}` names the file {}, which does not exist; the path is relative to the site file",
            file.display()
        ))),
        (None, Value::Table(entries)) => Ok(entries),
        (None, _) => Err(node.at.error(format!(
            "`{table}` must be a table with one named row per line, under [{table}], or the name of a CSV file"
        ))),
    }
}

/// TOML puts a key that follows a table into that table, even if it was meant for the top level.
fn is_misplaced(label: &Label, node: &Node) -> bool {
    let is_row = match &node.value {
        Value::List(items) => items.first().is_some_and(|first| matches!(first.value, Value::Number(_))),
        Value::Text(_) => false,
        _ => true,
    };
    !is_row && TOP_KEYS.contains(&label.name.as_str())
}

/// Turns `[3, 4]` into `{ x = 3, y = 4 }`.
fn with_named_coordinates(node: Node, place: &Label) -> Result<Node> {
    let entries = match node.value {
        Value::Table(entries) => entries,
        Value::List(items) if items.len() == 2 => {
            PLACES.keys.iter().zip(items).map(|(key, node)| Entry { key: (*key).to_owned(), node }).collect()
        }
        _ => {
            let message =
                format!("place `{}`: expected two coordinates in metres, such as [30, 40]", place.text);
            return Err(node.at.error(message));
        }
    };
    Ok(Node { at: node.at, value: Value::Table(entries) })
}

//! The tables of a site file: named rows, written in the file itself or in a CSV file.

use std::path::{Path, PathBuf};

use encoding_rs::{Encoding, UTF_8};
use indexmap::IndexMap;

use super::row::Row;
use crate::error::{Origin, Result, list, suggest};
use crate::names::Label;
use crate::read::{Entry, Node, Sheet, Value, is_placeholder, read_table};

/// What a table holds.
pub(crate) struct Schema {
    pub table: &'static str,
    /// What one row describes.
    pub noun: &'static str,
    pub keys: &'static [&'static str],
    pub most_rows: usize,
}

pub(crate) const PLACES: Schema =
    Schema { table: "places", noun: "place", keys: &["x", "y", "lat", "lon"], most_rows: 10_000 };
pub(crate) const KINDS: Schema = Schema {
    table: "kinds",
    noun: "kind",
    keys: &["skills", "speed", "flies", "payload", "range", "recharge"],
    most_rows: 250,
};
pub(crate) const ROBOTS: Schema =
    Schema { table: "robots", noun: "robot", keys: &["kind", "at", "end", "shift"], most_rows: 10_000 };
pub(crate) const TOOLS: Schema =
    Schema { table: "tools", noun: "tool", keys: &["at", "takes"], most_rows: 250 };
pub(crate) const WORK: Schema = Schema {
    table: "work",
    noun: "verb",
    keys: &["takes", "after", "wait", "crew", "needs", "by", "tool", "stations", "done", "also"],
    most_rows: 250,
};
pub(crate) const JOBS: Schema = Schema {
    table: "jobs",
    noun: "job",
    keys: &[
        "at", "takes", "after", "wait", "earliest", "deadline", "due", "priority", "reward", "found_by",
        "by", "from", "to", "weight",
    ],
    most_rows: 100_000,
};

/// The keys at the top of a site file.
pub(crate) const TOP_KEYS: [&str; 10] =
    ["places", "kinds", "robots", "jobs", "work", "tools", "lanes", "chargers", "distances", "encoding"];

/// The rows of a table, in the order of the file, under the keys of their names.
pub(crate) struct Table {
    schema: &'static Schema,
    rows: IndexMap<String, (Label, Row)>,
}

/// The CSV file that a table's value names. Its path is relative to the site file.
pub(crate) fn csv_file(node: &Node) -> Option<PathBuf> {
    let Value::Text(name) = &node.value else { return None };
    Some(node.at.file.parent().unwrap_or(Path::new("")).join(name.trim()))
}

/// As [`csv_file`], for a file that is about to be read.
pub(crate) fn existing_csv_file(node: &Node, table: &str) -> Result<Option<PathBuf>> {
    match csv_file(node) {
        Some(file) if !file.is_file() => Err(node.at.error(format!(
            "`{table}` names the file {}, which does not exist; the path is relative to the site file",
            file.display()
        ))),
        file => Ok(file),
    }
}

impl Table {
    pub fn new(schema: &'static Schema) -> Table {
        Table { schema, rows: IndexMap::new() }
    }

    pub fn take(top: &mut Row, schema: &'static Schema, encoding: &'static Encoding) -> Result<Table> {
        let entries = top.take(schema.table).map(|node| entries(node, schema, encoding));
        Table::of(schema, entries.transpose()?.unwrap_or_default())
    }

    /// `file` is only for messages.
    pub fn of_csv(schema: &'static Schema, file: &Path, text: &str) -> Result<Table> {
        Table::of(schema, csv_entries(file, text, schema)?)
    }

    fn of(schema: &'static Schema, entries: Vec<Entry>) -> Result<Table> {
        let mut table = Table::new(schema);
        for Entry { key, node } in entries {
            let label = Label::new(&key, &node.at)?;
            if is_misplaced(&label, &node) {
                return Err(node.at.error(format!(
                    "`{key}` is inside [{}]: move this line to the top of the file, above the first table",
                    schema.table
                )));
            }
            table.add(label, node)?;
        }
        Ok(table)
    }

    pub fn add(&mut self, label: Label, node: Node) -> Result<()> {
        let Schema { table, noun, keys, most_rows } = self.schema;
        if self.rows.len() == *most_rows {
            return Err(node.at.error(format!("a site can have at most {most_rows} rows in [{table}]")));
        }
        if let Some((first, _)) = self.rows.get(&label.key) {
            let (text, other, line) = (&label.text, &first.text, first.at.seen_from(&label.at));
            return Err(node
                .at
                .error(format!("{noun} `{text}` has the same name as `{other}` on {line}: rename one")));
        }
        let node = if *table == PLACES.table { with_named_coordinates(node, &label)? } else { node };
        let row = Row::new(format!("{noun} `{}`", label.text), node, keys)?;
        self.rows.insert(label.key.clone(), (label, row));
        Ok(())
    }

    pub(crate) fn index_of(&self, label: &Label) -> Option<usize> {
        self.rows.get_index_of(&label.key)
    }

    pub(crate) fn label(&self, index: usize) -> &Label {
        &self.rows[index].0
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Label, &Row)> {
        self.rows.values().map(|(label, row)| (label, row))
    }

    /// The index of the row that `user` refers to.
    pub fn find(&self, label: &Label, user: &Row) -> Result<usize> {
        self.index_of(label).ok_or_else(|| {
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

/// Treats `NA` and the like as empty cells, unless a table has a row of that name.
pub(crate) fn drop_placeholders(tables: &mut [&mut Table]) {
    let labels = tables.iter().flat_map(|table| table.iter()).map(|(label, _)| label);
    let names =
        Vec::from_iter(labels.filter(|label| is_placeholder(&label.text)).map(|label| label.key.clone()));
    for (_, row) in tables.iter_mut().flat_map(|table| table.rows.values_mut()) {
        row.drop_placeholders(&names);
    }
}

fn csv_entries(file: &Path, text: &str, schema: &Schema) -> Result<Vec<Entry>> {
    let Some(sheet) = Sheet::with_keys(file, text, (&["name", "id"], 1), schema.most_rows)? else {
        let (at, example) =
            (Origin { file: file.into(), line: 1 }, format!("name,{}", schema.keys[..2].join(",")));
        return Err(
            at.error(format!("there is no `name` column: start the file with a header such as `{example}`"))
        );
    };
    sheet.entries()
}

fn entries(node: Node, schema: &Schema, encoding: &'static Encoding) -> Result<Vec<Entry>> {
    let table = schema.table;
    match (existing_csv_file(&node, table)?, node.value) {
        (Some(file), _) => {
            let entries = csv_entries(&file, &read_table(&file, encoding)?, schema)?;
            // A spreadsheet saves a letter that the code page lacks as a question mark.
            match entries.iter().find(|entry| encoding != UTF_8 && entry.key.contains('?')) {
                Some(Entry { key, node }) => Err(node.at.error(format!(
                    "the name `{key}` seems to have lost a letter that {} lacks: save the table as \"CSV UTF-8\"",
                    encoding.name()
                ))),
                None => Ok(entries),
            }
        }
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
    !is_row && TOP_KEYS.contains(&label.key.as_str())
}

/// Turns `[3, 4]` into `{ x = 3, y = 4 }`.
fn with_named_coordinates(node: Node, place: &Label) -> Result<Node> {
    let entries = match node.value {
        Value::Table(entries) => entries,
        Value::Null => Vec::new(),
        Value::List(items) if items.is_empty() => Vec::new(),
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

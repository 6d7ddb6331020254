//! TOML.

use std::path::Path;
use std::rc::Rc;

use toml::de::{DeTable, DeValue};

use super::tree::{Entry, Node, Value};
use crate::error::{Origin, Result};

struct Lines<'a> {
    file: &'a Rc<Path>,
    /// The offset of each line feed.
    ends: Vec<usize>,
}

pub(super) fn parse(file: &Rc<Path>, text: &str) -> Result<Node> {
    let lines = Lines { file, ends: text.match_indices('\n').map(|(offset, _)| offset).collect() };
    match DeTable::parse(text) {
        Ok(table) => Ok(Node { at: lines.origin(0), value: lines.table(table.get_ref()) }),
        Err(error) => {
            let at = lines.origin(error.span().map_or(0, |span| span.start));
            let line = text.lines().nth(at.line - 1).unwrap_or_default().trim();
            let shown = String::from_iter(line.chars().take(100));
            Err(at.error(format!(
                "this is not valid TOML: {}, in `{shown}`{}",
                error.message(),
                advice(line)
            )))
        }
    }
}

/// Advice on the mistakes that a site file invites.
fn advice(line: &str) -> &'static str {
    let key = line.split_once('=').map_or("", |(key, _)| key.trim());
    if line.contains(['“', '”', '‘', '’']) {
        "; use straight quotation marks"
    } else if !key.starts_with(['"', '\'']) && (key.contains(' ') || !key.is_ascii()) {
        "; put a name with spaces or accents in quotation marks, as in \"wash panel1\" = { at = \"north\" }"
    } else {
        ""
    }
}

impl Lines<'_> {
    fn origin(&self, offset: usize) -> Origin {
        Origin { file: self.file.clone(), line: self.ends.partition_point(|end| *end < offset) + 1 }
    }

    fn table(&self, table: &DeTable<'_>) -> Value {
        // The parser sorts the keys, but the order of the jobs is the order in which they arrive.
        let mut pairs = Vec::from_iter(table);
        pairs.sort_by_key(|(key, _)| key.span().start);
        let entries = pairs.into_iter().map(|(key, value)| Entry {
            key: key.get_ref().to_string(),
            node: self.node(key.span().start, value.get_ref()),
        });
        Value::Table(entries.collect())
    }

    fn node(&self, offset: usize, value: &DeValue<'_>) -> Node {
        let value = match value {
            DeValue::String(text) => Value::Text(text.to_string()),
            DeValue::Integer(number) => match i64::from_str_radix(number.as_str(), number.radix()) {
                Ok(number) => Value::Number(number as f64),
                Err(_) => Value::Number(f64::INFINITY),
            },
            DeValue::Float(number) => Value::Number(number.as_str().parse().unwrap_or(f64::NAN)),
            DeValue::Boolean(flag) => Value::Flag(*flag),
            DeValue::Datetime(time) => Value::Text(time.to_string()),
            DeValue::Array(items) => {
                Value::List(items.iter().map(|item| self.node(item.span().start, item.get_ref())).collect())
            }
            DeValue::Table(table) => self.table(table),
        };
        Node { at: self.origin(offset), value }
    }
}

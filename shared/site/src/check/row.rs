//! Reads typed values from one row of a table.

use std::fmt::Display;

use lamma_world::WorldError;

use crate::error::{Origin, Result, list, suggest};
use crate::names::Label;
use crate::read::{Entry, Node, Notation, Parsed, Quantity, Value, is_placeholder, is_remark, plain_key};
use crate::site::SHORTEST_STEP;

/// The limits of every number. Within them, durations and sums keep their precision.
pub(crate) const LARGEST: f64 = 1e8;
pub(crate) const SMALLEST: f64 = 1e-3;

/// A table whose keys have been checked.
pub(crate) struct Row {
    /// How messages name the row, such as "robot `spot`".
    pub title: String,
    pub at: Origin,
    cells: Vec<(&'static str, Node)>,
}

impl Row {
    pub fn new(title: String, node: Node, keys: &[&'static str]) -> Result<Row> {
        let mut row = Row { title, at: node.at, cells: Vec::new() };
        let entries = match node.value {
            Value::Table(entries) => entries,
            Value::Null => Vec::new(),
            _ => {
                let expected = format!("expected a table such as {{ {} = … }}", keys[0]);
                return Err(row.error(format!("{expected}; its keys are {}", list(keys.iter().copied()))));
            }
        };
        for Entry { key, node } in entries {
            let plain = plain_key(&key);
            // In TOML, a table such as `[notes]` would swallow the keys below it.
            if is_remark(&plain) && !matches!(node.value, Value::Table(_)) {
                continue;
            }
            let Some(known) = keys.iter().find(|known| **known == plain) else {
                let advice = format!("the keys are {}", list(keys.iter().copied()));
                let hint = suggest(&key, keys.iter().copied(), advice);
                return Err(row.error_at(&node.at, format!("there is no key `{key}`; {hint}")));
            };
            if row.get(known).is_some() {
                return Err(row.error_at(&node.at, format!("`{known}` is given twice: remove one")));
            }
            if !matches!(node.value, Value::Null) {
                row.cells.push((known, node));
            }
        }
        Ok(row)
    }

    pub fn error(&self, message: impl Display) -> WorldError {
        self.error_at(&self.at, message)
    }

    pub(crate) fn error_at(&self, at: &Origin, message: impl Display) -> WorldError {
        at.error(format!("{}: {message}", self.title))
    }

    pub(crate) fn get(&self, key: &str) -> Option<&Node> {
        self.cells.iter().find(|(own, _)| *own == key).map(|(_, node)| node)
    }

    pub fn cells(&self) -> &[(&'static str, Node)] {
        &self.cells
    }

    pub fn take(&mut self, key: &str) -> Option<Node> {
        let index = self.cells.iter().position(|(own, _)| *own == key)?;
        Some(self.cells.remove(index).1)
    }

    /// Removes the cells such as `NA` and `-`, except where one of these keys of `names` can be meant.
    pub(crate) fn drop_placeholders(&mut self, names: &[String]) {
        self.cells.retain(|(key, node)| match &node.value {
            Value::Text(text) | Value::Cell(text, _) if is_placeholder(text) => {
                let takes_names = Quantity::of(key).is_none() && *key != "flies";
                takes_names && Label::new(text, &node.at).is_ok_and(|label| names.contains(&label.key))
            }
            _ => true,
        });
    }

    /// The first of these keys that the row has.
    pub(crate) fn first_of<'a>(&self, keys: &[&'a str]) -> Option<&'a str> {
        keys.iter().copied().find(|key| self.get(key).is_some())
    }

    /// A number of either sign.
    pub(crate) fn signed(&self, key: &str) -> Result<Option<f64>> {
        self.get(key).map(|node| self.at_least(-LARGEST, key, node)).transpose()
    }

    pub(crate) fn positive(&self, key: &str) -> Result<Option<f64>> {
        self.get(key).map(|node| self.at_least(SMALLEST, key, node)).transpose()
    }

    pub(crate) fn duration(&self, key: &str) -> Result<Option<f64>> {
        self.get(key).map(|node| self.seconds(key, node)).transpose()
    }

    fn seconds(&self, key: &str, node: &Node) -> Result<f64> {
        Ok(self.at_least(0.0, key, node)?.max(SHORTEST_STEP))
    }

    /// A number under a key, or one of several.
    fn at_least(&self, least: f64, key: &str, node: &Node) -> Result<f64> {
        let problem = match number(&node.value, Quantity::of(key).unwrap_or(Quantity::Points)) {
            Ok(number) if (least..=LARGEST).contains(&number) => return Ok(number),
            Ok(number) if number < least => format!("must be at least {least}, but is {number}"),
            Ok(_) => format!("must be a number of at most {LARGEST}"),
            Err(problem) => problem,
        };
        Err(self.error_at(&node.at, format!("`{key}` {problem}")))
    }

    /// Two times in ascending order: a list, or one text with a semicolon or a dash between them.
    pub(crate) fn interval(&self, key: &str) -> Result<Option<[f64; 2]>> {
        let Some(node) = self.get(key) else { return Ok(None) };
        let parts = match &node.value {
            Value::List(items) => items.clone(),
            _ => {
                scalar(node).unwrap_or_default().split([';', '-', '–']).map(|text| part(node, text)).collect()
            }
        };
        if let [first, last] = &parts[..] {
            let times = [self.at_least(0.0, key, first)?, self.at_least(0.0, key, last)?];
            if times[0] < times[1] {
                return Ok(Some(times));
            }
        }
        Err(self.error_at(
            &node.at,
            format!(
                "`{key}` must be a start and a later end, such as [3600, 7200], or 3600;7200 in a CSV file"
            ),
        ))
    }

    /// The durations of a table, or of a text such as `drone=20;rover=35`. `None` if the key has neither.
    pub(crate) fn named_durations(&self, key: &str) -> Result<Option<Vec<(Label, f64)>>> {
        let Some(node) = self.get(key) else { return Ok(None) };
        let entries = match &node.value {
            Value::Table(entries) => entries.clone(),
            Value::Text(text) | Value::Cell(text, _) if text.contains('=') => {
                let mut entries = Vec::new();
                for pair in text.split(';').filter(|pair| !pair.trim().is_empty()) {
                    let Some((name, value)) = pair.rsplit_once('=') else {
                        let message = format!("`{key}` has `{pair}`: write pairs such as drone=20;rover=35");
                        return Err(self.error_at(&node.at, message));
                    };
                    entries.push(Entry { key: name.to_owned(), node: part(node, value) });
                }
                entries
            }
            _ => return Ok(None),
        };
        let mut pairs = Vec::new();
        for Entry { key: name, node } in entries.iter().filter(|it| !matches!(it.node.value, Value::Null)) {
            pairs.push((Label::new(name, &node.at)?, self.seconds(key, node)?));
        }
        Ok(Some(pairs))
    }

    /// A positive number, where zero means the same as leaving the key out.
    pub(crate) fn positive_or_zero(&self, key: &str) -> Result<Option<f64>> {
        if self.signed(key)? == Some(0.0) { Ok(None) } else { self.positive(key) }
    }

    pub(crate) fn flag(&self, key: &str) -> Result<bool> {
        let Some(node) = self.get(key) else { return Ok(false) };
        match scalar(node).unwrap_or_default().to_lowercase().as_str() {
            "true" | "yes" | "1" => Ok(true),
            "false" | "no" | "0" => Ok(false),
            _ => Err(self.error_at(&node.at, format!("`{key}` must be true or false"))),
        }
    }

    pub fn name(&self, key: &str) -> Result<Option<Label>> {
        self.get(key).map(|node| self.label(key, node)).transpose()
    }

    pub(crate) fn required_name(&self, key: &str, what: &str) -> Result<Label> {
        self.name(key)?.ok_or_else(|| self.error(format!("`{key}` is missing: set it to {what}")))
    }

    pub(crate) fn names(&self, key: &str) -> Result<Vec<Label>> {
        self.get(key).map_or(Ok(Vec::new()), |node| self.labels(key, node))
    }

    /// A list of names, or one text with semicolons between the names.
    pub(crate) fn labels(&self, key: &str, node: &Node) -> Result<Vec<Label>> {
        if let Value::List(items) = &node.value {
            return items.iter().map(|item| self.label(key, item)).collect();
        }
        let text = scalar(node)
            .ok_or_else(|| self.error_at(&node.at, format!("`{key}` must be a list of names")))?;
        text.split(';')
            .filter(|part| !part.trim().is_empty())
            .map(|part| Label::new(part, &node.at))
            .collect()
    }

    fn label(&self, key: &str, node: &Node) -> Result<Label> {
        match scalar(node) {
            Some(text) => Label::new(&text, &node.at),
            None => {
                Err(self.error_at(&node.at, format!("expected a single name in quotation marks for `{key}`")))
            }
        }
    }
}

fn scalar(node: &Node) -> Option<String> {
    match &node.value {
        Value::Text(text) | Value::Cell(text, _) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        Value::Flag(flag) => Some(flag.to_string()),
        Value::Null | Value::List(_) | Value::Table(_) => None,
    }
}

/// A part of a node's text, as a node like it.
fn part(node: &Node, text: &str) -> Node {
    let value = match node.value {
        Value::Cell(_, notation) => Value::Cell(text.to_owned(), notation),
        _ => Value::Text(text.to_owned()),
    };
    Node { at: node.at.clone(), value }
}

pub(crate) fn number(value: &Value, quantity: Quantity) -> Parsed<f64> {
    match value {
        Value::Number(number) => Ok(*number),
        Value::Text(text) => Notation::PLAIN.parse(text, quantity),
        Value::Cell(text, notation) => notation.parse(text, quantity),
        _ => Err("must be a number".to_owned()),
    }
}

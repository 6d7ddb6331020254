//! Reads typed values from one row of a table.

use std::fmt::Display;

use lamma_world::WorldError;

use crate::error::{Origin, Result, list, suggest};
use crate::names::Label;
use crate::read::{Entry, Node, Value};

/// The limits of every number. Within them, durations and sums keep their precision.
const LARGEST: f64 = 1e8;
const SMALLEST: f64 = 1e-3;

/// A table whose keys have been checked.
pub(super) struct Row {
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
            let Some(known) = keys.iter().find(|known| known.eq_ignore_ascii_case(key.trim())) else {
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

    pub fn take(&mut self, key: &str) -> Option<Node> {
        let index = self.cells.iter().position(|(own, _)| *own == key)?;
        Some(self.cells.remove(index).1)
    }

    /// The first of these keys that the row has.
    pub(crate) fn first_of<'a>(&self, keys: &[&'a str]) -> Option<&'a str> {
        keys.iter().copied().find(|key| self.get(key).is_some())
    }

    /// A number of either sign.
    pub(crate) fn signed(&self, key: &str) -> Result<Option<f64>> {
        let Some(node) = self.get(key) else { return Ok(None) };
        let number = match &node.value {
            Value::Number(number) => Ok(*number),
            Value::Text(text) => parse_number(text, ','),
            Value::CommaText(text) => parse_number(text, '.'),
            _ => Err("must be a number".to_owned()),
        };
        match number {
            Ok(number) if number.abs() <= LARGEST => Ok(Some(number)),
            Ok(_) => Err(self.error_at(&node.at, format!("`{key}` must be a number of at most {LARGEST}"))),
            Err(problem) => Err(self.error_at(&node.at, format!("`{key}` {problem}"))),
        }
    }

    pub(crate) fn positive(&self, key: &str) -> Result<Option<f64>> {
        match (self.signed(key)?, self.get(key)) {
            (Some(number), Some(node)) if number < SMALLEST => {
                Err(self.error_at(&node.at, format!("`{key}` must be at least {SMALLEST}, but is {number}")))
            }
            (number, _) => Ok(number),
        }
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
        Value::Text(text) | Value::CommaText(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        Value::Flag(flag) => Some(flag.to_string()),
        Value::Null | Value::List(_) | Value::Table(_) => None,
    }
}

/// Reads a number with a decimal point or comma. `grouping` is the mark that may separate thousands in this file.
fn parse_number(text: &str, grouping: char) -> std::result::Result<f64, String> {
    let plain = text.trim().replace('−', "-");
    if let Some((whole, rest)) = plain.trim_start_matches(['-', '+']).split_once(grouping)
        && (1..=3).contains(&whole.len())
        && !whole.starts_with('0')
        && rest.len() == 3
        && rest.bytes().all(|digit| digit.is_ascii_digit())
    {
        return Err(format!(
            "is `{text}`, which is ambiguous: write {whole}{rest} or {whole}{grouping}{rest}0"
        ));
    }
    let number = plain.replace(',', ".").parse();
    number.map_err(|_| format!("is `{text}`: write a plain number, in metres or seconds, without a unit"))
}

//! A value of a JSON or YAML file, with its path for messages.
//!
//! It is lenient where files in use differ from their specifications: keys may have any letter case, numbers and truth
//! values may be text, and ids may be numbers.

use std::cell::RefCell;
use std::rc::Rc;

use lamma_world::MAX_COORDINATE;
use serde_json::Value;

use crate::error::{LayoutError, Result};

const MOST_ITEMS: usize = 500_000;

#[derive(Clone)]
pub(super) struct Field<'a> {
    pub value: &'a Value,
    pub path: String,
    /// The names of the members that were asked for, here or through a clone.
    read: Rc<RefCell<Vec<String>>>,
}

impl<'a> Field<'a> {
    pub(crate) fn root(value: &'a Value) -> Field<'a> {
        Field::new(value, String::new())
    }

    pub fn new(value: &'a Value, path: String) -> Field<'a> {
        Field { value, path, read: Rc::default() }
    }

    /// The member of an object. One that is missing is null.
    pub(crate) fn get(&self, key: &str) -> Field<'a> {
        let member = self.value.as_object().and_then(|members| {
            members.get_key_value(key).or_else(|| members.iter().find(|it| it.0.eq_ignore_ascii_case(key)))
        });
        self.read.borrow_mut().extend(member.map(|(name, _)| name.clone()));
        let value = member.map_or(&Value::Null, |(_, value)| value);
        let dot = if self.path.is_empty() { "" } else { "." };
        Field::new(value, format!("{}{dot}{key}", self.path))
    }

    /// The members that nobody has asked for.
    pub(crate) fn unread(&self) -> Vec<(&'a String, &'a Value)> {
        let read = self.read.borrow();
        self.value.as_object().into_iter().flatten().filter(|(name, _)| !read.contains(name)).collect()
    }

    /// The first of these members that is present, or else the first.
    pub fn any(&self, keys: &[&str]) -> Field<'a> {
        keys.iter().map(|key| self.get(key)).find(Field::is_present).unwrap_or_else(|| self.get(keys[0]))
    }

    pub fn at(&self, index: usize) -> Field<'a> {
        Field::new(&self.value[index], format!("{}[{index}]", self.path))
    }

    pub(crate) fn is_present(&self) -> bool {
        !self.value.is_null()
    }

    /// The items of a list, and none if it is missing.
    pub fn items(&self) -> Result<Vec<Field<'a>>> {
        match self.value {
            Value::Array(items) if items.len() > MOST_ITEMS => Err(self.needs("at most 500,000 items")),
            Value::Array(items) => Ok((0..items.len()).map(|index| self.at(index)).collect()),
            Value::Null => Ok(Vec::new()),
            Value::Object(members) if members.is_empty() => Ok(Vec::new()),
            _ => Err(self.needs("a list")),
        }
    }

    /// `None` if it is missing or blank.
    pub fn text(&self) -> Result<Option<String>> {
        match self.value {
            Value::Null => Ok(None),
            Value::String(text) => checked_text(text, || self.path.clone()),
            Value::Number(_) | Value::Bool(_) => Ok(Some(self.value.to_string())),
            Value::Array(_) | Value::Object(_) => Err(self.needs("a text")),
        }
    }

    pub fn id(&self) -> Result<String> {
        self.text()?.ok_or_else(|| self.needs("an id"))
    }

    pub(crate) fn optional_number(&self) -> Result<Option<f64>> {
        match self.value {
            Value::Null => Ok(None),
            Value::String(text) if text.trim().is_empty() => Ok(None),
            _ => self.number().map(Some),
        }
    }

    pub fn number(&self) -> Result<f64> {
        let number = self.value.as_f64().or_else(|| self.value.as_str()?.trim().parse().ok());
        number.filter(|number| is_in_range(*number)).ok_or_else(|| self.needs(NUMBER))
    }

    pub(crate) fn index(&self) -> Result<usize> {
        let whole = self.number().ok().filter(|number| *number >= 0.0 && number.fract() == 0.0);
        whole.map(|number| number as usize).ok_or_else(|| self.needs("a whole number"))
    }

    /// `None` if it is missing.
    pub(crate) fn flag(&self) -> Result<Option<bool>> {
        self.text()?.map(|text| truth(&text).ok_or_else(|| self.needs("true or false"))).transpose()
    }

    pub(crate) fn is_true(&self) -> Result<bool> {
        Ok(self.flag()? == Some(true))
    }

    pub(crate) fn needs(&self, wanted: &'static str) -> LayoutError {
        LayoutError::Value { at: self.path.clone(), wanted }
    }
}

/// What [`is_in_range`] asks for.
pub(super) const NUMBER: &str = "a number below 100,000,000, such as 2.5";
/// In metres a second. A lower limit means none.
pub(super) const LEAST_SPEED: f64 = 0.001;

pub(super) fn is_in_range(number: f64) -> bool {
    number.abs() < MAX_COORDINATE
}

pub(super) fn truth(text: &str) -> Option<bool> {
    match text.trim().to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" | "1" => Some(true),
        "false" | "no" | "off" | "0" => Some(false),
        _ => None,
    }
}

/// `None` if it is blank. Orders must repeat ids exactly, so one whose bytes could not be decoded is an error.
pub(super) fn checked_text(text: &str, at: impl FnOnce() -> String) -> Result<Option<String>> {
    if text.contains(char::REPLACEMENT_CHARACTER) {
        return Err(LayoutError::Encoding { at: at() });
    }
    Ok((!text.trim().is_empty()).then(|| text.to_owned()))
}

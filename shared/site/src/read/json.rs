//! JSON. serde_json does not report where a value is, so this module counts the lines that the parser has consumed.

use std::cell::Cell;
use std::path::Path;
use std::rc::Rc;
use std::{fmt, io};

use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};

use super::tree::{Entry, Node, Value};
use crate::error::{Origin, Result};

pub(super) fn parse(file: &Rc<Path>, text: &str) -> Result<Node> {
    let line = Cell::new(1);
    let reader = LineCounter { rest: text.as_bytes(), line: &line, next_line: 1 };
    let mut parser = serde_json::Deserializer::from_reader(reader);
    let root = Builder { file, line: &line }.deserialize(&mut parser);
    root.and_then(|root| parser.end().map(|()| root)).map_err(|error| {
        let reason = error.to_string();
        let reason = reason.rsplit_once(" at line ").map_or(reason.as_str(), |(reason, _)| reason);
        let at = Origin { file: file.clone(), line: error.line() };
        at.error(format!("this is not valid JSON: {reason} at column {}", error.column()))
    })
}

/// Hands out one byte at a time, and keeps `line` at the last byte that was not white space.
struct LineCounter<'a> {
    rest: &'a [u8],
    line: &'a Cell<usize>,
    next_line: usize,
}

impl io::Read for LineCounter<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let (Some((&byte, rest)), Some(first)) = (self.rest.split_first(), buffer.first_mut()) else {
            return Ok(0);
        };
        (*first, self.rest) = (byte, rest);
        if byte == b'\n' {
            self.next_line += 1;
        } else if !byte.is_ascii_whitespace() {
            self.line.set(self.next_line);
        }
        Ok(1)
    }
}

#[derive(Clone, Copy)]
struct Builder<'a> {
    file: &'a Rc<Path>,
    line: &'a Cell<usize>,
}

impl Builder<'_> {
    fn origin(self) -> Origin {
        Origin { file: self.file.clone(), line: self.line.get() }
    }

    fn leaf<E>(self, value: Value) -> std::result::Result<Node, E> {
        Ok(Node { at: self.origin(), value })
    }
}

impl<'de> DeserializeSeed<'de> for Builder<'_> {
    type Value = Node;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> std::result::Result<Node, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Builder<'_> {
    type Value = Node;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a JSON value")
    }

    fn visit_unit<E: Error>(self) -> std::result::Result<Node, E> {
        self.leaf(Value::Null)
    }

    fn visit_bool<E: Error>(self, flag: bool) -> std::result::Result<Node, E> {
        self.leaf(Value::Flag(flag))
    }

    fn visit_i64<E: Error>(self, number: i64) -> std::result::Result<Node, E> {
        self.leaf(Value::Number(number as f64))
    }

    fn visit_u64<E: Error>(self, number: u64) -> std::result::Result<Node, E> {
        self.leaf(Value::Number(number as f64))
    }

    fn visit_f64<E: Error>(self, number: f64) -> std::result::Result<Node, E> {
        self.leaf(Value::Number(number))
    }

    fn visit_str<E: Error>(self, text: &str) -> std::result::Result<Node, E> {
        self.leaf(Value::Text(text.to_owned()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> std::result::Result<Node, A::Error> {
        let (at, mut items) = (self.origin(), Vec::new());
        while let Some(item) = list.next_element_seed(self)? {
            items.push(item);
        }
        Ok(Node { at, value: Value::List(items) })
    }

    fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> std::result::Result<Node, A::Error> {
        let (at, mut entries) = (self.origin(), Vec::new());
        while let Some(key) = table.next_key()? {
            entries.push(Entry { key, node: table.next_value_seed(self)? });
        }
        Ok(Node { at, value: Value::Table(entries) })
    }
}

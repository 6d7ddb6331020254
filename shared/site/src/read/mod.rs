//! Parses the files of a site into one tree.

mod csv;
mod json;
mod keys;
mod number;
mod square;
mod text;
mod toml;
mod tree;

use std::path::Path;
use std::rc::Rc;

use lamma_world::WorldError;

pub(crate) use self::csv::Sheet;
pub(crate) use self::keys::{is_placeholder, is_remark, plain_key};
pub(crate) use self::number::{Notation, Parsed, Quantity};
pub(crate) use self::square::Square;
pub(crate) use self::text::{read_table, read_text};
pub(crate) use self::tree::{Entry, Node, Value};
use crate::error::Result;

/// Parses a site file. The content says whether it is TOML or JSON.
pub(crate) fn parse(file: &Path, text: &str) -> Result<Node> {
    if file.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("csv")) {
        let message = "a CSV file holds only one table: name it in a site file, with a line such as jobs = \"jobs.csv\"";
        return Err(WorldError::Invalid { path: file.to_owned(), message: message.into() });
    }
    let file = Rc::from(file);
    if text.trim_start().starts_with('{') { json::parse(&file, text) } else { toml::parse(&file, text) }
}

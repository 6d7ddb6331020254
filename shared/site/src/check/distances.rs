//! Reads `distances`: lanes with their lengths, in the site file or in a CSV file.

use std::collections::HashMap;

use encoding_rs::Encoding;
use indexmap::IndexMap;

use super::row::{LARGEST, Row, SMALLEST, number};
use super::table::{Table, existing_csv_file};
use crate::error::{Origin, Result};
use crate::moves::SHORTEST_MOVE;
use crate::names::Label;
use crate::read::{Entry, Node, Parsed, Quantity, Sheet, Value, read_table};
use crate::site::Lane;

/// Enough for both directions between 1,000 places, with the diagonal.
const MOST_ENTRIES: usize = 1_000_000;
const COLUMNS: [&str; 3] = ["from", "to", "distance"];

struct Reader<'a> {
    top: &'a Row,
    places: &'a mut Table,
    /// Whether the site has no `[places]`, so that this table declares them.
    declares_places: bool,
    /// The place of each spelling.
    known: HashMap<String, usize>,
    /// The length of each lane, and its line.
    lengths: IndexMap<(usize, usize), (f64, usize)>,
}

/// The lanes in both directions, sorted by their ends.
pub(super) fn read(top: &Row, places: &mut Table, encoding: &'static Encoding) -> Result<Vec<Lane>> {
    let Some(node) = top.get("distances") else { return Ok(Vec::new()) };
    let declares_places = places.iter().next().is_none();
    let mut reader = Reader { top, places, declares_places, known: HashMap::new(), lengths: IndexMap::new() };
    match existing_csv_file(node, "distances")? {
        Some(file) => {
            let text = read_table(&file, encoding)?;
            reader.sheet(&Sheet::new(&file, &text, &COLUMNS, "from,to,distance", MOST_ENTRIES)?)?;
        }
        None => reader.tables(node)?,
    }
    let mut lanes = Vec::new();
    for (&(from, to), &(length, _)) in &reader.lengths {
        lanes.push(Lane { from, to, length });
        if !reader.lengths.contains_key(&(to, from)) {
            lanes.push(Lane { from: to, to: from, length });
        }
    }
    if lanes.is_empty() {
        return Err(node
            .at
            .error("`distances` has no distance between two places: add some, or remove the key"));
    }
    lanes.sort_unstable_by_key(|lane| (lane.from, lane.to));
    Ok(lanes)
}

impl Reader<'_> {
    fn sheet(&mut self, sheet: &Sheet<'_>) -> Result<()> {
        for (at, row) in sheet.rows() {
            let mut cells = [None; 3];
            for (column, cell) in sheet.cells(&row, &at)? {
                match COLUMNS.iter().position(|key| *key == column.key) {
                    Some(index) if cells[index].is_none() => cells[index] = Some((column.notation, cell)),
                    None if column.key == "id" => {}
                    _ => {
                        return Err(sheet.header_line().error(format!(
                            "the column `{}` is not expected: a table of distances has one row for each pair of places, \
                             with the columns `from`, `to` and `distance`",
                            column.key
                        )));
                    }
                }
            }
            let [Some((_, from)), Some((_, to)), Some((notation, length))] = cells else {
                return Err(
                    at.error("this row needs `from`, `to` and `distance`: fill them in, or delete the row")
                );
            };
            self.add(from, to, notation.parse(length, Quantity::Length), &at)?;
        }
        Ok(())
    }

    fn tables(&mut self, node: &Node) -> Result<()> {
        for origin in entries(node)? {
            for Entry { key, node } in entries(&origin.node)? {
                if !matches!(node.value, Value::Null) {
                    self.add(&origin.key, key, number(&node.value, Quantity::Length), &node.at)?;
                }
            }
        }
        Ok(())
    }

    fn add(&mut self, from: &str, to: &str, length: Parsed<f64>, at: &Origin) -> Result<()> {
        let wrong = |problem: String| at.error(format!("the distance from `{from}` to `{to}` {problem}"));
        let ends = (self.place(from, at)?, self.place(to, at)?);
        let length = length.map_err(wrong)?;
        if !(0.0..=LARGEST).contains(&length) {
            return Err(wrong(format!("must be between 0 and {LARGEST}: leave it out if there is no lane")));
        }
        if ends.0 == ends.1 {
            return Ok(());
        }
        if self.lengths.len() == MOST_ENTRIES {
            return Err(at.error(format!("a site can have at most {MOST_ENTRIES} distances")));
        }
        let length = if length < SMALLEST { SHORTEST_MOVE } else { length };
        match self.lengths.insert(ends, (length, at.line)) {
            Some((other, line)) if other != length => {
                Err(wrong(format!("is {length}, but line {line} says {other}: remove one of the two")))
            }
            _ => Ok(()),
        }
    }

    fn place(&mut self, text: &str, at: &Origin) -> Result<usize> {
        if let Some(&place) = self.known.get(text) {
            return Ok(place);
        }
        let label = Label::new(text, at)?;
        if self.declares_places && self.places.index_of(&label).is_none() {
            self.places.add(label.clone(), Node { at: at.clone(), value: Value::Null })?;
        }
        let place = self.places.find(&label, self.top)?;
        self.known.insert(text.to_owned(), place);
        Ok(place)
    }
}

fn entries(node: &Node) -> Result<&[Entry]> {
    match &node.value {
        Value::Table(entries) => Ok(entries),
        _ => Err(node.at.error(
            "`distances` must be the name of a CSV file, or a table with lines such as shed = { well = 30 }. A key such \
             as `chargers` belongs at the top of the file, above the first table",
        )),
    }
}

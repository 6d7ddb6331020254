//! Reads `distances`: lanes with their lengths, in the site file or in a CSV file.

use std::collections::{BTreeSet, HashMap};
use std::path::Path;

use encoding_rs::Encoding;
use indexmap::IndexMap;

use super::row::{LARGEST, Row, SMALLEST, number};
use super::table::{PLACES, Table, existing_csv_file};
use crate::error::{Origin, Result};
use crate::moves::SHORTEST_MOVE;
use crate::names::Label;
use crate::read::{
    Entry, Node, Notation, Parsed, Quantity, Sheet, Square, Value, is_placeholder, read_table,
};
use crate::site::Lane;

/// Enough for both directions between 1,000 places, with the diagonal.
const MOST_ENTRIES: usize = 1_000_000;
const COLUMNS: [&str; 3] = ["from", "to", "distance"];

/// What an entry says about one direction.
#[derive(Clone, Copy, PartialEq)]
enum Way {
    Open(f64),
    /// It is `null`.
    Closed,
    /// It is empty, so the opposite direction counts.
    Unstated,
}

impl Way {
    fn of_text(text: &str, notation: Notation) -> Parsed<Way> {
        match text.trim() {
            text if text.eq_ignore_ascii_case("null") => Ok(Way::Closed),
            text if text.is_empty() || is_placeholder(text) => Ok(Way::Unstated),
            text => notation.parse(text, Quantity::Length).map(Way::Open),
        }
    }
}

struct Reader<'a> {
    top: &'a Row,
    places: &'a mut Table,
    /// Whether the site has no `[places]`, so that this table declares them.
    declares_places: bool,
    /// The place of each spelling.
    known: HashMap<String, usize>,
    /// The length of each direction, or `None` if it is closed, and its line.
    lengths: IndexMap<(usize, usize), (Option<f64>, usize)>,
}

/// Each open direction of the lanes, sorted by their ends.
pub(super) fn read(top: &Row, places: &mut Table, encoding: &'static Encoding) -> Result<Vec<Lane>> {
    let Some(node) = top.get("distances") else { return Ok(Vec::new()) };
    let declares_places = places.iter().next().is_none();
    let mut reader = Reader { top, places, declares_places, known: HashMap::new(), lengths: IndexMap::new() };
    match existing_csv_file(node, "distances")? {
        Some(file) => reader.file(&file, &read_table(&file, encoding)?)?,
        None => reader.tables(node)?,
    }
    let mut lanes = Vec::new();
    for (&(from, to), &(length, _)) in &reader.lengths {
        let Some(length) = length else { continue };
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
    if reader.has_null_triangle(&lanes) {
        return Err(node.at.error(
            "`distances` is ambiguous, because one whole triangle of the table is `null`, which would make every lane \
             one-way. If the distances hold both ways, leave those entries out, or their cells empty",
        ));
    }
    lanes.sort_unstable_by_key(|lane| (lane.from, lane.to));
    Ok(lanes)
}

impl Reader<'_> {
    fn file(&mut self, file: &Path, text: &str) -> Result<()> {
        if let Some(sheet) = Sheet::with_keys(file, text, (&COLUMNS, 2), MOST_ENTRIES)? {
            return self.pairs(&sheet);
        }
        match Square::new(file, text, PLACES.most_rows)? {
            Some(square) => self.square(&square),
            None => Err(Origin { file: file.into(), line: 1 }.error(
                "there is no header: start the file with `from,to,distance`, or name the places both in its first row \
                 and in its first column",
            )),
        }
    }

    fn pairs(&mut self, sheet: &Sheet<'_>) -> Result<()> {
        let incomplete = "this row needs `from`, `to` and `distance`: fill them in, or delete the row";
        let mut unstated = Vec::new();
        for (at, row) in sheet.rows() {
            let mut cells = [None; 3];
            for (column, cell) in sheet.cells(&row, &at)? {
                match COLUMNS.iter().position(|key| *key == column.key) {
                    Some(index) if cells[index].is_none() => cells[index] = Some((column.notation, cell)),
                    None if column.key == "id" => {}
                    _ => {
                        return Err(sheet.header_line().error(format!(
                            "the column `{}` is not expected: a table of distances has the columns `from`, `to` and \
                             `distance`, or one column for each place",
                            column.key
                        )));
                    }
                }
            }
            let [Some((_, from)), Some((_, to)), length] = cells else { return Err(at.error(incomplete)) };
            let way = length.map_or(Ok(Way::Unstated), |(notation, text)| Way::of_text(text, notation));
            if way == Ok(Way::Unstated) {
                unstated.push((self.place(from, &at)?, self.place(to, &at)?, at));
            } else {
                self.add(from, to, way, &at)?;
            }
        }
        // Such a row may be a lane whose length was forgotten.
        match unstated.iter().find(|(from, to, _)| from != to && !self.lengths.contains_key(&(*to, *from))) {
            Some((_, _, at)) => Err(at.error(incomplete)),
            None => Ok(()),
        }
    }

    fn square(&mut self, square: &Square<'_>) -> Result<()> {
        let (header, mut columns, mut rows) = (square.header_line(), BTreeSet::new(), BTreeSet::new());
        for name in square.places() {
            if !columns.insert(self.place(name, &header)?) {
                return Err(header.error(format!("the place `{name}` has two columns: rename or delete one")));
            }
        }
        square.for_each_row(|row| {
            rows.insert(self.place(row.from, row.at)?);
            for (to, text, notation) in row.cells {
                self.add(row.from, to, Way::of_text(text, notation), row.at)?;
            }
            Ok(())
        })?;
        // Without `[places]`, a misspelt heading would become a further place.
        match rows.symmetric_difference(&columns).next().filter(|_| self.declares_places) {
            Some(&place) => {
                let Label { text, at, .. } = self.places.label(place);
                let (has, lacks) = if rows.contains(&place) { ("row", "column") } else { ("column", "row") };
                Err(at.error(format!(
                    "the place `{text}` has a {has}, but no {lacks}: check its spelling, or add one"
                )))
            }
            None => Ok(()),
        }
    }

    fn tables(&mut self, node: &Node) -> Result<()> {
        for origin in entries(node)? {
            for Entry { key, node } in entries(&origin.node)? {
                let way = match &node.value {
                    Value::Null => Ok(Way::Closed),
                    Value::Text(text) => Way::of_text(text, Notation::PLAIN),
                    other => number(other, Quantity::Length).map(Way::Open),
                };
                self.add(&origin.key, key, way, &node.at)?;
            }
        }
        Ok(())
    }

    fn add(&mut self, from: &str, to: &str, way: Parsed<Way>, at: &Origin) -> Result<()> {
        let wrong = |problem: String| at.error(format!("the distance from `{from}` to `{to}` {problem}"));
        let ends = (self.place(from, at)?, self.place(to, at)?);
        let length = match way.map_err(wrong)? {
            Way::Open(length) if !(0.0..=LARGEST).contains(&length) => {
                return Err(wrong(format!(
                    "must be between 0 and {LARGEST}: write `null` if there is no lane in this direction"
                )));
            }
            Way::Open(length) => Some(if length < SMALLEST { SHORTEST_MOVE } else { length }),
            Way::Closed => None,
            Way::Unstated => return Ok(()),
        };
        if ends.0 == ends.1 {
            return Ok(());
        }
        if self.lengths.len() == MOST_ENTRIES {
            return Err(at.error(format!("a site can have at most {MOST_ENTRIES} distances")));
        }
        match self.lengths.insert(ends, (length, at.line)) {
            Some((other, line)) if other != length => {
                let [length, other] =
                    [length, other].map(|it| it.map_or("`null`".into(), |it| it.to_string()));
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
        if self.declares_places {
            match self.places.index_of(&label) {
                Some(first) => label.check_spelling(self.places.label(first), "place")?,
                None => self.places.add(label.clone(), Node { at: at.clone(), value: Value::Null })?,
            }
        }
        let place = self.places.find(&label, self.top)?;
        self.known.insert(text.to_owned(), place);
        Ok(place)
    }

    /// Whether, in some order of the places, every entry on one side of the diagonal is `null`. Programs write a symmetric
    /// table in this way.
    fn has_null_triangle(&self, lanes: &[Lane]) -> bool {
        let places = BTreeSet::from_iter(self.known.values()).len();
        let closed = self.lengths.iter().filter(|(_, (length, _))| length.is_none());
        let pairs = BTreeSet::from_iter(closed.map(|(&(a, b), _)| (a.min(b), a.max(b))));
        pairs.len() == places * (places - 1) / 2 && !has_cycle(self.places.iter().count(), lanes)
    }
}

/// Removes the places that no lane leads to, until only cycles are left.
fn has_cycle(places: usize, lanes: &[Lane]) -> bool {
    let (mut entering, mut next) = (vec![0; places], vec![Vec::new(); places]);
    for lane in lanes {
        entering[lane.to] += 1;
        next[lane.from].push(lane.to);
    }
    let mut open = Vec::from_iter((0..places).filter(|&place| entering[place] == 0));
    while let Some(place) = open.pop() {
        for &to in &next[place] {
            entering[to] -= 1;
            if entering[to] == 0 {
                open.push(to);
            }
        }
    }
    entering.iter().any(|count| *count > 0)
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

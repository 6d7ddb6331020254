//! A square table of distances in a CSV file: the header names the places, and so does the first cell of each row.

use std::path::Path;

use csv::StringRecord;

use super::csv::{Column, Sheet, check_last_row, heading};
use super::keys::is_remark;
use super::number::{Notation, Parsed, Quantity};
use crate::error::{Origin, Result};

/// The key of the column that names the rows.
const ROW_NAMES: &str = "from";

pub(crate) struct Square<'t>(Sheet<'t>);

/// The lanes from one place.
pub(crate) struct SquareRow<'r> {
    pub at: &'r Origin,
    pub from: &'r str,
    /// The filled cells, each with the place of its column and the notation of its number.
    pub cells: Vec<(&'r str, &'r str, Notation)>,
}

impl<'t> Square<'t> {
    /// `None` if no row names the places with which the rows below it begin.
    pub fn new(file: &Path, text: &'t str, most_rows: usize) -> Result<Option<Square<'t>>> {
        let position = |rows: &[StringRecord]| {
            // A title has at most a label and a value.
            let is_wide =
                |row: &StringRecord| row.iter().skip(1).filter(|it| !it.trim().is_empty()).count() > 1;
            let index = rows.iter().position(is_wide)?;
            let below = rows[index + 1..].iter().filter(|row| !row.as_slice().trim().is_empty());
            corner(&rows[index], &Vec::from_iter(below.take(2).cloned())).map(|_| index)
        };
        let Some((sheet, header)) = Sheet::find(file, text, position) else { return Ok(None) };
        let Some(corner) = corner(&header, &Vec::from_iter(sheet.rows().take(2).map(|(_, row)| row))) else {
            return Ok(None);
        };
        let unit = unit(&header[corner]).map_err(|problem| {
            sheet.header_line().error(format!("the first heading, `{}`, {problem}", header[corner].trim()))
        })?;
        let notation = Notation { unit, ..Notation::UNKNOWN };
        let column = |(index, cell): (usize, &str)| Column {
            key: if index == corner { ROW_NAMES } else { cell.trim() }.to_owned(),
            quantity: (index > corner).then_some(Quantity::Length),
            notation,
        };
        Ok(Some(Square(sheet.with_columns(header.iter().enumerate().map(column).collect(), most_rows)?)))
    }

    pub(crate) fn header_line(&self) -> Origin {
        self.0.header_line()
    }

    /// The places that the header names.
    pub fn places(&self) -> impl Iterator<Item = &str> {
        let columns = self.0.columns.iter().filter(|column| column.quantity.is_some());
        columns.map(|column| column.key.as_str()).filter(|key| !key.is_empty() && !is_remark(key))
    }

    pub(crate) fn for_each_row(&self, mut visit: impl FnMut(SquareRow<'_>) -> Result<()>) -> Result<()> {
        let mut rows = self.0.rows().peekable();
        while let Some((at, row)) = rows.next() {
            let (mut from, mut cells) = (None, Vec::new());
            for (column, cell) in self.0.cells(&row, &at)? {
                if column.quantity.is_some() {
                    cells.push((column.key.as_str(), cell, column.notation));
                } else if column.key == ROW_NAMES {
                    from = Some(cell);
                }
            }
            let from =
                from.ok_or_else(|| at.error("this row names no place: fill it in, or delete the row"))?;
            if rows.peek().is_none() {
                check_last_row(from, &at)?;
            }
            visit(SquareRow { at: &at, from, cells })?;
        }
        Ok(())
    }
}

/// The index of the column in which one of the rows has a name that the header has further right.
fn corner(header: &StringRecord, rows: &[StringRecord]) -> Option<usize> {
    let names = Vec::from_iter(header.iter().map(|cell| cell.trim().to_lowercase()));
    let has_names = |&index: &usize| {
        let mut cells = rows.iter().filter_map(|row| row.get(index)).map(|cell| cell.trim().to_lowercase());
        cells.any(|cell| !cell.is_empty() && names[index + 1..].contains(&cell))
    };
    // A table of bare numbers repeats its first row in its first column too.
    (0..names.len()).find(has_names).filter(|&index| names[index].parse::<f64>().is_err())
}

/// The size of the unit that the corner of the table gives, as in `km` or `distance (km)`.
fn unit(corner: &str) -> Parsed<f64> {
    let (key, unit) = heading(corner);
    let words = Vec::from_iter(key.split(|it: char| !it.is_alphabetic()).filter(|word| !word.is_empty()));
    if words.first() == Some(&"to") {
        return Err(
            "puts the destinations into the rows: each row must have the distances from one place".into()
        );
    }
    let is_other_unit = |word: &&str| {
        ["time", "times", "duration", "durations", "mi", "miles", "ft", "feet", "cm", "mm"].contains(word)
            || *word != "m" && Quantity::Time.factor(word).is_ok()
    };
    match unit.or(words.iter().copied().find(is_other_unit)) {
        Some(unit) => Quantity::Length.factor(unit),
        None => Ok(words.iter().find_map(|word| Quantity::Length.factor(word).ok()).unwrap_or(1.0)),
    }
}

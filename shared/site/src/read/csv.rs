//! CSV, as spreadsheets save it: with any usual separator, a title above the header, and empty rows and columns.

use std::path::Path;
use std::rc::Rc;

use csv::{ReaderBuilder, StringRecord};

use super::keys::{is_remark, plain_key};
use super::number::{Notation, Quantity, decimal_mark};
use super::tree::{Entry, Node, Value};
use crate::error::{Origin, Result};

const SEPARATORS: [u8; 4] = *b"|\t;,";
/// The header must be among this many rows at the top.
const MOST_TITLE_ROWS: usize = 20;

/// What spreadsheets call a last row of sums.
const TOTALS: [&str; 18] = [
    "total",
    "totals",
    "grand total",
    "subtotal",
    "sum",
    "summe",
    "gesamt",
    "gesamtergebnis",
    "ergebnis",
    "razem",
    "suma",
    "totale",
    "totaal",
    "somme",
    "итого",
    "всего",
    "合計",
    "合计",
];

/// A file whose header has been found.
pub(crate) struct Sheet<'t> {
    file: Rc<Path>,
    text: &'t str,
    separator: u8,
    /// The number of rows down to the header, and its line.
    top: (usize, usize),
    pub columns: Vec<Column>,
}

pub(crate) struct Column {
    /// In lower case and without its unit. The heading of a place in a square table is as it was written.
    pub key: String,
    /// What its numbers measure, if it has numbers.
    pub quantity: Option<Quantity>,
    pub notation: Notation,
}

impl<'t> Sheet<'t> {
    /// A table whose header is the first row that has `least` of the `leading` keys. `most_rows` limits the rows below it.
    pub fn with_keys(
        file: &Path,
        text: &'t str,
        (leading, least): (&[&str], usize),
        most_rows: usize,
    ) -> Result<Option<Sheet<'t>>> {
        let is_header = |row: &StringRecord| {
            row.iter().filter(|cell| leading.contains(&heading(cell).0.as_str())).count() >= least
        };
        let Some((sheet, header)) = Sheet::find(file, text, |rows| rows.iter().position(is_header)) else {
            return Ok(None);
        };
        let at = sheet.header_line();
        sheet.check_quotes(&header, &at)?;
        let mut columns = Vec::new();
        for cell in &header {
            let (key, unit) = heading(cell);
            let quantity = Quantity::of(&key);
            let unit = match (unit, quantity) {
                (Some(unit), Some(quantity)) => quantity
                    .factor(unit)
                    .map_err(|problem| at.error(format!("the column `{key}` {problem}")))?,
                _ => 1.0,
            };
            columns.push(Column { key, quantity, notation: Notation { unit, ..Notation::UNKNOWN } });
        }
        sheet.with_columns(columns, most_rows).map(Some)
    }

    /// A sheet without columns, and its header. `position` finds that among the first rows, for one separator.
    pub(super) fn find(
        file: &Path,
        text: &'t str,
        position: impl Fn(&[StringRecord]) -> Option<usize>,
    ) -> Option<(Sheet<'t>, StringRecord)> {
        let headers = SEPARATORS.into_iter().filter_map(|separator| {
            let (lines, mut rows): (Vec<_>, Vec<_>) = rows(text, separator).take(MOST_TITLE_ROWS).unzip();
            let index = position(&rows)?;
            Some((separator, (index + 1, lines[index]), rows.swap_remove(index)))
        });
        let (separator, top, header) = headers.max_by_key(|(_, _, header)| header.len())?;
        Some((Sheet { file: Rc::from(file), text, separator, top, columns: Vec::new() }, header))
    }

    /// Checks the rows, and learns the decimal mark from them.
    pub(super) fn with_columns(mut self, columns: Vec<Column>, most_rows: usize) -> Result<Sheet<'t>> {
        self.columns = columns;
        let mut numbers = String::new();
        for (index, (at, row)) in self.rows().enumerate() {
            if index == most_rows {
                return Err(at.error(format!("this table can have at most {most_rows} rows")));
            }
            self.check_quotes(&row, &at)?;
            for (cell, _) in row.iter().zip(&self.columns).filter(|(_, column)| column.quantity.is_some()) {
                numbers.extend([cell, " "]);
            }
        }
        let mark = decimal_mark(&numbers);
        for column in &mut self.columns {
            column.notation.mark = mark;
        }
        Ok(self)
    }

    pub(crate) fn header_line(&self) -> Origin {
        Origin { file: self.file.clone(), line: self.top.1 }
    }

    /// The rows below the header, without empty ones and comments.
    pub fn rows(&self) -> impl Iterator<Item = (Origin, StringRecord)> {
        let has_content = |(_, row): &(usize, StringRecord)| {
            let is_comment = row.get(0).is_some_and(|first| first.trim_start().starts_with('#'));
            row.iter().skip(usize::from(is_comment)).any(|cell| !cell.trim().is_empty())
        };
        let rows = rows(self.text, self.separator).skip(self.top.0).filter(has_content);
        rows.map(|(line, row)| (Origin { file: self.file.clone(), line }, row))
    }

    /// The filled cells of a row, without remarks.
    pub fn cells<'r>(&self, row: &'r StringRecord, at: &Origin) -> Result<Vec<(&Column, &'r str)>> {
        let mut cells = Vec::new();
        for (index, cell) in row.iter().map(str::trim).enumerate().filter(|(_, cell)| !cell.is_empty()) {
            match self.columns.get(index).filter(|column| !column.key.is_empty()) {
                Some(column) if is_remark(&column.key) => {}
                Some(column) => cells.push((column, cell)),
                // pandas and R write the numbers of the rows in a first column without a heading.
                None if index == 0 && cell.parse::<usize>().is_ok() => {}
                None => {
                    return Err(at.error(format!(
                        "`{cell}` is in column {}, which has no heading: add one, or put quotation marks around a cell \
                         that contains the separator",
                        index + 1
                    )));
                }
            }
        }
        Ok(cells)
    }

    /// The rows under their names. Each row is a table of its filled cells.
    pub fn entries(&self) -> Result<Vec<Entry>> {
        let naming = if self.columns.iter().any(|column| column.key == "name") { "name" } else { "id" };
        let mut entries = Vec::new();
        for (at, row) in self.rows() {
            let (mut name, mut cells) = (None, Vec::new());
            for (column, cell) in self.cells(&row, &at)? {
                if column.key == naming && name.is_none() {
                    name = Some(cell.to_owned());
                } else if column.key != "id" {
                    let value = Value::Cell(cell.to_owned(), column.notation);
                    cells.push(Entry { key: column.key.clone(), node: Node { at: at.clone(), value } });
                }
            }
            let Some(key) = name else {
                return Err(at.error(format!("this row has no `{naming}`: fill it in, or delete the row")));
            };
            entries.push(Entry { key, node: Node { at, value: Value::Table(cells) } });
        }
        if let [_, .., Entry { key, node }] = &entries[..] {
            check_last_row(key, &node.at)?;
        }
        Ok(entries)
    }

    /// The CSV reader takes everything after an opening quotation mark for one cell, up to any other or the end of the file.
    fn check_quotes(&self, row: &StringRecord, at: &Origin) -> Result<()> {
        let separator = char::from(self.separator);
        let rest = &self.text[row.position().map_or(0, |it| it.byte() as usize)..];
        let is_row = |line: &str| {
            self.columns.len() > 2
                && line.matches(separator).count() + 1 == self.columns.len()
                && !line.contains(&format!("{separator} "))
        };
        for cell in row.iter().filter(|cell| cell.contains(['\n', separator])) {
            let is_closed = rest.contains(&format!("\"{}\"", cell.replace('"', "\"\"")));
            if !is_closed || cell.lines().skip(1).any(is_row) {
                let start = String::from_iter(cell.chars().take_while(|it| *it != '\n').take(30));
                return Err(at.error(format!(
                    "the quotation mark before `{start}` is not closed at the end of its cell, so the cell swallows what \
                     follows: close it, or remove it"
                )));
            }
        }
        Ok(())
    }
}

pub(super) fn check_last_row(name: &str, at: &Origin) -> Result<()> {
    if !TOTALS.contains(&name.to_lowercase().trim_end_matches(':')) {
        return Ok(());
    }
    Err(at.error(format!(
        "the last row, `{name}`, seems to be a sum: delete it, or move it up if `{name}` is a name"
    )))
}

/// The key and the unit of a heading such as `Takes (s)`.
pub(super) fn heading(cell: &str) -> (String, Option<&str>) {
    let cell = cell.trim();
    match cell.strip_suffix([')', ']']).and_then(|open| open.split_once(['(', '['])) {
        Some((key, unit)) => (plain_key(key), Some(unit)),
        None => (plain_key(cell), None),
    }
}

/// Each row with the line on which it begins.
fn rows(text: &str, separator: u8) -> impl Iterator<Item = (usize, StringRecord)> {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true);
    // The reader cannot fail: the text is in memory, is valid UTF-8, and may have rows of any length.
    builder.from_reader(text.as_bytes()).into_records().map_while(|row| row.ok()).map(move |row| {
        let (line, byte) = row.position().map_or((1, 0), |at| (at.line() as usize, at.byte() as usize));
        // The reader's position is before the blank lines that it skips.
        let blank_lines = text.as_bytes()[byte..].iter().take_while(|byte| **byte == b'\n').count();
        (line + blank_lines, row)
    })
}

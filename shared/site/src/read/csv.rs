//! CSV, as spreadsheets save it: with any usual separator, a title above the header, and empty rows and columns.

use std::path::Path;
use std::rc::Rc;

use csv::{ReaderBuilder, StringRecord, Trim};

use super::tree::{Entry, Node, Value};
use crate::error::{Origin, Result};

const SEPARATORS: [u8; 4] = *b"|\t;,";
/// The header must be among this many rows at the top.
const MOST_TITLE_ROWS: usize = 20;

/// Columns for people. Any other unknown column is refused, since it may be a key under another name.
const REMARKS: [&str; 7] = ["note", "notes", "comment", "comments", "remark", "remarks", "description"];

/// The rows under their names. Each row is a table of its filled cells.
pub(super) fn parse(file: &Rc<Path>, text: &str) -> Result<Vec<Entry>> {
    let origin = |line| Origin { file: file.clone(), line };
    let headers = SEPARATORS.into_iter().filter_map(|separator| {
        let (index, (_, header)) = rows(text, separator)
            .take(MOST_TITLE_ROWS)
            .enumerate()
            .find(|(_, (_, row))| row.iter().any(is_name))?;
        Some((separator, index, header))
    });
    let Some((separator, index, header)) = headers.max_by_key(|(_, _, header)| header.len()) else {
        return Err(origin(1)
            .error("there is no `name` column: start the file with a header such as `name,at,takes`"));
    };
    let mut entries = Vec::new();
    for (line, row) in rows(text, separator).skip(index + 1) {
        let is_comment =
            row.get(0).is_some_and(|first| first.starts_with('#')) && row.iter().skip(1).all(str::is_empty);
        if !is_comment && !row.iter().all(str::is_empty) {
            entries.push(entry(&header, &row, separator, origin(line))?);
        }
    }
    Ok(entries)
}

fn is_name(heading: &str) -> bool {
    heading.eq_ignore_ascii_case("name")
}

/// Each row with the line on which it begins.
fn rows(text: &str, separator: u8) -> impl Iterator<Item = (usize, StringRecord)> {
    let mut builder = ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true).trim(Trim::All);
    // The reader cannot fail: the text is in memory, is valid UTF-8, and may have rows of any length.
    builder.from_reader(text.as_bytes()).into_records().map_while(|row| row.ok()).map(move |row| {
        let (line, byte) = row.position().map_or((1, 0), |at| (at.line() as usize, at.byte() as usize));
        // The reader's position is before the blank lines that it skips.
        let blank_lines = text.as_bytes()[byte..].iter().take_while(|byte| **byte == b'\n').count();
        (line + blank_lines, row)
    })
}

fn entry(header: &StringRecord, row: &StringRecord, separator: u8, at: Origin) -> Result<Entry> {
    let (mut name, mut cells) = (None, Vec::new());
    for (column, cell) in row.iter().enumerate().filter(|(_, cell)| !cell.is_empty()) {
        let heading = header.get(column).unwrap_or_default();
        // pandas and R write the numbers of the rows in a first column without a heading.
        if heading.is_empty() && column == 0 && cell.parse::<usize>().is_ok() {
            continue;
        }
        if REMARKS.iter().any(|remark| remark.eq_ignore_ascii_case(heading)) {
            continue;
        }
        if heading.is_empty() {
            return Err(at.error(format!(
                "`{cell}` is in column {}, which has no heading: add one, or put quotation marks around a cell that \
                 contains the separator",
                column + 1
            )));
        }
        if is_name(heading) && name.is_none() {
            name = Some(cell.to_owned());
            continue;
        }
        let value = if separator == b';' { Value::CommaText(cell.into()) } else { Value::Text(cell.into()) };
        cells.push(Entry { key: heading.to_owned(), node: Node { at: at.clone(), value } });
    }
    match name {
        Some(key) => Ok(Entry { key, node: Node { at, value: Value::Table(cells) } }),
        None => Err(at.error("this row has no `name`: fill it in, or delete the row")),
    }
}

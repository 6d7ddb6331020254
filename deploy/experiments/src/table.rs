//! The table type of all experiments, rendered as text, Markdown, LaTeX or HTML, and the writer of their CSV files.

mod latex;
mod narrow;

use std::ops::Range;

use console::{Alignment, measure_text_width, pad_str};
use lamma_plot::escaped as markup;
use serde_json::Value;

use self::latex::escaped;
pub(crate) use self::narrow::wrapped;

/// LaTeX that typesets box 0, which holds the table, shrunk to the line's width if it is wider.
const FIT: &str = "\\ifdefined\\resizebox\\ifdim\\wd0>\\linewidth\\sbox0{\\resizebox{\\linewidth}{!}{\\usebox0}}\\fi\\fi\\usebox0\n";

/// LaTeX never breaks a box across pages, so a table with more rows is divided.
const ROWS_PER_BOX: usize = 40;

/// Rows under their heads.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// The title above the table.
    pub title: String,
    /// The heads of the columns.
    pub heads: Vec<&'static str>,
    /// Names above the last columns, each with how many it spans.
    pub groups: Vec<(String, usize)>,
    /// The rows.
    pub rows: Vec<Vec<String>>,
    /// The notes below the table.
    pub notes: Vec<String>,
}

impl Table {
    fn width(&self, column: usize) -> usize {
        let cells = self.rows.iter().filter_map(|row| row.get(column)).map(|cell| measure_text_width(cell));
        cells.chain(self.heads.get(column).map(|head| measure_text_width(head))).max().unwrap_or(0)
    }

    /// Each group with its columns.
    fn spans(&self) -> impl Iterator<Item = (&str, Range<usize>)> {
        let mut end = self.heads.len().saturating_sub(self.groups.iter().map(|(_, count)| count).sum());
        self.groups.iter().map(move |(name, count)| {
            end += count;
            (name.as_str(), end - count..end)
        })
    }

    /// For a terminal: figures to the right, words to the left.
    pub fn text(&self) -> String {
        let mut out = format!("{}\n", self.title);
        let widths: Vec<usize> = (0..self.heads.len()).map(|column| self.width(column)).collect();
        if !self.groups.is_empty() {
            let named = |line: String, (name, columns): (&str, Range<usize>)| {
                let before: usize = widths[..columns.start].iter().map(|width| width + 2).sum();
                format!("{}  {name}", pad_str(&line, before, Alignment::Left, None))
            };
            out += &(self.spans().fold(String::new(), named) + "\n");
        }
        let heads: Vec<String> = self.heads.iter().map(ToString::to_string).collect();
        for (number, row) in std::iter::once(&heads).chain(&self.rows).enumerate() {
            let mut line = String::new();
            for (column, (cell, &width)) in row.iter().zip(&widths).enumerate() {
                let figure = if number == 0 { self.is_figures(column) } else { is_figure(cell) };
                line += &padded(cell, width, figure);
            }
            out.push_str(line.trim_end());
            out.push('\n');
        }
        for note in &self.notes {
            out += &format!("{note}\n");
        }
        out
    }

    fn is_figures(&self, column: usize) -> bool {
        self.rows.first().and_then(|row| row.get(column)).is_some_and(|cell| is_figure(cell))
    }

    /// As a Markdown table.
    pub fn markdown(&self) -> String {
        let line = |cells: Vec<String>| format!("| {} |\n", cells.join(" | "));
        let mut out = format!("**{}**\n\n", unmarked(&self.title));
        let mut heads: Vec<String> = self.heads.iter().map(ToString::to_string).collect();
        for (name, columns) in self.spans() {
            heads[columns.start].insert_str(0, &format!("{}: ", unmarked(name)));
        }
        out += &line(heads);
        out += &line(
            (0..self.heads.len()).map(|i| if self.is_figures(i) { "--:" } else { "---" }.into()).collect(),
        );
        for row in &self.rows {
            out += &line(row.iter().map(|cell| unmarked(cell)).collect());
        }
        for note in &self.notes {
            out += &format!("\n{}\n", unmarked(note));
        }
        out
    }

    /// For a paper: `booktabs` draws the lines, and `graphicx`, if loaded, shrinks a table that is wider than the text.
    pub fn latex(&self) -> String {
        let notes = String::from_iter(
            self.notes.iter().map(|note| format!("% {}\n", note.replace(['\n', '\r'], " "))),
        );
        let mut parts = self.rows.chunks(ROWS_PER_BOX);
        let first = self.latex_box(&self.title, parts.next().unwrap_or_default());
        let continued = format!("{} (continued)", self.title);
        parts.fold(notes + &first, |out, rows| out + "\n" + &self.latex_box(&continued, rows))
    }

    fn latex_box(&self, title: &str, rows: &[Vec<String>]) -> String {
        let columns: String =
            (0..self.heads.len()).map(|i| if self.is_figures(i) { 'r' } else { 'l' }).collect();
        let line = |cells: Vec<String>| format!("{} \\\\\n", cells.join(" & "));
        let mut out = String::new();
        if !title.is_empty() {
            out += &format!("\\noindent{{\\small {}}}\\par\\nobreak\n", escaped(title));
        }
        out += &format!(
            "\\noindent\\sbox0{{\\small\\setlength{{\\tabcolsep}}{{4pt}}%\n\\begin{{tabular}}{{{columns}}}\n\\toprule\n"
        );
        if let Some((_, first)) = self.spans().next() {
            let above = |(name, columns): (&str, Range<usize>)| {
                format!("\\multicolumn{{{}}}{{c}}{{{}}}", columns.len(), escaped(name))
            };
            out +=
                &line(vec![String::new(); first.start].into_iter().chain(self.spans().map(above)).collect());
            for (_, columns) in self.spans() {
                out += &format!("\\cmidrule(lr){{{}-{}}}\n", columns.start + 1, columns.end);
            }
        }
        out += &line(self.heads.iter().map(|head| escaped(head)).collect());
        out += "\\midrule\n";
        rows.iter().for_each(|row| out += &line(row.iter().map(|cell| escaped(cell)).collect()));
        out + "\\bottomrule\n\\end{tabular}}%\n" + FIT
    }

    /// As an HTML table, without the groups.
    pub(crate) fn html(&self) -> String {
        let line = |tag: &str, cells: &mut dyn Iterator<Item = &str>| {
            let cell = |(column, text): (usize, &str)| {
                let class = if self.is_figures(column) { " class=\"number\"" } else { "" };
                format!("<{tag}{class}>{}</{tag}>", markup(text))
            };
            format!("<tr>{}</tr>\n", String::from_iter(cells.enumerate().map(cell)))
        };
        let head = line("th", &mut self.heads.iter().copied());
        let rows =
            String::from_iter(self.rows.iter().map(|row| line("td", &mut row.iter().map(String::as_str))));
        let notes = String::from_iter(
            self.notes.iter().map(|note| format!("<p class=\"note\">{}</p>\n", markup(note))),
        );
        format!(
            "<h3>{}</h3>\n<div class=\"scroll\"><table>\n{head}{rows}</table></div>\n{notes}",
            markup(&self.title)
        )
    }
}

/// A cell with the gap before it. `format!` would pad by characters, of which some take two columns.
fn padded(cell: &str, width: usize, is_right: bool) -> String {
    format!("  {}", pad_str(cell, width, if is_right { Alignment::Right } else { Alignment::Left }, None))
}

fn is_figure(cell: &str) -> bool {
    cell.starts_with(|c: char| c.is_ascii_digit() || matches!(c, '-' | '+' | '<'))
        && !cell.contains(char::is_alphabetic)
}

/// A CSV file with these comma-separated column names. Null is an empty cell, and text that a spreadsheet would take
/// for a formula gets a leading apostrophe. `partial` output has one more column that says so.
pub fn csv(columns: &str, rows: impl Iterator<Item = Value>, partial: bool) -> String {
    let cell = |value: &Value| match value {
        Value::Null => String::new(),
        Value::String(text) if text.trim_start().starts_with(['=', '+', '-', '@']) => format!("'{text}"),
        Value::String(text) => text.clone(),
        other => other.to_string().trim_end_matches(".0").to_string(),
    };
    let mut writer = csv::WriterBuilder::new().flexible(true).from_writer(Vec::new());
    // Writing to memory does not fail.
    let _ = writer.write_record(columns.split(',').chain(partial.then_some("partial")));
    for row in rows {
        let _ = writer
            .write_record(row.as_array().into_iter().flatten().map(cell).chain(partial.then(|| "1".into())));
    }
    String::from_utf8_lossy(&writer.into_inner().unwrap_or_default()).into_owned()
}

/// Escapes text for Markdown.
fn unmarked(text: &str) -> String {
    let mut out = String::new();
    for letter in text.chars() {
        match letter {
            '\\' | '|' | '*' | '<' | '[' | '`' => out.extend(['\\', letter]),
            '\n' | '\r' => out.push(' '),
            _ => out.push(letter),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_stays_text_in_every_form() {
        let table = Table {
            title: "t*".into(),
            heads: vec!["fault", "runs"],
            rows: vec![vec!["loss 30% of a_b | c".into(), "12".into()]],
            notes: vec!["100 %".into()],
            ..Table::default()
        };
        assert_eq!(table.text(), "t*\n  fault                runs\n  loss 30% of a_b | c    12\n100 %\n");
        assert!(table.markdown().contains("| loss 30% of a_b \\| c | 12 |"), "{}", table.markdown());
        assert!(table.latex().contains("loss 30\\% of a\\_b $|$ c & 12 \\\\"), "{}", table.latex());
    }
}

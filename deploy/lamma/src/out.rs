//! Standard output that may be closed: `lamma list | head` is no fault.

use std::fmt::Display;
use std::io::{IsTerminal, Write};
use std::os::fd::AsFd;

use console::{Alignment, measure_text_width, pad_str};
use textwrap::{Options, WordSeparator, WordSplitter};

/// The width of a line where there is no terminal.
const COLUMNS: usize = 100;
/// The indentation of a continued line, which is that of the values in a result.
const HANGING: usize = 9;

/// Prints a line. A reader that has gone has seen what it wanted.
pub fn say(line: impl Display) {
    print_line(line);
}

/// As [`say`]. False if nobody reads any more.
pub fn print_line(line: impl Display) -> bool {
    writeln!(anstream::stdout(), "{}", without_high_controls(&line.to_string())).is_ok()
}

/// JSON escapes the control characters below the space only, although terminals obey DEL and the C1 controls too. These
/// are escaped here as JSON would do it, so that programs read the same text.
fn without_high_controls(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            '\u{7f}'..='\u{9f}' => escaped += &format!("\\u{:04x}", u32::from(letter)),
            _ => escaped.push(letter),
        }
    }
    escaped
}

/// Prints prose. On a terminal, long lines break between words.
pub fn say_fitted(text: &str) {
    if std::io::stdout().is_terminal() { say(fitted(text, columns())) } else { say(text) }
}

/// A table for standard output. On a terminal, it is fitted to the width.
#[cfg(feature = "experiments")]
pub fn table_text(table: &lamma_experiments::table::Table) -> String {
    terminal_columns().map_or_else(|| table.text(), |width| table.text_within(width))
}

/// The width of standard output, if that is a terminal.
pub fn terminal_columns() -> Option<usize> {
    std::io::stdout().is_terminal().then(columns)
}

/// The text with its lines broken to a width.
pub fn fitted(text: &str, width: usize) -> String {
    Vec::from_iter(text.split('\n').map(|line| broken(line, width))).join("\n")
}

/// Breaks a line, which may have colours, at spaces. A word that is too long, such as a path, stays whole.
fn broken(line: &str, width: usize) -> String {
    if measure_text_width(line) <= width {
        return line.into();
    }
    // A value begins beside its label, however long its first word is.
    let starts = line.match_indices(' ').map(|(at, _)| at + 1);
    let start = starts.take_while(|&at| measure_text_width(&line[..at]) <= HANGING).last();
    let (label, value) = line.split_at(start.unwrap_or(0));
    let hanging = " ".repeat(HANGING);
    let options = Options::new(width.saturating_sub(1))
        .initial_indent(label)
        .subsequent_indent(&hanging)
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    textwrap::fill(value, options)
}

/// The text with spaces up to a width. `format!` would pad by characters, of which some take two columns.
pub fn padded(text: &str, width: usize) -> String {
    pad_str(text, width, Alignment::Left, None).into()
}

/// How many letters a line of standard output has.
pub fn columns() -> usize {
    columns_of(std::io::stdout())
}

/// How many letters a line of a stream has.
pub fn columns_of(stream: impl AsFd) -> usize {
    let size = rustix::termios::tcgetwinsize(stream);
    size.map(|size| usize::from(size.ws_col)).ok().filter(|columns| *columns > 0).unwrap_or(COLUMNS)
}

/// The words in as few lines of that width as they need; a word that is longer has a line of its own.
pub fn wrap(words: &[String], between: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words {
        match lines.last_mut() {
            Some(line) if measure_text_width(line) + between.len() + measure_text_width(word) < width => {
                line.push_str(between);
                line.push_str(word);
            }
            Some(line) => {
                line.push_str(between.trim_end());
                lines.push(word.clone());
            }
            None => lines.push(word.clone()),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_breaks_between_words_and_colours_take_no_room() {
        let line = "\u{1b}[1mgoal\u{1b}[0m     two facts are /missing/from/this/state";
        assert_eq!(broken(line, 60), line);
        let lines = "\u{1b}[1mgoal\u{1b}[0m     two facts\n         are\n         /missing/from/this/state";
        assert_eq!(broken(line, 20), lines);
        assert_eq!(broken("report   /a/very-long/path x", 12), "report   /a/very-long/path\n         x");
    }

    #[test]
    fn wide_characters_take_two_columns() {
        assert_eq!(broken("goal     仓库 入口 东侧", 20), "goal     仓库 入口\n         东侧");
        assert_eq!(wrap(&["仓库".into(), "入口".into()], ", ", 8), ["仓库,", "入口"]);
        assert_eq!(padded("仓库", 6), "仓库  ");
    }

    #[test]
    fn long_lists_go_on_in_the_next_line() {
        let words: Vec<String> = ["one", "two", "three", "seventeen", "x"].map(String::from).into();
        assert_eq!(wrap(&words, ", ", 12), ["one, two,", "three,", "seventeen,", "x"]);
        assert_eq!(wrap(&[], ", ", 12), [""; 0]);
    }
}

//! Standard output that may be closed: `lamma list | head` is no fault.

use std::fmt::Display;
use std::io::{IsTerminal, Write};
use std::os::fd::AsFd;

use anstream::adapter::strip_str;
use lamma_experiments::table::Table;

/// The width of a line where there is no terminal.
const COLUMNS: usize = 100;
/// The indentation of a continued line, which is that of the values in a result.
const HANGING: usize = 9;

/// Prints a line. A reader that has gone has seen what it wanted.
pub fn say(line: impl Display) {
    let _ = writeln!(anstream::stdout(), "{line}");
}

/// Prints prose. On a terminal, long lines break between words.
pub fn say_fitted(text: &str) {
    if std::io::stdout().is_terminal() { say(fitted(text, columns())) } else { say(text) }
}

/// A table for standard output. On a terminal, it is fitted to the width.
pub fn table_text(table: &Table) -> String {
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
    if strip_str(line).to_string().chars().count() <= width {
        return line.into();
    }
    let (mut out, mut column) = (String::new(), 0);
    for word in line.split_inclusive(' ') {
        let length = strip_str(word.trim_end()).to_string().chars().count();
        if length > 0 && column > HANGING && column + length >= width {
            out.truncate(out.trim_end().len());
            out.push('\n');
            out.push_str(&" ".repeat(HANGING));
            column = HANGING;
        }
        out.push_str(word);
        column += length + 1;
    }
    out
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
            Some(line) if (line.chars().count() + between.len() + word.chars().count()) < width => {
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
    }

    #[test]
    fn long_lists_go_on_in_the_next_line() {
        let words: Vec<String> = ["one", "two", "three", "seventeen", "x"].map(String::from).into();
        assert_eq!(wrap(&words, ", ", 12), ["one, two,", "three,", "seventeen,", "x"]);
        assert_eq!(wrap(&[], ", ", 12), [""; 0]);
    }
}

//! JSON objects in a file as people save them: one a line, spread over many lines, or in a list.
//!
//! What hand-written files have beside JSON is passed over: comments, a comma behind the last item, the fences of a chat.
//! A record that is broken does not take the others with it: it ends where the next begins that is indented no more.

use std::borrow::Cow;
use std::fmt;

use serde::de::{DeserializeOwned, IgnoredAny};

use crate::nearest;

/// So many broken records may go on for many lines. In a file with more, each is at most a line, so that reading stays
/// linear.
const BROKEN: usize = 20;

/// A record, and where it stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record<'t> {
    /// The line it begins in, from 1.
    pub line: usize,
    /// Its first byte in the file.
    pub start: usize,
    /// Its text, as long as in the file, with blanks for what is no JSON.
    pub text: Cow<'t, str>,
    /// The bytes before it in its line.
    indent: usize,
}

/// What is wrong with a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Flaw {
    /// From 1.
    pub line: usize,
    /// From 1; absent where the record is well-formed but says something impossible.
    pub column: Option<usize>,
    /// In words, with what to do.
    pub what: String,
}

impl fmt::Display for Flaw {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.column {
            Some(column) => write!(f, "line {}, column {column}: {}", self.line, self.what),
            None => write!(f, "line {}: {}", self.line, self.what),
        }
    }
}

impl Record<'_> {
    /// What it says, or what is wrong with it.
    pub fn read<T: DeserializeOwned>(&self) -> Result<T, Flaw> {
        serde_json::from_str(&self.text).map_err(|error| {
            let first = error.line() <= 1;
            Flaw {
                line: self.line + error.line().saturating_sub(1),
                column: Some(error.column() + if first { self.indent } else { 0 }),
                what: explain(&error),
            }
        })
    }
}

/// The records of a text, in order. Commas between them and brackets around them are passed over.
pub fn records(text: &str) -> Vec<Record<'_>> {
    let mut found = Vec::new();
    let (mut at, mut line, mut counted, mut broken) = (0, 1, 0, 0);
    let between = |c: char| c.is_whitespace() || ",[]\u{feff}".contains(c);
    let (written, blanked) = (text, blanked(text));
    let text = blanked.as_str();
    loop {
        at += text[at..].len() - text[at..].trim_start_matches(between).len();
        if at == text.len() {
            return found;
        }
        line += text[counted..at].matches('\n').count();
        counted = at;
        let rest = if broken < BROKEN { &text[at..] } else { first_line(&text[at..]) };
        let mut values = serde_json::Deserializer::from_str(rest).into_iter::<IgnoredAny>();
        let length = match values.next() {
            Some(Ok(_)) => values.byte_offset(),
            _ => {
                broken += 1;
                up_to_the_next(text, at).min(rest.len())
            }
        };
        let indent = at - line_start(text, at);
        let own = text[at..at + length].trim_end();
        let as_written = &written[at..at + own.len()];
        let text = if own == as_written { as_written.into() } else { own.to_owned().into() };
        found.push(Record { line, start: at, text, indent });
        at += length;
    }
}

/// The text with blanks for what is no JSON, so that everything stays in its place.
fn blanked(text: &str) -> String {
    let mut bytes = text.as_bytes().to_vec();
    let (mut quoted, mut comma, mut at) = (false, None, 0);
    let mut line_begins = true;
    while at < bytes.len() {
        let rest = &bytes[at..];
        let comment = rest.starts_with(b"//") || line_begins && (rest[0] == b'#' || rest.starts_with(b"```"));
        match rest[0] {
            // No text of JSON goes on in the next line.
            b'\n' => (quoted, line_begins) = (false, true),
            b'\\' if quoted => at += 1,
            b'"' => (quoted, comma, line_begins) = (!quoted, None, false),
            _ if quoted => {}
            _ if comment => {
                let length = rest.iter().position(|byte| *byte == b'\n').unwrap_or(rest.len());
                bytes[at..at + length].fill(b' ');
                at += length;
                continue;
            }
            b',' => (comma, line_begins) = (Some(at), false),
            b'}' | b']' => {
                if let Some(last) = comma.take() {
                    bytes[last] = b' ';
                }
                line_begins = false;
            }
            byte if byte.is_ascii_whitespace() => {}
            _ => (comma, line_begins) = (None, false),
        }
        at += 1;
    }
    // Whole letters were replaced, so this is text still.
    String::from_utf8(bytes).unwrap_or_else(|_| text.to_owned())
}

fn first_line(text: &str) -> &str {
    text.split_inclusive('\n').next().unwrap_or(text)
}

fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |newline| newline + 1)
}

/// How long a broken record is.
fn up_to_the_next(text: &str, at: usize) -> usize {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let own = indent(&text[line_start(text, at)..]);
    let mut length = first_line(&text[at..]).len();
    for line in text[at + length..].split_inclusive('\n') {
        if line.trim_start().starts_with('{') && indent(line) <= own {
            break;
        }
        length += line.len();
    }
    length
}

/// Serde's message without its position and with the nearest key that exists.
fn explain(error: &serde_json::Error) -> String {
    let message = error.to_string();
    let message = message.rsplit_once(" at line ").map_or(message.as_str(), |(what, _)| what);
    let quoted: Vec<&str> = message.split('`').skip(1).step_by(2).collect();
    match quoted.split_first() {
        Some((given, known)) if message.starts_with("unknown field") => {
            format!(
                "unknown key `{given}`{}; valid keys are: {}",
                nearest::hint(given, known.iter().copied()),
                known.join(" ")
            )
        }
        _ => message.replace("missing field", "missing key").replace("duplicate field", "duplicate key"),
    }
}

#[cfg(test)]
mod tests {
    use std::time::Instant;

    use super::*;

    fn numbers(text: &str) -> Vec<Result<u32, usize>> {
        #[derive(serde::Deserialize)]
        struct One {
            a: u32,
        }
        records(text).iter().map(|r| r.read::<One>().map(|one| one.a).map_err(|flaw| flaw.line)).collect()
    }

    #[test]
    fn records_are_found_however_they_are_laid_out() {
        for text in [
            "{\"a\": 1}\n{\"a\": 2}\n",
            "\u{feff}{\"a\": 1}\r\n\r\n{\"a\": 2}",
            "[{\"a\": 1}, {\"a\": 2}]",
            "[\n  {\n    \"a\": 1\n  },\n  {\n    \"a\": 2\n  }\n]\n",
            "{\n\"a\": 1\n}\n{\n\"a\": 2\n}\n",
            "{\"a\": 1},\n{\"a\": 2},\n",
            "{\"a\": 1}{\"a\": 2}",
            "// mine: \u{e9}\n{\"a\": 1}\n  # {\"a\": 3}\n{\"a\": 2}",
            "```json\n[{\"a\": 1,}, {\"a\": 2, // the last\n},\n]\n```",
        ] {
            assert_eq!(numbers(text), [Ok(1), Ok(2)], "{text}");
        }
        assert_eq!(numbers(" \r\n[]"), []);
    }

    #[test]
    fn a_broken_record_leaves_the_others_whole() {
        for (text, wanted) in [
            ("{\"a\": 1}\n{\"a\": 2\n{\"a\": 3}\n", vec![Ok(1), Err(2), Ok(3)]),
            ("{\"a\": \"1}\n{\"a\": 2}\n", vec![Err(1), Ok(2)]),
            ("mine:\n{\"a\": 2}\n", vec![Err(1), Ok(2)]),
            ("{\"a\": [\n{\"a\": 2}\n", vec![Err(1), Ok(2)]),
            ("[\n  {\n    \"a\" 1\n  },\n  {\n    \"a\": 2\n  }\n]\n", vec![Err(3), Ok(2)]),
            ("{\"a\": 1}\n{\"a\": 2", vec![Ok(1), Err(2)]),
        ] {
            assert_eq!(numbers(text), wanted, "{text}");
        }
    }

    #[test]
    fn texts_keep_what_looks_like_a_comment() {
        for text in [r#"{"a": "http://x, ]"}"#, r##"{"a": "say \"# no\" // or ,}"}"##, "{\"a\":\n\"# x\"}"] {
            assert_eq!(records(text)[0].text, text);
        }
    }

    #[test]
    fn a_flood_of_broken_records_is_read_in_linear_time() {
        let start = Instant::now();
        let found = records(&"{\"a\":[\n".repeat(30_000)).len();
        println!("{found} records in {:?}", start.elapsed());
        assert_eq!(found, 30_000);
    }
}

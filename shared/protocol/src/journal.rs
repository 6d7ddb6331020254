//! What a machine must not forget, as lines of text: the format of a journal.
//!
//! ```text
//! 7c2e91d0 {"lamma_journal":1,"of":"simulator","began_us":1766584800000000}
//! 0b4fa3c8 {"judged":{…}}
//! ```
//!
//! A line is a checksum in eight hexadecimal digits, a space, the record (JSON, so that it has no line feed), and a line
//! feed. The checksum is the CRC-32 of the one before it and the record: a line that is missing, doubled or in another's
//! place shows as well as a changed one.
//!
//! A writer that is killed leaves at most the beginning of a line behind, after which nothing was said or done: such a
//! tail is cut. Anything else that does not fit is damage, and nothing is made of a damaged journal.

use serde::{Deserialize, Serialize};
use thiserror::Error;

/// The version of the format. Later programs read earlier versions.
pub const JOURNAL_VERSION: u32 = 1;

/// The first record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Head {
    /// The version of the format.
    #[serde(rename = "lamma_journal")]
    pub version: u32,
    /// Whose it is: `simulator`.
    pub of: String,
    /// When tick 0 was, in microseconds since 1970.
    pub began_us: u64,
}

/// The last record of a run that is over.
pub const END: &str = "\"end\"";

/// What is wrong with a journal.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum Damage {
    /// A line that nobody has written so.
    #[error("line {line} (byte {offset}) is damaged: {what}")]
    Line {
        /// Which, from 1.
        line: usize,
        /// Where it begins.
        offset: usize,
        /// What does not fit.
        what: &'static str,
    },
    /// Another program's, or a later version's.
    #[error("unsupported journal (expected a version {JOURNAL_VERSION} journal of the {of}): {found}")]
    Foreign {
        /// Whose journal was wanted.
        of: String,
        /// What the first line says.
        found: String,
    },
}

/// A journal as it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contents<'a> {
    /// The first record.
    pub head: Head,
    /// The others, in order.
    pub records: Vec<&'a str>,
    /// How many bytes are whole lines; what comes after them is to be cut.
    pub whole: usize,
    /// The last line's checksum, on which the next one builds.
    pub sum: u32,
}

/// Adds a record to `text` and gives the checksum that the next one builds on.
pub fn write(text: &mut String, sum: u32, record: &str) -> u32 {
    use std::fmt::Write;
    let sum = checksum(sum, record);
    // Writing to a string does not fail.
    let _ = writeln!(text, "{sum:08x} {record}");
    sum
}

fn checksum(before: u32, record: &str) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&before.to_le_bytes());
    hasher.update(record.as_bytes());
    hasher.finalize()
}

/// Reads a journal of `of`. `None` where not even its first line was finished: nothing was built on it.
pub fn read<'a>(bytes: &'a [u8], of: &str) -> Result<Option<Contents<'a>>, Damage> {
    let whole = bytes.iter().rposition(|b| *b == b'\n').map_or(0, |at| at + 1);
    let (mut records, mut sum, mut offset) = (Vec::new(), 0, 0);
    for (index, line) in bytes[..whole].split_inclusive(|b| *b == b'\n').enumerate() {
        let damage = |what| Damage::Line { line: index + 1, offset, what };
        let text = std::str::from_utf8(&line[..line.len() - 1]).map_err(|_| damage("invalid UTF-8"))?;
        let (digits, record) = text.split_once(' ').ok_or_else(|| damage("missing checksum"))?;
        let stated = u32::from_str_radix(digits, 16).map_err(|_| damage("missing checksum"))?;
        sum = checksum(sum, record);
        let as_written = digits.len() == 8 && !digits.bytes().any(|b| b.is_ascii_uppercase());
        if !as_written || stated != sum {
            return Err(damage("checksum mismatch (the checksum covers this line and all earlier lines)"));
        }
        records.push(record);
        offset += line.len();
    }
    let Some(first) = records.first() else { return Ok(None) };
    let head: Option<Head> = serde_json::from_str(first).ok();
    let head = head.filter(|head| head.version <= JOURNAL_VERSION && head.of == of);
    let head = head.ok_or_else(|| Damage::Foreign { of: of.into(), found: (*first).into() })?;
    records.remove(0);
    Ok(Some(Contents { head, records, whole, sum }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const HEAD: &str = r#"{"lamma_journal":1,"of":"simulator","began_us":7}"#;

    fn journal(records: &[&str]) -> String {
        let mut text = String::new();
        let sum = write(&mut text, 0, HEAD);
        records.iter().fold(sum, |sum, record| write(&mut text, sum, record));
        text
    }

    /// If this fails the format has changed: raise `JOURNAL_VERSION`, and read both.
    #[test]
    fn the_format_is_pinned() {
        assert_eq!(journal(&["1"]), format!("4fd42a95 {HEAD}\nbcf4de3b 1\n"));
    }

    #[test]
    fn another_program_s_journal_and_a_later_one_are_refused_by_name() {
        let mut later = String::new();
        write(&mut later, 0, &HEAD.replace(":1,", ":9,"));
        let error = read(later.as_bytes(), "simulator").unwrap_err().to_string();
        assert!(error.contains("version 1") && error.contains(":9,"), "{error}");
        assert!(matches!(read(journal(&[]).as_bytes(), "coordinator"), Err(Damage::Foreign { .. })));
    }

    #[test]
    fn a_missing_line_is_damage_of_the_one_behind_it() {
        let text = journal(&["1", "2", "3"]);
        let without: String =
            text.split_inclusive('\n').enumerate().filter(|(i, _)| *i != 2).map(|(_, l)| l).collect();
        let error = read(without.as_bytes(), "simulator").unwrap_err();
        assert!(matches!(error, Damage::Line { line: 3, .. }), "{error}");
    }

    proptest! {
        /// Wherever a writer is killed, what was whole is read, and what was not is cut.
        #[test]
        fn a_torn_tail_is_cut(records in proptest::collection::vec("[a-zé0-9{}]{0,12}", 0..6), at in 0usize..400) {
            let records: Vec<&str> = records.iter().map(String::as_str).collect();
            let text = journal(&records);
            let torn = &text.as_bytes()[..at.min(text.len())];
            let whole = torn.iter().filter(|b| **b == b'\n').count();
            match read(torn, "simulator").unwrap() {
                None => prop_assert_eq!(whole, 0),
                Some(contents) => prop_assert_eq!(contents.records, &records[..whole - 1]),
            }
        }

        /// A bit that was turned over is noticed, unless it makes a tail of the last line.
        #[test]
        fn damage_is_refused(at in 0usize..400, bit in 0u8..8) {
            let mut bytes = journal(&["1", "22", "333"]).into_bytes();
            let at = at % bytes.len();
            let last = bytes.len() - 1;
            bytes[at] ^= 1 << bit;
            if at == last {
                prop_assert_eq!(read(&bytes, "simulator").unwrap().unwrap().records, ["1", "22"]);
            } else {
                prop_assert!(read(&bytes, "simulator").is_err());
            }
        }
    }
}

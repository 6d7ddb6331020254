//! Reads a file as text.

use std::io::ErrorKind;
use std::path::Path;

use encoding_rs::{Encoding, UTF_8};
use lamma_pddl::decode_as;
use lamma_world::WorldError;

use crate::error::Result;

const MAX_FILE_MIB: u64 = 64;

/// The text of the site file itself.
pub(crate) fn read_text(file: &Path) -> Result<String> {
    read(file, UTF_8, "is not UTF-8: save the file as UTF-8")
}

/// The text of a CSV file. `encoding` is that of the site's key.
pub(crate) fn read_table(file: &Path, encoding: &'static Encoding) -> Result<String> {
    let problem = format!(
        "is not {}: the file seems to be in {} code page. Save it as \"CSV UTF-8\", or name its code page at the top of \
         the site file, as in encoding = \"windows-1252\" (western Europe, the Americas) or \"windows-1250\" (central Europe)",
        encoding.name(),
        if encoding == UTF_8 { "a" } else { "another" }
    );
    read(file, encoding, &problem)
}

/// `problem` is said of the first line that is not in the encoding.
fn read(file: &Path, encoding: &'static Encoding, problem: &str) -> Result<String> {
    let invalid = |message: String| WorldError::Invalid { path: file.to_owned(), message };
    let io = |source: std::io::Error| match source.kind() {
        ErrorKind::NotFound => invalid("there is no such file: check the path".into()),
        _ => WorldError::Io { path: file.to_owned(), source },
    };
    let metadata = file.metadata().map_err(io)?;
    if !metadata.is_file() {
        return Err(invalid("this is not a regular file: specify a site file in TOML or JSON".into()));
    }
    if metadata.len() > MAX_FILE_MIB << 20 {
        return Err(invalid(format!("the file is larger than {MAX_FILE_MIB} MiB: describe a smaller site")));
    }
    let bytes = std::fs::read(file).map_err(io)?;
    if Encoding::for_bom(&bytes).is_none() && encoding.is_ascii_compatible() {
        if bytes.contains(&0) {
            return Err(invalid("this is not a text file: save it as UTF-8, or a spreadsheet as CSV".into()));
        }
        // A code page has a letter for nearly every byte, so it would garble this file without an error.
        if encoding != UTF_8 && !bytes.is_ascii() && str::from_utf8(&bytes).is_ok() {
            return Err(invalid(format!(
                "this file is in UTF-8, but `encoding` says {}: save all tables as \"CSV UTF-8\", and remove that key",
                encoding.name()
            )));
        }
    }
    let text = decode_as(&bytes, encoding).map_err(|line| invalid(format!("line {line} {problem}")))?;
    // Text that was copied from a web page is often indented with no-break spaces.
    Ok(text.replace('\u{a0}', " ").replace("\r\n", "\n"))
}

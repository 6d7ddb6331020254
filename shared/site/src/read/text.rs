//! Reads a file in the encodings that editors and spreadsheets use.

use std::io::ErrorKind;
use std::path::Path;

use lamma_pddl::decode;
use lamma_world::WorldError;

use crate::error::Result;

const MAX_FILE_MIB: u64 = 16;
/// The characters of Windows-1252 from 0x80 to 0x9f. All others are the same as in Unicode.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";

pub(crate) fn read_text(file: &Path) -> Result<String> {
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
    let is_utf16 = bytes.starts_with(&[0xff, 0xfe]) || bytes.starts_with(&[0xfe, 0xff]);
    if !is_utf16 && bytes.contains(&0) {
        return Err(invalid("this is not a text file: save it as UTF-8, or a spreadsheet as CSV".into()));
    }
    let text = if is_utf16 || std::str::from_utf8(&bytes).is_ok() {
        decode(&bytes).into_owned()
    } else {
        // Excel's plain "CSV" format uses this encoding in western Europe and the Americas.
        decode(String::from_iter(bytes.into_iter().map(windows_1252)).as_bytes()).into_owned()
    };
    // Text that was copied from a web page is often indented with no-break spaces.
    Ok(text.replace('\u{a0}', " ").replace("\r\n", "\n"))
}

fn windows_1252(byte: u8) -> char {
    let special = byte.checked_sub(0x80).and_then(|at| WINDOWS_1252.chars().nth(at.into()));
    special.unwrap_or(char::from(byte))
}

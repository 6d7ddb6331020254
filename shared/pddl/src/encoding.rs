//! Turns the bytes of a file into text. Nothing is guessed: a file is in the given encoding, unless it begins with a byte-order mark.

use std::borrow::Cow;
use std::io;
use std::path::Path;

use encoding_rs::{Encoding, UTF_8};

/// The text of a file in UTF-8 or marked UTF-16, or else where it is neither and what to do.
pub fn decode(bytes: &[u8]) -> Result<String, String> {
    decode_as(bytes, UTF_8).map_err(|line| format!("line {line} is not UTF-8: save the file as UTF-8"))
}

/// Reads a file that a person may have saved, with [`decode`].
pub fn read_text(path: impl AsRef<Path>) -> io::Result<String> {
    decode(&std::fs::read(path)?).map_err(|why| io::Error::new(io::ErrorKind::InvalidData, why))
}

/// The text of a file in this encoding, or else the first line that is not.
pub fn decode_as(bytes: &[u8], encoding: &'static Encoding) -> Result<String, usize> {
    match decode_lossy(bytes, encoding) {
        (text, false) => Ok(text.into_owned()),
        (text, true) => Err(1 + text.lines().take_while(|line| !line.contains('\u{fffd}')).count()),
    }
}

/// The text, and whether U+FFFD stands for malformed bytes in it. No-break spaces stay, since an id may have them.
pub(crate) fn decode_lossy<'a>(bytes: &'a [u8], encoding: &'static Encoding) -> (Cow<'a, str>, bool) {
    let (mut text, _, is_malformed) = encoding.decode(bytes);
    // A file that was converted from marked UTF-8 has a second mark.
    if text.starts_with('\u{feff}') {
        text = text.trim_start_matches('\u{feff}').to_owned().into();
    }
    // Lines that end as they did on old Macs.
    if text.contains('\r') && !text.contains('\n') {
        text = text.replace('\r', "\n").into();
    }
    (text, is_malformed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marked_files_are_read_and_code_pages_are_not_guessed() {
        let utf16 = |unit: fn(u16) -> [u8; 2]| Vec::from_iter("\u{feff}café".encode_utf16().flat_map(unit));
        for bytes in [utf16(u16::to_le_bytes), utf16(u16::to_be_bytes), "\u{feff}café".into()] {
            assert_eq!(decode(&bytes).unwrap(), "café");
        }
        assert_eq!(decode(b"a\nb\xe9").unwrap_err(), "line 2 is not UTF-8: save the file as UTF-8");
        assert_eq!(decode_as(b"\xa3\xf3d\x9f", encoding_rs::WINDOWS_1250).unwrap(), "Łódź");
    }
}

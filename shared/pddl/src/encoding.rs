//! The encodings in which a text file may come.

use std::borrow::Cow;

/// The text in UTF-8 or marked UTF-16, without the mark. No-break spaces stay, since an id may have them.
pub fn decode(bytes: &[u8]) -> Cow<'_, str> {
    let text = match bytes {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => String::from_utf8_lossy(rest),
    };
    // Lines that end as they did on old Macs.
    if text.contains('\r') && !text.contains('\n') { text.replace('\r', "\n").into() } else { text }
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Cow<'static, str> {
    let units: Vec<u16> = bytes.as_chunks::<2>().0.iter().map(|pair| unit([pair[0], pair[1]])).collect();
    // A file that was converted from marked UTF-8 has a second mark.
    Cow::Owned(String::from_utf16_lossy(units.strip_prefix(&[0xfeff]).unwrap_or(&units)))
}

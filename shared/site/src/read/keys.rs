//! The words with a fixed meaning in a table, whatever its format.

/// Keys for people. Any other unknown key is refused, since it may be a known one under another name.
const REMARKS: [&str; 7] = ["note", "notes", "comment", "comments", "remark", "remarks", "description"];
/// What people and programs write into a cell that has no value.
const PLACEHOLDERS: [&str; 7] = ["na", "n/a", "nan", "null", "-", "–", "—"];

/// A key or a heading in lower case, and under the manual's name.
pub(crate) fn plain_key(key: &str) -> String {
    let key = key.trim().to_lowercase();
    match key.as_str() {
        "latitude" => "lat".into(),
        "longitude" | "long" | "lng" => "lon".into(),
        _ => key,
    }
}

pub(crate) fn is_remark(key: &str) -> bool {
    REMARKS.iter().any(|remark| remark.eq_ignore_ascii_case(key))
}

pub(crate) fn is_placeholder(text: &str) -> bool {
    PLACEHOLDERS.iter().any(|placeholder| placeholder.eq_ignore_ascii_case(text.trim()))
}

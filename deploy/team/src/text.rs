//! Untrusted text made safe to print.

/// Text of users and files as one line that does nothing to a terminal.
pub fn plain(text: &str) -> String {
    let letter = |c: char| if c.is_control() { c.escape_default().to_string() } else { c.to_string() };
    text.trim().replace('\n', " ⏎ ").chars().map(letter).collect()
}

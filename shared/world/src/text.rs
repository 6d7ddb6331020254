//! Untrusted text in messages.

/// With control characters escaped, so that it cannot drive a terminal.
pub fn printable(text: &str) -> String {
    let letter = |c: char| if c.is_control() { c.escape_default().to_string() } else { c.to_string() };
    text.chars().map(letter).collect()
}

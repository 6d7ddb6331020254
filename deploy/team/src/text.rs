//! Untrusted text made safe to print.

use lamma_world::printable;

/// Text of users and files as one line that does nothing to a terminal.
pub fn plain(text: &str) -> String {
    printable(&text.trim().replace('\n', " ⏎ "))
}

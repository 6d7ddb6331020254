//! Numbers with their nouns, for messages.

use std::fmt::Display;

/// "1 step" or "2 steps", for a noun with a regular plural.
pub fn counted(number: impl Display, noun: &str) -> String {
    let number = number.to_string();
    format!("{number} {noun}{}", if number == "1" { "" } else { "s" })
}

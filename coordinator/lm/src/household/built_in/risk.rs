//! Collects the signs that the network has misread an instruction.

use super::coverage::is_covered;
use super::nouns::nouns;
use super::reading::Reading;
use super::room::Room;
use super::text::words;
use crate::reading::risk::Risk;

/// None for a reading that is not the network's.
pub fn risk(reading: &Reading, text: &str, is_inferred: bool, room: &Room<'_>) -> Option<Risk> {
    if reading.plain || reading.parsed || reading.defined {
        return None;
    }
    let mut has_unused_name = false;
    for noun in nouns(text) {
        has_unused_name |= !noun.candidates(room).is_empty() && !is_covered(&noun, reading, room);
    }
    let surprise = (-reading.sure).max(0.0);
    Some(Risk { surprise, has_unused_name, is_inferred, words: words(text).len().max(1) as u32 })
}

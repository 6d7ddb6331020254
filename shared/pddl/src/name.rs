//! Names and where they stood in the text.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A byte range of the source text. `Span::NONE` marks what no text says (built by a program).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Span {
    /// First byte.
    pub start: u32,
    /// One past the last byte.
    pub end: u32,
}

impl Span {
    /// The span of things built by a program.
    pub const NONE: Span = Span { start: 0, end: 0 };

    /// The range from `start` up to, not including, `end`.
    pub fn new(start: usize, end: usize) -> Self {
        let clamp = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
        Span { start: clamp(start), end: clamp(end) }
    }

    /// The smallest span that covers both.
    pub fn to(self, other: Span) -> Span {
        Span { start: self.start.min(other.start), end: self.end.max(other.end) }
    }
}

/// A PDDL name. Two names are equal when they are equal without regard to ASCII case, as PDDL demands
/// (McDermott et al., "PDDL: the Planning Domain Definition Language", 1998, section 3); the spelling and
/// the span of this occurrence are kept for people to read and do not take part in comparisons.
#[derive(Clone)]
pub struct Name {
    /// See [`prefix`]. It decides most comparisons, which then need not fetch the text from memory.
    prefix: u64,
    text: Arc<str>,
    span: Span,
}

const PREFIX_BYTES: usize = size_of::<u64>();

/// The first bytes in lower case, as a number that orders like them.
fn prefix(text: &str) -> u64 {
    let mut bytes = [0; PREFIX_BYTES];
    for (byte, written) in bytes.iter_mut().zip(text.bytes()) {
        *byte = written.to_ascii_lowercase();
    }
    u64::from_be_bytes(bytes)
}

impl Default for Name {
    fn default() -> Self {
        Name::new("")
    }
}

impl Name {
    /// A name that stands nowhere in a text.
    pub fn new(text: impl AsRef<str>) -> Self {
        Name::at(text, Span::NONE)
    }

    /// A name read at `span`.
    pub fn at(text: impl AsRef<str>, span: Span) -> Self {
        Name::shared(Arc::from(text.as_ref()), span)
    }

    /// A name read at `span` whose spelling is shared with its other occurrences.
    pub fn shared(text: Arc<str>, span: Span) -> Self {
        Name { prefix: prefix(&text), text, span }
    }

    /// The name as it was spelt.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Where this occurrence stood.
    pub fn span(&self) -> Span {
        self.span
    }
}

impl PartialEq for Name {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        if self.prefix != other.prefix || self.text.len() != other.text.len() {
            return false;
        }
        self.text.len() <= PREFIX_BYTES
            || Arc::ptr_eq(&self.text, &other.text)
            || compare_without_case(self.text.as_bytes(), other.text.as_bytes()).is_eq()
    }
}
impl Eq for Name {}

impl Hash for Name {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // The prefix spares most names the fetch of their text. A multiplying hash needs its variation in the low bits.
        let first = self.prefix.swap_bytes();
        state.write_u32(first as u32);
        state.write_u32((first >> u32::BITS) as u32);
        for byte in self.text.bytes().skip(PREFIX_BYTES) {
            state.write_u8(byte.to_ascii_lowercase());
        }
        // The length marks the name's end in a list of names.
        state.write_usize(self.text.len());
    }
}

impl Ord for Name {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        if self.prefix != other.prefix {
            return self.prefix.cmp(&other.prefix);
        }
        let (a, b) = (self.text.as_bytes(), other.text.as_bytes());
        if a.len().min(b.len()) <= PREFIX_BYTES || Arc::ptr_eq(&self.text, &other.text) {
            return a.len().cmp(&b.len());
        }
        compare_without_case(a, b)
    }
}
impl PartialOrd for Name {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// The rare part of a comparison, which is kept out of its many callers.
#[inline(never)]
fn compare_without_case(a: &[u8], b: &[u8]) -> Ordering {
    // Names are mostly spelt the same way: up to where they differ as they stand, case does not matter.
    let eights = a.as_chunks::<8>().0.iter().zip(b.as_chunks::<8>().0);
    let same = 8 * eights.take_while(|(x, y)| x == y).count();
    for (x, y) in a[same..].iter().zip(&b[same..]).filter(|(x, y)| x != y) {
        let order = x.to_ascii_lowercase().cmp(&y.to_ascii_lowercase());
        if order.is_ne() {
            return order;
        }
    }
    a.len().cmp(&b.len())
}

impl PartialEq<str> for Name {
    fn eq(&self, other: &str) -> bool {
        self.text.eq_ignore_ascii_case(other)
    }
}
impl PartialEq<&str> for Name {
    fn eq(&self, other: &&str) -> bool {
        self.text.eq_ignore_ascii_case(other)
    }
}

impl From<&str> for Name {
    fn from(text: &str) -> Self {
        Name::new(text)
    }
}
impl From<String> for Name {
    fn from(text: String) -> Self {
        Name::new(text)
    }
}
impl From<&String> for Name {
    fn from(text: &String) -> Self {
        Name::new(text)
    }
}

impl AsRef<str> for Name {
    fn as_ref(&self) -> &str {
        &self.text
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}
impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

// There is deliberately no `Borrow<str>`: a `str` hashes with case, a name does not.

#[cfg(test)]
mod tests {
    use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

    use super::*;

    #[test]
    fn names_compare_like_their_texts_in_lower_case() {
        let starts = ["", "a", "A\0", "robot-a", "ROBOT-AT", "robot-at", "robot-aü", "robot_at-the-long-end"];
        let texts = Vec::from_iter(
            starts.iter().flat_map(|start| ["", "1", "B", "b"].map(|end| format!("{start}{end}"))),
        );
        let hash = |text: &String| BuildHasherDefault::<DefaultHasher>::new().hash_one(Name::new(text));
        for a in &texts {
            for b in &texts {
                let order = a.to_ascii_lowercase().cmp(&b.to_ascii_lowercase());
                assert_eq!(Name::new(a).cmp(&Name::new(b)), order, "{a:?} {b:?}");
                assert_eq!(Name::new(a) == Name::new(b), order.is_eq(), "{a:?} {b:?}");
                assert_eq!(hash(a) == hash(b), order.is_eq(), "{a:?} {b:?}");
            }
        }
    }
}

//! Parses one line of the event log.

use std::fmt;

use serde::de::value::{EnumAccessDeserializer, StrDeserializer};
use serde::de::{DeserializeSeed, EnumAccess, IgnoredAny, MapAccess, VariantAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;

use super::{ByKind, Entry};

/// One line of the event log.
#[derive(Clone, Debug, PartialEq)]
pub struct Line {
    /// Microseconds since the run began.
    pub t: u64,
    /// Who wrote it: `launcher`, `coordinator`, `simulator` or a robot's name.
    pub by: String,
    /// What happened.
    pub entry: Entry,
}

/// A line of which only the keys that all kinds share have been parsed. That is enough to sort and select lines, and
/// takes less memory than a [`Line`]. The rest may turn out to be torn.
#[derive(Clone, Debug)]
pub struct RawLine {
    /// As in [`Line`].
    pub t: u64,
    /// As in [`Line`].
    pub by: Box<str>,
    /// The kind and then the text, in one allocation: a report holds all lines of a log at once.
    kind_and_text: Box<str>,
    kind_length: usize,
}

impl RawLine {
    /// `None` if the text has no time or no kind.
    pub fn new(text: &str) -> Option<RawLine> {
        let mut head = Head::default();
        // This fails as a rule, since the visitor stops before the end of the object.
        let _ = serde_json::Deserializer::from_str(text).deserialize_map(&mut head);
        let (t, by, kind) = (head.t?, head.by.unwrap_or_default(), head.kind?);
        Some(RawLine { t, by, kind_and_text: [&*kind, text].concat().into(), kind_length: kind.len() })
    }

    /// As it is written, such as `applied`.
    pub fn kind(&self) -> &str {
        &self.kind_and_text[..self.kind_length]
    }

    /// `None` if the line is torn, or lacks a key that its kind needs.
    pub fn entry(&self) -> Option<Entry> {
        let mut json = serde_json::Deserializer::from_str(self.text());
        let entry = Entry::of_kind(self.kind(), &mut json).ok()?;
        json.end().is_ok().then_some(entry)
    }

    /// See [`RawLine::entry`].
    pub fn parse(self) -> Option<Line> {
        Some(Line { entry: self.entry()?, t: self.t, by: self.by.into() })
    }

    /// The line with the keys that this version does not know. `None` if it is torn.
    pub fn json(&self) -> Option<Value> {
        serde_json::from_str(self.text()).ok()
    }

    /// The line as it was written, without its line break.
    pub fn text(&self) -> &str {
        &self.kind_and_text[self.kind_length..]
    }

    /// Whether it is one of the first lines of a log, which say what the run is about.
    pub fn is_preamble(&self) -> bool {
        matches!(self.kind(), "begin" | "task" | "room" | "map")
    }

    /// Whether it is the world state, with which the summary at the start of a rotated log ends.
    pub fn is_world(&self) -> bool {
        self.kind() == "world"
    }
}

impl Entry {
    /// The entry that is written as this object, if it has the keys that its kind needs.
    pub fn from_json(json: &Value) -> Option<Entry> {
        Entry::of_kind(json["kind"].as_str()?, json).ok()
    }

    fn of_kind<'de, D: Deserializer<'de>>(kind: &str, fields: D) -> Result<Entry, D::Error> {
        ByKind::deserialize(EnumAccessDeserializer::new(Variant { kind, fields }))
    }
}

/// The keys that all kinds share.
#[derive(Default)]
struct Head {
    t: Option<u64>,
    by: Option<Box<str>>,
    kind: Option<Box<str>>,
}

impl<'de> Visitor<'de> for &mut Head {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an event")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        while self.t.is_none() || self.by.is_none() || self.kind.is_none() {
            match map.next_key::<&str>()? {
                Some("t") => self.t = map.next_value()?,
                Some("by") => self.by = map.next_value()?,
                Some("kind") => self.kind = map.next_value()?,
                Some(_) => map.next_value().map(|IgnoredAny| ())?,
                None => break,
            }
        }
        Ok(())
    }
}

/// Presents an object to serde as the fields of the variant that `kind` names.
struct Variant<'k, D> {
    kind: &'k str,
    fields: D,
}

impl<'de, D: Deserializer<'de>> EnumAccess<'de> for Variant<'_, D> {
    type Error = D::Error;
    type Variant = Self;

    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self), D::Error> {
        Ok((seed.deserialize(StrDeserializer::<D::Error>::new(self.kind))?, self))
    }
}

impl<'de, D: Deserializer<'de>> VariantAccess<'de> for Variant<'_, D> {
    type Error = D::Error;

    fn unit_variant(self) -> Result<(), D::Error> {
        IgnoredAny::deserialize(self.fields).map(drop)
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, D::Error> {
        seed.deserialize(self.fields)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, D::Error> {
        self.fields.deserialize_tuple(length, visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, _: &[&str], visitor: V) -> Result<V::Value, D::Error> {
        self.fields.deserialize_map(visitor)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const NOTE: &str = r#"{"t":7,"by":"a,b","kind":"note","text":"x"}"#;

    fn parse(text: &str) -> Option<Line> {
        RawLine::new(text)?.parse()
    }

    #[test]
    fn the_order_of_keys_and_further_keys_do_not_matter() {
        let expected = Line { t: 7, by: "a,b".into(), entry: Entry::Note { text: "x".into() } };
        let shuffled =
            r#"{ "text": "x", "later": {"kind": "end", "t": 1}, "kind": "note", "by": "a,b", "t": 7 }"#;
        assert_eq!([parse(NOTE), parse(shuffled)], [Some(expected.clone()), Some(expected)]);
    }

    #[test]
    fn a_kind_of_a_later_version_is_unknown() {
        assert_eq!(parse(&NOTE.replace("note", "sang")).unwrap().entry, Entry::Unknown);
    }

    #[test]
    fn a_torn_line_is_no_event_even_with_the_next_one_attached() {
        for whole in [NOTE.to_owned(), NOTE.replace("note", "sang")] {
            for end in 1..whole.len() {
                assert_eq!(parse(&whole[..end]), None, "{end}");
                assert_eq!(parse(&format!("{}{NOTE}", &whole[..end])), None, "{end}");
            }
        }
    }

    proptest! {
        #[test]
        fn a_damaged_line_is_an_event_only_if_it_is_json(at in 0..NOTE.len(), damage in ".{0,3}") {
            let text = format!("{}{damage}{}", &NOTE[..at], &NOTE[at + 1..]);
            prop_assert!(parse(&text).is_none() || serde_json::from_str::<Value>(&text).is_ok());
        }
    }
}

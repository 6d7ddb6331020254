//! Names as people and models type them (`countertop`, `apple_1`, `isopen`), in AI2-THOR's spelling.
//!
//! Files and answers are spelt right where they are read, so that nothing behind has to care. What is no name in any
//! letter case stays as it was typed, for the message that says so.

use std::collections::BTreeMap;
use std::str::FromStr;

use serde::de::{Error, IgnoredAny};
use serde::{Deserialize, Deserializer};

use crate::kinds::Kinds;
use crate::nearest::same;
use crate::property::{LIQUIDS, Property, PropertyValue, TEMPERATURES};

/// A type, or an object by type and number.
pub fn object(typed: &str) -> String {
    let typed = typed.trim();
    let numbered = typed
        .trim_end_matches(|c: char| c.is_ascii_digit())
        .strip_suffix(['_', ' '])
        .map(|kind| (kind, &typed[kind.len() + 1..]))
        .filter(|(_, number)| !number.is_empty());
    let kind = |typed: &str| Kinds::get().names().find(|known| same(known, typed));
    match (kind(typed), numbered) {
        (Some(kind), _) => kind.to_string(),
        (None, Some((name, number))) => match kind(name) {
            Some(kind) => format!("{kind}_{number}"),
            None => typed.to_string(),
        },
        (None, None) => typed.to_string(),
    }
}

fn property(name: String, value: PropertyValue) -> (String, PropertyValue) {
    let Some(property) = Property::ALL.into_iter().find(|p| same(p.name(), &name)) else {
        return (name, value);
    };
    let words: &[&str] = match property {
        Property::FillLiquid => &LIQUIDS,
        Property::Temperature => &TEMPERATURES,
        _ => &["true", "false"],
    };
    let value = match &value {
        PropertyValue::Flag(_) => value,
        PropertyValue::Word(typed) => match words.iter().find(|word| same(word, typed)) {
            Some(&"true") => PropertyValue::Flag(true),
            Some(&"false") => PropertyValue::Flag(false),
            Some(word) => PropertyValue::Word((*word).to_string()),
            None => value,
        },
    };
    (property.name().to_string(), value)
}

/// For a number, as tables and other programs write it: `2`, `2.0`, `"2"`.
pub fn in_number<'de, D: Deserializer<'de>, N: FromStr>(from: D) -> Result<N, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged)]
    enum Written {
        Number(f64),
        Text(String),
        Other(IgnoredAny),
    }
    let text = match Written::deserialize(from)? {
        // A whole number is written without a point.
        Written::Number(number) => number.to_string(),
        Written::Text(text) => text.trim().to_string(),
        Written::Other(_) => return Err(D::Error::custom("invalid value: a number is expected")),
    };
    text.parse().map_err(|_| D::Error::custom(format!("invalid value: `{text}` is not a valid number here")))
}

/// For a field that names a type or an object.
pub(crate) fn in_one<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    String::deserialize(from).map(|typed| object(&typed))
}

/// For a field that may name one.
pub(crate) fn in_option<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    Ok(Option::<String>::deserialize(from)?.map(|typed| object(&typed)))
}

/// For a field that names several.
pub(crate) fn in_list<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<String>, D::Error> {
    Ok(Vec::<String>::deserialize(from)?.iter().map(|typed| object(typed)).collect())
}

/// For a field with properties and their values.
pub(crate) fn in_properties<'de, D: Deserializer<'de>>(
    from: D,
) -> Result<BTreeMap<String, PropertyValue>, D::Error> {
    let typed = BTreeMap::<String, PropertyValue>::deserialize(from)?;
    Ok(typed.into_iter().map(|(name, value)| property(name, value)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_known_however_they_are_typed() {
        for (typed, right) in [
            ("countertop", "CounterTop"),
            ("Counter Top", "CounterTop"),
            ("COUNTER_TOP_2", "CounterTop_2"),
            ("apple 1", "Apple_1"),
            ("AppleSliced", "AppleSliced"),
            (" Fridge", "Fridge"),
            ("Aple", "Aple"),
            ("Aple_1", "Aple_1"),
            ("7", "7"),
            ("_1", "_1"),
            ("", ""),
        ] {
            assert_eq!(object(typed), right, "{typed}");
        }
    }

    #[test]
    fn numbers_are_taken_as_tables_write_them() {
        fn read(json: &str) -> Result<u32, String> {
            in_number(&mut serde_json::Deserializer::from_str(json))
                .map_err(|error: serde_json::Error| error.to_string())
        }
        for json in ["2", "2.0", "\"2\"", "\" 2 \""] {
            assert_eq!(read(json), Ok(2), "{json}");
        }
        for json in ["2.5", "-2", "\"two\"", "null", "[2]", "1e300"] {
            assert!(read(json).is_err_and(|error| error.contains("invalid value")), "{json}");
        }
    }

    #[test]
    fn properties_and_their_values_too() {
        let word = |word: &str| PropertyValue::Word(word.into());
        for (name, value, right, wanted) in [
            ("isopen", word("True"), "isOpen", PropertyValue::Flag(true)),
            ("Temperature", word("hot"), "temperature", word("Hot")),
            ("temperature", word("room temp"), "temperature", word("RoomTemp")),
            ("fill_liquid", word("Water"), "fillLiquid", word("water")),
            ("isOpn", word("True"), "isOpn", word("True")),
            ("isOpen", word("wide"), "isOpen", word("wide")),
        ] {
            assert_eq!(property(name.into(), value), (right.to_string(), wanted), "{name}");
        }
    }
}

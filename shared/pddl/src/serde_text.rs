//! Names, conditions and effects are serialised as PDDL text.

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::ast::{Atom, Condition, Effect, GroundAtom};
use crate::{Formula, Name, Report, parse_condition, parse_constraint, parse_effect, parse_ground_atom};

macro_rules! as_text {
    ($($name:ident: $parse:expr),* $(,)?) => {$(
        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_str(self)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                $parse(&String::deserialize(deserializer)?).map_err(D::Error::custom)
            }
        }
    )*};
}

as_text! {
    Name: |text| Ok::<_, Report>(Name::new(text)),
    GroundAtom: parse_ground_atom,
    Condition: parse_condition,
    Effect: parse_effect,
    Formula: parse_constraint,
}

impl Serialize for Atom {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Condition::Atom(self.clone()).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Atom {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Condition::deserialize(deserializer)? {
            Condition::Atom(atom) => Ok(atom),
            other => Err(D::Error::custom(format!("expected an atom, found {other}"))),
        }
    }
}

//! How long the robots of a standing team's mission stay at its goal: the type of a submission's `stay_ms`, with its
//! JSON form.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;

const FOREVER: &str = "forever";

/// How long robots stay. In JSON it is a number of milliseconds, or `"forever"`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stay {
    /// For so many milliseconds.
    For(u64),
    /// Until the mission is cancelled.
    Forever,
}

impl Serialize for Stay {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Stay::For(ms) => serializer.serialize_u64(*ms),
            Stay::Forever => serializer.serialize_str(FOREVER),
        }
    }
}

impl<'de> Deserialize<'de> for Stay {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Stay, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let forever = (value == FOREVER).then_some(Stay::Forever);
        let wrong = || {
            D::Error::custom(format!("`stay_ms` must be a whole number of milliseconds, or \"{FOREVER}\""))
        };
        value.as_u64().map(Stay::For).or(forever).ok_or_else(wrong)
    }
}

impl JsonSchema for Stay {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Stay".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": ["integer", "string"], "minimum": 0, "pattern": format!("^{FOREVER}$")})
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn it_is_a_number_or_one_word() {
        for (stay, value) in [(Stay::For(1_500), json!(1_500)), (Stay::Forever, json!("forever"))] {
            assert_eq!((json!(stay), from_value::<Stay>(value.clone()).unwrap()), (value, stay));
        }
        assert!([json!(-1), json!("long"), json!(0.5)].into_iter().all(|it| from_value::<Stay>(it).is_err()));
    }
}

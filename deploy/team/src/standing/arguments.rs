//! The keys that each request of a standing team's control socket takes, read from the JSON schema of its type. HTTP
//! and MCP publish them and check their clients' input against them, so that a refusal names the key.

use lamma_pddl::Name;
use lamma_pddl::suggest::did_you_mean;
use lamma_standing::{Pause, Rejection, Request, Resume};
use schemars::JsonSchema;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value, json};

/// The greatest integer that every JSON library reads exactly.
const MAX_INTEGER: i64 = (1 << 53) - 1;
/// The most characters of an unknown key that a message repeats.
const MAX_SHOWN_CHARS: usize = 64;

/// The keys of a JSON object whose values are strings, integers, booleans, lists of strings or objects.
#[derive(Clone, Debug, Default)]
pub struct Arguments {
    /// The schema of each key's value.
    pub properties: Map<String, Value>,
    /// The keys that must be given. Any other may be missing or null.
    pub required: Vec<String>,
    /// Keys of which exactly one must be given, if there are any.
    pub alternatives: Vec<String>,
}

fn inlined<T: JsonSchema>() -> Value {
    let settings = SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true);
    settings.into_generator().into_root_schema_for::<T>().to_value()
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The `type` of each request of the control socket, with its keys.
pub fn request_types() -> Vec<(String, Arguments)> {
    let of_variant = |variant: &Value| {
        let mut arguments = Arguments::of_schema(variant);
        let kind = arguments.remove("type")?["const"].as_str()?.to_owned();
        if kind == "submit" || kind == "add_rule" {
            // `request_of` draws a random id if none is given.
            arguments.required.retain(|key| key != "id");
        }
        match kind.as_str() {
            "pause" => arguments = Arguments::of::<Pause>(),
            "resume" => arguments = Arguments::of::<Resume>(),
            _ => {}
        }
        Some((kind, arguments))
    };
    items(&inlined::<Request>()["oneOf"]).filter_map(of_variant).collect()
}

impl Arguments {
    /// The fields of a struct.
    pub fn of<T: JsonSchema>() -> Arguments {
        Arguments::of_schema(&inlined::<T>())
    }

    fn of_schema(schema: &Value) -> Arguments {
        let mut arguments = Arguments::default();
        for (key, value) in schema["properties"].as_object().into_iter().flatten() {
            arguments.properties.insert(key.clone(), normalised(value.clone()));
        }
        arguments.required = items(&schema["required"]).filter_map(Value::as_str).map(String::from).collect();
        // A flattened enum has one key for each variant.
        for variant in items(&schema["oneOf"]) {
            for (key, value) in variant["properties"].as_object().into_iter().flatten() {
                let mut value = normalised(value.clone());
                value["description"] = variant["description"].clone();
                arguments.properties.insert(key.clone(), value);
                arguments.alternatives.push(key.clone());
            }
        }
        arguments
    }

    /// Takes a key out, and gives its schema.
    pub fn remove(&mut self, key: &str) -> Option<Value> {
        self.required.retain(|required| required != key);
        self.properties.remove(key)
    }

    /// The schema of the object, without the rule about its alternatives.
    pub fn schema(&self) -> Map<String, Value> {
        Map::from_iter([
            ("type".into(), json!("object")),
            ("properties".into(), json!(self.properties)),
            ("required".into(), json!(self.required)),
            ("additionalProperties".into(), json!(false)),
        ])
    }

    /// Refuses unknown and missing keys, and values of a wrong type. A number such as 5.0 becomes the integer that it
    /// is in JSON Schema.
    pub fn check(&self, given: &mut Map<String, Value>) -> Result<(), Rejection> {
        let refuse = |why: String| Err(Rejection::BadRequest(why));
        for (key, value) in given.iter_mut() {
            if let Some(whole) = value.as_f64().filter(|number| value.is_f64() && number.fract() == 0.0) {
                // The cast saturates, and a saturated value is out of every key's range.
                *value = json!(whole as i64);
            }
            let Some(schema) = self.properties.get(key) else { return refuse(self.unknown(key)) };
            if !value.is_null() && !types(schema).any(|kind| is_of_type(value, kind, schema)) {
                let expected = Vec::from_iter(types(schema).map(|kind| in_words(kind, schema)));
                return refuse(format!("`{key}` must be {}", expected.join(" or ")));
            }
        }
        let is_given = |key: &&String| given.get(*key).is_some_and(|value| !value.is_null());
        if let Some(key) = self.required.iter().find(|key| !is_given(key)) {
            return refuse(format!("`{key}` is missing"));
        }
        if !self.alternatives.is_empty() && self.alternatives.iter().filter(is_given).count() != 1 {
            return refuse(format!("give either `{}`", self.alternatives.join("` or `")));
        }
        Ok(())
    }

    fn unknown(&self, key: &str) -> String {
        let keys = Vec::from_iter(self.properties.keys().map(String::as_str));
        let otherwise = match keys.as_slice() {
            [] => "no keys are accepted here".into(),
            keys => format!("the keys are `{}`", keys.join("`, `")),
        };
        let hint = did_you_mean(key, &Vec::from_iter(keys.into_iter().map(Name::new)), otherwise);
        format!("unknown key {:?}; {hint}", String::from_iter(key.chars().take(MAX_SHOWN_CHARS)))
    }
}

fn types(schema: &Value) -> impl Iterator<Item = &str> {
    items(&schema["type"]).chain([&schema["type"]]).filter_map(Value::as_str)
}

/// A value's schema without null, and with the range of an integer in the place of its Rust type.
fn normalised(mut schema: Value) -> Value {
    let kinds = Vec::from_iter(types(&schema).filter(|kind| *kind != "null").map(String::from));
    let Some(keys) = schema.as_object_mut() else { return schema };
    keys.insert("type".into(), if let [only] = kinds.as_slice() { json!(only) } else { json!(kinds) });
    keys.retain(|_, value| !value.is_null());
    let format = keys.remove("format");
    if kinds.iter().any(|kind| kind == "integer") {
        let is_small = format.is_some_and(|format| format == "int32");
        let (least, most) = if is_small { (i32::MIN, i32::MAX.into()) } else { (0, MAX_INTEGER) };
        keys.entry("minimum").or_insert(json!(least));
        keys.entry("maximum").or_insert(json!(most));
    }
    schema
}

fn is_of_type(value: &Value, kind: &str, schema: &Value) -> bool {
    match kind {
        "string" => value.is_string(),
        "boolean" => value.is_boolean(),
        "object" => value.is_object(),
        "integer" => (schema["minimum"].as_i64()..=schema["maximum"].as_i64()).contains(&value.as_i64()),
        "array" => value.is_array() && items(value).all(Value::is_string),
        _ => false,
    }
}

fn in_words(kind: &str, schema: &Value) -> String {
    match kind {
        "boolean" => "true or false".into(),
        "integer" => format!("an integer from {} to {}", schema["minimum"], schema["maximum"]),
        "array" => "a list of strings".into(),
        "object" => "an object".into(),
        other => format!("a {other}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(kind: &str, mut given: Value) -> Option<String> {
        let (_, arguments) = request_types().into_iter().find(|(own, _)| own == kind).unwrap();
        arguments.check(given.as_object_mut().unwrap()).err().map(|rejection| rejection.to_string())
    }

    #[test]
    fn a_refusal_names_the_key() {
        assert_eq!(refusal("submit", json!({"goal": "(a)", "instruction": null, "priority": -3})), None);
        assert_eq!(refusal("answer", json!({"id": "m", "answer": 2.0})), None);
        for (kind, given, why) in [
            ("submit", json!({}), "give either `instruction` or `goal`"),
            ("submit", json!({"goal": "(a)", "instruction": "b"}), "give either"),
            ("submit", json!({"goal": "(a)", "priorty": 1}), "did you mean `priority`?"),
            (
                "submit",
                json!({"goal": "(a)", "priority": 1u64 << 31}),
                "`priority` must be an integer from -2",
            ),
            ("submit", json!({"goal": "(a)", "after_ms": 0.5}), "`after_ms` must be an integer from 0"),
            ("observe", json!({"observations": [1]}), "`observations` must be a list of strings"),
            ("resolve", json!({"attempt": "a", "done": null}), "`done` is missing"),
            ("down", json!({"now": true}), "no keys are accepted"),
            ("pause", json!({"robots": "r1"}), "`robots` must be a list of strings"),
        ] {
            let refusal = refusal(kind, given).unwrap_or_default();
            assert!(refusal.contains(why), "{refusal:?} lacks {why:?}");
        }
    }

    #[test]
    fn every_key_of_a_request_has_a_type_that_is_checked() {
        for (kind, arguments) in request_types() {
            for (key, schema) in &arguments.properties {
                let is_known = |kind: &str| match kind {
                    "array" => schema["items"]["type"] == "string",
                    other => ["string", "boolean", "integer", "object"].contains(&other),
                };
                assert!(types(schema).count() > 0 && types(schema).all(is_known), "{kind}: {key}: {schema}");
            }
        }
    }
}

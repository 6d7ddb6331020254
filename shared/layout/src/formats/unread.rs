//! The keys that a reader has not used. Any of them may limit a vehicle, unless it only describes or permits.

use serde_json::Value;

use super::field::{Field, truth};
use crate::site::Site;

/// The most keys that get a line of their own, and the most characters of each.
const MOST_KEYS: usize = 24;
const MOST_CHARACTERS: usize = 60;
/// Parts of keys, in lower case, that say what something is called, how it is drawn or simulated, or what it permits.
const HARMLESS: [&str; 14] = [
    "description",
    "descriptor",
    "$schema",
    "metainformation",
    "layoutname",
    "layoutversion",
    "edgename",
    "stationposition",
    "orientationtype",
    "is_holding_point",
    "spawn_robot_",
    "demo_mock_",
    "human_goal_",
    "loopback:",
];

pub(super) fn note_members(site: &mut Site, object: &Field<'_>, id: &str) {
    for (key, value) in object.unread() {
        // Open-RMF has a value behind the number of its type.
        let value = match value.as_array().map(Vec::as_slice) {
            Some([Value::Number(_), value]) if !value.is_number() || key.contains('_') => value,
            _ => value,
        };
        match value {
            Value::Null => {}
            Value::Array(items) if items.is_empty() => {}
            Value::Object(members) if members.is_empty() => {}
            Value::Array(_) | Value::Object(_) => note(site, key, "…", id),
            Value::String(text) => note(site, key, text, id),
            Value::Bool(_) | Value::Number(_) => note(site, key, &value.to_string(), id),
        }
    }
}

pub(super) fn note(site: &mut Site, key: &str, value: &str, id: &str) {
    let (lower, value) = (key.to_lowercase(), value.trim());
    let is_default = match lower.contains("allowed") {
        true => truth(value) == Some(true) || value.eq_ignore_ascii_case("BOTH"),
        false => lower.starts_with("is_") && truth(value) == Some(false),
    };
    if value.is_empty() || is_default || HARMLESS.iter().any(|part| lower.contains(part)) {
        return;
    }
    let mut key = format!("`{}`", String::from_iter(key.chars().take(MOST_CHARACTERS)));
    if site.unread.len() >= MOST_KEYS && !site.unread.contains_key(&key) {
        key = "other keys".to_owned();
    }
    site.unread.entry(key).or_default().insert(id.to_owned());
}

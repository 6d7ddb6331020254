//! Keeps what a chat model's repair has lost of its earlier answer about a world.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use serde_json::Value;

use super::cues;

/// Those of the `named` objects that a part of an answer has outside its quotations.
fn objects(part: &Value, named: &BTreeSet<Name>) -> BTreeSet<Name> {
    match part {
        Value::String(text) => {
            text.split(['(', ')', ' ']).map(Name::new).filter(|it| named.contains(it)).collect()
        }
        Value::Array(items) => items.iter().flat_map(|item| objects(item, named)).collect(),
        Value::Object(keys) => {
            keys.iter().filter(|(key, _)| *key != "text").flat_map(|(_, it)| objects(it, named)).collect()
        }
        _ => BTreeSet::new(),
    }
}

/// The later answer with the earlier one's restrictions, and with its goals for the named objects that it has lost.
pub fn merged(old: Value, mut new: Value, instruction: &str, named: &BTreeSet<Name>) -> Option<String> {
    let kept = objects(&new, named);
    let is_lost = |part: &Value| !objects(part, named).is_subset(&kept);
    let entries = |answer: &Value, key: &str| answer[key].as_array().cloned().unwrap_or_default();
    // A restriction without words of its own may have been made up, so a repair can withdraw it.
    let steps = entries(&new, "steps");
    let has_own_words = |entry: &Value| {
        entry["text"].as_str().is_some_and(|text| instruction.contains(text))
            && steps.iter().all(|step| step["text"] != entry["text"])
    };
    for key in ["never", "always", "extent", "unused"] {
        let (mut lost, own) = (entries(&old, key), entries(&new, key));
        lost.retain(|entry| is_lost(entry) || own.is_empty() && has_own_words(entry));
        new[key] = [own, lost].concat().into();
    }
    // With an order, steps of different answers cannot be put side by side.
    let is_ordered = cues::order(instruction).is_some()
        || [&old, &new]
            .iter()
            .flat_map(|it| entries(it, "steps"))
            .any(|step| step["then"] == true || !entries(&step, "after").is_empty());
    for mut step in entries(&old, "steps").into_iter().filter(|_| !is_ordered) {
        let Some(goals) = step.get_mut("goal").and_then(Value::as_array_mut) else { continue };
        goals.retain(is_lost);
        if !goals.is_empty() {
            new["steps"].as_array_mut()?.push(step);
        }
    }
    Some(new.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lost_goals_and_prohibitions_return_unless_their_order_is_unknown() {
        let named = ["a", "b", "p", "q"].map(Name::new).into();
        let earlier =
            r#"{"steps": [{"goal": ["at a p", "at c p"]}], "never": [{"facts": ["at any cart q"]}]}"#;
        let has = |said| {
            let both = merged(
                earlier.parse().unwrap(),
                serde_json::json!({"steps": [{"goal": ["at b p"]}]}),
                said,
                &named,
            )
            .unwrap();
            ["at a p", "at b p", "at c p", "cart q"].map(|goal| both.contains(goal))
        };
        assert_eq!(has("a and b to p, avoid q"), [true, true, false, true]);
        assert_eq!(has("a and then b to p, avoid q"), [false, true, false, true]);
    }
}

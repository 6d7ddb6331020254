//! Turns the flat list in which a chat model answers into steps and prohibitions with all their keys, as `answer.rs` reads
//! them. An entry is a goal, a prohibition, or a *modifier* such as "by r1", which qualifies the entry before it.

use serde_json::{Map, Value, json};

use super::answer::names_in;
use super::prompt::Prompt;
use crate::answer::json_part;
use crate::quotations::is_sequel;

fn push(list: &mut Value, items: impl IntoIterator<Item = Value>) {
    let mut all = match list.take() {
        Value::Array(all) => all,
        Value::Null => Vec::new(),
        other => vec![other],
    };
    all.extend(items);
    *list = all.into();
}

/// The goals of the step that a modifier follows.
fn last_goals<'a>(answer: &'a mut Value, modifier: &Value) -> Result<&'a mut Vec<Value>, String> {
    let step = answer["steps"].as_array_mut().and_then(|steps| steps.last_mut());
    step.and_then(|step| step["goal"].as_array_mut()).ok_or(format!("{modifier} must follow a command"))
}

impl Prompt<'_> {
    /// A goal or a list of goals, with conditions for its commands.
    fn facts(&self, goal: &Value) -> Vec<Value> {
        match goal {
            Value::Array(goals) => goals.iter().flat_map(|it| self.facts(it)).collect(),
            Value::String(text) => match self.goals.read(text) {
                Some(conditions) => conditions.iter().map(|it| it.to_string().into()).collect(),
                None => vec![goal.clone()],
            },
            _ if goal["of"].is_array() => {
                vec![json!({"count": goal["count"], "of": self.facts(&goal["of"])})]
            }
            _ => vec![goal.clone()],
        }
    }

    /// The answer in its full form, or what is wrong with it. Entries that have that form stay as they are.
    pub fn expanded(&self, text: &str) -> Result<Value, String> {
        let body = json_part(text).ok_or("the answer holds no JSON object")?;
        let answer = serde_json::from_str::<Map<String, Value>>(body);
        let mut answer = Value::Object(answer.map_err(|error| format!("not the format asked for: {error}"))?);
        let Some(mut entries) = answer.get_mut("steps").and_then(Value::as_array_mut).map(std::mem::take)
        else {
            return Ok(answer);
        };
        // A repeated choice may be meant as a count.
        entries.dedup_by(|one, other| one == other && one.as_str().is_some_and(|it| !it.contains(" any ")));
        let (modifiers, clauses) = (self.modifiers(), self.clauses());
        // A modifier qualifies the end of the list `last`. At the start and after "then", it is kept for the `next` step.
        let (mut last, mut next, mut clause) = (None, json!({}), "");
        for given in &entries {
            let entry = modifiers.iter().find(|(text, _)| given == text).map_or(given, |(_, entry)| entry);
            let keys = Vec::from_iter(entry.as_object().into_iter().flat_map(Map::keys).map(String::as_str));
            match keys[..] {
                ["then"] => (last, next["then"]) = (None, true.into()),
                [key @ ("robots" | "within" | "after")] => {
                    let list = last
                        .and_then(|last| answer[if key == "robots" { last } else { "steps" }].as_array_mut());
                    let target = list.and_then(|list| list.last_mut()).unwrap_or(&mut next);
                    match &entry[key] {
                        Value::Array(items) => push(&mut target[key], items.clone()),
                        value => target[key] = value.clone(),
                    }
                }
                ["except"] => {
                    let (goals, name) =
                        (last_goals(&mut answer, given)?, entry["except"].as_str().unwrap_or_default());
                    let count = goals.len();
                    goals.retain(|goal| names_in(&goal.to_string()).all(|it| it != name));
                    if !(1..count).contains(&goals.len()) {
                        return Err(format!(
                            "{given} must follow a command for \"every\" object of its kind"
                        ));
                    }
                    push(&mut answer["unused"], [name.into()]);
                }
                ["not by"] => {
                    let ban = json!({"robots": entry["not by"], "facts": last_goals(&mut answer, given)?});
                    push(&mut answer["never"], [ban]);
                }
                ["idle"] => push(
                    &mut answer["never"],
                    [json!({"robots": entry["idle"], "actions": [{"action": "*"}]})],
                ),
                ["never"] => {
                    let (actions, facts): (Vec<_>, Vec<_>) =
                        self.facts(&entry["never"]).into_iter().partition(|it| it.get("action").is_some());
                    last = Some("never");
                    push(&mut answer["never"], [json!({"facts": facts, "actions": actions})]);
                }
                ["always"] => push(&mut answer["always"], self.facts(&entry["always"])),
                [key @ ("unclear" | "unused")] => push(&mut answer[key], [entry[key].clone()]),
                ["kind", "text", "value"] => push(&mut answer["extent"], [entry.clone()]),
                _ if entry["goal"].is_array() || entry.get("text").is_some() => {
                    push(&mut answer["steps"], [entry.clone()])
                }
                _ => {
                    let goal = Value::from(self.facts(entry.get("goal").unwrap_or(entry)));
                    let text = clauses
                        .source(&names_in(&goal.to_string()).collect(), given.as_str().unwrap_or_default());
                    if text != clause && is_sequel(text) {
                        next["then"] = true.into();
                    }
                    next["allocated"] = entry.get("allocated").cloned().unwrap_or(json!([]));
                    (next["text"], next["goal"]) = (text.into(), goal);
                    push(&mut answer["steps"], [next]);
                    (last, next, clause) = (Some("steps"), json!({}), text);
                }
            }
        }
        Ok(answer)
    }
}

//! Turns the flat list in which a chat model answers into steps and prohibitions with all their keys, as `answer.rs` reads
//! them. An entry is a goal, a prohibition, or a *modifier* such as "by r1", which qualifies the entry before it.

use std::collections::BTreeSet;

use lamma_chat::json::json_part;
use lamma_chat::repair::wrong_format;
use lamma_pddl::Name;
use serde_json::{Map, Value, json};

use super::answer::names_in;
use super::arguments::Meant;
use super::cues;
use super::prompt::Prompt;
use crate::text::letter_case::strip_prefix;
use crate::text::quotations::{self, is_sequel};
use crate::world::completeness::negations;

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

/// Gives a deadline to the step `at` which it was said. A small model says it last, so if its sentence is only about other
/// steps, they get it.
fn set_deadline(steps: &mut [Value], entry: &Value, at: usize, named: &BTreeSet<Name>) -> Result<(), String> {
    let about = entry["about"].as_array().map_or(&[][..], Vec::as_slice);
    let is_meant =
        |at: &usize| names_in(&steps[*at]["goal"].to_string()).any(|it| about.contains(&it.as_str().into()));
    let meant = Vec::from_iter((0..steps.len()).filter(is_meant));
    // The sentence may describe objects that it does not name.
    let is_named =
        steps.get(at).is_some_and(|step| names_in(&step["goal"].to_string()).any(|it| named.contains(&it)));
    for at in if !is_named || meant.is_empty() || meant.contains(&at) { vec![at] } else { meant } {
        let step = steps.get_mut(at).ok_or("a time must follow the command that it applies to")?;
        step["within"] = entry["within"].clone();
    }
    Ok(())
}

impl Prompt<'_> {
    /// A goal or a list of goals, with conditions for its commands.
    fn facts(&self, goal: &Value) -> Vec<Value> {
        match goal {
            Value::Array(goals) => goals.iter().flat_map(|it| self.facts(it)).collect(),
            Value::String(text) => match self.goals.read(text) {
                Some(conditions) => {
                    let all = Vec::from_iter(conditions.iter().map(|it| Value::from(it.to_string())));
                    match self.goals.count(text) {
                        Some(count) => vec![json!({"count": count, "of": all})],
                        None => all,
                    }
                }
                None => vec![goal.clone()],
            },
            _ if goal["of"].is_array() => {
                vec![json!({"count": goal["count"], "of": self.facts(&goal["of"])})]
            }
            _ => vec![goal.clone()],
        }
    }

    /// The entry that a modifier stands for. Any other stays as it is.
    fn entry(&self, given: &Value) -> Value {
        let Some(text) = given.as_str().map(str::trim) else { return given.clone() };
        let offered = self.modifiers.iter().find(|(own, _)| own.eq_ignore_ascii_case(text));
        let is_open = self.profile.is_large() && self.goals.parse(text).is_none();
        let any = || is_open.then(|| self.any_modifier(text)).flatten();
        offered.map(|(_, entry)| entry.clone()).or_else(any).unwrap_or_else(|| given.clone())
    }

    /// The answer in its full form, or what is wrong with it. Entries that have that form stay as they are.
    pub(crate) fn expanded(&self, text: &str) -> Result<Value, String> {
        let body = json_part(text).ok_or("the answer contains no JSON object")?;
        let answer = serde_json::from_str::<Map<String, Value>>(body);
        let mut answer = Value::Object(answer.map_err(wrong_format)?);
        let Some(mut entries) = answer.get_mut("steps").and_then(Value::as_array_mut).map(std::mem::take)
        else {
            return Ok(answer);
        };
        // A small model repeats itself, but a repeated choice may be meant as a count.
        let is_choice = |text: &str| {
            self.goals.parse(text).is_some_and(|(_, all)| matches!(all.first(), Some(Meant::Any(_))))
        };
        entries.dedup_by(|one, other| one == other && one.as_str().is_some_and(|it| !is_choice(it)));
        // Where a small model puts an entry is corrected by the words of the instruction. A large model is taken at its word.
        let (clauses, is_small) = (self.clauses(), !self.profile.is_large());
        // A modifier qualifies the end of the list `last`. At the start and after "then", it is kept for the `next` step.
        let (mut last, mut next, mut clause) = (None, json!({}), "");
        let (mut deadlines, said) = (Vec::new(), self.request.instruction);
        for given in &entries {
            let entry = &self.entry(given);
            let keys = Vec::from_iter(entry.as_object().into_iter().flat_map(Map::keys).map(String::as_str));
            match keys[..] {
                ["then"] => (last, next["then"]) = (None, true.into()),
                ["about", "within"] => {
                    let count = answer["steps"].as_array().map_or(0, Vec::len);
                    deadlines.push((entry.clone(), count.saturating_sub(usize::from(last.is_some()))));
                }
                [key @ ("robots" | "within" | "earliest" | "after")] => {
                    let list = last.map(|last| {
                        if key == "robots"
                            && (!is_small || self.qualifies_ban(given, entry, &answer["never"]))
                        {
                            last
                        } else {
                            "steps"
                        }
                    });
                    let list = list.and_then(|list| answer[list].as_array_mut());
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
                    last_goals(&mut answer, given)?;
                    // A small model says it once for all the work of a sentence.
                    let sentence = &said[cues::sentence(said, said.find(clause).unwrap_or(0))];
                    let is_near = |step: &Value| {
                        step["text"].as_str().is_some_and(|it| it == clause || sentence.contains(it))
                    };
                    let steps = answer["steps"].as_array().into_iter().flatten();
                    let own = if is_small {
                        Vec::from_iter(
                            steps.filter(|step| is_near(step) && step["robots"] != entry["not by"]),
                        )
                    } else {
                        Vec::from_iter(steps.last())
                    };
                    let facts =
                        Vec::from_iter(own.iter().filter_map(|step| step["goal"].as_array()).flatten());
                    let ban = json!({"robots": entry["not by"], "facts": facts, "is_widened": own.len() > 1});
                    push(&mut answer["never"], [ban]);
                }
                ["idle"] => push(
                    &mut answer["never"],
                    [json!({"robots": entry["idle"], "actions": [{"action": "*"}]})],
                ),
                ["never"] => {
                    let (actions, facts): (Vec<_>, Vec<_>) =
                        self.facts(&entry["never"]).into_iter().partition(|it| it.get("action").is_some());
                    // A large model is told that "avoid" binds all robots, so a "by" after it belongs to the command.
                    let is_avoidance = given.as_str().is_some_and(|it| strip_prefix(it, "avoid ").is_some());
                    if is_small || !is_avoidance {
                        last = Some("never");
                    }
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
                    if is_small
                        && text != clause
                        && (is_sequel(text)
                            || cues::awaits_the_last(text)
                            || cues::is_prerequisite_of(clause, text, said))
                    {
                        next["then"] = true.into();
                    }
                    next["allocated"] = entry.get("allocated").cloned().unwrap_or(json!([]));
                    (next["text"], next["goal"]) = (text.into(), goal);
                    push(&mut answer["steps"], [next]);
                    (last, next, clause) = (Some("steps"), json!({}), text);
                }
            }
        }
        if next.as_object().is_some_and(|keys| keys.keys().any(|key| key != "then")) {
            return Err(
                "an entry for robots, a time or an ordering must follow the command that it applies \
                to"
                .to_owned(),
            );
        }
        for (entry, at) in deadlines {
            set_deadline(
                answer["steps"].as_array_mut().map_or(&mut [], Vec::as_mut_slice),
                &entry,
                at,
                &self.named.objects,
            )?;
        }
        Ok(answer)
    }

    /// Whether robots that follow a prohibition are meant for that. "By r1" is for the work if the first clause names r1.
    fn qualifies_ban(&self, given: &Value, entry: &Value, ban: &Value) -> bool {
        let instruction = self.request.instruction;
        let first = quotations::clauses(instruction).first().map_or("", |bytes| &instruction[bytes.clone()]);
        let named = self.names_in(first);
        let is_first = named.iter().any(|it| entry["robots"][0] == it.as_str());
        // "Keep r1 out of bay 3"
        let is_ban = negations::count(first) > 0
            || names_in(&ban.to_string().replace('"', " ")).any(|it| named.contains(&it));
        !given.is_string() || !is_first || is_ban
    }
}

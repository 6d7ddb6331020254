//! The JSON schema that is sent with the prompt about any PDDL world. For a small model it offers whole commands, and bounds
//! every list and text. For a large model it only gives the shape of the entries that the prompt describes.

use lamma_chat::json::json_part;
use serde_json::{Value, json};

use super::domain::OBJECTS_PER_TYPE;
use super::prompt::{CONDITIONS, EXTENT, Prompt};
use crate::prompting::doubts;
use crate::prompting::schema::{IMPOSSIBLE, defined, list, name_among, object, one_of, text};
use crate::text::quotations;

/// The entries that an answer may have beyond two for each clause and each named object. More are said with "every".
const FURTHER_ENTRIES: usize = 8;
/// In characters.
const LONGEST_CONDITION: usize = 400;
const LONGEST_WORDS: usize = 120;

const EXTENT_KINDS: [&str; 3] = ["again", "times", "stay"];

const ENTRIES: &str = r#""robots", "within" and "after" (numbers of commands) qualify the entry before them. In the "args" of an action, "*" is any. "unclear" quotes a question or an ambiguity, and "unused" a name, negation or time that rightly leads to nothing."#;

impl Prompt<'_> {
    pub fn schema(&self) -> Value {
        if self.profile.is_large() { self.open_schema() } else { self.closed_schema() }
    }

    fn most_entries(&self) -> usize {
        FURTHER_ENTRIES + 2 * (quotations::clauses(self.request.instruction).len() + self.named.objects.len())
    }

    /// The doubt about an answer whose list the schema may have cut.
    pub(super) fn full_list(&self, answer: &str) -> Option<String> {
        if self.profile.is_large() {
            return None;
        }
        let answer: Value = serde_json::from_str(json_part(answer)?).ok()?;
        doubts::full_list(&answer["steps"], self.most_entries())
    }

    fn open_schema(&self) -> Value {
        let (text, integer, literal) =
            (json!({"type": "string"}), json!({"type": "integer"}), defined("literal"));
        let array = |item: &Value| json!({"type": "array", "items": item});
        let mut goals = vec![literal.clone(), object(json!({"count": integer, "of": array(&literal)}))];
        if self.allocates {
            goals = vec![text.clone(), object(json!({"goal": {"anyOf": goals}, "allocated": array(&text)}))];
        }
        let action = object(json!({"action": text, "args": array(&text)}));
        let mut others = vec![
            json!({"after": array(&integer)}),
            json!({"never": {"anyOf": [literal, action]}}),
            json!({"always": literal}),
            json!({"unclear": text}),
        ];
        if self.request.vocabulary.is_for_standing_team {
            let kinds = one_of(EXTENT_KINDS.map(String::from));
            others.push(json!({"text": text, "kind": kinds, "value": {"type": ["number", "null"]}}));
        }
        let entry = json!({"anyOf": Vec::from_iter(goals.into_iter().chain(others.into_iter().map(object)))});
        let mut schema = object(json!({"steps": array(&entry), "unused": array(&text)}));
        schema["$defs"] = json!({"literal": {"anyOf": [text, object(json!({"pddl": text}))]}});
        schema
    }

    fn closed_schema(&self) -> Value {
        let (vocabulary, most) = (self.request.vocabulary, self.most_entries());
        let (words, integer, literal) = (text(LONGEST_WORDS), json!({"type": "integer"}), defined("literal"));
        let mut robots = list(&defined("robot"), vocabulary.robots.len());
        robots["minItems"] = json!(1);
        let actions = &vocabulary.domain.actions;
        let names =
            name_among(actions.iter().map(|action| action.name.to_string()).collect(), OBJECTS_PER_TYPE);
        let arity = actions.iter().map(|action| action.params.len()).max().unwrap_or(1);
        let action = object(json!({"action": names, "args": list(&words, arity)}));
        let kinds = one_of(EXTENT_KINDS.map(String::from));

        let mut goal =
            json!({"anyOf": [literal, object(json!({"count": integer, "of": list(&literal, most)}))]});
        if self.allocates {
            goal = object(json!({"goal": goal, "allocated": robots}));
        }
        let modifiers =
            one_of(self.modifiers.iter().map(|(text, _)| text.clone()).chain([IMPOSSIBLE.to_owned()]));
        let others = [
            json!({"robots": robots}),
            json!({"within": {"type": "number"}}),
            json!({"after": list(&integer, most)}),
            json!({"never": {"anyOf": [literal, action]}}),
            json!({"always": literal}),
            json!({"text": words, "kind": kinds, "value": {"type": ["number", "null"]}}),
            json!({"unclear": words}),
            json!({"unused": words}),
        ];
        let entry = json!({"anyOf": Vec::from_iter([goal, modifiers].into_iter().chain(others.map(object)))});
        let mut schema = object(json!({"steps": list(&entry, most)}));
        schema["description"] =
            format!("{ENTRIES} {EXTENT} {CONDITIONS} {} {}", self.terms(), self.actions()).into();
        let command =
            self.goals.offered().filter(|all| !all.is_empty()).map_or(text(LONGEST_CONDITION), one_of);
        schema["$defs"] = json!({
            "robot": name_among(vocabulary.robots.iter().map(ToString::to_string).collect(), OBJECTS_PER_TYPE),
            "literal": {"anyOf": [command, object(json!({"pddl": text(LONGEST_CONDITION)}))]},
        });
        schema
    }
}

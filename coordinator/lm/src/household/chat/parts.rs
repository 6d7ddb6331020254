//! The schema and the parser for a chat model's answer to the first prompt in the household (the paper's
//! Precondition Identifier). The model divides the instruction into *parts*: pieces of work in words, with
//! their order and their named robots.

use lamma_chat::repair::wrong_format;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::Request;
use crate::household::built_in::room::spaced;
use crate::prompting::schema::text;
use crate::text::quotations;

/// The most parts that an answer may have.
const MOST: usize = 256;

/// A user's prompt may have the model make several parts of one clause, in words of its own. The length is in characters.
const FURTHER_PARTS: usize = 32;
const LONGEST_REWORDING: usize = 300;

/// A part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// In words.
    pub text: String,
    /// Whether it waits for the parts before it.
    pub then: bool,
    /// Indices of single earlier parts that it waits for.
    pub after: Vec<usize>,
    /// Robots that are named for it, by their place in the team.
    pub robots: Vec<usize>,
    /// Its byte offset in the instruction, or that of the part before it if the model has reworded it.
    at: usize,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Wire {
    parts: Vec<WirePart>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct WirePart {
    text: String,
    #[serde(default)]
    then: bool,
    #[serde(default)]
    robots: Vec<String>,
    #[serde(default)]
    after: Vec<usize>,
}

/// The robots of the team that an instruction names, by their place in the team.
pub fn named(request: &Request) -> Vec<usize> {
    let (_, names) = crate::household::built_in::robots::reworded(&request.instruction, &request.robots);
    (0..request.robots.len()).filter(|&robot| names.contains(&request.robots[robot].name)).collect()
}

/// The schema of an answer. Who does a part is asked only where somebody is named.
pub fn schema(request: &Request) -> Value {
    let mut properties = json!({"text": {"type": "string"}, "then": {"type": "boolean"}});
    let named: Vec<&str> =
        named(request).into_iter().map(|robot| request.robots[robot].name.as_str()).collect();
    properties["after"] = json!({"type": "array", "items": {"type": "integer"}});
    if !named.is_empty() {
        properties["robots"] = json!({"type": "array", "items": {"enum": named}});
    }
    let part = json!({
        "type": "object", "additionalProperties": false, "required": ["text"], "properties": properties
    });
    json!({
        "type": "object", "additionalProperties": false, "required": ["parts"],
        "properties": {"parts": {"type": "array", "minItems": 1, "items": part}}
    })
}

/// The same with bounds. If the prompt asks for `quotations`, a part can only be clauses of the instruction.
pub fn bounded_schema(request: &Request, quotations: bool) -> Value {
    let (mut schema, said) = (schema(request), request.instruction.as_str());
    let clauses = quotations::clauses(said).len();
    let most = MOST.min(if quotations { clauses + 1 } else { clauses + FURTHER_PARTS });
    schema["properties"]["parts"]["maxItems"] = most.into();
    let keys = &mut schema["properties"]["parts"]["items"]["properties"];
    keys["text"] =
        if quotations { quotations::schema(said) } else { text(said.len().max(LONGEST_REWORDING)) };
    keys["after"]["maxItems"] = most.into();
    if let Some(robots) = keys.get_mut("robots") {
        robots["maxItems"] = request.robots.len().into();
    }
    schema
}

/// The parts in an answer, or what is wrong with it.
pub fn read(body: &str, request: &Request) -> Result<Vec<Part>, Vec<String>> {
    let wire: Wire = serde_json::from_str(body).map_err(|error| vec![wrong_format(error)])?;
    if wire.parts.is_empty() || wire.parts.len() > MOST {
        return Err(vec![format!("parts: found {}, but expected 1 to {MOST}", wire.parts.len())]);
    }
    if (1..).zip(&wire.parts).any(|(own, part)| part.after.iter().any(|earlier| !(1..own).contains(earlier)))
    {
        return Err(vec!["after: expected the numbers of earlier parts (the first part is 1)".to_owned()]);
    }
    let mut from = 0;
    let part = |part: WirePart| {
        // As a rule the model repeats the person's words.
        let found = request.instruction.get(from..).and_then(|rest| rest.find(part.text.trim()));
        let at = found.map_or(from, |found| from + found);
        from = at;
        let is_named = |&robot: &usize| {
            part.robots.iter().any(|name| lamma_domains::nearest::same(name, &request.robots[robot].name))
        };
        let robots = named(request).into_iter().filter(is_named).collect();
        Part {
            text: part.text.trim().to_owned(),
            then: part.then,
            after: part.after.iter().map(|number| number - 1).collect(),
            robots,
            at,
        }
    };
    Ok(wire.parts.into_iter().map(part).collect())
}

/// Whether the parts have all words of the instruction but "and", in their order.
pub fn are_whole(parts: &[Part], instruction: &str) -> bool {
    fn words(text: &str) -> impl Iterator<Item = &str> {
        text.split(|c: char| !c.is_alphanumeric() && c != '?').filter(|word| !["", "and"].contains(word))
    }
    parts.iter().flat_map(|part| words(&part.text)).eq(words(instruction))
}

impl Part {
    /// The whole instruction as one part.
    pub fn whole(request: &Request) -> Self {
        let mut robots = named(request);
        // With several named robots it is unknown which does what, so none is kept.
        robots.truncate(if robots.len() > 1 { 0 } else { 1 });
        Self { text: request.instruction.trim().to_owned(), then: false, after: Vec::new(), robots, at: 0 }
    }

    /// Where in the instruction it speaks of a type of thing: at its name, else where the part begins.
    pub(crate) fn speaks_of(&self, kind: &str) -> usize {
        self.at + self.text.to_lowercase().find(&spaced(kind)).unwrap_or(0)
    }
}

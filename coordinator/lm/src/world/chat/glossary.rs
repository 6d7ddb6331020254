//! Has a chat model draft the `[names]` and `[phrases]` of `world.toml`.

use std::collections::BTreeMap;

use lamma_chat::json::json_part;
use lamma_chat::repair::wrong_format;
use serde::Deserialize;
use serde_json::{Value, json};

use super::domain::describe;
use crate::prompting::schema::{list, object, text};
use crate::world::vocabulary::Vocabulary;

const TASK: &str = r#"Operators give this robot team commands in English. List the other words that they might use. Answer with JSON:
{"names": [{"term": TYPE OR OBJECT, "words": ["crate", "box"]}], "phrases": [{"term": PREDICATE, "words": ["bring {0} to {1}"]}]}
A name is a noun in the singular, and stands for one term only. A phrase is a command that asks for the predicate, with {0} for its first argument and {1} for its second. Give up to four of each for a term, and none that is ambiguous."#;

/// The bounds of an answer: its terms, the words for each, and their characters.
const MOST_TERMS: usize = 200;
const MOST_WORDS: usize = 4;
const LONGEST: usize = 100;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Answer {
    names: Vec<Entry>,
    phrases: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Entry {
    term: String,
    words: Vec<String>,
}

pub fn messages(vocabulary: &Vocabulary) -> Vec<Value> {
    vec![
        json!({"role": "system", "content": describe(vocabulary).join("\n")}),
        json!({"role": "user", "content": TASK}),
    ]
}

pub fn schema() -> Value {
    let entry = object(json!({"term": text(LONGEST), "words": list(&text(LONGEST), MOST_WORDS)}));
    let entries = list(&entry, MOST_TERMS);
    object(json!({"names": entries, "phrases": entries}))
}

/// The two tables as TOML, with what the world has in them already; or what is wrong with the answer.
pub fn read(text: &str, vocabulary: &Vocabulary) -> Result<String, Vec<String>> {
    let body = json_part(text).ok_or_else(|| vec!["the answer contains no JSON object".to_owned()])?;
    let answer: Answer = serde_json::from_str(body).map_err(|error| vec![wrong_format(error)])?;
    let known_names =
        vocabulary.aliases.iter().flat_map(|(term, all)| all.iter().map(move |word| (term.as_str(), word)));
    let known_phrases =
        vocabulary.phrases.iter().map(|(predicate, phrase)| (predicate.name.as_str(), phrase));
    let (names, phrases) = (table(known_names, &answer.names), table(known_phrases, &answer.phrases));
    let checked = vocabulary.clone().with_names(&names).and_then(|named| named.with_phrases(&phrases));
    checked.map_err(|error| vec![error.to_string()])?;
    Ok(format!("[names]\n{}\n[phrases]\n{}", lines(&names), lines(&phrases)))
}

type Table = BTreeMap<String, Vec<String>>;

fn table<'a>(known: impl Iterator<Item = (&'a str, &'a String)>, drafted: &'a [Entry]) -> Table {
    let drafted = drafted.iter().flat_map(|entry| entry.words.iter().map(|word| (entry.term.as_str(), word)));
    let mut table = Table::new();
    for (term, word) in known.chain(drafted).filter(|(_, word)| !word.contains(char::is_control)) {
        let words = table.entry(term.to_lowercase()).or_default();
        if !words.contains(word) {
            words.push(word.clone());
        }
    }
    table
}

/// Without control characters, a JSON string is a TOML string.
fn lines(table: &Table) -> String {
    let line = |(term, words): (&String, &Vec<String>)| {
        let is_bare = term.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
        let words = Vec::from_iter(words.iter().map(|word| json!(word).to_string())).join(", ");
        format!("{} = [{words}]\n", if is_bare { term.clone() } else { json!(term).to_string() })
    };
    table.iter().map(line).collect()
}

//! What a chat model is told: a file for each of its questions, which a user may replace.
//!
//! ```text
//! version 8
//! --- system
//! {room}
//! You divide what a person says …
//! --- user
//! Put the apple in the fridge.
//! --- assistant
//! {"parts": [{"text": "Put the apple in the fridge"}]}
//! ```
//!
//! Names in braces are placeholders for descriptions of the run's scene (the *room*) and team. The turns
//! after the first are examples; one that speaks of what the room or the team lacks is left out.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_domains::kinds::Kinds;
use serde_json::{Value, json};

use crate::prompting::profile::Profile;

/// The questions, by the paper's module that asks them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Question {
    /// Precondition Identifier: what is to be done, part by part.
    Parts,
    /// Problem Generator: what shall hold when a part is done.
    Facts,
    /// Task Allocator: who does a part.
    Robots,
    /// Sub-Plan Combiner: which plan waits for which.
    Order,
    /// All steps of all robots, for the methods that have no planner.
    Steps,
}

use Question::{Facts, Order, Parts, Robots, Steps};

/// Each question with its file's name and its built-in text.
const BUILT_IN: [(Question, &str, &str); 5] = [
    (Parts, "parts", include_str!("parts.txt")),
    (Facts, "facts", include_str!("facts.txt")),
    (Robots, "robots", include_str!("robots.txt")),
    (Order, "order", include_str!("order.txt")),
    (Steps, "steps", include_str!("steps.txt")),
];

/// The prompt that differs for a small model.
const SMALL_FACTS: &str = include_str!("facts_small.txt");

/// The most examples in a prompt: more cost time and help little.
const EXAMPLES: usize = 6;

/// The ending of a prompt's file.
const ENDING: &str = ".txt";

/// One question's text.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Prompt {
    version: String,
    system: String,
    /// What is said, and the right answer.
    examples: Vec<(String, String)>,
}

/// The texts of all questions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prompts {
    texts: BTreeMap<Question, Prompt>,
    pub(crate) profile: Profile,
}

impl Prompts {
    /// The built-in prompts of a profile.
    pub fn built_in(profile: Profile) -> Self {
        let mut texts = BTreeMap::new();
        for (question, _, text) in BUILT_IN {
            let text = if question == Facts && !profile.is_large() { SMALL_FACTS } else { text };
            texts.insert(question, Prompt::read(text).expect("every test reads the built-in prompts"));
        }
        Self { texts, profile }
    }

    /// Whether a prompt speaks of this key of the answer.
    pub(crate) fn names_key(&self, question: Question, key: &str) -> bool {
        self.texts.get(&question).is_some_and(|prompt| prompt.system.contains(&format!("\"{key}\"")))
    }

    /// Whether a prompt asks for the short form of its answer: quoted clauses, whole goals or whole crews. A user's prompt
    /// that does not keeps the schema that it was written for.
    pub(crate) fn is_short(&self, question: Question) -> bool {
        let Some(prompt) = self.texts.get(&question) else {
            return false;
        };
        let shows =
            |text: &str| prompt.system.contains(text) || prompt.examples.iter().any(|it| it.1.contains(text));
        let quotes = |(said, answer): &(String, String)| {
            let answer: Value = serde_json::from_str(answer).unwrap_or_default();
            let is_quoted = |part: &Value| part["text"].as_str().is_some_and(|text| said.contains(text));
            answer["parts"].as_array().is_some_and(|parts| parts.iter().all(is_quoted))
        };
        match question {
            Parts => !prompt.examples.is_empty() && prompt.examples.iter().all(quotes),
            Facts => {
                (shows("{types}") || shows("THING at PLACE")) && !shows("\"put\":") && !shows("\"make\":")
            }
            Robots => shows(" + "),
            Order | Steps => false,
        }
    }

    /// Whether the user has changed a prompt in more than its version.
    pub(crate) fn is_changed(&self, question: Question) -> bool {
        let content = |prompts: &Prompts| {
            prompts.texts.get(&question).map(|it| (it.system.clone(), it.examples.clone()))
        };
        content(&Self::built_in(self.profile)) != content(self)
    }

    /// Replaces prompts with the files of the same name in `folder`.
    pub(crate) fn with_folder(mut self, folder: &Path) -> Result<Self, String> {
        let cannot = |path: &Path, why: String| format!("the prompt {}: {why}", path.display());
        let entries = std::fs::read_dir(folder).map_err(|why| cannot(folder, why.to_string()))?;
        for entry in entries {
            let path = entry.map_err(|why| cannot(folder, why.to_string()))?.path();
            let name = path.file_name().map(|name| name.to_string_lossy().to_lowercase()).unwrap_or_default();
            let Some(name) = name.strip_suffix(ENDING) else { continue };
            let Some((question, ..)) = BUILT_IN.iter().find(|(_, known, _)| *known == name) else {
                let known: Vec<&str> = BUILT_IN.iter().map(|(_, name, _)| *name).collect();
                return Err(cannot(
                    &path,
                    format!("there is no such prompt; there are {}", known.join(", ")),
                ));
            };
            let text = std::fs::read(&path)
                .map_err(|why| why.to_string())
                .and_then(|bytes| lamma_pddl::decode(&bytes));
            let prompt = text.and_then(|text| Prompt::read(&text)).map_err(|why| cannot(&path, why))?;
            self.texts.insert(*question, prompt);
        }
        Ok(self)
    }

    /// The files that are built in, to begin one's own with: names and texts.
    pub fn files() -> impl Iterator<Item = (String, &'static str)> {
        BUILT_IN.iter().map(|(_, name, text)| (format!("{name}{ENDING}"), *text))
    }

    /// The prompts' version as a cassette records it: `8`, or a list if their versions differ.
    pub fn version(&self) -> String {
        let mut versions: Vec<&str> = self.texts.values().map(|prompt| prompt.version.as_str()).collect();
        versions.sort_unstable();
        versions.dedup();
        versions.join(", ")
    }

    /// The messages of a question. `told` is what the names in braces stand for, `here` whether a type is in the room:
    /// examples speak only of what is there, since small models repeat them.
    pub(crate) fn messages(
        &self,
        question: Question,
        told: &[(&str, &str)],
        here: impl Fn(&str) -> bool,
        said: &str,
    ) -> Vec<Value> {
        let Some(prompt) = self.texts.get(&question) else { return Vec::new() };
        let filled = |text: &String| {
            told.iter().fold(text.clone(), |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
        };
        let mut messages = vec![json!({"role": "system", "content": filled(&prompt.system)})];
        let is_here = |(_, answer): &&(String, String)| {
            let named = |word: &&str| Kinds::get().names().any(|kind| kind == *word);
            let lacks =
                |(name, value): &(&str, &str)| value.is_empty() && answer.contains(&format!("{{{name}}}"));
            let is_end = |c: char| c == '"' || c == ' ' && question == Facts;
            answer.split(is_end).filter(named).all(&here) && !told.iter().any(lacks)
        };
        for (said, answer) in prompt.examples.iter().filter(is_here).take(EXAMPLES) {
            messages.push(json!({"role": "user", "content": filled(said)}));
            messages.push(json!({"role": "assistant", "content": filled(answer)}));
        }
        messages.push(json!({"role": "user", "content": said}));
        messages
    }
}

impl Prompt {
    fn read(text: &str) -> Result<Self, String> {
        let mut turns: Vec<(usize, &str, String)> = Vec::new();
        let mut version = None;
        for (number, line) in text.lines().enumerate() {
            if let Some(role) = line.strip_prefix("--- ") {
                turns.push((number + 1, role.trim(), String::new()));
            } else if let Some((_, _, said)) = turns.last_mut() {
                said.push_str(line);
                said.push('\n');
            } else if let Some(named) = line.trim().strip_prefix("version ") {
                version = Some(named.trim().to_owned());
            } else if !line.trim().is_empty() {
                return Err(format!("line {}: say `version …` first, then `--- system`", number + 1));
            }
        }
        let version = version.filter(|v| !v.is_empty()).ok_or("its first line is to be `version …`")?;
        let mut turns = turns.into_iter().map(|(line, role, said)| (line, role, said.trim().to_owned()));
        let system = match turns.next() {
            Some((_, "system", said)) => said,
            _ => return Err("after the version comes `--- system`".to_owned()),
        };
        let mut examples = Vec::new();
        while let Some((line, role, said)) = turns.next() {
            match (role, turns.next()) {
                ("user", Some((_, "assistant", answer))) => examples.push((said, answer)),
                _ => return Err(format!("line {line}: an example is `--- user` and then `--- assistant`")),
            }
        }
        Ok(Self { version, system, examples })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prompt_is_filled_in_and_its_examples_speak_of_the_room() {
        let text = "version 8\n\n--- system\nHere: {room}.\n--- user\ncut it\n--- assistant\n{\"make\": \"Apple\"}\n\
                    --- user\ncool it\n--- assistant\n{\"put\": \"Egg\"}";
        let prompts = Prompts {
            texts: [(Facts, Prompt::read(text).expect("it is one"))].into(),
            profile: Profile::Large,
        };
        let messages = prompts.messages(Facts, &[("room", "a mug")], |kind| kind == "Egg", "wash it");
        let said: Vec<&str> = messages.iter().filter_map(|m| m["content"].as_str()).collect();
        assert_eq!(said, ["Here: a mug.", "cool it", "{\"put\": \"Egg\"}", "wash it"]);
        assert_eq!(prompts.version(), "8");
        for (wrong, why) in [
            ("--- system\nx", "first line"),
            ("hello", "line 1"),
            ("version 1\n--- user\nx", "--- system"),
            ("version 1\n--- system\nx\n--- user\ny", "line 4"),
        ] {
            let error = Prompt::read(wrong).expect_err(wrong);
            assert!(error.contains(why), "{wrong}: {error}");
        }
    }

    #[test]
    fn a_folder_replaces_questions_by_name() {
        let folder = std::env::temp_dir().join(format!("lamma-prompts-{}", std::process::id()));
        std::fs::create_dir_all(&folder).expect("a folder");
        std::fs::write(folder.join("Facts.txt"), "version mine\n--- system\nSay it.").expect("a file");
        let built_in = Prompts::built_in(Profile::Large);
        let prompts = built_in.clone().with_folder(&folder).expect("it is one");
        assert_eq!(prompts.version(), "8, mine");
        std::fs::write(folder.join("fact.txt"), "version 1\n--- system\n").expect("a file");
        let error = built_in.with_folder(&folder).expect_err("there is no such prompt");
        assert!(error.contains("parts, facts, robots, order, steps"), "{error}");
        std::fs::remove_dir_all(&folder).expect("it was there");
    }
}

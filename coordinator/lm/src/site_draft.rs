//! Has a chat model turn a description in English into a site file.

use std::collections::BTreeSet;
use std::fmt::Write;

use lamma_chat::json::json_part;
use lamma_chat::repair::wrong_format;
use serde::Deserialize;
use serde_json::{Value, json};
use toml::de::{DeTable, DeValue};

use crate::prompting::schema::object;
use crate::world::words::words;

/// The comment on a line with a number that the description does not give.
pub const INVENTED: &str = "# invented";

/// Units, and the factors that turn them into the file's: as an amount, and as the denominator of a speed.
const CONVERSIONS: [(&str, &[f64]); 4] = [
    ("min mins minute minutes", &[60.0, 1.0 / 60.0]),
    ("h hr hrs hour hours", &[3600.0, 1.0 / 3.6]),
    ("kmh kph", &[1.0 / 3.6]),
    ("km kilometre kilometres kilometer kilometers t ton tons tonne tonnes", &[1000.0]),
];
/// How many words after a number may belong to its unit, as in "5 or 6 km per hour".
const UNIT_WORDS: usize = 5;

const TASK: &str = r#"Turn a description of a site into a site file in TOML. Answer with JSON: {"site": TEXT OF THE FILE, "left_out": [RULE, …]}

- Keep every place, robot, job and rule of the description, and add none.
- Write all tables into this one file. Never name another file.
- Where the format needs a number that the description does not give, choose a plausible one, and end that line with the comment `# invented`.
- List under "left_out", in the description's own words, each rule that the file does not enforce exactly. If you use a workaround, say so there too.

This is the format."#;

/// What a model is asked to draft.
pub struct SiteRequest<'a> {
    /// The manual of the format.
    pub format: &'a str,
    /// The user's words.
    pub description: &'a str,
    /// Says what is wrong with a draft. That is sent back to the model.
    pub check: &'a dyn Fn(&SiteDraft) -> Result<(), String>,
}

/// A site file for the user to review. It names no other file.
#[derive(Clone, Debug, PartialEq)]
pub struct SiteDraft {
    /// The TOML, with the rules that are left out as comments at its end.
    pub text: String,
    /// The rules of the description that it does not express.
    pub left_out: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Answer {
    site: String,
    #[serde(default)]
    left_out: Vec<String>,
}

impl SiteRequest<'_> {
    pub(crate) fn messages(&self) -> Vec<Value> {
        vec![
            json!({"role": "system", "content": format!("{TASK}\n\n{}", self.format)}),
            json!({"role": "user", "content": self.description}),
        ]
    }

    pub(crate) fn schema() -> Value {
        object(
            json!({"site": {"type": "string"}, "left_out": {"type": "array", "items": {"type": "string"}}}),
        )
    }

    /// The draft in an answer, or what is wrong with it.
    pub(crate) fn read(&self, text: &str) -> Result<SiteDraft, String> {
        let body = json_part(text).ok_or("the answer contains no JSON object")?;
        let answer: Answer = serde_json::from_str(body).map_err(wrong_format)?;
        let table =
            DeTable::parse(&answer.site).map_err(|error| format!("the site is not valid TOML: {error}"))?;
        let mut offsets = Vec::new();
        let said = numbers_in(self.description);
        for (key, value) in table.get_ref() {
            // A text in the place of a table is the name of a CSV file.
            if !matches!(value.get_ref(), DeValue::Table(_) | DeValue::Array(_)) {
                return Err(format!(
                    "`{}` must be a table or a list: write everything into this file",
                    key.get_ref()
                ));
            }
            find_unsaid(value, &said, &mut offsets);
        }
        let lines = BTreeSet::from_iter(offsets.iter().map(|&at| answer.site[..at].matches('\n').count()));
        let mut text = String::new();
        for (number, line) in answer.site.lines().enumerate() {
            let is_unmarked = lines.contains(&number) && !line.contains(INVENTED);
            let _ =
                writeln!(text, "{line}{}", if is_unmarked { format!("  {INVENTED}") } else { String::new() });
        }
        let left_out = Vec::from_iter(answer.left_out.iter().map(|rule| rule.replace(char::is_control, " ")));
        if !left_out.is_empty() {
            let _ = writeln!(
                text,
                "\n# This file does not express these rules:\n# - {}",
                left_out.join("\n# - ")
            );
        }
        let draft = SiteDraft { text, left_out };
        (self.check)(&draft).map(|()| draft)
    }
}

/// The numbers of a description, without their signs. One with a unit also counts as converted.
fn numbers_in(description: &str) -> Vec<f64> {
    let (words, mut numbers) = (words(description), Vec::new());
    for (at, word) in words.iter().enumerate() {
        let Some(number) = word.value().map(f64::abs) else { continue };
        numbers.push(number);
        for (units, factors) in CONVERSIONS {
            if words[at + 1..].iter().take(UNIT_WORDS).any(|word| word.is(units)) {
                numbers.extend(factors.iter().map(|factor| number * factor));
            }
        }
    }
    numbers
}

/// Adds the offsets of the numbers that follow from none that was said. A model does not mark all that it makes up.
fn find_unsaid(value: &toml::Spanned<DeValue<'_>>, said: &[f64], offsets: &mut Vec<usize>) {
    let number: Option<f64> = match value.get_ref() {
        DeValue::Table(table) => return table.values().for_each(|it| find_unsaid(it, said, offsets)),
        DeValue::Array(items) => return items.iter().for_each(|it| find_unsaid(it, said, offsets)),
        DeValue::Integer(number) => number.as_str().parse().ok(),
        DeValue::Float(number) => number.as_str().parse().ok(),
        // A duration with its unit.
        DeValue::String(text) if !text.contains('\n') => {
            text.split_once(' ').and_then(|(it, _)| it.parse().ok())
        }
        _ => None,
    };
    let follows = |number: f64| number == 0.0 || said.iter().any(|it| (it - number.abs()).abs() <= 0.01 * it);
    offsets.extend(number.filter(|&it| !follows(it)).map(|_| value.span().start));
}

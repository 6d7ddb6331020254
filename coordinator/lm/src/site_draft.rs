//! Has a chat model turn a description in English into a site file.

mod amounts;

use std::collections::BTreeSet;
use std::fmt::Write;
use std::ops::Range;

use lamma_chat::json::json_part;
use lamma_chat::repair::wrong_format;
use serde::Deserialize;
use serde_json::{Value, json};
use toml::de::{DeTable, DeValue};

use self::amounts::{Amount, amounts};
use crate::prompting::schema::object;

/// The comment on a line with a number that the description does not give.
pub const INVENTED: &str = "# invented";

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
    /// Gives the numbers of a draft, or says what is wrong with it. That is sent back to the model.
    pub check: &'a dyn Fn(&SiteDraft) -> Result<Vec<DraftNumber>, String>,
}

/// A number of a draft.
#[derive(Clone, Copy, Debug)]
pub struct DraftNumber {
    /// From 1. `None` if it only follows from other numbers.
    pub line: Option<usize>,
    /// Its size in its unit.
    pub value: f64,
    /// `s`, `m`, `m/s` or `kg`, or empty.
    pub unit: &'static str,
}

/// A site file for the user to review. It names no other file.
#[derive(Clone, Debug, PartialEq)]
pub struct SiteDraft {
    /// The TOML.
    pub text: String,
    /// The rules of the description that it does not express, and the sentences whose numbers it lacks.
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

    /// The draft in an answer and how its numbers differ from the description's, or what is wrong with it.
    pub(crate) fn read(&self, text: &str) -> Result<(SiteDraft, Vec<String>), String> {
        let body = json_part(text).ok_or("the answer contains no JSON object")?;
        let answer: Answer = serde_json::from_str(body).map_err(wrong_format)?;
        let table =
            DeTable::parse(&answer.site).map_err(|error| format!("the site is not valid TOML: {error}"))?;
        for (key, value) in table.get_ref() {
            // A text in the place of a table is the name of a CSV file.
            if !matches!(value.get_ref(), DeValue::Table(_) | DeValue::Array(_)) {
                return Err(format!(
                    "`{}` must be a table or a list: write everything into this file",
                    key.get_ref()
                ));
            }
        }
        let mut draft = SiteDraft { text: answer.site.clone(), left_out: answer.left_out };
        let (numbers, said) = ((self.check)(&draft)?, amounts(self.description));
        let mut differences = self.list_missing(&mut draft, &said, &numbers);
        differences.extend(mark_invented(&mut draft, &said, &numbers));
        Ok((draft, differences))
    }

    /// Adds the sentences whose numbers the draft lacks to the rules that it leaves out, and says so for the model.
    fn list_missing(&self, draft: &mut SiteDraft, said: &[Amount], numbers: &[DraftNumber]) -> Vec<String> {
        let excused = Vec::from_iter(draft.left_out.iter().flat_map(|rule| amounts(rule)));
        // A number without a unit may be part of a name.
        let names =
            amounts(&String::from_iter(draft.text.lines().flat_map(|line| [without_comment(line), "\n"])));
        let mut differences = Vec::new();
        for amount in said.iter().filter(|amount| amount.is_needed && !amount.is_zero()) {
            if numbers.iter().any(|number| amount.fits(number.value, number.unit))
                || amount.is_among(&excused)
                || amount.unit.is_none() && amount.is_among(&names)
            {
                continue;
            }
            let (written, sentence) =
                (&self.description[amount.span.clone()], sentence(self.description, &amount.span));
            draft.left_out.push(format!("\"{written}\" in: {sentence}"));
            differences.push(format!(
                "the site lacks \"{written}\" of \"{sentence}\": add it in seconds, metres or metres per second, or list \
                 its rule under \"left_out\""
            ));
        }
        differences
    }
}

/// Marks the lines with a number that follows from none that was said, and says so for the model.
fn mark_invented(draft: &mut SiteDraft, said: &[Amount], numbers: &[DraftNumber]) -> Vec<String> {
    let is_unsaid =
        |it: &&DraftNumber| it.value != 0.0 && !said.iter().any(|amount| amount.fits(it.value, it.unit));
    let unsaid = Vec::from_iter(numbers.iter().filter(is_unsaid));
    let (mut text, mut differences) = (String::new(), Vec::new());
    for (number, line) in (1..).zip(draft.text.lines()) {
        let own = unsaid.iter().filter(|it| it.line == Some(number));
        let own =
            BTreeSet::from_iter(own.map(|it| format!("{} {}", it.value, it.unit).trim_end().to_owned()));
        if own.is_empty() || line.contains(INVENTED) {
            let _ = writeln!(text, "{line}");
        } else {
            let _ = writeln!(text, "{line}  {INVENTED}");
            differences.push(format!(
                "line {number} has {}, which the description does not give: correct it, or end the line with `{INVENTED}`",
                Vec::from_iter(own).join(" and ")
            ));
        }
    }
    draft.text = text;
    differences
}

fn without_comment(line: &str) -> &str {
    line.split_once("# ").map_or(line, |(code, _)| code)
}

/// The sentence around a part of a text, on one line.
fn sentence(text: &str, part: &Range<usize>) -> String {
    let ends = [". ", ".\n", "! ", "? ", "\n\n", "\n- "];
    let start = ends.iter().filter_map(|end| Some(text[..part.start].rfind(end)? + end.len())).max();
    let end = ends.iter().filter_map(|end| Some(part.end + text[part.end..].find(end)? + 1)).min();
    Vec::from_iter(text[start.unwrap_or(0)..end.unwrap_or(text.len())].split_whitespace()).join(" ")
}

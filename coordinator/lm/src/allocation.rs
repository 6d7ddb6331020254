//! The paper's Task Allocator during a run and in any world: a chat model chooses one of the listed crews for each job.

use std::collections::BTreeMap;

use lamma_chat::question::Subject;
use lamma_chat::repair::wrong_format;
use serde_json::json;

use crate::household::chat::numbers::{numbered, object, schema_of};
use crate::household::chat::prompts::{Prompts, Question};
use crate::prompting::query::Query;

const BIDS: &str = "After each able crew stands the time until it would have done the part, if it got no other of these parts. \
    The best crew comes first.";
const OPTIONAL: &str = "An optional part may go to \"nobody\". Collect as much reward as you can. A robot does its parts in the \
    best order, and skips optional ones for which it has no time.";
const NOBODY: &str = "nobody";

/// The jobs of one question.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// What has happened, such as "robot1 was lost at time 3".
    pub why: String,
    /// The logical time.
    pub time: f64,
    /// A line for each robot.
    pub robots: Vec<String>,
    /// They are numbered from 1.
    pub jobs: Vec<Choice>,
}

/// A job, and the crews that may get it.
#[derive(Clone, Debug, Default)]
pub struct Choice {
    /// Its name, place, times and reward.
    pub text: String,
    /// Each with its bid, the best first.
    pub crews: Vec<(Vec<String>, f64)>,
    /// It may go to nobody.
    pub is_optional: bool,
}

impl Choice {
    fn answers(&self) -> Vec<String> {
        let mut answers = Vec::from_iter(self.crews.iter().map(|(crew, _)| crew.join(" + ")));
        if self.is_optional {
            answers.push(NOBODY.to_owned());
        }
        answers
    }

    fn line(&self) -> String {
        let crews = self.crews.iter().map(|(crew, bid)| format!("{} {bid}", crew.join(" + ")));
        format!("{} (able crews: {})", self.text, Vec::from_iter(crews).join(", "))
    }

    /// The position of the crew that these words name, or `None` for nobody. Letter case and the members' order are free.
    fn read(&self, said: &[String]) -> Result<Option<usize>, String> {
        let members = |names: &[String]| {
            let names = names.iter().flat_map(|it| it.split('+'));
            let mut names = Vec::from_iter(names.map(|it| it.trim().to_lowercase()));
            names.sort();
            names
        };
        let named = members(said);
        match self.crews.iter().position(|(crew, _)| members(crew) == named) {
            Some(crew) => Ok(Some(crew)),
            None if self.is_optional && (named.is_empty() || named == [NOBODY]) => Ok(None),
            None => Err(format!("choose exactly one of {}", self.answers().join(", "))),
        }
    }
}

impl Choices {
    pub(crate) fn read(&self, answer: &str) -> Result<Vec<Option<usize>>, Vec<String>> {
        let said: BTreeMap<String, Vec<String>> =
            serde_json::from_str(object(answer)?).map_err(|error| vec![wrong_format(error)])?;
        let (mut chosen, mut objections) = (Vec::new(), Vec::new());
        for (number, job) in (1..).zip(&self.jobs) {
            match said.get(&number.to_string()).ok_or("it is missing".to_owned()).and_then(|it| job.read(it))
            {
                Ok(crew) => chosen.push(crew),
                Err(why) => objections.push(format!("\"{number}\": {why}")),
            }
        }
        if objections.is_empty() { Ok(chosen) } else { Err(objections) }
    }

    pub(crate) fn query(&self, prompts: &Prompts) -> Query {
        let mut told = vec![BIDS];
        if self.jobs.iter().any(|job| job.is_optional) {
            told.push(OPTIONAL);
        }
        let (robots, jobs) = (self.robots.join("\n"), Vec::from_iter(self.jobs.iter().map(Choice::line)));
        let team = format!("{}\n\nThe robots:\n{robots}", told.join(" "));
        let said = format!(
            "You are asked because {}. The time is {}.\n{}",
            self.why,
            self.time,
            numbered(jobs.iter().map(String::as_str))
        );
        let one_of = |job: &Choice| json!({"type": "array", "minItems": 1, "maxItems": 1, "items": {"type": "string", "enum": job.answers()}});
        Query {
            messages: prompts.messages(Question::Robots, &[("robots", &team)], |_| true, &said),
            schema: ("robots", schema_of(self.jobs.iter().map(one_of).collect())),
            subject: Subject { items: [jobs, self.robots.clone()].concat(), ..Subject::default() },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_listed_crew_is_taken_and_nobody_only_for_an_optional_job() {
        let crews = vec![(vec!["a".into(), "b".into()], 3.0), (vec!["c".into(), "b".into()], 4.0)];
        let job = |is_optional| Choice { crews: crews.clone(), is_optional, ..Choice::default() };
        let choices = Choices { jobs: vec![job(false), job(true)], ..Choices::default() };
        assert_eq!(choices.read(r#"{"1": ["B", "c"], "2": ["nobody"]}"#), Ok(vec![Some(1), None]));
        for wrong in [r#"{"1": ["nobody"], "2": []}"#, r#"{"1": ["a"], "2": []}"#, r#"{"1": ["a + b"]}"#] {
            assert_eq!(choices.read(wrong).unwrap_err().len(), 1, "{wrong}");
        }
    }
}

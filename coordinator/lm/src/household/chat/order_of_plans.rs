//! Which of the robots' plans waits for which, where a chat model decides that: the Sub-Plan Combiner of the paper.

use std::collections::BTreeMap;

use lamma_chat::repair::wrong_format;
use serde_json::{Value, json};

use super::numbers::{self, numbered, object};
use super::prompts::{Prompts, Question};

/// The messages that ask for the order of `plans`.
pub fn messages(plans: &[String], prompts: &Prompts) -> Vec<Value> {
    prompts.messages(Question::Order, &[], |_| true, &numbered(plans.iter().map(String::as_str)))
}

/// The schema of the answer: for each plan, the numbers of the plans that it waits for.
pub fn schema(plans: usize) -> Value {
    let numbers: Vec<String> = (1..=plans).map(|number| number.to_string()).collect();
    numbers::schema_of_lists(plans, json!({"type": "array", "maxItems": plans}), &numbers)
}

/// For each plan those that it waits for, counted from 0, or what is wrong with the answer.
pub fn read(text: &str, plans: usize) -> Result<Vec<Vec<usize>>, Vec<String>> {
    let said: BTreeMap<String, Vec<String>> =
        serde_json::from_str(object(text)?).map_err(|error| vec![wrong_format(error)])?;
    let number =
        |text: &String| text.parse::<usize>().ok().filter(|n| (1..=plans).contains(n)).map(|n| n - 1);
    let waits_for = |plan: usize| -> Result<Vec<usize>, Vec<String>> {
        let said = said.get(&(plan + 1).to_string()).map(Vec::as_slice).unwrap_or_default();
        let wrong = || vec![format!("\"{}\": expected plan numbers from 1 to {plans}", plan + 1)];
        let mut earlier: Vec<usize> = said.iter().map(number).collect::<Option<_>>().ok_or_else(wrong)?;
        // A small model lists a plan as waiting for itself. Asked to repair that, it drops the right entries
        // too, so the wrong one is removed here.
        earlier.retain(|other| *other != plan);
        Ok(earlier)
    };
    (0..plans).map(waits_for).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plan_does_not_wait_for_itself() {
        assert_eq!(read(r#"{"1": [], "2": ["1", "2"]}"#, 2), Ok(vec![vec![], vec![0]]));
    }
}

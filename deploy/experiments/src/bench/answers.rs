//! A chat model's part in a suite of `lamma bench`: how many tasks it answered, and the tokens, time and cost of each
//! of the paper's modules.

use std::fmt;

use lamma_lm::Spent;
use lamma_team::run::model_usage::ModelUsage;
use serde_json::{Value, json};

use crate::bench::finished::Finished;
use crate::bench::method::Switch;
use crate::table::Table;

/// Each prompt's key in the usage ledger, with the module that it belongs to, in the order in which they are sent.
const MODULES: [(&str, &str); 8] = [
    ("decomposition", "single prompt (old cassette)"),
    ("parts", "Precondition Identifier"),
    ("facts", "Problem Generator"),
    ("robots", "Task Allocator"),
    ("order", "Sub-Plan Combiner"),
    ("functions", "SMART-LLM's decomposition"),
    ("coalitions", "SMART-LLM's coalitions"),
    ("plan", "steps without a planner"),
];

/// A chat model's part in a suite.
#[derive(Clone, Debug)]
pub struct Answers {
    /// The model's usage, summed over all tasks.
    all: ModelUsage,
    /// Tasks that it answered.
    answered: usize,
    /// Tasks that it was to answer.
    asked: usize,
    /// Whether the built-in model read the tasks that the chat model did not answer.
    fall_back: bool,
}

impl Answers {
    /// Sums the chat model's usage over these tasks. `name` is its name if no task has a record of it.
    pub fn of(finished: &[Finished], name: &str, fall_back: bool) -> Answers {
        let mut all = ModelUsage { name: name.to_string(), ..ModelUsage::default() };
        for account in finished.iter().filter_map(|f| f.model.as_ref()) {
            all.usage += account.usage;
            account.ledger.questions.iter().for_each(|(name, spent)| all.ledger.book(name, *spent));
            all.ms += account.ms;
            all.price = account.price;
            all.name.clone_from(&account.name);
        }
        let answered = finished.iter().filter(|f| f.model.as_ref().is_some_and(ModelUsage::answered)).count();
        Answers { all, answered, asked: finished.len(), fall_back }
    }

    fn has_unusable_order(&self) -> bool {
        self.all.ledger.questions.get("order").is_some_and(|it| it.usage.answered < it.usage.questions)
    }

    /// The model's name.
    pub fn name(&self) -> &str {
        &self.all.name
    }

    /// The total time spent waiting for the model, in milliseconds.
    pub fn ms(&self) -> f64 {
        self.all.ms
    }

    /// The time spent waiting for the model, in milliseconds, for each kind of prompt.
    pub fn question_ms(&self) -> Value {
        self.all.ledger.questions.iter().map(|(name, spent)| (name.as_str(), spent.ms)).collect()
    }

    /// The table of the model's usage by module.
    pub fn modules(&self) -> Table {
        let row = |(name, module): &(&str, &str)| {
            let Spent { usage, ms } = self.all.ledger.questions.get(*name)?;
            let counts = [
                usage.questions,
                usage.first_try,
                usage.answered,
                usage.requests,
                usage.prompt_tokens,
                usage.completion_tokens,
            ];
            let cost = self.all.cost(usage).map_or("-".into(), |cost| format!("{cost:.4}"));
            let figures = counts.iter().map(u64::to_string).chain([format!("{:.1}", ms / 1e3), cost]);
            Some(std::iter::once((*module).to_string()).chain(figures).collect())
        };
        Table {
            title: "Model usage by module".into(),
            heads: vec![
                "module",
                "prompts",
                "valid at once",
                "answered",
                "calls",
                "tokens in",
                "out",
                "s",
                "cost",
            ],
            rows: MODULES.iter().filter_map(row).collect(),
            ..Table::default()
        }
    }

    /// The `model` object of `results.json`.
    pub fn json(&self) -> Value {
        let mut json = self.all.json();
        json["answered"] = json!(self.answered);
        json["of"] = json!(self.asked);
        json["fall_back"] = json!(self.fall_back);
        // In results without this key, D was the decomposition.
        json["module_letters"] = json!(String::from_iter(Switch::ALL.map(Switch::letter)));
        json
    }
}

impl fmt::Display for Answers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let usage = &self.all.usage;
        let about = if usage.estimated { "about " } else { "" };
        write!(
            f,
            "answered by the model: {} of {} ({}; {about}{} + {} tokens in {} answers, {:.1} s)",
            self.answered,
            self.asked,
            self.all.name,
            usage.prompt_tokens,
            usage.completion_tokens,
            usage.requests,
            self.all.ms / 1e3
        )?;
        if let Some(cost) = self.all.cost(usage) {
            write!(f, "; costs {cost:.4}")?;
        }
        match (self.asked - self.answered, self.fall_back) {
            (0, _) => Ok(()),
            (others, true) => {
                write!(f, "; the other {others} were handled by the built-in model (--fall-back)")
            }
            (others, false) if self.has_unusable_order() => write!(
                f,
                "; the other {others} count as failures, except where only the Sub-Plan Combiner failed and \
                 the coordinator combined the plans instead"
            ),
            (others, false) => write!(f, "; the other {others} count as failures"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_task_whose_order_of_plans_was_unusable_is_not_said_to_have_failed() {
        let line = |question: &str| {
            let mut spent = Spent::default();
            spent.usage.questions = 2;
            spent.usage.answered = 1;
            let mut all = ModelUsage::default();
            all.ledger.book(question, spent);
            Answers { all, answered: 1, asked: 2, fall_back: false }.to_string()
        };
        assert!(line("facts").ends_with("the other 1 count as failures"));
        assert!(line("order").ends_with("the coordinator combined the plans instead"));
    }
}

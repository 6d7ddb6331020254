//! Paired comparison of two methods on the tasks that both have: the difference in success rate (SR) with its interval
//! and McNemar's test, and the difference in goal condition recall (GCR). Benchmarks and fault experiments both use it.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::bench::results::Results;
use crate::statistics::paired::Paired;
use crate::statistics::{Mean, p_text};
use crate::table::Table;

/// Two results on the tasks that both have.
pub struct Pair<'a> {
    first: &'a str,
    other: &'a str,
    /// 1 for a success, on the tasks of both.
    successes: Paired,
    /// By how much the other's share of the goals is higher, on average.
    goals: f64,
}

impl<'a> Pair<'a> {
    /// The first of the results with each other one that it shares tasks with.
    pub fn all(results: &'a [Results]) -> Vec<Pair<'a>> {
        results.iter().skip(1).filter_map(|other| Pair::of(&results[0], other)).collect()
    }

    fn of(first: &'a Results, other: &'a Results) -> Option<Pair<'a>> {
        Pair::of_scores((&first.name, &first.scores()), (&other.name, &other.scores()))
    }

    /// Compares two named methods, given each one's success and goal share by case. None without a common case.
    pub(crate) fn of_scores<K: Ord>(
        (first, a): (&'a str, &BTreeMap<K, (bool, f64)>),
        (other, b): (&'a str, &BTreeMap<K, (bool, f64)>),
    ) -> Option<Pair<'a>> {
        let common: Vec<_> = a.iter().filter_map(|(id, a)| Some((*a, *b.get(id)?))).collect();
        let successes = common.iter().map(|(a, b)| (f64::from(a.0), f64::from(b.0))).collect();
        let goals = common.iter().map(|(a, b)| (a.1, b.1)).collect();
        Pair::of_cases(first, other, Paired(successes), &Paired(goals))
    }

    /// None without a common case.
    pub(crate) fn of_cases(
        first: &'a str,
        other: &'a str,
        successes: Paired,
        goals: &Paired,
    ) -> Option<Pair<'a>> {
        let goals = Mean::of(goals.differences())?.mean;
        Some(Pair { first, other, successes, goals })
    }

    /// By how much the other succeeds more often, and the ends of the interval.
    fn difference(&self) -> (f64, f64, f64) {
        match self.successes.difference_of_shares() {
            Some(Mean { mean, interval: Some((low, high)), .. }) => (mean, low, high),
            _ => (0.0, -1.0, 1.0),
        }
    }

    /// The p-value of McNemar's test on the successes.
    fn p(&self) -> f64 {
        self.successes.sign_test(0.0).p
    }

    /// For programs.
    pub fn json(&self) -> Value {
        let (difference, low, high) = self.difference();
        let (only_first, only_other) = self.successes.leads(0.0);
        json!({
            "first": self.first, "other": self.other, "tasks": self.successes.0.len(), "only_first": only_first,
            "only_other": only_other, "difference": difference, "interval": [low, high], "p": self.p(),
            "goals": self.goals,
        })
    }
}

/// A row for each pair.
pub fn pairs(pairs: &[Pair<'_>]) -> Table {
    let row = |pair: &Pair<'_>| {
        let (difference, low, high) = pair.difference();
        let (only_first, only_other) = pair.successes.leads(0.0);
        vec![
            pair.other.to_string(),
            pair.successes.0.len().to_string(),
            format!("{difference:+.2}"),
            format!("{low:+.2} to {high:+.2}"),
            format!("{only_first}, {only_other}"),
            p_text(pair.p()),
            format!("{:+.2}", pair.goals),
        ]
    };
    Table {
        title: format!("On the same tasks, against {}", pairs.first().map_or("", |pair| pair.first)),
        heads: vec!["method, model", "tasks", "SR", "95 %", "only one", "p", "GCR"],
        rows: pairs.iter().map(row).collect(),
        notes: vec!["p: McNemar's exact test on the tasks that only one of the two methods solved".into()],
        ..Table::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table of 40 tasks, of which only the other method solves so many.
    fn table(only_other: u64) -> Table {
        let successes = Paired((0..40).map(|task| (0.0, f64::from(task < only_other))).collect());
        pairs(&[Pair { first: "base", other: "new", successes, goals: 0.0 }])
    }

    #[test]
    fn interval_and_p_agree_and_every_form_names_the_baseline() {
        let (few, many) = (table(5), table(20));
        assert!(few.rows[0][3].starts_with("+0.00 to") && few.rows[0][5] == "0.062", "{:?}", few.rows);
        assert_eq!(many.rows[0][5], "<0.001");
        assert!(many.latex().lines().any(|line| !line.starts_with('%') && line.contains("against base")));
    }
}

//! Two results compared on the tasks that both have.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::bench::results::Results;
use crate::statistics::{mcnemar, p_text};
use crate::table::Table;

/// Two results on the tasks that both have.
pub struct Pair<'a> {
    first: &'a str,
    other: &'a str,
    /// Tasks of both, and successes of only one of them.
    both: usize,
    only_first: u64,
    only_other: u64,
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

    /// Of two named methods, each with its success and goal share for each case.
    pub fn of_scores<K: Ord>(
        (first, a): (&'a str, &BTreeMap<K, (bool, f64)>),
        (other, b): (&'a str, &BTreeMap<K, (bool, f64)>),
    ) -> Option<Pair<'a>> {
        let common: Vec<_> = a.iter().filter_map(|(id, a)| Some((*a, *b.get(id)?))).collect();
        let only =
            |which: fn(bool, bool) -> bool| common.iter().filter(|(a, b)| which(a.0, b.0)).count() as u64;
        let goals: f64 = common.iter().map(|(a, b)| b.1 - a.1).sum();
        (!common.is_empty()).then(|| Pair {
            first,
            other,
            both: common.len(),
            only_first: only(|a, b| a && !b),
            only_other: only(|a, b| b && !a),
            goals: goals / common.len() as f64,
        })
    }

    /// By how much the other succeeds more often, with the interval of 95 % for pairs (A. Agresti and Y. Min, "Simple
    /// improved confidence intervals for comparing matched proportions", Statistics in Medicine 24, 2005). It is
    /// widened to zero where the exact test, which is more conservative, shows no difference.
    fn difference(&self) -> (f64, f64, f64) {
        let n = self.both as f64 + 2.0;
        let (more, less) = (self.only_other as f64 + 0.5, self.only_first as f64 + 0.5);
        let middle = (more - less) / n;
        let half = 1.96 * ((more + less) - (more - less).powi(2) / n).max(0.0).sqrt() / n;
        let exact = (self.only_other as f64 - self.only_first as f64) / self.both as f64;
        let (low, high) = ((middle - half).max(-1.0), (middle + half).min(1.0));
        if self.p() > 0.05 { (exact, low.min(0.0), high.max(0.0)) } else { (exact, low, high) }
    }

    /// How likely such a difference is if there is none.
    fn p(&self) -> f64 {
        mcnemar(self.only_first, self.only_other)
    }

    /// For programs.
    pub fn json(&self) -> Value {
        let (difference, low, high) = self.difference();
        json!({
            "first": self.first, "other": self.other, "tasks": self.both, "only_first": self.only_first,
            "only_other": self.only_other, "difference": difference, "interval": [low, high], "p": self.p(),
            "goals": self.goals,
        })
    }
}

/// A row for each pair.
pub fn pairs(pairs: &[Pair<'_>]) -> Table {
    let row = |pair: &Pair<'_>| {
        let (difference, low, high) = pair.difference();
        vec![
            pair.other.to_string(),
            pair.both.to_string(),
            format!("{difference:+.2}"),
            format!("{low:+.2} to {high:+.2}"),
            format!("{}, {}", pair.only_first, pair.only_other),
            p_text(pair.p()),
            format!("{:+.2}", pair.goals),
        ]
    };
    Table {
        title: format!("On the same tasks, against {}", pairs.first().map_or("", |pair| pair.first)),
        heads: vec!["method, model", "tasks", "SR", "95 %", "only one", "p", "GCR"],
        rows: pairs.iter().map(row).collect(),
        notes: vec![
            "p: McNemar's exact test of the successes that only the first, and only this one has".into(),
        ],
        ..Table::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The table of 40 tasks, of which only the other method solves so many.
    fn table(only_other: u64) -> Table {
        pairs(&[Pair { first: "base", other: "new", both: 40, only_first: 0, only_other, goals: 0.0 }])
    }

    #[test]
    fn interval_and_p_agree_and_every_form_names_the_baseline() {
        let (few, many) = (table(5), table(20));
        assert!(few.rows[0][3].starts_with("+0.00 to") && few.rows[0][5] == "0.062", "{:?}", few.rows);
        assert_eq!(many.rows[0][5], "<0.001");
        assert!(many.latex().lines().any(|line| !line.starts_with('%') && line.contains("against base")));
    }
}

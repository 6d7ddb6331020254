//! How many runs of each method have each deviation, for an experiment's tables.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::mission::result::{Deviation, DeviationCode};
use lamma_team::text::plain;
use serde_json::{Value, json};

use crate::table::Table;

/// The codes of each run, by its method.
pub struct DeviationCounts(BTreeMap<String, Vec<BTreeSet<DeviationCode>>>);

impl DeviationCounts {
    pub(crate) fn of<S: AsRef<str>>(runs: impl IntoIterator<Item = (S, Vec<Deviation>)>) -> Self {
        let mut methods: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (method, deviations) in runs {
            let codes = deviations.iter().map(|deviation| deviation.code).collect();
            methods.entry(plain(method.as_ref())).or_default().push(codes);
        }
        Self(methods)
    }

    /// A method, a code, the method's runs with that code, and all of its runs.
    fn counts(&self) -> impl Iterator<Item = (&str, DeviationCode, usize, usize)> {
        self.0.iter().flat_map(|(method, runs)| {
            BTreeSet::from_iter(runs.iter().flatten()).into_iter().map(move |code| {
                (method.as_str(), *code, runs.iter().filter(|run| run.contains(code)).count(), runs.len())
            })
        })
    }

    /// A row for each method and code.
    pub fn table(&self) -> Table {
        let rows = self.counts().map(|(method, code, runs, all)| {
            vec![method.into(), code.to_string(), format!("{runs} of {all}"), code.meaning().into()]
        });
        let heads = vec!["method", "deviation", "runs", "meaning"];
        Table { title: "Deviations".into(), heads, rows: rows.collect(), ..Table::default() }
    }

    /// The rows of the table, for programs.
    pub fn json(&self) -> Value {
        let row =
            |(method, code, runs, all)| json!({ "method": method, "code": code, "runs": runs, "of": all });
        self.counts().map(row).collect()
    }

    /// Names the deviations in a title, since a table goes into a paper alone and LaTeX does not print its notes.
    pub(crate) fn mark(&self, table: &mut Table) {
        let runs = || self.0.values().flatten();
        let affected = runs().filter(|codes| !codes.is_empty()).count();
        if affected > 0 {
            let codes = BTreeSet::from_iter(runs().flatten().map(ToString::to_string));
            let (all, codes) = (runs().count(), Vec::from_iter(codes).join(", "));
            table.title += &format!(". Deviations in {affected} of {all} runs: {codes}");
        }
    }

    /// If there are deviations, names them in each title and adds their table.
    pub fn add_to(&self, tables: &mut Vec<Table>) {
        tables.iter_mut().for_each(|table| self.mark(table));
        tables.extend(Some(self.table()).filter(|table| !table.rows.is_empty()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_counts_once_and_clean_runs_change_no_table() {
        let mut tables = vec![Table { title: "Scores".into(), ..Table::default() }];
        DeviationCounts::of([("a", Vec::new())]).add_to(&mut tables);
        let twice = vec![Deviation::new(DeviationCode::CutShort, "late"); 2];
        DeviationCounts::of([("a", Vec::new()), ("b", twice)]).add_to(&mut tables);
        assert_eq!(tables[0].title, "Scores. Deviations in 1 of 2 runs: cut-short");
        assert_eq!(tables[1].rows[0][..3], ["b", "cut-short", "1 of 1"]);
    }
}

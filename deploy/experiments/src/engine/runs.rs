//! The table of an experiment's runs, which is written as `runs.csv`. Means and paired tests take their values from it,
//! one for each independent case.
//!
//! A *dimension* is a factor or the method. A `Cell` holds the runs of all seeds.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::deviations::DEVIATIONS;
use crate::statistics::Rate;
use crate::table;

/// The file that the table is written to.
pub const FILE: &str = "runs.csv";

/// A column that is false for a run which pursued another goal than the runs that it is compared with.
pub const SAME_GOAL: &str = "same_goal";

/// Words that pandas reads as a missing value, even in quotes.
const READ_AS_MISSING: [&str; 10] =
    ["None", "NA", "N/A", "n/a", "NaN", "nan", "NULL", "null", "<NA>", "#N/A"];

/// What runs differ in: a factor, or the method.
#[derive(Clone, Debug)]
pub struct Dimension {
    pub name: String,
    pub levels: Vec<String>,
}

/// A level of each dimension, by its index.
pub type Cell = Vec<usize>;

/// A line of the table.
pub struct Run {
    pub seed: u64,
    pub cell: Cell,
    /// Equal for runs that met the same world and the same faults.
    pub case: u64,
    pub is_completed: bool,
}

/// The runs that a measure is taken from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    AllRuns,
    /// Only runs that completed their mission, since a run that gives up early would look fast. So would one with an
    /// easier goal.
    CompletedRuns,
}

/// What counts as one observation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// The runs of equal cases are averaged.
    Case,
    /// For what depends on the host. As `Case`, unless [`RunTable::has_drawn_messages`]: then each seed of a case counts.
    Timing,
    /// Each seed counts, also in equal cases, since it repeats a measurement of the host.
    Seed,
}

/// A column with numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Measure {
    pub key: &'static str,
    pub scope: Scope,
    pub unit: Unit,
}

impl Measure {
    /// 1 for a run that completed its mission, and else 0. Every table has this column.
    pub(crate) const COMPLETED: Measure = Measure::of_all("completed");

    pub(crate) const fn of_all(key: &'static str) -> Measure {
        Measure { key, scope: Scope::AllRuns, unit: Unit::Case }
    }

    pub(crate) const fn of_completed(key: &'static str) -> Measure {
        Measure { key, scope: Scope::CompletedRuns, unit: Unit::Case }
    }

    pub(crate) const fn per(self, unit: Unit) -> Measure {
        Measure { unit, ..self }
    }
}

/// The runs of an experiment with their values, indexed by cell.
pub struct RunTable {
    pub dimensions: Vec<Dimension>,
    /// The seeds draw messages that are lost or late, which shows only on the clock.
    pub has_drawn_messages: bool,
    columns: Vec<&'static str>,
    /// Each run, with its value in each column.
    rows: Vec<(Run, Vec<Value>)>,
    by_cell: BTreeMap<Cell, Vec<usize>>,
}

/// A run with its values.
#[derive(Clone, Copy)]
pub struct Row<'a> {
    pub run: &'a Run,
    columns: &'a [&'static str],
    values: &'a [Value],
}

impl<'a> Row<'a> {
    /// Null for a column that the table lacks.
    pub(crate) fn get(self, column: &str) -> &'a Value {
        self.columns.iter().position(|name| *name == column).map_or(&Value::Null, |at| &self.values[at])
    }
}

impl RunTable {
    pub fn new(dimensions: Vec<Dimension>) -> RunTable {
        RunTable {
            dimensions,
            has_drawn_messages: false,
            columns: Vec::new(),
            rows: Vec::new(),
            by_cell: BTreeMap::new(),
        }
    }

    /// A table whose runs differ in one way only.
    pub fn by(name: &str, levels: Vec<String>) -> RunTable {
        RunTable::new(vec![Dimension { name: name.into(), levels }])
    }

    /// Adds a run. All runs of a table have the same columns.
    pub fn push(&mut self, run: Run, fields: impl IntoIterator<Item = (&'static str, Value)>) {
        self.by_cell.entry(run.cell.clone()).or_default().push(self.rows.len());
        let completed = json!(u8::from(run.is_completed));
        self.push_line(run, fields, completed);
    }

    /// Adds a run that is no result. It has a line in the file, and no part in anything else.
    pub(crate) fn push_disturbed(
        &mut self,
        run: Run,
        fields: impl IntoIterator<Item = (&'static str, Value)>,
    ) {
        self.push_line(run, fields, Value::Null);
    }

    fn push_line(
        &mut self,
        run: Run,
        fields: impl IntoIterator<Item = (&'static str, Value)>,
        completed: Value,
    ) {
        let own = [(Measure::COMPLETED.key, completed)];
        let (columns, values): (Vec<_>, Vec<_>) = fields.into_iter().chain(own).unzip();
        if self.rows.is_empty() {
            self.columns = columns;
        } else {
            assert_eq!(self.columns.len(), columns.len());
        }
        self.rows.push((run, values));
    }

    fn row(&self, index: usize) -> Row<'_> {
        let (run, values) = &self.rows[index];
        Row { run, columns: &self.columns, values }
    }

    pub fn rows(&self) -> impl Iterator<Item = Row<'_>> {
        let is_result = |row: &Row<'_>| row.values.last().is_some_and(Value::is_number);
        (0..self.rows.len()).map(|index| self.row(index)).filter(is_result)
    }

    pub(crate) fn rows_in(&self, cell: &[usize]) -> impl Iterator<Item = Row<'_>> + use<'_> {
        self.by_cell.get(cell).into_iter().flatten().map(|index| self.row(*index))
    }

    /// The cells that have runs, in the order of their levels.
    pub fn cells(&self) -> impl Iterator<Item = &Cell> {
        self.by_cell.keys()
    }

    /// The completed runs among all runs of a cell.
    pub fn completed(&self, cell: &[usize]) -> Rate {
        let did = self.rows_in(cell).filter(|row| row.run.is_completed).count();
        Rate { of: self.rows_in(cell).count() as u64, did: did as u64 }
    }

    /// The measure in a cell, by case or by seed.
    fn observations(&self, cell: &[usize], measure: Measure) -> BTreeMap<(u64, u64), f64> {
        let Some(column) = self.columns.iter().position(|name| *name == measure.key) else {
            return BTreeMap::new();
        };
        let same_goal = self.columns.iter().position(|name| *name == SAME_GOAL);
        // A running mean keeps equal values exact, so that equal methods differ by exactly 0.
        let mut means: BTreeMap<(u64, u64), (f64, f64)> = BTreeMap::new();
        for Row { run, values, .. } in self.rows_in(cell) {
            let is_comparable = run.is_completed && same_goal.is_none_or(|at| values[at] != false);
            let counts = is_comparable || measure.scope == Scope::AllRuns;
            let Some(value) = values[column].as_f64().filter(|_| counts) else { continue };
            let key = match measure.unit {
                Unit::Timing if self.has_drawn_messages => (run.case, run.seed),
                Unit::Case | Unit::Timing => (run.case, 0),
                Unit::Seed => (0, run.seed),
            };
            let (mean, count) = means.entry(key).or_default();
            *count += 1.0;
            *mean += (value - *mean) / *count;
        }
        means.into_iter().map(|(key, (mean, _))| (key, mean)).collect()
    }

    /// The independent values of a measure in a cell.
    pub fn sample(&self, cell: &[usize], measure: Measure) -> Vec<f64> {
        self.observations(cell, measure).into_values().collect()
    }

    /// The values of two cells, on the independent cases in which both have the measure.
    pub fn paired(&self, first: &[usize], other: &[usize], measure: Measure) -> Vec<(f64, f64)> {
        let others = self.observations(other, measure);
        let pair = |(case, value): ((u64, u64), f64)| Some((value, *others.get(&case)?));
        self.observations(first, measure).into_iter().filter_map(pair).collect()
    }

    /// The levels of a cell, as cells of a CSV file.
    pub fn levels(&self, cell: &[usize]) -> impl Iterator<Item = Value> {
        self.dimensions.iter().zip(cell).map(|(dimension, level)| {
            let label = &dimension.levels[*level];
            if READ_AS_MISSING.contains(&label.as_str()) {
                return json!(format!("'{label}"));
            }
            // As text, a negative number would be taken for a formula.
            let number = label.parse::<serde_json::Number>().ok().filter(|n| n.to_string() == *label);
            number.map_or_else(|| json!(label), Value::Number)
        })
    }

    /// One header line, and a line for each run. Cases are numbered from 1, in the order of their first runs.
    pub fn csv(&self, partial: bool) -> String {
        let dimensions = self.dimensions.iter().map(|dimension| dimension.name.as_str());
        let mut columns = Vec::from_iter(
            ["seed"].into_iter().chain(dimensions).chain(self.columns.iter().copied()).chain(["case"]),
        );
        // `completed` and `case` keep their positions, before the deviations and all later columns.
        let later = self.columns.iter().position(|name| *name == DEVIATIONS);
        let later = later.map_or(columns.len().saturating_sub(2), |at| 1 + self.dimensions.len() + at);
        columns[later..].rotate_right(2);
        let mut numbers: BTreeMap<u64, usize> = BTreeMap::new();
        let lines = self.rows.iter().map(|(run, values)| {
            let next = numbers.len() + 1;
            let case = json!(*numbers.entry(run.case).or_insert(next));
            let first = [json!(run.seed)].into_iter().chain(self.levels(&run.cell));
            let mut line = Vec::from_iter(first.chain(values.iter().cloned()).chain([case]));
            line[later..].rotate_right(2);
            Value::Array(line)
        });
        table::csv(&columns.join(","), lines, partial)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TIME: Measure = Measure::of_completed("time");

    /// Seeds 0 and 1 are one case. The second method fails on seed 2.
    fn table() -> RunTable {
        let mut table = RunTable::by("method", vec!["a".into(), "=b".into()]);
        for (seed, case, times) in [(0, 7, [10, 20]), (1, 7, [12, 20]), (2, 8, [5, 0]), (3, 9, [6, 9])] {
            for (method, time) in times.into_iter().enumerate() {
                let run = Run { seed, cell: vec![method], case, is_completed: time > 0 };
                table.push(run, [("time", json!(time))]);
            }
        }
        table
    }

    #[test]
    fn equal_cases_count_once_and_failed_runs_only_in_the_share() {
        let table = table();
        assert_eq!(table.sample(&[0], TIME), [11.0, 5.0, 6.0]);
        assert_eq!(table.sample(&[0], TIME.per(Unit::Seed)), [10.0, 12.0, 5.0, 6.0]);
        assert_eq!(table.paired(&[0], &[1], TIME), [(11.0, 20.0), (6.0, 9.0)]);
        assert_eq!(table.paired(&[0], &[1], Measure::COMPLETED), [(1.0, 1.0), (1.0, 0.0), (1.0, 1.0)]);
        assert_eq!(table.completed(&[1]), Rate { of: 4, did: 3 });
    }

    #[test]
    fn the_file_has_one_header_line_and_no_formula() {
        let csv = table().csv(false);
        assert!(csv.starts_with("seed,method,time,completed,case\n0,a,10,1,1\n0,'=b,20,1,1\n"), "{csv}");
    }
}

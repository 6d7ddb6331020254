//! Turns a study's measurements into its answer, tables, figures and report, and writes them into its folder. All of
//! them are computed from the [`table`] of its runs.

mod answer;
mod comparisons;
mod figures;
mod measures;
mod page;
mod table;
mod tables;
mod warnings;

use std::collections::BTreeSet;
use std::path::Path;

use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::{Value, json};

use self::comparisons::Comparisons;
use self::measures::View;
pub use self::table::{Finished, Measurements, run_folder};
use super::design::Design;
use crate::engine::runs;
use crate::result_log::{partial, write_file};
use crate::table::Table;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const PLOT_SCRIPT: &str = include_str!("plot.py");

/// What the command prints.
pub struct Summary {
    runs: usize,
    planned: usize,
    /// The result in two sentences. Empty for a shard.
    pub answer: String,
    /// What limits the answer.
    pub warnings: Vec<String>,
    /// The tables of the main results.
    pub tables: Vec<Table>,
    /// A run was unsafe or ended with an error.
    is_broken: bool,
}

impl Summary {
    pub(super) fn of_shard(runs: usize, planned: usize) -> Summary {
        Summary {
            runs,
            planned,
            answer: String::new(),
            warnings: Vec::new(),
            tables: Vec::new(),
            is_broken: false,
        }
    }

    pub(super) fn is_partial(&self) -> bool {
        self.runs < self.planned
    }

    /// `12 of 40 runs`
    pub fn count(&self) -> String {
        format!("{} of {} runs", self.runs, self.planned)
    }

    /// The exit code. A mission that a method fails is an ordinary result, and leaves the code 0.
    pub fn exit(&self) -> u8 {
        match self.is_broken {
            _ if self.is_partial() => exit::GAVE_UP,
            true => exit::NOT_REACHED,
            false => exit::SUCCESS,
        }
    }

    /// For programs.
    pub fn json(&self) -> Value {
        json!({
            "runs": self.runs, "planned": self.planned, "partial": self.is_partial(), "answer": self.answer,
            "warnings": self.warnings,
        })
    }
}

/// Writes the results into the study's folder.
pub fn summarise(design: &Design, measurements: Measurements, folder: &Path) -> Result<Summary, Failure> {
    let (runs, planned) = (measurements.runs.len(), design.runs());
    if runs == 0 {
        return Ok(Summary::of_shard(runs, planned));
    }
    let hosts = BTreeSet::from_iter(measurements.runs.iter().map(|(_, run)| &run.host));
    let hosts = Vec::from_iter(hosts.into_iter().cloned());
    let failed_barriers = warnings::failed_barriers(&measurements);
    let table = table::of(design, measurements);
    let view = View::new(&table, design.compared(), design.measures_time());
    let comparisons = Comparisons::of(&view);
    let notice = partial(runs, planned);
    let answer = Vec::from_iter(notice.iter().cloned().chain([answer::of(&view, &comparisons)])).join(". ");
    let warnings = [warnings::of(&view, &comparisons, hosts.len()), failed_barriers].concat();
    let (main_tables, other_tables) = tables::of(&view, &comparisons);
    let mut tables = [main_tables.clone(), other_tables].concat();
    if let Some(notice) = &notice {
        tables.iter_mut().for_each(|table| table.title = format!("{}. {notice}", table.title));
    }
    let figures = figures::of(&view);

    let put = |name: &str, text: &str| write_file(folder, name, text);
    put(runs::FILE, &table.csv(notice.is_some()))?;
    put("pairs.csv", &comparisons.csv(&view, notice.is_some()))?;
    put("host.json", &format!("{:#}\n", json!({ "lamma": VERSION, "hosts": hosts })))?;
    let all = |form: fn(&Table) -> String| Vec::from_iter(tables.iter().map(form)).join("\n");
    put("tables.md", &all(Table::markdown))?;
    put("tables.tex", &all(Table::latex))?;
    for figure in &figures {
        put(&format!("figures/{}.svg", figure.name), &figure.svg)?;
    }
    put(
        "figures/figures.json",
        &format!("{:#}\n", Value::from_iter(figures.iter().map(|figure| figure.recipe.clone()))),
    )?;
    // The user may have restyled it.
    if !folder.join("plot.py").exists() {
        put("plot.py", PLOT_SCRIPT)?;
    }
    let page = page::Page {
        design,
        answer: &answer,
        warnings: &warnings,
        figures: &figures,
        tables: &tables,
        hosts: &hosts,
    };
    put("report.html", &page.html(VERSION))?;
    let is_broken = table.rows().any(warnings::is_broken);
    Ok(Summary { runs, planned, answer, warnings, tables: main_tables, is_broken })
}

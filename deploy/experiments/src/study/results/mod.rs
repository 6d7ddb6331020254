//! Turns a study's measurements into its answer, tables, figures and report, and writes them into its folder. All of
//! them are computed from the [`table`] of its runs.

mod answer;
mod axis;
mod caveats;
mod comparisons;
mod figures;
mod maps;
mod measures;
mod page;
mod selection;
mod stored;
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
use self::selection::Selection;
pub use self::table::{Finished, Measurements};
use super::design::Design;
use super::numbering::Numbering;
use super::{repetition, script};
use crate::engine::deviation_counts::DeviationCounts;
use crate::engine::deviations::{self, RunRecord};
use crate::engine::runs;
use crate::result_log::{partial, write_file};
use crate::table::Table;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const PLOT_SCRIPT: &str = include_str!("plot.py");

/// What the command prints.
pub struct Summary {
    runs: usize,
    planned: usize,
    /// The result in a few sentences. Empty for a shard.
    pub answer: String,
    /// What limits the answer.
    pub warnings: Vec<String>,
    /// The tables of the main results.
    pub tables: Vec<Table>,
    /// The attempts that were disturbed from outside.
    disturbed_attempts: usize,
    /// A run was unsafe, ended with an error, was disturbed in all attempts, or lacks what `measure_with` was to print.
    is_broken: bool,
    /// `measure_with`, or the repetition of a kept run, was interrupted.
    is_unfinished: bool,
}

impl Summary {
    /// What can be said of some runs without comparing them.
    pub(super) fn of_shard(design: &Design, measurements: &Measurements, planned: usize) -> Summary {
        let Measurements { runs, disturbances, scores, unscored, is_unchecked, .. } = measurements;
        let mut warnings = deviations::warnings(runs, &|run| design.name_of(run), disturbances);
        warnings.extend(caveats::of_script(design, measurements));
        Summary {
            runs: runs.len(),
            planned,
            answer: String::new(),
            warnings,
            tables: Vec::new(),
            disturbed_attempts: disturbances.len(),
            is_broken: runs.iter().any(|(_, run)| run.disturbance().is_some())
                || scores.values().any(Result::is_err),
            is_unfinished: *unscored > 0 || *is_unchecked,
        }
    }

    pub(super) fn is_partial(&self) -> bool {
        self.runs < self.planned || self.is_unfinished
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
            "warnings": self.warnings, "disturbed_attempts": self.disturbed_attempts,
        })
    }
}

/// Writes the results into the study's folder.
pub fn summarise(
    design: &Design,
    numbering: &Numbering<'_>,
    measurements: Measurements,
    folder: &Path,
) -> Result<Summary, Failure> {
    let (runs, planned) = (measurements.runs.len(), design.runs());
    let summary = Summary::of_shard(design, &measurements, planned);
    if runs == 0 {
        return Ok(summary);
    }
    let hosts = BTreeSet::from_iter(measurements.runs.iter().map(|(_, run)| &run.host));
    let hosts = Vec::from_iter(hosts.into_iter().cloned());
    let provenances = measurements.runs.iter().filter_map(|(_, run)| run.provenance.as_ref());
    let environments = BTreeSet::from_iter(provenances.map(|it| it.environment.clone()));
    let mut caveats = caveats::of(design, &measurements.runs);
    let (differing, unchecked) = repetition::findings(&measurements.repetitions);
    caveats.extend(differing);
    caveats.extend(caveats::of_script(design, &measurements));
    let unprinted = script::unprinted(design, measurements.scores.values());
    let selection = Selection::of(design, &measurements.scores);
    let counts = DeviationCounts::of(
        measurements.runs.iter().map(|(run, it)| (design.method_of(*run), it.deviations())),
    );
    let mut of_log = warnings::failed_barriers(&measurements);
    of_log.extend(warnings::unchecked_runs(&measurements));
    of_log.extend(warnings::cut_short_draws(&measurements));
    of_log.extend(stored::early_draws(design, &measurements));
    of_log.extend(stored::shared_draws(design, &measurements));
    of_log.extend(unchecked);
    of_log.extend(unprinted.iter().cloned());
    if numbering.has_added_methods() {
        of_log.push(warnings::ADDED_METHODS.into());
    }
    let growing_map = maps::of_team_size(design, &measurements);
    let table = table::of(design, numbering, &selection, measurements, folder);
    let view = View::new(&table, design.compared(), design.measures_time(), &selection);
    caveats.extend(caveats::of_measures(&view, &selection));
    let comparisons = Comparisons::of(&view);
    let notice = partial(runs, planned);
    let mut sentences = Vec::from_iter(notice.iter().map(|notice| format!("{notice}.")).chain(caveats));
    sentences.push(answer::of(&view, &comparisons));
    if view.has_unpriced {
        sentences.push(answer::UNPRICED.into());
    }
    sentences.extend(growing_map);
    let answer = sentences.join(" ");
    let warnings = [summary.warnings, warnings::of(&view, &comparisons, hosts.len()), of_log].concat();
    let (main_tables, other_tables) = tables::of(&view, &comparisons);
    let mut tables = [main_tables.clone(), other_tables].concat();
    counts.add_to(&mut tables);
    if let Some(notice) = &notice {
        tables.iter_mut().for_each(|table| table.title = format!("{}. {notice}", table.title));
    }
    let figures = figures::of(&view);

    let put = |name: &str, text: &str| write_file(folder, name, text);
    put(runs::FILE, &table.csv(notice.is_some()))?;
    put("pairs.csv", &comparisons.csv(&view, notice.is_some()))?;
    put(
        "host.json",
        &format!("{:#}\n", json!({ "lamma": VERSION, "hosts": hosts, "environments": environments })),
    )?;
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
    let versions = BTreeSet::from_iter(table.rows().filter_map(|row| row.get("lamma_version").as_str()));
    put("report.html", &page.html(&Vec::from_iter(versions).join(", ")))?;
    let is_broken = summary.is_broken || !unprinted.is_empty() || table.rows().any(warnings::is_broken);
    Ok(Summary { answer, warnings, tables: main_tables, is_broken, ..summary })
}

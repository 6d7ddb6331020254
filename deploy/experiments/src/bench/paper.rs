//! Benchmark results in the layout of the LaMMA-P paper's two tables: a row for each method or set of modules, with the
//! task categories side by side. `lamma bench` and `lamma compare` print and write these tables.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_team::error::Failure;
use lamma_team::text::plain;
use serde_json::Value;

use crate::bench::common_reference;
use crate::bench::compare::{Pair, pairs};
use crate::bench::intervals;
use crate::bench::method::Switch;
use crate::bench::published::CATEGORIES;
use crate::bench::results::Results;
use crate::engine::deviation_counts::DeviationCounts;
use crate::engine::deviations::in_json;
use crate::result_log::write_file;
use crate::table::Table;

/// The metrics of the paper, and how results name them.
const METRICS: [(&str, &str); 5] =
    [("SR", "sr"), ("RU", "ru"), ("GCR", "gcr"), ("Eff", "eff"), ("Exe", "exe")];

/// The characters of a failure's reason that a table shows. `results.json` has the whole reason.
const REASON: usize = 160;

/// Four tables: the metrics by category, those of all tasks with their intervals, the first results against the others,
/// and the model's failures; and one of the deviations, if there are any. None depends on wall time.
pub fn tables(all: &[Results]) -> Vec<Table> {
    let tables = [metrics(all), intervals::table(all), pairs(&Pair::all(all)), failures(all)];
    let mut tables = tables.into_iter().filter(|table| !table.rows.is_empty()).collect();
    deviations(all).add_to(&mut tables);
    tables
}

/// The deviations of each of the results.
pub fn deviations(all: &[Results]) -> DeviationCounts {
    DeviationCounts::of(all.iter().flat_map(|one| one.tasks().map(|task| (&one.name, in_json(task)))))
}

/// The `table` of each of the results, with one reference for each task.
pub fn comparable_tables(all: &[Results]) -> Vec<Value> {
    common_reference::tables(all)
}

/// Writes the tables into `out` as `table.md` and `table.tex`.
pub fn write(out: &Path, tables: &[Table]) -> Result<(), Failure> {
    for (name, form) in [("table.md", Table::markdown as fn(&Table) -> String), ("table.tex", Table::latex)] {
        write_file(out, name, &tables.iter().map(form).collect::<Vec<_>>().join("\n"))?;
    }
    Ok(())
}

/// The paper's categories in its order, then any others.
fn categories(all: &[Results]) -> Vec<&str> {
    let found: BTreeSet<&str> =
        all.iter().flat_map(Results::tasks).filter_map(|task| task["category"].as_str()).collect();
    let mut found: Vec<&str> = found.into_iter().collect();
    found.sort_by_key(|name| CATEGORIES.iter().position(|known| known == name).unwrap_or(usize::MAX));
    found
}

/// Whether the results differ in nothing but the modules of LaMMA-P that they have.
fn is_ablation(all: &[Results]) -> bool {
    let alike =
        |results: &Results| results.method().starts_with("lamma-p") && results.reader() == all[0].reader();
    all.iter().all(alike) && all.iter().any(|results| results.method() != "lamma-p")
}

/// Whether the results are of different methods with one model.
fn is_comparison_of_methods(all: &[Results]) -> bool {
    let methods = BTreeSet::from_iter(all.iter().map(Results::method));
    all.len() > 1
        && methods.len() == all.len()
        && all.iter().all(|results| results.reader() == all[0].reader())
}

fn lacks(results: &Results, switch: Switch) -> bool {
    let letters = results.method().split_once("-without-").map_or("", |(_, letters)| letters);
    // Results without `module_letters` call the decomposition D.
    let is_earlier = results.value["model"]["module_letters"].is_null();
    if is_earlier {
        letters.replace('D', "S").contains(switch.letter())
    } else {
        letters.contains(switch.letter())
    }
}

/// The columns of an ablation: the paper's four, and the sub-tasks if a row lacks them.
fn switches(all: &[Results]) -> &'static [Switch] {
    let lacks_subtasks = all.iter().any(|results| lacks(results, Switch::Subtasks));
    if lacks_subtasks { &Switch::ALL } else { &Switch::ALL[..4] }
}

fn marks(results: &Results, switches: &[Switch]) -> String {
    Vec::from_iter(switches.iter().map(|switch| if lacks(results, *switch) { "-" } else { "x" })).join(" ")
}

fn metrics(all: &[Results]) -> Table {
    let (categories, switches) = (categories(all), switches(all));
    let (ablation, of_methods) = (is_ablation(all), is_comparison_of_methods(all));
    let row = |(results, table): (&Results, Value)| {
        let model = &results.value["model"];
        let share = |part: &str, whole: &str| match model[part].as_u64().zip(model[whole].as_u64()) {
            Some((part, whole)) => format!("{part} of {whole}"),
            None => "-".into(),
        };
        let counts: Vec<String> =
            categories.iter().map(|c| table[c]["n"].as_u64().unwrap_or_default().to_string()).collect();
        let name = match (ablation, of_methods) {
            (true, _) => marks(results, switches),
            (false, true) => plain(results.method()),
            (false, false) => plain(&results.name),
        };
        let mut cells =
            vec![name, counts.join("+"), share("answered", "of"), share("first_try", "questions")];
        for category in &categories {
            cells.extend(
                METRICS
                    .map(|(_, key)| table[category][key].as_f64().map_or("-".into(), |v| format!("{v:.2}"))),
            );
        }
        cells
    };
    let (title, first) = match ablation {
        true => (
            format!("Ablation with {}: x marks the modules that each row uses", plain(&all[0].reader())),
            if switches.contains(&Switch::Subtasks) { "P V G D S" } else { "P V G D" },
        ),
        false if of_methods => (format!("Methods with {}", plain(&all[0].reader())), "method"),
        false => ("Methods and models".into(), "method, model"),
    };
    let heads = categories.iter().flat_map(|_| METRICS.map(|(name, _)| name));
    let mut notes = vec![
        "answered: tasks that the model answered; valid at once: prompts whose first answer was valid; RU \
         and Eff are averaged over successes, Exe over tasks in which a robot acted"
            .to_owned(),
    ];
    let versions = Vec::from_iter(all.iter().filter_map(|it| it.value["version"].as_str()).map(plain));
    match &versions[..] {
        [] => {}
        [first, others @ ..] if others.iter().all(|it| it == first) => notes.push(format!("tasks: {first}")),
        _ => notes
            .push(format!("the rows have different tasks, and cannot be compared: {}", versions.join("; "))),
    }
    let unrequested = Vec::from_iter(all.iter().map(|it| it.value["table"]["all"]["unrequested"].as_u64()));
    if unrequested.iter().any(Option::is_some) {
        let counts = unrequested.iter().map(|count| count.map_or("-".into(), |count| count.to_string()));
        notes.push(format!("unrequested goals, by row: {}", Vec::from_iter(counts).join("; ")));
    }
    Table {
        title,
        heads: [first, "tasks", "answered", "valid at once"].into_iter().chain(heads).collect(),
        groups: categories.iter().map(|name| (plain(name), METRICS.len())).collect(),
        rows: all.iter().zip(comparable_tables(all)).map(row).collect(),
        notes,
    }
}

/// Each task in which the model left a question without a usable answer.
pub fn failures(all: &[Results]) -> Table {
    let row = |results: &Results, task: &Value| {
        let mut why = plain(task["model"]["failure"].as_str()?);
        if let Some((end, _)) = why.char_indices().nth(REASON) {
            why.replace_range(end.., "...");
        }
        Some(vec![plain(&results.name), plain(task["id"].as_str()?), why])
    };
    Table {
        title: "Where the model failed".into(),
        heads: vec!["method, model", "task", "why"],
        rows: all.iter().flat_map(|results| results.tasks().filter_map(|task| row(results, task))).collect(),
        ..Table::default()
    }
}

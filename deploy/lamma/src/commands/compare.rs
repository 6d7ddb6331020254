//! `lamma compare`: results of several benchmarks or fault experiments in one table.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_experiments::bench::compare::Pair;
use lamma_experiments::bench::paper;
use lamma_experiments::bench::results::Results;
use lamma_experiments::fault::compare::{self as faults, Contender};
use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::{Map, Value, json};

use crate::cli::{CompareArgs, Format};
use crate::out::{say, table_text};

/// Results, with the `--allocator` and `--planner` options that they were made with.
struct Folder<'a> {
    path: &'a Path,
    methods: BTreeSet<String>,
}

impl Folder<'_> {
    /// A folder that cannot be read has no methods here. The error is reported later, when its results are read.
    fn of(path: &Path) -> Folder<'_> {
        let file = if path.is_dir() { path.join("results.json") } else { path.to_path_buf() };
        let results: Option<Value> =
            std::fs::read(file).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let results = results.unwrap_or_default();
        let owners = results["subjects"].as_array().into_iter().flatten().chain([&results]);
        let options =
            owners.filter_map(|owner| owner["options"].as_array()).flatten().filter_map(Value::as_str);
        let is_method =
            |option: &&str| option.starts_with("--allocator ") || option.starts_with("--planner ");
        Folder { path, methods: options.filter(is_method).map(String::from).collect() }
    }
}

/// The baseline, and the other folders that have all the methods which are asked for.
fn chosen(args: &CompareArgs) -> Result<Vec<Folder<'_>>, Failure> {
    let allocator = args.allocator.iter().map(|value| format!("--allocator {value}"));
    let wanted =
        BTreeSet::from_iter(allocator.chain(args.planner.iter().map(|value| format!("--planner {value}"))));
    let mut folders = Vec::from_iter(args.results.iter().map(|path| Folder::of(path)));
    if !folders.iter().any(|folder| wanted.is_subset(&folder.methods)) {
        return Err(Failure::bad_input(format!(
            "none of these results was produced with {}: `compare` only reads existing results, so first \
             run `lamma fault` or `lamma bench` with that option",
            Vec::from_iter(wanted).join(" ")
        )));
    }
    let others = folders.split_off(1);
    folders.extend(others.into_iter().filter(|folder| wanted.is_subset(&folder.methods)));
    Ok(folders)
}

/// Prints the tables, and writes them into `--out` if that is given.
pub fn compare(args: &CompareArgs) -> Result<u8, Failure> {
    let (mut all, mut contenders) = (Vec::new(), Vec::new());
    let folders = chosen(args)?;
    for Folder { path, .. } in &folders {
        match Contender::read(path)? {
            Some(found) => contenders.extend(found),
            None => all.extend(Results::read(path)?),
        }
    }
    let deviations = if all.is_empty() { faults::deviations(&contenders) } else { paper::deviations(&all) };
    let tables = match (all.is_empty(), contenders.is_empty()) {
        (true, _) => {
            let warning = faults::check_common_cases(&contenders)?;
            warning.iter().for_each(|warning| eprintln!("warning: {warning}"));
            let mut scores = faults::scores(&contenders);
            scores.notes.extend(warning);
            let mut tables = [scores]
                .into_iter()
                .chain(faults::outages(&contenders))
                .chain(faults::paired(&contenders))
                .collect();
            deviations.add_to(&mut tables);
            tables
        }
        (false, true) => paper::tables(&all),
        (false, false) => {
            return Err(Failure::bad_input(
                "cannot compare results of `lamma bench` with results of `lamma fault`: all folders must \
                 come from the same command",
            ));
        }
    };
    if let Some(out) = &args.out {
        paper::write(out, &tables)?;
    }
    let completed = |mut value: Value| {
        let own = folders.iter().filter(|folder| !folder.methods.is_empty());
        let own =
            Map::from_iter(own.map(|folder| (folder.path.display().to_string(), json!(folder.methods))));
        if !own.is_empty() {
            value["own_methods"] = own.into();
        }
        value["deviations"] = deviations.json();
        value
    };
    match args.format {
        Format::Text => tables.iter().for_each(|table| say(table_text(table))),
        Format::Json if all.is_empty() => say(completed(faults::json(&contenders))),
        Format::Json => {
            let row = |(r, table): (&Results, Value)| json!({ "name": r.name, "model": r.value["model"], "table": table });
            let rows: Vec<_> = all.iter().zip(paper::comparable_tables(&all)).map(row).collect();
            let pairs: Vec<_> = Pair::all(&all).iter().map(Pair::json).collect();
            say(completed(json!({ "rows": rows, "pairs": pairs })));
        }
    }
    Ok(exit::SUCCESS)
}

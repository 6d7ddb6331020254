//! `lamma compare`: results of several benchmarks in one table.

use lamma_experiments::bench::compare::Pair;
use lamma_experiments::bench::paper;
use lamma_experiments::bench::results::Results;
use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::json;

use crate::cli::{CompareArgs, Format};
use crate::out::say;

/// Prints the tables, and writes them where that is wished.
pub fn compare(args: &CompareArgs) -> Result<u8, Failure> {
    let mut all = Vec::new();
    for path in &args.results {
        all.extend(Results::read(path)?);
    }
    let tables = paper::tables(&all);
    if let Some(out) = &args.out {
        paper::write(out, &tables)?;
    }
    match args.format {
        Format::Text => tables.iter().for_each(|table| say(table.text())),
        Format::Json => {
            let row =
                |r: &Results| json!({ "name": r.name, "model": r.value["model"], "table": r.value["table"] });
            let rows: Vec<_> = all.iter().map(row).collect();
            let pairs: Vec<_> = Pair::all(&all).iter().map(Pair::json).collect();
            say(json!({ "rows": rows, "pairs": pairs }));
        }
    }
    Ok(exit::SUCCESS)
}

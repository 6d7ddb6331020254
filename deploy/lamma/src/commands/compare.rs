//! `lamma compare`: results of several benchmarks or fault experiments in one table.

use lamma_experiments::bench::compare::Pair;
use lamma_experiments::bench::paper;
use lamma_experiments::bench::results::Results;
use lamma_experiments::fault::compare::{self as faults, Contender};
use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::json;

use crate::cli::{CompareArgs, Format};
use crate::out::say;

/// Prints the tables, and writes them where that is wished.
pub fn compare(args: &CompareArgs) -> Result<u8, Failure> {
    let (mut all, mut contenders) = (Vec::new(), Vec::new());
    for path in &args.results {
        match Contender::read(path)? {
            Some(found) => contenders.extend(found),
            None => all.extend(Results::read(path)?),
        }
    }
    let tables = match (all.is_empty(), contenders.is_empty()) {
        (true, _) => [vec![faults::scores(&contenders)], faults::paired(&contenders)].concat(),
        (false, true) => paper::tables(&all),
        (false, false) => {
            return Err(Failure::bad_input(
                "these are results of both `lamma bench` and `lamma fault`: name folders of one kind",
            ));
        }
    };
    if let Some(out) = &args.out {
        paper::write(out, &tables)?;
    }
    match args.format {
        Format::Text => tables.iter().for_each(|table| say(table.text())),
        Format::Json if all.is_empty() => say(faults::json(&contenders)),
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

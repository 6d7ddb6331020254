//! The warnings that are shown with a study's answer: too few or repeated cases, faults that did not *land* (take
//! place), searches cut short, broken runs, methods without a success, and timings that cannot be compared.

use std::collections::BTreeSet;

use super::comparisons::Comparisons;
use super::measures::View;
use super::table::Measurements;
use crate::engine::runs::Row;

/// Whether a run shows a defect, of lamma or of a plugged-in program, and not only a weak method.
pub fn is_broken(row: Row<'_>) -> bool {
    row.get("verdict") == "unsafe" || row.get("outcome") == "error"
}

pub fn of(view: &View<'_>, comparisons: &Comparisons, hosts: usize) -> Vec<String> {
    let table = view.table;
    let runs = table.rows().count();
    let count = |is_it: fn(Row<'_>) -> bool| table.rows().filter(|row| is_it(*row)).count();
    let mut warnings = Vec::new();

    let needed = comparisons.cases_needed(view.headline.family);
    let (all, few) = (
        comparisons.by(view.headline).count(),
        comparisons.by(view.headline).filter(|one| one.n < needed).count(),
    );
    if few > 0 {
        warnings.push(format!(
            "{few} of {all} comparisons of the {} have too few cases to conclude: with this many tests, one needs at least \
             {needed} distinct cases that both methods complete.",
            view.headline.name
        ));
    }
    let distinct = |cell: &Vec<usize>| BTreeSet::from_iter(table.rows_in(cell).map(|row| row.run.case)).len();
    let repeats = runs - table.cells().map(distinct).sum::<usize>();
    if repeats > 0 {
        warnings.push(format!(
            "{repeats} of {runs} runs repeat the same case as another seed, and equal cases count once. For more distinct \
             cases, generate the worlds, or draw the faults with `any` and `random`."
        ));
    }
    warnings.extend(faults_that_missed(view));
    let cut_short = count(|row| row.get("cut_short") == true);
    if cut_short > 0 {
        warnings.push(format!(
            "In {cut_short} of {runs} runs a search was cut short by the clock, so their plans depend on the host: raise \
             `time_limit` or `makespan_limit`."
        ));
    }
    if let Some(first) = table.rows().find(|row| is_broken(*row)) {
        let text = |column| first.get(column).as_str().unwrap_or_default();
        let broken = count(is_broken);
        warnings.push(format!(
            "{broken} runs were unsafe or ended with an error, the first in {}: {}",
            text("run"),
            text("why")
        ));
    }
    warnings.extend(methods_without_success(view));
    if !view.is_alone {
        warnings.push(
            "Runs have shared the cores, so wall time, outage and recovery are recorded but not compared."
                .into(),
        );
    }
    if hosts > 1 {
        warnings.push(format!("The runs were made on {hosts} kinds of host. Ratios are of runs on one host; means of times mix them."));
    }
    warnings
}

/// The sizes and transports at which the barrier latency could not be measured.
pub fn failed_barriers(measurements: &Measurements) -> Vec<String> {
    let failed = measurements.barriers.iter().filter(|(_, latency)| latency.is_none());
    let failed =
        BTreeSet::from_iter(failed.map(|((block, bus), _)| (measurements.cases[block].robots, *bus)));
    let warning = |(robots, bus)| {
        format!(
            "The transport benchmark has failed at least once: `lamma scale --agents {robots} --bus {bus}` keeps its logs."
        )
    };
    failed.into_iter().map(warning).collect()
}

/// For each level of the faults, the runs in which none of them happened.
fn faults_that_missed(view: &View<'_>) -> Vec<String> {
    let table = view.table;
    let Some(factor) = view.faults() else { return Vec::new() };
    let levels = &table.dimensions[factor].levels;
    let mut counts = vec![(0, 0); levels.len()];
    for row in table.rows().filter(|row| row.get("faults_injected") != "") {
        let (runs, missed) = &mut counts[row.run.cell[factor]];
        *runs += 1;
        *missed += usize::from(row.get("faults_landed") == 0);
    }
    let warning = |(level, (runs, missed)): (&String, (usize, usize))| match missed {
        0 => None,
        _ if missed == runs => {
            Some(format!("No fault has landed of `{level}`, so its runs say nothing about it."))
        }
        _ => Some(format!(
            "`{level}` has not landed in {missed} of {runs} runs. They count, as for every method."
        )),
    };
    levels.iter().zip(counts).filter_map(warning).collect()
}

/// A method that never succeeds is most often a program that does not start.
fn methods_without_success(view: &View<'_>) -> Vec<String> {
    let warning = |(level, name): (usize, &String)| {
        let own = || view.table.rows().filter(|row| row.run.cell[view.compared] == level);
        let why = own().next()?.get("why").as_str()?;
        own().all(|row| !row.run.is_completed).then(|| format!("“{name}” has completed no run: {why}"))
    };
    view.names().iter().enumerate().filter_map(warning).collect()
}

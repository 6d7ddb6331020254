//! The warnings that are shown with a study's answer: too few or repeated cases, faults that did not *land* (take
//! place), unequal stages and goals, broken runs, methods without a success, and timings that cannot be compared.

use std::collections::BTreeSet;

use super::comparisons::Comparisons;
use super::measures::View;
use super::table::Measurements;
use crate::engine::runs::Row;
use crate::study::stored::FIRST_VERSION;

pub const ADDED_METHODS: &str = "A method was added later, so its wall-clock times may have been \
    measured under a different load or on a different host.";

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
            "{few} of {all} comparisons of the {} have too few cases to draw a conclusion: with this many \
             tests, a comparison needs at least {needed} distinct cases that both methods complete.",
            view.headline.name
        ));
    }
    let distinct = |cell: &Vec<usize>| BTreeSet::from_iter(table.rows_in(cell).map(|row| row.run.case)).len();
    let repeats = runs - table.cells().map(distinct).sum::<usize>();
    if repeats > 0 {
        let clock = if table.has_drawn_messages { ", except for wall-clock measures" } else { "" };
        warnings.push(format!(
            "{repeats} of {runs} runs duplicate a case from another seed, and identical cases count \
             once{clock}. For more distinct cases, generate the worlds, or randomise the faults with `any` \
             and `random`."
        ));
    }
    warnings.extend(faults_that_missed(view));
    warnings.extend(unequal_stages(view));
    if view.other_goals().next().is_some() {
        warnings.push(
            "Each run is judged by its own interpretation of the instruction, and the interpretations \
             differ. Specify a task file with `tasks` to give all runs the same goal."
                .into(),
        );
    }
    if let Some(first) = table.rows().find(|row| is_broken(*row)) {
        let text = |column| first.get(column).as_str().unwrap_or_default();
        let broken = count(is_broken);
        warnings.push(format!(
            "{broken} runs were unsafe or ended with an error. The first was {}: {}",
            text("run"),
            text("why")
        ));
    }
    warnings.extend(methods_without_success(view));
    if !view.is_alone {
        warnings.push(
            "Runs shared the CPU cores, so wall time, outage and recovery are recorded but not compared."
                .into(),
        );
    }
    if hosts > 1 {
        warnings.push(format!(
            "The runs were made on {hosts} kinds of host. Ratios compare runs on the same host, but mean \
             times combine runs from different hosts."
        ));
    }
    warnings
}

/// For each method whose completed runs went through other stages of planning than the baseline's.
fn unequal_stages(view: &View<'_>) -> Vec<String> {
    let names = view.names();
    let mut stages = vec![BTreeSet::new(); names.len()];
    for row in view.table.rows().filter(|row| row.run.is_completed) {
        stages[row.run.cell[view.compared]]
            .extend(row.get("plan_stages").as_str().unwrap_or_default().split_whitespace());
    }
    let mut warnings = Vec::new();
    for (name, own) in names.iter().zip(&stages) {
        if own.is_empty() || stages[0].is_empty() || *own == stages[0] {
            continue;
        }
        let differences = [("without", &stages[0] - own), ("with", own - &stages[0])];
        let differences = differences.into_iter().filter(|(_, stages)| !stages.is_empty());
        let listed =
            differences.map(|(word, stages)| format!("{word} {}", Vec::from_iter(stages).join(", ")));
        let listed = Vec::from_iter(listed).join("; ");
        warnings
            .push(format!("“{name}” went through different planning stages from “{}”: {listed}.", names[0]));
    }
    if let Some(last) = warnings.last_mut() {
        *last += " Plan improvers are never applied after your own allocator or planner. Set the factor \
            `no_improve = true` to turn them off for all methods.";
    }
    warnings
}

/// The runs of a version that did not look for deviations.
pub fn unchecked_runs(measurements: &Measurements) -> Option<String> {
    let count = measurements.runs.iter().filter(|(_, run)| run.provenance.is_none()).count();
    (count > 0).then(|| {
        format!(
            "{count} runs were made by lamma {FIRST_VERSION}, which did not record instruction \
             interpretations or any deviations other than `cut-short`."
        )
    })
}

/// The cases whose random moments depend on the host.
pub fn cut_short_draws(measurements: &Measurements) -> Option<String> {
    let count = measurements.cases.values().filter(|case| case.is_cut_short).count();
    (count > 0).then(|| {
        format!(
            "In {count} cases, the `random` fault times were sampled from a plan whose search was stopped by \
             a time limit. All methods ran with the same faults, but another host may sample different ones."
        )
    })
}

/// The sizes and transports at which the barrier latency could not be measured.
pub fn failed_barriers(measurements: &Measurements) -> Vec<String> {
    let failed = measurements.barriers.iter().filter(|(_, latency)| latency.is_none());
    let failed =
        BTreeSet::from_iter(failed.map(|((block, bus), _)| (measurements.cases[block].robots, *bus)));
    let warning = |(robots, bus)| {
        format!(
            "The transport benchmark failed at least once. To get its logs, run `lamma scale --agents \
             {robots} --bus {bus}`."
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
        _ if missed == runs => Some(format!(
            "No fault was triggered in the runs for `{level}`, so they do not show the \
                          fault's effect."
        )),
        _ => Some(format!(
            "`{level}` was not triggered in {missed} of {runs} runs. These runs are still counted, for \
             every method."
        )),
    };
    levels.iter().zip(counts).filter_map(warning).collect()
}

/// A method that never succeeds is most often a program that does not start.
fn methods_without_success(view: &View<'_>) -> Vec<String> {
    let warning = |(level, name): (usize, &String)| {
        let own = || view.table.rows().filter(|row| row.run.cell[view.compared] == level);
        let why = own().next()?.get("why").as_str()?;
        own().all(|row| !row.run.is_completed).then(|| format!("“{name}” did not complete any runs: {why}"))
    };
    view.names().iter().enumerate().filter_map(warning).collect()
}

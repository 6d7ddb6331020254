//! The sentences that open a study's report: how the methods compare with the baseline in the headline quantity,
//! such as the makespan, and how many runs completed their missions. A `View` is the table of runs, seen as that
//! comparison.

use std::collections::BTreeSet;

use super::comparisons::{Comparison, Comparisons};
use super::measures::View;
use crate::engine::runs::Scope;
use crate::statistics::{Mean, Rate, p_text};
use crate::study::quantities::{COMPLETED, Kind, MAKESPAN, Quantity};

/// Why completed runs lack a makespan.
pub const UNPRICED: &str = "A fault on the wall clock takes no logical time, so its runs have no makespan or \
    service time. The wall time shows what it costs.";

pub fn of(view: &View<'_>, comparisons: &Comparisons) -> String {
    if view.settings.is_empty() {
        return "No run produced a result.".into();
    }
    let mut sentences = Vec::from_iter(other_goals(view));
    let is_measured = |quantity: &&Quantity| {
        view.table.cells().any(|cell| !view.table.sample(cell, quantity.measure).is_empty())
    };
    for quantity in [&view.headline].into_iter().chain(view.beside.iter().filter(is_measured)) {
        sentences.push(match view.names() {
            [_] => alone(view, *quantity),
            _ => compared(view, comparisons, *quantity),
        });
    }
    sentences.push(completion(view, comparisons));
    sentences.join(" ")
}

fn other_goals(view: &View<'_>) -> Option<String> {
    let levels = Vec::from_iter(view.other_goals());
    let names = BTreeSet::from_iter(levels.iter().map(|level| format!("“{}”", view.names()[*level])));
    let (count, all, names) = (levels.len(), view.table.rows().count(), Vec::from_iter(names).join(", "));
    (count > 0).then(|| {
        format!(
            "In {count} of {all} runs (with {names}), the instruction was interpreted as a different goal, \
             so the times of those runs are not compared."
        )
    })
}

/// `1.20`, or `1.20 to 1.45` for several values.
fn range(values: impl Iterator<Item = f64> + Clone, digits: usize) -> Option<String> {
    let text = |value: f64| format!("{value:.digits$}");
    let (least, most) = (text(values.clone().min_by(f64::total_cmp)?), text(values.max_by(f64::total_cmp)?));
    Some(if least == most { least } else { format!("{least} to {most}") })
}

fn alone(view: &View<'_>, quantity: Quantity) -> String {
    let means = view.settings.iter().filter_map(|cell| Mean::of(view.table.sample(cell, quantity.measure)));
    let unit = if quantity.unit.is_empty() { String::new() } else { format!(" {}", quantity.unit) };
    let is_withheld = view.settings.iter().any(|cell| view.is_withheld(cell, quantity));
    match range(means.map(|mean| mean.mean), quantity.digits) {
        Some(range) if is_withheld => {
            format!("Without faults on the wall clock, the mean {} is {range}{unit}.", quantity.name)
        }
        Some(range) if view.settings.len() > 1 => {
            format!("The mean {} is {range}{unit}, depending on the setting.", quantity.name)
        }
        Some(mean) => format!("The mean {} is {mean}{unit}.", quantity.name),
        None => "No run completed its mission.".into(),
    }
}

fn compared(view: &View<'_>, comparisons: &Comparisons, quantity: Quantity) -> String {
    let names = view.names();
    let needed = comparisons.cases_needed(quantity.family);
    let most = comparisons.by(quantity).map(|one| one.n).max().unwrap_or(0);
    let clause = |level: usize| {
        let own = Vec::from_iter(comparisons.by(quantity).filter(|one| one.cell[view.compared] == level));
        format!("“{}” {}", names[level], finding(&own, quantity, most >= needed))
    };
    let clauses = Vec::from_iter((1..names.len()).map(clause)).join("; ");
    let sentence = format!("{} against “{}”: {clauses}", quantity.name, names[0]);
    if most < needed {
        return format!(
            "There are too few cases to draw a conclusion (found {most}, need {needed}). In the available \
             cases, \
             the {sentence}."
        );
    }
    format!("The {sentence}.")
}

/// What the comparisons of one method show.
fn finding(own: &[&Comparison], quantity: Quantity, is_testable: bool) -> String {
    let is_ratio = quantity.kind == Kind::Magnitude;
    let effects = own.iter().filter_map(|one| Some(one.effect()?.mean));
    let largest = effects.clone().map(f64::abs).fold(0.0, f64::max);
    let (neutral, digits) = if is_ratio { (1.0, 2) } else { (0.0, quantity.digits_for(largest)) };
    let Some(effect) = range(effects, digits) else {
        let what =
            if quantity.measure.scope == Scope::AllRuns { "measured case" } else { "completed mission" };
        return format!("has no {what} in common with the baseline");
    };
    let effect = match (is_ratio, quantity.is_time()) {
        (true, true) => format!("takes {effect} times as long"),
        (true, false) => format!("is {effect} times as high"),
        (false, _) => format!("differs by {effect}"),
    };
    let count = |is_above: bool| {
        let is_so = |one: &Comparison| one.effect().is_some_and(|it| (it.mean > neutral) == is_above);
        own.iter().filter(|one| one.is_significant() && is_so(one)).count()
    };
    let (above, below, settings) = (count(true), count(false), own.len());
    let (higher, lower) = if quantity.is_time() { ("longer", "shorter") } else { ("higher", "lower") };
    let only = own.first().filter(|_| settings == 1).and_then(|one| Some((one.effect()?.interval?, one.p)));
    let evidence = match (only, above, below) {
        _ if !is_testable => return effect,
        (Some(((low, high), p)), ..) => {
            let verdict = if above + below > 0 { "" } else { "no significant difference: " };
            let p = p_text(p);
            let relation = if p.starts_with('<') { "" } else { "= " };
            format!("{verdict}95 % interval {low:.digits$} to {high:.digits$}, p {relation}{p}")
        }
        (_, 0, 0) => "no significant difference".into(),
        (_, _, 0) => format!("significantly {higher} in {above} of {settings} settings"),
        (_, 0, _) => format!("significantly {lower} in {below} of {settings} settings"),
        _ => format!("significantly {higher} in {above} and {lower} in {below} of {settings} settings"),
    };
    format!("{effect} ({evidence})")
}

fn completion(view: &View<'_>, comparisons: &Comparisons) -> String {
    let rate = |level: usize| {
        let rates = view.settings.iter().map(|setting| view.table.completed(&view.cell(setting, level)));
        rates.fold(Rate::default(), |sum, rate| Rate { of: sum.of + rate.of, did: sum.did + rate.did })
    };
    let rates = Vec::from_iter((0..view.names().len()).map(rate));
    if rates.iter().all(|rate| rate.did == rate.of) {
        return format!(
            "All {} runs completed their missions.",
            rates.iter().map(|rate| rate.of).sum::<u64>()
        );
    }
    let share = |(name, rate): (&String, &Rate)| format!("{} of {} with “{name}”", rate.did, rate.of);
    let shares = Vec::from_iter(view.names().iter().zip(&rates).map(share)).join(", ");
    let differs = comparisons.by(COMPLETED).any(Comparison::is_significant);
    let opening = match view.headline.measure.scope {
        Scope::CompletedRuns => "Only completed runs are counted",
        Scope::AllRuns if view.beside.contains(&MAKESPAN) => "Only completed runs have a makespan",
        Scope::AllRuns => "Completed runs",
    };
    format!("{opening}: {shares}{}.", if differs { ", a significant difference" } else { "" })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::engine::runs::{Run, RunTable};
    use crate::study::results::selection::Selection;

    /// The second method takes twice as long, and fails with seed 0.
    fn answer(seeds: u64, cases: u64) -> String {
        let mut table = RunTable::by("method", vec!["ours".into(), "lazy".into()]);
        for (seed, method) in (0..seeds).flat_map(|seed| [(seed, 0), (seed, 1)]) {
            let run =
                Run { seed, cell: vec![method], case: seed % cases, is_completed: (seed, method) != (0, 1) };
            table.push(run, [("makespan", json!((method + 1) * 10))]);
        }
        let view = View::new(&table, 0, false, &Selection::default());
        of(&view, &Comparisons::of(&view))
    }

    #[test]
    fn the_answer_has_the_ratio_beside_the_completed_runs() {
        assert_eq!(
            answer(12, 12),
            "The makespan against “ours”: “lazy” takes 2.00 times as long (95 % interval 2.00 to 2.00, p = 0.004). \
             Only completed runs are counted: 12 of 12 with “ours”, 11 of 12 with “lazy”."
        );
    }

    #[test]
    fn seeds_that_repeat_one_case_show_nothing() {
        assert!(answer(50, 1).starts_with("There are too few cases to draw a conclusion (found 1, need 8)"));
    }
}

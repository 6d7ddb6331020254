//! A study's results as tables: one for each measure, with a row for each setting and method, and one of what noticed
//! the faults. A `View` is the table of runs, seen as a comparison with the baseline.

use std::collections::BTreeMap;

use super::comparisons::{Comparison, Comparisons};
use super::measures::View;
use crate::engine::runs::{Cell, Scope};
use crate::statistics::{Mean, p_text};
use crate::study::quantities::{COMPLETED, Kind, OUTAGE, Quantity};
use crate::table::Table;

/// Nobody reads a longer table; `runs.csv` and `pairs.csv` have the rest.
const MOST_ROWS: usize = 200;

/// `12.5 (11.9–13.2)`
fn estimate(mean: Option<Mean>, digits: usize) -> String {
    match mean {
        Some(Mean { mean, interval: Some((low, high)), .. }) if low >= 0.0 => {
            format!("{mean:.digits$} ({low:.digits$}–{high:.digits$})")
        }
        Some(Mean { mean, interval: Some((low, high)), .. }) => {
            format!("{mean:.digits$} ({low:.digits$}, {high:.digits$})")
        }
        Some(Mean { mean, .. }) => format!("{mean:.digits$}"),
        None => "-".into(),
    }
}

/// The tables of the quantities that answer the study's question, and the other tables.
pub fn of(view: &View<'_>, comparisons: &Comparisons) -> (Vec<Table>, Vec<Table>) {
    let has_failures = view.table.rows().any(|row| !row.run.is_completed);
    let shown = view
        .quantities
        .iter()
        .filter(|quantity| **quantity != COMPLETED || has_failures || view.is_in_answer(**quantity));
    let (mut main, mut others) = (Vec::new(), Vec::new());
    for quantity in shown {
        let table = by_quantity(view, comparisons, *quantity);
        if view.is_in_answer(*quantity) { main.push(table) } else { others.push(table) }
    }
    if view.table.rows().any(|row| row.get(OUTAGE.measure.key).is_number()) {
        others.push(detectors(view));
    }
    (main, others)
}

/// A table with the varied factors and the method as its first columns. `cells` gives the others, or None for no row.
fn with_settings(
    view: &View<'_>,
    varied: Vec<usize>,
    mut table: Table,
    cells: impl Fn(&Cell) -> Option<Vec<String>>,
) -> Table {
    let dimensions = [varied, vec![view.compared]].concat();
    let of = |index: &usize| &view.table.dimensions[*index];
    // The heads of a table are static. A study leaks a few short names, once.
    table.heads.splice(0..0, dimensions.iter().map(|index| &*of(index).name.clone().leak()));
    let all = view
        .settings
        .iter()
        .flat_map(|setting| (0..view.names().len()).map(|level| view.cell(setting, level)));
    let mut rows = all.filter_map(|cell| {
        let levels = dimensions.iter().map(|index| of(index).levels[cell[*index]].clone());
        Some(levels.chain(cells(&cell)?).collect())
    });
    table.rows.extend(rows.by_ref().take(MOST_ROWS));
    if rows.next().is_some() {
        // LaTeX has the notes only as comments.
        table.title += &format!(": only the first {MOST_ROWS} rows; see runs.csv and pairs.csv for all rows");
    }
    table
}

fn by_quantity(view: &View<'_>, comparisons: &Comparisons, quantity: Quantity) -> Table {
    let by_cell: BTreeMap<&Cell, &Comparison> =
        comparisons.by(quantity).map(|one| (&one.cell, one)).collect();
    let (is_share, is_compared) = (quantity == COMPLETED, view.names().len() > 1);
    let mut table = Table { title: quantity.label(), heads: vec!["completed", "cases"], ..Table::default() };
    table.heads.extend((!is_share).then_some("mean"));
    table.notes.push("cases: distinct cases with this measure; in parentheses: 95 % intervals".into());
    let is_ratio = quantity.kind == Kind::Magnitude;
    let effect = if is_ratio { "ratio" } else { "difference" };
    let digits = |one: &Comparison| match one.difference {
        Some(difference) if !is_ratio && !is_share => quantity.digits_for(difference.mean),
        _ => 2,
    };
    if is_compared {
        table.heads.extend([effect, "p"]);
        let baseline = &view.names()[0];
        table.notes.push(format!(
            "paired against {baseline}; p is corrected for multiple comparisons across the \
                study"
        ));
    }
    with_settings(view, view.bearing_on(quantity, &view.varied()), table, |cell| {
        let (sample, completed) = (view.table.sample(cell, quantity.measure), view.table.completed(cell));
        let has_failed_only =
            quantity.measure.scope == Scope::CompletedRuns && completed.did == 0 && completed.of > 0;
        if sample.is_empty() && !has_failed_only && quantity != view.headline {
            return None;
        }
        let mut cells = vec![format!("{}/{}", completed.did, completed.of), sample.len().to_string()];
        cells.extend((!is_share).then(|| estimate(view.mean(cell, quantity), quantity.digits)));
        let against = by_cell.get(cell).filter(|one| one.n > 0);
        let effect = against.map(|one| [estimate(one.effect(), digits(one)), p_text(one.p)]);
        if is_compared {
            cells.extend(effect.unwrap_or(["-".into(), "-".into()]));
        }
        Some(cells)
    })
}

fn detectors(view: &View<'_>) -> Table {
    let table = Table {
        title: "who detected the fault".into(),
        heads: vec!["detector (runs, mean time to detection)"],
        ..Table::default()
    };
    with_settings(view, view.varied(), table, |cell| {
        let mut by_detector: BTreeMap<&str, Vec<Option<f64>>> = BTreeMap::new();
        for row in view.table.rows_in(cell) {
            if let Some(detector) = row.get("detector").as_str() {
                by_detector.entry(detector).or_default().push(row.get("detect_ms").as_f64());
            }
        }
        let text =
            |(detector, times): (&&str, &Vec<Option<f64>>)| match Mean::of(times.iter().flatten().copied()) {
                Some(time) if view.is_alone => format!("{detector} ({}, {:.0} ms)", times.len(), time.mean),
                _ => format!("{detector} ({})", times.len()),
            };
        (!by_detector.is_empty()).then(|| vec![Vec::from_iter(by_detector.iter().map(text)).join(", ")])
    })
}

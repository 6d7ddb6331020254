//! A study's figures as SVG: means by factor, distributions, and progress under faults. Each comes with a *recipe*, the
//! JSON from which `plot.py` draws it again out of `runs.csv`. A `View` is the table of runs, seen as a comparison of
//! methods.

use std::collections::BTreeSet;

use lamma_plot::{Content, Estimate, Figure as Picture, Panel, Span};
use serde_json::{Map, Value, json};

use super::axis::Axis;
use super::measures::{View, with_level};
use crate::engine::runs::{Cell, Row, Scope, Unit};
use crate::fault::observation::SHARES;
use crate::statistics::Rate;
use crate::study::quantities::{COMPLETED, Quantity};

/// More panels make a figure unreadable on one page.
const MOST_PANELS: usize = 12;

/// A distribution with more values is drawn from evenly spaced ones.
const MOST_STEPS: usize = 300;

pub struct Figure {
    /// The name of its file, without the extension.
    pub name: String,
    pub caption: String,
    pub svg: String,
    /// The same for a phone, if it has several panels.
    pub stacked_svg: Option<String>,
    pub recipe: Value,
}

/// A panel with its part of the recipe.
type Drawn = (Panel, Value);

/// All figures of a study, beginning with those of the quantity that answers its question.
pub fn of(view: &View<'_>) -> Vec<Figure> {
    let has_failures = view.table.rows().any(|row| !row.run.is_completed);
    let mut quantities = view.quantities.clone();
    quantities.retain(|quantity| *quantity != COMPLETED || has_failures || view.is_in_answer(*quantity));
    quantities.sort_by_key(|quantity| !view.is_in_answer(*quantity));
    let method = view.table.dimensions.len() - 1;
    let mut axes = view.varied();
    if axes.is_empty() || view.compared != method {
        axes.push(view.compared);
    }
    let mut figures = Vec::new();
    for quantity in quantities {
        figures.extend(axes.iter().filter_map(|axis| means(view, quantity, *axis)));
        if view.is_in_answer(quantity) {
            figures.extend(distribution(view, quantity));
        }
        if quantity == view.headline {
            figures.extend(progress(view));
        }
    }
    figures
}

/// Assembles a figure and its recipe from its panels. None without a panel.
fn figure(
    name: String,
    caption: String,
    picture: Picture,
    mut recipe: Value,
    panels: impl Iterator<Item = Drawn>,
) -> Option<Figure> {
    let mut panels = Vec::from_iter(panels.take(MOST_PANELS + 1));
    let more = if panels.len() > MOST_PANELS {
        format!(" Only the first {MOST_PANELS} settings are shown.")
    } else {
        String::new()
    };
    panels.truncate(MOST_PANELS);
    let titled = |(panel, part): &Drawn| {
        let mut part = part.clone();
        part["title"] = json!(panel.title);
        part["x_label"] = json!(panel.x_label);
        part
    };
    recipe["panels"] = panels.iter().map(titled).collect();
    recipe["name"] = json!(name);
    recipe["y_label"] = json!(picture.y_label);
    recipe["series"] = json!(picture.series);
    let picture = Picture { panels: panels.into_iter().map(|(panel, _)| panel).collect(), ..picture };
    (!picture.panels.is_empty()).then(|| Figure {
        name,
        caption: caption + &more,
        svg: picture.svg(),
        stacked_svg: picture.stacked_svg(),
        recipe,
    })
}

/// The recipe's keys that say which values of which runs are taken.
fn measure_recipe(view: &View<'_>, kind: &str, quantity: Quantity, series_column: Option<&str>) -> Value {
    let measure = quantity.measure;
    json!({
        "kind": kind, "measure": measure.key, "only_completed": measure.scope == Scope::CompletedRuns,
        "unit": if measure.unit == Unit::Seed { "seed" } else { "case" }, "series_column": series_column,
        "each_seed": measure.unit == Unit::Timing && view.table.has_drawn_messages,
    })
}

/// The levels of a cell in these dimensions, by column.
fn filter(view: &View<'_>, cell: &[usize], dimensions: &[usize]) -> Value {
    let level = |index: &usize| {
        let dimension = &view.table.dimensions[*index];
        (dimension.name.clone(), json!(dimension.levels[cell[*index]]))
    };
    Value::Object(Map::from_iter(dimensions.iter().map(level)))
}

/// The columns that tell a run's line from all others.
fn line_of(view: &View<'_>, row: Row<'_>) -> Value {
    let mut columns = filter(view, &row.run.cell, &[view.varied(), vec![view.compared]].concat());
    columns["seed"] = json!(row.run.seed.to_string());
    if row.get("task").is_string() {
        columns["task"] = row.get("task").clone();
    }
    columns
}

/// `17/20`, unless all runs were completed.
fn shortfall(completed: Rate) -> Option<String> {
    (completed.did < completed.of).then(|| format!("{}/{}", completed.did, completed.of))
}

fn estimate(view: &View<'_>, cell: &[usize], quantity: Quantity) -> Estimate {
    let sample = view.table.sample(cell, quantity.measure);
    let mut mean = view.mean(cell, quantity);
    if let Some(mean) = mean.as_mut().filter(|_| quantity == COMPLETED) {
        mean.interval =
            Rate { of: sample.len() as u64, did: sample.iter().sum::<f64>().round() as u64 }.interval();
    }
    let note =
        shortfall(view.table.completed(cell)).filter(|_| quantity.measure.scope == Scope::CompletedRuns);
    Estimate { value: mean.map(|mean| mean.mean), interval: mean.and_then(|mean| mean.interval), note }
}

/// A quantity over the levels of one dimension, with a panel for each setting of the others.
fn means(view: &View<'_>, quantity: Quantity, axis: usize) -> Option<Figure> {
    let dimension = &view.table.dimensions[axis];
    let horizontal = Axis::of(dimension);
    let fixed = Vec::from_iter(view.varied().into_iter().filter(|index| *index != axis));
    let series = if axis == view.compared { vec![String::new()] } else { view.names().to_vec() };
    let panel = |setting: Cell| {
        let line = |level: usize| {
            let cell = view.cell(&setting, level);
            Vec::from_iter(
                (0..dimension.levels.len())
                    .map(|tick| estimate(view, &with_level(&cell, axis, tick), quantity)),
            )
        };
        let lines = Vec::from_iter((0..series.len()).map(line));
        let has_value = |tick: &usize| lines.iter().any(|line| line[*tick].value.is_some());
        let ticks = Vec::from_iter((0..dimension.levels.len()).filter(has_value));
        // A measure that only one level has, such as the barrier latency among faults, is no function of this axis.
        if ticks.len() < dimension.levels.len().min(2) {
            return None;
        }
        let is_shown =
            |tick: &usize| ticks.contains(tick) || lines.iter().any(|line| line[*tick].note.is_some());
        let shown = Vec::from_iter((0..dimension.levels.len()).filter(is_shown));
        let [levels, labels] = [&dimension.levels, &horizontal.ticks]
            .map(|all| Vec::from_iter(shown.iter().map(|tick| all[*tick].clone())));
        let series =
            lines.iter().map(|line| shown.iter().map(|tick| line[*tick].clone()).collect()).collect();
        let recipe = json!({ "where": filter(view, &setting, &fixed), "ticks": levels, "labels": labels });
        let content = Content::Estimates { ticks: labels, series };
        Some((
            Panel {
                title: view.describe(&setting, &view.bearing_on(quantity, &fixed)),
                x_label: horizontal.label.clone(),
                content,
            },
            recipe,
        ))
    };
    let settings = BTreeSet::from_iter(view.settings.iter().map(|setting| with_level(setting, axis, 0)));
    let series_column = (axis != view.compared).then(|| view.table.dimensions[view.compared].name.as_str());
    let mut recipe = measure_recipe(view, "means", quantity, series_column);
    recipe["x_column"] = json!(dimension.name);
    let caption = format!(
        "Mean {} by {}, with 95 % intervals. Where some runs failed, a fraction shows how many completed.",
        quantity.name, dimension.name
    );
    let picture = Picture { y_label: quantity.label(), series: series.clone(), panels: Vec::new() };
    let name = format!("{}-by-{}", quantity.measure.key, dimension.name);
    figure(name, caption, picture, recipe, settings.into_iter().filter_map(panel))
}

/// The share of all cases that were completed with at most each value. Failed runs keep a line from reaching 100 %.
fn distribution(view: &View<'_>, quantity: Quantity) -> Option<Figure> {
    let varied = view.varied();
    let panel = |setting: &Cell| {
        let line = |level: usize| {
            let cell = view.cell(setting, level);
            let mut values = view.table.sample(&cell, quantity.measure);
            values.sort_by(f64::total_cmp);
            let cases = view.table.sample(&cell, COMPLETED.measure.per(quantity.measure.unit)).len();
            let every = values.len().div_ceil(MOST_STEPS).max(1);
            let kept = (1..=values.len()).filter(|rank| rank % every == 0 || *rank == values.len());
            Vec::from_iter(kept.map(|rank| (values[rank - 1], 100.0 * rank as f64 / cases as f64)))
        };
        let series = Vec::from_iter((0..view.names().len()).map(line));
        series.iter().any(|line| !line.is_empty()).then(|| {
            let content = Content::Steps { series, shaded: None };
            let panel = Panel { title: view.describe(setting, &varied), x_label: quantity.label(), content };
            (panel, json!({ "where": filter(view, setting, &varied) }))
        })
    };
    let recipe =
        measure_recipe(view, "distribution", quantity, Some(&view.table.dimensions[view.compared].name));
    let caption =
        format!("Distribution of the {}. A curve ends below 100 % if some runs failed.", quantity.name);
    let picture = Picture {
        y_label: "cases at or below this value (%)".into(),
        series: view.names().to_vec(),
        panels: Vec::new(),
    };
    let name = format!("{}-distribution", quantity.measure.key);
    figure(name, caption, picture, recipe, view.settings.iter().filter_map(panel))
}

/// The times at which a run had taken each share of its steps.
fn times(row: Row<'_>) -> impl Iterator<Item = f64> {
    row.get("progress").as_str().unwrap_or_default().split(' ').filter_map(|time| time.parse().ok())
}

/// For each setting with faults, the runs of one case: that in which the baseline's run has the median length.
fn progress(view: &View<'_>) -> Option<Figure> {
    let varied = view.varied();
    let panel = |setting: &Cell| {
        let mut candidates =
            Vec::from_iter(view.table.rows_in(setting).filter_map(|row| Some((times(row).last()?, row))));
        candidates.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (_, baseline) = *candidates.get(candidates.len() / 2)?;
        let is_same = |row: &Row<'_>| (row.run.seed, row.run.case) == (baseline.run.seed, baseline.run.case);
        let runs = Vec::from_iter(
            (0..view.names().len()).map(|level| view.table.rows_in(&view.cell(setting, level)).find(is_same)),
        );
        // On the clock each run's fault lands at a time of its own, so the runs are aligned there.
        let is_logical = baseline.get("progress_clock") == "logical";
        let origin =
            |row: Row<'_>| if is_logical { 0.0 } else { row.get("fault_start").as_f64().unwrap_or(0.0) };
        let line = |row: Row<'_>| {
            let point =
                |(time, share): (f64, usize)| (time - origin(row), 100.0 * share as f64 / SHARES as f64);
            Vec::from_iter(times(row).zip(1..).map(point))
        };
        let series = runs.iter().map(|row| row.map(line).unwrap_or_default()).collect();
        let since_origin = |column| baseline.get(column).as_f64().map(|time| time - origin(baseline));
        let shaded = Span { start: since_origin("fault_start")?, end: since_origin("fault_end") };
        let x_label = if is_logical { "logical time (time units)" } else { "time since the fault (ms)" };
        let others = Vec::from_iter(varied.iter().copied().filter(|index| Some(*index) != view.faults()));
        let title = [view.describe(setting, &others), baseline.get("faults_injected").as_str()?.to_string()];
        let title = Vec::from_iter(title.into_iter().filter(|part| !part.is_empty())).join(": ");
        // A stored `plot.py` may find the runs by their folders, which a large study does not keep.
        let folders = Vec::from_iter(runs.iter().map(|row| row.map(|row| row.get("run"))));
        let lines = Vec::from_iter(runs.iter().map(|row| row.map(|row| line_of(view, row))));
        let recipe = json!({ "runs": folders, "lines": lines });
        Some((
            Panel {
                title,
                x_label: x_label.into(),
                content: Content::Steps { series, shaded: Some(shaded) },
            },
            recipe,
        ))
    };
    let caption = "Progress over time for the median-length case. The shaded area marks the fault. 100 % is \
        the total number of steps that the run took.";
    let picture =
        Picture { y_label: "steps taken (%)".into(), series: view.names().to_vec(), panels: Vec::new() };
    figure(
        "progress".into(),
        caption.into(),
        picture,
        json!({ "kind": "progress" }),
        view.settings.iter().filter_map(panel),
    )
}

//! The SVG charts of a fault experiment, with a series for each recovery policy: the rate of completed missions by
//! robots or messages lost, and the distributions of makespans and recovery times.

use lamma_plot::{Axes, Chart, ErrorBar, Series};
use lamma_team::fault::grammar::{Fault, Weather};

use super::experiment::{Experiment, Run};
use super::summary::{Row, Totals};

const COLOURS: [&str; 4] = ["#1f77b4", "#d95f02", "#1b8a5a", "#7b52ab"];

/// The charts for which there is data, each with the name of its file.
pub fn all(experiment: &Experiment, rows: &[Row<'_>]) -> Vec<(&'static str, String)> {
    // The last row of each policy has all its runs.
    let rows = &rows[rows.len().saturating_sub(experiment.plan.policies.len())..];
    let names: Vec<String> = rows.iter().map(|row| row.recovery.to_string()).collect();
    let mark = if experiment.partial().is_some() { " (PARTIAL)" } else { "" };
    let (cumulative, reached) =
        (format!("cumulative share of runs, %{mark}"), format!("goal reached, %, with 95 % intervals{mark}"));
    let series = |points: &dyn Fn(&Row<'_>) -> Vec<(f64, f64)>| {
        rows.iter()
            .zip(&names)
            .zip(COLOURS)
            .map(|((row, name), colour)| Series { name, colour, points: points(row) })
            .collect()
    };
    let mut pictures = Vec::new();
    let robots_lost: fn(&Run<'_>) -> Option<f64> = robots_lost;
    for (file, over, of) in
        [("robots.svg", "robots lost", robots_lost), ("loss.svg", "messages lost, %", loss)]
    {
        if rows.iter().any(|row| rates(row, of).len() > 1) {
            let series = series(&|row| rates(row, of).into_iter().map(|(x, y, _)| (x, y)).collect());
            let bars = rows.iter().enumerate().flat_map(|(series, row)| {
                rates(row, of).into_iter().map(move |(x, _, range)| ErrorBar { chart: 0, series, x, range })
            });
            pictures.push((
                file,
                lamma_plot::with_error_bars(
                    &[Chart { title: &reached, over, series }],
                    Axes::Linear,
                    &bars.collect::<Vec<_>>(),
                ),
            ));
        }
    }
    let chart = |over, values: &dyn Fn(&Row<'_>) -> Vec<f64>| Chart {
        title: &cumulative,
        over,
        series: series(&|row| distribution(&values(row))),
    };
    let makespan = vec![chart("makespan relative to the clean run", &|row| row.ratios())];
    let times = vec![
        chart("fault to detection, ms", &|row| row.times(|response| response.detection)),
        chart("detection to a new plan, ms", &|row| row.times(|response| response.replanning)),
        chart("fault to the next useful step, ms", &|row| row.times(|response| response.resumption)),
    ];
    for (file, charts) in [("makespan.svg", makespan), ("times.svg", times)] {
        if charts[0].series.iter().any(|series| !series.points.is_empty()) {
            pictures.push((file, lamma_plot::linear(&charts)));
        }
    }
    pictures
}

fn robots_lost(run: &Run<'_>) -> Option<f64> {
    let gone = run.case.faults.iter().filter(|fault| fault.loses_a_robot()).count();
    (gone > 0).then_some(gone as f64)
}

fn loss(run: &Run<'_>) -> Option<f64> {
    run.case.faults.iter().find_map(|fault| match fault {
        Fault::Link(_, Weather::Loss(share, _), ..) => Some(100.0 * share),
        _ => None,
    })
}

/// For each value of something that runs differ in: the rate of completed missions and its interval, in percent.
fn rates(row: &Row<'_>, of: fn(&Run<'_>) -> Option<f64>) -> Vec<(f64, f64, (f64, f64))> {
    let mut places: Vec<f64> = row.runs.iter().filter_map(of).collect();
    places.sort_by(f64::total_cmp);
    places.dedup();
    let at = |place: f64| {
        let rate =
            Totals::of(row.runs.iter().filter(|run| of(run) == Some(place)).map(|run| &run.tried.score)).kept;
        let (low, high) = rate.interval()?;
        Some((place, 100.0 * rate.share()?, (100.0 * low, 100.0 * high)))
    };
    places.into_iter().filter_map(at).collect()
}

/// The cumulative distribution: each value with the percentage of the values up to it.
fn distribution(values: &[f64]) -> Vec<(f64, f64)> {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    let share = |i: usize| 100.0 * (i + 1) as f64 / sorted.len() as f64;
    // A picture shows no more than a few hundred points.
    let every = sorted.len().div_ceil(300).max(1);
    (0..sorted.len())
        .filter(|i| i % every == 0 || i + 1 == sorted.len())
        .map(|i| (sorted[i], share(i)))
        .collect()
}

/// The SVG with `origin` as its `<desc>` element.
pub fn signed(picture: &str, origin: &str) -> String {
    let plain = lamma_plot::escaped(origin);
    picture.replacen(">\n", &format!(">\n<desc>{plain}</desc>\n"), 1)
}

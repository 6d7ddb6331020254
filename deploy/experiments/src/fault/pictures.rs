//! The figures of an experiment as pictures.

use lamma_plot::{Chart, Series};

use super::summary::Row;

const BLUE: &str = "#1f77b4";
const GREEN: &str = "#2ca02c";
const ORANGE: &str = "#ff7f0e";

/// The pictures that the rows give, with the names of their files.
pub fn all(rows: &[Row]) -> Vec<(&'static str, String)> {
    let single: Vec<&Row> = rows.iter().filter(|row| row.line != "all" && row.runs > 0).collect();
    let by_robots = by(&single, |row| (row.gone > 0).then_some(row.gone as f64));
    let by_loss = by(&single, |row| row.loss.map(|loss| 100.0 * loss));
    let ratios: Vec<f64> = single.iter().flat_map(|row| row.ratios.iter().copied()).collect();
    let times = [
        ("to notice", BLUE, Row::noticed as fn(&Row) -> &[f64]),
        ("to a new plan", ORANGE, |row| &row.reassign),
        ("to the next useful step", GREEN, |row| &row.useful),
    ];
    let times = times.map(|(name, colour, of)| {
        let values: Vec<f64> = single.iter().flat_map(|row| of(row).iter().copied()).collect();
        Series { name, colour, points: distribution(&values) }
    });
    let mut pictures = Vec::new();
    if by_robots.len() > 1 {
        pictures.push(("robots.svg", success("goal reached, %", "robots lost", by_robots)));
    }
    if by_loss.len() > 1 {
        pictures.push(("loss.svg", success("goal reached, %", "statements lost, %", by_loss)));
    }
    if !ratios.is_empty() {
        let series = vec![Series { name: "share of runs, %", colour: BLUE, points: distribution(&ratios) }];
        let chart = Chart { title: "makespan by the clean run's", over: "times as long", series };
        pictures.push(("makespan.svg", lamma_plot::linear(&[chart])));
    }
    if times.iter().any(|series| !series.points.is_empty()) {
        let chart = Chart { title: "share of faults, %", over: "ms after", series: times.into() };
        pictures.push(("times.svg", lamma_plot::linear(&[chart])));
    }
    pictures
}

impl Row {
    fn noticed(&self) -> &[f64] {
        &self.notice
    }
}

/// Rates with their intervals over something that the rows differ in; rows that agree in it are taken together.
fn by(rows: &[&Row], of: impl Fn(&Row) -> Option<f64>) -> Vec<(f64, [f64; 3])> {
    let mut places: Vec<f64> = rows.iter().filter_map(|row| of(row)).collect();
    places.sort_by(f64::total_cmp);
    places.dedup();
    let at = |place: f64| {
        let mut rate = crate::statistics::Rate::default();
        for row in rows.iter().filter(|row| of(row) == Some(place)) {
            rate.of += row.kept.of;
            rate.did += row.kept.did;
        }
        let (low, high) = rate.interval()?;
        Some((place, [low, rate.share()?, high].map(|share| 100.0 * share)))
    };
    places.into_iter().filter_map(at).collect()
}

fn success(title: &str, over: &str, points: Vec<(f64, [f64; 3])>) -> String {
    let line = |name, colour, i: usize| {
        let points = points.iter().map(|(x, ys)| (*x, ys[i])).collect();
        Series { name, colour, points }
    };
    let pale = "#9ec5e8";
    let series = vec![line("", pale, 0), line("95 % interval", pale, 2), line("rate", BLUE, 1)];
    lamma_plot::linear(&[Chart { title, over, series }])
}

/// The share of the values up to each.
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

/// With a description that says where it comes from.
pub fn signed(picture: &str, origin: &str) -> String {
    let plain = origin.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    picture.replacen(">\n", &format!(">\n<desc>{plain}</desc>\n"), 1)
}

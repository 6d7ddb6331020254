//! Line charts of measurements, side by side in one SVG picture. With [`svg`] both axes are logarithmic, so that linear
//! growth is a straight line of slope one; with [`linear`] both begin at zero.
//!
//! ```
//! use lamma_plot::{Chart, Series};
//! let series = vec![Series { name: "median", colour: "#1f77b4", points: vec![(2.0, 0.1), (64.0, 1.5)] }];
//! let picture = lamma_plot::svg(&[Chart { title: "start-up, s", over: "robots", series }]);
//! assert!(picture.starts_with("<svg"));
//! ```

mod figure;

pub use figure::{Content, Estimate, Figure, Panel, Span, escaped};

use std::fmt::Write;

const WIDTH: f64 = 320.0;
const HEIGHT: f64 = 260.0;
/// Around a chart: room for the labels.
const MARGIN: f64 = 56.0;

/// Lines over one pair of axes.
pub struct Chart<'a> {
    /// Above it: what the lines show, with the unit.
    pub title: &'a str,
    /// The label of the horizontal axis.
    pub over: &'a str,
    /// The lines.
    pub series: Vec<Series<'a>>,
}

/// A line in a chart.
pub struct Series<'a> {
    /// What it is called in the legend.
    pub name: &'a str,
    /// An SVG colour, such as `#1f77b4`.
    pub colour: &'a str,
    /// Its points as x and y, in the order in which they are joined.
    pub points: Vec<(f64, f64)>,
}

/// The charts as SVG, with logarithmic axes.
pub fn svg(charts: &[Chart<'_>]) -> String {
    with_error_bars(charts, Axes::Logarithmic, &[])
}

/// The charts as SVG, with axes that begin at zero.
pub fn linear(charts: &[Chart<'_>]) -> String {
    with_error_bars(charts, Axes::Linear, &[])
}

/// How figures are laid along the axes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Axes {
    /// Both from zero.
    Linear,
    /// Both by powers of ten.
    Logarithmic,
    /// The horizontal one by powers of ten, the vertical one from zero.
    LogarithmicX,
}

/// The uncertainty of a point.
#[derive(Clone, Copy, Debug)]
pub struct ErrorBar {
    /// The index of its chart.
    pub chart: usize,
    /// The index of its series in that chart.
    pub series: usize,
    /// Where it stands.
    pub x: f64,
    /// Its lower and upper end.
    pub range: (f64, f64),
}

/// Where figures lie along a side of a chart.
struct Axis {
    /// The values of the ticks.
    marks: Vec<f64>,
    /// Where a figure lies, from 0 to 1.
    place: Box<dyn Fn(f64) -> f64>,
}

impl Axis {
    fn decades(figures: &mut dyn Iterator<Item = f64>) -> Axis {
        let (low, high) = decades(figures);
        let place = move |v: f64| (v.max(f64::MIN_POSITIVE).log10() - f64::from(low)) / f64::from(high - low);
        let marks = (low..=high).map(|decade| 10f64.powi(decade)).collect();
        Axis { marks, place: Box::new(place) }
    }

    fn from_zero(figures: &mut dyn Iterator<Item = f64>) -> Axis {
        let figures: Vec<f64> = figures.filter(|f| f.is_finite()).collect();
        let most = figures.iter().copied().fold(0.0, f64::max);
        let are_counts = most > 0.0 && figures.iter().all(|f| f.fract() == 0.0);
        let most = if most > 0.0 { most } else { 1.0 };
        // Steps of 1, 2 or 5 and their tenfold, of which four to nine reach the largest figure.
        let unit = 10f64.powf((most / 5.0).log10().floor());
        let step =
            [1.0, 2.0, 5.0, 10.0].into_iter().map(|s| s * unit).find(|s| most / s <= 8.0).unwrap_or(most);
        let step = if are_counts { step.max(1.0) } else { step };
        let count = (most / step - 1e-9).ceil().max(1.0);
        let end = count * step;
        let mark = |i: u32| (f64::from(i) * step * 1e9).round() / 1e9;
        Axis { marks: (0..=count as u32).map(mark).collect(), place: Box::new(move |v| v / end) }
    }
}

/// The charts as SVG, with error bars.
pub fn with_error_bars(charts: &[Chart<'_>], axes: Axes, bars: &[ErrorBar]) -> String {
    let (width, height) = (charts.len() as f64 * (WIDTH + MARGIN) + MARGIN, HEIGHT + 2.0 * MARGIN);
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         font-family=\"sans-serif\" font-size=\"11\">\n<rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n"
    );
    for (i, of) in charts.iter().enumerate() {
        let bars: Vec<&ErrorBar> = bars.iter().filter(|bar| bar.chart == i).collect();
        let left = MARGIN + i as f64 * (WIDTH + MARGIN);
        // Writing to a string does not fail.
        let _ = writeln!(out, "<g transform=\"translate({left},{MARGIN})\">{}</g>", chart(of, axes, &bars));
    }
    out + "</svg>\n"
}

/// The powers of ten that enclose the figures.
fn decades(figures: impl Iterator<Item = f64>) -> (i32, i32) {
    let (mut low, mut high) = (f64::INFINITY, f64::NEG_INFINITY);
    for figure in figures.filter(|f| *f > 0.0) {
        (low, high) = (low.min(figure), high.max(figure));
    }
    if low > high {
        return (0, 1);
    }
    let (low, high) = (low.log10().floor() as i32, high.log10().ceil() as i32);
    (low, high.max(low + 1))
}

fn chart(Chart { title, over, series }: &Chart<'_>, axes: Axes, bars: &[&ErrorBar]) -> String {
    let (title, over) = (escaped(title), escaped(over));
    let points = || series.iter().flat_map(|s| s.points.iter());
    let axis = |logarithmic| if logarithmic { Axis::decades } else { Axis::from_zero };
    let xs = axis(axes != Axes::Linear)(&mut points().map(|p| p.0));
    let ys =
        axis(axes == Axes::Logarithmic)(&mut points().map(|p| p.1).chain(bars.iter().map(|bar| bar.range.1)));
    let x = |v: f64| (xs.place)(v) * WIDTH;
    let y = |v: f64| HEIGHT - ((ys.place)(v) * HEIGHT).clamp(0.0, HEIGHT);
    let mut out = format!(
        "<text x=\"0\" y=\"-30\" font-size=\"13\">{title}</text>\
         <rect width=\"{WIDTH}\" height=\"{HEIGHT}\" fill=\"none\" stroke=\"#888\"/>"
    );
    for mark in &xs.marks {
        let at = x(*mark);
        let _ = write!(
            out,
            "<line x1=\"{at:.1}\" x2=\"{at:.1}\" y1=\"0\" y2=\"{HEIGHT}\" stroke=\"#ddd\"/>\
             <text x=\"{at:.1}\" y=\"{:.1}\" text-anchor=\"middle\">{mark}</text>",
            HEIGHT + 16.0,
        );
    }
    for mark in &ys.marks {
        let at = y(*mark);
        let _ = write!(
            out,
            "<line x1=\"0\" x2=\"{WIDTH}\" y1=\"{at:.1}\" y2=\"{at:.1}\" stroke=\"#ddd\"/>\
             <text x=\"-6\" y=\"{:.1}\" text-anchor=\"end\">{mark}</text>",
            at + 4.0,
        );
    }
    let _ = write!(
        out,
        "<text x=\"{:.1}\" y=\"{:.1}\" text-anchor=\"middle\">{over}</text>",
        WIDTH / 2.0,
        HEIGHT + 34.0
    );
    // The legend is a row above the frame, where no curve can cross it.
    let mut legend = 0.0;
    for (i, series) in series.iter().enumerate() {
        let path: Vec<String> =
            series.points.iter().map(|(px, py)| format!("{:.1},{:.1}", x(*px), y(*py))).collect();
        let colour = series.colour;
        let _ = write!(
            out,
            "<polyline points=\"{}\" fill=\"none\" stroke=\"{colour}\" stroke-width=\"2\"/>",
            path.join(" ")
        );
        for (px, py) in &series.points {
            let _ =
                write!(out, "<circle cx=\"{:.1}\" cy=\"{:.1}\" r=\"3\" fill=\"{colour}\"/>", x(*px), y(*py));
        }
        for bar in bars.iter().filter(|bar| bar.series == i) {
            let (at, low, high) = (x(bar.x), y(bar.range.0), y(bar.range.1));
            let _ = write!(
                out,
                "<path class=\"error\" d=\"M{at:.1} {low:.1}m-4 0h8h-4V{high:.1}m-4 0h8\" fill=\"none\" stroke=\"{colour}\"/>"
            );
        }
        if !series.name.is_empty() {
            let _ = write!(
                out,
                "<path d=\"M{legend} -13h14\" stroke=\"{colour}\" stroke-width=\"3\"/><text x=\"{}\" y=\"-9\">{}</text>",
                legend + 18.0,
                escaped(series.name)
            );
            legend += 30.0 + 6.5 * textwrap::core::display_width(series.name) as f64;
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(points: Vec<(f64, f64)>) -> Series<'static> {
        Series { name: "p50", colour: "#1f77b4", points }
    }

    #[test]
    fn every_figure_is_a_point_inside_the_frame() {
        let points = vec![(2.0, 0.3), (64.0, 7.0), (1000.0, 9000.0)];
        let charts = ["time, s", "memory, KiB"].map(|title| Chart {
            title,
            over: "robots",
            series: vec![line(points.clone()), line(points.clone())],
        });
        let text = svg(&charts);
        assert_eq!(text.matches("<circle").count(), 2 * 2 * 3);
        let inside = |key: &str, size: f64| {
            let mut values = text.split(key).skip(1).filter_map(|t| t.split('"').next()?.parse::<f64>().ok());
            values.all(|v| (-0.1..=size + 0.1).contains(&v))
        };
        assert!(inside("cx=\"", WIDTH) && inside("cy=\"", HEIGHT), "{text}");
        assert_eq!(text.matches("<g ").count(), text.matches("</g>").count());
    }

    #[test]
    fn axes_from_zero_have_round_marks_up_to_the_largest_figure() {
        for (most, marks) in [(100.0, 6), (1.17, 7), (7.0, 8), (2.0, 3), (0.0, 6)] {
            let axis = Axis::from_zero(&mut [most].into_iter());
            assert_eq!(axis.marks.len(), marks, "{most}: {:?}", axis.marks);
            assert!(axis.marks.last().is_some_and(|mark| *mark >= most));
        }
    }

    #[test]
    fn the_legend_is_outside_the_frame_and_error_bars_are_inside() {
        let chart = Chart { title: "a < b", over: "n", series: vec![line(vec![(1.0, 2.0)])] };
        let text = with_error_bars(
            &[chart],
            Axes::Linear,
            &[ErrorBar { chart: 0, series: 0, x: 1.0, range: (0.0, 4.0) }],
        );
        for part in ["y=\"-9\">p50", "260.0m-4 0h8h-4V0.0", "a &lt; b"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    #[test]
    fn no_figures_and_zeros_are_no_trouble() {
        assert!(svg(&[]).ends_with("</svg>\n"));
        let zero = Chart { title: "t", over: "n", series: vec![line(vec![(1.0, 0.0)]), line(Vec::new())] };
        assert!(!svg(&[zero]).contains("NaN"));
    }
}

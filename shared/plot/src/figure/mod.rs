//! A figure for a paper, drawn as SVG: panels that share their vertical axis and a legend. Studies use it for their
//! results. Lengths are in pixels.

mod scale;
mod style;

use std::fmt::Write;

use textwrap::core::display_width;
use textwrap::{Options, WordSeparator, WordSplitter};

use self::scale::Scale;
use self::style::Style;

/// The size of a panel's frame.
const WIDTH: f64 = 260.0;
const HEIGHT: f64 = 190.0;
/// The room left of the first panel, for the numbers and the name of the vertical axis.
const LEFT: f64 = 74.0;
/// The room between two panels, and right of the last.
const GAP: f64 = 36.0;
const LINE: f64 = 15.0;
/// The mean width of a character. SVG cannot measure text, so lines are broken by this.
const CHARACTER: f64 = 6.9;
/// Series at one tick stand so far apart, to keep their intervals from hiding each other.
const DODGE: f64 = 9.0;

/// Panels with a common vertical axis and legend.
pub struct Figure {
    /// With the unit.
    pub y_label: String,
    /// The names in the legend. Each panel has as many series, in this order.
    pub series: Vec<String>,
    /// From left to right, in rows.
    pub panels: Vec<Panel>,
}

/// One pair of axes.
pub struct Panel {
    /// The title above the panel.
    pub title: String,
    /// With the unit.
    pub x_label: String,
    /// What it shows.
    pub content: Content,
}

/// What a panel shows.
pub enum Content {
    /// Points with intervals. They are joined where the ticks are numbers.
    Estimates {
        /// The values that were tried.
        ticks: Vec<String>,
        /// Each has an estimate at each tick.
        series: Vec<Vec<Estimate>>,
    },
    /// Percentages that rise from 0 in steps.
    Steps {
        /// Each has the points at which it rises, in order.
        series: Vec<Vec<(f64, f64)>>,
        /// A part of the horizontal axis that is marked.
        shaded: Option<Span>,
    },
}

/// A point with its uncertainty.
#[derive(Clone)]
pub struct Estimate {
    /// None where nothing was measured.
    pub value: Option<f64>,
    /// Its lower and upper end.
    pub interval: Option<(f64, f64)>,
    /// A few characters beside the point.
    pub note: Option<String>,
}

/// A part of an axis.
#[derive(Clone, Copy)]
pub struct Span {
    /// Where it begins.
    pub start: f64,
    /// None if it goes on to the axis's end.
    pub end: Option<f64>,
}

/// Escapes text for SVG and HTML.
pub fn escaped(text: &str) -> String {
    let printable = text.replace(|c: char| c.is_control() && c != '\n', " ");
    html_escape::encode_double_quoted_attribute(&printable).into()
}

/// The text in lines of about this width. A longer word is broken, and more than four lines are cut.
fn wrapped(text: &str, width: f64) -> Vec<String> {
    const MOST_LINES: usize = 4;
    let options = Options::new(((width / CHARACTER) as usize).max(4))
        .word_separator(WordSeparator::AsciiSpace)
        .word_splitter(WordSplitter::NoHyphenation);
    let words = Vec::from_iter(text.split_whitespace()).join(" ");
    let mut lines = Vec::from_iter(textwrap::fill(&words, options).lines().map(String::from));
    if lines.len() > MOST_LINES {
        lines.truncate(MOST_LINES);
        lines[MOST_LINES - 1].push('…');
    }
    lines
}

/// Centred lines, of which the first stands at `y`.
fn text_lines(lines: &[String], x: f64, y: f64) -> String {
    let line = |(index, line): (usize, &String)| {
        format!(
            "<text x=\"{x:.1}\" y=\"{:.1}\" text-anchor=\"middle\">{}</text>",
            y + LINE * index as f64,
            escaped(line)
        )
    };
    lines.iter().enumerate().map(line).collect()
}

impl Figure {
    /// The figure as a file of its own, which may also stand inside a page.
    pub fn svg(&self) -> String {
        self.in_columns(if self.panels.len() == 4 { 2 } else { self.panels.len().clamp(1, 3) })
    }

    /// The figure with its panels one below the other, for a narrow screen. `None` if it has only one.
    pub fn stacked_svg(&self) -> Option<String> {
        (self.panels.len() > 1).then(|| self.in_columns(1))
    }

    fn in_columns(&self, columns: usize) -> String {
        let width = LEFT + columns as f64 * (WIDTH + GAP);
        let (legend, top) = self.legend(width);
        let most_lines =
            |of: fn(&Panel) -> usize| LINE * self.panels.iter().map(of).max().unwrap_or(0) as f64;
        let above = most_lines(|panel| wrapped(&panel.title, WIDTH).len()) + 14.0;
        let tick_lines = most_lines(Panel::tick_lines);
        let row_height = above + HEIGHT + tick_lines + 2.0 * LINE + 6.0;
        let height = top + self.panels.len().div_ceil(columns) as f64 * row_height;
        let mut out = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
             font-family=\"Helvetica, Arial, sans-serif\" font-size=\"12\" role=\"img\">\n<title>{}</title>\n\
             <rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n{legend}\n",
            escaped(&self.y_label)
        );
        let vertical = self.vertical_scale();
        // Writing to a string does not fail.
        for (index, panel) in self.panels.iter().enumerate() {
            let (row, column) = (index / columns, index % columns);
            let (x, y) = (LEFT + column as f64 * (WIDTH + GAP), top + row as f64 * row_height + above);
            let _ = write!(out, "<g transform=\"translate({x},{y})\">");
            out += &vertical_axis(&vertical, (column == 0).then_some(&self.y_label));
            let _ = writeln!(out, "{}</g>", panel.svg(&vertical, tick_lines));
        }
        out + "</svg>\n"
    }

    /// The legend in rows of this width, and its height.
    fn legend(&self, width: f64) -> (String, f64) {
        let (mut out, mut x, mut y) = (String::new(), LEFT, 0.0);
        for (index, name) in self.series.iter().enumerate().filter(|(_, name)| !name.is_empty()) {
            let length = 48.0 + CHARACTER * display_width(name) as f64;
            if out.is_empty() || x + length > width {
                (x, y) = (LEFT, y + LINE + 3.0);
            }
            let style = Style::of(index);
            out += &style.line(&format!("M{x:.1} {y}h28"));
            out += &style.marker(x + 14.0, y);
            let _ = write!(out, "<text x=\"{:.1}\" y=\"{}\">{}</text>", x + 33.0, y + 4.0, escaped(name));
            x += length;
        }
        (out, y + 12.0)
    }

    fn vertical_scale(&self) -> Scale {
        let (mut values, mut ends) = (Vec::new(), Vec::new());
        for panel in &self.panels {
            match &panel.content {
                Content::Estimates { series, .. } => {
                    values.extend(series.iter().flatten().filter_map(|estimate| estimate.value));
                    ends.extend(
                        series
                            .iter()
                            .flatten()
                            .filter_map(|estimate| estimate.interval)
                            .flat_map(<[f64; 2]>::from),
                    );
                }
                Content::Steps { .. } => values.push(100.0),
            }
        }
        Scale::for_magnitudes(&values, &ends)
    }
}

/// The grid, and with a label also the numbers.
fn vertical_axis(scale: &Scale, label: Option<&String>) -> String {
    let mut out = String::new();
    for tick in &scale.ticks {
        let y = HEIGHT * (1.0 - scale.place(*tick));
        let _ = write!(out, "<path d=\"M0 {y:.1}H{WIDTH}\" stroke=\"#e3e3e3\"/>");
        if label.is_some() {
            let _ = write!(out, "<text x=\"-6\" y=\"{:.1}\" text-anchor=\"end\">{tick}</text>", y + 4.0);
        }
    }
    if let Some(label) = label {
        let lines = wrapped(label, HEIGHT + 20.0);
        let _ = write!(
            out,
            "<g transform=\"rotate(-90)\">{}</g>",
            text_lines(&lines, -HEIGHT / 2.0, 13.0 - LEFT)
        );
    }
    out
}

impl Panel {
    /// How many lines its tallest tick label has.
    fn tick_lines(&self) -> usize {
        match &self.content {
            Content::Estimates { ticks, .. } => tick_labels(ticks).iter().map(Vec::len).max().unwrap_or(1),
            Content::Steps { .. } => 1,
        }
    }

    fn svg(&self, vertical: &Scale, tick_height: f64) -> String {
        let title = wrapped(&self.title, WIDTH);
        let mut out = text_lines(&title, WIDTH / 2.0, 4.0 - LINE * title.len() as f64);
        let y = |value: f64| HEIGHT * (1.0 - vertical.place(value).clamp(0.0, 1.0));
        out += &match &self.content {
            Content::Estimates { ticks, series } => estimates(ticks, series, &y),
            Content::Steps { series, shaded } => steps(series, *shaded, &y),
        };
        let _ = write!(out, "<path d=\"M0 0V{HEIGHT}H{WIDTH}\" fill=\"none\" stroke=\"#444\"/>");
        out + &text_lines(std::slice::from_ref(&self.x_label), WIDTH / 2.0, HEIGHT + tick_height + LINE + 6.0)
    }
}

fn tick(x: f64, label: &[String]) -> String {
    format!("<path d=\"M{x:.1} {HEIGHT}v4\" stroke=\"#444\"/>{}", text_lines(label, x, HEIGHT + LINE + 2.0))
}

fn numbers(ticks: &[String]) -> Option<Vec<f64>> {
    ticks.iter().map(|tick| tick.parse().ok().filter(|number: &f64| number.is_finite())).collect()
}

fn tick_labels(ticks: &[String]) -> Vec<Vec<String>> {
    let room = if numbers(ticks).is_some() { WIDTH } else { WIDTH / ticks.len() as f64 };
    ticks.iter().map(|tick| wrapped(tick, room)).collect()
}

fn estimates(ticks: &[String], series: &[Vec<Estimate>], y: &dyn Fn(f64) -> f64) -> String {
    let numbers = numbers(ticks);
    let places = match &numbers {
        Some(numbers) => scale::places_of_levels(numbers),
        None => (0..ticks.len()).map(|index| (index as f64 + 0.5) / ticks.len() as f64).collect(),
    };
    let mut in_order = Vec::from_iter(0..ticks.len());
    in_order.sort_by(|a, b| places[*a].total_cmp(&places[*b]));
    let (mut out, labels, mut free_from) = (String::new(), tick_labels(ticks), f64::NEG_INFINITY);
    for index in &in_order {
        let (x, half) = (WIDTH * places[*index], CHARACTER * ticks[*index].len() as f64 / 2.0);
        // Of numbers that would overlap, only the ticks are drawn.
        let is_labelled = numbers.is_none() || x - half >= free_from;
        out += &tick(x, if is_labelled { &labels[*index] } else { &[] });
        if is_labelled {
            free_from = x + half + 2.0;
        }
    }
    let dodge = DODGE.min(0.5 * WIDTH / (ticks.len() * series.len()) as f64);
    for (index, estimates) in series.iter().enumerate() {
        let style = Style::of(index);
        let x = |tick: usize| WIDTH * places[tick] + dodge * (index as f64 - (series.len() - 1) as f64 / 2.0);
        let points =
            Vec::from_iter(in_order.iter().filter_map(|tick| Some((x(*tick), y(estimates[*tick].value?)))));
        if numbers.is_some() && points.len() > 1 {
            out += &style.line(&format!(
                "M{}",
                Vec::from_iter(points.iter().map(|(x, y)| format!("{x:.1} {y:.1}"))).join("L")
            ));
        }
        for (tick, Estimate { value, interval, note }) in estimates.iter().enumerate() {
            if let Some((low, high)) = interval {
                out += &style.interval(x(tick), y(*low), y(*high));
            }
            if let Some(note) = note {
                // Notes stand at the foot of the panel, a line for each series, where no point hides them.
                out += &style.note(
                    WIDTH * places[tick],
                    HEIGHT - 5.0 - 11.0 * (series.len() - 1 - index) as f64,
                    note,
                );
            }
            if let Some(value) = value {
                out += &style.marker(x(tick), y(*value));
            }
        }
    }
    out
}

fn steps(series: &[Vec<(f64, f64)>], shaded: Option<Span>, y: &dyn Fn(f64) -> f64) -> String {
    let values = series.iter().flatten().map(|(x, _)| *x).chain(shaded.map(|span| span.start));
    let (least, most) =
        values.fold((f64::INFINITY, f64::NEG_INFINITY), |(least, most), x| (least.min(x), most.max(x)));
    let scale = Scale::linear(least, most);
    let x = |value: f64| WIDTH * scale.place(value).clamp(0.0, 1.0);
    let mut out = String::new();
    if let Some(Span { start, end }) = shaded {
        let width = (end.map_or(WIDTH, x) - x(start)).max(3.0);
        let _ = write!(
            out,
            "<rect x=\"{:.1}\" width=\"{width:.1}\" height=\"{HEIGHT}\" fill=\"#000\" opacity=\"0.1\"/>",
            x(start)
        );
    }
    out.extend(scale.ticks.iter().map(|value| tick(x(*value), &[value.to_string()])));
    for (index, points) in series.iter().enumerate() {
        let (Some(first), Some(last)) = (points.first(), points.last()) else { continue };
        let rises =
            String::from_iter(points.iter().map(|(at, share)| format!("H{:.1}V{:.1}", x(*at), y(*share))));
        let style = Style::of(index);
        out += &style.line(&format!("M{:.1} {HEIGHT}{rises}", x(first.0)));
        out += &style.marker(x(last.0), y(last.1));
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_text_and_gaps_leave_no_trace() {
        let estimate =
            |value| Estimate { value, interval: value.map(|value| (value - 9.0, value + 1.0)), note: None };
        let ticks = vec!["2".into(), "256".into(), "16".into()];
        let content =
            Content::Estimates { ticks, series: vec![[Some(1.0), None, Some(900.0)].map(estimate).into()] };
        let empty = Content::Steps { series: vec![Vec::new()], shaded: Some(Span { start: 3.0, end: None }) };
        let panels =
            [content, empty].map(|content| Panel { title: "<b>".into(), x_label: "x".into(), content });
        let svg =
            Figure { y_label: "y".into(), series: vec!["a & \"b\"".into()], panels: panels.into() }.svg();
        assert!(
            svg.contains("a &amp; &quot;b&quot;") && svg.contains("&lt;b&gt;") && svg.contains(">256<"),
            "{svg}"
        );
        assert!(!svg.contains("NaN") && !svg.contains("inf"), "{svg}");
    }

    #[test]
    fn long_labels_are_broken_and_cut() {
        assert_eq!(wrapped("kill any at time random", 90.0), ["kill any at", "time random"]);
        assert_eq!(wrapped(&"x".repeat(99), 28.0), ["xxxx", "xxxx", "xxxx", "xxxx…"]);
        assert_eq!(wrapped("仓库入口", 28.0), ["仓库", "入口"]);
        assert_eq!(wrapped(" ", 28.0), [""; 0]);
    }
}

//! The colour, dashes and marker of each series in a figure, as SVG. They differ also in grey print and for
//! colour-blind readers.

use super::escaped;

/// The palette of M. Okabe and K. Ito, "Color universal design", 2008, without its yellow, which is too pale for lines.
const COLOURS: [&str; 7] = ["#0072B2", "#D55E00", "#009E73", "#000000", "#CC79A7", "#E69F00", "#56B4E9"];

const DASHES: [&str; 4] = ["none", "7 3", "7 3 1.5 3", "1.5 3"];

/// Paths from the centre: a circle, a square, a triangle, a diamond and an inverted triangle.
const MARKERS: [&str; 5] = [
    "m-3.8 0a3.8 3.8 0 1 0 7.6 0a3.8 3.8 0 1 0-7.6 0z",
    "m-3.5-3.5h7v7h-7z",
    "m0-4.8l4.5 8h-9z",
    "m0-4.8l4.8 4.8-4.8 4.8-4.8-4.8z",
    "m0 4.8l4.5-8h-9z",
];

pub struct Style {
    colour: &'static str,
    dashes: &'static str,
    marker: &'static str,
    is_hollow: bool,
}

impl Style {
    /// The lists have coprime lengths, so the first 140 series all differ.
    pub fn of(series: usize) -> Style {
        Style {
            colour: COLOURS[series % COLOURS.len()],
            dashes: DASHES[series % DASHES.len()],
            marker: MARKERS[series % MARKERS.len()],
            is_hollow: series % 2 == 1,
        }
    }

    pub fn line(&self, path: &str) -> String {
        let Style { colour, dashes, .. } = self;
        format!(
            "<path d=\"{path}\" fill=\"none\" stroke=\"{colour}\" stroke-width=\"1.7\" stroke-dasharray=\"{dashes}\"/>"
        )
    }

    pub(crate) fn marker(&self, x: f64, y: f64) -> String {
        let Style { colour, marker, .. } = self;
        let fill = if self.is_hollow { "white" } else { colour };
        format!(
            "<path d=\"M{x:.1} {y:.1}{marker}\" fill=\"{fill}\" stroke=\"{colour}\" stroke-width=\"1.3\"/>"
        )
    }

    pub(crate) fn interval(&self, x: f64, low: f64, high: f64) -> String {
        format!(
            "<path d=\"M{x:.1} {low:.1}m-3 0h6h-3V{high:.1}m-3 0h6\" fill=\"none\" stroke=\"{}\"/>",
            self.colour
        )
    }

    /// Small text behind the series's marker.
    pub(crate) fn note(&self, x: f64, y: f64, text: &str) -> String {
        let (colour, text) = (self.colour, escaped(text));
        let marker = self.marker(x - 17.0, y - 3.5);
        format!(
            "{marker}<text x=\"{:.1}\" y=\"{y:.1}\" font-size=\"10\" fill=\"{colour}\">{text}</text>",
            x - 10.0
        )
    }
}

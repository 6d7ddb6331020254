//! A study's `report.html`, with its answer, warnings, figures and tables: one file without scripts, which needs no
//! network.

use base64::prelude::{BASE64_STANDARD, Engine};
use lamma_plot::escaped;

use super::figures::Figure;
use crate::study::design::Design;
use crate::study::host::Host;
use crate::table::Table;

const STYLE: &str = "
:root { color-scheme: light dark; }
body { font: 16px/1.5 system-ui, sans-serif; color: light-dark(#1a1a1a, #e6e7ea); background: light-dark(#fff, #16181c); max-width: 68rem; margin: 2rem auto; padding: 0 1rem; }
.answer { font-size: 1.3rem; overflow-wrap: anywhere; }
.warnings { border-left: 4px solid #d55e00; background: light-dark(#fdf4ee, #2e2120); padding: 0.5rem 1rem 0.5rem 2rem; overflow-wrap: anywhere; }
figure { margin: 2rem 0; }
svg { display: block; max-width: 100%; height: auto; }
/* Panels side by side would be too small on a phone. */
@media (width < 48rem) { figure > svg:has(+ .stacked) { display: none; } }
@media (width >= 48rem) { .stacked { display: none; } }
@media (prefers-color-scheme: dark) { svg { filter: invert(0.91) hue-rotate(180deg); } }
figcaption, .note { color: light-dark(#555, #a4abb6); font-size: 0.9rem; margin: 0.2rem 0; overflow-wrap: anywhere; }
h3::first-letter { text-transform: uppercase; }
.scroll, pre { overflow-x: auto; }
table { border-collapse: collapse; font-variant-numeric: tabular-nums; }
th, td { padding: 0.15rem 0.8rem; text-align: left; border-bottom: 1px solid light-dark(#ddd, #343941); white-space: nowrap; }
.number { text-align: right; }
pre { background: light-dark(#f5f5f5, #2a2e35); padding: 1rem; }
";

const METHOD: &str = "Every method runs on the same cases. A case is a world with its faults, generated \
    randomly from a seed; identical cases count once. Times and steps are taken from completed runs. A \
    ratio is the geometric mean over the cases that both methods completed; a measure that can be 0 or less \
    is compared by differences. Intervals are individual 95 % bootstrap intervals over the cases. The test \
    is a paired permutation test, or McNemar's test for the share of completed runs. The p-values are \
    corrected by Holm's method, so that equivalent methods show a significant difference in at most 5 % of \
    studies.";

pub struct Page<'a> {
    pub design: &'a Design,
    pub answer: &'a str,
    pub warnings: &'a [String],
    pub figures: &'a [Figure],
    pub tables: &'a [Table],
    pub hosts: &'a [Host],
}

impl Page<'_> {
    pub(crate) fn html(&self, version: &str) -> String {
        let items = |texts: &mut dyn Iterator<Item = String>| {
            String::from_iter(texts.map(|text| format!("<li>{}</li>\n", escaped(&text))))
        };
        let warnings = match self.warnings {
            [] => String::new(),
            some => format!("<ul class=\"warnings\">\n{}</ul>\n", items(&mut some.iter().cloned())),
        };
        let figure = |Figure { name, caption, svg, stacked_svg, .. }: &Figure| {
            let (caption, name) = (escaped(caption), escaped(name));
            // The page may be copied without its folder.
            let file = BASE64_STANDARD.encode(svg);
            let stacked =
                stacked_svg.as_ref().map_or_default(|svg| format!("<div class=\"stacked\">{svg}</div>"));
            format!(
                "<figure>\n{svg}{stacked}<figcaption>{caption} <a download=\"{name}.svg\" \
                 href=\"data:image/svg+xml;base64,{file}\">Save figures/{name}.svg</a></figcaption>\n</figure>\n"
            )
        };
        let figures = String::from_iter(self.figures.iter().map(figure));
        let version = escaped(version);
        let tables = String::from_iter(self.tables.iter().map(Table::html));
        let hosts = items(&mut self.hosts.iter().map(ToString::to_string));
        let (answer, size, study) =
            (escaped(self.answer), self.design.size(), escaped(&self.design.file.text()));
        format!(
            r##"<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Report of a study · lamma</title>
<style>{STYLE}</style>
</head>
<body>
<main>
<p class="answer">{answer}</p>
{warnings}<p class="note">{size} · <a href="#tables">tables</a> · <a href="#method">method</a></p>
<h2>Figures</h2>
{figures}<h2 id="tables">Tables</h2>
{tables}<h2 id="method">Method</h2>
<p>{METHOD}</p>
<p>The runs were made by lamma {version} on:</p>
<ul>
{hosts}</ul>
<p><code>lamma study study.toml --out OTHER</code> repeats them, and <code>python3 plot.py</code> draws the figures with matplotlib.</p>
<pre>{study}</pre>
</main>
</body>
</html>
"##
        )
    }
}

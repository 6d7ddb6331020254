//! Pictures of what a terminal shows, for the documentation: `UPDATE_PICTURES=1 cargo test -p lamma --test e2e watching -- --include-ignored`.

use std::fmt::Write;
use std::path::Path;

/// The height of a line and the width of a letter, in pixels.
const LINE: usize = 18;
const LETTER: f64 = 7.85;

/// Writes the text of a terminal, with its colours, as `docs/pictures/NAME.svg`, if that is asked for.
pub fn picture(name: &str, text: &str) {
    let svg = draw(text);
    assert!(svg.contains("<tspan class=\"") && !svg.contains('\u{1b}'), "{svg}");
    if std::env::var_os("UPDATE_PICTURES").is_some() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/pictures");
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(folder.join(format!("{name}.svg")), svg).unwrap();
    }
}

fn draw(text: &str) -> String {
    let text = text.trim_end();
    let plain = anstream::adapter::strip_str(text).to_string();
    let width = plain.lines().map(|line| line.chars().count()).max().unwrap_or(0) as f64 * LETTER + 24.0;
    let width = width.min(1060.0);
    let height = plain.lines().count() * LINE + 20;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width:.0} {height}\" width=\"{width:.0}\" height=\"{height}\">
<style>text {{ font: 13px ui-monospace, monospace; fill: #ddd; white-space: pre }} .b {{ font-weight: bold }} .d {{ fill: #999 }} .g {{ fill: #7c6 }} .r {{ fill: #f66 }}</style>
<rect width=\"100%\" height=\"100%\" rx=\"6\" fill=\"#1c1c1c\"/>\n"
    );
    for (number, line) in text.lines().enumerate() {
        let y = (number + 1) * LINE + 4;
        write!(svg, "<text x=\"12\" y=\"{y}\" xml:space=\"preserve\">").unwrap();
        // What stands before the first code has no style.
        let mut classes: Vec<&str> = Vec::new();
        for (index, part) in line.split("\u{1b}[").enumerate() {
            let (code, words) = if index == 0 { ("0", part) } else { part.split_once('m').unwrap() };
            match code {
                "1" => classes.push("b"),
                "2" => classes.push("d"),
                "32" => classes.push("g"),
                "31" => classes.push("r"),
                _ => classes.clear(),
            }
            let words = words.replace('&', "&amp;").replace('<', "&lt;");
            if !words.is_empty() {
                write!(svg, "<tspan class=\"{}\">{words}</tspan>", classes.join(" ")).unwrap();
            }
        }
        svg.push_str("</text>\n");
    }
    svg + "</svg>\n"
}

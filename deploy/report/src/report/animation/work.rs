//! Draws the objects that are worked on, each with a mark for each of its goals, and names the marked places.

use std::collections::BTreeMap;
use std::fmt::Write;

use lamma_team::account::Spans;

use super::{Animation, ROOMY, WIDTH, escape};
use crate::replay::layout::Point;

pub(super) const WAITING: &str = r##"fill="#fff" stroke="#5c636e""##;
pub(super) const RUNNING: &str = r##"fill="#8fc1e0" stroke="#22577a""##;
pub(super) const DONE: &str = r##"fill="#1c7a4f" stroke="#1c7a4f""##;
/// With more targets, they have no names, and those of one place share a row.
const MOST_NAMED: usize = 24;
const MARK_PX: f64 = 13.0;
const ROW_PX: f64 = 16.0;
/// The mean width of a character in a target's name.
const CHARACTER_PX: f64 = 6.8;

/// A goal's mark. `rest` closes the element.
pub(super) fn mark(style: &str, [x, y]: Point, rest: &str) -> String {
    format!(r#"<circle r="5" cx="{x:.1}" cy="{y:.1}" stroke-width="1.5" {style}{rest}"#)
}

impl Animation<'_> {
    pub(super) fn work(&self, out: &mut String) -> std::fmt::Result {
        let site = &self.motion.site;
        let has_room = self.scale * site.spacing >= ROOMY && !site.is_grid;
        let is_named = has_room && self.targets.len() <= MOST_NAMED;
        for targets in self.targets.chunk_by(|a, b| a.place == b.place) {
            let [x, y] = self.pixels(site.positions[targets[0].place]);
            for (row, targets) in targets.chunks(if is_named { 1 } else { targets.len() }).enumerate() {
                let name = targets[0].name.filter(|_| is_named).unwrap_or_default();
                let goals = Vec::from_iter(targets.iter().flat_map(|target| &target.jobs));
                let text_width = name.chars().count() as f64 * CHARACTER_PX;
                let width = text_width + goals.len() as f64 * MARK_PX;
                let right = x + self.radius + 6.0;
                let left = if right + width < WIDTH { right } else { x - self.radius - 6.0 - width };
                let y = y - 10.0 - row as f64 * ROW_PX;
                let marks_width = width - text_width;
                let known = targets[0].known.map(|time| Spans::between(time, None)).unwrap_or_default();
                write!(
                    out,
                    r#"<text class="key" x="{:.1}" y="{:.1}"{}{}</text>"#,
                    left + marks_width + 2.0,
                    y + 4.5,
                    self.visible(&known),
                    escape(name)
                )?;
                for (column, goal) in goals.into_iter().enumerate() {
                    let centre = [left + (column as f64 + 0.5) * MARK_PX, y];
                    for (style, spans) in
                        [(WAITING, &goal.open), (RUNNING, &goal.running), (DONE, &goal.done)]
                    {
                        writeln!(out, "{}</circle>", mark(style, centre, &self.visible(spans)))?;
                    }
                }
            }
        }
        let mut marks: BTreeMap<usize, Vec<&str>> = BTreeMap::new();
        for (name, places) in site.legend.place_marks.iter().filter(|_| has_room) {
            places.iter().for_each(|place| marks.entry(*place).or_default().push(name));
        }
        for (place, names) in marks {
            let ([x, y], names) = (self.pixels(site.positions[place]), escape(&names.join(", ")));
            let y = y - self.radius - 5.0;
            writeln!(
                out,
                r##"<text class="name" style="fill:#22577a" x="{x:.1}" y="{y:.1}">{names}</text>"##
            )?;
        }
        Ok(())
    }
}

//! The plan as a graph for Graphviz: a column for each robot, an arrow for each wait.

use std::fmt::Write;

use lamma_team::text::plain;

use super::course::Course;
use crate::look::wording::act;

/// The graph in the DOT language.
pub fn graph(course: &Course) -> String {
    let mut out = String::new();
    // Writing to a string does not fail.
    let _ = write(&mut out, course);
    out
}

fn write(out: &mut String, course: &Course) -> std::fmt::Result {
    writeln!(out, "digraph plan {{")?;
    writeln!(out, "  label={};\n  labelloc=t;\n  fontname=\"sans-serif\";", quoted(&course.title()))?;
    writeln!(out, "  node [shape=box, style=rounded, fontname=\"sans-serif\"];\n  edge [arrowsize=0.7];")?;
    for (robot, member) in course.task.team.iter().enumerate() {
        let steps: Vec<_> = course.part(robot).collect();
        if steps.is_empty() {
            continue;
        }
        writeln!(out, "  subgraph cluster_{robot} {{\n    label={};", quoted(&member.name))?;
        for (place, step) in &steps {
            let label = format!("{}: {}", step.time.0, act(&step.action, &step.args));
            writeln!(out, "    s{place} [label={}];", quoted(&label))?;
        }
        for pair in steps.windows(2) {
            writeln!(out, "    s{} -> s{};", pair[0].0, pair[1].0)?;
        }
        writeln!(out, "  }}")?;
    }
    for (place, step) in course.steps.iter().enumerate() {
        for before in &step.after {
            writeln!(out, "  s{before} -> s{place} [style=dashed, constraint=true];")?;
        }
    }
    writeln!(out, "}}")
}

/// A label. Graphviz gives a meaning to backslashes (`\n`, `\N`) and to the names of HTML's letters (`&lt;`).
fn quoted(text: &str) -> String {
    format!("\"{}\"", plain(text).replace('\\', "\\\\").replace('"', "\\\"").replace('&', "&amp;"))
}

//! The plan as a tree for BehaviorTree.CPP 4 and Groot2: the robots side by side, each a sequence.
//!
//! What a robot waits for stands on the global blackboard, whose names begin with `@` (since 4.6): `done_0` counts the
//! steps that robot 0 has done. Nodes and scripts are the library's own, so only the actions must be registered.

use std::collections::BTreeMap;
use std::fmt::Write;

use super::course::{Course, Deed};

/// The file's text.
pub fn tree(course: &Course) -> String {
    let mut out = String::new();
    // Writing to a string does not fail.
    let _ = write(&mut out, course);
    out
}

fn write(out: &mut String, course: &Course) -> std::fmt::Result {
    let team = 0..course.task.team.len();
    let busy: Vec<usize> = team.filter(|robot| course.part(*robot).next().is_some()).collect();
    writeln!(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>")?;
    writeln!(out, "<!-- {} -->", comment(&course.title()))?;
    writeln!(out, "<root BTCPP_format=\"4\" main_tree_to_execute=\"Team\">")?;
    writeln!(out, "  <BehaviorTree ID=\"Team\">\n    <Sequence>")?;
    for robot in &busy {
        writeln!(out, "      <Script code=\"@done_{robot} := 0\"/>")?;
    }
    writeln!(out, "      <Parallel success_count=\"-1\" failure_count=\"1\">")?;
    for robot in &busy {
        let name = escaped(&course.task.team[*robot].name);
        writeln!(out, "        <SubTree ID=\"Robot_{robot}\" name=\"{name}\"/>")?;
    }
    writeln!(out, "      </Parallel>\n    </Sequence>\n  </BehaviorTree>")?;
    for robot in &busy {
        part(out, course, *robot)?;
    }
    models(out, course)?;
    writeln!(out, "</root>")
}

/// One robot's steps, in order.
fn part(out: &mut String, course: &Course, robot: usize) -> std::fmt::Result {
    writeln!(out, "  <BehaviorTree ID=\"Robot_{robot}\">\n    <Sequence>")?;
    for (count, (place, step)) in course.part(robot).enumerate() {
        for before in &step.after {
            let other = course.steps[*before].robot;
            let nth = course.part(other).position(|(at, _)| at == *before).unwrap_or(0) + 1;
            // A retry node would spin within one tick; this returns RUNNING at once.
            writeln!(out, "      <Precondition if=\"@done_{other} &gt;= {nth}\" else=\"RUNNING\">")?;
            writeln!(out, "        <AlwaysSuccess/>\n      </Precondition>")?;
        }
        let name = escaped(&course.task.team[robot].name);
        write!(out, "      <Action ID=\"{}\" robot=\"{name}\"", id(&step.action))?;
        for (port, arg) in ports(step).zip(&step.args) {
            write!(out, " {port}=\"{}\"", escaped(arg))?;
        }
        writeln!(out, "/>")?;
        if course.is_awaited(place) {
            writeln!(out, "      <Script code=\"@done_{robot} := {}\"/>", count + 1)?;
        }
    }
    writeln!(out, "    </Sequence>\n  </BehaviorTree>")
}

/// Without the models of its nodes Groot does not open a tree.
fn models(out: &mut String, course: &Course) -> std::fmt::Result {
    let mut kinds: BTreeMap<String, usize> = BTreeMap::new();
    for step in &course.steps {
        let most = kinds.entry(id(&step.action)).or_default();
        *most = step.args.len().max(*most);
    }
    writeln!(out, "  <TreeNodesModel>")?;
    for (action, args) in kinds {
        writeln!(
            out,
            "    <Action ID=\"{action}\">\n      <input_port name=\"robot\" type=\"std::string\"/>"
        )?;
        for port in (1..=args).map(port) {
            writeln!(out, "      <input_port name=\"{port}\" type=\"std::string\"/>")?;
        }
        writeln!(out, "    </Action>")?;
    }
    writeln!(out, "  </TreeNodesModel>")
}

fn ports(step: &Deed) -> impl Iterator<Item = String> {
    (1..=step.args.len()).map(port)
}

fn port(number: usize) -> String {
    format!("arg{number}")
}

/// A name that the library takes for a kind of node; it forbids blanks, dots and what means something in a path or XML.
fn id(name: &str) -> String {
    name.chars().map(|c| if c.is_alphanumeric() || c == '-' { c } else { '_' }).collect()
}

/// Text in an attribute. A value in braces would be a name on the blackboard; names of PDDL have none.
fn escaped(text: &str) -> String {
    let letter = |c: char| match c {
        '&' => "&amp;".to_string(),
        '<' => "&lt;".to_string(),
        '>' => "&gt;".to_string(),
        '"' => "&quot;".to_string(),
        // XML has no way to write most of them.
        c if c.is_control() => " ".to_string(),
        c => c.to_string(),
    };
    text.chars().map(letter).collect()
}

/// Text in a comment, where two hyphens would end it.
fn comment(text: &str) -> String {
    lamma_team::text::plain(text).replace('-', "\u{2010}")
}

//! The plan as a tree for BehaviorTree.CPP 4 and Groot2: the robots side by side, each a sequence.
//!
//! What a robot waits for stands on the global blackboard, whose names begin with `@` (since 4.6): `done_0` counts the
//! steps that robot 0 has done, and `begun_0` those that it has begun.
//! Nodes and scripts are the library's own, so only the actions must be registered.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use super::course::{Course, Deed};
use super::overlap::StartWaits;

/// Says what a tree cannot express of this course, if anything.
pub fn check(course: &Course) -> Result<(), String> {
    let mut busy_until = BTreeMap::new();
    for step in &course.steps {
        let robot = course.name(step);
        let mut names = step.args.iter().map(String::as_str).chain([robot]);
        if let Some(name) = names.find(|name| name.starts_with('{') && name.ends_with('}')) {
            return Err(format!(
                "BehaviorTree.CPP would interpret `{name}` as a blackboard key: rename that object"
            ));
        }
        // Recorded times are sums of doubles.
        if busy_until.insert(step.robot, step.time.1).is_some_and(|end| end > step.time.0 + 1e-6) {
            return Err(format!(
                "{robot} starts `{}` during another of its steps, but a robot's behaviour tree runs only one step at a time",
                step.action
            ));
        }
    }
    Ok(())
}

/// The file's text.
pub fn tree(course: &Course, waits: &StartWaits) -> String {
    let mut out = String::new();
    // Writing to a string does not fail.
    let _ = write(&mut out, course, waits);
    out
}

fn write(out: &mut String, course: &Course, waits: &StartWaits) -> std::fmt::Result {
    let team = 0..course.task.team.len();
    let busy: Vec<usize> = team.filter(|robot| course.part(*robot).next().is_some()).collect();
    writeln!(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>")?;
    writeln!(out, "<!-- {} -->", comment(&course.title()))?;
    writeln!(out, "<root BTCPP_format=\"4\" main_tree_to_execute=\"Team\">")?;
    writeln!(out, "  <BehaviorTree ID=\"Team\">\n    <Sequence>")?;
    for robot in &busy {
        writeln!(out, "      <Script code=\"@done_{robot} := 0\"/>")?;
        if !waits.is_empty() {
            writeln!(out, "      <Script code=\"@begun_{robot} := 0\"/>")?;
        }
    }
    writeln!(out, "      <Parallel success_count=\"-1\" failure_count=\"1\">")?;
    for robot in &busy {
        let name = escaped(&course.task.team[*robot].name);
        writeln!(out, "        <SubTree ID=\"Robot_{robot}\" name=\"{name}\"/>")?;
    }
    writeln!(out, "      </Parallel>\n    </Sequence>\n  </BehaviorTree>")?;
    for robot in &busy {
        part(out, course, waits, *robot)?;
    }
    models(out, course)?;
    writeln!(out, "</root>")
}

/// One robot's steps, in order.
fn part(out: &mut String, course: &Course, waits: &StartWaits, robot: usize) -> std::fmt::Result {
    let awaited_starts: BTreeSet<&usize> = waits.values().flatten().collect();
    writeln!(out, "  <BehaviorTree ID=\"Robot_{robot}\">\n    <Sequence>")?;
    for (count, (place, step)) in course.part(robot).enumerate() {
        let ends = step.after.iter().map(|before| ("done", before));
        let starts = waits.get(&place).into_iter().flatten().map(|before| ("begun", before));
        for (counter, before) in ends.chain(starts) {
            let other = course.steps[*before].robot;
            let nth = course.part(other).position(|(at, _)| at == *before).unwrap_or(0) + 1;
            // A retry node would spin within one tick; this returns RUNNING at once.
            writeln!(out, "      <Precondition if=\"@{counter}_{other} &gt;= {nth}\" else=\"RUNNING\">")?;
            writeln!(out, "        <AlwaysSuccess/>\n      </Precondition>")?;
        }
        if awaited_starts.contains(&place) {
            writeln!(out, "      <Script code=\"@begun_{robot} := {}\"/>", count + 1)?;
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

/// Text in an attribute.
fn escaped(text: &str) -> String {
    // XML has no way to write most control characters.
    html_escape::encode_double_quoted_attribute(&text.replace(char::is_control, " ")).into()
}

/// Text in a comment, where two hyphens would end it.
fn comment(text: &str) -> String {
    lamma_team::text::plain(text).replace('-', "\u{2010}")
}

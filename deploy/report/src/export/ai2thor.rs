//! The plan as Python in the shape of LaMMA-P's generated code: a function and a thread for each robot.

use std::fmt::Write;

use super::course::Course;

/// What LaMMA-P's connector to AI2-THOR defines.
const KNOWN: [&str; 11] = [
    "GoToObject",
    "PickupObject",
    "PutObject",
    "SwitchOn",
    "SwitchOff",
    "OpenObject",
    "CloseObject",
    "BreakObject",
    "SliceObject",
    "CleanObject",
    "ThrowObject",
];

/// The module's text.
pub fn module(course: &Course) -> String {
    let mut out = String::new();
    // Writing to a string does not fail.
    let _ = write(&mut out, course);
    out
}

fn write(out: &mut String, course: &Course) -> std::fmt::Result {
    let own: Vec<&str> =
        KNOWN.into_iter().filter(|known| course.steps.iter().any(|s| s.action == *known)).collect();
    let mut others: Vec<&str> =
        course.steps.iter().map(|s| s.action.as_str()).filter(|action| !KNOWN.contains(action)).collect();
    others.sort_unstable();
    others.dedup();
    writeln!(out, "# {}", lamma_team::text::plain(&course.title()))?;
    writeln!(out, "#\n# Runs behind code that defines {}, as LaMMA-P's connector to", own.join(", "))?;
    writeln!(out, "# AI2-THOR does. Each takes a robot and the names of object types.")?;
    if !others.is_empty() {
        writeln!(out, "# That connector does not define {}: define it in the same way.", others.join(", "))?;
    }
    writeln!(out, "import threading\n\nrobots = [")?;
    for (place, robot) in (1..).zip(&course.task.team) {
        let skills: Vec<String> = robot.skills.iter().map(|skill| quoted(skill)).collect();
        let mass = robot.capacity_kg.map_or("None".to_string(), |kg| kg.to_string());
        let (skills, name) = (skills.join(", "), python_comment(&robot.name));
        // The connector takes the last digit of the name for the agent's number in the scene.
        writeln!(out, "    {{'name': 'robot{place}', 'skills': [{skills}], 'mass': {mass}}},  # {name}")?;
    }
    writeln!(out, "]\n\n# Set when the step of that number is done, for robots that wait for it.")?;
    let awaited: Vec<String> =
        (0..course.steps.len()).filter(|place| course.is_awaited(*place)).map(|p| p.to_string()).collect();
    writeln!(out, "done = {{step: threading.Event() for step in [{}]}}\n", awaited.join(", "))?;
    let busy: Vec<usize> =
        (0..course.task.team.len()).filter(|robot| course.part(*robot).next().is_some()).collect();
    for robot in &busy {
        writeln!(out, "\ndef robot_{robot}_task():")?;
        for (place, step) in course.part(*robot) {
            for before in &step.after {
                let other = &course.steps[*before];
                writeln!(
                    out,
                    "    done[{before}].wait()  # {}",
                    python_comment(&format!("{} {}", course.name(other), other.action))
                )?;
            }
            // Its actions know by themselves where a thing lies; only PutObject is told a second one.
            let told =
                if KNOWN.contains(&step.action.as_str()) && step.action != "PutObject" { 1 } else { 2 };
            let args: String =
                step.args.iter().take(told).map(|arg| format!(", {}", quoted(kind(arg)))).collect();
            writeln!(out, "    {}(robots[{robot}]{args})", identifier(&step.action))?;
            if course.is_awaited(place) {
                writeln!(out, "    done[{place}].set()")?;
            }
        }
        writeln!(out)?;
    }
    writeln!(out, "\nthreads = [")?;
    for robot in &busy {
        writeln!(out, "    threading.Thread(target=robot_{robot}_task),")?;
    }
    writeln!(out, "]\nfor thread in threads:\n    thread.start()\nfor thread in threads:\n    thread.join()")
}

/// The connector looks for types: `Apple_1` is an `Apple`.
fn kind(object: &str) -> &str {
    match object.rsplit_once('_') {
        Some((kind, number)) if !kind.is_empty() && number.bytes().all(|b| b.is_ascii_digit()) => kind,
        _ => object,
    }
}

/// A name that Python takes: PDDL's may have hyphens.
fn identifier(name: &str) -> String {
    let letters: String = name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '_' }).collect();
    if letters.starts_with(|c: char| c.is_ascii_digit()) { format!("_{letters}") } else { letters }
}

fn python_comment(text: &str) -> String {
    lamma_team::text::plain(text)
}

/// A string literal of Python.
fn quoted(text: &str) -> String {
    let letter = |c: char| match c {
        '\'' | '\\' => format!("\\{c}"),
        c if c.is_control() => format!("\\u{:04x}", u32::from(c)),
        c => c.to_string(),
    };
    format!("'{}'", text.chars().map(letter).collect::<String>())
}

//! The plan as Python in the shape of LaMMA-P's generated code: a function and a thread for each robot.

use std::collections::BTreeSet;
use std::fmt::Write;

use lamma_domains::{is_unlisted_place, scene};
use lamma_team::text::plain;

use super::course::{Course, Deed};

/// What LaMMA-P's connector to AI2-THOR defines.
const KNOWN: [&str; 10] = [
    "GoToObject",
    "PickupObject",
    "PutObject",
    "SwitchOn",
    "SwitchOff",
    "OpenObject",
    "CloseObject",
    "BreakObject",
    "SliceObject",
    "ThrowObject",
];

/// Actions that the connector lacks (it queues `CleanObject` but never performs it), with AI2-THOR's equivalents.
const DIRECT: [(&str, &str); 8] = [
    ("CleanObject", "'CleanObject'"),
    ("DirtyObject", "'DirtyObject'"),
    ("FillObject", "'FillObjectWithLiquid'"),
    ("EmptyObject", "'EmptyLiquidFromObject'"),
    ("UseUpObject", "'UseUpObject'"),
    ("DropHandObject", "'DropHandObject'"),
    ("PushObject", "'PushObject', moveMagnitude=100"),
    ("PullObject", "'PullObject', moveMagnitude=100"),
];

/// The connector takes the last digit of a robot's name for its agent number.
const MAX_AGENTS: usize = 9;

/// The module's text.
pub fn module(course: &Course) -> String {
    let mut out = String::new();
    // Writing to a string does not fail.
    let _ = write(&mut out, course);
    out
}

/// The function and the arguments for a step. AI2-THOR has no joint lift: the leader carries alone.
fn call(step: &Deed) -> Option<(&str, &[String])> {
    let (action, args) = match step.action.as_str() {
        "SupportObject" | "WithdrawHand" => return None,
        "PickupTogether" => ("PickupObject", step.args.get(1..)?),
        "PutTogether" => ("PutObject", step.args.get(1..)?),
        action => (action, step.args.as_slice()),
    };
    Some((action, if action == "PickupObject" { args.get(..1).unwrap_or(args) } else { args }))
}

/// Refuses a household's plan that puts an item where only its instruction, and not AI2-THOR, allows it.
pub fn check(course: &Course) -> Result<(), String> {
    let kind = |name: &String| name.rsplit_once('_').map_or(name.clone(), |(kind, _)| kind.to_owned());
    for step in &course.steps {
        if let Some(("PutObject", [item, place])) = call(step)
            && is_unlisted_place(&kind(place), &kind(item))
        {
            return Err(format!(
                "this run puts {item} in or on {place}, which AI2-THOR's placement table does not allow: \
                 run the instruction with another place, or export to another format"
            ));
        }
    }
    Ok(())
}

fn write(out: &mut String, course: &Course) -> std::fmt::Result {
    let team = &course.task.team;
    let is_busy = |robot: usize| course.part(robot).next().is_some();
    let agents: Vec<usize> =
        (0..team.len()).filter(|robot| team.len() <= MAX_AGENTS || is_busy(*robot)).collect();
    writeln!(out, "# {}", plain(&course.title()))?;
    writeln!(out, "#\n# Append this to LaMMA-P's connector to AI2-THOR, which defines the actions.")?;
    writeln!(out, "{}\n\nrobots = [", include_str!("ai2thor_adapter.py"))?;
    for (number, robot) in (1..).zip(agents.iter().map(|robot| &team[*robot])) {
        let skills: Vec<String> = robot.skills.iter().map(|skill| quoted(skill)).collect();
        let mass = robot.capacity_kg.map_or("None".to_string(), |kg| kg.to_string());
        let (skills, name) = (skills.join(", "), plain(&robot.name));
        writeln!(out, "    {{'name': 'robot{number}', 'skills': [{skills}], 'mass': {mass}}},  # {name}")?;
    }
    writeln!(out, "]")?;
    binding(out, course)?;
    writeln!(out, "\n# Set when the step of that number is done, for robots that wait for it.")?;
    let awaited: Vec<String> =
        (0..course.steps.len()).filter(|place| course.is_awaited(*place)).map(|p| p.to_string()).collect();
    writeln!(out, "done = {{step: threading.Event() for step in [{}]}}", awaited.join(", "))?;
    let mut threads = Vec::new();
    for (agent, robot) in agents.into_iter().enumerate().filter(|(_, robot)| is_busy(*robot)) {
        task(out, course, robot, agent)?;
        threads.push(format!("Robot(target=robot_{agent}_task)"));
    }
    writeln!(out, "\n\nthreads = [{}]", threads.join(", "))?;
    writeln!(out, "for thread in threads:\n    thread.start()\nfor thread in threads:\n    thread.join()")?;
    writeln!(out, "if Robot.error:\n    raise Robot.error")
}

/// Binds the plan's objects and missing actions to the connector's controller, `c`.
fn binding(out: &mut String, course: &Course) -> std::fmt::Result {
    let calls = || course.steps.iter().filter_map(call);
    let scene = course.task.scene.as_ref().and_then(|name| scene::load(name).ok());
    let objects = scene.map(|scene| scene.objects).unwrap_or_default();
    // Liquids have no instance number.
    let used: BTreeSet<&String> =
        calls().flat_map(|(_, args)| args).filter(|arg| arg.contains('_')).collect();
    writeln!(out, "positions = {{")?;
    for name in used {
        let at = objects.iter().find(|object| object.name == *name).and_then(|object| object.at);
        writeln!(
            out,
            "    {}: {},",
            quoted(name),
            at.map_or("None".into(), |[x, y, z]| format!("({x}, {y}, {z})"))
        )?;
    }
    writeln!(out, "}}\ntry:\n    scene = Scene(c, action_queue, positions)")?;
    writeln!(out, "except NameError:  # Another connector: its actions receive object types.")?;
    writeln!(out, "    scene = Scene(None, [], positions)\nelse:")?;
    writeln!(
        out,
        "    assert len(robots) <= {MAX_AGENTS}, 'the connector drives at most {MAX_AGENTS} robots'"
    )?;
    let others: BTreeSet<&str> = calls().map(|(action, _)| action).filter(|a| !KNOWN.contains(a)).collect();
    for action in others {
        match DIRECT.iter().find(|(name, _)| *name == action) {
            Some((_, theirs)) => writeln!(out, "    {action} = scene.action({theirs})")?,
            None => writeln!(out, "    # AI2-THOR has no {}: define it.", identifier(action))?,
        }
    }
    Ok(())
}

fn task(out: &mut String, course: &Course, robot: usize, agent: usize) -> std::fmt::Result {
    writeln!(out, "\n\ndef robot_{agent}_task():")?;
    for (place, step) in course.part(robot) {
        for before in &step.after {
            let other = &course.steps[*before];
            let what = plain(&format!("{} {}", course.name(other), other.action));
            writeln!(out, "    Robot.wait_for(done[{before}])  # {what}")?;
        }
        match call(step) {
            Some((action, args)) => {
                let args: String = args.iter().map(|arg| format!(", scene.find({})", quoted(arg))).collect();
                writeln!(out, "    {}(robots[{agent}]{args})", identifier(action))?;
            }
            None => writeln!(out, "    pass  # {}", identifier(&step.action))?,
        }
        if course.is_awaited(place) {
            writeln!(out, "    done[{place}].set()")?;
        }
    }
    Ok(())
}

/// A name that Python takes: PDDL's may have hyphens.
fn identifier(name: &str) -> String {
    let letters: String = name.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '_' }).collect();
    if letters.starts_with(|c: char| c.is_ascii_digit()) { format!("_{letters}") } else { letters }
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

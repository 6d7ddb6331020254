//! The best schedule known of each task of a file, and a proved bound: for a task file's `reference` keys, and for
//! MAT-THOR, whose files have none.
//!
//! The team's joint task is scheduled by propositional planning (`lamma_planner::Scheduler`) from its goal as
//! given, without language and without a run. The result depends on nothing but the file and the budget, which
//! is counted in conflicts of the solver.

use std::ops::Range;
use std::path::Path;
use std::sync::atomic::AtomicBool;

use lamma_domains::records::records;
use lamma_domains::tasks::Reference;
use lamma_planner::{MakespanLimits, Outcome, SearchOptions};
use lamma_planning::proof::bound::JointTask;
use lamma_team::error::Failure;

use crate::bench::suite::{Suite, read_text};
use crate::bench::task::{Task, TaskReader, world_of};
use crate::engine::inputs::is_same_file;

/// Conflicts of the solver for one task.
const CONFLICTS: u64 = 400_000;
/// Literals of the largest formula.
const SIZE: u64 = 40_000_000;
/// States of the search for a first schedule where the solver gives up.
const EXPANSIONS: u64 = 200_000;

/// Gives each task of a suite that can be run its reference, if one is found.
pub fn add_to(suite: &mut Suite) {
    for entry in suite.entries.iter_mut().filter(|entry| entry.impossible.is_none()) {
        entry.task.reference = reference(&entry.task).ok();
    }
}

/// Writes the tasks of a suite that can be run to a new task file, each with its reference.
pub fn export(suite: &Suite, file: &Path, say: impl Fn(std::fmt::Arguments<'_>)) -> Result<u8, Failure> {
    refuse_existing(file)?;
    let mut text = String::new();
    for entry in &suite.entries {
        match &entry.impossible {
            Some(why) => {
                say(format_args!("{:<20} left out, since its goal is unreachable: {why}", entry.task.id))
            }
            None => text += &(serde_json::to_string(&entry.task.household()).map_err(Failure::fault)? + "\n"),
        }
    }
    write_text(&text, file, say)
}

fn refuse_existing(file: &Path) -> Result<(), Failure> {
    if file.exists() {
        return Err(Failure::bad_input(format!(
            "{} already exists: remove it, or name another file",
            file.display()
        )));
    }
    Ok(())
}

/// Works out the reference of each task of a file, and writes it into that file or into a `copy`. All else stays as it was
/// written.
pub fn write(file: &Path, copy: Option<&Path>, say: impl Fn(std::fmt::Arguments<'_>)) -> Result<u8, Failure> {
    let (text, copy) = (read_text(file)?, copy.filter(|copy| !is_same_file(copy, file)));
    if let Some(copy) = copy {
        refuse_existing(copy)?;
        if copy.parent() != file.parent() && records(&text).iter().any(|record| world_of(record).is_some()) {
            let why = "names worlds by their paths, so write the new file into the same folder";
            return Err(Failure::bad_input(format!("{} {why}", file.display())));
        }
    }
    write_text(&text, copy.unwrap_or(file), say)
}

fn write_text(text: &str, file: &Path, say: impl Fn(std::fmt::Arguments<'_>)) -> Result<u8, Failure> {
    let (mut out, mut copied) = (String::with_capacity(text.len() * 2), 0);
    let (mut known, mut tight, mut reader) = (0, 0, TaskReader::new(file));
    for record in records(text) {
        let task = match reader.read(&record) {
            Ok(task) => task,
            Err(problems) => {
                problems.iter().for_each(|problem| say(format_args!("not read: {problem}")));
                continue;
            }
        };
        match reference(&task) {
            Ok(found) => {
                say(format_args!(
                    "{:<20} makespan {} (at least {}), {} steps",
                    task.id, found.makespan, found.lower_bound, found.steps
                ));
                known += 1;
                tight += u32::from(found.makespan == found.lower_bound);
                out.push_str(&text[copied..record.start]);
                out.push_str(&with_reference(&record.text, found)?);
                copied = record.start + record.text.len();
            }
            Err(why) => say(format_args!("{:<20} no reference: {why}", task.id)),
        }
    }
    out.push_str(&text[copied..]);
    std::fs::write(file, out).map_err(|e| Failure::io("write", file, &e))?;
    say(format_args!("{known} references, {tight} of them proved to be the shortest"));
    Ok(lamma_team::exit::SUCCESS)
}

/// The shortest schedule found for the task's goal, and the bound that was proved.
fn reference(task: &Task) -> Result<Reference, String> {
    let task = task.household().ok_or("reference schedules are computed only in the household")?;
    if task.rules.travel {
        return Err("the task uses travel times, but reference schedules are computed in unit steps".into());
    }
    let (world, goal) = task.world(0).map_err(|e| e.to_string())?;
    let team = lamma_machine::household::team::team(&world);
    let available: Vec<usize> = (0..team.members.len()).collect();
    let facts = world.facts().cloned().collect();
    let joint = JointTask::new(&team, &available, &facts, &goal.condition())?;
    let floor = joint.floor().ok_or("the team cannot reach the goal")?;
    let limits = MakespanLimits { conflicts: CONFLICTS, size: SIZE, ..MakespanLimits::default() };
    let never = AtomicBool::new(false);
    let found = joint.shortest(&[], floor, None, &limits, &never).ok_or("the team cannot reach the goal")?;
    let bound = found.lower_bound.unwrap_or(floor);
    if let Some(schedule) = found.schedule {
        let steps = schedule.operators().count() as u32;
        return Ok(Reference { makespan: schedule.makespan(), lower_bound: bound, steps });
    }
    // The solver was stopped on its way up: a plan of the team, one action after the other, is where to come
    // down from.
    let limits_of_search = lamma_planner::Limits { expansions: Some(EXPANSIONS), ..Default::default() };
    let first = match lamma_planner::solve(&joint.task, &SearchOptions::default(), &limits_of_search, &never)
    {
        Outcome::Found(plan) => plan.acts.len() as u32,
        other => return Err(format!("no schedule was found: {other:?}")),
    };
    let down = joint.shortest(&[], bound, Some(first + 1), &limits, &never);
    let schedule = down.as_ref().and_then(|d| d.schedule.as_ref());
    match schedule {
        Some(s) => Ok(Reference {
            makespan: s.makespan(),
            lower_bound: down
                .as_ref()
                .and_then(|d| d.lower_bound)
                .unwrap_or(bound)
                .max(bound)
                .min(s.makespan()),
            steps: s.operators().count() as u32,
        }),
        None => Ok(Reference { makespan: first, lower_bound: bound, steps: first }),
    }
}

/// The task with this reference in place of the one it had. All else stays as it was written.
fn with_reference(task: &str, found: Reference) -> Result<String, Failure> {
    let mut bare = task.to_string();
    if let Some(old) = old_reference(task) {
        bare.replace_range(old, "");
    }
    let body =
        bare.trim_end().strip_suffix('}').ok_or_else(|| Failure::fault("a task must be a JSON object"))?;
    // Before each key of a task that is spread over lines comes a new one.
    let lead = &body[1..body.len() - body[1..].trim_start().len()];
    let lead = if lead.contains('\n') { lead } else { " " };
    let (body, close) = body.split_at(body.trim_end().len());
    let reference = serde_json::to_value(found).map_err(Failure::fault)?;
    let (m, b, s) = (&reference["makespan"], &reference["lower_bound"], &reference["steps"]);
    Ok(format!(
        "{body},{lead}\"reference\": {{\"makespan\": {m}, \"lower_bound\": {b}, \"steps\": {s}}}{close}}}"
    ))
}

/// Where a task has its reference, with the comma that parts it from what comes before, or else after.
fn old_reference(task: &str) -> Option<Range<usize>> {
    let (mut depth, mut comma, mut quoted, mut escaped) = (0, None, false, false);
    for (at, letter) in task.char_indices() {
        if quoted {
            quoted = escaped || letter != '"';
            escaped = letter == '\\' && !escaped;
            continue;
        }
        match letter {
            '{' | '[' => depth += 1,
            '}' | ']' => depth -= 1,
            ',' if depth == 1 => comma = Some(at),
            '"' => {
                let rest = &task[at..];
                let key =
                    rest.strip_prefix("\"reference\"").is_some_and(|rest| rest.trim_start().starts_with(':'));
                if depth == 1 && key {
                    // A reference holds numbers only, so its first brace closes it.
                    let end = at + rest.find('}')? + 1;
                    let after = &task[end..];
                    return Some(match comma {
                        Some(comma) => comma..end,
                        None => {
                            at..end
                                + after
                                    .trim_start()
                                    .strip_prefix(',')
                                    .map_or(0, |rest| after.len() - rest.trim_start().len())
                        }
                    });
                }
                quoted = true;
            }
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_is_added_or_replaced_and_nothing_else_changes() {
        let found = Reference { makespan: 6, lower_bound: 5, steps: 11 };
        let with = r#"{"id": "x", "goal": [{"object": "A", "is": {"isOpen": true}}], "reference": {"makespan": 6, "lower_bound": 5, "steps": 11}}"#;
        let without = r#"{"id": "x", "goal": [{"object": "A", "is": {"isOpen": true}}]}"#;
        let older = with.replace("11", "23");
        for line in [without, with, &older] {
            assert_eq!(with_reference(line, found).unwrap(), with);
        }
        let before =
            r#"{"id": "x", "reference": {"makespan": 9, "lower_bound": 5, "steps": 11}, "rules": {}}"#;
        let moved =
            r#"{"id": "x", "rules": {}, "reference": {"makespan": 6, "lower_bound": 5, "steps": 11}}"#;
        assert_eq!(with_reference(before, found).unwrap(), moved);
        let first =
            r#"{"reference": {"makespan": 9, "lower_bound": 5, "steps": 11}, "id": "x", "rules": {}}"#;
        assert_eq!(with_reference(first, found).unwrap(), moved);
    }

    #[test]
    fn a_task_that_is_spread_over_lines_stays_so() {
        let found = Reference { makespan: 6, lower_bound: 5, steps: 11 };
        let bare =
            "{\n  \"id\": \"the \\\"reference\\\": 1\",\n  \"goal\": [\n    {\"object\": \"A\"}\n  ]\n}";
        let with = with_reference(bare, found).unwrap();
        assert!(with.starts_with(bare.strip_suffix("\n}").unwrap()), "{with}");
        assert!(
            with.ends_with(",\n  \"reference\": {\"makespan\": 6, \"lower_bound\": 5, \"steps\": 11}\n}"),
            "{with}"
        );
        assert_eq!(with_reference(&with, found).unwrap(), with);
    }
}

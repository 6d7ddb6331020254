//! Task files: one JSON object for each task. Keys are read strictly, layout and letter case are not.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::condition::{Goal, condition};
use crate::goal::GoalEntry;
use crate::records::{Record, records};
use crate::robots::{self, Member};
use crate::world::{ObjectSpec, Rules, WorldSetup, setup_with};
use crate::{GoalError, HouseError, spelling};

pub use crate::records::Flaw as TaskProblem;

/// A task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    /// One of its own.
    pub id: String,
    /// The collection it belongs to.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub suite: String,
    /// `compound`, `complex`, `vague`, or another.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub category: String,
    /// `FloorPlan15`
    pub scene: String,
    /// What a person says.
    pub instruction: String,
    /// The robots.
    pub team: Vec<Member>,
    /// Replaces the scene's movable objects, or changes them if the rules keep them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub objects: Option<Vec<ObjectSpec>>,
    /// What shall be true at the end.
    pub goal: Vec<GoalEntry>,
    /// The best schedule known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reference: Option<Reference>,
    /// Rules that differ from the usual.
    #[serde(default, skip_serializing_if = "is_usual")]
    pub rules: Rules,
}

fn is_usual(rules: &Rules) -> bool {
    *rules == Rules::default()
}

/// The best schedule known of a task, for its team.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reference {
    /// Its length in time steps.
    #[serde(deserialize_with = "spelling::in_number")]
    pub makespan: u32,
    /// A proved lower bound of any schedule's length.
    #[serde(deserialize_with = "spelling::in_number")]
    pub lower_bound: u32,
    /// The actions it takes.
    #[serde(deserialize_with = "spelling::in_number")]
    pub steps: u32,
}

/// Every line that is wrong.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{}", .problems.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
pub struct TaskError {
    /// At least one.
    pub problems: Vec<TaskProblem>,
}

/// Why a task's world cannot be set up.
#[derive(Clone, Debug, PartialEq, Error)]
pub enum WorldError {
    /// Its scene, team or objects.
    #[error(transparent)]
    House(#[from] HouseError),
    /// Its goal.
    #[error(transparent)]
    Goal(#[from] GoalError),
}

impl Task {
    /// The world the task starts in and its goal there.
    pub fn world(&self, seed: u64) -> Result<(WorldSetup, Goal), WorldError> {
        let team = robots::team(&self.team)?;
        let setup = setup_with(&self.scene, &team, self.objects.as_deref(), seed, &self.rules)?;
        let goal = condition(&self.goal, &setup)?;
        Ok((setup, goal))
    }
}

/// What a file gave.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Reading {
    /// The tasks that can be run.
    pub tasks: Vec<Task>,
    /// The others.
    pub problems: Vec<TaskProblem>,
}

/// Reads the tasks of a file, or says everything that is wrong with it.
pub fn read(text: &str) -> Result<Vec<Task>, TaskError> {
    let Reading { tasks, problems } = read_all(&records(text));
    if problems.is_empty() { Ok(tasks) } else { Err(TaskError { problems }) }
}

/// Reads what can be read. Each task is checked to the end: scene, team, objects and goal are known.
pub fn read_all(records: &[Record<'_>]) -> Reading {
    let mut reading = Reading::default();
    let mut ids: BTreeMap<String, usize> = BTreeMap::new();
    for record in records {
        match read_one(record, &mut ids) {
            Ok(task) => reading.tasks.push(task),
            Err(problems) => reading.problems.extend(problems),
        }
    }
    reading
}

/// Adds the id of a line to those that are taken.
pub fn claim_id(id: &str, line: usize, ids: &mut BTreeMap<String, usize>) -> Result<(), Vec<TaskProblem>> {
    if let Some(first) = ids.get(id) {
        let what = format!("id `{id}` is already used on line {first}; give each task its own id");
        return Err(vec![TaskProblem { line, column: None, what }]);
    }
    ids.insert(id.to_owned(), line);
    Ok(())
}

/// Reads a task; `ids` are those taken, with their lines.
pub fn read_one(record: &Record<'_>, ids: &mut BTreeMap<String, usize>) -> Result<Task, Vec<TaskProblem>> {
    let wrong = |what: String| TaskProblem { line: record.line, column: None, what };
    let task: Task = record.read().map_err(|problem| vec![problem])?;
    claim_id(&task.id, record.line, ids)?;
    match task.world(0) {
        Err(WorldError::House(error)) => Err(vec![wrong(error.to_string())]),
        Err(WorldError::Goal(error)) => Err(error.problems.iter().map(|p| wrong(p.to_string())).collect()),
        Ok(_) => Ok(task),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOOD: &str = r#"{"id": "x-01", "suite": "s", "category": "compound", "scene": "FloorPlan15", "instruction": "i", "team": ["robot1", {"name": "r2", "skills": ["GoToObject", "PickupObject", "PutObject"], "capacity_kg": 0.9, "hands": 1}], "objects": [{"type": "Apple", "count": 2, "in": "CounterTop", "is": {"isSliced": false}}, {"type": "Lettuce"}], "goal": [{"object": "Fridge", "contains": ["Apple", "Lettuce"]}, {"object": "LightSwitch", "is": {"isToggled": false}}], "reference": {"makespan": 6, "lower_bound": 6, "steps": 11}}"#;

    #[test]
    fn the_contracts_example_is_read_and_written_again() {
        let tasks = read(&format!("\n{GOOD}\n\n")).unwrap();
        assert_eq!(tasks.len(), 1);
        let again = serde_json::to_string(&tasks[0]).unwrap();
        assert_eq!(read(&again).unwrap(), tasks);
        let (setup, goal) = tasks[0].world(3).unwrap();
        assert_eq!(setup.things.iter().filter(|t| t.can("pickupable")).count(), 3);
        assert_eq!(goal.facts().count(), 3);
    }

    #[test]
    fn what_is_wanted_in_a_sink_lies_in_its_basin() {
        let tasks = read(&GOOD.replace(r#""in": "CounterTop""#, r#""in": "Sink_1""#)).unwrap();
        let (setup, _) = tasks[0].world(3).unwrap();
        assert!(setup.things.iter().any(|thing| thing.parent.as_deref() == Some("SinkBasin_1")));
    }

    #[test]
    fn the_rules_can_keep_the_other_objects_and_allow_any_place() {
        let line = r#"{"id": "x", "scene": "FloorPlan1", "instruction": "i", "team": ["robot1"], "objects": [{"type": "Mug", "is": {"isDirty": true}}, {"type": "SaltShaker", "in": "Fridge"}], "goal": [{"object": "Bowl", "contains": ["Kettle"]}], "rules": {"keep_objects": true, "any_place": true}}"#;
        let (setup, _) = read(line).unwrap()[0].world(0).unwrap();
        let usual = crate::setup("FloorPlan1", &[], None, 0).unwrap();
        assert_eq!(setup.things.len(), usual.things.len());
        let facts = Vec::from_iter(setup.facts().map(ToString::to_string));
        for fact in ["(dirty Mug_1)", "(in SaltShaker_1 Fridge_1)", "(accepts Bowl_1 Kettle_1)"] {
            assert!(facts.iter().any(|it| it.eq_ignore_ascii_case(fact)), "{fact}");
        }
        assert!(read(&line.replace(r#", "any_place": true"#, "")).is_err());
        assert!(read(&line.replace(r#""keep_objects": true, "#, "")).is_err());
    }

    #[test]
    fn mistakes_are_placed_and_cured() {
        for (from, to, wanted) in [
            (r#""goal":"#, r#""goals":"#, "line 1, column"),
            (r#""goal":"#, r#""goals":"#, "unknown key `goals`; did you mean `goal`?"),
            (r#""contains""#, r#""contain""#, "unknown key `contain`; did you mean `contains`?"),
            (r#""hands": 1"#, r#""hand": 1"#, "unknown key `hand`; did you mean `hands`?"),
            (r#""hands": 1"#, r#""hands": 9"#, "hands is 9; expected 1 to 4"),
            (r#""count": 2"#, r#""count": 2000"#, "at most 50"),
            (r#"{"type": "Lettuce"}"#, r#"{"type": "Fridge", "count": 2}"#, "only 1 × Fridge (2 requested)"),
            (r#""in": "CounterTop""#, r#""in": "CounterTip""#, "did you mean `CounterTop`"),
            (r#""in": "CounterTop""#, r#""in": "StoveBurner""#, "a StoveBurner does not take a Apple"),
            (r#""robot1""#, r#""robot99""#, "unknown robot `robot99`"),
            (r#""PutObject""#, r#""PutObjct""#, "did you mean `PutObject`"),
            ("FloorPlan15", "FloorPlan99", "unknown scene"),
            (r#""isToggled": false"#, r#""isToggle": false"#, "did you mean `isToggled`"),
            (r#""Lettuce"]"#, r#""Lettuce", "Lettuce"]"#, "a second Lettuce"),
            (r#""instruction": "i", "#, "", "missing key `instruction`"),
            (r#""makespan": 6"#, r#""makespan": -6"#, "invalid value"),
        ] {
            let text = GOOD.replace(from, to);
            assert_ne!(text, GOOD, "{from}");
            let error = read(&text).unwrap_err().to_string();
            assert!(error.contains(wanted), "{from} -> {to}: {error}");
        }
        let twice = read(&format!("{GOOD}\n{GOOD}")).unwrap_err();
        assert_eq!(
            twice.to_string(),
            "line 2: id `x-01` is already used on line 1; give each task its own id"
        );
    }
}

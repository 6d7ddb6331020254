//! A task of a benchmark: an instruction and the goal that judges it, in the household or in any world.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use lamma_domains::records::Record;
use lamma_domains::tasks::{self, Reference, TaskProblem};
use lamma_world::{World, parse_goal};
use serde::Deserialize;

/// A task.
#[derive(Clone, Debug)]
pub struct Task {
    /// Unique in its suite.
    pub id: String,
    /// The row of the table that it counts in.
    pub category: String,
    /// What a person says.
    pub instruction: String,
    /// The best schedule known.
    pub reference: Option<Reference>,
    /// Where it is carried out.
    pub setting: Setting,
}

/// A task's world and goal.
#[derive(Clone, Debug)]
pub enum Setting {
    /// A scene and a team.
    Household(Box<tasks::Task>),
    /// A world's folder, and a goal in PDDL.
    World {
        /// As a path from the current directory.
        folder: PathBuf,
        /// The team does not see it.
        goal: String,
    },
}

/// A line of a task file that names a world.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct InWorld {
    id: String,
    #[serde(default, rename = "suite")]
    _suite: String,
    #[serde(default)]
    category: String,
    world: PathBuf,
    instruction: String,
    goal: String,
    reference: Option<Reference>,
}

impl From<tasks::Task> for Task {
    fn from(task: tasks::Task) -> Self {
        let tasks::Task { id, category, instruction, reference, .. } = task.clone();
        Task { id, category, instruction, reference, setting: Setting::Household(Box::new(task)) }
    }
}

impl Task {
    /// `None` in any other world.
    pub fn household(&self) -> Option<&tasks::Task> {
        if let Setting::Household(task) = &self.setting { Some(task) } else { None }
    }
}

/// The world that a line names, as it is written.
pub(crate) fn world_of(record: &Record<'_>) -> Option<PathBuf> {
    #[derive(Deserialize)]
    struct Named {
        world: PathBuf,
    }
    Some(record.read::<Named>().ok()?.world)
}

/// Reads the lines of one file, and checks each to the end.
pub(crate) struct TaskReader<'a> {
    /// The folder of the file, from which its paths start.
    base: &'a Path,
    /// Each with its line.
    ids: BTreeMap<String, usize>,
    worlds: BTreeMap<PathBuf, Result<World, String>>,
}

impl<'a> TaskReader<'a> {
    pub fn new(file: &'a Path) -> Self {
        TaskReader {
            base: file.parent().unwrap_or(Path::new("")),
            ids: BTreeMap::new(),
            worlds: BTreeMap::new(),
        }
    }

    pub fn read(&mut self, record: &Record<'_>) -> Result<Task, Vec<TaskProblem>> {
        if world_of(record).is_none() {
            return tasks::read_one(record, &mut self.ids).map(Task::from);
        }
        let InWorld { id, category, world, instruction, goal, reference, .. } =
            record.read().map_err(|problem| vec![problem])?;
        tasks::claim_id(&id, record.line, &mut self.ids)?;
        let wrong = |what: String| vec![TaskProblem { line: record.line, column: None, what }];
        let folder = self.base.join(world);
        let world = self.worlds.entry(folder.clone()).or_insert_with(|| load(&folder));
        let task = &world.as_ref().map_err(|why| wrong(why.clone()))?.task;
        parse_goal(&goal, &task.domain, &task.objects).map_err(|why| wrong(format!("`goal`: {why}")))?;
        Ok(Task { id, category, instruction, reference, setting: Setting::World { folder, goal } })
    }
}

fn load(folder: &Path) -> Result<World, String> {
    if !folder.is_dir() {
        return Err(format!(
            "`world`: {} is no folder; give the path of a world's folder, starting from that of the task file",
            folder.display()
        ));
    }
    World::load(folder).map_err(|why| format!("`world`: {why}"))
}

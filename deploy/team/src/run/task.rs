//! A run's task as this process has parsed it. Every question about the world reads this one copy.

use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{TaskConstraints, Timing};
use lamma_world::World;

use crate::error::Failure;

/// The files' own task, whatever the run asks for in its place.
pub(super) enum LoadedTask {
    World(Arc<World>),
    Plain(Box<(TeamTask, Timing, TaskConstraints)>),
}

impl LoadedTask {
    pub fn parts(&self) -> (&TeamTask, &Timing, &TaskConstraints) {
        match self {
            LoadedTask::World(world) => (&world.task, &world.timing, &world.constraints),
            LoadedTask::Plain(parts) => (&parts.0, &parts.1, &parts.2),
        }
    }

    pub fn world(&self) -> Option<&Arc<World>> {
        if let LoadedTask::World(world) = self { Some(world) } else { None }
    }
}

/// Holds a task from its first use on, together with the settings that it was loaded with. Clones share it.
pub struct TaskCell<Settings>(Arc<Mutex<Option<(Settings, Arc<LoadedTask>)>>>);

impl<Settings: PartialEq> TaskCell<Settings> {
    pub(super) fn holding(settings: Settings, task: LoadedTask) -> Self {
        TaskCell(Arc::new(Mutex::new(Some((settings, Arc::new(task))))))
    }

    /// The task. It is loaded again only for other settings, so an edit of the files needs a new cell.
    pub(super) fn get_or_load(
        &self,
        settings: Settings,
        load: impl FnOnce() -> Result<LoadedTask, Failure>,
    ) -> Result<Arc<LoadedTask>, Failure> {
        let mut held = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, task)) = held.as_ref().filter(|(known, _)| *known == settings) {
            return Ok(task.clone());
        }
        Ok(held.insert((settings, Arc::new(load()?))).1.clone())
    }
}

impl<Settings> Default for TaskCell<Settings> {
    fn default() -> Self {
        TaskCell(Arc::default())
    }
}

impl<Settings> Clone for TaskCell<Settings> {
    fn clone(&self) -> Self {
        TaskCell(self.0.clone())
    }
}

impl<Settings> fmt::Debug for TaskCell<Settings> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TaskCell").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use lamma_world::Shipped;

    use crate::run::user_world::UserWorld;
    use crate::run::world::WorldSource;

    #[test]
    fn no_question_reads_the_files_again() {
        let folder = std::env::temp_dir().join(format!("lamma-loaded-task-{}", std::process::id()));
        Shipped::ALL[0].write(&folder, 2, 2, 0).unwrap();
        let mut source = WorldSource::of_world(UserWorld::folder(&folder).unwrap(), None).unwrap();
        std::fs::remove_dir_all(&folder).unwrap();

        let copy = source.clone();
        assert!(copy.world(0).is_ok() && copy.timing().is_ok() && copy.constraints().is_ok());
        source.forget_files();
        assert!(source.world(0).is_err());
    }
}

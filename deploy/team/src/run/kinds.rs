//! The kinds of a run's robots, which faults can name.

use std::collections::BTreeSet;

use lamma_pddl::multi_agent::TeamTask;

use super::labels::WrittenNames;
use super::world::{World, WorldSource};
use crate::fault::{Kinds, Resolver, RobotSource};

/// The only kind in a household.
const HOUSEHOLD_KIND: &str = "robot";

impl RobotSource for WorldSource {
    fn names(&self) -> Vec<&str> {
        self.robot_names()
    }

    fn kinds(&self) -> Kinds<'_> {
        match self {
            WorldSource::Household(_) => [(HOUSEHOLD_KIND.into(), self.robot_names())].into(),
            // The run itself reports a world that cannot be read. The seed changes only households.
            _ if let Ok(World::Team(task)) = self.world(0) => kinds_in(&task, &self.robot_names()),
            _ => Kinds::new(),
        }
    }

    /// In a site, these are the types between `robot` and the kinds.
    fn generated_kinds(&self) -> Vec<String> {
        let Some(world) = self.user_world().ok().flatten().filter(|world| world.is_site()) else {
            return Vec::new();
        };
        let types = &world.task.domain.types;
        let parents = BTreeSet::from_iter(types.iter().flat_map(|it| &it.types));
        let between = types.iter().filter(|it| parents.contains(&it.name) && it.types != ["object"]);
        between.map(|it| it.name.as_str().to_lowercase()).collect()
    }

    fn resolver(&self) -> Resolver {
        let names = WrittenNames::of(self);
        Box::new(move |fault| names.resolved_in_fault(fault))
    }
}

fn kinds_in<'a>(task: &TeamTask, robots: &[&'a str]) -> Kinds<'a> {
    let mut kinds = Kinds::new();
    for robot in robots {
        let objects = task.objects.iter().chain(&task.domain.constants);
        let mut open = Vec::from_iter(objects.filter(|it| it.name == *robot).flat_map(|it| &it.types));
        let mut seen = BTreeSet::new();
        while let Some(kind) = open.pop() {
            if *kind != "object" && seen.insert(kind) {
                kinds.entry(kind.as_str().to_lowercase()).or_default().push(robot);
                open.extend(task.domain.types.iter().filter(|it| it.name == *kind).flat_map(|it| &it.types));
            }
        }
    }
    kinds
}

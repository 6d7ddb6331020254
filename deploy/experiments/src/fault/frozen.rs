//! The tasks of the frozen suites. They travel with the program: whoever has it has them.

use std::path::{Path, PathBuf};

use lamma_team::error::Failure;
use lamma_world::Shipped;

/// The faults of suite 1, each for itself: every single death, one fault of each other kind drawn by the
/// seed, and bad links.
pub const FAULTS_1: [&str; 8] = [
    "kill each before every",
    "kill any before random back 500ms",
    "pause any before random for 1s",
    "fail any at random",
    "disturb any before random",
    "loss 10%",
    "loss 30%",
    "duplicate 50%",
];

/// Suite 1: the tasks, as they were when it was frozen.
const TASKS_1: &str = include_str!("suite-1.jsonl");

/// The faults of suite 2, all at logical times. The lines of one entry happen in one run.
pub const FAULTS_2: [&[&str]; 10] = [
    &[KILL],
    &[KILL, KILL],
    &[FAIL],
    &[FAIL, FAIL, FAIL],
    &[DISTURB],
    &[KILL, FAIL, DISTURB],
    &["household: unable any PutObject at time random"],
    &["warehouse: unable any load at time random"],
    &["assembly: unable any drive at time random"],
    &["hospital: disturb any at time random set (= (charge ?r) 10)"],
];
const KILL: &str = "kill any at time random";
const FAIL: &str = "fail any at time random";
const DISTURB: &str = "disturb any at time random";

/// How many seeds suite 2 has. They draw the faults, and the household's objects.
pub const SEEDS_2: u64 = 3;

/// The tasks of suite 2.
pub const TASKS_2: [FrozenTask; 9] = [
    FrozenTask::Household(4),
    FrozenTask::Household(8),
    FrozenTask::World(Shipped::Warehouse, 4, 8),
    FrozenTask::World(Shipped::Warehouse, 16, 32),
    FrozenTask::World(Shipped::Warehouse, 100, 100),
    FrozenTask::World(Shipped::Hospital, 4, 6),
    FrozenTask::World(Shipped::Hospital, 12, 12),
    FrozenTask::World(Shipped::Assembly, 10, 8),
    FrozenTask::World(Shipped::Assembly, 30, 20),
];
const HOUSEHOLD_GOAL: &str = "(and (in Tomato_1 Fridge_1) (in Lettuce_1 Fridge_1) (in Mug_1 SinkBasin_1) (in Apple_1 GarbageCan_1) (not (toggled LightSwitch_1)))";

/// A task of suite 2.
#[derive(Clone, Copy, Debug)]
pub enum FrozenTask {
    /// So many robots in a kitchen.
    Household(usize),
    /// A shipped world with so many robots and goals.
    World(Shipped, usize, usize),
}

impl FrozenTask {
    /// Its name in tables.
    pub fn name(self) -> String {
        match self {
            FrozenTask::Household(robots) => format!("household-{robots}"),
            FrozenTask::World(world, robots, _) => format!("{world}-{robots}"),
        }
    }

    /// The task as arguments of `lamma run`. A world is written below `.lamma`, where a resumed run finds it again.
    pub fn arguments(self) -> Result<Vec<String>, Failure> {
        match self {
            FrozenTask::Household(robots) => Ok(vec![
                "--scene=FloorPlan6".into(),
                format!("--team={robots}"),
                format!("--goal={HOUSEHOLD_GOAL}"),
            ]),
            FrozenTask::World(world, robots, goals) => {
                let folder = Path::new(".lamma/suite-2").join(self.name());
                world.write_frozen(&folder, robots, goals, 0)?;
                Ok(vec![format!("--world={}", folder.display())])
            }
        }
    }
}

/// The tasks of a suite as a file, while this is kept.
pub struct Unpacked(PathBuf);

impl Unpacked {
    /// Of the suite that `tasks` names; None if it names a file.
    pub fn of(tasks: &str) -> Result<Option<Unpacked>, Failure> {
        if tasks != "suite-1" || Path::new(tasks).exists() {
            return Ok(None);
        }
        let file = std::env::temp_dir().join(format!("lamma-{tasks}-{}.jsonl", std::process::id()));
        std::fs::write(&file, TASKS_1).map_err(|e| Failure::io("write", &file, &e))?;
        Ok(Some(Unpacked(file)))
    }

    /// Where it is.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Unpacked {
    fn drop(&mut self) {
        // If it stays, it takes a few kilobytes until the host starts again.
        let _ = std::fs::remove_file(&self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A checksum of a world's PDDL, apart from comments and layout.
    fn checksum(folder: &Path) -> u32 {
        let own = std::fs::read_dir(folder.join("robots")).into_iter().flatten();
        let mut own: Vec<PathBuf> = own.map(|entry| entry.unwrap().path()).collect();
        own.sort();
        let mut sum = crc32fast::Hasher::new();
        for file in [folder.join("domain.pddl"), folder.join("problem.pddl")].into_iter().chain(own) {
            for line in std::fs::read_to_string(file).unwrap().lines() {
                let code = line.split(';').next().unwrap_or_default();
                code.split_whitespace().for_each(|word| sum.update(word.as_bytes()));
            }
        }
        sum.finalize()
    }

    /// Published results depend on these. Before a shipped world changes, store its present files for the suite.
    #[test]
    fn the_worlds_of_suite_2_never_change() {
        let sum = |task: &FrozenTask| {
            let FrozenTask::World(world, robots, goals) = *task else { return None };
            let folder = tempfile::tempdir().unwrap();
            world.write_frozen(folder.path(), robots, goals, 0).unwrap();
            Some(checksum(folder.path()))
        };
        assert_eq!(
            TASKS_2.iter().filter_map(sum).collect::<Vec<_>>(),
            [0x1baab547, 0x5b19d13a, 0xc54154c3, 0x437d6f28, 0xc4198612, 0xb19d1f4c, 0x52f34248]
        );
    }
}

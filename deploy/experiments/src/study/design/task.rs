//! Reads the `[task]` section of a study, with one level of each factor that is about the task, into a `Task`: where
//! the worlds come from, and what the team is asked. A worker process later makes a world of it for each seed.

use std::collections::BTreeMap;

use lamma_domains::nearest;
use lamma_world::DEFAULT_ROBOTS;
use serde::{Deserialize, Serialize};

use super::file::{Entry, StudyFile, items, label};
use super::placeholders::placeholders;

/// The keys that say where the worlds come from. A task has one of them.
const SOURCES: [&str; 7] = ["example", "map", "site", "world", "tasks", "scene", "generator"];

const SAME_MAP: &str = "same_map";

/// The other keys of a task.
const DETAILS: [&str; 15] = [
    "robots",
    SAME_MAP,
    "goals",
    "goals_per_robot",
    "instruction",
    "goal",
    "agent_type",
    "team",
    "robot",
    "only",
    "goals_given",
    "fleet",
    "robot_size",
    "controlled",
    "largest_part",
];

/// The placeholders of a generator that the study fills itself.
pub const FOLDER: &str = "folder";
pub const SEED: &str = "seed";

pub fn keys() -> impl Iterator<Item = &'static str> {
    SOURCES.into_iter().chain(DETAILS)
}

/// The source of the worlds and the mission, for one combination of the factors' levels.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Task {
    pub source: Source,
    pub instruction: Option<String>,
    pub goal: Option<String>,
    pub agent_types: Vec<String>,
    /// Only so many of the world's robots take part.
    pub first_robots: Option<usize>,
}

/// Where a task's worlds come from.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Source {
    Example {
        name: String,
        robots: usize,
        goals: usize,
    },
    Map(Map),
    /// A site file.
    Site(String),
    World(String),
    /// A task file.
    Tasks {
        file: String,
        only: Option<String>,
        goals_given: bool,
    },
    Scene {
        name: String,
        team: Vec<String>,
        robot: Vec<String>,
    },
    /// A shell command, with the values of its placeholders.
    Generator {
        command: String,
        values: BTreeMap<String, String>,
    },
}

/// The options of `lamma new --map`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Map {
    pub file: String,
    pub robots: Option<usize>,
    pub goals: Option<usize>,
    pub fleets: Vec<String>,
    pub robot_size: Option<f64>,
    pub is_controlled: bool,
    pub keeps_largest_part: bool,
}

/// The entries of `[task]` that have not been read yet. Any that is left at the end is an error.
struct Settings<'a> {
    file: &'a StudyFile,
    unused: BTreeMap<String, &'a Entry>,
}

type Result<T> = std::result::Result<T, lamma_team::error::Failure>;

impl Settings<'_> {
    fn take<T>(
        &mut self,
        key: &str,
        expected: &str,
        read: fn(&toml::Value) -> Option<T>,
    ) -> Result<Option<T>> {
        let Some(Entry { name, value, line }) = self.unused.remove(key) else { return Ok(None) };
        read(value)
            .map(Some)
            .ok_or_else(|| self.file.error(*line, format!("`{name}` takes {expected}, not {value}")))
    }

    fn text(&mut self, key: &str) -> Result<Option<String>> {
        let hint = "a single value (to use several, make it a factor)";
        self.take(key, hint, |value| (!value.is_array() && !value.is_table()).then(|| label(value)))
    }

    fn list(&mut self, key: &str) -> Result<Vec<String>> {
        Ok(self
            .take(key, "a list", |value| Some(items(value).iter().map(label).collect()))?
            .unwrap_or_default())
    }

    fn count(&mut self, key: &str) -> Result<Option<usize>> {
        self.take(key, "a whole number of at least 1", |value| {
            label(value).parse().ok().filter(|count| *count > 0)
        })
    }

    fn size(&mut self, key: &str) -> Result<Option<f64>> {
        let read = |value: &toml::Value| {
            label(value).parse().ok().filter(|size: &f64| size.is_finite() && *size > 0.0)
        };
        self.take(key, "a positive number", read)
    }

    fn flag(&mut self, key: &str) -> Result<bool> {
        Ok(self.take(key, "true or false", toml::Value::as_bool)?.unwrap_or(false))
    }

    /// The numbers of robots and of goals, as far as they are given.
    fn robots_and_goals(&mut self) -> Result<(Option<usize>, Option<usize>)> {
        if let (Some(_), Some(each)) = (self.unused.get("goals"), self.unused.get("goals_per_robot")) {
            return Err(self.file.error(each.line, "specify either `goals` or `goals_per_robot`"));
        }
        let robots = self.count("robots")?;
        let Some(each) = self.size("goals_per_robot")? else { return Ok((robots, self.count("goals")?)) };
        let robots = robots.unwrap_or(DEFAULT_ROBOTS);
        Ok((Some(robots), Some((robots as f64 * each).ceil() as usize)))
    }

    fn generator(&mut self, command: String, line: usize) -> Result<Source> {
        let names = Vec::from_iter(placeholders(&command).into_iter().map(|(name, _)| name));
        if !names.iter().any(|name| name == FOLDER) {
            return Err(self.file.error(
                line,
                "the generator command must contain `{folder}`, the placeholder for the folder \
                    to write the world to",
            ));
        }
        let mut values = BTreeMap::new();
        for name in names.into_iter().filter(|name| name != FOLDER && name != SEED) {
            if let Some(value) = self.text(&name)? {
                values.insert(name, value);
            } else if !values.contains_key(&name) {
                let what =
                    format!("the generator's `{{{name}}}` has no value: set one under [factors] or [task]");
                return Err(self.file.error(line, what));
            }
        }
        Ok(Source::Generator { command, values })
    }

    fn source(&mut self, key: &str, line: usize) -> Result<Source> {
        let name = self.text(key)?.unwrap_or_default();
        Ok(match key {
            "example" => {
                name.parse::<lamma_world::Shipped>().map_err(|why| self.file.error(line, why))?;
                let (robots, goals) = self.robots_and_goals()?;
                let robots = robots.unwrap_or(DEFAULT_ROBOTS);
                Source::Example { name, robots, goals: goals.unwrap_or(robots) }
            }
            "map" => {
                let (robots, goals) = self.robots_and_goals()?;
                Source::Map(Map {
                    file: name,
                    robots,
                    goals,
                    fleets: self.list("fleet")?,
                    robot_size: self.size("robot_size")?,
                    is_controlled: self.flag("controlled")?,
                    keeps_largest_part: self.flag("largest_part")?,
                })
            }
            "site" => Source::Site(name),
            "world" => Source::World(name),
            "tasks" => {
                Source::Tasks { file: name, only: self.text("only")?, goals_given: self.flag("goals_given")? }
            }
            "scene" => {
                let mut team = self.list("team")?;
                if team.is_empty() {
                    team.extend(self.count("robots")?.map(|robots| robots.to_string()));
                }
                Source::Scene { name, team, robot: self.list("robot")? }
            }
            _ => self.generator(name, line)?,
        })
    }
}

impl Task {
    /// The task that the entries of `[task]` describe, with one level of each factor that is about the task.
    pub fn of(file: &StudyFile, levels: &[Entry]) -> Result<Task> {
        let unused = file.task.iter().chain(levels).map(|entry| (entry.key(), entry)).collect();
        let mut settings = Settings { file, unused };
        let given =
            Vec::from_iter(SOURCES.into_iter().filter_map(|key| Some((key, settings.unused.get(key)?.line))));
        let [(kind, line)] = given[..] else {
            let line = given.last().map(|(_, line)| *line).or(file.task.first().map(|entry| entry.line));
            return Err(
                file.error(line.unwrap_or(1), format!("[task] needs exactly one of {}", SOURCES.join(", ")))
            );
        };
        let source = settings.source(kind, line)?;
        let mut task =
            Task { source, instruction: None, goal: None, agent_types: Vec::new(), first_robots: None };
        if !matches!(task.source, Source::Tasks { .. }) {
            task.instruction = settings.text("instruction")?;
            task.goal = settings.text("goal")?;
        }
        if matches!(task.source, Source::World(_) | Source::Generator { .. }) {
            task.agent_types = settings.list("agent_type")?;
        }
        if matches!(task.source, Source::Site(_) | Source::World(_) | Source::Generator { .. }) {
            task.first_robots = settings.count("robots")?;
        }
        if !matches!(task.source, Source::Tasks { .. }) && settings.flag(SAME_MAP)? {
            task.use_world_of(largest_team(file));
        }
        let Some((key, Entry { name, line, .. })) = settings.unused.pop_first() else { return Ok(task) };
        if keys().any(|known| known == key) {
            return Err(file.error(*line, format!("`{name}` cannot be used with this `{kind}`: remove it")));
        }
        let hint = nearest::hint(&key, keys());
        Err(file.error(
            *line,
            format!("[task] has no key `{name}`; options of `lamma run` go under [factors]{hint}"),
        ))
    }

    /// Has a smaller team work in the world that is generated for so many robots. The other sources have one map anyway.
    fn use_world_of(&mut self, largest: usize) {
        match &mut self.source {
            Source::Example { robots, .. } if *robots < largest => {
                self.first_robots = Some(std::mem::replace(robots, largest));
            }
            Source::Generator { values, .. } => {
                let own = values.get("robots").and_then(|robots| robots.parse().ok());
                if let Some(own) = own.filter(|own| *own < largest) {
                    self.first_robots = Some(own);
                    values.insert("robots".into(), largest.to_string());
                }
            }
            _ => {}
        }
    }
}

/// Whether a study generates worlds for several team sizes, and does not say whether they share a map.
pub fn leaves_maps_open(file: &StudyFile) -> bool {
    let has = |key: &str| file.task.iter().chain(&file.factors).any(|entry| entry.key() == key);
    let has_sizes = file.factors.iter().any(|entry| entry.key() == "robots" && items(&entry.value).len() > 1);
    has_sizes && (has("example") || has("generator")) && !has(SAME_MAP)
}

/// Writes the default into the study, so that its folder says which maps its runs have.
pub fn share_map(file: &mut StudyFile) {
    file.task.push(Entry { name: SAME_MAP.into(), value: true.into(), line: 1 });
}

/// Whether a study's shared map is for a larger team than any of an `earlier` form of the study.
pub fn outgrows_map(file: &StudyFile, earlier: &StudyFile) -> bool {
    let is_shared =
        file.task.iter().any(|entry| entry.key() == SAME_MAP && entry.value.as_bool() == Some(true));
    is_shared && largest_team(file) > largest_team(earlier)
}

/// The highest level of the factor `robots`, or 0 without that factor.
fn largest_team(file: &StudyFile) -> usize {
    let levels = file.factors.iter().filter(|entry| entry.key() == "robots").flat_map(|it| items(&it.value));
    levels.filter_map(|level| label(level).parse().ok()).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn task(text: &str) -> Result<Task> {
        Task::of(&StudyFile::parse(Path::new("s.toml"), &format!("[task]\n{text}"))?, &[])
    }

    #[test]
    fn goals_grow_with_the_team_and_a_generator_takes_only_what_it_names() {
        let example = task("example = 'hospital'\nrobots = 5\ngoals-per-robot = 1.5").unwrap();
        assert!(matches!(example.source, Source::Example { robots: 5, goals: 8, .. }));
        let made =
            task("generator = 'make ${HOME} {folder} {mix} {mix} {1}'\nmix = 0.5\nrobots = 3").unwrap();
        assert!(matches!(made.source, Source::Generator { values, .. } if values.len() == 1));
        assert_eq!(made.first_robots, Some(3));
    }

    #[test]
    fn with_the_same_map_a_smaller_team_keeps_its_goals_in_the_world_of_the_largest() {
        let smaller = |source: &str| {
            let text = format!("[task]\n{source}\nsame_map = true\n[factors]\nrobots = [9, 2]");
            let file = StudyFile::parse(Path::new("s.toml"), &text).unwrap();
            Task::of(&file, &[Entry { value: 2.into(), ..file.factors[0].clone() }]).unwrap()
        };
        let example = smaller("example = 'warehouse'\ngoals_per_robot = 2");
        assert!(matches!(example.source, Source::Example { robots: 9, goals: 4, .. }));
        let made = smaller("generator = 'make {folder} {robots}'");
        assert!(matches!(made.source, Source::Generator { values, .. } if values["robots"] == "9"));
        assert_eq!([example.first_robots, made.first_robots], [Some(2); 2]);
    }

    #[test]
    fn mistakes_are_named_with_their_lines() {
        for (text, says) in [
            ("robots = 2", "exactly one of"),
            ("example = 'warehouse'\nrobbots = 2", "line 3: [task] has no key `robbots`"),
            ("example = 'warehouse'\nrobots = 0", "line 3: `robots` takes a whole number"),
            ("world = 'w'\ngoals = 2", "line 3: `goals` cannot be used with this `world`"),
            ("generator = 'make {folder} {size}'", "`{size}` has no value"),
            ("generator = 'make'", "must contain `{folder}`"),
        ] {
            assert!(task(text).is_err_and(|failure| failure.text.contains(says)), "{text}");
        }
    }
}

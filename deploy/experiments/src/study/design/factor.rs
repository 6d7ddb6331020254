//! Interprets the entries of `[factors]` and `[methods]` in a study's file. A factor's levels change the task, the
//! faults or an option of `lamma run`; a method is a named list of such options.

use std::collections::BTreeSet;

use lamma_domains::nearest;
use lamma_team::error::Failure;
use lamma_team::fault::hits_each_at_once;
use lamma_team::fault::sweep::{MOST_LINES, lists};
use toml::Value;

use super::file::{Entry, StudyFile, items, key_of, label};
use super::placeholders::{placeholders, placeholders_of_options};
use super::task;

const FAULTS: &str = "faults";
pub const ARRIVALS: &str = "arrivals";

/// The options that make a task longer, so that `random` is drawn for each of their levels.
pub const LENGTHENING: [&str; 2] = [ARRIVALS, "travel"];

/// The column of the factor `method`, since the study's own methods have that name.
const PLANNING_METHOD: &str = "planning_method";

/// The level of [`FAULTS`] that injects no fault.
const NO_FAULT: &str = "none";

/// Options of `lamma run` that a study sets for each run, or has a key for.
const SET_BY_STUDY: [&str; 15] = [
    "seed",
    "fault",
    "world",
    "scene",
    "team",
    "robot",
    "goal",
    "pddl",
    "codmap",
    "run_dir",
    "format",
    "no_record",
    "plan_file",
    "report",
    "confirm",
];

/// Options that change the task or inject faults. They may be factors, but no method may have its own.
const PART_OF_CASE: [&str; 6] = [ARRIVALS, "fault_bus", "events", "random_events", "travel", "agent_type"];

/// Columns of `runs.csv` and `pairs.csv` that a generator's placeholder might be named like.
const COLUMNS: &str = "seed method outcome verdict makespan steps run task case completed messages detector progress why \
                       alone partial baseline measure n ratio low high p difference deviations same_goal plan_stages \
                       lamma_version";

/// An option of `lamma run`.
#[derive(Clone)]
pub struct RunOption {
    /// Without the dashes in front.
    pub name: String,
    /// False for a switch.
    pub takes_value: bool,
}

pub struct Factor {
    /// As it is written.
    pub name: String,
    /// The name of each level in tables and figures.
    pub labels: Vec<String>,
    pub levels: Levels,
}

pub enum Levels {
    /// Entries that join those of `[task]`.
    Task(Vec<Entry>),
    /// The faults that come together in one run.
    Faults(Vec<Vec<String>>),
    /// Words for `lamma run`. There are none if the factor only fills a placeholder of the methods.
    Options(Vec<Vec<String>>),
}

pub struct Method {
    pub name: String,
    pub options: Vec<String>,
}

/// Whether the seed draws events for a run with these options, apart from the study's own faults.
pub fn draws_events(options: &[String]) -> bool {
    options.iter().any(|option| option.starts_with("--random-events") && option != "--random-events=0")
}

/// The options among some words, without their values.
fn flags(words: &[String]) -> impl Iterator<Item = &str> {
    words.iter().filter(|word| word.starts_with("--")).filter_map(|word| word.split('=').next())
}

/// The names of the placeholders in some entries.
fn placeholders_in<'a>(entries: impl Iterator<Item = &'a Entry>) -> Vec<String> {
    entries.flat_map(|entry| placeholders(&label(&entry.value))).map(|(name, _)| name).collect()
}

impl Factor {
    pub fn of(file: &StudyFile, entry: &Entry, options: &[RunOption]) -> Result<Factor, Failure> {
        let factor = Factor::read(file, entry, options).map_err(|what| file.error(entry.line, what))?;
        let (name, mut seen) = (&entry.name, BTreeSet::new());
        if factor.labels.is_empty() {
            return Err(file.error(
                entry.line,
                format!(
                    "`{name}` has no levels: add at least one, or \
                remove the factor"
                ),
            ));
        }
        match factor.labels.iter().find(|label| !seen.insert(*label)) {
            Some(label) => Err(file.error(entry.line, format!("`{name}` lists the level {label} twice"))),
            None => Ok(factor),
        }
    }

    fn read(file: &StudyFile, entry: &Entry, options: &[RunOption]) -> Result<Factor, String> {
        let (name, key, values) = (entry.name.clone(), entry.key(), items(&entry.value));
        if key == FAULTS {
            let levels: Vec<Vec<String>> =
                values.iter().map(fault_levels).collect::<Result<Vec<_>, _>>()?.concat();
            let label =
                |faults: &Vec<String>| if faults.is_empty() { NO_FAULT.into() } else { faults.join(" + ") };
            return Ok(Factor {
                name,
                labels: levels.iter().map(label).collect(),
                levels: Levels::Faults(levels),
            });
        }
        let labels = values.iter().map(label).collect();
        let placeholders =
            placeholders_in(file.task.iter().chain(&file.factors).filter(|entry| entry.key() == "generator"));
        let is_placeholder = key != task::SEED && key != task::FOLDER && placeholders.contains(&key);
        if is_placeholder || task::keys().any(|known| known == key) {
            if COLUMNS.split(' ').any(|column| column == key) {
                return Err(format!(
                    "the results already have a column `{key}`: give the generator's placeholder another \
                     name"
                ));
            }
            let entries = values.iter().map(|value| Entry { value: value.clone(), ..entry.clone() });
            return Ok(Factor { name, labels, levels: Levels::Task(entries.collect()) });
        }
        if SET_BY_STUDY.contains(&key.as_str()) {
            let hint = nearest::hint(&key, [FAULTS]);
            return Err(format!("the study sets `{name}` for each run, so it cannot be a factor{hint}"));
        }
        let Some(option) = options.iter().find(|option| key_of(&option.name) == key) else {
            let words = |method: &Entry| Vec::from_iter(items(&method.value).iter().map(label));
            if file.methods.iter().any(|method| placeholders_of_options(&words(method)).contains(&key)) {
                if COLUMNS.split(' ').any(|column| column == key) {
                    return Err(format!(
                        "the results already have a column `{key}`: give the placeholder another name"
                    ));
                }
                return Ok(Factor { name, labels, levels: Levels::Options(vec![Vec::new(); values.len()]) });
            }
            let known =
                placeholders.iter().chain(options.iter().map(|option| &option.name)).map(String::as_str);
            let own: Vec<&str> = task::keys().chain([FAULTS]).collect();
            let hint = nearest::hint(&key, own.into_iter().chain(known));
            return Err(format!(
                "`{name}` is not a factor: expected `faults`, a key of [task], a placeholder of the \
                 generator or of a method, or an option of `lamma run`{hint}"
            ));
        };
        let levels = values.iter().map(|value| option.words(value)).collect::<Result<_, _>>()?;
        let name = if key == "method" { PLANNING_METHOD.into() } else { name };
        Ok(Factor { name, labels, levels: Levels::Options(levels) })
    }
}

/// The levels that an item of `faults` stands for: one for each choice in its lists.
fn fault_levels(value: &Value) -> Result<Vec<Vec<String>>, String> {
    let mut levels: Vec<Vec<String>> = vec![Vec::new()];
    for fault in items(value).iter().map(label).filter(|fault| !fault.trim().eq_ignore_ascii_case(NO_FAULT)) {
        if !hits_each_at_once(&fault)
            && fault.split_whitespace().any(|word| word == "each" || word == "every")
        {
            return Err(format!(
                "`{fault}` expands to many runs, but a level must be a single run: choose faults randomly \
                 with `any` and `random`"
            ));
        }
        let choices = lists(&fault).map_err(|wrong| wrong.to_string())?;
        if levels.len() * choices.len() > MOST_LINES {
            return Err(format!("the lists in `{fault}` expand to too many faults: shorten them"));
        }
        let with =
            |level: &Vec<String>, choice: &String| [level.as_slice(), std::slice::from_ref(choice)].concat();
        levels = levels.iter().flat_map(|level| choices.iter().map(|choice| with(level, choice))).collect();
    }
    Ok(levels)
}

impl RunOption {
    /// The words that give it this value. `false` leaves any option out, and a list repeats it.
    fn words(&self, value: &Value) -> Result<Vec<String>, String> {
        let name = &self.name;
        match (value.as_bool(), self.takes_value) {
            (Some(false), _) => Ok(Vec::new()),
            _ if name == "without" && label(value).eq_ignore_ascii_case("none") => Ok(Vec::new()),
            (Some(true), false) => Ok(vec![format!("--{name}")]),
            (None, false) => {
                Err(format!("--{name} is a switch, so its levels are true or false, not {value}"))
            }
            (_, true) => Ok(items(value).iter().map(|item| format!("--{name}={}", label(item))).collect()),
        }
    }
}

impl Method {
    pub fn of(file: &StudyFile, entry: &Entry, factors: &[Factor]) -> Result<Method, Failure> {
        let (name, wrong) = (&entry.name, |what: String| Err(file.error(entry.line, what)));
        if name.trim().is_empty() || name.contains(char::is_control) {
            return wrong("a method's name must be one non-empty line".into());
        }
        let Some(words) = entry.value.as_array() else {
            return wrong(format!(
                "`{name}` must be a list of arguments, such as [\"--recovery\", \"replan\"]"
            ));
        };
        let options = Vec::from_iter(words.iter().map(label));
        for flag in flags(&options) {
            let key = key_of(flag);
            if SET_BY_STUDY.iter().chain(&PART_OF_CASE).any(|reserved| *reserved == key) {
                return wrong(format!(
                    "`{name}` cannot use {flag}: the study runs all methods on the same cases, which are \
                     defined under [task] and [factors]"
                ));
            }
            let is_it = |(factor, entry): (&Factor, &Entry)| {
                entry.key() == key && matches!(factor.levels, Levels::Options(_))
            };
            if factors.iter().zip(&file.factors).any(is_it) {
                return wrong(format!("{flag} is already a factor: remove it from `{name}`"));
            }
        }
        Ok(Method { name: name.clone(), options })
    }
}

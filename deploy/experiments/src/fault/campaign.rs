//! A campaign: the TOML file that gives a fault experiment's task, seeds, faults and recovery policies. This module
//! reads it, expands its lists and turns it into the `Plan` that `lamma fault` runs.
//!
//! An experiment that is given on the command line becomes a campaign too, so that the file in its folder repeats it.
//! An *arm* is one entry of `faults`: the faults that come together in one run.

pub(super) mod portable;

use std::collections::BTreeSet;
use std::fmt;
use std::path::Path;

use lamma_machine::machine::Recovery;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::sweep::{MOST_LINES, lists};
use serde::{Deserialize, Serialize};

use super::experiment::{Experiment, Plan, Subject, within_limit};
use super::stored;
use super::summary::Row;
use super::verdict::Verdict;
use crate::bench::suite::Unread;
use crate::statistics::quantile;

/// The default fault: each robot is killed before each of its steps, one kill per run.
pub const EVERY_DEATH: &str = "kill each before every";

/// The file. What is run is a household task, a world, a file of tasks, or PDDL files.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Campaign {
    /// An instruction, for a scene and a team or for a world.
    #[serde(default)]
    pub instruction: Option<String>,
    /// A PDDL goal instead.
    #[serde(default)]
    pub goal: Option<String>,
    /// A world's folder.
    #[serde(default)]
    pub world: Option<String>,
    /// See `instruction`.
    #[serde(default)]
    pub scene: Option<String>,
    /// See `instruction`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub team: Vec<String>,
    /// Robots that are not in the catalogue: `helper:GoTo+Pickup+Put:2.5`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub robot: Vec<String>,
    /// A file of tasks, one JSON object a line.
    #[serde(default)]
    pub tasks: Option<String>,
    /// Plan for the tasks' own goals instead of understanding their sentences.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub goals_given: bool,
    /// Only tasks whose id contains this.
    #[serde(default)]
    pub only: Option<String>,
    /// A domain and a problem.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pddl: Vec<String>,
    /// A folder with a domain and a problem for each agent.
    #[serde(default)]
    pub codmap: Option<String>,
    /// How many seeds, or which.
    #[serde(default)]
    pub seeds: Seeds,
    /// What is tried: each entry for itself; the faults of an inner list come together in one run.
    pub faults: Vec<Arm>,
    /// The recovery policies that each case runs under.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recovery: Vec<Recovery>,
    /// More options, as `lamma run` takes them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<String>,
    /// What must come out.
    #[serde(default)]
    pub expect: Option<Expect>,
    /// It repeats a stored experiment in which all tasks of a seed drew alike.
    #[serde(skip)]
    pub shares_draws: bool,
}

/// See [`Campaign::seeds`].
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(untagged, expecting = "a number of seeds, such as 20, or a list of them, such as [0, 7]")]
pub enum Seeds {
    /// So many, from 0.
    Count(u64),
    /// These.
    These(Vec<u64>),
}

impl Default for Seeds {
    fn default() -> Self {
        Seeds::These(vec![0])
    }
}

/// See [`Campaign::faults`].
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(
    untagged,
    expecting = "a fault, such as \"kill each before every\", or a list of faults that occur together"
)]
pub enum Arm {
    /// One.
    One(String),
    /// Several in one run.
    Together(Vec<String>),
}

/// Turns a campaign into a test.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Expect {
    /// At most so many runs are lost [default: 0].
    #[serde(default)]
    pub lost: usize,
    /// At most so many runs have a fault that did not land, that is, did not take place.
    #[serde(default)]
    pub not_landed: Option<usize>,
    /// The median makespan is at most so many times that of the clean runs.
    #[serde(default)]
    pub makespan: Option<f64>,
    /// From each fault to the next useful step it takes at most so many milliseconds.
    #[serde(default)]
    pub useful_within_ms: Option<f64>,
}

/// Turns a campaign's task and `options` into runs. The caller supplies it, because `options` are command-line words.
pub type Resolve = fn(&Campaign) -> Result<Tasks, Failure>;

/// The runs that a [`Resolve`] function makes of a campaign's task.
pub struct Tasks {
    /// What is run.
    pub subjects: Vec<Subject>,
    /// Over which transport.
    pub bus: Transport,
    /// Tasks of its file that could not be read.
    pub unread: Vec<Unread>,
}

/// What a campaign says, ready to be planned.
pub struct Program {
    /// What is tried.
    pub plan: Plan,
    /// Tasks of its file that could not be read.
    pub unread: Vec<Unread>,
    /// The campaign as a file that makes it again.
    pub text: String,
    /// What must come out.
    pub expect: Option<Expect>,
}

impl Expect {
    /// A message for each expectation that the experiment breaks.
    pub fn broken(&self, experiment: &Experiment, rows: &[Row<'_>], unread: usize) -> Vec<String> {
        let mut broken = Vec::new();
        let mut most = |what: &str, is: f64, may: f64| {
            if is > may {
                broken.push(format!("{what}: {is}, but expected at most {may}"));
            }
        };
        let count = |verdict| experiment.count(verdict) as f64;
        most("tasks not read", unread as f64, 0.0);
        most("runs lost or undecided", count(Verdict::Lost) + count(Verdict::Undecided), self.lost as f64);
        // Nothing excuses a broken invariant.
        most("runs unsafe", count(Verdict::Unsafe), 0.0);
        if let Some(may) = self.not_landed {
            most("faults not landed", count(Verdict::NotLanded), may as f64);
        }
        for row in rows {
            if let (Some(may), Some(is)) = (self.makespan, quantile(&row.ratios(), 0.5)) {
                most(&format!("{}: median makespan relative to the clean runs", row.line), is, may);
            }
            if let (Some(may), Some(is)) =
                (self.useful_within_ms, quantile(&row.times(|response| response.resumption), 1.0))
            {
                most(&format!("{}: time to the next useful step (ms)", row.line), is, may);
            }
        }
        if count(Verdict::Unharmed) + count(Verdict::Recovered) == 0.0 {
            broken.push("no run reached its goal, so nothing was tested".into());
        }
        broken
    }
}

impl Campaign {
    /// The campaign in a file, and its faults with the lists expanded.
    pub fn load(path: &Path) -> Result<(Campaign, Vec<Vec<String>>), Failure> {
        let text = lamma_pddl::read_text(path).map_err(|e| Failure::unreadable(path, &e))?;
        let bad = |what: &dyn fmt::Display| Failure::bad_input(format!("{}: {what}", path.display()));
        let mut campaign: Campaign = toml::from_str(&text).map_err(|e| bad(&e.to_string().trim_end()))?;
        portable::point_to_copies(&mut campaign, path);
        campaign.shares_draws = stored::shares_draws(path);
        // The parser gives no position for a value of an untagged enum, so the fault's text is searched for.
        let line = |fault: &str| 1 + text.find(fault).map_or(0, |at| text[..at].matches('\n').count());
        let mut arms = vec![];
        for arm in &campaign.faults {
            let mut together: Vec<Vec<String>> = vec![Vec::new()];
            let faults = match arm {
                Arm::One(one) => std::slice::from_ref(one),
                Arm::Together(several) => several.as_slice(),
            };
            for fault in faults {
                let choices =
                    lists(fault).map_err(|wrong| bad(&format_args!("line {}: {wrong}", line(fault))))?;
                let with = |before: &Vec<String>| -> Vec<Vec<String>> {
                    choices
                        .iter()
                        .map(|choice| [before.as_slice(), std::slice::from_ref(choice)].concat())
                        .collect()
                };
                if arms.len() + together.len() * choices.len() > MOST_LINES {
                    return Err(bad(&format_args!(
                        "line {}: the lists expand to more than {MOST_LINES} faults: shorten them",
                        line(fault)
                    )));
                }
                together = together.iter().flat_map(with).collect();
            }
            arms.extend(together.into_iter().filter(|faults| !faults.is_empty()));
        }
        if arms.is_empty() {
            return Err(bad(
                &"`faults` is empty: list the faults to inject, such as \"kill each before every\"",
            ));
        }
        Ok((campaign, arms))
    }

    /// Checks the whole and reads what it names.
    pub fn program(&self, mut arms: Vec<Vec<String>>, resolve: Resolve) -> Result<Program, Failure> {
        let mut seeds = match &self.seeds {
            Seeds::Count(count) => {
                within_limit(usize::try_from(*count).unwrap_or(usize::MAX))?;
                (0..*count).collect()
            }
            Seeds::These(seeds) => seeds.clone(),
        };
        if seeds.is_empty() {
            return Err(Failure::bad_input("`seeds` is empty: specify a number of seeds, or a list of them"));
        }
        let Tasks { subjects, bus, unread } = resolve(self)?;
        let mut policies = self.recovery.clone();
        if policies.is_empty() {
            policies.extend(subjects.first().map(|subject| subject.spec.options.coordinator.recovery));
        }
        once_each("seeds", &mut seeds, |seed| *seed);
        once_each("faults", &mut arms, Clone::clone);
        once_each("recovery", &mut policies, ToString::to_string);
        let text = self.text(&arms, &seeds)?;
        // The frozen suites are no files, and never change.
        let draws_by_task =
            !self.shares_draws && self.tasks.as_ref().is_some_and(|it| Path::new(it).is_file());
        Ok(Program {
            plan: Plan { subjects, seeds, arms, policies, bus, draws_by_task },
            text,
            expect: self.expect.clone(),
            unread,
        })
    }

    /// The campaign as a file. Paths are absolute, so that it can be run from anywhere.
    fn text(&self, arms: &[Vec<String>], seeds: &[u64]) -> Result<String, Failure> {
        let faults = arms.iter().cloned().map(Arm::Together).collect();
        let mut file = Campaign { seeds: Seeds::These(seeds.to_vec()), faults, ..self.clone() };
        for path in file.pddl.iter_mut().chain(&mut file.tasks).chain(&mut file.codmap).chain(&mut file.world)
        {
            if let Some(whole) = std::path::absolute(&*path).ok().filter(|whole| whole.exists()) {
                *path = whole.display().to_string();
            }
        }
        toml::to_string(&file)
            .map_err(|e| Failure::bad_input(format!("cannot serialise the campaign as TOML: {e}")))
    }
}

/// Drops repetitions: the same run again is no further sample.
fn once_each<T, K: Ord>(what: &str, items: &mut Vec<T>, key: impl Fn(&T) -> K) {
    let (given, mut seen) = (items.len(), BTreeSet::new());
    items.retain(|item| seen.insert(key(item)));
    if items.len() < given {
        eprintln!(
            "warning: `{what}` has duplicate entries; each of the {} distinct entries is run once",
            items.len()
        );
    }
}

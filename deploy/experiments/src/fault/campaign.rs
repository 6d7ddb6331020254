//! A campaign: what is run, with which seeds, and what is done to it, as a file says it.
//!
//! Every experiment is one, also that of a single line: the file in its folder makes it again.

use std::fmt;
use std::path::Path;

use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::sweep::lists;
use serde::{Deserialize, Serialize};

use super::experiment::{Experiment, Subject};
use super::summary::Row;
use super::verdict::Verdict;
use crate::statistics::quantile;

/// What is tried when nobody says otherwise: every single death.
pub const EVERY_DEATH: &str = "kill each before every";

/// The file. What is run is one of an instruction, a file of tasks, and PDDL.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Campaign {
    /// An instruction, with a scene and a team.
    #[serde(default)]
    pub instruction: Option<String>,
    /// See `instruction`.
    #[serde(default)]
    pub scene: Option<String>,
    /// See `instruction`.
    #[serde(default)]
    pub team: Vec<String>,
    /// Robots that are not in the catalogue: `helper:GoTo+Pickup+Put:2.5`.
    #[serde(default)]
    pub robot: Vec<String>,
    /// A file of tasks, one JSON object a line.
    #[serde(default)]
    pub tasks: Option<String>,
    /// Plan for the tasks' own goals instead of understanding their sentences.
    #[serde(default)]
    pub goals_given: bool,
    /// Only tasks whose id contains this.
    #[serde(default)]
    pub only: Option<String>,
    /// A domain and a problem.
    #[serde(default)]
    pub pddl: Vec<String>,
    /// A folder with a domain and a problem for each agent.
    #[serde(default)]
    pub codmap: Option<String>,
    /// How many seeds, or which.
    #[serde(default)]
    pub seeds: Seeds,
    /// What is tried: each entry for itself; the faults of an inner list come together in one run.
    pub faults: Vec<Arm>,
    /// More options, as `lamma run` takes them.
    #[serde(default)]
    pub options: Vec<String>,
    /// What must come out.
    #[serde(default)]
    pub expect: Option<Expect>,
}

/// See [`Campaign::seeds`].
#[derive(Clone, Debug, Deserialize)]
#[serde(untagged, expecting = "a number of seeds, such as 20, or a list of them, such as [0, 7]")]
pub enum Seeds {
    /// So many, from 0.
    Count(u32),
    /// These.
    These(Vec<u64>),
}

impl Default for Seeds {
    fn default() -> Self {
        Seeds::These(vec![0])
    }
}

/// See [`Campaign::faults`].
#[derive(Clone, Debug, Deserialize)]
#[serde(
    untagged,
    expecting = "a fault, such as \"kill each before every\", or a list of faults that come together"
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
    /// At most so many faults have not landed.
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
pub type Resolve = fn(&Campaign) -> Result<(Vec<Subject>, Transport), Failure>;

/// What a campaign says, ready to be planned.
pub struct Program {
    /// What is run.
    pub subjects: Vec<Subject>,
    /// Over which transport.
    pub bus: Transport,
    /// With which seeds.
    pub seeds: Vec<u64>,
    /// What is tried.
    pub arms: Vec<Vec<String>>,
    /// The campaign as a file that makes it again.
    pub text: String,
    /// What must come out.
    pub expect: Option<Expect>,
}

impl Expect {
    /// What did not come out as it must.
    pub fn broken(&self, experiment: &Experiment, rows: &[Row]) -> Vec<String> {
        let mut broken = Vec::new();
        let mut most = |what: &str, is: f64, may: f64| {
            if is > may {
                broken.push(format!("{what}: {is}, and at most {may} is expected"));
            }
        };
        let count = |verdict| experiment.count(verdict) as f64;
        most("runs lost", count(Verdict::Lost), self.lost as f64);
        // Nothing excuses a broken invariant.
        most("runs unsafe", count(Verdict::Unsafe), 0.0);
        if let Some(may) = self.not_landed {
            most("faults not landed", count(Verdict::NotLanded), may as f64);
        }
        for row in rows {
            if let (Some(may), Some(is)) = (self.makespan, quantile(&row.ratios, 0.5)) {
                most(&format!("{}: median makespan by the clean runs'", row.line), is, may);
            }
            if let (Some(may), Some(is)) = (self.useful_within_ms, quantile(&row.useful, 1.0)) {
                most(&format!("{}: ms to the next useful step", row.line), is, may);
            }
        }
        broken
    }
}

impl Campaign {
    /// Reads a file; errors show the line.
    pub fn read(path: &Path, resolve: Resolve) -> Result<Program, Failure> {
        let text = std::fs::read_to_string(path).map_err(|e| Failure::unreadable(path, &e))?;
        let text = text.trim_start_matches('\u{feff}');
        let bad = |what: &dyn fmt::Display| Failure::bad_input(format!("{}: {what}", path.display()));
        let campaign: Campaign = toml::from_str(text).map_err(|e| bad(&e.to_string().trim_end()))?;
        // The parser does not tell where a value of one of several forms stands; the fault itself does.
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
                together = together.iter().flat_map(with).collect();
            }
            arms.extend(together.into_iter().filter(|faults| !faults.is_empty()));
        }
        if arms.is_empty() {
            return Err(bad(&"`faults` is empty: name what is tried, such as \"kill each before every\""));
        }
        campaign.program(arms, resolve)
    }

    /// Checks the whole and reads what it names.
    pub fn program(&self, arms: Vec<Vec<String>>, resolve: Resolve) -> Result<Program, Failure> {
        let seeds = match &self.seeds {
            Seeds::Count(count) => (0..u64::from(*count)).collect(),
            Seeds::These(seeds) => seeds.clone(),
        };
        if seeds.is_empty() {
            return Err(Failure::bad_input("`seeds` is empty: give a number of seeds, or a list of them"));
        }
        let (subjects, bus) = resolve(self)?;
        let text = self.text(&arms, &seeds);
        Ok(Program { subjects, bus, seeds, arms, text, expect: self.expect.clone() })
    }

    /// The campaign as a file. Paths are whole, so that it can be run from anywhere.
    fn text(&self, arms: &[Vec<String>], seeds: &[u64]) -> String {
        #[derive(Serialize)]
        struct File<'a> {
            #[serde(skip_serializing_if = "Option::is_none")]
            instruction: Option<&'a String>,
            #[serde(skip_serializing_if = "Option::is_none")]
            scene: Option<&'a String>,
            #[serde(skip_serializing_if = "<[String]>::is_empty")]
            team: &'a [String],
            #[serde(skip_serializing_if = "<[String]>::is_empty")]
            robot: &'a [String],
            #[serde(skip_serializing_if = "Option::is_none")]
            tasks: Option<String>,
            #[serde(skip_serializing_if = "std::ops::Not::not")]
            goals_given: bool,
            #[serde(skip_serializing_if = "Option::is_none")]
            only: Option<&'a String>,
            #[serde(skip_serializing_if = "Vec::is_empty")]
            pddl: Vec<String>,
            #[serde(skip_serializing_if = "Option::is_none")]
            codmap: Option<String>,
            seeds: &'a [u64],
            faults: &'a [Vec<String>],
            #[serde(skip_serializing_if = "<[String]>::is_empty")]
            options: &'a [String],
            #[serde(skip_serializing_if = "Option::is_none")]
            expect: Option<&'a Expect>,
        }
        let whole = |path: &String| {
            std::path::absolute(path).map_or_else(|_| path.clone(), |path| path.display().to_string())
        };
        let file = File {
            instruction: self.instruction.as_ref(),
            scene: self.scene.as_ref(),
            team: &self.team,
            robot: &self.robot,
            tasks: self
                .tasks
                .as_ref()
                .map(|tasks| if Path::new(tasks).exists() { whole(tasks) } else { tasks.clone() }),
            goals_given: self.goals_given,
            only: self.only.as_ref(),
            pddl: self.pddl.iter().map(whole).collect(),
            codmap: self.codmap.as_ref().map(whole),
            seeds,
            faults: arms,
            options: &self.options,
            expect: self.expect.as_ref(),
        };
        // Plain data: it can always be written.
        toml::to_string(&file).unwrap_or_default()
    }
}

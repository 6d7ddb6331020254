//! Notices that a user's allocator or planner has changed between two starts of a study. The modules, weights and binaries
//! that a program loads cannot be listed, so one of its kept runs is made again, and must come out the same.

use std::collections::{BTreeMap, BTreeSet};

use lamma_team::error::Failure;
use lamma_team::fault::grammar::Fault;
use lamma_team::text::plain;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::design::{Design, Planned, values_of};
use super::numbering::Numbering;
use super::worker::case::Case;
use crate::engine::deviations::RunRecord;
use crate::fault::observation::Observation;

/// Begins the key of a [`Repetition`] in the log.
pub const KEY: &str = "repetition ";

/// What a check has shown. The texts are sentences for the study's answer.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Repetition {
    /// The run came out the same, or all runs were made at once.
    Same,
    Differs(String),
    /// No kept run can be expected to come out the same.
    Unchecked(String),
}

/// The runs of one method with the same commands.
pub struct Program<'a> {
    /// The method's, in quotes.
    pub name: String,
    /// It has the number of runs, so that each growth is checked once.
    pub key: String,
    /// Those that an earlier start of the study has made, the oldest first.
    pub kept: Vec<(usize, &'a Observation)>,
}

/// The commands of the allocator and the planners among some options.
fn commands(options: &[String]) -> Vec<String> {
    let mut commands = values_of(options, "--allocator");
    commands.retain(|allocator| allocator.starts_with("command:"));
    commands.extend(values_of(options, "--planner"));
    commands
}

/// The programs of these runs, which should be all that this version of lamma has made: another one's may differ anyway.
pub fn programs<'a>(
    design: &Design,
    numbering: &Numbering<'_>,
    runs: impl Iterator<Item = (usize, &'a Observation)>,
    is_kept: &dyn Fn(usize) -> bool,
) -> Vec<Program<'a>> {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (run, observation) in runs {
        let commands = commands(&design.options(&design.run(run).cell));
        if !commands.is_empty() {
            groups.entry((design.method_of(run), commands)).or_default().push((run, observation));
        }
    }
    let mut programs = Vec::new();
    for ((method, commands), mut kept) in groups {
        let key = format!("{KEY}{}", json!([method, commands, kept.len()]));
        kept.retain(|(run, _)| is_kept(*run));
        kept.sort_by_key(|(run, _)| numbering.run(*run));
        programs.push(Program { name: format!("“{}”", plain(method)), key, kept });
    }
    programs
}

/// Whether the host had no part in how a run went.
fn is_logical(observation: &Observation) -> bool {
    !observation.cut_short && observation.disturbance().is_none()
}

/// The columns of `runs.csv` that do not depend on a clock.
fn logical_columns(observation: &Observation) -> Vec<(String, Value)> {
    let Observation { outcome, makespan, steps, measures, .. } = observation;
    let first = [("outcome", json!(outcome)), ("makespan", json!(makespan)), ("steps", json!(steps))];
    let further = json!(measures).as_object().cloned().unwrap_or_default();
    first.into_iter().map(|(name, value)| (name.into(), value)).chain(further).collect()
}

impl Program<'_> {
    /// Has `observe` make the oldest kept run again that no clock had a part in.
    pub fn repeat(
        &self,
        design: &Design,
        cases: &BTreeMap<usize, Case>,
        observe: impl FnOnce(usize) -> Result<Observation, Failure>,
    ) -> Result<Repetition, Failure> {
        let name = &self.name;
        let unchecked = |why: &str| {
            Ok(Repetition::Unchecked(format!(
                "The runs of {name} were not all made in one session, and lamma cannot tell whether the \
                 files that its program loads changed in between: {why}."
            )))
        };
        let has_logical_faults = |run: usize| {
            let Planned { block, cell } = design.run(run);
            let follows_clock =
                |fault: &String| fault.parse().is_ok_and(|it: Fault| it.time().is_none() && !it.is_ongoing());
            !cases[&block].faults_in(design, &cell).iter().any(follows_clock)
        };
        let Some(&(run, kept)) =
            self.kept.iter().find(|(run, it)| is_logical(it) && has_logical_faults(*run))
        else {
            return unchecked(
                "no run could be repeated as a check, because all stored runs depend on \
                wall-clock time",
            );
        };
        let again = observe(run)?;
        if !is_logical(&again) {
            return unchecked(
                "a stored run was repeated as a check, but the repeat was disturbed or cut \
                short",
            );
        }
        let mut columns = logical_columns(kept).into_iter().zip(logical_columns(&again));
        Ok(columns.find(|(then, now)| then != now).map_or(Repetition::Same, |((column, then), (_, now))| {
            Repetition::Differs(format!(
                "The runs of {name} may come from different programs: when the run with {} was repeated, its \
                 {column} was {now} instead of {then}. If the program or something that it loads has \
                 changed, rerun the study in a new folder. If the program uses random numbers, give it the \
                 run's seed.",
                design.name_of(run)
            ))
        }))
    }
}

/// The sentences of those checks that have found a difference, and of those that could not be made.
pub fn findings(repetitions: &[Repetition]) -> (BTreeSet<String>, BTreeSet<String>) {
    let (mut differing, mut unchecked) = (BTreeSet::new(), BTreeSet::new());
    for repetition in repetitions {
        match repetition {
            Repetition::Same => {}
            Repetition::Differs(text) => drop(differing.insert(text.clone())),
            Repetition::Unchecked(text) => drop(unchecked.insert(text.clone())),
        }
    }
    (differing, unchecked)
}

//! Makes the runs of `lamma fault rank`: each case with each method, and with the clairvoyant team.
//!
//! A `Round` is one case with all its runs, and a `Mark` is the score of one run. The clairvoyant team runs twice: once
//! it plans around the faults from the start, and once it repairs its plan when they come. Its better mark counts.

use std::path::Path;

use lamma_planning::mission::result::Deviation;
use lamma_team::error::Failure;
use lamma_team::fault::Robots;
use lamma_team::fault::grammar::Fault;
use lamma_team::fault::sweep::Course;
use lamma_team::run::spec::RunSpec;

use super::clairvoyant::{better, foreseen};
use super::mark::Mark;
use super::output::{LeftOut, Ranking, run_number};
use super::standings::Round;
use crate::engine::deviations::RunRecord;
use crate::engine::method::{Repeatable, figures_of, is_logical, is_worth_repeating, repeat_stored};
use crate::engine::runner;
use crate::fault::experiment::{Case, KEPT_FOLDERS, Pair, Plan, Workspace, folder_of};
use crate::fault::trial::Trial;

/// A row of a ranking.
pub struct Method {
    /// Its name in tables.
    pub name: String,
    /// How it runs each subject of the plan.
    pub specs: Vec<RunSpec>,
}

/// What is ranked, and on what.
pub struct Contest {
    /// The cases. Its subjects are the clairvoyant team's, with nothing hidden.
    pub plan: Plan,
    /// The rows.
    pub methods: Vec<Method>,
    /// The logical time after which a goal is late.
    pub deadline: Option<f64>,
}

impl Contest {
    /// Checks the faults before anything starts. Only those at logical times are the same for every method.
    pub fn check(&self) -> Result<(), Failure> {
        self.plan.check()?;
        for subject in &self.plan.subjects {
            if subject.spec.fault_bus.is_some() {
                return Err(Failure::bad_input(
                    "--fault-bus has no cost in logical time, so its runs have no makespan to rank: remove it",
                ));
            }
            let team = Robots::of(&subject.spec.source);
            let course = Course::unknown(subject.spec.source.robot_names());
            for line in self.plan.arms.iter().filter_map(|arm| subject.lines(arm)).flatten() {
                let choices = course.faults(line, &team, 0, &[]).map_err(Failure::bad_input)?;
                if choices.iter().flatten().any(|choice| choice.time().is_none()) {
                    return Err(Failure::bad_input(format!(
                        "`{line}` would not strike every method alike: a ranking needs faults at logical times, such as \
                         `kill any at time random`"
                    )));
                }
            }
        }
        Ok(())
    }

    /// Makes all runs; None if that is interrupted before the first case.
    pub fn run(&self, place: &Workspace) -> Result<Option<Ranking>, Failure> {
        let Some(pairs) = self.plan.twins(place)? else { return Ok(None) };
        let left_out = Vec::from_iter(pairs.iter().filter_map(|pair| self.left_out(pair)));
        let cases = self.plan.cases(&pairs)?;
        if cases.is_empty() {
            let why = left_out.first().map_or("no fault applies to a task", |first| &first.why);
            return Err(Failure::bad_input(format!("there is no case to rank the methods on: {why}")));
        }
        let name = |case: &Case| {
            let pair = &pairs[case.pair];
            format!("{}: {}", self.plan.name_of(pair.subject, pair.seed), case.lines().join(" + "))
        };
        let names = Vec::from_iter(cases.iter().map(name));
        let run_in =
            |case: usize, runs: &Path| self.round(runs, &pairs[cases[case].pair], &cases[case], case);
        if self.methods.iter().flat_map(|method| &method.specs).any(is_worth_repeating) {
            repeat_stored(&place.log, "case", &names, run_in)?;
        }
        let run = |case: usize| {
            let round = run_in(case, &place.runs)?;
            if cases.len() * self.methods.len() > KEPT_FOLDERS {
                remove_completed(&place.runs, case, &round);
            }
            Ok(round)
        };
        let line = |case: usize, round: &Round| {
            let counts = Vec::from_iter(round.marks.iter().map(|mark| mark.goals_in_time.to_string()));
            format!("{}; goals in time: {}", names[case], counts.join(" "))
        };
        let (indices, rounds) =
            runner::each_run(&place.log, "case", &names, place.jobs, run, line)?.done.into_iter().unzip();
        let methods = self.methods.iter().map(|method| method.name.clone()).collect();
        Ok(Some(Ranking {
            methods,
            deadline: self.deadline,
            rounds,
            indices,
            planned: cases.len(),
            left_out,
            draws_by_task: self.plan.draws_by_task,
        }))
    }

    fn left_out(&self, pair: &Pair) -> Option<LeftOut> {
        let why = pair.twin.as_ref().err()?.text.clone();
        Some(LeftOut { task: self.plan.subjects[pair.subject].name.clone(), seed: pair.seed, why })
    }

    fn round(&self, runs: &Path, pair: &Pair, case: &Case, index: usize) -> Result<Round, Failure> {
        let twin = pair.twin.as_ref().map_err(|failure| Failure::fault(&failure.text))?;
        let mark = |spec: &RunSpec, faults: &[Fault], folder: &Path| {
            let spec = RunSpec { seed: pair.seed, ..spec.clone() };
            let trial = Trial::run(&spec, self.plan.bus, folder, faults, Some(twin))?;
            Ok::<_, Failure>(Mark::of(&trial, twin, self.deadline))
        };
        let (subject, faults) = (&self.plan.subjects[pair.subject], &case.faults);
        let reference = |spec, way: &str, faults| {
            let folder = runs.join(format!("clairvoyant-{}-{way}", index + 1));
            let mark = mark(spec, faults, &folder)?;
            if !mark.is_broken() {
                // What cannot be removed only takes space.
                let _ = std::fs::remove_dir_all(folder);
            }
            Ok::<_, Failure>(mark)
        };
        let known = foreseen(faults, &Robots::of(&subject.spec.source), pair.seed);
        let avoiding = reference(&subject.spec, "avoiding", &known)?;
        let repairing = reference(&subject.spec, "repairing", faults)?;
        // A deviation of the worse run may be why it is worse.
        let deviations = [avoiding.deviations.as_slice(), &repairing.deviations].concat();
        let mut marks = Vec::new();
        for (row, method) in self.methods.iter().enumerate() {
            let folder = folder_of(runs, run_number(index, row, self.methods.len()));
            marks.push(mark(&method.specs[pair.subject], faults, &folder)?);
        }
        Ok(Round {
            task: subject.name.clone(),
            seed: pair.seed,
            fault: case.lines().join(" + "),
            case: case.identity,
            clairvoyant: Mark { deviations, ..better(avoiding, repairing) },
            marks,
        })
    }
}

fn remove_completed(runs: &Path, case: usize, round: &Round) {
    for (method, _) in round.marks.iter().enumerate().filter(|(_, mark)| mark.makespan.is_some()) {
        // What cannot be removed only takes space.
        let _ = std::fs::remove_dir_all(folder_of(runs, run_number(case, method, round.marks.len())));
    }
}

impl Repeatable for Round {
    fn figures(&self) -> Option<String> {
        let figures = Vec::from_iter(self.marks.iter().map(|mark| figures_of(mark.makespan)));
        is_logical(&self.deviations()).then(|| figures.join(", "))
    }
}

impl RunRecord for Round {
    fn deviations(&self) -> Vec<Deviation> {
        self.marks.iter().chain([&self.clairvoyant]).flat_map(|mark| mark.deviations.clone()).collect()
    }

    fn is_unsafe(&self) -> bool {
        self.marks.iter().chain([&self.clairvoyant]).any(|mark| mark.is_unsafe)
    }
}

//! Many runs with faults: which there are, and carrying them out beside their clean twins.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lamma_domains::seed::Seed;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::fault::grammar::{Fault, Mishap};
use lamma_team::fault::sweep::{Course, never, sweep};
use lamma_team::inject::check::check;
use lamma_team::inject::stage::disturbance;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;

use super::trial::{Tried, Twin, clean, disturbed};
use super::verdict::Verdict;
use crate::bench::batch::{self, Batch};

/// The most runs of an experiment: at ten a second, more than a day.
const MOST: usize = 1_000_000;

/// A task that faults are tried on.
pub struct Subject {
    /// Its name in tables.
    pub name: String,
    /// Its run; the seed is the experiment's.
    pub spec: RunSpec,
}

/// What is tried.
pub struct Plan {
    /// On what.
    pub subjects: Vec<Subject>,
    /// With which seeds.
    pub seeds: Vec<u64>,
    /// The faults: each entry for itself, and the lines of one entry together in one run.
    pub arms: Vec<Vec<String>>,
    /// Over which transport.
    pub bus: Transport,
    /// How many runs at once.
    pub jobs: usize,
    /// Where the runs' folders go.
    pub folder: PathBuf,
}

/// A task with a seed, and its run without faults.
pub struct Pair {
    /// Which subject.
    pub subject: usize,
    /// With which seed.
    pub seed: u64,
    spec: RunSpec,
    world: Arc<World>,
    /// The clean run, or why there is none.
    pub twin: Result<Twin, Failure>,
}

impl Pair {
    /// Says which disturbance it is, where that was left open: one that concerns what the team works with.
    fn settle(&self, fault: &mut Fault, twin: &Twin, more: u64) {
        if let (Fault::World(robot, step, mishap @ Mishap::Any), World::Household(setup)) =
            (fault, &*self.world)
        {
            let seed =
                Seed::new(self.seed, &["disturb", robot, &step.to_string()]).next_u64().wrapping_add(more);
            let found = disturbance(setup, seed, &twin.handled).or_else(|| disturbance(setup, seed, &[]));
            *mishap = found.unwrap_or(Mishap::Any);
        }
    }
}

/// A run that is to be made.
pub struct Case {
    /// Which clean run it belongs to.
    pub pair: usize,
    /// Which entry of the plan.
    pub arm: usize,
    /// Its faults.
    pub faults: Vec<Fault>,
    /// Why it is not worth a run: a fault whose moment never comes.
    pub never: Option<String>,
}

/// All that was tried.
pub struct Experiment {
    /// The plan.
    pub plan: Plan,
    /// The clean runs.
    pub pairs: Vec<Pair>,
    /// The runs with faults, in their order.
    pub cases: Vec<Case>,
    /// What came of them: fewer if it was interrupted.
    pub tried: BTreeMap<usize, Tried>,
    /// Whether the person has ended it.
    pub interrupted: bool,
}

impl Plan {
    /// Checks all lines against each task before anything starts. Whether the steps are there, only the clean runs know.
    pub fn check(&self) -> Result<(), Failure> {
        for subject in &self.subjects {
            let world = subject.spec.world()?;
            let team = Course::unknown(subject.spec.source.names());
            for arm in &self.arms {
                let choices = arm.iter().map(|line| sweep(line, &team, 0)).collect::<Result<Vec<_>, _>>();
                let choices = choices.map_err(Failure::bad_input)?;
                let first: Vec<String> =
                    choices.iter().filter_map(|c| c.first().map(ToString::to_string)).collect();
                for (i, fault) in
                    choices.iter().enumerate().flat_map(|(i, c)| c.iter().map(move |fault| (i, fault)))
                {
                    let mut inject = first.clone();
                    inject[i] = fault.to_string();
                    let spec = RunSpec { inject, ..subject.spec.clone() };
                    check(&spec, &world)
                        .map_err(|f| Failure { text: format!("{}: {f}", subject.name), ..f })?;
                }
            }
        }
        Ok(())
    }

    /// Makes the clean runs.
    pub fn twins(&self) -> Result<(Vec<Pair>, bool), Failure> {
        let all: Vec<(usize, u64)> =
            (0..self.subjects.len()).flat_map(|s| self.seeds.iter().map(move |seed| (s, *seed))).collect();
        let names: Vec<String> = all.iter().map(|(s, seed)| self.name_of(*s, *seed)).collect();
        let mut open = Vec::new();
        for (subject, seed) in &all {
            let spec = RunSpec { seed: *seed, ..self.subjects[*subject].spec.clone() };
            let world = Arc::new(spec.world()?);
            open.push((spec, world));
        }
        let run = |i: usize| {
            let (spec, world) = &open[i];
            clean(
                &with_id(spec, &format!("clean-{i}")),
                world,
                self.bus,
                &self.folder.join(format!("clean-{}", i + 1)),
            )
        };
        let Batch { done, interrupted } = batch::each(&names, self.jobs, run, |i, twin| match twin {
            Ok(twin) => format!(
                "{:<28} clean: {} steps, makespan {}",
                names[i],
                twin.course.of("the team"),
                twin.result.plan.makespan
            ),
            Err(failure) => format!("{:<28} clean: {failure}", names[i]),
        });
        let mut twins: BTreeMap<usize, Result<Twin, Failure>> = done.into_iter().collect();
        let pair = |(i, ((subject, seed), (spec, world))): (usize, ((usize, u64), (RunSpec, Arc<World>)))| {
            Some(Pair { subject, seed, spec, world, twin: twins.remove(&i)? })
        };
        Ok((all.into_iter().zip(open).enumerate().filter_map(pair).collect(), interrupted))
    }

    fn name_of(&self, subject: usize, seed: u64) -> String {
        let name = &self.subjects[subject].name;
        if self.seeds.len() > 1 { format!("{name} seed {seed}") } else { name.clone() }
    }

    /// What is to be run, now that it is known how the tasks go.
    pub fn cases(&self, pairs: &[Pair]) -> Result<Vec<Case>, Failure> {
        let mut cases = Vec::new();
        for (arm, lines) in self.arms.iter().enumerate() {
            for (index, pair) in pairs.iter().enumerate() {
                let Ok(twin) = &pair.twin else { continue };
                // The lines of one entry happen together: every choice of one with every choice of the others.
                let mut together: Vec<Vec<Fault>> = vec![Vec::new()];
                for line in lines {
                    let choices = sweep(line, &twin.course, pair.seed).map_err(Failure::bad_input)?;
                    let with = |faults: &Vec<Fault>| -> Vec<Vec<Fault>> {
                        let one = |choice: &Fault| [faults.as_slice(), std::slice::from_ref(choice)].concat();
                        choices.iter().map(one).collect()
                    };
                    if cases.len() + together.len() * choices.len() > MOST {
                        let what = format!("that is more than {MOST} runs: try fewer tasks, seeds or faults");
                        return Err(Failure::bad_input(what));
                    }
                    together = together.iter().flat_map(with).collect();
                }
                for (more, fault) in (0..).zip(together.iter_mut().flatten()) {
                    pair.settle(fault, twin, more);
                }
                cases.extend(together.into_iter().map(|faults| Case {
                    pair: index,
                    arm,
                    never: faults.iter().find_map(|fault| never(fault, &twin.course)),
                    faults,
                }));
            }
        }
        Ok(cases)
    }

    /// Makes the runs with faults.
    pub fn carry_out(self, pairs: Vec<Pair>, cases: Vec<Case>) -> Result<Experiment, Failure> {
        let names: Vec<String> = cases.iter().map(|case| self.title(&pairs, case)).collect();
        let run = |i: usize| self.run(&pairs, &cases[i], i + 1);
        let Batch { done, interrupted } = batch::each(&names, self.jobs, run, |i, tried| match tried {
            Ok(tried) => format!("{:<52} {:<10} {}", names[i], tried.verdict, tried.why),
            Err(failure) => format!("{:<52} {failure}", names[i]),
        });
        let mut tried = BTreeMap::new();
        for (i, one) in done {
            tried.insert(i, one?);
        }
        Ok(Experiment { plan: self, pairs, cases, tried, interrupted })
    }

    /// How a run is called while it is under way.
    pub fn title(&self, pairs: &[Pair], case: &Case) -> String {
        let faults: Vec<String> = case.faults.iter().map(ToString::to_string).collect();
        let pair = &pairs[case.pair];
        match self.subjects.len() > 1 || self.seeds.len() > 1 {
            true => format!("{}: {}", self.name_of(pair.subject, pair.seed), faults.join(", ")),
            false => faults.join(", "),
        }
    }

    fn run(&self, pairs: &[Pair], case: &Case, number: usize) -> Result<Tried, Failure> {
        let pair = &pairs[case.pair];
        let twin = pair.twin.as_ref().map_err(|failure| Failure::fault(&failure.text))?;
        if let Some(why) = &case.never {
            return Ok(Tried::never(why, &case.faults, twin));
        }
        let spec = with_id(&pair.spec, &number.to_string());
        disturbed(&spec, &pair.world, self.bus, &folder_of(&self.folder, number), &case.faults, twin)
    }
}

/// Runs at once need ids of their own.
fn with_id(spec: &RunSpec, id: &str) -> RunSpec {
    RunSpec { id: format!("fault-{}-{id}", std::process::id()), ..spec.clone() }
}

/// The folder of the run of that number.
pub fn folder_of(runs: &Path, number: usize) -> PathBuf {
    runs.join(format!("run-{number}"))
}

impl Experiment {
    /// The runs that were made, with their numbers from 1.
    pub fn runs(&self) -> impl Iterator<Item = (usize, &Case, &Pair, &Tried)> {
        self.tried.iter().map(|(i, tried)| (i + 1, &self.cases[*i], &self.pairs[self.cases[*i].pair], tried))
    }

    /// How many ended with this verdict.
    pub fn count(&self, verdict: Verdict) -> usize {
        self.tried.values().filter(|tried| tried.verdict == verdict).count()
    }

    /// 0 when nothing was lost or unsafe.
    pub fn exit(&self) -> u8 {
        match self.count(Verdict::Lost) + self.count(Verdict::Unsafe) {
            _ if self.interrupted => exit::GAVE_UP,
            0 => exit::SUCCESS,
            _ => exit::NOT_REACHED,
        }
    }
}

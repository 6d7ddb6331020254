//! Runs a fault experiment for `lamma fault`: first each task and seed without faults, then each case under each
//! recovery policy, judged against the clean run.
//!
//! A *subject* is a task, and its *twin* is its clean run with one seed. An *arm* is a list of fault lines that come
//! together in one run. The twin's steps expand each arm into cases: `kill each before every` gives one case for each
//! robot and each step that it takes in the twin.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use lamma_domains::seed::Seed;
use lamma_machine::machine::Recovery;
use lamma_measures::response::Response;
use lamma_planning::mission::result::Deviation;
use lamma_protocol::counted;
use lamma_team::error::Failure;
use lamma_team::fault::Robots;
use lamma_team::fault::grammar::{Fault, Mishap, Point, Trigger};
use lamma_team::fault::sweep::{Course, never};
use lamma_team::inject::Arrivals;
use lamma_team::inject::check::check;
use lamma_team::inject::disturbance::draw;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use lamma_team::{Transport, exit};

use super::identity::{case_of, seed_of_task};
use super::judge::{Judged, Outlook, Tried};
use super::trial::{NoTwin, Trial, Twin, clean};
use super::verdict::Verdict;
use crate::engine::deviations::RunRecord;
use crate::engine::method::{is_worth_repeating, repeat_stored};
use crate::engine::runner::{self, Batch};
use crate::result_log::{ResultLog, world_fingerprint};

/// The most runs of an experiment: at ten a second, more than a day.
pub(crate) const MOST_RUNS: usize = 1_000_000;

/// Of more runs than this, only the folders of those that went wrong are kept.
pub(super) const KEPT_FOLDERS: usize = 200;

/// A task that faults are tried on.
pub struct Subject {
    /// Its name in tables.
    pub name: String,
    /// The settings of its runs. The experiment replaces the seed and the recovery policy.
    pub spec: RunSpec,
}

/// What is tried.
pub struct Plan {
    /// The tasks.
    pub subjects: Vec<Subject>,
    /// With which seeds.
    pub seeds: Vec<u64>,
    /// The faults: each entry for itself, and the lines of one entry together in one run.
    pub arms: Vec<Vec<String>>,
    /// Each case runs once with each of these.
    pub policies: Vec<Recovery>,
    /// Over which transport.
    pub bus: Transport,
    /// Whether each task draws its own faults from a seed.
    pub draws_by_task: bool,
}

/// Where an experiment runs.
pub struct Workspace {
    /// Its results so far.
    pub log: ResultLog,
    /// Where the runs' folders go.
    pub runs: PathBuf,
    /// How many runs at once.
    pub jobs: usize,
}

/// A task with a seed, and its run without faults.
pub struct Pair {
    /// Which subject.
    pub subject: usize,
    /// With which seed.
    pub seed: u64,
    /// The clean run, or why there is none.
    pub twin: Result<Twin, NoTwin>,
    /// Makespans with the faults present from time 0, keyed by those faults. Many cases share an entry.
    foreseen: Mutex<BTreeMap<String, Option<f64>>>,
}

/// Faults on one task with one seed.
pub struct Case {
    /// The index of its clean run in the list of `Pair`s.
    pub pair: usize,
    /// The index of its entry in `Plan::arms`.
    pub arm: usize,
    /// Its faults, with the ongoing ones last.
    pub faults: Vec<Fault>,
    /// Why it is not worth a run: a fault whose moment never comes.
    pub never: Option<String>,
    /// Equal for cases with the same task, world and faults.
    pub(super) identity: u64,
}

impl Case {
    /// Each fault as it is written.
    pub(super) fn lines(&self) -> Vec<String> {
        self.faults.iter().map(ToString::to_string).collect()
    }
}

/// All that was tried.
pub struct Experiment {
    /// The plan.
    pub plan: Plan,
    /// The clean runs.
    pub pairs: Vec<Pair>,
    cases: Vec<Case>,
    /// By case, a result for each policy; fewer cases if it was interrupted.
    tried: Vec<(usize, Vec<Judged>)>,
}

/// A case under one policy.
#[derive(Clone, Copy)]
pub struct Run<'a> {
    /// From 1.
    pub number: usize,
    /// The task's name.
    pub task: &'a str,
    /// The seed.
    pub seed: u64,
    /// The policy.
    pub recovery: Recovery,
    /// The faults.
    pub case: &'a Case,
    /// The clean run.
    pub twin: &'a Twin,
    /// The result.
    pub tried: &'a Tried,
    /// How the team responded in real time, if a fault has landed.
    pub(super) response: Option<Response>,
    /// Whether its makespan shows what its faults have cost.
    pub(super) is_priced: bool,
}

impl Run<'_> {
    /// The makespan for tables and figures. None if the mission was not completed, or a fault followed the wall clock.
    pub fn makespan(&self) -> Option<f64> {
        self.tried.score.completed_in().filter(|_| self.is_priced)
    }

    /// How many milliseconds longer than the clean run it took to complete the mission.
    pub(super) fn extra_ms(&self) -> Option<f64> {
        self.tried.score.verdict.is_kept().then_some(self.tried.took_ms - self.twin.took_ms)
    }
}

/// The faults of a run in one line.
pub(crate) fn faults_of(faults: &[Fault]) -> String {
    faults.iter().map(ToString::to_string).collect::<Vec<_>>().join(" + ")
}

/// The folder of the run of that number.
pub(crate) fn folder_of(runs: &Path, number: usize) -> PathBuf {
    runs.join(format!("run-{number}"))
}

/// Refuses more than [`MOST_RUNS`].
pub(crate) fn within_limit(runs: usize) -> Result<(), Failure> {
    if runs > MOST_RUNS {
        return Err(Failure::bad_input(format!(
            "this would exceed the limit of {MOST_RUNS} runs: try fewer tasks, seeds or faults"
        )));
    }
    Ok(())
}

impl Subject {
    /// The lines of an entry, if it applies: `TEXT: FAULT` is only for tasks whose name contains the text.
    pub(super) fn lines<'a>(&self, arm: &'a [String]) -> Option<Vec<&'a str>> {
        let own = |line: &'a String| match line.split_once(": ") {
            Some((only, fault)) => self.name.contains(only).then_some(fault),
            None => Some(line.as_str()),
        };
        arm.iter().map(own).collect()
    }
}

impl Plan {
    /// Checks all fault lines against each task before anything starts. Only the clean runs show whether a named step
    /// exists.
    pub fn check(&self) -> Result<(), Failure> {
        let sizes = [self.subjects.len(), self.seeds.len(), self.arms.len(), self.policies.len()];
        within_limit(sizes.into_iter().fold(1, usize::saturating_mul))?;
        for arm in &self.arms {
            let mut subjects =
                self.subjects.iter().filter_map(|subject| Some((subject, subject.lines(arm)?))).peekable();
            if subjects.peek().is_none() {
                eprintln!("warning: `{}` does not apply to any of the tasks", arm.join(" + "));
            }
            for (subject, lines) in subjects {
                let team = Robots::of(&subject.spec.source);
                let course = Course::unknown(subject.spec.source.robot_names());
                let mut inject = Vec::new();
                for line in lines {
                    // The caller has split lists of values into separate arms (`sweep::lists`). What `each` and `every`
                    // expand to differs only in valid robots and steps, so checking the first fault is enough.
                    let runs = course.faults(line, &team, 0, &[]).map_err(Failure::bad_input)?;
                    inject.extend(runs.into_iter().take(1).flatten());
                }
                let spec = RunSpec { inject, ..subject.spec.clone() };
                check(&spec, &spec.world()?)
                    .and_then(|()| spec.check_clock())
                    .map_err(|f| Failure { text: format!("{}: {f}", subject.name), ..f })?;
            }
        }
        Ok(())
    }

    fn spec(&self, subject: usize, seed: u64, recovery: Recovery) -> RunSpec {
        let mut spec = RunSpec { seed, ..self.subjects[subject].spec.clone() };
        spec.options.coordinator.recovery = recovery;
        spec
    }

    /// Makes the clean runs; None if that is interrupted.
    pub fn twins(&self, place: &Workspace) -> Result<Option<Vec<Pair>>, Failure> {
        let all: Vec<(usize, u64)> =
            (0..self.subjects.len()).flat_map(|s| self.seeds.iter().map(move |seed| (s, *seed))).collect();
        let names: Vec<String> = all.iter().map(|(s, seed)| self.name_of(*s, *seed)).collect();
        let run_in = |i: usize, runs: &Path| {
            let spec = self.spec(all[i].0, all[i].1, Recovery::default());
            clean(&spec, self.bus, &runs.join(format!("clean-{}", i + 1)))
        };
        if self.subjects.iter().all(|subject| is_worth_repeating(&subject.spec)) {
            repeat_stored(&place.log, "clean", &names, run_in)?;
        }
        let run = |i: usize| run_in(i, &place.runs);
        let Batch { done, interrupted } =
            runner::each(&place.log, "clean", &names, place.jobs, run, |i, twin| match twin {
                Ok(twin) => format!(
                    "{:<28} clean: {}, makespan {}",
                    names[i],
                    counted(twin.course.of("the team"), "step"),
                    twin.makespan
                ),
                Err(failure) => format!("{:<28} clean: {}", names[i], failure.text),
            })?;
        let pairs = done.into_iter().map(|(i, twin)| Pair {
            subject: all[i].0,
            seed: all[i].1,
            twin,
            foreseen: Mutex::default(),
        });
        Ok((!interrupted).then(|| pairs.collect()))
    }

    pub(super) fn name_of(&self, subject: usize, seed: u64) -> String {
        let name = &self.subjects[subject].name;
        if self.seeds.len() > 1 { format!("{name} seed {seed}") } else { name.clone() }
    }

    /// For each pair, a number that is equal for the seeds that leave its task the same.
    fn worlds(&self, pairs: &[Pair]) -> Result<Vec<u64>, Failure> {
        let world = |pair: &Pair| {
            let spec = self.spec(pair.subject, pair.seed, Recovery::default());
            let arrivals = spec.options.arrivals.as_ref().and_then(|text| text.parse::<Arrivals>().ok());
            let is_drawn = spec.random_events > 0 || arrivals.is_some_and(|it| it.is_drawn());
            let seed = if is_drawn { pair.seed } else { 0 };
            let words = [&self.subjects[pair.subject].name, &seed.to_string()];
            Ok(Seed::new(world_fingerprint(&spec)?, &words.map(String::as_str)).next_u64())
        };
        pairs.iter().map(world).collect()
    }

    /// Expands the arms into cases, using the steps of the clean runs.
    pub fn cases(&self, pairs: &[Pair]) -> Result<Vec<Case>, Failure> {
        let worlds = self.worlds(pairs)?;
        let teams = Vec::from_iter(self.subjects.iter().map(|subject| Robots::of(&subject.spec.source)));
        let mut cases = Vec::new();
        for (arm, lines) in self.arms.iter().enumerate() {
            for (index, pair) in pairs.iter().enumerate() {
                let (Ok(twin), Some(lines)) = (&pair.twin, self.subjects[pair.subject].lines(lines)) else {
                    continue;
                };
                let name = &self.subjects[pair.subject].name;
                let seed = if self.draws_by_task { seed_of_task(pair.seed, name) } else { pair.seed };
                // The lines of one entry happen together: every choice of one with every choice of the others.
                let mut together: Vec<Vec<Fault>> = vec![Vec::new()];
                for line in lines {
                    for earlier in std::mem::take(&mut together) {
                        let choices = twin
                            .course
                            .faults(line, &teams[pair.subject], seed, &earlier)
                            .map_err(Failure::bad_input)?;
                        together.extend(choices.into_iter().map(|choice| [earlier.clone(), choice].concat()));
                        within_limit((cases.len() + together.len()) * self.policies.len())?;
                    }
                }
                let mut drawn = 0;
                for mut faults in together {
                    faults.sort_by_key(Fault::is_ongoing);
                    for fault in faults.iter_mut().filter(|fault| !fault.is_ongoing()) {
                        self.settle(pair, fault, twin, drawn)?;
                        drawn += 1;
                    }
                    let never = faults.iter().find_map(|fault| never(fault, &twin.course));
                    let identity = case_of(worlds[index], &faults, pair.seed);
                    cases.push(Case { pair: index, arm, faults, never, identity });
                }
            }
        }
        Ok(cases)
    }

    /// Replaces `Mishap::Any` by a drawn disturbance, if possible of an object that the clean run uses and has not yet
    /// changed. `more` is added to the seed, so that several draws differ.
    fn settle(&self, pair: &Pair, fault: &mut Fault, twin: &Twin, more: u64) -> Result<(), Failure> {
        let time = fault.time().map(|time| time as u64);
        let Fault::World(robot, trigger, mishap @ Mishap::Any) = fault else { return Ok(()) };
        let when = match trigger {
            Trigger::Step(step) => step.to_string(),
            Trigger::Time(time) => time.to_string(),
        };
        let world = self.subjects[pair.subject].spec.source.world(pair.seed)?;
        let used: Vec<String> = match world {
            World::Household(_) => twin.handled.clone(),
            World::Team(_) => twin.first_changes.keys().cloned().collect(),
        };
        // What a robot carries by then cannot be moved.
        let untouched: Vec<String> =
            used.iter().filter(|thing| twin.first_changes.get(*thing).copied() >= time).cloned().collect();
        let seed = Seed::new(pair.seed, &["disturb", robot, &when]).next_u64().wrapping_add(more);
        *mishap = draw(&world, seed, &untouched).or_else(|| draw(&world, seed, &[])).unwrap_or(Mishap::Any);
        Ok(())
    }

    /// Makes the runs with faults.
    pub fn carry_out(
        self,
        place: &Workspace,
        pairs: Vec<Pair>,
        cases: Vec<Case>,
    ) -> Result<Experiment, Failure> {
        let title = |case: &Case| {
            let (pair, faults) = (&pairs[case.pair], case.lines().join(" + "));
            match self.subjects.len() > 1 || self.seeds.len() > 1 {
                true => format!("{}: {faults}", self.name_of(pair.subject, pair.seed)),
                false => faults,
            }
        };
        let names: Vec<String> = cases.iter().map(title).collect();
        let run = |i: usize| {
            let first = i * self.policies.len() + 1;
            let tried = self.run(place, &pairs[cases[i].pair], &cases[i], first)?;
            for (number, one) in (first..).zip(&tried) {
                let verdict = one.tried.score.verdict;
                if cases.len() * self.policies.len() > KEPT_FOLDERS
                    && (verdict.is_kept() || verdict == Verdict::Impossible)
                {
                    // What cannot be removed only takes space.
                    let _ = std::fs::remove_dir_all(folder_of(&place.runs, number));
                }
            }
            Ok(tried)
        };
        let batch = runner::each_run(&place.log, "case", &names, place.jobs, run, |i, tried| {
            let verdicts: Vec<String> =
                tried.iter().map(|one| format!("{:<10}", one.tried.score.verdict)).collect();
            format!(
                "{:<52} {} {}",
                names[i],
                verdicts.join(" "),
                tried.last().map_or("", |one| &one.tried.why)
            )
        })?;
        Ok(Experiment { plan: self, pairs, cases, tried: batch.done })
    }

    /// Runs a case under each policy; the runs are numbered from `first`.
    fn run(&self, place: &Workspace, pair: &Pair, case: &Case, first: usize) -> Result<Vec<Judged>, Failure> {
        let twin = pair.twin.as_ref().map_err(|failure| Failure::fault(&failure.text))?;
        if let Some(why) = &case.never {
            return Ok(vec![Judged::never(why, case.lines(), twin); self.policies.len()]);
        }
        let run = |policy, faults: &[Fault], folder: &Path| {
            Trial::run(&self.spec(pair.subject, pair.seed, policy), self.bus, folder, faults, Some(twin))
        };
        let trials = (first..)
            .zip(&self.policies)
            .map(|(number, policy)| run(*policy, &case.faults, &folder_of(&place.runs, number)));
        let trials = trials.collect::<Result<Vec<_>, _>>()?;
        // An `Outlook` says whether the mission was still possible after the faults. If not, its proof is saved here.
        let proof = |number| folder_of(&place.log.folder().join("impossible"), number);
        if case.faults.iter().any(|fault| fault.time().is_none()) {
            let alone =
                |(number, trial)| Ok(Outlook::of(trial, &[], twin, &proof(number))?.judge(trial, twin, None));
            return (first..).zip(&trials).map(alone).collect();
        }

        // Logical-time faults are the same in every run, so all policies are judged by what the default one met.
        let auxiliary = |policy, faults: &[Fault]| {
            let folder = place.runs.join(format!("reference-{first}"));
            run(policy, faults, &folder).inspect(|_| drop(std::fs::remove_dir_all(&folder)))
        };
        let reference = match self.policies.iter().position(|policy| *policy == Recovery::default()) {
            Some(at) => &trials[at],
            None => &auxiliary(Recovery::default(), &case.faults)?,
        };
        let mut of_references = reference.deviations();
        let outlook = Outlook::of(reference, &trials, twin, &proof(first))?;
        // `twin.early` lists the sub-goals that hold out of order even without faults, which is then no failure.
        let makespan =
            |trial: &Trial| trial.failure(&twin.early).is_none().then_some(trial.result.plan.makespan);
        let mut clairvoyant = None;
        // No planner here plans for slow robots, rates of failures or outages, so those have no clairvoyant makespan.
        let is_foreseeable =
            !case.faults.iter().any(Fault::is_ongoing) && reference.spec.options.detection_delay == 0.0;
        if outlook.is_possible() && is_foreseeable {
            let known: Vec<Fault> = case.faults.iter().filter_map(from_the_start).collect();
            let cache = || pair.foreseen.lock().unwrap_or_else(|e| e.into_inner());
            let cached = cache().get(&faults_of(&known)).copied();
            let foreseen = match cached {
                Some(cached) => cached,
                None if known.is_empty() => Some(twin.makespan),
                None => {
                    let foreseeing = auxiliary(Recovery::Replan, &known)?;
                    of_references.extend(foreseeing.deviations());
                    makespan(&foreseeing)
                }
            };
            if of_references.is_empty() {
                cache().insert(faults_of(&known), foreseen);
            }
            // A clairvoyant team may also use a robot until it fails, as the reference run did.
            clairvoyant = foreseen.into_iter().chain(makespan(reference)).min_by(f64::total_cmp);
        }
        let judge = |trial: &Trial| {
            let mut judged = outlook.judge(trial, twin, clairvoyant);
            let others = of_references.iter().filter(|it| !trial.result.deviations.contains(it));
            judged
                .deviations
                .extend(others.map(|it| Deviation::new(it.code, format!("in a reference run: {}", it.text))));
            judged
        };
        Ok(trials.iter().map(judge).collect())
    }
}

/// The fault moved to time 0, so that the first plan allows for it. None for a failed attempt, and for all that is no
/// fault of a process or the world.
pub(super) fn from_the_start(fault: &Fault) -> Option<Fault> {
    match fault.clone() {
        Fault::World(_, _, Mishap::Fail) => None,
        Fault::World(robot, _, mishap) => Some(Fault::World(robot, Trigger::Time(0.0), mishap)),
        Fault::Process(whom, blow, _) => Some(Fault::Process(whom, blow, Point::Time(0.0))),
        _ => None,
    }
}

impl Experiment {
    /// The runs that were made.
    pub fn runs(&self) -> impl Iterator<Item = Run<'_>> {
        let Plan { policies, subjects, .. } = &self.plan;
        self.tried.iter().flat_map(move |(i, tried)| {
            let case = &self.cases[*i];
            let pair = &self.pairs[case.pair];
            (i * policies.len() + 1..).zip(policies.iter().zip(tried)).filter_map(
                move |(number, (recovery, judged))| {
                    let (task, twin) = (&subjects[pair.subject].name, pair.twin.as_ref().ok()?);
                    let (tried, is_priced) = (&judged.tried, judged.is_priced());
                    Some(Run {
                        number,
                        task,
                        seed: pair.seed,
                        recovery: *recovery,
                        case,
                        twin,
                        tried,
                        response: judged.response,
                        is_priced,
                    })
                },
            )
        })
    }

    /// The numbers of the runs in which everything was done but the goals of lost robots themselves.
    pub(super) fn only_lost_goals_open(&self) -> BTreeSet<usize> {
        let policies = self.plan.policies.len();
        let numbered = self.tried.iter().flat_map(|(case, judged)| (case * policies + 1..).zip(judged));
        numbered.filter(|(_, judged)| judged.only_lost_goals_open).map(|(number, _)| number).collect()
    }

    /// The identity of the case of the run with that number.
    pub(super) fn identity(&self, number: usize) -> u64 {
        self.cases[(number - 1) / self.plan.policies.len()].identity
    }

    /// The deviations of the run with that number.
    pub(super) fn deviations(&self, number: usize) -> &[Deviation] {
        self.judged(number).map_or(&[], |judged| &judged.deviations)
    }

    fn judged(&self, number: usize) -> Option<&Judged> {
        let policies = self.plan.policies.len();
        let at = self.tried.binary_search_by_key(&((number - 1) / policies), |(case, _)| *case).ok()?;
        self.tried[at].1.get((number - 1) % policies)
    }

    /// What a reader of the tables must know: lines of faults that never landed, and seeds that changed nothing.
    pub fn warnings(&self) -> Vec<String> {
        let mut by_arm: BTreeMap<usize, Vec<Run<'_>>> = BTreeMap::new();
        self.runs().for_each(|run| by_arm.entry(run.case.arm).or_default().push(run));
        let mut warnings = Vec::new();
        for (arm, runs) in by_arm {
            let line = self.plan.arms[arm].join(" + ");
            if runs.iter().all(|run| run.tried.score.verdict == Verdict::NotLanded) {
                warnings.push(format!("`{line}` was not triggered in any run, so its effect is unknown"));
            }
            let distinct = BTreeSet::from_iter(runs.iter().map(|run| self.identity(run.number))).len();
            let cases = runs.len() / self.plan.policies.len();
            if distinct < cases {
                warnings.push(format!(
                    "`{line}`: only {distinct} of {cases} cases are distinct; statistical tests count \
                     identical cases once"
                ));
            }
        }
        warnings
    }

    /// How many runs it has when it is complete.
    pub(crate) fn planned(&self) -> usize {
        self.cases.len() * self.plan.policies.len()
    }

    /// The notice that runs are missing, if any are.
    pub fn partial(&self) -> Option<String> {
        crate::result_log::partial(self.runs().count(), self.planned())
    }

    /// How many ended with this verdict.
    pub fn count(&self, verdict: Verdict) -> usize {
        self.runs().filter(|run| run.tried.score.verdict == verdict).count()
    }

    /// 0 when nothing was lost, undecided or unsafe.
    pub fn exit(&self) -> u8 {
        match self.count(Verdict::Lost) + self.count(Verdict::Undecided) + self.count(Verdict::Unsafe) {
            _ if self.partial().is_some() => exit::GAVE_UP,
            0 => exit::SUCCESS,
            _ => exit::NOT_REACHED,
        }
    }
}

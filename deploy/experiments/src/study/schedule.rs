//! Carries a study out for `lamma study`: first its cases are drawn, then its runs are made.
//!
//! Each piece of work is an `Order` to a new worker process, and its answer is logged so that the study can resume. A
//! *block* is a seed with one world, which all methods and all levels of the faults share.

use std::collections::BTreeMap;
use std::path::Path;
use std::str::FromStr;
use std::sync::Once;
use std::sync::atomic::AtomicBool;

use lamma_bus::process::monotonic_us;
use lamma_planning::mission::result::{Deviation, DeviationCode};
use lamma_team::error::Failure;
use lamma_team::text::plain;
use lamma_team::{Transport, exit};

use super::design::task::Source;
use super::design::{Design, Planned, ToDraw};
use super::folder;
use super::history::History;
use super::host::Host;
use super::numbering::Numbering;
use super::provenance::{ProgramHashes, Provenance};
use super::repetition::{self, Repetition};
use super::results::{Finished, Measurements, Summary, summarise};
use super::script::{self, Scores};
use super::worker::case::Case;
use super::worker::client::ask;
use super::worker::order::{Order, RunOrder, Subject};
use crate::engine::deviations::RunRecord;
use crate::engine::runner::{Batch, Stage, key};
use crate::fault::identity::seed_of_task;
use crate::fault::observation::Observation;
use crate::result_log::ResultLog;
use crate::scale::Spread;

/// So many runs of the first seed are checked beforehand, and beyond them those that change one level. Checking more would
/// find more mistakes that need two levels to show, and delay the start.
const CHECKED_RUNS: usize = 100;

/// The variable through which the commands of `lamma.study` reach the functions of their caller.
const PYTHON_RELAY: &str = "LAMMA_RELAY_PYTHON";

/// One of several processes that share a study's runs.
#[derive(Clone, Copy, Debug)]
pub struct Shard {
    /// From 1 to `of`.
    number: usize,
    of: usize,
}

impl FromStr for Shard {
    type Err = &'static str;

    /// Job arrays count from 0 or from 1, so shard 0 is the last one.
    fn from_str(text: &str) -> Result<Shard, Self::Err> {
        let number = |text: &str| text.trim().parse::<usize>().ok();
        match text.split_once('/').and_then(|(index, of)| number(index).zip(number(of))) {
            Some((0, of @ 1..)) => Ok(Shard { number: of, of }),
            Some((number @ 1.., of)) if number <= of => Ok(Shard { number, of }),
            _ => Err("expected I/N, such as 2/8, with I from 1 to N"),
        }
    }
}

/// The task and seed of a block, whose world has this number in the folder.
fn subject(design: &Design, block: usize, number: usize) -> Subject {
    let of = design.block(block);
    Subject {
        task: of.task.clone(),
        id: of.id.map(String::from),
        seed: of.seed,
        folder: format!("cases/case-{}", number + 1),
    }
}

/// Checks the study without starting any program of the user's. Gives the generator commands, whose runs stay unchecked.
pub fn dry_run(design: &Design) -> Result<Vec<String>, Failure> {
    let (mut generators, mut runs) = (Vec::new(), Vec::new());
    for (description, run) in runs_to_check(design) {
        match &run.subject.task.source {
            Source::Generator { command, .. } if generators.contains(command) => {}
            Source::Generator { command, .. } => generators.push(command.clone()),
            _ => runs.push((description, run)),
        }
    }
    check(design, runs).map(|()| generators)
}

/// Finds the mistakes that only a world or the parser of options can show, without starting a run.
fn check(design: &Design, runs: Vec<(String, RunOrder)>) -> Result<(), Failure> {
    let scratch =
        tempfile::tempdir().map_err(|e| Failure::io("create a folder in", &std::env::temp_dir(), &e))?;
    design.inputs.copy_to(scratch.path())?;
    folder::fill(design, scratch.path())?;
    ask(&Order::Check(runs), scratch.path(), &AtomicBool::new(false))
}

/// Each with its description for messages.
fn runs_to_check(design: &Design) -> Vec<(String, RunOrder)> {
    let (levels, _) = design.faults();
    let is_checked = |(index, run): &(usize, Planned)| {
        *index < CHECKED_RUNS || run.cell.iter().filter(|level| **level > 0).count() == 1
    };
    let order = |(_, Planned { block, cell })| {
        let faults = levels[design.fault_level(&cell)].clone();
        let run = RunOrder {
            subject: subject(design, block, block),
            options: design.options_in(block, &cell),
            faults,
        };
        (format!("{}: {}", design.file.path.display(), design.describe(&cell)), run)
    };
    design.first_runs().enumerate().filter(is_checked).map(order).collect()
}

/// Makes the runs that the folder lacks, or a shard's part of them. Only the whole study is summarised.
pub fn carry_out(design: &Design, out: &Path, jobs: usize, shard: Option<Shard>) -> Result<Summary, Failure> {
    // Without their caller, the functions would be stored as methods that fail.
    if design.file.text().contains(PYTHON_RELAY) && std::env::var_os(PYTHON_RELAY).is_none() {
        return Err(Failure::bad_input(format!(
            "{} uses Python functions: repeat the call of `lamma.study` that wrote it",
            design.file.path.display()
        )));
    }
    if History::read(design, out)?.is_new {
        check(design, runs_to_check(design))?;
    }
    let history = History::extend(design, out)?;
    let numbering = &history.numbering(design)?;
    folder::free_shared_memory(out);
    let log = match shard {
        Some(Shard { number, of }) => {
            folder::shard_log(history.fingerprint(), out, &format!("{number}-of-{of}"))?
        }
        None => folder::whole_log(history.fingerprint(), out)?,
    };
    let measures_time = design.measures_time();
    if measures_time && jobs > 1 {
        eprintln!("note: this study measures time, so its runs are executed one at a time");
    }
    let schedule = Schedule {
        design,
        numbering,
        out,
        log: &log,
        jobs: if measures_time { 1 } else { jobs },
        shard,
        measures_time,
        draws_by_task: history.draws_by_task(),
    };
    let (measurements, planned) = schedule.measure()?;
    if shard.is_some() {
        return Ok(Summary::of_shard(design, &measurements, planned));
    }
    let summary = summarise(design, numbering, measurements, out)?;
    if !summary.is_partial() {
        folder::remove_drafts(out);
        log.complete()?;
    }
    Ok(summary)
}

struct Schedule<'a> {
    design: &'a Design,
    numbering: &'a Numbering<'a>,
    out: &'a Path,
    log: &'a ResultLog,
    jobs: usize,
    shard: Option<Shard>,
    measures_time: bool,
    draws_by_task: bool,
}

impl Schedule<'_> {
    /// A shard has whole blocks, so the runs that are compared with each other are made on one host.
    fn is_mine(&self, block: usize) -> bool {
        self.shard.is_none_or(|shard| self.design.shard_of(block, shard.of) == shard.number - 1)
    }

    /// What was measured before the end or an interrupt, and the number of runs that were to be made.
    fn measure(&self) -> Result<(Measurements, usize), Failure> {
        let design = self.design;
        let runs = Vec::from_iter(design.order().filter(|run| self.is_mine(design.run(*run).block)));
        let planned = runs.len();
        let Batch { done: cases, mut interrupted } = self.draw_cases()?;
        let mut measurements = Measurements { cases: cases.into_iter().collect(), ..Measurements::default() };
        measurements.draws_by_task = self.draws_by_task;
        if !interrupted {
            interrupted = self.measure_barriers(&mut measurements)?;
        }
        if !interrupted {
            Batch { done: measurements.runs, interrupted } = self.make_runs(runs, &measurements.cases)?;
        }
        if !interrupted && self.shard.is_none() {
            interrupted = self.repeat_kept_runs(&mut measurements)?;
        }
        if let Some(command) = design.script() {
            self.run_script(command, &mut measurements, interrupted)?;
        }
        measurements.disturbances = self.log.disturbances();
        Ok((measurements, planned))
    }

    /// Keeps the other shards on this host from disturbing a study that measures time.
    fn exclusively<T>(&self, work: impl FnOnce(bool) -> T) -> T {
        let lock =
            (self.shard.is_some() && self.measures_time).then(|| folder::lock_host(self.out)).flatten();
        let is_alone = self.jobs == 1 && (self.shard.is_none() || lock.is_some());
        work(is_alone)
    }

    fn draw_cases(&self) -> Result<Batch<Case>, Failure> {
        let design = self.design;
        let name_of = |block: usize| format!("seed {}", design.block(block).seed);
        let wanted = design.to_draw();
        let draw = |block: usize, interrupted: &AtomicBool| {
            let subject = subject(design, block, self.numbering.block(block));
            let task = subject.id.as_deref().filter(|_| self.draws_by_task);
            let seed = task.map_or(subject.seed, |task| seed_of_task(subject.seed, task));
            let order = Order::Draw { subject, wanted: wanted.clone(), seed };
            let case = self.exclusively(|_| ask(&order, self.out, interrupted));
            let case = case
                .map_err(|failure| Failure { text: format!("{}: {failure}", name_of(block)), ..failure })?;
            Ok(self.with_earlier_faults(case, block, &wanted.faults))
        };
        let line =
            |block: usize, case: &Case| format!("generated: {}, {} robots", name_of(block), case.robots);
        let blocks = (0..design.blocks()).filter(|block| self.is_mine(*block)).collect();
        let key_of = |block: usize| self.numbering.case_key(block, &wanted.faults, &wanted.variants);
        Stage { log: self.log, key_of: &key_of, jobs: self.jobs, name_of: &name_of }.run(blocks, &draw, &line)
    }

    /// Keeps the faults that were drawn before the study got further levels.
    fn with_earlier_faults(&self, mut case: Case, block: usize, levels: &[Vec<String>]) -> Case {
        for ToDraw { faults, variants } in self.numbering.draws() {
            let positions =
                Vec::from_iter(faults.iter().map(|level| levels.iter().position(|it| it == level)));
            // A stored key need not name the variants.
            for variants in [&[], variants.as_slice()] {
                if let Some(drawn) = self.log.get(&self.numbering.case_key(block, faults, variants)) {
                    case.keep(&drawn, &positions);
                }
            }
        }
        case
    }

    /// Runs the transport benchmark for each seed, size and transport, if transports are compared. True if interrupted.
    fn measure_barriers(&self, measurements: &mut Measurements) -> Result<bool, Failure> {
        let mut buses = self.design.buses();
        if buses.len() < 2 {
            return Ok(false);
        }
        buses.retain(|bus| *bus != Transport::Inproc);
        let cases = &measurements.cases;
        let parts = |piece: usize| (piece / buses.len(), buses[piece % buses.len()]);
        let name_of = |piece: usize| {
            let (block, bus) = parts(piece);
            format!("seed {}, {} robots, {}", self.design.block(block).seed, cases[&block].robots, bus.name())
        };
        let measure = |piece: usize, interrupted: &AtomicBool| {
            let (block, bus) = parts(piece);
            let robots = u16::try_from(cases[&block].robots).unwrap_or(u16::MAX);
            let order = Order::Barrier {
                is_zenoh: bus == Transport::Zenoh,
                robots,
                seed: self.design.block(block).seed,
            };
            // The size at which a transport gives out is a result.
            Ok(self
                .exclusively(|_| ask::<Spread>(&order, self.out, interrupted))
                .map_err(|failure| failure.text))
        };
        let line = |piece: usize, latency: &Result<Spread, String>| match latency {
            Ok(latency) => format!("barrier: {}: median {:.0} us", name_of(piece), latency.p50),
            Err(why) => format!("barrier: {}: {}", name_of(piece), plain(why)),
        };
        let in_turn = |block: usize, position: usize| {
            block * buses.len() + (position + self.design.turn(block)) % buses.len()
        };
        let pieces =
            cases.keys().flat_map(|block| (0..buses.len()).map(|position| in_turn(*block, position)));
        let key_of = |piece: usize| {
            let number = self.numbering.block(piece / buses.len()) * buses.len() + piece % buses.len();
            key("barrier", number, &name_of(piece))
        };
        let stage = Stage { log: self.log, key_of: &key_of, jobs: 1, name_of: &name_of };
        let Batch { done, interrupted } = stage.run(pieces.collect(), &measure, &line)?;
        let keyed = |(piece, latency): (usize, Result<Spread, String>)| {
            let (block, bus) = parts(piece);
            ((block, bus.name()), latency.ok())
        };
        measurements.barriers = done.into_iter().map(keyed).collect();
        Ok(interrupted)
    }

    fn run_order(&self, run: usize, cases: &BTreeMap<usize, Case>) -> RunOrder {
        let Planned { block, cell } = self.design.run(run);
        RunOrder {
            subject: subject(self.design, block, self.numbering.block(block)),
            options: self.design.options_in(block, &cell),
            faults: cases[&block].faults_in(self.design, &cell).to_vec(),
        }
    }

    fn make_runs(&self, runs: Vec<usize>, cases: &BTreeMap<usize, Case>) -> Result<Batch<Finished>, Failure> {
        let design = self.design;
        let (host, hashes, names_checked) = (Host::this(), ProgramHashes::default(), Once::new());
        let name_of = |run: usize| design.name_of(run);
        let make = |run: usize, interrupted: &AtomicBool| {
            let folder = self.numbering.run_folder(run);
            let order = Order::Run {
                run: self.run_order(run, cases),
                folder: folder.clone(),
                is_kept_if_completed: design.keeps_folders(),
            };
            self.exclusively(|is_alone| {
                let provenance =
                    Some(Provenance::now(&design.options(&design.run(run).cell), self.out, &hashes));
                let observation = self.observe(&order, interrupted);
                if observation.as_ref().is_ok_and(|it| it.makespan.is_some()) {
                    names_checked
                        .call_once(|| script::warn_of_unprinted(design, self.out, &folder, interrupted));
                }
                let named =
                    |failure: Failure| Failure { text: format!("{}: {failure}", name_of(run)), ..failure };
                Ok(Finished {
                    observation: observation.map_err(named)?,
                    is_alone,
                    host: host.clone(),
                    provenance,
                })
            })
        };
        let line = |run: usize, finished: &Finished| {
            let observation = &finished.observation;
            match observation.makespan {
                Some(_) if !observation.is_priced() => format!("{}: completed", name_of(run)),
                Some(makespan) => format!("{}: makespan {makespan}", name_of(run)),
                None => format!("{}: {}: {}", name_of(run), observation.verdict, plain(&observation.why)),
            }
        };
        let key_of = |run: usize| self.numbering.run_key(run);
        let stage = Stage { log: self.log, key_of: &key_of, jobs: self.jobs, name_of: &name_of };
        stage.run_until_undisturbed(runs, &make, &line, Finished::disturbance)
    }

    /// Repeats a run of each of the user's programs that an earlier start has made. True if interrupted.
    fn repeat_kept_runs(&self, measurements: &mut Measurements) -> Result<bool, Failure> {
        let Measurements { runs, cases, .. } = &*measurements;
        let is_kept = |run: usize| self.log.has(&self.numbering.run_key(run));
        let of_this_version = runs
            .iter()
            .filter(|(_, run)| run.provenance.as_ref().is_some_and(Provenance::is_of_this_version));
        let observations = of_this_version.map(|(number, run)| (*number, &run.observation));
        let mut due = Vec::new();
        for mut program in repetition::programs(self.design, self.numbering, observations, &is_kept) {
            match (self.log.has(&program.key), program.kept.is_empty()) {
                (true, true) => {}
                // No run was added, so what the check finds holds for this start only.
                (true, false) => {
                    program.key = format!("reuse of {} at {}", program.name, monotonic_us());
                    due.push(program);
                }
                (false, true) => self.log.put(&program.key, &Repetition::Same)?,
                (false, false) => due.push(program),
            }
        }
        let repeat = |piece: usize, interrupted: &AtomicBool| {
            let observe = |run: usize| {
                let (run, folder) = (self.run_order(run, cases), folder::repeated_run(piece));
                self.observe(&Order::Run { run, folder, is_kept_if_completed: false }, interrupted)
            };
            due[piece].repeat(self.design, cases, observe)
        };
        let name_of = |piece: usize| format!("a stored run of {}", due[piece].name);
        let line = |piece: usize, _: &Repetition| format!("checked: {}", name_of(piece));
        let stage = Stage {
            log: self.log,
            key_of: &|piece| due[piece].key.clone(),
            jobs: self.jobs,
            name_of: &name_of,
        };
        let Batch { done, interrupted } = stage.run(Vec::from_iter(0..due.len()), &repeat, &line)?;
        let mut repetitions = Vec::from_iter(self.log.under(repetition::KEY));
        for (piece, repetition) in done {
            if due[piece].key.starts_with(repetition::KEY) || matches!(repetition, Repetition::Differs(_)) {
                repetitions.push(repetition);
            }
        }
        measurements.repetitions = repetitions;
        measurements.is_unchecked = interrupted;
        Ok(interrupted)
    }

    /// Has the script measure each run that it has not measured in its present form. After an interrupt it only collects
    /// what is logged.
    fn run_script(
        &self,
        command: &str,
        measurements: &mut Measurements,
        interrupted: bool,
    ) -> Result<(), Failure> {
        let (design, version) = (self.design, self.design.inputs.fingerprint()?);
        // A failure is logged too, and the next start of the study makes another attempt.
        let key_of = |run: usize| {
            let key = |attempt: u32| {
                format!("{}, by {command} ({version:x}, {attempt})", self.numbering.run_key(run))
            };
            (0..u32::MAX)
                .map(key)
                .find(|key| !matches!(self.log.get::<Scores>(key), Some(Err(_))))
                .unwrap_or_default()
        };
        let results = measurements.runs.iter().filter(|(_, it)| it.disturbance().is_none());
        let runs = Vec::from_iter(results.map(|(run, _)| *run));
        let count = runs.len();
        let name_of = |run: usize| design.name_of(run);
        let measure = |run: usize, interrupted: &AtomicBool| {
            let folder = self.numbering.run_folder(run);
            Ok(self.exclusively(|_| script::measure(design, command, self.out, &folder, interrupted)))
        };
        let line = |run: usize, scores: &Scores| match scores {
            Ok(_) => format!("measured: {}", name_of(run)),
            Err(why) => format!("{}: `measure_with` {why}", name_of(run)),
        };
        measurements.scores = if interrupted {
            runs.into_iter().filter_map(|run| Some((run, self.log.get(&key_of(run))?))).collect()
        } else {
            let stage = Stage { log: self.log, key_of: &key_of, jobs: self.jobs, name_of: &name_of };
            stage.run(runs, &measure, &line)?.done.into_iter().collect()
        };
        measurements.unscored = count - measurements.scores.len();
        Ok(())
    }

    /// A worker that fails has observed nothing of the method, so its run counts as disturbed.
    fn observe(&self, order: &Order, interrupted: &AtomicBool) -> Result<Observation, Failure> {
        match ask(order, self.out, interrupted) {
            Err(failure) if failure.code != exit::BAD_INPUT => {
                let mut deviations = failure.deviations.clone();
                if deviations.is_empty() {
                    deviations.push(Deviation::new(
                        DeviationCode::MemberLost,
                        format!("the launcher failed: {failure}"),
                    ));
                }
                Ok(Observation::failed(failure.text, deviations))
            }
            answer => answer,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shards_count_from_0_or_from_1() {
        let number = |text: &str| text.parse::<Shard>().ok().map(|shard| shard.number);
        assert_eq!(["1/3", "3/3", "0/3"].map(number), [Some(1), Some(3), Some(3)]);
        assert_eq!(["4/3", "0/0", "2", "-1/3", "a/b"].map(number), [None; 5]);
    }
}

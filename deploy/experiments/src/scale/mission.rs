//! `lamma scale` for the whole system: the real coordinator and robots carry out a mission with several seeds at each
//! team size. This module measures one such run, and turns all runs into tables and charts.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use lamma_bus::process::thread_time;
use lamma_planning::mission::result::{Deviation, OutcomeKind};
use lamma_plot::{Axes, Chart, ErrorBar, Series};
use lamma_protocol::Node;
use lamma_protocol::message::{Event, EventKind};
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::job_totals::JobTotals;
use lamma_team::record::ProcessRecord;
use lamma_team::run::artefacts::Usage;
use lamma_team::run::spec::RunSpec;
use lamma_team::watch::Watcher;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::MEMORY_SAMPLES;
use super::measure::proportional_kib;
use crate::engine::deviation_counts::DeviationCounts;
use crate::engine::deviations::{self, RunRecord};
use crate::engine::launch::{Measured, measured, result_of};
use crate::engine::method::{Repeatable, figures_of, is_logical};
use crate::engine::runs::{Measure, Run, RunTable, Unit};
use crate::result_log::world_fingerprint;
use crate::statistics::Mean;
use crate::table::{self, Table};

/// One run.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Sample {
    /// The team's size.
    pub agents: u16,
    /// Its seed.
    pub seed: u64,
    /// How it ended.
    pub outcome: OutcomeKind,
    /// Why, unless it succeeded.
    pub reason: Option<String>,
    run_dir: String,
    start_s: f64,
    first_step_s: Option<f64>,
    makespan: Option<f64>,
    messages: Option<f64>,
    coordinator_mib: Option<f64>,
    cpu_s: f64,
    #[serde(default)]
    memory_kib: Option<f64>,
    /// Equal for runs in the same world.
    #[serde(default)]
    world: Option<String>,
    #[serde(default)]
    deviations: Vec<Deviation>,
    /// None if the result lists no jobs.
    jobs_done: Option<usize>,
    job_share: Option<f64>,
    /// None without rewards.
    reward: Option<f64>,
    reward_share: Option<f64>,
}

impl RunRecord for Sample {
    fn deviations(&self) -> Vec<Deviation> {
        self.deviations.clone()
    }
}

impl Repeatable for Sample {
    fn figures(&self) -> Option<String> {
        is_logical(&self.deviations).then(|| figures_of(self.makespan))
    }
}

/// What is measured, its heading, the digits shown, and its value.
type Figure = (Measure, &'static str, usize, fn(&Sample) -> Option<f64>);

/// A measurement of the host, which each seed repeats even in the same world.
const fn timing(key: &'static str) -> Measure {
    Measure::of_completed(key).per(Unit::Seed)
}

const FIGURES: [Figure; 8] = [
    (timing("first_step_s"), "first step, s", 2, |run| run.first_step_s),
    (Measure::of_completed("makespan"), "makespan", 1, |run| run.makespan),
    (timing("messages"), "messages", 0, |run| run.messages),
    (timing("coordinator_mib"), "coordinator, MiB", 1, |run| run.coordinator_mib),
    (timing("start_s"), "joining, s", 2, |run| Some(run.start_s)),
    (timing("cpu_s"), "CPU, s", 2, |run| Some(run.cpu_s)),
    (timing("cpu_ms_per_robot"), "CPU per robot, ms", 2, |run| Some(1e3 * run.cpu_s / f64::from(run.agents))),
    (timing("kib_per_robot"), "memory per robot, KiB", 0, |run| {
        Some(run.memory_kib? / f64::from(run.agents))
    }),
];

/// How much of the work was done. A run succeeds without its optional jobs, and is the shorter for it.
const WORK: [Figure; 4] = [
    (Measure::of_completed("jobs_done"), "jobs done", 1, |run| Some(run.jobs_done? as f64)),
    (Measure::of_completed("job_share"), "share of jobs", 2, |run| run.job_share),
    (Measure::of_completed("reward"), "reward", 1, |run| run.reward),
    (Measure::of_completed("reward_share"), "share of reward", 2, |run| run.reward_share),
];

/// The figures that are not plotted.
const ONLY_IN_TABLES: [&str; 4] = ["start_s", "cpu_s", "jobs_done", "reward"];

/// Whether a run has succeeded without doing every job.
fn has_left_jobs(samples: &[Sample]) -> bool {
    samples.iter().any(|run| run.outcome == OutcomeKind::Success && run.job_share.is_some_and(|it| it < 1.0))
}

/// The figures of the table and the plot. Where the work may differ between runs, it stands beside the makespan.
fn shown_figures(samples: &[Sample]) -> Vec<Figure> {
    let mut figures = FIGURES.to_vec();
    if has_left_jobs(samples) || samples.iter().any(|run| run.reward.is_some()) {
        let is_known = |(.., of): &Figure| samples.iter().any(|run| of(run).is_some());
        figures.splice(2..2, WORK.into_iter().filter(is_known));
    }
    figures
}

/// Notes when the launcher hears of the first step, and the memory of the launcher and the robots.
#[derive(Default)]
struct Observer {
    first_step: Option<Instant>,
    is_half_done: bool,
    robot_pids: Vec<u32>,
    /// The largest total memory of the launcher and the robots that was sampled.
    memory_kib: Option<f64>,
    /// The CPU time spent on sampling memory, which is subtracted from the run's.
    cpu: Duration,
}

impl Observer {
    fn look_at_memory(&mut self) {
        let before = thread_time();
        let every = self.robot_pids.len().div_ceil(MEMORY_SAMPLES).max(1);
        let robots = Mean::of(self.robot_pids.iter().step_by(every).filter_map(|pid| proportional_kib(*pid)));
        let launcher = proportional_kib(std::process::id());
        self.cpu += thread_time() - before;
        let Some((launcher, robots)) = launcher.zip(robots) else { return };
        let kib = launcher + robots.mean * self.robot_pids.len() as f64;
        self.memory_kib = Some(self.memory_kib.map_or(kib, |most| most.max(kib)));
    }
}

impl Watcher for Observer {
    fn started(&mut self, processes: &[ProcessRecord]) {
        let robots = processes.iter().filter(|process| process.role == "robot");
        self.robot_pids = BTreeSet::from_iter(robots.map(|process| process.pid)).into_iter().collect();
    }

    fn event(&mut self, event: &Event) {
        match event.kind {
            EventKind::Step { done, total } => {
                self.first_step.get_or_insert_with(Instant::now);
                if !self.is_half_done && 2 * done >= total {
                    self.is_half_done = true;
                    self.look_at_memory();
                }
            }
            EventKind::Phase => self.look_at_memory(),
            _ => {}
        }
    }
}

/// Runs the mission once. Nothing else of this process may run meanwhile, or its CPU time is counted too.
pub fn measure(spec: RunSpec, bus: Transport, folder: &Path) -> Result<Sample, Failure> {
    let fingerprint = world_fingerprint(&spec)?;
    let (agents, seed, world) = (spec.team_size(), spec.seed, Arc::new(spec.world()?));
    let spec = RunSpec { id: format!("scale-{}-{agents}-{seed}", std::process::id()), ..spec };
    let (start, mut observer) = (Instant::now(), Observer::default());
    let Measured { launched, cost } = measured(spec, world, bus, folder, &mut observer)?;
    // The size at which the host keeps giving out is worth a row.
    let result = result_of(launched);
    let [coordinator, simulator] = [Node::Coordinator, Node::Simulator].map(|node| Usage::read(folder, node));
    let peak_kib = |usage: Option<Usage>| Some(usage?.peak_kib? as f64);
    let jobs = Some(JobTotals::of(&result.jobs)).filter(|jobs| jobs.total > 0);
    let reward = jobs.and_then(|jobs| jobs.reward);
    let sample = Sample {
        agents,
        seed,
        outcome: result.outcome,
        run_dir: folder.file_name().unwrap_or_default().to_string_lossy().into_owned(),
        start_s: result.time_ms.start / 1e3,
        first_step_s: observer.first_step.map(|at| (at - start).as_secs_f64()),
        makespan: (result.outcome == OutcomeKind::Success).then_some(result.plan.makespan),
        messages: cost.messages.map(|messages| messages as f64),
        coordinator_mib: peak_kib(coordinator).map(|kib| kib / 1024.0),
        cpu_s: (cost.cpu_ms / 1e3 - observer.cpu.as_secs_f64()).max(0.0),
        memory_kib: [observer.memory_kib, peak_kib(coordinator), peak_kib(simulator)].into_iter().sum(),
        reason: result.reason,
        deviations: result.deviations,
        world: Some(format!("{fingerprint:016x}")),
        jobs_done: jobs.map(|jobs| jobs.done),
        job_share: jobs.map(|jobs| jobs.done as f64 / jobs.total as f64),
        reward: reward.map(|reward| reward.collected),
        reward_share: reward.filter(|it| it.offered > 0.0).map(|it| it.collected / it.offered),
    };
    Ok(Sample { makespan: sample.makespan.filter(|_| sample.is_priced()), ..sample })
}

/// The table of the runs, and the team sizes that are its levels.
fn run_table(samples: &[Sample]) -> (RunTable, Vec<u16>) {
    let by_size = || samples.chunk_by(|a, b| a.agents == b.agents);
    let sizes = Vec::from_iter(by_size().map(|runs| runs[0].agents));
    let mut table = RunTable::by("robots", sizes.iter().map(ToString::to_string).collect());
    for (level, runs) in by_size().enumerate() {
        for sample in runs {
            let world = sample.world.as_deref().and_then(|world| u64::from_str_radix(world, 16).ok());
            let is_completed = sample.outcome == OutcomeKind::Success && sample.disturbance().is_none();
            let run = Run {
                seed: sample.seed,
                cell: vec![level],
                case: world.unwrap_or(sample.seed),
                is_completed,
            };
            let field = |(measure, .., of): Figure| (measure.key, json!(of(sample)));
            let fields = [("outcome", json!(sample.outcome))].into_iter().chain(FIGURES.map(field));
            table.push(run, fields.chain([deviations::field(&sample.deviations)]).chain(WORK.map(field)));
        }
    }
    (table, sizes)
}

/// The content of `runs.csv`.
pub fn runs_csv(samples: &[Sample], partial: bool) -> String {
    run_table(samples).0.csv(partial)
}

/// An object for each size, with means and intervals.
pub fn levels(samples: &[Sample]) -> Value {
    let (table, sizes) = run_table(samples);
    let level = |(index, agents): (usize, &u16)| {
        let completed = table.completed(&[index]);
        let mut level = json!({ "agents": agents, "runs": completed.of, "succeeded": completed.did });
        for (measure, ..) in FIGURES.into_iter().chain(WORK) {
            level[measure.key] = json!(Mean::of(table.sample(&[index], measure)));
        }
        level
    };
    sizes.iter().enumerate().map(level).collect()
}

/// A row for each size.
pub fn table(samples: &[Sample], title: String) -> Table {
    let ((table, sizes), figures) = (run_table(samples), shown_figures(samples));
    let row = |(index, agents): (usize, &u16)| {
        let completed = table.completed(&[index]);
        let means = figures
            .iter()
            .map(|&(measure, _, digits, _)| Mean::text(Mean::of(table.sample(&[index], measure)), digits));
        [agents.to_string(), format!("{}/{}", completed.did, completed.of)].into_iter().chain(means).collect()
    };
    let mut by_size = Table {
        title,
        heads: ["robots", "succeeded"].into_iter().chain(figures.iter().map(|(_, head, ..)| *head)).collect(),
        rows: sizes.iter().enumerate().map(row).collect(),
        notes: vec![
            "values are means over the successful runs, with 95 % intervals; first step: time since the \
             processes were launched"
                .into(),
            "messages: published and received by the coordinator and the simulator; MiB: peak resident \
             memory; CPU: total for all processes"
                .into(),
            "memory: peak resident memory of the coordinator and the simulator, plus the proportional set \
             size and page tables of the other processes"
                .into(),
        ],
        ..Table::default()
    };
    if has_left_jobs(samples) {
        by_size
            .notes
            .insert(0, "some runs left jobs out: compare makespans only where the same work was done".into());
    }
    DeviationCounts::of(samples.iter().map(|sample| ("", sample.deviations()))).mark(&mut by_size);
    by_size
}

/// A line for each run.
pub fn csv(samples: &[Sample], partial: bool) -> String {
    let figures = [FIGURES.as_slice(), &WORK].concat();
    let row = |run: &Sample| {
        [json!(run.agents), json!(run.seed), json!(run.outcome)]
            .into_iter()
            .chain(figures.iter().map(|(.., of)| json!(of(run))))
            .collect()
    };
    let keys = Vec::from_iter(figures.iter().map(|(measure, ..)| measure.key));
    table::csv(&format!("agents,seed,outcome,{}", keys.join(",")), samples.iter().map(row), partial)
}

/// The means over the team's size, with error bars.
pub fn svg(samples: &[Sample], partial: bool) -> String {
    let name = if partial { "mean, 95 % interval (PARTIAL)" } else { "mean, 95 % interval" };
    let (mut charts, mut bars) = (Vec::new(), Vec::new());
    let (table, sizes) = run_table(samples);
    for (chart, (measure, title, ..)) in shown_figures(samples)
        .into_iter()
        .filter(|(measure, ..)| !ONLY_IN_TABLES.contains(&measure.key))
        .enumerate()
    {
        let mean = |(index, agents): (usize, &u16)| {
            Some((f64::from(*agents), Mean::of(table.sample(&[index], measure))?))
        };
        let means = || sizes.iter().enumerate().filter_map(mean);
        bars.extend(
            means().filter_map(|(x, mean)| Some(ErrorBar { chart, series: 0, x, range: mean.interval? })),
        );
        let points = means().map(|(x, mean)| (x, mean.mean)).collect();
        charts.push(Chart {
            title,
            over: "robots",
            series: vec![Series { name, colour: "#1f77b4", points }],
        });
    }
    lamma_plot::with_error_bars(&charts, Axes::LogarithmicX, &bars)
}

//! Builds the table of a study's runs, with the columns of `runs.csv`, from the logged measurements.
//!
//! A *block* is a seed with one world, which all methods and all levels of the faults share.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_domains::seed::Seed;
use lamma_measures::response::Response;
use lamma_planning::mission::result::Deviation;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::measures::with_level;
use super::selection::Selection;
use crate::engine::deviations::{self, RunRecord};
use crate::engine::runs::{Run, RunTable, SAME_GOAL};
use crate::fault::identity::case_of;
use crate::fault::observation::Observation;
use crate::scale::Spread;
use crate::study::design::{Design, Planned};
use crate::study::host::Host;
use crate::study::numbering::Numbering;
use crate::study::provenance::Provenance;
use crate::study::repetition::Repetition;
use crate::study::script::Scores;
use crate::study::stored::{self, FIRST_VERSION};
use crate::study::worker::case::Case;

/// A run as the log holds it.
#[derive(Clone, Serialize, Deserialize)]
pub struct Finished {
    pub observation: Observation,
    /// No other run of the study shared the cores with it.
    pub is_alone: bool,
    pub host: Host,
    /// None where the log has none.
    #[serde(default)]
    pub provenance: Option<Provenance>,
}

impl RunRecord for Finished {
    fn deviations(&self) -> Vec<Deviation> {
        self.observation.deviations()
    }

    fn is_unsafe(&self) -> bool {
        self.observation.is_unsafe()
    }
}

/// All that a study has logged.
#[derive(Default)]
pub struct Measurements {
    /// What was drawn for each block.
    pub cases: BTreeMap<usize, Case>,
    /// Whether each task of a file has drawn its own faults.
    pub draws_by_task: bool,
    /// The barrier latency of the transport benchmark, by block and transport. None where the benchmark has failed.
    pub barriers: BTreeMap<(usize, &'static str), Option<Spread>>,
    /// The finished runs with their numbers, in order.
    pub runs: Vec<(usize, Finished)>,
    /// What `measure_with` has said of each run, and how many runs an interrupt has kept it from.
    pub scores: BTreeMap<usize, Scores>,
    pub unscored: usize,
    /// What the repetitions of kept runs have shown, in all starts of the study.
    pub repetitions: Vec<Repetition>,
    /// An interrupt has kept a repetition from being made.
    pub is_unchecked: bool,
    /// The cause of each attempt that was disturbed.
    pub disturbances: Vec<Deviation>,
}

pub fn of(
    design: &Design,
    numbering: &Numbering<'_>,
    selection: &Selection,
    measurements: Measurements,
    folder: &Path,
) -> RunTable {
    let Measurements { cases, barriers, runs, scores, .. } = measurements;
    // For the runs that are compared with each other, the reading of the first that completed its mission.
    let mut readings = BTreeMap::new();
    let has_models = runs.iter().any(|(_, run)| run.observation.model.is_some());
    let mut table = RunTable::new(design.dimensions());
    table.has_drawn_messages = design.has_drawn_messages();
    for (number, Finished { observation, is_alone, provenance, .. }) in runs {
        let is_disturbed = observation.disturbance().is_some();
        let is_priced = observation.is_priced();
        let deviations = deviations::field(&observation.deviations());
        let Observation {
            outcome,
            verdict,
            why,
            makespan,
            steps,
            faults_landed,
            cut_short,
            cost,
            response,
            progress,
            reading,
            stages,
            measures,
            model,
            ..
        } = observation;
        let Planned { block, cell } = design.run(number);
        let (seed, id, case) = (design.block(block).seed, design.block(block).id, &cases[&block]);
        let fault_level = design.fault_level(&cell);
        let faults = case.faults_in(design, &cell);
        let world = match design.has_drawn_options(&cell) {
            true => Seed::new(case.world, &[&seed.to_string()]).next_u64(),
            false => case.world,
        };
        let world =
            design.arrivals(&cell).map_or(world, |it| Seed::new(world, &[&format!("{it:?}")]).next_u64());
        let mut fields = vec![
            ("outcome", json!(outcome)),
            ("verdict", json!(stored::verdict(verdict, is_priced))),
            ("faults_injected", json!(faults.join(" + "))),
            ("makespan", json!(makespan.filter(|_| is_priced))),
            ("steps", json!(steps)),
            ("wall_ms", json!(cost.map(|cost| cost.wall_ms))),
            ("cpu_ms", json!(cost.map(|cost| cost.cpu_ms))),
        ];
        let is_surely_kept = design.keeps_folders() && design.script().is_none() && !is_disturbed;
        let run_folder =
            Some(numbering.run_folder(number)).filter(|run| is_surely_kept || folder.join(run).is_dir());
        let [outage, recovery, detection, detector] = Response::fields(response);
        fields.extend([outage, ("cut_short", json!(cut_short)), ("run", json!(run_folder))]);
        fields.extend(design.has_ids().then(|| ("task", json!(id))));
        fields.extend([recovery, detection, detector, ("faults_landed", json!(faults_landed))]);
        fields.push(("messages", json!(cost.and_then(|cost| cost.messages))));
        if !barriers.is_empty() {
            // The transport benchmark has no faults, so it stands in the lines of their first level only.
            let latency = barriers.get(&(block, design.bus(&cell).name())).copied().flatten();
            let latency = latency.filter(|_| fault_level == 0);
            fields.push(("barrier_p50_us", json!(latency.map(|latency| latency.p50))));
            fields.push(("barrier_p99_us", json!(latency.map(|latency| latency.p99))));
        }
        let progress = progress.as_ref();
        let times =
            progress.map(|progress| Vec::from_iter(progress.times.iter().map(f64::to_string)).join(" "));
        fields.extend([
            ("alone", json!(is_alone)),
            ("why", json!(why)),
            ("progress", json!(times)),
            (
                "progress_clock",
                json!(progress.map(|progress| if progress.is_logical { "logical" } else { "ms" })),
            ),
            ("fault_start", json!(progress.map(|progress| progress.fault_start))),
            ("fault_end", json!(progress.and_then(|progress| progress.fault_end))),
        ]);
        let is_completed = makespan.is_some() && !is_disturbed;
        let is_same_goal = reading.filter(|_| is_completed).map(|reading| {
            let compared = (block, with_level(&cell, design.compared(), 0));
            *readings.entry(compared).or_insert(reading) == reading
        });
        let version = provenance.as_ref().map_or(FIRST_VERSION, |it| &it.lamma);
        fields.extend([
            deviations,
            (SAME_GOAL, json!(is_same_goal)),
            ("plan_stages", json!(stages)),
            ("lamma_version", json!(version)),
        ]);
        let measures = measures.map(|it| if is_priced { it } else { it.without_service_times() });
        let (measures, scores) =
            (json!(measures), json!(scores.get(&number).and_then(|it| it.as_ref().ok())));
        fields.extend(selection.further.iter().map(|(key, it)| (it.measure.key, measures[*key].clone())));
        fields.extend(selection.of_script.iter().map(|it| (it.measure.key, scores[it.measure.key].clone())));
        fields.extend(has_models.then(|| ("answered_by", json!(model))));
        let case =
            case_of(world, &Vec::from_iter(faults.iter().filter_map(|fault| fault.parse().ok())), seed);
        let run = Run { seed, cell, case, is_completed };
        if is_disturbed { table.push_disturbed(run, fields) } else { table.push(run, fields) }
    }
    table
}

//! Compares the results of fault experiments on the cases that they have in common, for `lamma compare` and for the
//! tables of an experiment with several recovery policies. A *contender* is one experiment under one policy.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lamma_planning::mission::result::Deviation;
use lamma_team::error::Failure;
use serde::Deserialize;
use serde_json::{Value, json};

use super::judge::Score;
use super::stored::{older_rules, older_scores};
use super::summary::{Totals, spread};
use crate::bench::compare::{Pair, pairs};
use crate::bench::suite::read_text;
use crate::engine::deviation_counts::DeviationCounts;
use crate::engine::runs::{Measure, Run, RunTable};
use crate::statistics::paired::Paired;
use crate::table::Table;

const GOAL_SHARE: Measure = Measure::of_all("goal_share");

/// Task, seed and faults.
type Key = (String, u64, String);

#[derive(Deserialize)]
struct StoredRun {
    run: u64,
    task: String,
    seed: u64,
    fault: String,
    #[serde(default)]
    recovery: String,
    /// The earlier run that met the same case.
    repeats: Option<u64>,
    #[serde(default)]
    deviations: Vec<Deviation>,
    #[serde(flatten)]
    score: Score,
    /// From `timings.json`.
    #[serde(skip)]
    outage_ms: Option<f64>,
}

impl StoredRun {
    /// Equal for the runs of one contender that met the same case.
    fn case(&self) -> u64 {
        self.repeats.unwrap_or(self.run)
    }
}

/// The runs of one experiment under one policy.
pub struct Contender {
    name: String,
    runs: BTreeMap<Key, StoredRun>,
}

fn read_json(file: &Path) -> Option<Value> {
    serde_json::from_str(&read_text(file).ok()?).ok()
}

impl Contender {
    /// The contenders in a folder or a `results.json`. None if the results are not those of a fault experiment.
    pub fn read(path: &Path) -> Result<Option<Vec<Contender>>, Failure> {
        let file = if path.is_dir() { path.join("results.json") } else { path.to_path_buf() };
        let Some(results) = read_json(&file).filter(|results| results["cases"].is_array()) else {
            return Ok(None);
        };
        for notice in older_rules(&results).into_iter().chain(older_scores(&results)) {
            eprintln!("note: {}: {notice}", path.display());
        }
        let mut all = Contender::all(&results, &path.display().to_string())?;
        let timings = read_json(&file.with_file_name("timings.json")).unwrap_or_default();
        let outage = |run: &Value| Some((run["run"].as_u64()?, run["outage_ms"].as_f64()?));
        let outages =
            BTreeMap::from_iter(timings["runs"].as_array().into_iter().flatten().filter_map(outage));
        for run in all.iter_mut().flat_map(|one| one.runs.values_mut()) {
            run.outage_ms = outages.get(&run.run).copied();
        }
        Ok(Some(all))
    }

    /// One for each policy in the results, named after their `source`.
    pub fn all(results: &Value, source: &str) -> Result<Vec<Contender>, Failure> {
        let runs = Vec::<StoredRun>::deserialize(&results["cases"])
            .map_err(|e| Failure::bad_input(format!("{source}: invalid case in results.json: {e}")))?;
        let partial = if results["partial"] == true { "(PARTIAL)" } else { "" };
        let mut all: Vec<Contender> = Vec::new();
        for run in runs {
            let name = format!("{source} {} {partial}", run.recovery).trim().to_string();
            let key = (run.task.clone(), run.seed, run.fault.clone());
            match all.iter_mut().find(|known| known.name == name) {
                Some(known) => drop(known.runs.insert(key, run)),
                None => all.push(Contender { name, runs: [(key, run)].into() }),
            }
        }
        Ok(all)
    }
}

/// The runs of two contenders on their common cases, without those whose fault did not land or left the goal
/// unreachable.
fn run_table(first: &Contender, other: &Contender) -> RunTable {
    let mut table = RunTable::by("method", vec![first.name.clone(), other.name.clone()]);
    for (key, own) in &first.runs {
        let Some(others) = other.runs.get(key) else { continue };
        for (method, score) in [&own.score, &others.score].into_iter().enumerate() {
            if score.verdict.counts() {
                let is_completed = score.verdict.is_kept();
                let run = Run { seed: own.seed, cell: vec![method], case: own.case(), is_completed };
                table.push(run, [(GOAL_SHARE.key, json!(score.goal_share().unwrap_or(is_completed.into())))]);
            }
        }
    }
    table
}

fn pair<'a>(first: &'a Contender, other: &'a Contender) -> Option<Pair<'a>> {
    let table = run_table(first, other);
    let paired = |measure| Paired(table.paired(&[0], &[1], measure));
    Pair::of_cases(&first.name, &other.name, paired(Measure::COMPLETED), &paired(GOAL_SHARE))
}

/// For each contender, its paired tests against the later ones.
fn tests(all: &[Contender]) -> impl Iterator<Item = Vec<Pair<'_>>> {
    all.iter()
        .enumerate()
        .map(|(at, first)| all[at + 1..].iter().filter_map(|other| pair(first, other)).collect())
}

/// The cases that every contender has.
fn common(all: &[Contender]) -> impl Iterator<Item = (&Key, &StoredRun)> {
    let first = all.first().into_iter().flat_map(|first| &first.runs);
    first.filter(|(key, _)| all.iter().all(|one| one.runs.contains_key(key)))
}

/// A warning if the contenders have not all met the same cases. Without a common case, nothing can be compared.
pub fn check_common_cases(all: &[Contender]) -> Result<Option<String>, Failure> {
    let (common, most) = (common(all).count(), all.iter().map(|one| one.runs.len()).max().unwrap_or(0));
    let remedy = "the values of `any` and `random` are sampled \
        from each folder's own clean runs, so the same seed may \
        produce different faults. To run all methods with the same faults, use `lamma study` or `lamma fault \
        rank`";
    match common {
        _ if common == most => Ok(None),
        0 => Err(Failure::bad_input(format!(
            "these folders have no combination of task, seed and fault in \
                                            common: {remedy}"
        ))),
        _ => Ok(Some(format!(
            "only the cases that all folders share are scored ({common} of the {most} in the largest \
             folder): {remedy}"
        ))),
    }
}

/// The totals of each, on the common cases, of which equal ones count once. An experiment makes its clairvoyant runs with
/// its own methods, which would flatter a slow one. So a case's reference is the least that any contender has for it.
fn totals(all: &[Contender]) -> Vec<(&str, Totals)> {
    let mut seen = BTreeSet::new();
    // A repetition with another verdict stays, so that no failure is hidden.
    let verdicts = |key: &Key| Vec::from_iter(all.iter().map(|one| one.runs[key].score.verdict));
    let distinct = common(all).filter(|(key, run)| seen.insert((run.case(), verdicts(key))));
    let cases = Vec::from_iter(distinct.map(|(key, _)| key));
    let reference = |case: &Key| {
        all.iter().filter_map(|one| one.runs[case].score.clairvoyant_makespan).min_by(f64::total_cmp)
    };
    let totals = |one: &Contender| {
        let rescored =
            |case: &&Key| Score { clairvoyant_makespan: reference(case), ..one.runs[*case].score.clone() };
        Totals::of(&Vec::from_iter(cases.iter().map(rescored)))
    };
    all.iter().map(|one| (one.name.as_str(), totals(one))).collect()
}

/// The table of each contender's scores.
pub fn scores(all: &[Contender]) -> Table {
    Totals::table("method", totals(all).into_iter().map(|(name, totals)| (name.to_owned(), totals, false)))
}

/// The table of each contender's outages on the common cases. None if no contender has an outage.
pub fn outages(all: &[Contender]) -> Option<Table> {
    let of = |one: &Contender| Vec::from_iter(common(all).filter_map(|(key, _)| one.runs[key].outage_ms));
    all.iter().any(|one| !of(one).is_empty()).then(|| Table {
        title: "Wall-clock time: median / 95th percentile".into(),
        heads: vec!["method", "outage ms"],
        rows: all.iter().map(|one| vec![one.name.clone(), spread(&of(one), 1)]).collect(),
        ..Table::default()
    })
}

/// Each contender's deviations on the common cases.
pub fn deviations(all: &[Contender]) -> DeviationCounts {
    DeviationCounts::of(
        common(all)
            .flat_map(|(key, _)| all.iter().map(move |one| (&one.name, one.runs[key].deviations.clone()))),
    )
}

/// The paired tests; none for a single contender.
pub fn paired(all: &[Contender]) -> Vec<Table> {
    let heads = vec!["method", "cases", "goal reached", "95 %", "only one", "p", "goal share"];
    tests(all)
        .filter(|tests| !tests.is_empty())
        .map(|tests| Table { heads: heads.clone(), ..pairs(&tests) })
        .collect()
}

/// Scores and tests for programs.
pub fn json(all: &[Contender]) -> Value {
    let row = |(name, totals): (&str, Totals)| json!({ "name": name, "possible": totals.kept.of, "kept": totals.kept.did, "interval": totals.kept.interval(), "scores": totals });
    json!({ "rows": totals(all).into_iter().map(row).collect::<Value>(), "pairs": tests(all).flatten().map(|pair| pair.json()).collect::<Value>() })
}

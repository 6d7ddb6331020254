//! Methods and recovery policies compared on the cases that they have in common.

use std::collections::BTreeMap;
use std::path::Path;

use lamma_team::error::Failure;
use serde::Deserialize;
use serde_json::{Value, json};

use super::judge::Score;
use super::summary::Totals;
use crate::bench::compare::{Pair, pairs};
use crate::bench::suite::read_text;
use crate::table::Table;

/// Task, seed and faults.
type Key = (String, u64, String);

#[derive(Deserialize)]
struct StoredRun {
    task: String,
    seed: u64,
    fault: String,
    #[serde(default)]
    recovery: String,
    #[serde(flatten)]
    score: Score,
}

/// The runs of one experiment under one policy.
pub struct Contender {
    name: String,
    scores: BTreeMap<Key, Score>,
}

impl Contender {
    /// Those in a folder or `results.json`; None if that is not a fault experiment's.
    pub fn read(path: &Path) -> Result<Option<Vec<Contender>>, Failure> {
        let file = if path.is_dir() { path.join("results.json") } else { path.to_path_buf() };
        let results = read_text(&file).ok().and_then(|text| serde_json::from_str::<Value>(&text).ok());
        let results = results.filter(|results| results["cases"].is_array());
        results.map(|results| Contender::all(&results, &path.display().to_string())).transpose()
    }

    /// One for each policy in the results, named after their `source`.
    pub fn all(results: &Value, source: &str) -> Result<Vec<Contender>, Failure> {
        let runs = Vec::<StoredRun>::deserialize(&results["cases"])
            .map_err(|e| Failure::bad_input(format!("{source}: a case in results.json: {e}")))?;
        let partial = if results["partial"] == true { "(PARTIAL)" } else { "" };
        let mut all: Vec<Contender> = Vec::new();
        for StoredRun { task, seed, fault, recovery, score } in runs {
            let name = format!("{source} {recovery} {partial}").trim().to_string();
            let key = (task, seed, fault);
            match all.iter_mut().find(|known| known.name == name) {
                Some(known) => drop(known.scores.insert(key, score)),
                None => all.push(Contender { name, scores: [(key, score)].into() }),
            }
        }
        Ok(all)
    }

    fn outcomes(&self) -> BTreeMap<&Key, (bool, f64)> {
        let counted = self.scores.iter().filter(|(_, score)| score.verdict.counts());
        counted
            .map(|(key, score)| {
                let kept = score.verdict.is_kept();
                (key, (kept, score.goal_share().unwrap_or(kept.into())))
            })
            .collect()
    }
}

/// Each contender with those after it.
fn tests(all: &[Contender]) -> impl Iterator<Item = Vec<Pair<'_>>> {
    all.iter().enumerate().map(|(at, first)| {
        all[at + 1..]
            .iter()
            .filter_map(|other| {
                Pair::of_scores((&first.name, &first.outcomes()), (&other.name, &other.outcomes()))
            })
            .collect()
    })
}

/// The totals of each. An experiment makes its clairvoyant runs with its own methods, which would flatter a slow one. So
/// a case's reference is the least that any contender has for it.
fn totals(all: &[Contender]) -> Vec<(&str, Totals)> {
    let reference = |case: &Key| {
        let known = all.iter().filter_map(|one| one.scores.get(case)?.clairvoyant_makespan);
        known.min_by(f64::total_cmp)
    };
    let rescored =
        |(case, score): (&Key, &Score)| Score { clairvoyant_makespan: reference(case), ..score.clone() };
    let totals = |one: &Contender| Totals::of(&Vec::from_iter(one.scores.iter().map(rescored)));
    all.iter().map(|one| (one.name.as_str(), totals(one))).collect()
}

/// The scores of each.
pub fn scores(all: &[Contender]) -> Table {
    Totals::table("method", totals(all).into_iter().map(|(name, totals)| (name.to_owned(), totals, false)))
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

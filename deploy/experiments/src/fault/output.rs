//! What an experiment writes into its folder.
//!
//! `results.json` and `results.csv` hold what follows from tasks, faults and seeds alone; what clocks, process numbers
//! and chance on the links have to do with is in `timings.json` and `faults.jsonl`.

use std::fmt::Write;
use std::path::Path;

use lamma_team::error::Failure;
use lamma_team::fault::grammar::Fault;
use serde_json::{Value, json};

use super::experiment::Experiment;
use super::pictures;
use super::summary::{Row, outcomes, times};
use super::trial::Tried;
use super::verdict::Verdict;
use crate::table::Table;
use crate::table::cell;

/// Where an experiment comes from, to stand in each file.
#[derive(Clone, Debug)]
pub struct Origin {
    /// The command that makes it again.
    pub command: String,
    /// Its seeds.
    pub seeds: Vec<u64>,
}

impl Origin {
    fn line(&self) -> String {
        let seeds: Vec<String> = self.seeds.iter().map(ToString::to_string).collect();
        let plural = if seeds.len() == 1 { "seed" } else { "seeds" };
        let command = self.command.replace(['\n', '\r'], " ");
        format!("lamma {}, {plural} {}: {command}", env!("CARGO_PKG_VERSION"), seeds.join(", "))
    }
}

/// Writes all files. `campaign` is the text that the experiment can be made again from.
pub fn write(
    out: &Path,
    experiment: &Experiment,
    rows: &[Row],
    origin: &Origin,
    campaign: &str,
) -> Result<(), Failure> {
    let fail = |e: &std::io::Error| Failure::bad_input(format!("cannot write to {}: {e}", out.display()));
    std::fs::create_dir_all(out).map_err(|e| fail(&e))?;
    let put = |name: &str, text: String| std::fs::write(out.join(name), text).map_err(|e| fail(&e));
    let pretty = |value: &Value| serde_json::to_string_pretty(value).map_err(Failure::fault);
    put("campaign.toml", campaign.to_string())?;
    put("results.json", pretty(&results(experiment, rows, origin))? + "\n")?;
    put("results.csv", csv(experiment, origin))?;
    put("faults.jsonl", faults(experiment, origin)?)?;
    put("timings.json", pretty(&timings(experiment, rows, origin))? + "\n")?;
    let tables = [outcomes(rows), times(rows)];
    let all = |form: fn(&Table) -> String| tables.iter().map(form).collect::<Vec<_>>().join("\n");
    put("tables.txt", format!("{}\n\n{}", origin.line(), all(Table::text)))?;
    put("tables.md", format!("{}\n`{}`\n", all(Table::markdown), origin.line().replace('`', "'")))?;
    put("tables.tex", format!("% {}\n{}", origin.line(), all(Table::latex)))?;
    for (name, picture) in pictures::all(rows) {
        put(name, pictures::signed(&picture, &origin.line()))?;
    }
    Ok(())
}

/// What the contract prints, and no clocks.
pub fn results(experiment: &Experiment, rows: &[Row], origin: &Origin) -> Value {
    let cases = experiment.runs().map(|(number, case, pair, tried)| {
        json!({
            "run": number,
            "task": experiment.plan.subjects[pair.subject].name,
            "seed": pair.seed,
            "fault": faults_of(&case.faults),
            "verdict": tried.verdict,
            "why": tried.why,
            "evidence": evidence(tried),
            "outcome": tried.outcome,
            "makespan": tried.makespan,
            "clean_makespan": pair.twin.as_ref().map(|twin| twin.result.plan.makespan).ok(),
            "repeated": tried.repeated,
            "reassigned": tried.reassigned,
        })
    });
    let left_out = experiment.pairs.iter().filter_map(|pair| {
        let failure = pair.twin.as_ref().err()?;
        let task = &experiment.plan.subjects[pair.subject].name;
        Some(json!({ "task": task, "seed": pair.seed, "why": failure.text }))
    });
    let summary = rows.iter().map(|row| {
        json!({
            "fault": row.line, "runs": row.runs, "possible": row.kept.of, "kept": row.kept.did,
            "share": row.kept.share(), "interval": row.kept.interval().filter(|_| !row.whole),
            "every_case": row.whole, "p": row.p, "repeated": row.repeated, "reassigned": row.reassigned,
        })
    });
    json!({
        "lamma": env!("CARGO_PKG_VERSION"),
        "command": origin.command,
        "seeds": origin.seeds,
        "runs": experiment.tried.len(),
        "verdicts": verdicts(experiment),
        "summary": summary.collect::<Vec<_>>(),
        "cases": cases.collect::<Vec<_>>(),
        "left_out": left_out.collect::<Vec<_>>(),
    })
}

fn verdicts(experiment: &Experiment) -> Value {
    let count = |verdict: &Verdict| (verdict.key().to_string(), json!(experiment.count(*verdict)));
    Value::Object(Verdict::ALL.iter().map(count).collect())
}

/// The faults of a run in one line.
pub fn faults_of(faults: &[Fault]) -> String {
    faults.iter().map(ToString::to_string).collect::<Vec<_>>().join(" + ")
}

/// What shows that they landed, in one line.
pub fn evidence(tried: &Tried) -> String {
    tried.evidence.iter().map(|one| one.proof.as_str()).collect::<Vec<_>>().join("; ")
}

/// The same with what was counted, for a person.
pub fn told(tried: &Tried) -> String {
    let one = |evidence: &lamma_team::inject::evidence::Evidence| match evidence.statements.as_slice() {
        [] => evidence.proof.clone(),
        hit => format!("{} {}", hit.iter().map(|(_, count)| count).sum::<u64>(), evidence.proof),
    };
    tried.evidence.iter().map(one).collect::<Vec<_>>().join("; ")
}

fn csv(experiment: &Experiment, origin: &Origin) -> String {
    let mut out = format!(
        "# {}\nrun,task,seed,fault,verdict,outcome,makespan,clean_makespan,repeated,reassigned,why\n",
        origin.line()
    );
    for (number, case, pair, tried) in experiment.runs() {
        let clean = pair.twin.as_ref().map(|twin| twin.result.plan.makespan.to_string()).unwrap_or_default();
        // Writing to a string does not fail.
        let _ = writeln!(
            out,
            "{number},{},{},{},{},{},{},{clean},{},{},{}",
            cell(&experiment.plan.subjects[pair.subject].name),
            pair.seed,
            cell(&faults_of(&case.faults)),
            tried.verdict.key(),
            serde_json::to_value(tried.outcome).unwrap_or_default().as_str().unwrap_or_default(),
            tried.makespan,
            tried.repeated,
            tried.reassigned,
            cell(&tried.why),
        );
    }
    out
}

/// One line for each fault: what really happened.
fn faults(experiment: &Experiment, origin: &Origin) -> Result<String, Failure> {
    let head =
        json!({ "lamma": env!("CARGO_PKG_VERSION"), "command": origin.command, "seeds": origin.seeds });
    let mut out = format!("{head}\n");
    for (number, _, pair, tried) in experiment.runs() {
        for evidence in &tried.evidence {
            let mut line = serde_json::to_value(evidence).map_err(Failure::fault)?;
            line["run"] = json!(number);
            line["seed"] = json!(pair.seed);
            out += &format!("{line}\n");
        }
    }
    Ok(out)
}

fn timings(experiment: &Experiment, rows: &[Row], origin: &Origin) -> Value {
    let runs = experiment.runs().map(|(number, _, pair, tried)| {
        let times = tried.times;
        json!({
            "run": number, "took_ms": tried.took_ms, "clean_ms": pair.twin.as_ref().map(|twin| twin.took_ms).ok(),
            "notice_ms": times.notice, "reassign_ms": times.reassign, "useful_ms": times.useful,
        })
    });
    let spread = |values: &[f64]| {
        let of = |share| crate::statistics::quantile(values, share);
        json!({ "median": of(0.5), "p95": of(0.95), "p99": of(0.99), "n": values.len() })
    };
    let summary = rows.iter().map(|row| {
        json!({
            "fault": row.line, "notice_ms": spread(&row.notice), "reassign_ms": spread(&row.reassign),
            "useful_ms": spread(&row.useful),
        })
    });
    json!({
        "lamma": env!("CARGO_PKG_VERSION"), "command": origin.command, "seeds": origin.seeds,
        "summary": summary.collect::<Vec<_>>(), "runs": runs.collect::<Vec<_>>(),
    })
}

//! The files that a fault experiment writes into its folder.
//!
//! `results.json` and `results.csv` hold what follows from tasks, faults and seeds alone; what depends on clocks, process
//! numbers and chance on the links is in `timings.json`, `runs.csv` and `faults.jsonl`.

use std::collections::BTreeMap;

use lamma_measures::response::Response;
use lamma_team::error::Failure;
use serde_json::{Value, json};

use super::compare::{Contender, paired};
use super::experiment::{Experiment, Run, Workspace, folder_of};
use super::pictures;
use super::stored;
use super::summary::{self, Row};
use super::verdict::Verdict;
use crate::bench::suite::Unread;
use crate::engine::deviation_counts::DeviationCounts;
use crate::engine::deviations::{self, DEVIATIONS};
use crate::engine::runs::{self, RunTable};
use crate::result_log::write_file;
use crate::statistics::{mcnemar, quantile};
use crate::table::{self, Table};

pub(super) const VERSION: &str = env!("CARGO_PKG_VERSION");

/// An experiment with where it comes from.
pub struct Output<'a> {
    /// The experiment.
    pub experiment: &'a Experiment,
    /// Its rows.
    pub rows: &'a [Row<'a>],
    /// The command that makes it again.
    pub command: String,
    /// Tasks of its file that could not be read.
    pub unread: &'a [Unread],
}

/// The fields of two JSON objects in one.
pub(super) fn merged(mut object: Value, more: Value) -> Value {
    if let (Value::Object(object), Value::Object(more)) = (&mut object, more) {
        object.extend(more);
    }
    object
}

impl Output<'_> {
    /// The line that says where tables and pictures come from: version, seeds and command.
    fn origin(&self) -> String {
        let seeds: Vec<String> = self.experiment.plan.seeds.iter().map(ToString::to_string).collect();
        let plural = if seeds.len() == 1 { "seed" } else { "seeds" };
        let partial = self.experiment.partial().map(|notice| notice + " ").unwrap_or_default();
        format!(
            "{partial}lamma {VERSION} ({plural} {}): {}",
            seeds.join(" "),
            self.command.replace(char::is_control, " ")
        )
    }

    fn head(&self) -> Value {
        json!({
            "lamma": VERSION, "command": self.command, "seeds": self.experiment.plan.seeds,
            "partial": self.experiment.partial().is_some(), stored::LOGICAL_CLOCK: true,
            stored::DRAWS_BY_TASK: self.experiment.plan.draws_by_task,
        })
    }

    /// What [`write`](Self::write) may write beside the files that all experiments have.
    pub const FILES: [&'static str; 8] = [
        "faults.jsonl",
        "tables.txt",
        "tables.md",
        "tables.tex",
        "robots.svg",
        "loss.svg",
        "makespan.svg",
        "times.svg",
    ];

    /// Writes all files.
    pub fn write(&self, place: &Workspace) -> Result<(), Failure> {
        let put = |name: &str, text: String| write_file(place.log.folder(), name, &text);
        let (origin, tables) = (self.origin(), self.tables()?);
        put("results.csv", self.csv())?;
        put(runs::FILE, self.run_table().csv(self.experiment.partial().is_some()))?;
        put("faults.jsonl", self.faults())?;
        put("timings.json", format!("{:#}\n", self.timings(place)))?;
        let all = |form: fn(&Table) -> String| tables.iter().map(form).collect::<Vec<_>>().join("\n");
        put("tables.txt", format!("{origin}\n\n{}", all(Table::text)))?;
        put("tables.md", format!("{}\n`{}`\n", all(Table::markdown), origin.replace('`', "'")))?;
        put("tables.tex", format!("% {origin}\n{}", all(Table::latex)))?;
        for (name, picture) in pictures::all(self.experiment, self.rows) {
            put(name, pictures::signed(&picture, &origin))?;
        }
        put("results.json", format!("{:#}\n", self.results()))
    }

    /// All tables; with paired tests if several policies ran.
    pub fn tables(&self) -> Result<Vec<Table>, Failure> {
        let mut tables = summary::tables(self.rows);
        tables.push(summary::time_on_the_clock(self.rows));
        tables.extend(summary::impossible(self.rows, &self.experiment.only_lost_goals_open()));
        tables.extend(paired(&Contender::all(&self.results(), "")?));
        let of_run =
            |run: Run<'_>| (run.recovery.to_string(), self.experiment.deviations(run.number).to_vec());
        DeviationCounts::of(self.experiment.runs().map(of_run)).add_to(&mut tables);
        if let Some(notice) = self.experiment.partial() {
            tables.iter_mut().for_each(|table| table.title = format!("{}. {notice}", table.title));
        }
        Ok(tables)
    }

    /// The content of `results.json`.
    pub fn results(&self) -> Value {
        let Output { experiment, rows, .. } = self;
        let subjects = &experiment.plan.subjects;
        let only_lost_goals_open = experiment.only_lost_goals_open();
        let mut first_runs = BTreeMap::new();
        let cases = experiment.runs().map(|Run { number, task, seed, recovery, twin, tried, .. }| {
            let evidence: Vec<&str> = tried.evidence.iter().map(|one| one.proof.as_str()).collect();
            let mut run = json!({
                "run": number, "task": task, "seed": seed, "fault": tried.faults(), "recovery": recovery,
                "why": tried.why, "evidence": evidence.join("; "), "outcome": tried.outcome,
                "clean_makespan": twin.makespan, "only_lost_goals_open": only_lost_goals_open.contains(&number),
            });
            run[DEVIATIONS] = json!(experiment.deviations(number));
            let first = *first_runs.entry((experiment.identity(number), recovery.to_string())).or_insert(number);
            if first != number {
                run["repeats"] = json!(first);
            }
            merged(run, json!(tried.score))
        });
        let left_out = experiment.pairs.iter().filter_map(|pair| {
            let failure = pair.twin.as_ref().err()?;
            Some(json!({ "task": subjects[pair.subject].name, "seed": pair.seed, "why": failure.text }))
        });
        let verdicts = |count: &dyn Fn(Verdict) -> usize| -> Value {
            Verdict::ALL.iter().map(|verdict| (verdict.key(), count(*verdict))).collect()
        };
        let summary = rows.iter().map(|row| {
            let totals = row.totals();
            let kept = totals.kept;
            // `p` is no test: the clean runs were selected for success.
            let figures = json!({
                "fault": row.line, "recovery": row.recovery, "label": row.label, "runs": row.runs.len(),
                "verdicts": verdicts(&|verdict| row.count(verdict)), "possible": kept.of, "kept": kept.did,
                "share": kept.share(), "interval": kept.interval().filter(|_| !row.whole),
                "every_case": row.whole, "p": mcnemar(kept.of - kept.did, 0),
                "only_lost_goals_open": row.count_among(&only_lost_goals_open),
            });
            merged(figures, json!(totals))
        });
        let subjects = subjects.iter().map(|subject| {
            let instruction = subject.spec.instruction().map(|instruction| instruction.text);
            let team = subject.spec.source.robot_names();
            let mut task = json!({ "task": subject.name, "instruction": instruction, "team": team });
            let own_methods = &subject.spec.options.coordinator.own_methods;
            if !own_methods.is_empty() {
                task["options"] = json!(own_methods.as_options());
            }
            task
        });
        let results = json!({
            "runs": experiment.runs().count(),
            "planned": experiment.planned(),
            "verdicts": verdicts(&|verdict| experiment.count(verdict)),
            "subjects": subjects.collect::<Value>(),
            "summary": summary.collect::<Value>(),
            "cases": cases.collect::<Value>(),
            "left_out": left_out.collect::<Value>(),
            "not_read": self.unread,
        });
        merged(self.head(), results)
    }

    fn csv(&self) -> String {
        let rows = self.experiment.runs().map(|run| {
            let Run { number, task, seed, recovery, twin, tried, .. } = run;
            let score = &tried.score;
            json!([
                number,
                task,
                seed,
                tried.faults(),
                score.verdict,
                tried.outcome,
                run.makespan(),
                twin.makespan,
                score.repeated,
                score.reassigned,
                tried.why,
                recovery,
                score.goal_share(),
                score.clairvoyant_makespan,
                score.extra_steps,
                score.replanned_robots,
                score.lost_reward
            ])
        });
        let columns = "run,task,seed,fault,verdict,outcome,makespan,clean_makespan,repeated,reassigned,why,\
                       recovery,goal_share,clairvoyant_makespan,extra_steps,replanned_robots,lost_reward";
        table::csv(columns, rows, self.experiment.partial().is_some())
    }

    fn run_table(&self) -> RunTable {
        let Output { experiment, .. } = self;
        let plan = &experiment.plan;
        let mut table = RunTable::new(vec![
            runs::Dimension {
                name: "faults".into(),
                levels: plan.arms.iter().map(|arm| arm.join(" + ")).collect(),
            },
            runs::Dimension {
                name: "method".into(),
                levels: plan.policies.iter().map(ToString::to_string).collect(),
            },
        ]);
        for run in experiment.runs() {
            let (Run { number, task, seed, case, tried, response, .. }, makespan) = (run, run.makespan());
            let run = runs::Run {
                seed,
                cell: vec![case.arm, (number - 1) % plan.policies.len()],
                case: experiment.identity(number),
                is_completed: tried.score.verdict.is_kept(),
            };
            let fields = [
                ("task", json!(task)),
                ("outcome", json!(tried.outcome)),
                ("verdict", json!(tried.score.verdict)),
                ("faults_injected", json!(tried.faults())),
                ("makespan", json!(makespan)),
                ("wall_ms", json!(tried.took_ms)),
            ];
            let last = [("run", json!(number)), deviations::field(experiment.deviations(number))];
            table.push(run, fields.into_iter().chain(Response::fields(response)).chain(last));
        }
        table
    }

    /// One line for each fault: what really happened.
    fn faults(&self) -> String {
        let lines = self.experiment.runs().flat_map(|run| {
            run.tried
                .evidence
                .iter()
                .map(move |one| merged(json!(one), json!({ "run": run.number, "seed": run.seed })))
        });
        std::iter::once(self.head()).chain(lines).map(|line| line.to_string() + "\n").collect()
    }

    fn timings(&self, place: &Workspace) -> Value {
        // Relative where possible, so that the folder can be moved.
        let folders = place.runs.strip_prefix(place.log.folder()).unwrap_or(&place.runs);
        let runs = self.experiment.runs().map(|Run { number, twin, tried, response, .. }| {
            let time = |of: fn(Response) -> Option<f64>| response.and_then(of);
            let run = json!({
                "run": number, "run_dir": folder_of(folders, number).to_string_lossy(), "took_ms": tried.took_ms,
                "clean_ms": twin.took_ms, "notice_ms": time(|it| it.detection),
                "reassign_ms": time(|it| it.replanning), "useful_ms": time(|it| it.resumption),
            });
            merged(run, Response::fields(response).into_iter().collect())
        });
        let summary = self.rows.iter().map(|row| {
            let quantiles = |values: Vec<f64>| {
                let of = |share| quantile(&values, share);
                json!({ "median": of(0.5), "p95": of(0.95), "p99": of(0.99), "n": values.len() })
            };
            let spread = |time| quantiles(row.times(time));
            let responses = || row.runs.iter().filter_map(|run| run.response);
            json!({
                "fault": row.line, "recovery": row.recovery, "notice_ms": spread(|it| it.detection),
                "reassign_ms": spread(|it| it.replanning), "useful_ms": spread(|it| it.resumption),
                "extra_ms": quantiles(row.extra_ms()),
                "outage_ms": quantiles(responses().map(|response| response.outage).collect()),
                "recovery_ms": quantiles(responses().filter_map(|response| response.recovery).collect()),
            })
        });
        merged(self.head(), json!({ "summary": summary.collect::<Value>(), "runs": runs.collect::<Value>() }))
    }
}

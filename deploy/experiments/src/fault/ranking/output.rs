//! The results of `lamma fault rank` as tables, JSON and CSV.
//!
//! A `Round` is one case with the runs of all methods, a `Mark` the score of one run, a `Standing` a method's mean
//! scores, and a `Duel` the paired tests of two methods.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_planning::mission::result::OutcomeKind;
use lamma_team::error::Failure;
use lamma_team::exit;
use serde::Serialize;
use serde_json::{Value, json};

use super::mark::Mark;
use super::standings::{Duel, Round, Standing, Test, duels, ranked, run_table};
use crate::engine::deviation_counts::DeviationCounts;
use crate::engine::runs::RunTable;
use crate::fault::output::{VERSION, merged};
use crate::fault::stored::DRAWS_BY_TASK;
use crate::result_log::{partial, write_file};
use crate::statistics::{Mean, p_text};
use crate::table::{self, Table};

const CLAIRVOYANT: &str = "clairvoyant";

/// The most rows in the table of runs that were unsafe, ended with an error or gave up.
const LISTED: usize = 20;

/// A task on which the clairvoyant team fails even without faults.
#[derive(Serialize)]
pub struct LeftOut {
    pub task: String,
    pub seed: u64,
    pub why: String,
}

/// The results of a contest.
pub struct Ranking {
    pub(super) methods: Vec<String>,
    pub(super) deadline: Option<f64>,
    pub(super) rounds: Vec<Round>,
    /// The case of each round. After an interruption there are gaps.
    pub(super) indices: Vec<usize>,
    pub(super) planned: usize,
    pub(super) left_out: Vec<LeftOut>,
    pub(super) draws_by_task: bool,
}

struct Run<'a> {
    /// The run's number. None for the clairvoyant team.
    number: Option<usize>,
    method: &'a str,
    round: &'a Round,
    mark: &'a Mark,
}

/// The number of a method's run on a case, from 1. It names the run's folder.
pub fn run_number(case: usize, method: usize, methods: usize) -> usize {
    case * methods + method + 1
}

impl Ranking {
    /// The files that [`Ranking::write`] writes.
    pub const FILES: [&str; 5] = ["ranking.json", "ranking.csv", "ranking.txt", "ranking.md", "ranking.tex"];

    /// The notice that runs are missing, if any are.
    pub fn partial(&self) -> Option<String> {
        partial(self.rounds.len() * self.methods.len(), self.planned * self.methods.len())
    }

    /// 0 unless runs are missing, or a run was unsafe or ended with an error. A low score is a result.
    pub fn exit(&self) -> u8 {
        match self.partial() {
            Some(_) => exit::GAVE_UP,
            None if self.runs().iter().any(|run| run.mark.is_broken()) => exit::NOT_REACHED,
            None => exit::SUCCESS,
        }
    }

    fn runs(&self) -> Vec<Run<'_>> {
        let mut runs = Vec::new();
        for (case, round) in self.indices.iter().zip(&self.rounds) {
            runs.push(Run { number: None, method: CLAIRVOYANT, round, mark: &round.clairvoyant });
            for (index, (method, mark)) in self.methods.iter().zip(&round.marks).enumerate() {
                runs.push(Run {
                    number: Some(run_number(*case, index, self.methods.len())),
                    method,
                    round,
                    mark,
                });
            }
        }
        runs
    }

    fn run_table(&self) -> RunTable {
        run_table(&self.rounds, self.methods.iter().cloned().chain([CLAIRVOYANT.into()]).collect())
    }

    fn clairvoyant(&self) -> Standing {
        Standing::of(&self.run_table(), self.methods.len())
    }

    fn ranked(&self) -> Vec<(usize, Standing)> {
        ranked(&self.run_table(), self.methods.len())
    }

    fn duels(&self) -> Vec<Duel> {
        duels(&self.run_table(), &Vec::from_iter(self.ranked().into_iter().map(|(method, _)| method)))
    }

    fn distinct_cases(&self) -> usize {
        BTreeSet::from_iter(self.rounds.iter().map(|round| round.case)).len()
    }

    /// All tables that have rows.
    pub fn tables(&self) -> Vec<Table> {
        let mut tables = vec![self.stopped_table(), self.scores_table(), self.tests_table()];
        tables.retain(|table| !table.rows.is_empty());
        DeviationCounts::of(self.runs().iter().map(|run| (run.method, run.mark.deviations.clone())))
            .add_to(&mut tables);
        if let Some(notice) = self.partial() {
            tables.iter_mut().for_each(|table| table.title = format!("{}. {notice}", table.title));
        }
        tables
    }

    fn scores_table(&self) -> Table {
        let row = |name: &str, standing: &Standing| {
            vec![
                name.to_string(),
                Mean::text(standing.goals_in_time, 3),
                standing.completed.text(false),
                Mean::text(standing.makespan_by_clairvoyant, 2),
                standing.unsafe_runs.to_string(),
            ]
        };
        let mut rows = vec![row(CLAIRVOYANT, &self.clairvoyant())];
        rows.extend(self.ranked().iter().map(|(method, standing)| row(&self.methods[*method], standing)));
        let by_when = self.deadline.map(|time| format!(" by time {time}")).unwrap_or_default();
        let mut notes = vec![
            format!(
                "goals in time: the share of goals met{by_when} without missing the task's own deadlines, \
                 over all runs; 95 % intervals"
            ),
            "makespan: for completed missions only, relative to the clairvoyant team's makespan (a reference \
             value, not a proven optimum)"
                .into(),
        ];
        if self.distinct_cases() < self.rounds.len() {
            notes.push(format!(
                "distinct cases: {}. Identical cases count once; for more cases, randomise the faults with \
                 `any` and `random`, or the worlds with `lamma study`",
                self.distinct_cases()
            ));
        }
        let left_out =
            |LeftOut { task, seed, why }: &LeftOut| format!("left out: {task}, seed {seed}: {why}");
        notes.extend(self.left_out.iter().map(left_out));
        Table {
            title: format!("Ranking on {} cases", self.rounds.len()),
            heads: vec!["method", "goals in time", "completed", "makespan", "unsafe"],
            rows,
            notes,
            ..Table::default()
        }
    }

    fn tests_table(&self) -> Table {
        let cells = |test: &Test, digits| {
            [
                Mean::text(test.difference, digits),
                format!("{}, {}", test.better, test.worse),
                p_text(test.p_holm),
            ]
        };
        let row = |duel: &Duel| {
            let names = [duel.first, duel.other].map(|method| self.methods[method].clone());
            [&names[..], &cells(&duel.goals_in_time, 3), &cells(&duel.makespan_by_clairvoyant, 2)].concat()
        };
        Table {
            title: "Paired tests".into(),
            heads: vec![
                "first",
                "other",
                "difference",
                "better, worse",
                "p",
                "difference",
                "better, worse",
                "p",
            ],
            groups: vec![("goals in time".into(), 3), ("makespan".into(), 3)],
            rows: self.duels().iter().map(row).collect(),
            notes: vec![
                "difference: the first method minus the other (makespans are compared on cases that both \
                 completed); better, worse: number of cases in which the first method did better or worse"
                    .into(),
                "p: exact sign test, with Holm's correction for the number of pairs".into(),
            ],
        }
    }

    /// The runs whose score may tell of a defect or a limit rather than of the method.
    fn stopped_table(&self) -> Table {
        let mut runs = self.runs();
        runs.retain(|run| run.mark.is_broken() || run.mark.outcome == OutcomeKind::GaveUp);
        let row = |Run { number, method, round, mark }: &Run<'_>| {
            let number = number.map_or("-".into(), |number| number.to_string());
            vec![number, round.task.clone(), method.to_string(), mark.why.clone().unwrap_or_default()]
        };
        Table {
            title: "Runs that were unsafe, ended with an error or gave up".into(),
            heads: vec!["run", "task", "method", "why"],
            rows: runs.iter().take(LISTED).map(row).collect(),
            notes: Vec::from_iter((runs.len() > LISTED).then(|| format!("and {} more", runs.len() - LISTED))),
            ..Table::default()
        }
    }

    /// The content of `ranking.json`. `command` makes it again.
    pub fn json(&self, command: &str) -> Value {
        let row = |name: &str, standing: &Standing| {
            json!({
                "name": name, "goals_in_time": standing.goals_in_time, "completed": standing.completed.did,
                "completed_interval": standing.completed.interval(),
                "makespan_by_clairvoyant": standing.makespan_by_clairvoyant, "unsafe": standing.unsafe_runs,
            })
        };
        let rows = self.ranked().into_iter().map(|(method, standing)| row(&self.methods[method], &standing));
        let pairs = self.duels().into_iter().map(|duel| {
            json!({
                "first": self.methods[duel.first], "other": self.methods[duel.other],
                "goals_in_time": duel.goals_in_time, "makespan_by_clairvoyant": duel.makespan_by_clairvoyant,
            })
        });
        let runs = self.runs().into_iter().map(|Run { number, method, round, mark }| {
            let Round { task, seed, fault, .. } = round;
            merged(
                json!({ "run": number, "task": task, "seed": seed, "fault": fault, "method": method }),
                json!(mark),
            )
        });
        json!({
            "lamma": VERSION, "command": command, "partial": self.partial().is_some(), "cases": self.rounds.len(),
            "distinct_cases": self.distinct_cases(), "deadline": self.deadline, "clairvoyant": row(CLAIRVOYANT, &self.clairvoyant()),
            "rows": rows.collect::<Value>(), "pairs": pairs.collect::<Value>(), "runs": runs.collect::<Value>(),
            "left_out": self.left_out, DRAWS_BY_TASK: self.draws_by_task,
        })
    }

    fn csv(&self) -> String {
        let rows = self.runs().into_iter().map(|Run { number, method, round, mark }| {
            let (Round { task, seed, fault, .. }, ratio) = (round, mark.ratio(&round.clairvoyant));
            let Mark { goals, goals_in_time, makespan, is_unsafe, outcome, .. } = mark;
            json!([
                number,
                task,
                seed,
                fault,
                method,
                goals,
                goals_in_time,
                makespan,
                ratio,
                is_unsafe,
                outcome
            ])
        });
        let columns =
            "run,task,seed,fault,method,goals,goals_in_time,makespan,makespan_by_clairvoyant,unsafe,outcome";
        table::csv(columns, rows, self.partial().is_some())
    }

    /// Writes its files.
    pub fn write(&self, folder: &Path, command: &str) -> Result<(), Failure> {
        let tables = self.tables();
        let all = |form: fn(&Table) -> String| Vec::from_iter(tables.iter().map(form)).join("\n");
        let json = format!("{:#}\n", self.json(command));
        let texts = [json, self.csv(), all(Table::text), all(Table::markdown), all(Table::latex)];
        Ranking::FILES.iter().zip(texts).try_for_each(|(name, text)| write_file(folder, name, &text))
    }
}

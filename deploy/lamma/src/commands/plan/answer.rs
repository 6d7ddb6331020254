//! The one answer of `lamma plan`, whoever gives it: the search when it is done, or the guard when a limit is
//! reached.

use std::path::PathBuf;
use std::time::Instant;

use lamma_planner::validate::CostKind;
use lamma_planning::central::constrained_task::WrittenTask;
use lamma_protocol::counted;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::output::OutputFile;
use serde_json::{Value, json};

use super::found::Found;
use crate::cli::{Format, PlanArgs};
use crate::out::say;

/// What is known so far.
pub struct Answer {
    format: Format,
    /// Say of each plan when it was found.
    announce: bool,
    plan_file: Option<PathBuf>,
    started: Instant,
    kind: CostKind,
    diagnostics: Vec<Value>,
    /// Milliseconds until the task was read and until it was grounded.
    read_ms: Option<f64>,
    grounded_ms: Option<f64>,
    best: Option<Found>,
    /// Whether a plan of less cost is a better one.
    cheap_is_good: bool,
    /// Then plans come from searches that do not know of each other.
    has_preferences: bool,
    closed: bool,
}

impl Answer {
    /// Nothing is known.
    pub fn new(args: &PlanArgs, started: Instant) -> Self {
        Answer {
            format: args.format,
            announce: args.search == "anytime",
            plan_file: args.plan_file.clone(),
            started,
            kind: CostKind::Unit,
            diagnostics: Vec::new(),
            read_ms: None,
            grounded_ms: None,
            best: None,
            cheap_is_good: true,
            has_preferences: false,
            closed: false,
        }
    }

    fn elapsed_ms(&self) -> f64 {
        self.started.elapsed().as_secs_f64() * 1e3
    }

    /// The task was read.
    pub fn read(&mut self, task: &WrittenTask, warnings: Vec<Value>) {
        self.read_ms = Some(self.elapsed_ms());
        self.diagnostics = warnings;
        self.has_preferences = task.constraints.has_preferences();
        self.cheap_is_good = task.problem.metric.as_ref().is_none_or(|metric| metric.minimize);
        self.kind = if task.problem.metric.is_some() { CostKind::Metric } else { CostKind::Unit };
    }

    /// The task was grounded.
    pub(crate) fn grounded(&mut self, warnings: &[String]) {
        self.grounded_ms = Some(self.elapsed_ms());
        for warning in warnings {
            eprintln!("warning: {warning}");
            self.diagnostics.push(json!({ "severity": "warning", "message": warning }));
        }
    }

    /// Another plan. The plan file always holds the best one, whole.
    pub(crate) fn found(&mut self, plan: Found) -> Result<(), Failure> {
        // The classical search may count something other than the metric; the temporal one ranks its plans itself.
        let is_compared = self.has_preferences || matches!(plan, Found::Sequence(_)) && self.cheap_is_good;
        let sign = if self.cheap_is_good { 1.0 } else { -1.0 };
        if is_compared && self.best.as_ref().is_some_and(|best| sign * best.cost() <= sign * plan.cost()) {
            return Ok(());
        }
        if self.announce {
            let seconds = self.elapsed_ms() / 1e3;
            eprintln!(
                "found a plan of cost {} with {} after {seconds:.2} s",
                plan.cost(),
                counted(plan.len(), "action")
            );
        }
        if let Some(path) = &self.plan_file {
            OutputFile::at(path).write(plan.text(self.kind).as_bytes())?;
        }
        self.best = Some(plan);
        Ok(())
    }

    /// The search is over. The exit code.
    pub fn done(&mut self, optimal: bool) -> u8 {
        if self.announce && optimal {
            eprintln!("no cheaper plan exists");
        }
        self.tell("success", None, optimal);
        exit::SUCCESS
    }

    /// The last search has proved that it has no plan. The exit code.
    pub(crate) fn unsolvable(&mut self, reason: &str) -> u8 {
        if self.best.is_some() {
            return self.done(false);
        }
        eprintln!("unsolvable: {reason}");
        self.tell("infeasible", Some(reason), false);
        exit::INFEASIBLE
    }

    /// The search stopped of itself. The exit code.
    pub(crate) fn gave_up(&mut self, reason: &str) -> u8 {
        if self.best.is_some() {
            return self.done(false);
        }
        eprintln!("gave up: {reason}");
        self.tell("gave_up", Some(reason), false);
        exit::GAVE_UP
    }

    /// A limit is reached: the best plan so far is the answer. The exit code; none if the answer was given
    /// already.
    pub(crate) fn stopped(&mut self, reason: &str) -> Option<u8> {
        if self.closed {
            return None;
        }
        if self.best.is_none() {
            return Some(self.gave_up(reason));
        }
        eprintln!("stopped: {reason}");
        self.tell("success", None, false);
        Some(exit::SUCCESS)
    }

    /// Nothing more is said.
    pub(crate) fn close(&mut self) {
        self.closed = true;
    }

    fn tell(&mut self, outcome: &str, reason: Option<&str>, optimal: bool) {
        self.close();
        match (self.format, &self.best) {
            (Format::Text, Some(plan)) => say(plan.text(self.kind).trim_end()),
            (Format::Text, None) => {}
            (Format::Json, best) => {
                let mut answer = json!({
                    "outcome": outcome,
                    "optimal": optimal,
                    "plan": best.as_ref().map(|plan| plan.json(self.kind)),
                    "diagnostics": self.diagnostics,
                    "time_ms": { "read": self.read_ms, "grounded": self.grounded_ms, "total": self.elapsed_ms() },
                });
                if let Some(reason) = reason {
                    answer["reason"] = json!(reason);
                }
                say(answer);
            }
        }
    }
}

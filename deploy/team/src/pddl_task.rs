//! PDDL files that the user names: one as a source, or a classical task of two, checked together.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use lamma_pddl::ast::{Domain, Problem};
use lamma_pddl::check::internal::repair_domain;
use lamma_pddl::internal::{Compiled, parse_constrained_problem};
use lamma_pddl::{Report, Source, Timing, check_domain, parse_timed_domain};
use serde_json::Value;

use crate::error::{Failure, diagnostics};

/// A planning task as the user gave it.
pub struct PddlTask {
    domain: Domain,
    /// The durative actions and timed literals.
    pub timing: Timing,
    /// The problem.
    pub problem: Problem,
    /// What is odd about them, as data.
    pub warnings: Vec<Value>,
    /// The problem's constraints, which are compiled into the task, and its preferences.
    #[doc(hidden)]
    pub constraints: Compiled,
}

impl PddlTask {
    /// The domain, with every action as one step.
    pub fn domain(&self) -> &Domain {
        &self.domain
    }

    /// Whether the task has durative actions or timed literals.
    pub fn is_timed(&self) -> bool {
        !self.timing.is_empty()
    }
}

/// A file the user named, as PDDL source.
pub fn read_source(path: &Path) -> Result<Source, Failure> {
    Source::read(path).map_err(|e| Failure::unreadable(path, &e))
}

/// Reads and checks domain and problem; warnings go to standard error, errors are the failure.
pub fn read_task(domain: &Path, problem: &Path) -> Result<PddlTask, Failure> {
    let (domain_source, problem_source) = (read_source(domain)?, read_source(problem)?);
    let mut warnings = Vec::new();
    let timed =
        parse_timed_domain(&domain_source).map_err(|report| Failure::diagnosed(&report, Vec::new()))?;
    note(&timed.warnings, &mut warnings)?;
    let mut timed = timed.value;
    let problem = parse_constrained_problem(&problem_source)
        .map_err(|report| Failure::diagnosed(&report, warnings.clone()))?;
    note(&problem.warnings, &mut warnings)?;
    note(&repair_domain(&mut timed, &domain_source, &problem_source), &mut warnings)?;
    note(&check_domain(&timed.domain, &domain_source), &mut warnings)?;
    note(&problem.value.check(&timed.domain, &problem_source), &mut warnings)?;
    let unsupported = |why: String| Failure::bad_input(format!("{}: {why}", problem_source.name));
    let (domain, problem, timing, constraints) = problem.value.compiled(timed).map_err(unsupported)?;
    Ok(PddlTask { domain, timing, problem, warnings, constraints })
}

/// Prints what is repaired in a domain: once for each file, because a run loads its world several times.
pub(crate) fn warn_of_repairs(domain: &Source, problem: &Source) {
    static SEEN: Mutex<BTreeSet<Arc<str>>> = Mutex::new(BTreeSet::new());
    if !SEEN.lock().unwrap_or_else(PoisonError::into_inner).insert(domain.name.clone()) {
        return;
    }
    let Ok(mut parsed) = parse_timed_domain(domain) else { return };
    let report = repair_domain(&mut parsed.value, domain, problem);
    if !report.is_empty() {
        eprintln!("{report}");
    }
}

/// Takes down what a report says; its errors are the failure.
fn note(report: &Report, warnings: &mut Vec<Value>) -> Result<(), Failure> {
    if report.has_errors() {
        return Err(Failure::diagnosed(report, std::mem::take(warnings)));
    }
    if !report.is_empty() {
        eprintln!("{report}");
        warnings.extend(diagnostics(report));
    }
    Ok(())
}

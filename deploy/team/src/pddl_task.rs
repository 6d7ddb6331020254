//! Reads and checks the PDDL domain and problem that the user names, and prints the warnings about them. `lamma plan`
//! and `lamma validate` use it, and so does the loading of a run's world.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use lamma_pddl::ast::{Condition, Domain, Problem};
use lamma_pddl::check::repair_domain;
use lamma_pddl::{
    ConstrainedDomain, ConstrainedProblem, Hints, Name, Report, Source, TaskConstraints, Timing,
    parse_constrained_domain, parse_constrained_problem,
};
use lamma_world::{drop_undeclared_numbers, has_hidden_state, removes_robot};
use serde_json::Value;

use crate::error::{Failure, diagnostics};
use lamma_planning::central::constrained_task::{ConstrainedTask, SearchTask, WrittenTask};

/// A planning task, with its hard constraints compiled into it.
pub struct PddlTask {
    domain: Domain,
    /// The durative actions and timed literals.
    pub timing: Timing,
    /// The problem.
    pub problem: Problem,
    /// The warnings about the domain and the problem, as JSON.
    pub warnings: Vec<Value>,
}

impl PddlTask {
    /// The domain, with every action as one step.
    pub fn domain(&self) -> &Domain {
        &self.domain
    }
}

/// A file the user named, as PDDL source.
pub fn read_source(path: &Path) -> Result<Source, Failure> {
    Source::read(path).map_err(|e| Failure::unreadable(path, &e))
}

/// Reads and checks domain and problem; warnings go to standard error, errors are the failure.
pub fn read_task(domain: &Path, problem: &Path) -> Result<PddlTask, Failure> {
    let (written, warnings) = read_written(domain, problem)?;
    if written.constraints.is_empty() {
        let WrittenTask { domain, problem, timing, .. } = written;
        return Ok(PddlTask { domain, timing, problem, warnings });
    }
    let task = ConstrainedTask::new(&written).map_err(Failure::bad_input)?;
    let SearchTask { domain, mut problem, timing, .. } = task.for_search(&[], Hints::All);
    if task.validator.broken_at_start().is_some() {
        problem.to_mut().goal = Condition::Or(Vec::new());
    }
    Ok(PddlTask {
        domain: domain.into_owned(),
        timing: timing.into_owned(),
        problem: problem.into_owned(),
        warnings,
    })
}

/// Reads and checks domain and problem without compiling their constraints. The warnings are printed, and returned as
/// JSON.
pub fn read_written(domain: &Path, problem: &Path) -> Result<(WrittenTask, Vec<Value>), Failure> {
    let (domain_source, problem_source) = (read_source(domain)?, read_source(problem)?);
    let mut warnings = Vec::new();
    let domain = parse_constrained_domain(&domain_source)
        .map_err(|report| with_hint(Failure::diagnosed(&report, Vec::new()), &report))?;
    note(&domain.warnings, &mut warnings)?;
    let mut domain = domain.value;
    let mut problem = parse_constrained_problem(&problem_source)
        .map_err(|report| with_hint(Failure::diagnosed(&report, warnings.clone()), &report))?;
    note(&problem.warnings, &mut warnings)?;
    note(&repair_domain(&mut domain.timed, &domain_source, &problem_source), &mut warnings)?;
    note(&domain.check(&domain_source), &mut warnings)?;
    let dropped =
        drop_undeclared_numbers(&mut problem.value.timed.problem, &domain.timed.domain, &problem_source);
    note(&dropped, &mut warnings)?;
    note(&problem.value.check(&domain.timed.domain, &problem_source), &mut warnings)?;
    Ok((written_task(domain, problem.value, &problem_source)?, warnings))
}

/// The failure to parse a file, with what to do if the file has hidden state.
pub(crate) fn with_hint(mut failure: Failure, report: &Report) -> Failure {
    if has_hidden_state(report.source()) {
        failure.text.push_str(
            "\nhint: `:observe`, `oneof` and `unknown` need a team that senses during execution: use `lamma run` with --world DIR, or with --pddl DOMAIN PROBLEM --agent-type TYPE (or auto)",
        );
    }
    failure
}

/// The task of a checked domain and problem.
pub(crate) fn written_task(
    domain: ConstrainedDomain,
    problem: ConstrainedProblem,
    problem_source: &Source,
) -> Result<WrittenTask, Failure> {
    let (constraints, timed) = TaskConstraints::split([&domain.constraints], problem)
        .map_err(|why| Failure::bad_input(format!("{}: {why}", problem_source.name)))?;
    let timing = Timing::new(domain.timed.durative, timed.literals);
    Ok(WrittenTask { domain: domain.timed.domain, problem: timed.problem, timing, constraints })
}

/// Prints what is repaired in a domain: once for each file, because a run loads its world several times.
pub(crate) fn warn_of_repairs(domain: &Source, problem: &Source) {
    static SEEN: Mutex<BTreeSet<Arc<str>>> = Mutex::new(BTreeSet::new());
    if !SEEN.lock().unwrap_or_else(PoisonError::into_inner).insert(domain.name.clone()) {
        return;
    }
    let Ok(mut parsed) = parse_constrained_domain(domain) else { return };
    let report = repair_domain(&mut parsed.value.timed, domain, problem);
    if !report.is_empty() {
        eprintln!("{report}");
    }
}

/// Warns of numbers that the problem sets and the domain does not declare. Files that cannot be parsed are reported by
/// whoever reads the task.
pub(crate) fn warn_of_undeclared_numbers(domain: &Source, problem: &Source) {
    let (Ok(domain), Ok(mut parsed)) = (parse_constrained_domain(domain), parse_constrained_problem(problem))
    else {
        return;
    };
    let report =
        drop_undeclared_numbers(&mut parsed.value.timed.problem, &domain.value.timed.domain, problem);
    if !report.is_empty() {
        eprintln!("{report}");
    }
}

/// Prints a report's warnings and adds them to `warnings`. A report with errors is the failure.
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

/// The domain without the action that is applied when a robot is lost. That action changes many facts, which would keep
/// zones from being recognised.
pub(crate) fn domain_of_robots(domain: &Domain, on_lost: Option<&Name>) -> Domain {
    let mut own = domain.clone();
    own.actions.retain(|action| Some(&action.name) != on_lost && !removes_robot(action, &domain.actions));
    own
}

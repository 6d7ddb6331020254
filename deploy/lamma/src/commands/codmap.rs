//! `lamma bench --codmap`: runs a folder of multi-agent PDDL tasks in the layout of the CoDMAP competition, validates
//! the plans, and compares their makespans with reference values. An unfactored task is only planned; a factored one,
//! with files for each agent, is also executed.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;

use lamma_bus::process::cpu_time;
use lamma_experiments::bench::codmap::finished::Finished;
use lamma_experiments::bench::codmap::set::{Set, TaskFolder};
use lamma_experiments::bench::codmap::{set, table};
use lamma_experiments::result_log::{partial, write_file};
use lamma_experiments::{adopt_orphans, each_run, is_worth_repeating, measured, repeat_stored};
use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_planning::mission::result::{ActionResult, OutcomeKind, RunResult};
use lamma_protocol::counted;
use lamma_team::error::Failure;
use lamma_team::pddl_task::read_task;
use lamma_team::run::world::World;
use lamma_team::watch::Silent;
use lamma_team::{exit, json};
use serde_json::{Value, json};

use crate::cli::{BenchArgs, Format};
use crate::out::say;
use crate::request::bench::{open_log, variants};
use crate::request::run::{HIDE_NEEDS_A_SCENE, own_methods, spec_from};

/// Runs the set; 0 if every task could be run and no plan was wrong, whatever else came of it.
pub fn codmap(args: &BenchArgs, folder: &Path) -> Result<u8, Failure> {
    variants(args)?;
    if args.common.hide {
        return Err(Failure::bad_input(HIDE_NEEDS_A_SCENE));
    }
    if args.common.travel {
        return Err(Failure::bad_input(
            "--travel only applies to household scenes: PDDL files define their own durations",
        ));
    }
    let mut set = set::read(folder, args.factored, args.only.as_deref())?;
    let names: Vec<String> = set.tasks.iter().map(|task| task.id.clone()).collect();
    let (log, runs) = open_log(args, &format!("{}{names:?}", set.name), &["plans"])?;
    let start = Instant::now();
    let work = |i: usize| Ok(one(args, runs.path(), &set.tasks[i]));
    if args.jobs == 1 {
        adopt_orphans()?;
    }
    let first = || set.tasks.iter().find_map(|task| task.source(args.privacy).ok());
    if log.resumed() && first().is_some_and(|source| is_worth_repeating(&spec_from(&args.common, source))) {
        repeat_stored(&log, "task", &names, |i, scratch| Ok(one(args, scratch, &set.tasks[i])))?;
    }
    let batch = each_run(&log, "task", &names, args.jobs, work, |i, f| line(&names[i], f))?;
    let seconds = start.elapsed().as_secs_f64();
    let (done, finished): (BTreeSet<usize>, Vec<Finished>) = batch.done.into_iter().unzip();
    let mut index = 0..;
    set.tasks.retain(|_| index.next().is_some_and(|i| done.contains(&i)));
    report(args, &set, &finished, names.len(), seconds)?;
    let is_complete = finished.len() == names.len();
    if is_complete {
        log.complete()?;
    }
    let broken = |f: &Finished| f.result.outcome == OutcomeKind::Error || f.invalid.is_some();
    let has_disturbed = !is_complete && !batch.interrupted;
    Ok(exit::of_batch(finished.iter().any(broken) || has_disturbed, batch.interrupted))
}

fn one(args: &BenchArgs, runs: &Path, task: &TaskFolder) -> Finished {
    let (start, before) = (Instant::now(), cpu_time());
    let tried = attempt(args, &runs.join(&task.id), task);
    let cpu_s = (args.jobs == 1).then(|| cpu_time().saturating_sub(before).as_secs_f64());
    let wall_s = start.elapsed().as_secs_f64();
    let (result, mut json, invalid) = tried.unwrap_or_else(|failure| {
        (RunResult::unfinished(OutcomeKind::Error, &failure.text), json::failure(&failure), None)
    });
    if let Value::Object(object) = &mut json {
        object.insert("id".into(), json!(task.id));
        object.insert("category".into(), json!(task.domain));
        object.insert("wall_s".into(), json!(wall_s));
        object.insert("cpu_s".into(), json!(cpu_s));
        object.insert("invalid".into(), json!(invalid));
        object.insert("best_makespan".into(), json!(task.reference.map(|r| r.best_makespan)));
    }
    Finished { result, json, wall_s, cpu_s, invalid }
}

type Tried = (RunResult, Value, Option<String>);

fn attempt(args: &BenchArgs, folder: &Path, task: &TaskFolder) -> Result<Tried, Failure> {
    let mut spec = spec_from(&args.common, task.source(args.privacy)?);
    // The table compares makespans.
    spec.options.coordinator.objective = lamma_machine::machine::Objective::Makespan;
    spec.options.coordinator.effort =
        args.common.effort.unwrap_or(lamma_planning::plan::request::Effort::Thorough);
    spec.id = task.id.clone();
    // The factored form is carried out; of the unfactored one only the plan is wanted.
    spec.solve_only = !args.factored;
    let plain = spec.source.unveiled();
    let world = Arc::new(spec.world()?);
    let launched = measured(spec, world, args.common.bus, folder, &mut Silent)?.launched?;
    let json = json::run(&launched, args.common.bus, args.common.seed, &args.common.lm);
    let invalid = match launched.result.outcome {
        OutcomeKind::Success => check(task, &plain.world(args.common.seed)?, &launched.result),
        _ => None,
    };
    Ok((launched.result, json, invalid))
}

/// Why the plan is invalid, if it is. It is validated on lamma's classical compilation of the task, and on the
/// benchmark's own if there is one.
fn check(task: &TaskFolder, world: &World, result: &RunResult) -> Option<String> {
    let World::Team(team) = world else { return None };
    let compiled = |a: &ActionResult| {
        let (action, args) = team.compiled_act(&a.robot, &a.action, &a.args);
        GroundAct { action, args }
    };
    let own_acts: Vec<GroundAct> = result.plan.actions.iter().map(compiled).collect();
    let verdict = lamma_planner::validate(&team.domain, &team.problem(), &own_acts);
    let own = match verdict {
        Ok(verdict) if verdict.is_valid() => None,
        Ok(verdict) => Some(verdict.to_string()),
        Err(error) => Some(error.to_string()),
    };
    own.or_else(|| {
        let (domain, problem) = task.classical.as_ref()?;
        let unread = |failure: &Failure| {
            eprintln!(
                "warning: {} could only be validated against lamma's own compilation of the \
                task: {failure}",
                task.id
            )
        };
        let classical = read_task(domain, problem).inspect_err(unread).ok()?;
        match lamma_planner::validate(classical.domain(), &classical.problem, &classical_acts(result)) {
            Ok(verdict) if verdict.is_valid() => None,
            Ok(verdict) => Some(format!(
                "when validated against the benchmark's classical version of the \
                task: {verdict}"
            )),
            Err(error) => Some(format!(
                "when validated against the benchmark's classical version of the \
                task: {error}"
            )),
        }
    })
}

/// The plan in the set's own compilation: who acts is the first argument.
fn classical_acts(result: &RunResult) -> Vec<GroundAct> {
    let act = |a: &ActionResult| {
        let args = std::iter::once(&a.robot).chain(&a.args);
        GroundAct { action: Name::new(&a.action), args: args.map(Name::new).collect() }
    };
    result.plan.actions.iter().map(act).collect()
}

/// A file for each plan, `plans/DOMAIN/PROBLEM.plan`, as other validators read it.
fn write_plans(folder: &Path, set: &Set, finished: &[Finished]) -> Result<(), Failure> {
    for (task, f) in set.tasks.iter().zip(finished).filter(|(_, f)| f.is_solved()) {
        let lines = classical_acts(&f.result).into_iter().map(|act| format!("{act}\n"));
        write_file(folder, &format!("plans/{}.plan", task.id), &lines.collect::<String>())?;
    }
    Ok(())
}

fn line(name: &str, f: &Finished) -> String {
    let outcome = serde_json::to_value(f.result.outcome).unwrap_or_default();
    let outcome = outcome.as_str().unwrap_or("?");
    let plan = &f.result.plan;
    let rest = match (&f.invalid, f.result.outcome) {
        (Some(why), _) => format!("INVALID: {why}"),
        (None, OutcomeKind::Success) => {
            format!("makespan {} (at least {})", plan.makespan, plan.makespan_lower_bound)
        }
        (None, _) => f.result.reason.clone().unwrap_or_default(),
    };
    format!("{name:<32} {outcome:<12} {:7.2} s  {rest}", f.wall_s)
}

fn report(
    args: &BenchArgs,
    set: &Set,
    finished: &[Finished],
    planned: usize,
    seconds: f64,
) -> Result<(), Failure> {
    let rows = table::rows(set, finished);
    let mut value = json!({
        "suite": set.name,
        "form": if args.factored { "factored" } else { "unfactored" },
        "tasks": finished.iter().map(|f| &f.json).collect::<Vec<_>>(),
        "table": rows.iter().map(|r| (r.name.clone(), r.json())).collect::<serde_json::Map<_, _>>(),
    });
    let own_methods = own_methods(&args.common);
    if !own_methods.is_empty() {
        value["options"] = json!(own_methods.as_options());
    }
    let partial = partial(finished.len(), planned);
    if partial.is_some() {
        value["partial"] = json!(true);
        value["planned"] = json!(planned);
    }
    if let Some(out) = &args.out {
        write_file(out, "results.json", &serde_json::to_string_pretty(&value).map_err(Failure::fault)?)?;
        write_file(out, "results.csv", &table::csv(set, finished, partial.is_some()))?;
        write_plans(out, set, finished)?;
    }
    match args.common.format {
        Format::Json => say(serde_json::to_string(&value).map_err(Failure::fault)?),
        Format::Text => {
            partial.into_iter().for_each(say);
            say(table::text(&set.name, &rows).trim_end());
            let what = if args.factored { "executed with one process per agent" } else { "solved" };
            let limit = args.common.time_limit;
            let n = finished.len();
            let effort = match args.common.makespan_limit {
                None => "default makespan optimisation effort".to_string(),
                Some(seconds) => format!("including up to {seconds} s to shorten the makespan"),
            };
            say(format_args!(
                "{} {what} in {seconds:.1} s; time limit {limit} s per task, {effort}; plans validated",
                counted(n, "task")
            ));
            let by = |origin| {
                finished.iter().filter(|f| f.is_solved() && f.json["plan"]["origin"] == origin).count()
            };
            let [robots, improved, joint] = ["robots", "improved", "joint"].map(by);
            say(format_args!(
                "plans: {robots} found by the robots, {improved} improved centrally, {joint} found \
                 by joint planning"
            ));
        }
    }
    Ok(())
}

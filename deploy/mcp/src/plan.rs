//! `plan`. A child process does what `lamma solve` does, so that a search can be ended at any moment.

use std::fs::{self, File};
use std::io;
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lamma_bus::process::tie_self_to_parent;
use lamma_machine::machine::Tidy;
use lamma_planning::mission::reading::Choice;
use lamma_planning::mission::result::{ActionResult, OutcomeKind, RunResult};
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::launch::launch;
use lamma_team::permissions::Permissions;
use lamma_team::run::folder::RunDir;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{Task, WorldSource};
use lamma_team::standing::Rejection;
use lamma_team::watch::Silent;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::call::{Call, Refusal, add_page, first};
use crate::missions::numbered;
use crate::subject::{Snapshot, Subject};

const DEFAULT_TIME_LIMIT_MS: u64 = 20_000;
/// A child that has not ended so long after its own limit is killed.
const OVERTIME: Duration = Duration::from_secs(3);
const MAX_TEXT_BYTES: usize = 16 << 10;
/// Sub-goals in an answer.
const NAMED: usize = 20;
/// What the child leaves in its folder.
const RESULT: &str = "result.json";
const ERRORS: &str = "errors.txt";

#[derive(Deserialize, JsonSchema)]
pub struct Wanted {
    /// A PDDL condition over the world's predicates and objects. Give either this or `instruction`.
    goal: Option<String>,
    /// What to do, in plain English.
    instruction: Option<String>,
    /// After a question about the same `instruction`: the number of the reading to plan.
    #[schemars(range(min = 1, max = 3))]
    reading: Option<usize>,
    /// Give up after this time. The default is 20000.
    #[schemars(range(min = 100, max = 300_000))]
    time_limit_ms: Option<u64>,
    /// Whether the plan puts back what the world's `[restore]` table lists. The default is the team's, or true.
    tidy: Option<bool>,
    /// The `next_offset` of the last answer, for more steps. The plan is made again.
    offset: Option<usize>,
}

impl Wanted {
    fn task(&self) -> Result<Task, Rejection> {
        let refuse = |why: String| Err(Rejection::BadRequest(why));
        let (text, task) = match (&self.goal, &self.instruction) {
            (Some(_), None) if self.reading.is_some() => {
                return refuse("`reading` requires an `instruction`".into());
            }
            (Some(goal), None) => (goal, Task::Condition(goal.clone())),
            (None, Some(text)) => (text, Task::Instruction { text: text.trim().into(), assume: false }),
            _ => return refuse("specify either `goal` or `instruction`".into()),
        };
        if text.trim().is_empty() || text.len() > MAX_TEXT_BYTES {
            return refuse(format!(
                "a goal or instruction must not be empty or longer than {MAX_TEXT_BYTES} bytes"
            ));
        }
        Ok(task)
    }
}

pub fn plan(subject: &Subject, call: &Call<'_>) -> Result<Value, Refusal> {
    let wanted: Wanted = call.parse()?;
    let task = wanted.task()?;
    let snapshot = subject.snapshot()?;
    let mut spec = snapshot.spec.clone();
    match &mut spec.source {
        WorldSource::Household(household) => household.task = task,
        WorldSource::Pddl(files) if files.world.is_none() && wanted.instruction.is_some() => {
            let why = "for a team defined by plain PDDL files, `plan` accepts only a `goal`";
            return Err(Failure::bad_input(why).into());
        }
        WorldSource::Pddl(files) => files.task = Some(task),
        WorldSource::Factored(_) => {
            return Err(Failure::bad_input("the goal of a factored task cannot be replaced").into());
        }
    }
    spec.time_limit_ms = wanted.time_limit_ms.unwrap_or(DEFAULT_TIME_LIMIT_MS);
    spec.options.coordinator.choice = wanted.reading.map(|number| Choice { number, text: None });
    if let Some(tidy) = wanted.tidy {
        spec.options.coordinator.tidy = if tidy { Tidy::On } else { Tidy::Off };
    }
    let result = in_child(&spec, snapshot.scratch(), call)?;
    if result.outcome == OutcomeKind::Error {
        return Err(Failure::bad_input(result.reason.as_deref().unwrap_or_default()).into());
    }
    let mut answer = answer(&result, &snapshot, wanted.offset.unwrap_or(0));
    if let Some(present) = &snapshot.present
        && let Some((forbidden, rule)) = present.forbidden_step(&result.plan.actions)?
    {
        answer["outcome"] = json!("breaks_rule");
        answer["reason"] = json!(format!("the step `{}` breaks the team's rule: {rule}", step(forbidden)));
        answer["next"] = json!(
            "To plan around the rule, call `plan` with an `instruction` that ends with the text of the \
             rule. If you submit this mission, the team will obey the rule: it will either find another \
             plan or mark the mission as blocked."
        );
    }
    Ok(answer)
}

fn in_child(spec: &RunSpec, folder: &Path, call: &Call<'_>) -> Result<RunResult, Refusal> {
    let ended = run_child(spec, folder, call).map_err(|error| Failure::io("plan in", folder, &error))?;
    if (call.is_cancelled)() {
        return Err(Refusal::Cancelled);
    }
    let Some(status) = ended else {
        let why = "no plan was found within the time limit";
        return Ok(RunResult::unfinished(OutcomeKind::GaveUp, why));
    };
    let json = fs::read(folder.join(RESULT)).unwrap_or_default();
    serde_json::from_slice(&json).map_err(|_| {
        let errors = fs::read_to_string(folder.join(ERRORS)).unwrap_or_default();
        Failure::fault(format!("the planner failed ({status}): {errors}")).into()
    })
}

/// `None` if the child had to be killed.
fn run_child(spec: &RunSpec, folder: &Path, call: &Call<'_>) -> io::Result<Option<ExitStatus>> {
    fs::write(folder.join("run.json"), serde_json::to_vec(spec)?)?;
    let deadline = Instant::now() + Duration::from_millis(spec.time_limit_ms) + OVERTIME;
    // This program, even if its file has been replaced since it started.
    let mut command = Command::new("/proc/self/exe");
    command.args(Permissions::current().arguments()).args(["mcp", "--solve"]).arg(folder);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(File::create(folder.join(ERRORS))?);
    let mut child = command.spawn()?;
    while Instant::now() < deadline && !(call.is_cancelled)() {
        if let Some(status) = child.try_wait()? {
            return Ok(Some(status));
        }
        std::thread::sleep(Duration::from_millis(10));
    }
    child.kill()?;
    child.wait().map(|_| None)
}

/// The child's part: plans the run in `folder`, and writes the result there.
pub fn solve(folder: &Path) -> Result<(), Failure> {
    // A server that is killed leaves no search running.
    tie_self_to_parent().map_err(Failure::fault)?;
    let planned = || -> Result<RunResult, Failure> {
        let run = RunDir::create(Some(&folder.join("run"))).map_err(Failure::fault)?;
        let asked = Arc::unwrap_or_clone(RunSpec::read(folder)?);
        let spec = RunSpec { id: run.id().into(), solve_only: true, unrecorded: true, ..asked };
        let world = Arc::new(spec.world()?);
        Ok(launch(spec, world, Transport::Inproc, run.path(), &mut Silent)?.result)
    };
    let refused = |failure: Failure| RunResult::unfinished(OutcomeKind::Error, in_one_line(failure));
    let json = serde_json::to_vec(&planned().unwrap_or_else(refused)).map_err(Failure::fault)?;
    fs::write(folder.join(RESULT), json).map_err(|error| Failure::io("write", folder, &error))
}

/// A diagnostic without its drawing of the source.
fn in_one_line(failure: Failure) -> String {
    let errors = failure.diagnostics.iter().filter(|finding| finding["severity"] == "error");
    let parts = errors.flat_map(|error| [&error["message"], &error["help"]]).filter_map(Value::as_str);
    Some(Vec::from_iter(parts).join("; ")).filter(|line| !line.is_empty()).unwrap_or(failure.text)
}

fn answer(result: &RunResult, snapshot: &Snapshot, offset: usize) -> Value {
    let understood = &result.understood.details;
    let goals = result.understood.subtasks.iter().flat_map(|subtask| &subtask.goal);
    // Nothing is proved from an assumption.
    let is_belief = snapshot.present.as_ref().is_some_and(|present| present.is_belief);
    let outcome = match result.outcome {
        OutcomeKind::Infeasible if is_belief => OutcomeKind::GaveUp,
        outcome => outcome,
    };
    let mut answer = json!({
        "outcome": outcome,
        "reason": result.reason,
        "planned_from": snapshot.state(),
        "notes": snapshot.notes,
        "read_back": understood.read_back,
        "assumptions": result.understood.assumptions,
        "ignored": understood.ignored,
        "goal": first(goals.map(|goal| json!(goal)).collect(), NAMED),
    });
    if !result.deviations.is_empty() {
        answer["deviations"] = json!(result.deviations);
    }
    answer["next"] = json!(match outcome {
        OutcomeKind::Success => "Nothing has been executed.",
        OutcomeKind::NeedsClarification if understood.readings.is_empty() => {
            "Reword the instruction using the names returned by `describe_world`, or specify a `goal`."
        }
        OutcomeKind::NeedsClarification => {
            answer["readings"] = numbered(&understood.readings);
            "Call `plan` again with the same instruction and `reading` set to the number of a reading, or \
             reword the instruction."
        }
        OutcomeKind::Infeasible =>
            "The goal is provably unreachable from that state, so more time will not help: change the goal.",
        _ => "This does not prove that no plan exists: raise `time_limit_ms`, or plan for part of the goal.",
    });
    if result.outcome == OutcomeKind::Success {
        answer["length"] = json!(result.plan.length);
        answer["makespan"] = json!(result.plan.makespan);
        // A team's metric includes what it has spent already.
        answer["cost"] = json!(result.plan.details.cost.filter(|_| snapshot.present.is_none()));
        if let Some(tidy) = &result.tidy {
            answer["tidy"] = json!(tidy);
        }
        add_page(&mut answer, "steps", result.plan.actions.iter().map(step).collect(), offset);
    }
    answer
}

fn step(ActionResult { start, robot, action, args, .. }: &ActionResult) -> String {
    format!("{start}: {robot} {action} {}", args.join(" ")).trim_end().into()
}

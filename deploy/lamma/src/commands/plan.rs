//! `lamma plan`: the standalone planner for one classical, numeric or temporal PDDL task, without a team.
//!
//! Each plan that is found is validated and *told*: handed to the shared `Answer`, which does the printing. The `Guard`
//! watches the time limit, the memory limit and signals, and ends the process with the answer so far. *Hints* are
//! PDDL 3 constraints compiled into the task to guide the search.

mod answer;
mod found;
mod guard;

use std::mem::ManuallyDrop;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lamma_pddl::{Hints, parse_ground_atom};
use lamma_planner::timed::{TemporalOutcome, TemporalPlanner};
use lamma_planner::{
    Engine, Explainer, GaveUp, GroundError, GroundLimits, Limits, Outcome, Plan, PlanSteps, SearchOptions,
    Task, TimedStep, Unsolvable, explain_failure, ground, never_together, solve, solve_anytime, write_sas,
};
use lamma_planning::central::constrained_task::{ConstrainedTask, SearchTask};
use lamma_planning::central::preferences::{LONGEST_CHOICE, choose, share_of};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::pddl_task::read_written;
use lamma_team::run::output::OutputFile;

use self::answer::Answer;
use self::found::Found;
use self::guard::{Allowance, Guard, Stop};
use crate::cli::PlanArgs;
use crate::out::say;

/// The share of the time limit that reading, grounding and search get. The rest is left for printing the answer and
/// exiting.
const PUNCTUALITY: f64 = 0.985;

/// The reachable states that may be looked at to say which goals exclude each other: some tenths of a second.
const STATES_TO_EXPLAIN: usize = 200_000;

/// Files of more bytes, and tasks of more operators, start the guard's thread even without limits, since one step of
/// reading or searching them may take longer than some milliseconds.
const SHORT_FILE_BYTES: u64 = 1 << 18;
const FEW_OPERATORS: usize = 5_000;

/// The states that a search may expand with only those hints that lose no plan.
const WITHOUT_HINTS: u64 = 100_000;

/// How to search.
#[derive(Clone, Copy)]
enum Search {
    /// One search with this engine, until the engine ends by itself.
    Engine(Engine),
    /// Until the best plan is proved to be one, or the limits end it.
    Anytime,
}

impl Search {
    fn named(name: &str) -> Result<Search, Failure> {
        let known = || Engine::ALL.map(|(name, _)| name).join(", ");
        match name {
            "auto" => Ok(Search::Engine(Engine::default())),
            "anytime" => Ok(Search::Anytime),
            name => Engine::named(name).map(Search::Engine).ok_or_else(|| {
                Failure::bad_input(format!("unknown search {name:?}: use auto, anytime, {}", known()))
            }),
        }
    }
}

/// Plans; prints the plan in the IPC format.
pub fn plan(args: &PlanArgs) -> Result<u8, Failure> {
    let started = Instant::now();
    let search = Search::named(&args.search)?;
    args.plan_file.as_deref().map(OutputFile::at).map_or(Ok(()), OutputFile::check)?;
    let memory_bytes = args.memory_limit.map(|mib| mib as usize * (1 << 20));
    let allowance = Allowance {
        deadline: args.time_limit.and_then(|s| started.checked_add(Duration::from_secs_f64(s * PUNCTUALITY))),
        memory_bytes,
    };
    let answer = Arc::new(Mutex::new(Answer::new(args, started)));
    let last_word = Arc::clone(&answer);
    let guard = Guard::new(allowance, move |stop| {
        let mut answer = last_word.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(code) = answer.stopped(&stop.to_string()) {
            std::process::exit(i32::from(code));
        }
    })?;
    // The guard enforces the limit on resident memory. A search also counts memory that it has reserved and not used,
    // so its own limit is twice as high.
    let limits =
        Limits { memory_bytes: memory_bytes.map(|bytes| bytes.saturating_mul(2)), ..Limits::default() };
    let code = Work { args, limits, answer: &answer, guard }.run(search);
    // From here on, the guard must not print a second answer.
    answer.lock().unwrap_or_else(PoisonError::into_inner).close();
    code
}

/// What the command does, under the guard.
struct Work<'a> {
    args: &'a PlanArgs,
    limits: Limits,
    answer: &'a Mutex<Answer>,
    guard: Guard,
}

impl<'a> Work<'a> {
    fn told(&self) -> MutexGuard<'a, Answer> {
        self.answer.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn run(mut self, search: Search) -> Result<u8, Failure> {
        let short = is_short(&self.args.domain) && is_short(&self.args.problem);
        if matches!(search, Search::Anytime) || !short {
            self.guard.watch()?;
        }
        // The process ends after this call, so `ManuallyDrop` saves the time of freeing these large values.
        let (written, warnings) = read_written(&self.args.domain, &self.args.problem)?;
        let written = ManuallyDrop::new(written);
        self.told().read(&written, warnings);
        if !written.constraints.is_empty() {
            self.guard.watch()?;
        }
        let whole = ManuallyDrop::new(ConstrainedTask::new(&written).map_err(Failure::bad_input)?);
        if let Some(breach) = whole.validator.broken_at_start() {
            return Ok(self.told().unsolvable(&format!("before any step, {breach}")));
        }
        let has_preferences = written.constraints.has_preferences();
        let kept = if has_preferences { self.choose(&whole)? } else { Vec::new() };
        let task = ManuallyDrop::new(whole.for_search(&kept, Hints::All));
        if !task.timing.is_empty() && !self.args.sas {
            return self.temporal(search, &whole, &task);
        }
        if !task.timing.literals.is_empty() {
            return Err(Failure::bad_input(
                "--sas cannot export this task, because the SAS format does not support timed literals",
            ));
        }
        let grounding = GroundLimits { cancel: Some(self.guard.signalled()), ..GroundLimits::default() };
        let grounded = match ground(&task.domain, &task.problem, &grounding) {
            Ok(grounded) => ManuallyDrop::new(grounded),
            Err(error) => return self.not_grounded(error),
        };
        if grounded.operators.len() > FEW_OPERATORS {
            self.guard.watch()?;
        }
        self.told().grounded(&grounded.warnings);
        if self.args.sas {
            return print_sas(&grounded);
        }
        let (outcome, optimal) = self.search(search, &whole, &grounded)?;
        Ok(match outcome {
            Outcome::Found(_) => {
                self.told().done(optimal && grounded.warnings.is_empty() && !has_preferences)
            }
            Outcome::Unsolvable(reason) => {
                self.guard.watch()?;
                let cause = because(&task, &grounded, &reason);
                self.told().unsolvable(&under_constraints(&whole, &task, &cause))
            }
            Outcome::GaveUp(GaveUp::Cancelled) => self.interrupted(),
            Outcome::GaveUp(limit) => self.told().gave_up(&limit.to_string()),
        })
    }

    /// The preferences to plan for. The plans found on the way are told, so that the best is the answer if no other comes.
    fn choose(&self, task: &ConstrainedTask<'_>) -> Result<Vec<bool>, Failure> {
        let time =
            self.args.time_limit.map_or(LONGEST_CHOICE, |limit| share_of(Duration::from_secs_f64(limit)));
        let mut told = Ok(());
        let choice = choose(task, time, &mut |plan| {
            // With --sas, the task is written and no plan.
            if self.args.sas {
                return;
            }
            let before = std::mem::replace(&mut told, Ok(()));
            told = before.and_then(|()| self.told().found(Found::new(&task.validator, plan)?));
        });
        if !choice.has_plan && task.worthwhile().contains(&true) {
            eprintln!("note: no plan was found while selecting preferences, so all preferences are ignored");
        } else if choice.is_cut_short {
            eprintln!("note: preference selection timed out, so the plan uses the best set found so far");
        }
        told.map(|()| choice.kept)
    }

    fn not_grounded(&self, error: GroundError) -> Result<u8, Failure> {
        match error {
            GroundError::Malformed(_) | GroundError::Unsupported(_) => Err(Failure::bad_input(error)),
            GroundError::GaveUp(GaveUp::Cancelled) => Ok(self.interrupted()),
            _ => Ok(self.told().gave_up(&error.to_string())),
        }
    }

    /// Plans for a temporal task. Hints may exclude the plans in which happenings coincide. If the task has such hints
    /// and the search is exhausted, it is repeated without them, and only that search can prove that there is no plan.
    fn temporal(
        &mut self,
        search: Search,
        whole: &ConstrainedTask<'_>,
        task: &SearchTask<'_>,
    ) -> Result<u8, Failure> {
        self.guard.watch()?;
        let mut outcome = self.search_in_time(search, whole, task, &self.limits)?;
        let is_exhausted = matches!(outcome, Ok(TemporalOutcome::Unsolvable(_) | TemporalOutcome::NotFound));
        let relaxed =
            (is_exhausted && task.compiled.loses_plans).then(|| whole.for_search(&[], Hints::Necessary));
        if let Some(relaxed) = &relaxed {
            let limits = Limits { expansions: Some(WITHOUT_HINTS), ..self.limits.clone() };
            outcome = self.search_in_time(search, whole, relaxed, &limits)?;
        }
        Ok(match outcome {
            Ok(TemporalOutcome::Found(_)) => self.told().done(false),
            Ok(TemporalOutcome::Unsolvable(reason)) => {
                let task = relaxed.as_ref().unwrap_or(task);
                let reason = format!("{reason}{}", causes(task, &reason));
                self.told().unsolvable(&under_constraints(whole, task, &reason))
            }
            Ok(TemporalOutcome::NotFound) => {
                let cause = likely_cause(task);
                self.told().gave_up(&format!(
                    "no plan was found: every action ordering that was tried violates a condition, \
                     duration or deadline, but a plan may still exist{cause}"
                ))
            }
            Ok(TemporalOutcome::GaveUp(limit)) => self.told().gave_up(&limit.to_string()),
            Err(error) => return self.not_grounded(error),
        })
    }

    /// How the temporal search ended. Each plan is checked and told.
    fn search_in_time(
        &self,
        search: Search,
        whole: &ConstrainedTask<'_>,
        task: &SearchTask<'_>,
        limits: &Limits,
    ) -> Result<Result<TemporalOutcome, GroundError>, Failure> {
        let accepts = |steps: &[TimedStep]| whole.accepts(steps);
        let planner = TemporalPlanner::new(&task.domain, &task.problem, &task.timing).accepting(&accepts);
        let planner = match search {
            Search::Engine(engine) => planner.engine(engine),
            Search::Anytime => planner.anytime(),
        };
        // The guard answers signals. The search is cancelled only when a plan cannot be written.
        let (cancel, mut written) = (AtomicBool::new(false), Ok(()));
        let grounded = |warnings: &[String]| self.told().grounded(warnings);
        let outcome = planner.on_grounded(&grounded).plan_reporting(limits, &cancel, &mut |plan| {
            let found = Found::new(&whole.validator, PlanSteps::Timed(&plan.steps));
            if let Err(failure) = found.and_then(|found| self.told().found(found)) {
                written = Err(failure);
                cancel.store(true, Ordering::Relaxed);
            }
        });
        written.map(|()| outcome)
    }

    /// How the search ended, and whether no plan is cheaper than the last one found. Each plan is checked and told.
    fn search(
        &self,
        search: Search,
        task: &ConstrainedTask<'_>,
        grounded: &Task,
    ) -> Result<(Outcome, bool), Failure> {
        let mut told = Ok(());
        let mut found = |plan: &Plan| {
            let before = std::mem::replace(&mut told, Ok(()));
            told = before.and_then(|()| {
                self.told().found(Found::new(&task.validator, PlanSteps::Sequence(&plan.acts))?)
            });
        };
        let end = match search {
            Search::Engine(engine) => {
                let options = SearchOptions { engine, ..SearchOptions::default() };
                let outcome = solve(grounded, &options, &self.limits, self.guard.signalled());
                if let Outcome::Found(plan) = &outcome {
                    found(plan);
                }
                (outcome, engine != Engine::Portfolio)
            }
            // This search is never cancelled: on a signal, the guard answers with the best plan so far.
            Search::Anytime => {
                let end = solve_anytime(grounded, &self.limits, &AtomicBool::new(false), &mut found);
                (end.outcome, end.optimal)
            }
        };
        told.map(|()| end)
    }

    /// Answers a signal that the search saw before the guard did. If the guard has answered already, the guard ends the
    /// process.
    fn interrupted(&self) -> u8 {
        self.told().stopped(&Stop::Signal.to_string()).unwrap_or(exit::GAVE_UP)
    }
}

/// Whether reading a file takes no time to speak of. A pipe may keep its reader waiting.
fn is_short(path: &Path) -> bool {
    std::fs::metadata(path).is_ok_and(|metadata| metadata.is_file() && metadata.len() <= SHORT_FILE_BYTES)
}

fn print_sas(task: &Task) -> Result<u8, Failure> {
    if task.has_numbers() {
        return Err(Failure::bad_input(
            "--sas cannot export this task, because the SAS format does not support numeric fluents",
        ));
    }
    if task.cost_scale() != 1.0 {
        eprintln!(
            "note: costs are multiplied by {}, because the SAS format only supports integers",
            task.cost_scale()
        );
    }
    say(write_sas(task).trim_end());
    Ok(exit::SUCCESS)
}

/// A reason about the task with hints, in the user's terms.
fn under_constraints(whole: &ConstrainedTask<'_>, task: &SearchTask<'_>, reason: &str) -> String {
    let has_hard = whole.task.constraints.formulas.iter().any(|formula| !formula.hard().is_empty());
    let prefix = if has_hard { "no plan satisfies the constraints and reaches the goal: " } else { "" };
    format!("{prefix}{}", task.compiled.in_users_terms(reason))
}

/// The reason with the parts of the goal that exclude each other, if there are such, and with its causes.
fn because(task: &SearchTask<'_>, grounded: &Task, reason: &Unsolvable) -> String {
    let is_unreachable = matches!(reason, Unsolvable::Unreachable(_));
    let apart = if is_unreachable { None } else { never_together(grounded, STATES_TO_EXPLAIN) };
    let apart = apart.map(|parts| match &parts[..] {
        [alone] => format!("\n  this part of the goal can never be satisfied: {alone}"),
        parts => format!(
            "\n  these parts of the goal can never be satisfied at the \
            same time: {}",
            parts.join(", ")
        ),
    });
    format!("{reason}{}{}", apart.unwrap_or_default(), causes(task, reason))
}

/// A line with the cause of each unreachable part of the goal, or else one with the likely cause.
fn causes(task: &SearchTask<'_>, reason: &Unsolvable) -> String {
    let Unsolvable::Unreachable(facts) = reason else { return likely_cause(task) };
    let mut explainer = Explainer::new(&task.domain, &task.problem, &task.timing);
    let lines = String::from_iter(facts.iter().filter_map(|fact| {
        let cause = explainer.why_never(&parse_ground_atom(fact).ok()?)?;
        Some(format!("\n  {fact}: {cause}"))
    }));
    if lines.is_empty() { likely_cause(task) } else { lines }
}

/// A line with a missing fact or a resource that runs out, if one is found.
fn likely_cause(task: &SearchTask<'_>) -> String {
    let cause = explain_failure(&task.domain, &task.problem, &task.timing);
    cause.map(|cause| format!("\n  {}", task.compiled.in_users_terms(&cause))).unwrap_or_default()
}

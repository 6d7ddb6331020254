//! Bids with the user's own planner (`--planner`) in a robot's process. For each call for bids it writes the domain and
//! the problem to files, runs the planner's command under a time limit, and reads the plan.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lamma_bus::driver::Worker;
use lamma_pddl::Name;
use lamma_planner::WrittenPlan;
use lamma_planning::plan::own_methods::OwnMethods;
use lamma_protocol::message::{Answer, PlanResult};
use lamma_robot::{RobotDone, RobotJob, Terms, bid_with};
use thiserror::Error;

use super::planners::{Planner, Planners};
use super::process::{Deadline, Interrupted, Process, ending, last_words};
use crate::error::Failure;

const LARGEST_PLAN: u64 = 1 << 20;
/// The exit statuses with which a planner may say that it has no plan: success, and Fast Downward's for a task that is
/// unsolvable or unsolved (10 to 13) and for a limit on its time or memory (20 to 24). Its errors begin at 30.
const NO_PLAN: [i32; 10] = [0, 10, 11, 12, 13, 20, 21, 22, 23, 24];
/// OPTIC's and POPF's status without a plan. Crashes have it too, so it counts only if the planner has also printed its
/// log to the plan file, or has called the task unsolvable.
const MAYBE_NO_PLAN: i32 = 1;
/// A call for bids that comes this soon after a failure has queued behind the failed call. It fails at once with the
/// same reason, so that a hanging planner is not waited for once per call.
const SAME_ROUND: Duration = Duration::from_millis(200);

/// Why a planner gave no answer. The message is written to follow the planner's name.
#[derive(Debug, Error)]
enum NoAnswer {
    #[error("could not be started: {0}")]
    NotStarted(io::Error),
    #[error("cannot use its working folder: {0}")]
    Files(#[from] io::Error),
    #[error(transparent)]
    Interrupted(#[from] Interrupted),
    #[error("{} without a plan{last_words}", ending(*.status))]
    Ended { status: ExitStatus, last_words: String },
    #[error("wrote a plan of more than {} MiB", LARGEST_PLAN >> 20)]
    EndlessPlan,
}

/// The worker of a process whose first robot is `first`. Its robots bid with their own planners, and those that have none
/// with `built_in`.
pub(crate) fn with_own_planners(
    mut built_in: Worker<RobotJob, RobotDone>,
    own: &OwnMethods,
    time_limit_ms: u64,
    run_folder: &Path,
    first: &str,
) -> Result<Worker<RobotJob, RobotDone>, Failure> {
    if own.planners.is_empty() {
        return Ok(built_in);
    }
    let planners = Planners::parse(own).map_err(Failure::bad_input)?;
    let folder = run_folder.join("planners").join(first);
    let mut bidder = OwnBidder {
        folder: std::path::absolute(&folder).map_err(|e| Failure::io("find", &folder, &e))?,
        limit: Duration::from_millis(time_limit_ms / 4),
        failed: None,
    };
    let first = first.to_owned();
    Ok(Box::new(move |job: RobotJob, cancel: &AtomicBool| {
        // A call for the whole team has no terms of one robot, and is no task for its planner.
        let Ok(terms) = Terms::of(&job.package.call) else { return built_in(job, cancel) };
        let robot = terms.actor.as_ref().map_or(first.as_str(), Name::as_str);
        let Some(planner) = planners.of(robot) else { return built_in(job, cancel) };
        let start = Instant::now();
        let answer = bidder.bid(planner, robot, &terms, &job, cancel);
        let elapsed_us = u64::try_from(start.elapsed().as_micros()).unwrap_or(u64::MAX);
        RobotDone { id: job.package.id, answer, elapsed_us }
    }))
}

struct OwnBidder {
    /// The planner's working directory. It keeps the files of the last bid.
    folder: PathBuf,
    limit: Duration,
    /// The last failure, and when it was.
    failed: Option<(Instant, String)>,
}

impl OwnBidder {
    fn bid(
        &mut self,
        planner: &Planner,
        robot: &str,
        terms: &Terms,
        job: &RobotJob,
        cancel: &AtomicBool,
    ) -> Answer {
        if let Some((_, why)) = self.failed.as_ref().filter(|(when, _)| when.elapsed() < SAME_ROUND) {
            return Answer::new(PlanResult::Malformed(why.clone()));
        }
        let deadline = Deadline::new(self.limit, cancel);
        let mut written = None;
        let mut solve = |domain: &str, problem: &str| {
            written = self.solve(planner, domain, problem, &deadline).map_err(|error| error.to_string())?;
            Ok(written.clone())
        };
        let name = format!("{robot}'s planner `{}`", planner.line);
        let mut result = bid_with(&name, &mut solve, &job.domain, terms, &job.package.call);
        // The text may be a complaint about the task, or a plan in an unknown notation.
        if let (PlanResult::GaveUp(why), Some(text)) = (&mut result, written) {
            why.push_str(&format!(": its plan file has no step{}", last_words(&text)));
        }
        match result {
            PlanResult::Malformed(why) if !cancel.load(Ordering::Relaxed) => {
                let why = format!("{why}; its files are in {}", self.folder.display());
                self.failed = Some((Instant::now(), why.clone()));
                Answer::new(PlanResult::Malformed(why))
            }
            // An anytime planner has been stopped with its best plan so far.
            other if matches!(deadline.check(), Err(Interrupted::Late(_))) => Answer::new(other).cut_short(),
            other => Answer::new(other),
        }
    }

    /// The text of the planner's plan. If it has found none, that is `None` or a text without steps.
    fn solve(
        &self,
        planner: &Planner,
        domain: &str,
        problem: &str,
        deadline: &Deadline<'_>,
    ) -> Result<Option<String>, NoAnswer> {
        deadline.check()?;
        if self.folder.exists() {
            fs::remove_dir_all(&self.folder)?;
        }
        fs::create_dir_all(&self.folder)?;
        let [domain_file, problem_file, plan_file] =
            ["domain.pddl", "problem.pddl", "plan"].map(|name| self.folder.join(name));
        fs::write(&domain_file, domain)?;
        fs::write(&problem_file, problem)?;
        let words = planner.words([&domain_file, &problem_file, &plan_file].map(PathBuf::as_path));
        let mut process = self.start(&words).map_err(NoAnswer::NotStarted)?;
        let status = process.wait(deadline);
        let messages = process.end();
        fs::write(self.folder.join("output.txt"), &messages)?;
        if matches!(status, Err(Interrupted::Cancelled)) {
            return Err(Interrupted::Cancelled.into());
        }
        // An anytime planner searches until it is stopped, and its plans count however it ends.
        let may_be_cut_off = !status.as_ref().is_ok_and(ExitStatus::success);
        let text = last_plan(&plan_file, may_be_cut_off)?;
        if text.as_deref().is_some_and(WrittenPlan::has_steps) {
            return Ok(text);
        }
        let status = status?;
        let has_answered = text.is_some() || messages.contains("unsolvable");
        if status.code().is_some_and(|code| NO_PLAN.contains(&code) || code == MAYBE_NO_PLAN && has_answered)
        {
            Ok(text)
        } else {
            let said = text.filter(|_| messages.trim().is_empty()).unwrap_or(messages);
            Err(NoAnswer::Ended { status, last_words: last_words(&said) })
        }
    }

    fn start(&self, words: &[String]) -> io::Result<Process> {
        let (program, arguments) = words.split_first().ok_or(io::ErrorKind::NotFound)?;
        let (messages, output) = io::pipe()?;
        let mut command = Command::new(program);
        command.args(arguments).current_dir(&self.folder);
        command.stdin(Stdio::null()).stdout(output.try_clone()?).stderr(output);
        Process::start(command, messages)
    }
}

/// The plan in a file, or in the last complete one of `FILE.1`, `FILE.2`, … from an anytime planner.
fn last_plan(file: &Path, may_be_cut_off: bool) -> Result<Option<String>, NoAnswer> {
    let numbered = (1..u16::MAX).map(|number| file.with_extension(number.to_string()));
    let numbered = Vec::from_iter(numbered.take_while(|file| file.is_file()));
    match numbered.as_slice() {
        [] => read_plan(file),
        [.., before, last] if may_be_cut_off => {
            // Only the closing comment of the IPC format shows that the last file is complete. Earlier files always
            // are.
            let is_complete = |plan: &String| plan.lines().any(|line| line.starts_with("; cost"));
            read_plan(last)?.filter(is_complete).map_or_else(|| read_plan(before), |plan| Ok(Some(plan)))
        }
        [only] if may_be_cut_off => Ok(read_plan(only)?.filter(|plan| plan.rfind(')') >= plan.rfind('('))),
        [.., last] => read_plan(last),
    }
}

/// The text of a plan file. `None` if it is blank or missing.
fn read_plan(file: &Path) -> Result<Option<String>, NoAnswer> {
    if !file.is_file() {
        return Ok(None);
    }
    let mut bytes = Vec::new();
    if File::open(file)?.take(LARGEST_PLAN + 1).read_to_end(&mut bytes)? as u64 > LARGEST_PLAN {
        return Err(NoAnswer::EndlessPlan);
    }
    Ok((!bytes.trim_ascii().is_empty()).then(|| String::from_utf8_lossy(&bytes).into_owned()))
}

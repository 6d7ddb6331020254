//! Each event in a sentence, for `lamma logs` and the exports.

use lamma_protocol::counted;
use lamma_protocol::record::{Awarded, Change, Entry, Injected, Ordered, Task};
use lamma_standing::{MissionStatus, State};
use lamma_team::text::plain;

/// How much to print.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Faults, refusals, losses, deaths.
    Warn,
    /// What was understood, decided and done.
    Info,
    /// Every order, request and report.
    Debug,
}

/// An action as people write it: `PutObject(Egg_1, Fridge_1)`.
pub fn act(action: &str, args: &[String]) -> String {
    format!("{action}({})", args.join(", "))
}

/// What a run is about.
pub fn task(task: &Task) -> String {
    let what = match (&task.instruction, &task.files) {
        (Some(text), _) => text.clone(),
        (None, files) if files.is_empty() => task.id.clone().unwrap_or_else(|| "a goal".to_string()),
        (None, files) => files.join(" "),
    };
    plain(&task.scene.as_ref().map_or(what.clone(), |scene| format!("{what} ({scene})")))
}

/// An event for people, and how much it matters. `None` for what tells them nothing.
pub(crate) fn sentence(entry: &Entry) -> Option<(Level, String)> {
    let (level, text) = match entry {
        Entry::Task(about) => (Level::Info, format!("asked for: {}", task(about))),
        Entry::Started { pid, restarts: 0, name, .. } => {
            (Level::Debug, format!("{name} started as process {pid}"))
        }
        Entry::Started { pid, restarts, name, .. } => {
            (Level::Warn, format!("{name} restarted as process {pid} (restart {restarts})"))
        }
        Entry::Died { name, how } => (Level::Warn, format!("{name} {how}")),
        Entry::Injected(Injected { fault, landed, evidence, .. }) => {
            let landed = if *landed { "took effect" } else { "did not take effect" };
            (Level::Warn, format!("injected fault: {fault}: {landed}: {evidence}"))
        }
        Entry::World { facts, .. } => (Level::Debug, format!("{} facts hold at the start", facts.len())),
        Entry::WorldEnd(change) => {
            let (added, deleted) = (change.added.len(), change.deleted.len());
            (Level::Debug, format!("{added} facts were added and {deleted} deleted during the run"))
        }
        Entry::Epoch { epoch, lost, .. } if lost.is_empty() => {
            (Level::Debug, format!("epoch {epoch} started"))
        }
        Entry::Epoch { epoch, lost, .. } => {
            (Level::Info, format!("epoch {epoch} started without {}", lost.join(", ")))
        }
        Entry::Ordered { order, count, .. } => (
            Level::Debug,
            match order {
                Ordered::Stand => "was told to stop".to_string(),
                Ordered::Plan => format!("was told to plan {}", counted(count, "sub-goal")),
                Ordered::Execute => format!("was told to execute {}", counted(count, "step")),
                Ordered::Leave => "was told to shut down".to_string(),
            },
        ),
        Entry::Planned { steps, why, us, .. } => {
            let how = match (steps, why) {
                (Some(steps), _) => format!("planned {}", counted(steps, "step")),
                (None, Some(why)) => format!("found no plan: {why}"),
                (None, None) => "found no plan".to_string(),
            };
            (Level::Debug, format!("{how} in {:.1} ms", *us as f64 / 1e3))
        }
        Entry::Requested { step, .. } => (Level::Debug, format!("requests step {step}")),
        Entry::Applied(done) => (Level::Info, format!("{} {}", done.robot, act(&done.action, &done.args))),
        Entry::Refused(no) => {
            let level = if no.is_transient() { Level::Debug } else { Level::Warn };
            (level, format!("{} refused: {}: {}", no.robot, act(&no.action, &no.args), no.reason))
        }
        Entry::Happened { event, .. } => {
            let how = event.impossible.as_ref().map(|why| format!(", which could not be applied: {why}"));
            (Level::Warn, format!("exogenous event: {}{}", event.what, how.unwrap_or_default()))
        }
        Entry::Phase { phase } => (Level::Info, phase.clone()),
        Entry::Heard { robot, planned, done, .. } => (
            Level::Debug,
            format!(
                "report from {robot}: {} planned, {} done",
                counted(planned, "sub-goal"),
                counted(done, "step")
            ),
        ),
        Entry::Note { text } => (Level::Info, text.clone()),
        Entry::Lost { robot, why } => (Level::Warn, format!("marks {robot} as lost: {why}")),
        Entry::Fault { text } => (Level::Warn, text.clone()),
        Entry::Replanned { why } => (Level::Warn, format!("replans: {why}")),
        Entry::Understood(meaning) => {
            let parts: Vec<&str> = meaning.subtasks.iter().map(|part| part.text.as_str()).collect();
            (Level::Debug, format!("understood: {}", parts.join("; ")))
        }
        Entry::Awarded(award) => {
            let Awarded { subtask, goal, winner, why, .. } = award;
            (Level::Info, format!("  {subtask} {goal} goes to {winner}: {why}"))
        }
        Entry::Plan(plan) => (
            Level::Debug,
            format!("plan of {}, makespan {}", counted(plan.steps.len(), "step"), plan.makespan),
        ),
        Entry::Model(model) => {
            (Level::Debug, format!("{} answered in {:.1} ms", model.model, model.us as f64 / 1e3))
        }
        Entry::Outcome(end) => (Level::Info, format!("{} of {} goal facts hold", end.reached, end.total)),
        Entry::End { outcome, reason } => {
            let why = reason.as_ref().map(|why| format!(": {why}")).unwrap_or_default();
            (Level::Info, format!("ended: {}{why}", outcome.replace('_', " ")))
        }
        Entry::Begun { step, .. } => {
            (Level::Info, format!("{} begins {}", step.robot, act(&step.action, &step.args)))
        }
        Entry::Aborted { step, reason } => {
            (Level::Warn, format!("{} aborted {}: {reason}", step.robot, act(&step.action, &step.args)))
        }
        Entry::InDoubt { robot, attempt, reason } => {
            (Level::Warn, format!("the outcome of attempt {attempt} by {robot} is in doubt: {reason}"))
        }
        Entry::Progress { attempt, text } => (Level::Info, format!("attempt {attempt}: {text}")),
        Entry::Observed { source, change } => {
            (Level::Info, format!("observation by {source} {}", literals(change).join(" ")))
        }
        Entry::Belief { change, unknown, known, .. } => {
            (Level::Debug, belief(change, unknown.len(), known.len()))
        }
        Entry::Numbers { time, values } => {
            let values: Vec<String> =
                values.iter().map(|(name, value)| format!("{name} = {value}")).collect();
            (Level::Debug, format!("at {time}: {}", values.join(", ")))
        }
        Entry::Deviation { code, text } => (Level::Warn, format!("deviation: {code}: {text}")),
        Entry::Outage { member, cause, start, end, .. } => {
            let until = end.map_or("on".into(), |end| format!("to {end}"));
            (Level::Warn, format!("{member} is silent from time {start} {until} ({})", cause.name()))
        }
        Entry::Killed { robot, time } => (Level::Warn, format!("{robot} is killed at time {time}")),
        Entry::Detected { robot, time } => (Level::Warn, format!("{robot} counts as lost from time {time}")),
        Entry::Returned { robot, time } => (Level::Info, format!("{robot} returns at time {time}")),
        Entry::Removed { name } => (Level::Info, format!("{name} is removed")),
        Entry::Mission(status) => {
            let mission: MissionStatus = status.read()?;
            let stuck = matches!(mission.state, State::Blocked | State::Failed | State::NeedsClarification);
            return Some((if stuck { Level::Warn } else { Level::Info }, describe(&mission)));
        }
        // Every kind is named, so that a new one is not forgotten here.
        Entry::Arrived { .. }
        | Entry::Begin(_)
        | Entry::Map(_)
        | Entry::Metrics(_)
        | Entry::OpenJobs { .. }
        | Entry::ReadBack { .. }
        | Entry::Restrictions { .. }
        | Entry::Room(_)
        | Entry::Stage(_)
        | Entry::TimedLiterals { .. }
        | Entry::Truth { .. }
        | Entry::Unknown => return None,
    };
    Some((level, plain(&text)))
}

/// The robots that an event concerns, besides its writer.
pub(crate) fn about(entry: &Entry) -> Vec<String> {
    match entry {
        Entry::Started { name, .. } | Entry::Died { name, .. } => vec![name.clone()],
        Entry::Begun { step, .. } | Entry::Applied(step) | Entry::Aborted { step, .. } => {
            vec![step.robot.clone()]
        }
        Entry::Refused(refused) => vec![refused.robot.clone()],
        Entry::Heard { robot, .. } | Entry::Lost { robot, .. } | Entry::InDoubt { robot, .. } => {
            vec![robot.clone()]
        }
        Entry::Outage { member: robot, .. }
        | Entry::Killed { robot, .. }
        | Entry::Detected { robot, .. }
        | Entry::Returned { robot, .. } => vec![robot.clone()],
        Entry::Injected(fault) => Vec::from_iter(fault.target.clone()),
        Entry::Happened { event, .. } => Vec::from_iter(event.before.clone()),
        Entry::Epoch { lost, .. } => lost.clone(),
        Entry::Awarded(award) => {
            let bidders = award.bids.iter().map(|bid| &bid.robot);
            std::iter::once(&award.winner).chain(bidders).cloned().collect()
        }
        Entry::Mission(status) => status.read::<MissionStatus>().map(|it| it.robots).unwrap_or_default(),
        _ => Vec::new(),
    }
}

fn literals(change: &Change) -> Vec<String> {
    let deleted = change.deleted.iter().map(|fact| format!("(not {fact})"));
    change.added.iter().cloned().chain(deleted).collect()
}

/// A change of the team's belief. The first may have thousands of facts.
fn belief(change: &Change, unknown: usize, known: usize) -> String {
    const MOST_FACTS: usize = 6;
    let mut literals = literals(change);
    let rest = literals.split_off(MOST_FACTS.min(literals.len())).len();
    literals.extend((rest > 0).then(|| format!("and {rest} more")));
    let believed = if literals.is_empty() { "as before".into() } else { literals.join(" ") };
    format!(
        "the team believes {believed}; facts that became unknown: {unknown}; facts that became known: {known}"
    )
}

/// A mission's id, state, objective and reason on one line.
pub fn describe(mission: &MissionStatus) -> String {
    let reason = mission.reason.as_ref().map(|reason| format!(": {reason}")).unwrap_or_default();
    let submission = &mission.submission;
    plain(&format!("mission {} {}: {}{reason}", submission.id, mission.state, submission.objective.text()))
}

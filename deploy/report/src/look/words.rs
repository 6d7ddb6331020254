//! What has happened, in a sentence.

use lamma_protocol::record::{Awarded, Entry, Injected, Line, Ordered, Task};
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

/// A line of the record for people, and how much it matters. Nothing for what tells them nothing. What the coordinator
/// also told the person who watched ([`Entry::Note`]) is only for those who want every line.
pub fn sentence(line: &Line) -> Option<(Level, String)> {
    let (level, text) = match &line.entry {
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
        Entry::Epoch { epoch, lost } if lost.is_empty() => (Level::Debug, format!("epoch {epoch} started")),
        Entry::Epoch { epoch, lost } => {
            (Level::Info, format!("epoch {epoch} started without {}", lost.join(", ")))
        }
        Entry::Ordered { order, count, .. } => (
            Level::Debug,
            match order {
                Ordered::Stand => "was told to stop".to_string(),
                Ordered::Plan => format!("was told to plan {count} sub-goals"),
                Ordered::Execute => format!("was told to execute {count} steps"),
                Ordered::Leave => "was told to shut down".to_string(),
            },
        ),
        Entry::Planned { steps, why, us, .. } => {
            let how = match (steps, why) {
                (Some(steps), _) => format!("planned {steps} steps"),
                (None, Some(why)) => format!("found no plan: {why}"),
                (None, None) => "found no plan".to_string(),
            };
            (Level::Debug, format!("{how} in {:.1} ms", *us as f64 / 1e3))
        }
        Entry::Requested { step, .. } => (Level::Debug, format!("requests step {step}")),
        Entry::Applied(done) => (Level::Info, format!("{} {}", done.robot, act(&done.action, &done.args))),
        Entry::Refused(no) => {
            let passes = matches!(no.cause.as_str(), "stale_epoch" | "too_early");
            let level = if passes { Level::Debug } else { Level::Warn };
            (level, format!("{} refused: {}: {}", no.robot, act(&no.action, &no.args), no.reason))
        }
        Entry::Happened(event) => {
            let how = event.impossible.as_ref().map(|why| format!(", which could not be applied: {why}"));
            (Level::Warn, format!("exogenous event: {}{}", event.what, how.unwrap_or_default()))
        }
        Entry::Phase { phase } => (Level::Info, phase.clone()),
        Entry::Heard { robot, planned, done, .. } => {
            (Level::Debug, format!("report from {robot}: {planned} sub-goals planned, {done} steps done"))
        }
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
        Entry::Plan(plan) => {
            (Level::Debug, format!("plan of {} steps, makespan {}", plan.steps.len(), plan.makespan))
        }
        Entry::Model(model) => {
            (Level::Debug, format!("{} answered in {:.1} ms", model.model, model.us as f64 / 1e3))
        }
        Entry::Outcome(end) => (Level::Info, format!("{} of {} goal facts hold", end.reached, end.total)),
        Entry::End { outcome, reason } => {
            let why = reason.as_ref().map(|why| format!(": {why}")).unwrap_or_default();
            (Level::Info, format!("ended: {}{why}", outcome.replace('_', " ")))
        }
        Entry::Begin(_) | Entry::Room(_) | Entry::Unknown => return None,
    };
    Some((level, plain(&text)))
}

/// Robots that a line is about, beside the one that wrote it.
pub fn about(entry: &Entry) -> Vec<&str> {
    match entry {
        Entry::Started { name, .. } | Entry::Died { name, .. } => vec![name],
        Entry::Applied(done) => vec![&done.robot],
        Entry::Refused(no) => vec![&no.robot],
        Entry::Heard { robot, .. } | Entry::Lost { robot, .. } => vec![robot],
        Entry::Injected(fault) => fault.target.as_deref().into_iter().collect(),
        Entry::Happened(event) => event.before.as_deref().into_iter().collect(),
        Entry::Epoch { lost, .. } => lost.iter().map(String::as_str).collect(),
        Entry::Awarded(award) => std::iter::once(&award.winner)
            .chain(award.bids.iter().map(|bid| &bid.robot))
            .map(String::as_str)
            .collect(),
        _ => Vec::new(),
    }
}
